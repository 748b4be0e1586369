"""Compares two assessments."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum

from sightline_compliance.assessment.model import ADVERSE, PASSING, Assessment, State, Status

_RANK = {Status.NOT_SATISFIED: 0, Status.NO_EVIDENCE: 1, Status.DECLARED: 2, Status.PARTLY_PROVEN: 3, Status.PROVEN: 4}


class Direction(StrEnum):
    """What a change means."""

    REGRESSION = "regression"
    IMPROVEMENT = "improvement"
    OTHER = "other"


@dataclass(frozen=True, slots=True)
class Change:
    """A change of a status, a state or a digest; `kind` is `control`, `implemented`, `check` or `document`."""

    kind: str
    id: str
    before: str
    after: str
    direction: Direction
    reason: str


def compare(old: Assessment, new: Assessment) -> list[Change]:
    """Return the changes of checks, then those of documents and of controls.

    It is a regression to switch off a check that gave evidence, and to exclude a control that was not satisfied.
    """
    return [*_compare_checks(old, new), *_compare_documents(old, new), *_compare_controls(old, new)]


def _compare_checks(old: Assessment, new: Assessment) -> Iterator[Change]:
    for name in sorted({*old.evidence, *new.evidence}):
        before = old.evidence[name].state if name in old.evidence else State.NOT_RUN
        after = new.evidence[name].state if name in new.evidence else State.NOT_RUN
        if before is after or {before, after} == {State.NOT_RUN, State.NOT_CONFIGURED}:
            continue
        evidence = new.evidence.get(name)
        if after is State.PASSED or (after is State.DECLARED and before is not State.PASSED):
            direction = Direction.IMPROVEMENT
        elif before in PASSING or (before in ADVERSE) != (after in ADVERSE) or (evidence and evidence.withdrawn):
            direction = Direction.REGRESSION
        else:
            direction = Direction.OTHER
        reason = (
            (evidence.problems or evidence.declared or (evidence.detail,))[0] if evidence else "the check was removed"
        )
        yield Change("check", name, before, after, direction, reason)


def _compare_documents(old: Assessment, new: Assessment) -> Iterator[Change]:
    before, after = (
        {name: digest for declaration in side.scope.declarations for name, digest in declaration.documents.items()}
        for side in (old, new)
    )
    unrenewed = {*new.altered, *(name for declared in new.scope.declarations for name in declared.list_changed({}))}
    for name, digest in after.items():
        if before.get(name, digest) != digest:
            direction = Direction.REGRESSION if name in unrenewed else Direction.OTHER
            reason = "its declaration was not renewed" if name in unrenewed else "its declaration covers the change"
            yield Change("document", name, before[name][:12], digest[:12], direction, reason)


def _compare_controls(old: Assessment, new: Assessment) -> Iterator[Change]:
    for name, verdict in new.verdicts.items():
        was = old.verdicts[name]
        before, after = was.status, verdict.status
        if before is after and was.is_open != verdict.is_open:
            direction = Direction.REGRESSION if verdict.is_open else Direction.IMPROVEMENT
            yield Change("implemented", name, was.implemented, verdict.implemented, direction, verdict.reason)
        if before is after:
            continue
        if Status.NOT_APPLICABLE in {before, after}:
            direction = Direction.REGRESSION if Status.NOT_SATISFIED in {before, after} else Direction.OTHER
        elif _RANK[after] < _RANK[before] or (verdict.is_open and not was.is_open):
            direction = Direction.REGRESSION
        else:
            # It is no improvement that a check is no longer asked.
            states = {item.check.id: item.state for item in verdict.evidence}
            withdrawn = any(
                (item.state in ADVERSE and states.get(item.check.id) not in PASSING)
                or (item.state is not State.SWITCHED_OFF and states.get(item.check.id) is State.SWITCHED_OFF)
                for item in was.evidence
            )
            direction = Direction.OTHER if withdrawn else Direction.IMPROVEMENT
        yield Change("control", name, before, after, direction, verdict.reason)
