"""Run tests of monitors against sample data.

FILES are YAML with the monitors, their series, and the states and notifications that are expected;
`sightline schema monitor-test` lists the fields. Exit code 1 if a test fails, 3 if there is none.
"""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.console import Console
from sightline_core.earlier_reports import JUNIT_FILE
from sightline_core.exit_codes import ExitCode
from sightline_datadog.options import json_option

if TYPE_CHECKING:
    from sightline_datadog.testing.report import Report


@click.command("test", help=__doc__)
@click.argument("files", nargs=-1, required=True, type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--run", "pattern", default="*", metavar="PATTERN", help="Run only tests whose name matches, such as '*gap*'."
)
@click.option("--timeline", is_flag=True, help="Print all states and notifications of each monitor.")
@click.option("--require-fired", is_flag=True, help="Fail if no test triggers a monitor.")
@click.option("--junit", type=JUNIT_FILE, help="Write a JUnit report to this file.")
@json_option
def command(
    *, files: tuple[Path, ...], pattern: str, timeline: bool, require_fired: bool, junit: Path | None, as_json: bool
) -> int:
    """Run the tests and print the report."""
    from sightline_core.json_output import dumps, envelope
    from sightline_datadog.testing.report import run_files

    console = Console.detect()
    report = run_files(files, pattern)
    if junit is not None:
        _write(junit, report)
    if as_json:
        console.out(dumps(envelope(report.data(), report.findings)), end="")
    else:
        for line in report.lines(timeline=timeline):
            console.out(line)
        console.findings(report.findings, report.sources)
        console.note(report.summary)
    if report.failed or (require_fired and report.never_fired):
        return ExitCode.FAILED
    return ExitCode.OK if report.results else ExitCode.NOTHING


def _write(path: Path, report: Report) -> None:
    from sightline_core import atomic_files
    from sightline_core.errors import SightlineError
    from sightline_core.formats import formats

    try:
        atomic_files.write_text(path, formats()["junit"].render(report.formatted()))
    except OSError as error:
        raise SightlineError("cannot write the report", where=str(path), why=str(error.strerror)) from error
