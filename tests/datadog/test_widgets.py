"""Differences between dashboards, widget by widget."""

import copy
import random
from typing import Any

from hypothesis import given, settings
from hypothesis import strategies as st

from sightline_datadog.sync.widgets import diff_dashboards, keep_widget_ids, match_widgets


def widget(title: str, metric: str, y: int = 0, **more: Any) -> dict[str, Any]:
    definition = {"type": "timeseries", "title": title, "requests": [{"q": f"avg:{metric}{{*}}"}], **more}
    return {"definition": definition, "layout": {"x": 0, "y": y, "width": 4, "height": 2}}


def group(title: str, *widgets: dict[str, Any]) -> dict[str, Any]:
    return {"definition": {"type": "group", "layout_type": "ordered", "title": title, "widgets": list(widgets)}}


def board(*widgets: dict[str, Any]) -> dict[str, Any]:
    return {"title": "t", "layout_type": "ordered", "widgets": list(widgets)}


def said(before: dict[str, Any], after: dict[str, Any]) -> list[str]:
    return [str(each) for each in diff_dashboards(before, after)]


LARGE = board(*(widget(f"w{number}", f"m{number}", number * 2) for number in range(101)))


def test_a_new_first_widget_is_one_addition() -> None:
    """The other widgets were only moved, which is one more line."""
    after = copy.deepcopy(LARGE)
    for each in after["widgets"]:
        each["layout"]["y"] += 2
    after["widgets"].insert(0, widget("new", "new"))
    first, second = said(LARGE, after)
    assert first.startswith('widgets[timeseries "new"]: + {')
    assert second == "widgets: 101 widgets moved or resized"


def test_a_changed_query_is_one_change() -> None:
    """The widget is matched by type and title."""
    after = copy.deepcopy(LARGE)
    after["widgets"][50]["definition"]["requests"][0]["q"] = "sum:m50{*}"
    assert said(LARGE, after) == ['widgets[timeseries "w50"].requests[0].q: "avg:m50{*}" → "sum:m50{*}"']


def test_a_changed_title_is_one_change() -> None:
    """The widget is matched by its queries."""
    after = copy.deepcopy(LARGE)
    after["widgets"][3]["definition"]["title"] = "renamed"
    assert said(LARGE, after) == ['widgets[timeseries "renamed"].title: "w3" → "renamed"']


def test_swapped_widgets_are_one_move() -> None:
    """Two widgets that changed places are reported as one that moved."""
    a, b, c = (widget(name, name) for name in "abc")
    assert said(board(a, b, c), board(b, a, c)) == ["widgets: 1 widget moved or resized"]


def test_widgets_in_groups_are_compared() -> None:
    """Added and removed widgets of a group are reported with the name of the group."""
    before = board(group("red", widget("rate", "r"), widget("errors", "e")))
    after = board(group("red", widget("rate", "r"), widget("latency", "l")))
    first, second = said(before, after)
    assert first.startswith('widgets[group "red"][timeseries "latency"]: + ')
    assert second.startswith('widgets[group "red"][timeseries "errors"]: - ')


def test_fields_of_the_dashboard_come_first() -> None:
    """The title and the template variables are compared before the widgets."""
    assert said(board(), {**board(), "title": "u"}) == ['title: "t" → "u"']


def test_widgets_keep_their_ids() -> None:
    """After inserting a widget and changing a query, each ID is still at its widget, also in groups."""
    there = board(group("red", widget("rate", "r"), widget("errors", "e")), widget("cpu", "c"))
    there["widgets"][0]["id"], there["widgets"][1]["id"] = 1, 2
    for number, each in enumerate(there["widgets"][0]["definition"]["widgets"], 10):
        each["id"] = number
    wanted = board(widget("new", "n"), widget("cpu", "other"), group("red", widget("errors", "e"), widget("rate", "r")))
    kept = keep_widget_ids(wanted, there)["widgets"]
    assert [each.get("id") for each in kept] == [None, 2, 1]
    assert [each["id"] for each in kept[2]["definition"]["widgets"]] == [11, 10]


@settings(deadline=None)
@given(
    st.lists(st.tuples(st.sampled_from("ab "), st.sampled_from("mn")), max_size=8), st.randoms(use_true_random=False)
)
def test_shuffled_widgets_are_all_matched(drawn: list[tuple[str, str]], dice: random.Random) -> None:
    """Each widget is matched exactly once, and the only difference is that some were moved."""
    old = [widget(title.strip(), metric) for title, metric in drawn]
    new = copy.deepcopy(old)
    dice.shuffle(new)
    found = match_widgets(old, new)
    assert sorted(each for each in found if each is not None) == list(range(len(old)))
    assert all(line.endswith("moved or resized") for line in said(board(*old), board(*new)))
    assert said(board(*old), board(*old)) == []
