"""The status of SLOs as a table for a terminal."""

import math
from collections.abc import Callable, Sequence

from sightline_core.outputs.log import visible
from sightline_core.outputs.tables import format_table
from sightline_slo.status.model import SloStatus, State

HEAD = ("state", "SLO", "objective", "SLI", "budget left", "burn rate", "exhausted in", "alerts")
STYLES = {State.BREACHED: "red", State.NO_DATA: "dim", State.WARNING: "yellow", State.OK: "green"}
_RIGHT = (*HEAD[2:7], "covers")


def table(statuses: Sequence[SloStatus], paint: Callable[[str, str], str] = lambda text, _style: text) -> str:
    """Return a table with one line for each SLO; `paint(text, style)` colours the state and the header."""
    rows: list[tuple[str, ...]] = [HEAD, *(cells(status) for status in statuses)]
    if len({status.place for status in statuses}) > 1 or any(status.environment for status in statuses):
        head = "environment" if any(status.environment or not status.project for status in statuses) else "project"
        places = [head, *(visible(status.place) or "-" for status in statuses)]
        rows = [(*row[:2], place, *row[2:]) for row, place in zip(rows, places, strict=True)]
    shares = [None if status.budget_remaining is None else status.coverage for status in statuses]
    if any(share is not None and share < 100 for share in shares):
        covered = ["covers", *map(format_coverage, shares)]
        after = rows[0].index("budget left") + 1
        rows = [(*row[:after], cell, *row[after:]) for row, cell in zip(rows, covered, strict=True)]
    right = {number for number, name in enumerate(rows[0]) if name in _RIGHT}
    styles = ["bold", *(STYLES[status.state] for status in statuses)]
    lines = zip(format_table(rows, right=right), rows, styles, strict=True)
    return "\n".join(paint(row[0], style) + line.removeprefix(row[0]) for line, row, style in lines)


def cells(status: SloStatus) -> tuple[str, ...]:
    """Return the cells of a row."""
    return (
        str(status.state),
        visible(status.key),
        f"{status.objective:g} % over {span(status.period_s)}",
        "-" if status.sli is None else f"{status.sli:.3f} %",
        "-" if status.budget_remaining is None else f"{status.budget_remaining:.1f} %",
        "-" if status.burn_rate is None else f"{status.burn_rate:.2f}x",
        "-" if status.gone_in_s is None else span(status.gone_in_s),
        ", ".join(sorted({alert.severity for alert in status.firing})) or "-",
    )


def format_coverage(percent: float | None) -> str:
    """Format the share of a period that a budget covers, rounded down, so that no gap is rounded away."""
    if percent is None:
        return "-"
    return "<1 %" if percent < 1 else f"{math.floor(percent * 10) / 10:g} %"


def span(seconds: float) -> str:
    """Format a duration in its largest unit: `30d`, `5.5h`, `12m`."""
    for size, unit in ((86400, "d"), (3600, "h"), (60, "m")):
        if seconds >= size:
            return f"{seconds / size:.1f}".removesuffix(".0") + unit
    return f"{seconds:.0f}s"


def counted(statuses: Sequence[SloStatus]) -> str:
    """Return the number of SLOs in each state: `1 breached, 3 ok`."""
    counts = {state: sum(status.state is state for status in statuses) for state in State}
    text = ", ".join(f"{count} {state}" for state, count in counts.items() if count) or "no SLOs"
    # The state is that of the budget, which a dead service does not use.
    alerting = sum(status.state is State.OK and bool(status.firing) for status in statuses)
    return f"{text}, of which {alerting} alerting" if alerting else text
