"""An assessment: the state of each check and the status of each control at one time."""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from enum import StrEnum
from typing import TYPE_CHECKING

from sightline_compliance.checking import AcceptedRisk
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_compliance.evidence.model import Declared, Definition, Observation, Run, Scope, SignedFile
    from sightline_compliance.frameworks import Control, Framework


_NOTICE_DAYS = 30


class Status(StrEnum):
    """The status of a control."""

    PROVEN = "proven"
    PARTLY_PROVEN = "partly-proven"
    DECLARED = "declared"
    NOT_SATISFIED = "not-satisfied"
    NO_EVIDENCE = "no-evidence"
    NOT_APPLICABLE = "not-applicable"


class Implemented(StrEnum):
    """Whether a control is implemented, which ISO/IEC 27001:2022 asks of the Statement of Applicability (6.1.3 d)."""

    YES = "yes"
    PARTLY = "partly"
    PLANNED = "planned"
    NO = "no"
    UNKNOWN = "unknown"
    NOT_APPLICABLE = "not-applicable"


class State(StrEnum):
    """The state of a check's evidence: its outcome, or why that does not count."""

    PASSED = "passed"
    DECLARED = "declared"
    FAILED = "failed"
    ERROR = "could-not-run"
    STALE = "stale"
    UNTRUSTED = "untrusted"
    NOT_CONFIGURED = "not-configured"
    NOT_RUN = "not-run"
    SWITCHED_OFF = "switched-off"
    ABSENT = "system-absent"


ADVERSE = frozenset({State.FAILED, State.ERROR, State.STALE, State.UNTRUSTED})
"""The states that make a control not satisfied."""
PASSING = frozenset({State.PASSED, State.DECLARED})
"""The states of a current pass; a declared one rests on the project's own word."""
SILENT = frozenset({State.NOT_CONFIGURED, State.NOT_RUN, State.SWITCHED_OFF, State.ABSENT})
"""The states that are no evidence, for or against."""


def spell(value: str) -> str:
    """Return a status or a state in words."""
    return value.replace("-", " ")


@dataclass(frozen=True, slots=True)
class CheckHistory:
    """The history of a check over the trusted runs.

    Attributes:
        runs: In how many it was configured and ran.
        failures: In how many of those it failed or could not run.
        last_failed_run: The number of the last such run.
        last_failed_at: Its time.
        failing: Whether it has not passed since.
    """

    runs: int = 0
    failures: int = 0
    last_failed_run: int | None = None
    last_failed_at: datetime | None = None
    failing: bool = False

    def __str__(self) -> str:
        if not self.last_failed_at:
            return f"{count_of(self.runs, 'run')}, no failure"
        last = f"the last in run {self.last_failed_run} on {self.last_failed_at.date()}"
        return f"{count_of(self.runs, 'run')}, {count_of(self.failures, 'failure')}, {last}"


@dataclass(frozen=True, slots=True)
class Chain:
    """The state of the whole history.

    Attributes:
        runs: The number of trusted runs.
        since: The time of the first.
        longest_pause: The most seconds between two of them.
        removed: How many runs before the first are gone.
        problems: What is damaged.
        thorough: Whether all observations were verified, rather than the records and the latest observations.
    """

    runs: int
    since: datetime | None
    longest_pause: int
    removed: int
    problems: tuple[str, ...]
    thorough: bool


@dataclass(frozen=True, slots=True)
class Evidence:
    """The latest evidence of a check; `detail` says in one line what was found, or why it does not count."""

    check: Definition
    state: State
    detail: str
    observation: Observation | None = None
    file: SignedFile | None = None
    track: CheckHistory = field(default_factory=CheckHistory)

    @property
    def withdrawn(self) -> bool:
        """Whether it stopped giving evidence while it failed."""
        return self.state in SILENT and self.track.failing

    @property
    def expires(self) -> datetime | None:
        """After this time the observation is stale: by its age, or because one of its exceptions has ended."""
        if self.observation is None:
            return None
        time = self.observation.time
        aged = time + min(timedelta(seconds=self.check.max_age), time.replace(year=9999, month=1, day=1) - time)
        ends = [datetime.fromisoformat(f"{risk.expires}T23:59:59Z") for risk in self.exceptions if risk.expires]
        return min([aged, *ends])

    @property
    def exceptions(self) -> tuple[AcceptedRisk, ...]:
        """The problems that were accepted."""
        return self.observation.exceptions if self.observation else ()

    @property
    def declared(self) -> tuple[str, ...]:
        """Why its pass proves nothing."""
        return self.observation.declared if self.observation and self.state is State.DECLARED else ()

    @property
    def problems(self) -> tuple[str, ...]:
        """What the check found wrong."""
        return self.observation.problems if self.observation else ()

    @property
    def remedy(self) -> str:
        """What to do if the state is adverse."""
        if self.state is State.FAILED:
            return self.check.fix or "Correct the problems, and run the check again."
        return {
            State.ERROR: "Remove the cause, and run the check again.",
            State.UNTRUSTED: "Find out how the evidence was changed. Restore it, or run the check again.",
        }.get(self.state, "Run the check again.")


@dataclass(frozen=True, slots=True)
class Verdict:
    """The status of a control.

    Attributes:
        control: The control.
        status: Its status.
        reason: Why, in one line.
        evidence: That of all checks that are mapped to it.
        declarations: Those that are in force and say that it is implemented.
        justification: Why it is excluded or included, if the project says so.
        implemented: Whether it is implemented. All reports take this from here, so that they agree.
        plan: Its newest declaration, if that says "planned".
    """

    control: Control
    status: Status
    reason: str
    evidence: tuple[Evidence, ...]
    declarations: tuple[Declared, ...]
    justification: str
    implemented: Implemented
    plan: Declared | None

    @property
    def switched_off(self) -> list[Evidence]:
        """Its checks that the project switched off."""
        return [item for item in self.evidence if item.state is State.SWITCHED_OFF]

    @property
    def caveat(self) -> str:
        """What stands beside the status, such as `with 2 exceptions`; empty if there is nothing."""
        exceptions = sum(risk.count for item in self.evidence for risk in item.exceptions)
        parts = [count_of(exceptions, "exception")] if exceptions else []
        parts += [f"{count_of(len(self.switched_off), 'check')} switched off"] if self.switched_off else []
        return f"with {' and '.join(parts)}" if parts else ""

    @property
    def is_open(self) -> bool:
        """Whether it applies, and neither proof nor a declaration shows that it is implemented."""
        return self.implemented not in {Implemented.YES, Implemented.NOT_APPLICABLE}

    @property
    def remains(self) -> str:
        """What people must show, whatever the checks found."""
        return self.control.declare or "That the checked parts are all that the control asks of this organisation."


@dataclass(frozen=True, slots=True)
class Assessment:
    """The status of a system at one time.

    Attributes:
        system: Its name.
        time: The time for which the evidence was assessed.
        frameworks: Those in scope.
        verdicts: By control, in the order of the catalogues.
        evidence: By check.
        scope: What people stated, as the latest run signed it.
        run: The latest run, if it can be trusted.
        record: The file of that run.
        warnings: What is wrong with the history, and what has changed since that run.
        chain: The state of the history.
        altered: The documents that changed after their declaration, each with a run that signed the original.
        present: The SHA-256 of the documents as they are now; empty for a past time.
    """

    system: str
    time: datetime
    frameworks: tuple[Framework, ...]
    verdicts: Mapping[str, Verdict]
    evidence: Mapping[str, Evidence]
    scope: Scope
    run: Run | None
    record: SignedFile | None
    warnings: tuple[str, ...]
    chain: Chain
    altered: Mapping[str, int]
    present: Mapping[str, str]

    def select(self, framework: str) -> list[Verdict]:
        """Return the verdicts of a framework."""
        return [verdict for verdict in self.verdicts.values() if verdict.control.framework == framework]

    def count(self, framework: str) -> dict[Status, int]:
        """Return the number of a framework's controls with each status."""
        counts = Counter(verdict.status for verdict in self.select(framework))
        return {status: counts[status] for status in Status}

    def list_affected(self, check: str) -> list[str]:
        """Return the applicable controls in scope that a check is mapped to; if it failed, those that it fails."""
        failed = self.evidence[check].state is State.FAILED
        return [
            name
            for name, verdict in self.verdicts.items()
            if verdict.status != Status.NOT_APPLICABLE
            and any(item.check.id == check and (item.state in ADVERSE or not failed) for item in verdict.evidence)
        ]

    def list_exceptions(self) -> dict[tuple[str, AcceptedRisk], list[str]]:
        """Return the applicable controls of each exception and each switched-off check, by the check and the risk."""
        controls: dict[tuple[str, AcceptedRisk], list[str]] = {}
        for name, verdict in self.verdicts.items():
            for item in verdict.evidence if verdict.status is not Status.NOT_APPLICABLE else ():
                off = [AcceptedRisk("the check is switched off", item.detail)] if item in verdict.switched_off else []
                for risk in dict.fromkeys((*item.exceptions, *off)):
                    controls.setdefault((item.check.id, risk), []).append(name)
        return controls

    def list_withdrawn(self) -> list[Evidence]:
        """Return the checks that were switched off, removed or no longer configured while they failed."""
        return [evidence for evidence in self.evidence.values() if evidence.withdrawn]

    def list_adverse(self) -> list[Evidence]:
        """Return the evidence that makes controls not satisfied."""
        return [item for name, item in self.evidence.items() if item.state in ADVERSE and self.list_affected(name)]


def list_notices(assessment: Assessment) -> Iterator[str]:
    """Yield what a reader should know, although it changes no status and no exit code."""
    for evidence in assessment.list_withdrawn():
        yield f"{evidence.check.id} failed in run {evidence.track.last_failed_run}, and is now {spell(evidence.state)}"
    if number := sum(risk.count for item in assessment.evidence.values() for risk in item.exceptions):
        yield f"the statuses hold with {count_of(number, 'exception')}, which each control and the report list"
    if removed := assessment.chain.removed:
        yield f"the history begins with run {removed + 1}: earlier runs were removed"
    if planned := [name for name, verdict in assessment.verdicts.items() if verdict.plan]:
        yield f"planned, and not implemented yet: {', '.join(planned)}"
    yield from _list_by_date(assessment)
    if number := sum(not verdict.justification for verdict in assessment.select("iso27001")) if assessment.run else 0:
        yield f"`inclusions` gives no reason for {count_of(number, 'control')} of ISO/IEC 27001 (clause 6.1.3 d)"


def _list_by_date(assessment: Assessment) -> Iterator[str]:
    today, declarations = assessment.time.date(), assessment.scope.declarations
    for declared in declarations:
        later = (other for other in declarations if other.expires > declared.expires and not other.planned)
        renewed = {name for other in later for name in other.controls}
        verdicts = (assessment.verdicts.get(name) for name in declared.controls if name not in renewed)
        names = [verdict.control.id for verdict in verdicts if verdict and verdict.status is not Status.NOT_APPLICABLE]
        if declared.date > today:
            controls = ", ".join(declared.controls)
            yield f"counts only from {declared.date}: the declaration of {declared.owner} for {controls}"
        elif names and (declared.expires - today).days <= _NOTICE_DAYS:
            verb = "expired" if declared.expires < today else "expires"
            yield f"{verb} on {declared.expires}: the declaration of {declared.owner} for {', '.join(names)}"
