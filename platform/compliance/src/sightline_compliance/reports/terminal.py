"""An assessment as lines for a terminal."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from sightline_compliance.assessment.diff import Change, Direction
from sightline_compliance.assessment.model import (
    ADVERSE,
    SILENT,
    Assessment,
    Evidence,
    State,
    Status,
    Verdict,
    list_notices,
    spell,
)
from sightline_compliance.evidence.model import CheckOutcome, Observation
from sightline_compliance.project.declarations import format_binding
from sightline_core.outputs.log import visible
from sightline_core.outputs.tables import format_table
from sightline_core.outputs.times import format_timestamp
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_core.console import Console

_MAX_PROBLEMS_SHOWN = 5
_FIELD = re.compile(r"`(development|operations)\.([a-z_.]+)`")
_STYLES: dict[str, str] = {
    **dict.fromkeys((*ADVERSE, Status.NOT_SATISFIED, Direction.REGRESSION), "red"),
    **dict.fromkeys((State.PASSED, Status.PROVEN, Direction.IMPROVEMENT), "green"),
    Status.PARTLY_PROVEN: "yellow",
    Status.DECLARED: "blue",
}


def describe_observation(observation: Observation, console: Console) -> str:
    """Return one line for a check that has just run."""
    lines = observation.problems or (observation.summary,)
    more = f" (and {len(lines) - 1} more)" if len(lines) > 1 else ""
    if observation.declared and not observation.problems:
        more = f"; only declared: {visible(observation.declared[0])}"
    return f"{_label(observation.outcome, console)} {observation.check}: {visible(lines[0])}{more}"


def describe_unconfigured(observations: Iterable[Observation], console: Console) -> Iterator[str]:
    """Yield the missing fields of each section with the number of checks that need them, then the other reasons."""
    fields: dict[str, Counter[str]] = {}
    others: dict[str, list[str]] = {}
    for observation in observations:
        if observation.outcome is CheckOutcome.NOT_CONFIGURED and (match := _FIELD.search(observation.summary)):
            fields.setdefault(match[1], Counter())[match[2]] += 1
        elif observation.outcome is CheckOutcome.NOT_CONFIGURED:
            others.setdefault(observation.summary, []).append(observation.check)
    label = _label(CheckOutcome.NOT_CONFIGURED, console)
    for section, counts in sorted(fields.items()):
        listed = ", ".join(
            name + (f" (for {number} checks)" if number > 1 else "") for name, number in sorted(counts.items())
        )
        yield f"{label} {count_of(counts.total(), 'check')}, missing in `{section}`: {listed}"
    for summary, checks in sorted(others.items()):
        yield f"{label} {visible(summary)}: {', '.join(checks)}"


def describe_summary(assessment: Assessment) -> Iterator[str]:
    """Yield a table with the number of controls by framework and status, and the notices."""
    header = ("", *map(spell, Status), "total")
    rows = []
    for framework in assessment.frameworks:
        counts = assessment.count(framework.id)
        rows.append((framework.id, *(counts[status] for status in Status), sum(counts.values())))
    yield from format_table([header, *rows], right=range(1, len(header)))
    yield "Proven is about the checked parts. `status CONTROL` shows them, and what remains for people."
    yield from (f"note: {visible(notice)}" for notice in list_notices(assessment))


def describe_status(assessment: Assessment, console: Console) -> Iterator[str]:
    """Yield what makes controls not satisfied, and the summary."""
    groups: dict[str, list[Evidence]] = {}
    for evidence in assessment.list_adverse():
        # One damaged record, or one missed run, affects all checks.
        cause = {State.UNTRUSTED: evidence.detail, State.STALE: ""}.get(evidence.state, evidence.check.id)
        groups.setdefault(cause, []).append(evidence)
    for first, *others in groups.values():
        name = count_of(len(others) + 1, "check") if others else f"{first.check.id}: {visible(first.check.title)}"
        yield f"{_label(first.state, console, 0)} {name}"
        if others and first.state is State.STALE:
            since = min(filter(None, (item.expires for item in (first, *others))))
            yield f"  they passed, but too long ago; the first became stale at {format_timestamp(since)}"
            yield "  fix: Run `sightline compliance run`."
        else:
            yield from (f"  {line}" for line in _describe_finding(first, _MAX_PROBLEMS_SHOWN))
        if not others:
            yield f"  not satisfied: {', '.join(assessment.list_affected(first.check.id))}"
        yield ""
    run = f"run {assessment.run.number}" if assessment.run else "no trusted run"
    yield f"{visible(assessment.system)} at {format_timestamp(assessment.time)}, {run}"
    for state in sorted({*SILENT, State.DECLARED}):
        if number := sum(evidence.state is state for evidence in assessment.evidence.values()):
            yield f"{spell(state)}: {number} of {count_of(len(assessment.evidence), 'check')}"
    yield from describe_summary(assessment)


def describe_verdict(verdict: Verdict, console: Console, *, details: bool) -> Iterator[str]:
    """Yield a line for a control; with `details`, also the way to its evidence."""
    control = verdict.control
    caveat = f" ({verdict.caveat})" if verdict.caveat else ""
    planned = " (planned)" if verdict.plan else ""
    yield f"{_label(verdict.status, console, 0 if details else 14)} {control.id}{caveat}{planned}: {control.title}"
    if not details:
        return
    yield f"  reason: {visible(verdict.reason)}"
    yield f"  implemented: {spell(verdict.implemented)}"
    if verdict.justification:
        yield f"  justification: {visible(verdict.justification)}"
    for evidence in verdict.evidence:
        origin = f" (plug-in {visible(evidence.check.plugin)})" if evidence.check.plugin else ""
        yield f"  check {evidence.check.id}{origin}: {_label(evidence.state, console, 0)}"
        verb = {State.PASSED: "shows", State.DECLARED: "declares"}.get(evidence.state, "a pass would show")
        yield f"    {verb}: {visible(evidence.check.controls[control.id])}"
        yield from (f"    {line}" for line in _describe_finding(evidence, len(evidence.problems)))
        yield from (f"    only declared: {visible(reason)}" for reason in evidence.declared)
        yield from (f"    exception: {visible(str(risk))}" for risk in evidence.exceptions)
        if evidence.track.runs:
            yield f"    history: {evidence.track}"
        if evidence.file and evidence.observation and evidence.state is not State.NOT_CONFIGURED:
            yield f"    signed: {evidence.file.path}, observed at {format_timestamp(evidence.observation.time)}"
    for declared in filter(None, (verdict.plan, *verdict.declarations)):
        verb = "planned" if declared.planned else "declared"
        yield f"  {verb} by {visible(declared.owner)} on {declared.date}: {visible(declared.statement)}"
        for name, digest in declared.documents.items():
            yield f"    {visible(format_binding(name, digest))}"
        if declared.documents.keys() - declared.bound.keys():
            yield "    To let the declaration end when a document changes, write it like this in `documents`."
    yield f"  remains for people: {verdict.remains}"
    if control.related:
        yield f"  related: {', '.join(control.related)}"


def describe_changes(changes: Sequence[Change], console: Console) -> Iterator[str]:
    """Yield the changes by direction, and their numbers."""
    counts = []
    for direction, noun in zip(Direction, ("regression", "improvement", "other change"), strict=True):
        chosen = [change for change in changes if change.direction is direction]
        counts.append(count_of(len(chosen), noun))
        if chosen:
            yield console.paint(f"{noun}s:", _STYLES.get(direction, "bold"), product=True)
        for item in chosen:
            change = f"{spell(item.before)} -> {spell(item.after)}"
            yield f"  {item.kind} {visible(item.id)}: {change} ({visible(item.reason)})"
    yield ", ".join(counts) if changes else "No changes."


def _describe_finding(evidence: Evidence, max_problems: int) -> Iterator[str]:
    yield visible(evidence.detail)
    yield from (f"- {visible(problem)}" for problem in evidence.problems[:max_problems])
    if len(evidence.problems) > max_problems:
        yield f"- and {len(evidence.problems) - max_problems} more"
    if evidence.state in ADVERSE:
        yield f"fix: {visible(evidence.remedy)}"


def _label(value: str, console: Console, width: int = 14) -> str:
    return console.paint(spell(value).ljust(width), _STYLES.get(value, "dim"), product=True)
