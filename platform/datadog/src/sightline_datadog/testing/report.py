"""Runs the tests of files, and reports the results as timelines or as JSON data."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from sightline_core.diagnostics import Diagnostic, Severity, has_errors, ordered, page
from sightline_core.formats.report import Case as ReportCase
from sightline_core.formats.report import Report as Formatted
from sightline_core.lookup_indexes import group_by
from sightline_core.quantities import count_of
from sightline_core.suggestions import did_you_mean
from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.states import Occasion
from sightline_datadog.testing import codes
from sightline_datadog.testing.expectations import Problem, check_expectations
from sightline_datadog.testing.model import CheckSeries, EventSeries, Fixture, TestFile
from sightline_datadog.testing.notation import format_time
from sightline_datadog.testing.reader import read
from sightline_datadog.testing.simulation import MonitorRun, SentNotification, SimulationResult, run_cases

_MAX_TEXT_LENGTH = 100


@dataclass(frozen=True, slots=True)
class Result:
    """The result of one test."""

    outcome: SimulationResult
    problems: tuple[Problem, ...]


@dataclass(frozen=True, slots=True)
class Report:
    """The results of all tests. `never_fired` are the monitors (file, key) that no test brought to ALERT."""

    results: tuple[Result, ...]
    findings: tuple[Diagnostic, ...]
    sources: Mapping[str, str]
    never_fired: tuple[tuple[str, str], ...]

    @property
    def failed(self) -> bool:
        """Whether a test failed or a file is invalid."""
        return has_errors(self.findings)

    @property
    def summary(self) -> str:
        """The counts, such as `4 tests, 1 failed`."""
        failed = sum(bool(result.problems) for result in self.results)
        return f"{count_of(len(self.results), 'test')}, {failed} failed"

    def lines(self, *, timeline: bool) -> Iterator[str]:
        """Return a line for each test, and the timelines of monitors that failed; with `timeline`, of all monitors."""
        for result in self.results:
            yield f"{'FAIL' if result.problems else 'ok  '} {result.outcome.case.name}"
            by_monitor = group_by(result.problems, lambda problem: problem.monitor)
            for key, run in result.outcome.runs.items() if timeline or by_monitor else ():
                unmet = by_monitor.get(key, [])
                if timeline or unmet:
                    yield from (f"  {line}" for line in _draw_timeline(run, result.outcome.case.begins, unmet))
        if self.never_fired:
            yield f"not triggered by any test: {', '.join((key for _, key in self.never_fired))}"

    def data(self) -> dict[str, Any]:
        """Return the report as JSON data."""
        return {
            "tests": [_as_data(result.outcome, result.problems) for result in self.results],
            "never_fired": [{"file": file, "monitor": key} for file, key in self.never_fired],
        }

    def formatted(self) -> Formatted:
        """Return the report for `sightline_core.formats`, with a case for each test."""
        cases = [ReportCase(result.outcome.case.name, result.outcome.case.span) for result in self.results]
        # Documents without findings are left out: formats show each file as a test suite.
        files = {case.span.file for case in cases} | {finding.span.file for finding in self.findings if finding.span}
        sources = {file: text for file, text in self.sources.items() if file in files}
        return Formatted(self.findings, sources, cases, None, self.summary, "sightline datadog test")


def run_files(paths: Sequence[Path], pattern: str = "*", variables: Mapping[str, str] | None = None) -> Report:
    """Run the tests of some files. Tests of an invalid file are reported but not run.

    Raises:
        SightlineError: a file cannot be read.
    """
    results: list[Result] = []
    findings: list[Diagnostic] = []
    sources: dict[str, str] = {}
    never: list[tuple[str, str]] = []
    # All are read before any is run, so that one that is too large is refused early.
    for file, file_findings, texts in [read(path, variables) for path in paths]:
        findings += file_findings
        sources |= texts
        if has_errors(file_findings):
            continue
        chosen = list(run_cases((case for case in file.cases if fnmatchcase(case.name, pattern)), file.documents))
        mine = [Result(outcome, tuple(check_expectations(outcome))) for outcome in chosen]
        results += mine
        findings += _findings(file, mine)
        if chosen:
            never += [(file.path, key) for key in _never_fired(file, chosen)]
    return Report(tuple(results), tuple(ordered(findings)), sources, tuple(never))


def _never_fired(file: TestFile, outcomes: Sequence[SimulationResult]) -> list[str]:
    fired = {run.key for outcome in outcomes for run in outcome.new_runs if run.fired}
    return [document.key for document in file.documents if document.kind is Kind.MONITOR and document.key not in fired]


def _findings(file: TestFile, results: Sequence[Result]) -> Iterator[Diagnostic]:
    bodies = {document.key: document for document in file.documents if document.kind is Kind.MONITOR}
    for result in results:
        for problem in result.problems:
            yield Diagnostic(
                codes.NOT_AS_EXPECTED,
                Severity.ERROR,
                f"{result.outcome.case.name}: {problem}",
                problem.span,
                "expected here",
                url=page(codes.NOT_AS_EXPECTED),
            )
        for fixture in result.outcome.unused:
            yield _unused_series(fixture, result.outcome)
        for run in result.outcome.new_runs:
            yield from _check_messages(bodies[run.key], run)


def _unused_series(fixture: Fixture, outcome: SimulationResult) -> Diagnostic:
    match fixture:
        case EventSeries(source=source):
            what, near = f"no monitor uses events of `{source}`", None
        case CheckSeries(check=name):
            what, near = f"no monitor uses the check `{name}`", None
        case _:
            what, near = (
                f"no monitor uses the metric `{fixture.metric}`",
                did_you_mean(fixture.metric, outcome.asked),
            )
    help_text = f"did you mean `{near}`?" if near else "remove it, or fix the monitor's query"
    return Diagnostic.warning(codes.UNUSED_SERIES, what, fixture.span, help_text)


def _check_messages(document: Document, run: MonitorRun) -> Iterator[Diagnostic]:
    for sent in run.notifications:
        for problem in sent.message.faults:
            message = f"monitor {document.key}: {problem.message}"
            written = str(document.body.get("message", ""))[slice(*problem.at)].startswith("{{")
            span = document.place(("message",), problem.at if written else None)
            yield Diagnostic.warning(codes.BAD_MESSAGE, message, span)


def _draw_timeline(run: MonitorRun, begins: int, unmet: Sequence[Problem]) -> list[str]:
    """Return the timeline of each group of a monitor, then its problems: `-` is expected, `+` the actual result."""
    drawn = []
    for group, changes in run.changes.items():
        head = f"{run.key} {{{','.join(group)}}}" if group else run.key
        rows = [
            (change.at - begins, 0, " ", f"{change.state or 'removed':<13} {change.reason}".rstrip())
            for change in changes
        ]
        rows += [
            (notification.notification.at - begins, 1, " ", _describe(notification))
            for notification in run.notifications
            if _concerns_group(notification, group)
        ]
        drawn += [head, *_table(rows)]
    if unmet:
        rows = [(problem.at, 0, "-", problem.wanted) for problem in unmet] + [
            (problem.at, 1, "+", problem.came) for problem in unmet
        ]
        drawn += [f"{run.key}, not as expected", *_table(rows)]
    return drawn


def _concerns_group(sent: SentNotification, group: Group) -> bool:
    return sent.notification.group_state.state is sent.notification.after and (
        sent.notification.group == group or (set(sent.notification.group) < set(group))
    )


def _table(rows: list[tuple[int, int, str, str]]) -> list[str]:
    rows = sorted(rows, key=lambda row: (row[0], row[1]))
    return [f"  {sign} {format_time(max(at, 0)):>8}  {text}" for at, _, sign, text in rows]


def _describe(sent: SentNotification) -> str:
    names = " ".join(handle.text for handle in sent.message.handles) or "nobody"
    verb = "muted, would notify" if sent.notification.muted else "notifies"
    text = " ".join(sent.message.text.split())
    shown = text if len(text) <= _MAX_TEXT_LENGTH else text[: _MAX_TEXT_LENGTH - 1] + "…"
    return f"  {verb} {names}: {sent.message.title}" + (f": {shown}" if shown else "")


def _as_data(outcome: SimulationResult, problems: Sequence[Problem]) -> dict[str, Any]:
    """Return the result as JSON data; times are seconds from the start of the test."""
    case = outcome.case
    return {
        "name": case.name,
        "file": case.span.file,
        "line": case.span.line,
        "passed": not problems,
        "problems": [
            {"monitor": problem.monitor, "at": problem.at, "expected": problem.wanted, "came": problem.came}
            for problem in problems
        ],
        "monitors": [_monitor(run, case.begins) for run in outcome.runs.values()],
    }


def _monitor(run: MonitorRun, begins: int) -> dict[str, Any]:
    return {
        "monitor": run.key,
        "not_evaluated": run.unevaluated or None,
        "groups": [
            {
                "group": list(group),
                "states": [
                    {"at": change.at - begins, "state": change.state, "reason": change.reason} for change in changes
                ],
            }
            for group, changes in run.changes.items()
        ],
        "notifications": [_notification(notification, begins) for notification in run.notifications],
    }


def _notification(sent: SentNotification, begins: int) -> dict[str, Any]:
    one = sent.notification
    return {
        "at": one.at - begins,
        "group": list(one.group),
        "from": one.before,
        "to": one.after,
        "again": one.occasion is Occasion.RENOTIFY,
        "muted": one.muted,
        "title": sent.message.title,
        "text": sent.message.text,
        "handles": [handle.text for handle in sent.message.handles],
    }
