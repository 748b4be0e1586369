"""`sightline journeys run`."""

import os
import signal
import sys
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core import atomic_files
from sightline_core.console import Console
from sightline_core.diagnostics import Diagnostic, has_errors
from sightline_core.earlier_reports import JUNIT_FILE
from sightline_core.exit_codes import ExitCode
from sightline_core.formats import github
from sightline_core.formats.option import resolve_format
from sightline_core.formats.report import Report
from sightline_core.json_output import dumps, envelope
from sightline_core.shutdown import handle_signals
from sightline_synthetics import reports
from sightline_synthetics.check_model import Check
from sightline_synthetics.commands import options
from sightline_synthetics.results import RunResult, Verdict
from sightline_synthetics.settings import RunSettings

if TYPE_CHECKING:
    from sightline_synthetics.runner import Runner


@click.command()
@click.argument("names", nargs=-1, metavar="[NAME]...")
@click.option("--all", "everything", is_flag=True, help="Run all journeys and probes.")
@options.tag_option
@options.target_option
@options.directory_option
@click.option("--repeat", type=click.IntRange(1, 10_000), default=1, help="Run each this many times.")
@click.option("--browsers", type=click.IntRange(1, 64), default=1, help="Run this many at once.")
@click.option("--evidence", type=click.Path(path_type=Path), help="Directory for the evidence of failures.")
@options.keep_option
@options.env_option
@options.location_option
@click.option("--send", is_flag=True, help="Send the results to Datadog or the local backend, as `serve` does.")
@click.option("--junit", type=JUNIT_FILE, help="Write JUnit XML to this file.")
@options.json_option
def run(
    *,
    names: tuple[str, ...],
    everything: bool,
    tags: tuple[str, ...],
    target: str,
    directory: Path | None,
    repeat: int,
    browsers: int,
    evidence: Path | None,
    keep_evidence_s: float,
    env: str = "",
    location: str,
    send: bool,
    junit: Path | None,
    as_json: bool,
) -> int:
    """Run journeys and probes once.

    Exit code 0 if all passed, 1 if the target failed in any, else 2 if the runner or a journey's own code did.
    """
    if not (names or everything or tags):
        raise click.UsageError("name a journey, or use --all or --tag")
    catalog = options.read_catalog(directory, target)
    from sightline_synthetics.catalog import find_directory, select_checks
    from sightline_synthetics.runner import Runner
    from sightline_synthetics.runner_env import tag_runs
    from sightline_synthetics.telemetry import SERVICE, recording
    from sightline_telemetry.settings import from_env

    checks = select_checks(catalog, () if everything else names, tags)
    console = Console.detect(quiet=as_json)
    console.findings(catalog.findings, catalog.sources)
    environ: Mapping[str, str] = os.environ
    if send or from_env(SERVICE, environ).mode != "none":
        environ = tag_runs(env, find_directory(environ, directory), location, console)
    settings = RunSettings(
        environ=environ,
        target=target,
        location=location,
        evidence=evidence,
        keep_evidence_s=keep_evidence_s,
        browsers=browsers,
    )
    with recording(environ) as recorder, Runner(settings, recorder) as runner, ExitStack() as stack:
        checks = [check for check in checks if check.name in names or runner.can_run(check)]
        for check in checks:
            runner.find_target(check)
        deliver = stack.enter_context(_sending(environ)) if send else lambda _, result: recorder.record_run(result)
        runs = _run_checks(runner, checks * repeat, deliver, console, as_json=as_json)
    results = [result for _, result in runs]
    # A journey that was named runs whatever is wrong with other files; in a selection, theirs may be missing.
    unloaded = () if names and not everything else catalog.findings
    findings = [*catalog.findings, *filter(None, (reports.describe_run(*pair) for pair in runs))]
    if as_json:
        single = len(names) == 1 and repeat == 1 and len(results) == 1 and not everything
        data = results[0].as_json() if single else [result.as_json() for result in results]
        console.out(dumps(envelope(data, catalog.findings)), end="")
    else:
        _print_summary(results, findings, console)
    if junit is not None:
        atomic_files.write_text(junit, reports.render_junit(results, unloaded))
    return _choose_exit_code(results, unloaded)


def _run_checks(
    runner: Runner,
    checks: Sequence[Check],
    deliver: Callable[[Check, RunResult], None],
    console: Console,
    *,
    as_json: bool,
) -> list[tuple[Check, RunResult]]:
    one_by_one = runner.settings.browsers == 1

    def run_check(check: Check) -> tuple[Check, RunResult]:
        result = runner.run(check, on_step=lambda step: console.note(reports.format_step(step)) if one_by_one else None)
        if not stopping:
            deliver(check, result)
            if not as_json:
                console.out_lines(reports.format_result(result))
        return check, result

    stopping = False
    threads = ThreadPoolExecutor(runner.settings.browsers)
    with handle_signals([signal.SIGTERM], lambda number: sys.exit(128 + number)):
        try:
            return list(threads.map(run_check, checks))
        finally:
            stopping = True
            runner.close()
            threads.shutdown(cancel_futures=True)


@contextmanager
def _sending(environ: Mapping[str, str]) -> Iterator[Callable[[Check, RunResult], None]]:
    """Send results through a queue that lasts as long as the command."""
    from sightline_synthetics.delivery import Outbox

    with tempfile.TemporaryDirectory() as folder, Outbox.open(Path(folder) / "spool.db", environ) as outbox:
        try:
            yield outbox.add
        finally:
            report = outbox.flush(final=True)
            for line in report.describe():
                Console.detect().warn(line)
            if report.waiting:
                Console.detect().warn(
                    "these results are discarded; only `sightline journeys serve` keeps them to send later"
                )


def _print_summary(results: Sequence[RunResult], findings: Sequence[Diagnostic], console: Console) -> None:
    if len(results) > 1:
        console.out(reports.format_summary(results))
    elif not results:
        console.note("no journeys or probes were selected")
    if resolve_format("auto") == "github":
        console.out(github.render(Report(findings, {})), end="")


def _choose_exit_code(results: Sequence[RunResult], unloaded: Sequence[Diagnostic]) -> int:
    verdicts = {result.verdict for result in results if not result.skipped}
    if Verdict.FAILED in verdicts:
        return ExitCode.FAILED
    if Verdict.BROKEN in verdicts or has_errors(unloaded):
        return ExitCode.ERROR
    return ExitCode.OK if verdicts else ExitCode.NOTHING
