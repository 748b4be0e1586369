"""An audit as a single HTML file, in the style of the monthly report."""

from collections.abc import Sequence
from itertools import groupby

from sightline_audit.audit import text
from sightline_audit.audit.model import Entry, Report
from sightline_audit.health.findings import Chart, Health
from sightline_core.lookup_indexes import group_by
from sightline_core.outputs.html_pages import render_page
from sightline_slo.status.model import State

_STATES = dict.fromkeys(Health, State.BREACHED) | {
    Health.NOISY: State.WARNING,
    Health.NOT_CHECKED: State.NO_DATA,
    Health.NO_FAULT: State.OK,
}
_HEIGHT = 100
_MIN_BAR = 3  # so that a zero differs from a gap


def format_page(report: Report) -> str:
    """Return the document."""
    return render_page(
        "audit.html",
        "sightline_audit.audit",
        "sightline_slo",
        report=report,
        owners=report.by_owner(),
        states=_STATES,
        text=text,
        group_by_health=_group_by_health,
        chart_height=_HEIGHT,
        draw=_draw,
        caption=_describe_chart,
    )


def _group_by_health(entries: Sequence[Entry]) -> dict[Health, list[Entry]]:
    return group_by(entries, lambda entry: entry.health)


def _draw(chart: Chart) -> dict[str, str]:
    """Return the paths of the bars and of the gaps. A line would join what the gaps are meant to show."""
    known = [value for value in chart.values if value is not None]
    low = min([0, *known])
    extent = (max([0, *known]) - low) or 1
    paths = {"bars": "", "gap": ""}
    left = 0
    for value, steps in groupby(chart.values):
        width = len(list(steps))
        height = _HEIGHT if value is None else max(_HEIGHT * (value - low) / extent, _MIN_BAR)
        paths["gap" if value is None else "bars"] += f"M{left} {_HEIGHT}v-{height:.0f}h{width}V{_HEIGHT}Z"
        left += width
    return paths


def _describe_chart(chart: Chart) -> str:
    known = [value for value in chart.values if value is not None]
    caption = f"{chart.title}: up to {max(known):g}" if known else chart.title
    if None in chart.values:
        caption += "; grey is no data"
    return caption
