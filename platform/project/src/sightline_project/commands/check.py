"""Validate and test everything that sightline.yaml names, offline.

Exit code 1 if there are errors or a test fails, 3 if there is nothing to check.
"""

import click

from sightline_core.console import Console
from sightline_core.diagnostics import Severity, has_errors
from sightline_core.exit_codes import ExitCode
from sightline_core.formats.option import format_option, resolve_format


@click.command("check", help=__doc__)
@click.option("--env", metavar="NAME", help="Only this environment. Default: all.")
@click.option("--strict", is_flag=True, help="Fail on warnings, too.")
@format_option
@click.option("--json", "as_json", is_flag=True, help="Same as --format json.")
def command(env: str | None, form: str, *, strict: bool, as_json: bool) -> int:
    """Print the report."""
    from sightline_core.formats import answering, emit
    from sightline_core.formats.report import Report
    from sightline_core.progress import progress_line
    from sightline_project.checker import check_project
    from sightline_project.loader import load_project

    console, name = Console.detect(), "json" if as_json else resolve_format(form)
    with answering(name, console, silent=as_json):
        project, findings, sources = load_project()
        report = Report(findings, sources, summary="nothing else was checked", command="sightline check")
        if project is not None:
            tell = progress_line(console)
            report = check_project(project, project.select(env), tell)
            tell("")
    if has_errors(report.findings) or (
        strict and any(finding.severity is Severity.WARNING for finding in report.findings)
    ):
        return emit(report, name, console, ExitCode.FAILED)
    checked = any(not part["project"] or any(part["counts"].values()) for part in report.data)
    return emit(report, name, console, ExitCode.OK if checked else ExitCode.NOTHING)
