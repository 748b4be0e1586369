"""The results of `journeys run` as text, as findings for GitHub, and as JUnit XML."""

import sys
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity, Span, page
from sightline_core.outputs import shell
from sightline_core.outputs.junit import JunitCase, JunitProblem, dump_junit
from sightline_core.outputs.log import visible
from sightline_core.quantities import count_of
from sightline_synthetics import codes
from sightline_synthetics.results import Cause, RunResult, StepResult

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Check

_FINDINGS = {
    Cause.FLAKY: (codes.FLAKY, Severity.WARNING),
    Cause.FAILED: (codes.FAILED, Severity.ERROR),
    Cause.RUNNER_FAULT: (codes.BROKEN, Severity.ERROR),
    Cause.SCRIPT_ERROR: (codes.BROKEN, Severity.ERROR),
}
# `flakyFailure` is Maven Surefire's element for a test that passed when it was repeated.
_JUNIT = {
    "skipped": "skipped",
    Cause.FLAKY: "flakyFailure",
    Cause.FAILED: "failure",
    Cause.RUNNER_FAULT: "error",
    Cause.SCRIPT_ERROR: "error",
}


def format_step(step: StepResult) -> str:
    """Return a step as one line."""
    line = f"  {'-' if step.error else '+'} {step.name:<28} {step.duration_ms:>8.0f} ms"
    return f"{line}  {step.error.splitlines()[0]}" if step.error else line


def format_result(result: RunResult) -> str:
    """Return a run as a headline and its details."""
    why = result.reason or (result.cause if result.cause.value != result.verdict.value else "")
    outcome = result.outcome if result.skipped else f"{result.verdict}{f' ({why})' if why else ''}"
    headline = f"{result.journey} {outcome} in {result.duration_ms / 1000:.2f} s"
    if result.kind == "journey":
        counts = f"{count_of(len(result.steps), 'step')}, {count_of(result.requests, 'traced request')}"
        headline += f" ({counts}, Chromium {result.browser or 'unknown'})"
    traces = [path for name, path in result.evidence.items() if name.endswith("trace.zip")]
    details = {
        "first try" if result.cause is Cause.FLAKY else "error": result.error,
        "warning": result.warning,
        "at": result.place,
        "screenshot": result.screenshot,
        "replay": shell.command(sys.executable, "-m", "playwright", "show-trace", traces[-1]) if traces else None,
        "evidence": result.evidence_error,
        "trace": result.trace_id,
    }
    lines = [headline]
    for label, text in details.items():
        first, *others = [visible(line) for line in (text or "").splitlines()] or [""]
        lines += [f"  {label}: {first}", *(f"    {line}" for line in others)] if text else []
    return "\n".join(lines)


def format_summary(results: Sequence[RunResult]) -> str:
    """Return the numbers of runs by cause."""
    causes = Counter(result.outcome for result in results)
    return f"{count_of(len(results), 'run')}: " + ", ".join(
        f"{causes[cause]} {cause}" for cause in (*Cause, "skipped") if causes[cause]
    )


def describe_run(check: Check, result: RunResult) -> Diagnostic | None:
    """Return a run that did not simply pass as a finding at the line that failed."""
    if result.cause is Cause.PASSED:
        return None
    code, severity = (codes.LEFT_OUT, Severity.WARNING) if result.skipped else _FINDINGS[result.cause]
    span = check.span
    if result.place:
        file, _, line = result.place.rpartition(":")
        span = Span(file, int(line), 1, int(line), 1)
    message = f"{result.journey} {result.outcome}: " + "; ".join((result.error or "").splitlines())
    return Diagnostic(code, severity, message, span, help=check.runbook, url=page(code))


def render_junit(results: Sequence[RunResult], findings: Sequence[Diagnostic]) -> str:
    """Return a test case for each run, error in a file and omission. Only the target's faults are failures."""
    cases = []
    numbers = Counter[str]()
    for result in results:
        numbers[result.journey] += 1
        number = numbers[result.journey]
        name = result.journey if number == 1 else f"{result.journey} ({number})"
        problem = None
        if result.cause in _JUNIT:
            message = (result.error or "").partition("\n")[0]
            reason = result.reason or result.outcome
            problem = JunitProblem(_JUNIT[result.outcome], reason, message, format_result(result))
        # Jenkins and GitLab show the files that are named in this way.
        attached = [f"[[ATTACHMENT|{Path(path)}]]" for path in result.evidence.values()]
        output = "\n".join([*map(format_step, result.steps), *attached])
        cases.append(JunitCase(result.kind, name, problem, output, result.duration_ms / 1000))
    for finding in findings:
        if finding.is_error or finding.code == codes.LEFT_OUT:
            problem = JunitProblem("error" if finding.is_error else "skipped", finding.code, finding.message)
            cases.append(JunitCase("file", str(finding.span or finding.code), problem))
    return dump_junit("sightline journeys run", [("journeys", cases)])
