"""Runs the tests of files and reports the results."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from sightline_core.diagnostics import Diagnostic, Severity, has_errors, ordered, page
from sightline_core.formats.report import Case as Judged
from sightline_core.formats.report import Report as Formatted
from sightline_core.indexes import group_by
from sightline_core.quantities import count_of
from sightline_core.suggestions import did_you_mean
from sightline_datadog.documents import Document, Kind
from sightline_datadog.testing import codes, timeline
from sightline_datadog.testing.expectations import Problem, problems
from sightline_datadog.testing.model import CheckSeries, EventSeries, Fixture, TestFile
from sightline_datadog.testing.reader import read
from sightline_datadog.testing.simulation import MonitorRun, Outcome, run_cases


@dataclass(frozen=True, slots=True)
class Result:
    """The result of one test."""

    outcome: Outcome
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
                    yield from _indented(run, result, unmet)
        if self.never_fired:
            yield f"not triggered by any test: {', '.join((key for _, key in self.never_fired))}"

    def data(self) -> dict[str, Any]:
        """Return the report as JSON data."""
        return {
            "tests": [timeline.data(result.outcome, result.problems) for result in self.results],
            "never_fired": [{"file": file, "monitor": key} for file, key in self.never_fired],
        }

    def formatted(self) -> Formatted:
        """Return the report for `sightline_core.formats`, with a case for each test."""
        cases = [Judged(result.outcome.case.name, result.outcome.case.span) for result in self.results]
        # Documents without findings are left out: formats show each file as a test suite.
        files = {case.span.file for case in cases} | {finding.span.file for finding in self.findings if finding.span}
        sources = {file: text for file, text in self.sources.items() if file in files}
        return Formatted(self.findings, sources, cases, None, self.summary, "sightline datadog test")


def _indented(run: MonitorRun, result: Result, unmet: Sequence[Problem]) -> Iterator[str]:
    return (f"  {line}" for line in timeline.lines(run, result.outcome.case.begins, unmet))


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
    for file, found, texts in [read(path, variables) for path in paths]:
        findings += found
        sources |= texts
        if has_errors(found):
            continue
        chosen = list(run_cases((case for case in file.cases if fnmatchcase(case.name, pattern)), file.documents))
        mine = [Result(outcome, tuple(problems(outcome))) for outcome in chosen]
        results += mine
        findings += _findings(file, mine)
        if chosen:
            never += [(file.path, key) for key in _never_fired(file, chosen)]
    return Report(tuple(results), tuple(ordered(findings)), sources, tuple(never))


def _never_fired(file: TestFile, outcomes: Sequence[Outcome]) -> list[str]:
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
            yield from _message_faults(bodies[run.key], run)


def _unused_series(fixture: Fixture, outcome: Outcome) -> Diagnostic:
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
    return Diagnostic(
        codes.UNUSED_SERIES, Severity.WARNING, what, fixture.span, help=help_text, url=page(codes.UNUSED_SERIES)
    )


def _message_faults(document: Document, run: MonitorRun) -> Iterator[Diagnostic]:
    for sent in run.notifications:
        for fault in sent.message.faults:
            message = f"monitor {document.key}: {fault.message}"
            written = str(document.body.get("message", ""))[slice(*fault.at)].startswith("{{")
            span = document.place(("message",), fault.at if written else None)
            yield Diagnostic(codes.BAD_MESSAGE, Severity.WARNING, message, span, url=page(codes.BAD_MESSAGE))
