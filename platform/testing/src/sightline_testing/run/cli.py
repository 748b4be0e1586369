"""The options of `sightline run`, and its exit code."""

import atexit
import gc
import signal
import sys
from contextlib import redirect_stdout
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core import atomic_files
from sightline_core.console import Console
from sightline_core.earlier_reports import ReportPath
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.garbage_collector import collect_rarely
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs import shell
from sightline_core.outputs.markdown import flat

if TYPE_CHECKING:
    from sightline_testing.run.report import Report

_NO_FAILURE = (0, 128 + signal.SIGINT, 128 + signal.SIGTERM)
"""The signals are how a user stops a server."""
_MAX_ERROR_LENGTH = 500


@click.command("run", context_settings={"allow_interspersed_args": False})
@click.option(
    "--fail-on",
    "checks",
    type=click.Choice(["coverage", "cardinality", "n-plus-one"]),
    multiple=True,
    help="Fail on monitors or SLOs without data, metrics with too many series, or N+1 queries. Repeatable.",
)
@click.option("--env", metavar="NAME", help="Environment whose monitors are checked. Default: the only one, or prod.")
@click.option("--set-env", is_flag=True, help="Also set DD_ENV to that environment, and each signal's OTLP endpoint.")
@click.option("--data", type=click.Path(file_okay=False, path_type=Path), help="Keep the data in this new directory.")
@click.option(
    "--report", "file", type=ReportPath(r'"exit_code": \d+,\s+"failures": '), help="Write the report as JSON."
)
@click.argument("words", nargs=-1, required=True, type=click.UNPROCESSED, metavar="-- COMMAND...")
def command(
    words: tuple[str, ...],
    checks: tuple[str, ...],
    env: str | None,
    data: Path | None,
    file: Path | None,
    *,
    set_env: bool,
) -> int:
    """Run tests or a server against a fresh local backend, and check their telemetry.

    The command gets the backend's addresses in the tracers' variables, and its output counts as logs. Under pytest,
    tests can use the fixture `sightline`. At the end, a report on standard error shows what arrived, the monitors
    that got no data, the metrics with unbounded tags, and the queries that one request or task repeats.

    SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1 and SIGUSR2 are passed on. The exit code is the command's, or 128 plus
    the signal that ended it; 1 if that is 0 and a check of --fail-on has failed; 2 if it cannot be started.
    """
    _check_paths(data, file)
    atexit.register(gc.freeze)  # or Python would scan all objects of the backend before it exits
    console = Console.detect()
    with collect_rarely(), redirect_stdout(sys.stderr):  # dashboards are Python, and may print
        from sightline_testing.run.runner import choose_project, run_with_backend

        project = choose_project(env, checks, sets_env=set_env)
        code, report = run_with_backend(words, project, console, env_name=env, sets_env=set_env, data=data)
    failures = {check: reason for check in checks if (reason := report.explain_failure(check))}
    has_failed = code not in _NO_FAILURE
    if report.has_telemetry or not has_failed:
        _print_report(console, report, failures, data)
    if has_failed:
        console.error(_describe_failure(code, report))
    if file:
        _write_report(file, {"exit_code": code, "failures": failures, **report.as_json()})
    return code or (ExitCode.FAILED if failures else ExitCode.OK)


def _print_report(console: Console, report: Report, failures: dict[str, str], data: Path | None) -> None:
    console.step("sightline run")
    for line in report.describe():
        console.note(line)
    if data:
        console.note(f"open the data with: {shell.command('sightline', 'local', 'serve', '--data', data)}")
    for check, reason in failures.items():
        console.error(f"--fail-on {check}: {reason}")


def _describe_failure(code: int, report: Report) -> str:
    """The report may have pushed the command's own error off the screen, so it is repeated."""
    text = f"the command exited with {code}"
    if not report.has_telemetry:
        text += ", and sent no spans or metrics"
    return f"{text}: {flat(report.last_error, _MAX_ERROR_LENGTH)}" if report.last_error else text


def _check_paths(data: Path | None, file: Path | None) -> None:
    if data and data.is_dir() and any(data.iterdir()):
        reset = shell.command("sightline", "local", "reset", "--data", data)
        fix = f"use a new directory, or delete an earlier run with `{reset}`"
        raise SightlineError("--data is not empty", where=str(data), why="old data would count for this run", help=fix)
    if file and not file.parent.is_dir() and file.parent != data:
        raise SightlineError("the folder of --report does not exist", where=str(file.parent), help="create it")


def _write_report(file: Path, data: dict[str, object]) -> None:
    try:
        atomic_files.write_text(file, dumps(envelope(data)))
    except OSError as error:
        raise SightlineError(
            "cannot write the report", where=str(file), why=str(error), help="check --report"
        ) from None
