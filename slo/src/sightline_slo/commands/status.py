"""Show error budgets, burn rates and alerts.

SPECS limit it to their SLOs. The source is Datadog (DD_SITE or DD_HOST and the keys), the local backend if these are
not set, or --prometheus. Exit code 3 if there is no SLO.
"""

from __future__ import annotations

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_slo.commands._status import read_statuses, source_options


@click.command("status", help=__doc__)
@source_options
@click.option("--format", "form", type=click.Choice(["table", "json", "html"]), default="table", help="Output format.")
@click.option("-o", "--output", type=click.Path(dir_okay=False), help="Output file.")
@click.option(
    "--history/--no-history",
    default=None,
    help="Include the history of the budgets, and burn rates (- means no recent events). Default: only for html.",
)
@click.option("--json", "as_json", is_flag=True, help="Same as --format json.")
def command(
    specs: tuple[str, ...],
    variables: tuple[str, ...],
    project: str | None,
    *,
    prometheus: str | None,
    form: str,
    output: str | None,
    history: bool | None,
    as_json: bool,
) -> int:
    """Read the status of the SLOs and print it."""
    from sightline_slo.status.page import page
    from sightline_slo.status.table import counted, table

    console = Console.detect()
    form = "json" if as_json else form
    with_history = form == "html" if history is None else history
    statuses, source, now = read_statuses(specs, variables, project, prometheus, console, history=with_history)
    if form == "json":
        text = dumps(envelope({"source": source, "at": now, "slos": [status.as_data() for status in statuses]}))
    elif form == "html":
        text = page(statuses, source, now)
    elif statuses:
        coloured = output is None
        text = table(statuses, lambda cell, style: console.paint(cell, style, product=coloured)) + "\n"
    else:
        text = ""
    if output is not None:
        _write(Path(output), text)
        console.note(f"wrote {output}")
    elif text:
        console.out(text, end="")
    console.note(f"{counted(statuses)} ({source})")
    return ExitCode.OK if statuses else ExitCode.NOTHING


def _write(path: Path, text: str) -> None:
    from sightline_core.atomic_files import write_text

    try:
        write_text(path, text)
    except OSError as error:
        raise SightlineError("cannot write the report", where=str(path), why=str(error.strerror)) from error
