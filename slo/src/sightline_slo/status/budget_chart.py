"""The coordinates of a chart of the error budget that is left."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import ClassVar

MIN_CHART_PERCENT = -100.0
"""The lowest value that is drawn, in percent; otherwise a very negative budget would flatten the rest of the chart."""
_DAY_S = 86_400


@dataclass(frozen=True, slots=True)
class BudgetChart:
    """A chart in the units of its SVG.

    Attributes:
        line: the path of the budget; `area` is the path between it and `zero`.
        levels: each percentage of the grid, with its height.
        days: about six midnights (UTC), each with its place.
        shades: the path that covers some times, by CSS class.
    """

    WIDTH: ClassVar = 640
    HEIGHT: ClassVar = 200
    LEFT: ClassVar = 52
    RIGHT: ClassVar = 628
    TOP: ClassVar = 12
    BOTTOM: ClassVar = 172

    line: str
    area: str
    zero: float
    levels: Sequence[tuple[int, float]]
    days: Sequence[tuple[str, float]]
    shades: Mapping[str, str]


def draw_budget(
    history: Sequence[tuple[int, float]], window: tuple[int, int], **shaded: Sequence[tuple[int, int]]
) -> BudgetChart:
    """Return the chart of (Unix time, percent left) within a window; `shaded` has the times to cover, by CSS class."""
    start, end = window
    points = [(second, max(left, MIN_CHART_PERCENT)) for second, left in history]
    low = min(0.0, *(left for _, left in points)) // 25 * 25

    def x(second: float) -> float:
        share = (second - start) / max(end - start, 1)
        return BudgetChart.LEFT + min(max(share, 0.0), 1.0) * (BudgetChart.RIGHT - BudgetChart.LEFT)

    def y(left: float) -> float:
        return BudgetChart.TOP + (100 - left) / (100 - low) * (BudgetChart.BOTTOM - BudgetChart.TOP)

    def cover(first: int, last: int) -> str:
        return f"M{x(first):.1f} {BudgetChart.TOP}H{x(last):.1f}V{BudgetChart.BOTTOM}H{x(first):.1f}Z"

    line = "M" + " L".join(f"{x(second):.1f} {y(left):.1f}" for second, left in points)
    return BudgetChart(
        line=line,
        area=f"{line} L{x(points[-1][0]):.1f} {y(0):.1f} L{x(points[0][0]):.1f} {y(0):.1f} Z",
        zero=y(0),
        levels=[(percent, y(percent)) for percent in range(100, int(low) - 1, -25)],
        days=[(f"{datetime.fromtimestamp(day, UTC):%d %b}", x(day)) for day in _list_midnights(start, end)],
        shades={name: "".join(cover(*span) for span in spans) for name, spans in shaded.items() if spans},
    )


def _list_midnights(start: int, end: int) -> range:
    step = max(round((end - start) / 6 / _DAY_S), 1) * _DAY_S
    return range(-(-start // _DAY_S) * _DAY_S, end + 1, step)
