"""The commands of `sightline dashboards` that need no backend."""

from growth_cases.running import on_files

BOARD = """\
from sightline_dashboards.layout import Group, place
from sightline_dashboards.widgets import timeseries

KEY = "board-%d"


def build():
    widgets = tuple(timeseries(f"Queue {n}", {"depth": f"avg:queue.depth{{queue:{n}}}"}) for n in range(%d))
    placed = place([Group("All", "blue", widgets)])
    return {"title": KEY, "layout_type": "ordered", "reflow_type": "fixed", "widgets": placed}
"""
COMPILE = "dashboards compile --dir in"
WORKLOADS = [
    on_files(
        "boards",
        50,
        lambda count: {f"in/board_{number}.py": BOARD % (number, 6) for number in range(count)},
        {COMPILE: 0, "dashboards list --dir in": 0},
    ),
    on_files("widgets of one board", 300, lambda count: {"in/board.py": BOARD % (0, count)}, {COMPILE: 0}),
]
