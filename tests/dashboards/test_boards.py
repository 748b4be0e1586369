"""The dashboards and their layout."""

import json
from itertools import pairwise
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.json_output import dumps
from sightline_dashboards.checks import check_placement
from sightline_dashboards.compiler import compile_boards, list_keys
from sightline_dashboards.layout import Group, place
from sightline_dashboards.widgets import COLUMNS, Widget, heatmap, toplist, value
from sightline_datadog.checks import check
from sightline_datadog.documents import Document, Kind
from tests.support.golden import hold

WIDGETS = st.builds(
    lambda width, height, kind: Widget({"type": kind, "title": f"{width}x{height}"}, width, height),
    st.integers(4, COLUMNS),
    st.integers(1, 6),
    st.sampled_from(["timeseries", "note", "toplist"]),
)


@pytest.mark.parametrize("key", list_keys()[0])
def test_each_dashboard_equals_its_golden_file(key: str) -> None:
    """It has no findings, and each build returns the same."""
    (document,), findings, _ = compile_boards([key])
    assert findings == []
    assert check([document]) == []
    assert json.dumps(compile_boards([key])[0][0].body) == json.dumps(document.body)
    hold(Path(__file__).parent / "golden" / f"{key}.json", dumps(document.body))


@pytest.mark.slow
@given(st.lists(st.lists(WIDGETS, min_size=1, max_size=9), min_size=1, max_size=4), st.booleans())
def test_the_layout_keeps_all_widgets_without_overlaps(groups: list[list[Widget]], stretch) -> None:
    """Widgets of any size are placed within the columns and keep their order."""
    placed = place([Group("g", "white", tuple(group)) for group in groups], stretch=stretch)
    assert (
        list(check_placement.check(Document(Kind.DASHBOARD, "k", {"layout_type": "ordered", "widgets": placed}))) == []
    )
    inside = [widget["definition"]["widgets"] for widget in placed]
    assert [[each["definition"]["title"] for each in widgets] for widgets in inside] == [
        [each.definition["title"] for each in widgets] for widgets in groups
    ]
    for widget, widgets in zip(placed, inside, strict=True):
        lowest = max(each["layout"]["y"] + each["layout"]["height"] for each in widgets)
        assert widget["layout"]["height"] == lowest + 1
        rows = {each["layout"]["y"] for each in widgets}
        assert not stretch or sum(each["layout"]["width"] for each in widgets) == COLUMNS * len(rows)
    for above, below in pairwise(placed):
        assert below["layout"]["y"] == above["layout"]["y"] + above["layout"]["height"]


@pytest.mark.parametrize(
    ("query", "given", "expected"),
    [
        ("avg:depth{*}", None, "avg"),
        ("sum:depth{*} by {queue}", None, "avg"),
        ("sum:hits{*}.as_rate()", None, "avg"),
        ("per_second(sum:hits{*}.as_count())", None, "avg"),
        ("sum:bad{*}.as_count() / sum:hits{*}.as_count()", None, "avg"),
        ("default_zero(sum:hits{*}.as_count()) / 100", None, "sum"),
        ("count:duration{*}", None, "sum"),
        ("sum:hits{env:${env}}.as_count()", None, "sum"),
        ("avg:depth{*}", "last", "last"),
        ("p95:duration{$env} by {route}", None, "percentile"),
        ("default_zero(p99.9:duration{*}) * 1000", None, "percentile"),
        ("p99:duration{*} - p50:duration{*}", None, "percentile"),
        ("p99:duration{*} - avg:duration{*}", None, "avg"),
        ("max:duration.p95{*}", None, "max"),
        ("min:order.amount{*}", None, "min"),
        ("sum:order.amount{*}", None, "sum"),
        ("sum:order.amount{*} / count:order.amount{*}", None, "avg"),
        ("sum:vans.parked{*}", None, "avg"),
        ("sum:order.amount{*}.rollup(avg)", None, "avg"),
        ({"query": "p95:duration{*}"}, None, "percentile"),
        ({"query": "p95:duration{*}", "aggregator": "last"}, "max", "last"),
        ("p95:duration{*}", "max", "max"),
    ],
)
def test_the_aggregator_fits_the_query(query: str | dict[str, str], given: str | None, expected: str) -> None:
    """Sums, extremes and percentiles cover the whole range, and gauges, rates and ratios are averaged."""
    for build in (value, toplist):
        (request,) = build("t", {"a": query}, "a", aggregator=given).definition["requests"]
        assert request["queries"][0]["aggregator"] == expected


@pytest.mark.parametrize("query", ["avg:load{*}", "histogram:duration", "histogram:duration{*} by {host}"])
def test_a_heat_map_refuses_what_the_console_could_not_draw(query: str) -> None:
    with pytest.raises(ValueError, match="histogram:metric"):
        heatmap("t", query)
