"""Check the commands, links and sections of runbooks.

Exit code 1 if there are errors.
"""

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.formats.option import format_option, resolve_format
from sightline_core.quantities import count_of


@click.command("runbooks", help=__doc__)
@click.argument("paths", nargs=-1, required=True)
@format_option
@click.option("--json", "as_json", is_flag=True, help="Same as --format json.")
def command(paths: tuple[str, ...], form: str, *, as_json: bool) -> int:
    """Check the runbooks and print the report."""
    from sightline_core.diagnostics import has_errors
    from sightline_core.files import read_texts
    from sightline_core.formats import answering, emit
    from sightline_core.formats.report import Report
    from sightline_kube.runbooks import check
    from sightline_kube.runbooks.links import Folder

    console, name = Console.detect(), "json" if as_json else resolve_format(form)
    with answering(name, console, silent=as_json):
        texts = read_texts(paths, {".md"})
        findings = check(texts, Folder())
    summary = f"{count_of(len(texts), 'runbook')}{'' if findings else ', no findings'}"
    report = Report(findings, texts, (), sorted(texts), summary, "sightline kube runbooks")
    broken = has_errors(findings)
    nothing = not texts
    return emit(report, name, console, ExitCode.NOTHING if nothing else ExitCode.FAILED if broken else ExitCode.OK)
