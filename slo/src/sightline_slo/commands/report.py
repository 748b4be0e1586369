"""Report a calendar month by team and service.

Shows each SLO's attainment, used budget and worst periods, and the month before. SLOs are chosen as for `status`. Exit
code 2 if an SLO could not be read, 3 if there is no SLO; a missed objective is no error.
"""

import os
import time
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.atomic_files import write_text
from sightline_core.console import Console
from sightline_core.earlier_reports import ReportPath
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs.times import format_date
from sightline_core.progress import progress_line
from sightline_core.typed_values import pick
from sightline_slo.commands._status import list_missing, read_datadog, source_options

if TYPE_CHECKING:
    from sightline_datadog.transport import Transport
    from sightline_slo.commands._slo_selection import Selection
    from sightline_slo.report.model import Month, SloReport
    from sightline_slo.status.model import SloStatus

FIRST_YEAR = 2000
_REPORT = ReportPath(r'(<title>|\A# )SLO report for |"month_before": ')
_FORMATS = {".html": "html", ".json": "json"}


@click.command("report", help=__doc__)
@source_options
@click.option(
    "--month", "first_day", type=click.DateTime(["%Y-%m"]), metavar="YYYY-MM", help="Default: the last whole month."
)
@click.option(
    "--format",
    "form",
    type=click.Choice(["markdown", "json", "html"]),
    help="Output format. Default: by the suffix of --output, else markdown.",
)
@click.option("-o", "--output", type=_REPORT, help="Output file.")
@click.option("--json", "as_json", is_flag=True, help="Same as --format json.")
def command(
    specs: tuple[str, ...],
    variables: tuple[str, ...],
    project: str | None,
    *,
    env_name: str | None,
    prometheus: str | None,
    first_day: datetime | None,
    form: str | None,
    output: Path | None,
    as_json: bool,
) -> int:
    """Read the month and print the report."""
    from dataclasses import asdict

    from sightline_slo.commands._slo_selection import select
    from sightline_slo.report.model import Verdict
    from sightline_slo.report.page import format_page
    from sightline_slo.report.text import count_verdicts, format_markdown, list_notes

    console = Console.detect()
    month = _choose_month(first_day, int(time.time()))
    selection = select(specs, variables, project, env_name, prometheus)
    reports, source = _read(selection, month, console)
    place = source + selection.choice.describe()
    form = "json" if as_json else form or _FORMATS.get(output.suffix if output else "")
    if form == "json":
        head = {"source": source, "environments": selection.choice.names}
        months = {"month": asdict(month), "month_before": asdict(month.before)}
        text = dumps(envelope({**head, **months, "slos": [report.as_data() for report in reports]}))
    else:
        text = (format_page if form == "html" else format_markdown)(reports, month, place)
    if output is None:
        console.out(text, end="")
    else:
        write_text(output, text)
        console.note(f"wrote {output}")
    console.note(f"{month.name}: {count_verdicts(reports)} ({source}){selection.choice.describe()}")
    unread = [report for report in reports if Verdict.NOT_READ in {report.month.verdict, report.month_before.verdict}]
    if unread:
        first = f"{unread[0].slo.label}: {list_notes(unread[0])[-1]}"
        console.error(f"the report is incomplete for {len(unread)} of {len(reports)} SLOs; {first}")
        return ExitCode.ERROR
    return ExitCode.OK if reports else ExitCode.NOTHING


def _choose_month(first_day: datetime | None, now: int) -> Month:
    from sightline_slo.report.model import Month

    current = Month.around(now, now)
    if first_day is None:
        return current.before
    start = int(first_day.replace(tzinfo=UTC).timestamp())
    if first_day.year < FIRST_YEAR or start >= now:
        raise click.BadParameter(f"use a month from {FIRST_YEAR}-01 to {current.name}", param_hint="--month")
    return Month.around(start, now)


def _read(selection: Selection, month: Month, console: Console) -> tuple[list[SloReport], str]:
    """Return the reports by team and service, and the names of the sources."""
    from sightline_slo.commands._prometheus_selection import find_slos
    from sightline_slo.report.model import sort_by_team
    from sightline_slo.report.prometheus import read_reports

    reports: list[SloReport] = []
    sources = []
    if selection.reads_datadog:
        reports, host = _read_datadog(selection, month, console)
        sources.append(host)
    for found in find_slos(selection, console, int(time.time())):
        reports += [*read_reports(found.api, found.slos, month), *map(_report_missing, found.missing)]
        sources.append("Prometheus")
    return sort_by_team(reports), " and ".join(dict.fromkeys(sources))


def _read_datadog(selection: Selection, month: Month, console: Console) -> tuple[list[SloReport], str]:
    from sightline_datadog import settings
    from sightline_datadog.transport import ClientTransport
    from sightline_slo.report.datadog import read_reports

    declared = selection.list_declared(console) if selection.specs else []
    target = settings.resolve(os.environ)
    tell = progress_line(console)
    transport = ClientTransport(target, waiting=tell)
    statuses = read_datadog(transport, selection, declared)
    reports = read_reports(statuses, transport, month, tell)
    reports += map(_report_missing, list_missing(statuses, declared))
    return reports, target.describe() + (_describe_generated(transport) if target.local else "")


def _describe_generated(transport: Transport) -> str:
    """Return the words that mark the demo's history; nothing for other data."""
    answer = transport.request("GET", "/api/local/v1/contents")
    until_ms = pick(answer.body, "generated_until")
    if not answer.ok or not isinstance(until_ms, int):
        return ""
    return f", with generated history until {format_date(until_ms // 1000)}"


def _report_missing(status: SloStatus) -> SloReport:
    from sightline_slo.report.model import MonthResult, SloReport, Verdict

    missing = MonthResult(Verdict.NO_DATA, notes=[status.note])
    return SloReport(status, missing, missing)
