"""The report of a run as a single HTML file, with the coordinates of its charts."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby
from typing import Any, ClassVar, NamedTuple

from sightline_core.outputs.html_pages import render_page
from sightline_synthetics.load import report
from sightline_synthetics.load.thresholds import P95, Limit, find_strictest, format_ms
from sightline_synthetics.load.verdict import Run, Verdict, check_overall
from sightline_telemetry import load_runs

type _Point = tuple[float, float]


class _Tick(NamedTuple):
    """A mark on both axes: a second at `x`, and a value at `y`."""

    x: float
    y: float
    second: float
    value: float


@dataclass(frozen=True, slots=True)
class _TimelineChart:
    """A chart in the units of its SVG. Each line and each label of the legend follows its CSS class."""

    LEFT: ClassVar = 60
    WIDTH: ClassVar = 920
    TOP: ClassVar = 10
    HEIGHT: ClassVar = 150

    ticks: Sequence[_Tick]
    lines: Sequence[tuple[str, Sequence[_Point]]]
    legend: Sequence[tuple[str, str]]


def format_page(run: Run, verdict: Verdict, data: Mapping[str, Any]) -> str:
    """Return the page; `data` is the JSON report with its timeline."""
    checks = (*check_overall(run), *verdict.checks)
    return render_page(
        "report.html",
        "sightline_synthetics.load",
        run=run,
        verdict=verdict,
        data=data,
        notes=[{"note": note} for note in verdict.notes],
        endpoints=[*data["endpoints"], {"method": "", "name": "all requests", **data["requests"]}],
        p95_limit=find_strictest((check.limit for check in checks if not check.endpoint), P95),
        attribute=load_runs.KEY,
        report=report,
        format_ms=format_ms,
        draw=_draw,
    )


def _draw(rows: Sequence[Mapping[str, Any]], series: Mapping[str, str], limit: Limit | None) -> _TimelineChart:
    values = {key: [row[key] for row in rows if row[key] is not None] for key in series}
    top = max([limit.value if limit else 0, *(value for key in series for value in values[key])]) or 1
    end = rows[-1]["second"] or 1
    lines = []
    legend = []
    for (key, label), kind in zip(series.items(), ("first", "second"), strict=False):
        points = [(row["second"], row[key]) for row in rows]
        # A line across intervals without a value would hide that nothing was answered.
        for is_gap, stretch in groupby(points, key=lambda point: point[1] is None):
            if not is_gap:
                lines.append((kind, _place((at / end, value / top) for at, value in stretch)))
        if values[key]:
            legend.append((kind, label))
    if limit:
        lines.append(("bad", _place([(0.0, limit.value / top), (1.0, limit.value / top)])))
        legend.append(("bad", f"limit: {limit.text}, set by {limit.set_by}"))
    ticks = [_Tick(*_place([(share, share)])[0], end * share, round(top * share, 1)) for share in (0, 0.5, 1)]
    return _TimelineChart(ticks, lines, legend)


def _place(shares: Iterable[_Point]) -> list[_Point]:
    """Return the coordinates of points that are shares of the chart's width and height."""
    chart = _TimelineChart
    return [(round(chart.LEFT + chart.WIDTH * x, 1), round(chart.TOP + chart.HEIGHT * (1 - y), 1)) for x, y in shares]
