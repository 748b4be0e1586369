"""What is signed, as in-toto statements: an observation for each check, and a record of the run that lists them."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from datetime import date, datetime
from datetime import date as Day  # noqa: N812 - a field is called `date`
from enum import StrEnum
from typing import Any

from sightline_compliance.checking import AcceptedRisk
from sightline_compliance.project.time_values import parse_time
from sightline_core.identifiers import IDENTIFIER_BASE
from sightline_core.outputs.times import format_timestamp
from sightline_signing.intoto import Statement, Subject

OBSERVATION = f"{IDENTIFIER_BASE}/compliance/observation/v1"
RUN = f"{IDENTIFIER_BASE}/compliance/run/v1"
_JUSTIFICATIONS = ("exclusions", "inclusions", "switched_off")


class CheckOutcome(StrEnum):
    """How a check ended."""

    PASSED = "passed"
    FAILED = "failed"
    ERROR = "could-not-run"
    NOT_CONFIGURED = "not-configured"


@dataclass(frozen=True, slots=True)
class Definition:
    """A check without its code; `max_age` is in seconds, and `plugin` is its file unless it is built in."""

    id: str
    title: str
    controls: Mapping[str, str]
    fix: str
    max_age: int
    plugin: str
    supplementary: bool = False


@dataclass(frozen=True, slots=True)
class Observation:
    """What one check found.

    Attributes:
        system: The name of what was examined.
        check: The ID of the check.
        title: What is true if it passes.
        time: When it began.
        outcome: How it ended.
        summary: What was examined, or why nothing was.
        problems: What is wrong.
        facts: Details, as JSON values.
        inputs: The SHA-256 of what it read, by name.
        configuration: The SHA-256 of `compliance.yaml`.
        declared: Why a pass rests on the project's own word.
        exceptions: The problems that were accepted.
        controls: For a supplementary check, the controls that it examined: `passed`, `declared` or `failed`.
    """

    system: str
    check: str
    title: str
    time: datetime
    outcome: CheckOutcome
    summary: str
    problems: tuple[str, ...]
    facts: Mapping[str, Any]
    inputs: Mapping[str, str]
    configuration: str
    declared: tuple[str, ...] = ()
    exceptions: tuple[AcceptedRisk, ...] = ()
    controls: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class Declared:
    """A declaration, with the SHA-256 that the run found for each document, and those that it is `bound` to."""

    controls: tuple[str, ...]
    owner: str
    statement: str
    date: Day
    expires: Day
    documents: Mapping[str, str]
    # OSCAL's UUID of a declaration is derived from its repr, and must stay.
    bound: Mapping[str, str] = field(default_factory=dict, repr=False)
    planned: bool = field(default=False, repr=False)

    def list_changed(self, present: Mapping[str, str]) -> list[str]:
        """Return the bound documents that had another digest in the run, or have another one in `present`."""
        return [
            name
            for name, digest in self.bound.items()
            if self.documents.get(name) != digest or present.get(name, digest) != digest
        ]

    def is_in_force(self, day: Day, present: Mapping[str, str]) -> bool:
        """Whether it counts on a day; `present` is as in `list_changed`."""
        return self.date <= day <= self.expires and not self.list_changed(present)


@dataclass(frozen=True, slots=True)
class Scope:
    """What people stated; `exclusions` and `inclusions` are justifications by control, `switched_off` by check."""

    description: str
    declarations: tuple[Declared, ...]
    exclusions: Mapping[str, str]
    inclusions: Mapping[str, str]
    switched_off: Mapping[str, str]
    absent: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Run:
    """The record of a run. Digests are the SHA-256 of statements, so line endings of the files do not matter.

    Attributes:
        system: The name of what was examined.
        number: Its place in the evidence folder, from 1.
        time: When it ended.
        previous: The digest of the record before it; empty if there was none.
        configuration: The SHA-256 of `compliance.yaml`.
        tool: The version of Sightline.
        checks: All checks that the project had, also those that did not run.
        observations: The digests of its observations, by check.
        outcomes: How those ended, so that the history of a check can be read from the records alone.
        scope: What people stated at that time.
    """

    system: str
    number: int
    time: datetime
    previous: str
    configuration: str
    tool: str
    checks: tuple[Definition, ...]
    observations: Mapping[str, str]
    outcomes: Mapping[str, CheckOutcome]
    scope: Scope


@dataclass(frozen=True, slots=True)
class SignedFile:
    """A file with a valid signature.

    Attributes:
        path: Its path in the evidence folder.
        content: The DSSE envelope.
        digest: The SHA-256 of the statement in it.
        keyid: The SHA-256 of the public key that signed it.
        signature: The signature, in base64.
    """

    path: str
    content: bytes
    digest: str
    keyid: str
    signature: str


def build_observation_statement(observation: Observation) -> Statement:
    """Return the statement. Its first subject is the configuration, and the others are the inputs."""
    fields: dict[str, Any] = asdict(observation) | {"time": format_timestamp(observation.time)}
    return Statement(_list_subjects(fields.pop("configuration"), fields.pop("inputs")), OBSERVATION, fields)


def read_observation(statement: Statement) -> Observation:
    """Return the observation of a statement. Another form raises `LookupError`, `TypeError` or `ValueError`."""
    fields, (configuration, inputs) = statement.predicate, _read_subjects(statement)
    return Observation(
        system=fields["system"],
        check=fields["check"],
        title=fields["title"],
        time=parse_time(fields["time"]),
        outcome=CheckOutcome(fields["outcome"]),
        summary=fields["summary"],
        problems=tuple(fields["problems"]),
        facts=dict(fields["facts"]),
        inputs=inputs,
        configuration=configuration,
        declared=tuple(fields.get("declared", ())),
        exceptions=tuple(
            AcceptedRisk(**risk | {"controls": tuple(risk["controls"])}) for risk in fields.get("exceptions", ())
        ),
        controls=dict(fields.get("controls", {})),
    )


def build_run_statement(run: Run) -> Statement:
    """Return the statement. Its first subject is the configuration, and the others are the observations."""
    fields: dict[str, Any] = asdict(run) | {"time": format_timestamp(run.time)}
    fields["scope"]["declarations"] = [describe_declaration(declaration) for declaration in run.scope.declarations]
    return Statement(_list_subjects(fields.pop("configuration"), fields.pop("observations")), RUN, fields)


def read_run(statement: Statement) -> Run:
    """Return the run of a statement. Another form raises `LookupError`, `TypeError` or `ValueError`."""
    fields, (configuration, observations) = statement.predicate, _read_subjects(statement)
    scope = fields["scope"]
    declarations = tuple(map(_read_declaration, scope["declarations"]))
    exclusions, inclusions, switched_off = (dict(scope[key]) for key in _JUSTIFICATIONS)
    absent = tuple(scope.get("absent", ()))
    return Run(
        system=fields["system"],
        number=int(fields["number"]),
        time=parse_time(fields["time"]),
        previous=fields["previous"],
        configuration=configuration,
        tool=fields["tool"],
        checks=tuple(Definition(**check) for check in fields["checks"]),
        observations=observations,
        outcomes={name: CheckOutcome(outcome) for name, outcome in dict(fields["outcomes"]).items()},
        scope=Scope(scope["description"], declarations, exclusions, inclusions, switched_off, absent),
    )


def describe_declaration(declared: Declared) -> dict[str, Any]:
    """Return a declaration as JSON values, with `bound` and `planned` only if they are set."""
    fields: dict[str, Any] = asdict(declared) | {"date": str(declared.date), "expires": str(declared.expires)}
    return {name: value for name, value in fields.items() if value or name not in {"bound", "planned"}}


def _read_declaration(fields: Mapping[str, Any]) -> Declared:
    begins, ends = date.fromisoformat(fields["date"]), date.fromisoformat(fields["expires"])
    documents, bound = fields["documents"], dict(fields.get("bound", {}))
    declared = Declared(tuple(fields["controls"]), fields["owner"], fields["statement"], begins, ends, documents, bound)
    return replace(declared, planned=bool(fields.get("planned")))


def _list_subjects(configuration: str, digests: Mapping[str, str]) -> tuple[Subject, ...]:
    pairs = [("configuration", configuration), *sorted(digests.items())]
    return tuple(Subject(name, {"sha256": digest}) for name, digest in pairs)


def _read_subjects(statement: Statement) -> tuple[str, dict[str, str]]:
    first, *others = statement.subjects
    return first.digest["sha256"], {other.name: other.digest["sha256"] for other in others}
