"""Prints the reasons of `readiness`, `preflight` and `status`."""

from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import TYPE_CHECKING

from sightline_core.outputs.tables import format_table

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_eks.commands._specs import Specs
    from sightline_eks.operations.live_checks import Report
    from sightline_eks.operations.readiness.model import Reason

Row = tuple[str, str, str]
_NOT_CHECKED = "not checked"
_STYLES = {"ok": "green", "warning": "yellow", "unknown": "cyan", _NOT_CHECKED: "cyan", "fail": "red"}


def list_rows(reason: Reason, status: str) -> Iterator[Row]:
    """Yield the row of a reason, and that of its help."""
    yield status, reason.topic, f"{reason.text} ({reason.span})" if reason.span else reason.text
    if reason.help:
        yield "", "", f"help: {reason.help}"


def print_rows(rows: Sequence[Row], console: Console) -> None:
    """Print a table whose statuses are coloured."""
    for (status, _, _), line in zip(rows, format_table(rows, indent="  "), strict=True):
        painted = console.paint(status, _STYLES[status], product=True) if status else ""
        console.out(line.replace(status, painted, 1))


def print_report(name: str, report: Report, specs: Specs, console: Console, *, as_json: bool) -> None:
    """Print the report of an environment, with its verdict last."""
    if as_json:
        reasons = [_summarise(reason, report) for reason in report.reasons]
        data = {"environment": name, "verdict": report.verdict, "reasons": reasons, "never_checked": report.limits}
        console.out(specs.format_json(data, report.list_findings()), end="")
        return
    rows: list[Row] = []
    for link, group in groupby(report.reasons, report.link):
        for reason in group:
            rows += list_rows(reason, _name_status(reason))
        if link:
            rows.append(("", "", f"runbook: {link}"))
    print_rows(rows, console)
    console.out(f"Never checked: {report.limits}.")
    counts = f"{report.count('fail')} failed, {report.count('unknown')} not checked, {report.count('warning')} warned"
    console.out(console.paint(f"{name}: {report.verdict} ({counts}, {report.count('ok')} ok)", "bold", product=True))


def _name_status(reason: Reason) -> str:
    return _NOT_CHECKED if reason.status == "unknown" else reason.status


def _summarise(reason: Reason, report: Report) -> dict[str, str]:
    return {
        "topic": reason.topic,
        "status": _name_status(reason),
        "text": reason.text,
        "help": reason.help,
        "runbook": report.link(reason),
    }
