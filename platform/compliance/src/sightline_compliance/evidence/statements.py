"""Observations and the records of runs as in-toto statements."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict
from datetime import date
from typing import Any

from sightline_compliance.evidence.model import Declared, Definition, Observation, Outcome, Run, Scope
from sightline_compliance.project.values import parse_time
from sightline_core.diagnostics import ADDRESS
from sightline_core.outputs.times import format_timestamp
from sightline_signing.intoto import Statement, Subject

OBSERVATION = f"{ADDRESS}/compliance/observation/v1"
RUN = f"{ADDRESS}/compliance/run/v1"
_JUSTIFICATIONS = ("exclusions", "inclusions", "switched_off")


def state_observation(observation: Observation) -> Statement:
    """Return the statement. Its first subject is the configuration, and the others are the inputs."""
    fields = asdict(observation) | {"time": format_timestamp(observation.time)}
    return Statement(_list_subjects(fields.pop("configuration"), fields.pop("inputs")), OBSERVATION, fields)


def read_observation(statement: Statement) -> Observation:
    """Return the observation of a statement. Another form raises `LookupError`, `TypeError` or `ValueError`."""
    fields, (configuration, inputs) = statement.predicate, _read_subjects(statement)
    return Observation(
        system=fields["system"],
        check=fields["check"],
        title=fields["title"],
        time=parse_time(fields["time"]),
        outcome=Outcome(fields["outcome"]),
        summary=fields["summary"],
        problems=tuple(fields["problems"]),
        facts=dict(fields["facts"]),
        inputs=inputs,
        configuration=configuration,
    )


def state_run(run: Run) -> Statement:
    """Return the statement. Its first subject is the configuration, and the others are the observations."""
    fields = asdict(run) | {"time": format_timestamp(run.time)}
    fields["scope"]["declarations"] = [describe_declaration(declaration) for declaration in run.scope.declarations]
    return Statement(_list_subjects(fields.pop("configuration"), fields.pop("observations")), RUN, fields)


def read_run(statement: Statement) -> Run:
    """Return the run of a statement. Another form raises `LookupError`, `TypeError` or `ValueError`."""
    fields, (configuration, observations) = statement.predicate, _read_subjects(statement)
    scope = fields["scope"]
    declarations = tuple(map(_read_declaration, scope["declarations"]))
    return Run(
        system=fields["system"],
        number=int(fields["number"]),
        time=parse_time(fields["time"]),
        previous=fields["previous"],
        configuration=configuration,
        tool=fields["tool"],
        checks=tuple(Definition(**check) for check in fields["checks"]),
        observations=observations,
        outcomes={name: Outcome(each) for name, each in dict(fields["outcomes"]).items()},
        scope=Scope(scope["description"], declarations, *(dict(scope[each]) for each in _JUSTIFICATIONS)),
    )


def describe_declaration(declared: Declared) -> dict[str, Any]:
    """Return a declaration as JSON values, with `bound` only if there is any."""
    fields = asdict(declared) | {"date": str(declared.date), "expires": str(declared.expires)}
    return {name: value for name, value in fields.items() if value or name != "bound"}


def _read_declaration(fields: Mapping[str, Any]) -> Declared:
    begins, ends = date.fromisoformat(fields["date"]), date.fromisoformat(fields["expires"])
    documents, bound = fields["documents"], dict(fields.get("bound", {}))
    return Declared(tuple(fields["controls"]), fields["owner"], fields["statement"], begins, ends, documents, bound)


def _list_subjects(configuration: str, digests: Mapping[str, str]) -> tuple[Subject, ...]:
    pairs = [("configuration", configuration), *sorted(digests.items())]
    return tuple(Subject(name, {"sha256": digest}) for name, digest in pairs)


def _read_subjects(statement: Statement) -> tuple[str, dict[str, str]]:
    first, *others = statement.subjects
    return first.digest["sha256"], {other.name: other.digest["sha256"] for other in others}
