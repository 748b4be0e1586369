"""Show error budgets, burn rates and alerts.

In a project it lists the project's SLOs, of all environments or of --env. SPECS limit it to their SLOs. The source is
Datadog (DD_SITE or DD_HOST and the keys), the local backend if these are not set, the project's Prometheus, or
--prometheus. Exit code 2 if the source could not compute an SLO, 3 if there is no SLO.
"""

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.earlier_reports import ReportPath
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs.log import visible
from sightline_slo.commands._status import read_statuses, source_options


@click.command("status", help=__doc__)
@source_options
@click.option("--format", "form", type=click.Choice(["table", "json", "html"]), default="table", help="Output format.")
@click.option(
    "-o",
    "--output",
    type=ReportPath(r'<title>SLO status, |\Astate +SLO |"at": \d+,\s+"environments": '),
    help="Output file.",
)
@click.option(
    "--history/--no-history",
    default=None,
    help="Include the history of the budgets, and the burn rates of the last hour. Default: only for html.",
)
@click.option("--json", "as_json", is_flag=True, help="Same as --format json.")
def command(
    specs: tuple[str, ...],
    variables: tuple[str, ...],
    project: str | None,
    *,
    env_name: str | None,
    prometheus: str | None,
    form: str,
    output: Path | None,
    history: bool | None,
    as_json: bool,
) -> int:
    """Read the status of the SLOs and print it."""
    from sightline_slo.commands._slo_selection import select
    from sightline_slo.status.page import page
    from sightline_slo.status.table import counted, table

    console = Console.detect()
    form = "json" if as_json else form
    with_history = form == "html" if history is None else history
    selection = select(specs, variables, project, env_name, prometheus)
    statuses, source, now = read_statuses(
        selection, console, history=with_history, burn_rates=with_history, declared=False
    )
    if form == "json":
        slos = [status.as_data() for status in statuses]
        text = dumps(envelope({"source": source, "at": now, "environments": selection.choice.names, "slos": slos}))
    elif form == "html":
        text = page(statuses, source + selection.choice.describe(), now)
    elif statuses:
        coloured = output is None
        text = table(statuses, lambda cell, style: console.paint(cell, style, product=coloured)) + "\n"
    else:
        text = ""
    if output is not None:
        _write(output, text)
        console.note(f"wrote {output}")
    elif text:
        console.out(text, end="")
    for status in statuses:
        doubts = status.list_doubts()
        if not doubts and status.note and with_history and status.burn_rate is None:
            doubts = [status.note]
        for doubt in doubts:
            console.warn(visible(f"{status.label}: {doubt}"))
    console.note(f"{counted(statuses)} ({source}){selection.choice.describe()}")
    if any(status.error for status in statuses):
        return ExitCode.ERROR
    return ExitCode.OK if statuses else ExitCode.NOTHING


def _write(path: Path, text: str) -> None:
    from sightline_core.atomic_files import write_text

    try:
        write_text(path, text)
    except OSError as error:
        raise SightlineError("cannot write the report", where=str(path), why=str(error.strerror)) from error
