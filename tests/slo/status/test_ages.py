"""What `status` and `gate` say about the age of an SLO's events."""

from types import SimpleNamespace

import pytest

from sightline_datadog.series import Data, Empty, Failed, Line
from sightline_datadog.transport_protocol import Answer
from sightline_slo.status import datadog
from sightline_slo.status.datadog_ages import describe_age, describe_stopped, with_ages
from sightline_slo.status.model import SloStatus, State


@pytest.mark.parametrize(
    ("totals", "said"),
    [
        ([Data((), 20 * 60)], ""),
        ([Data((), 60), Empty(), Data((), 80_000)], ""),
        ([Data((), 3 * 3600), Empty()], "no events in the last 3 hours"),
        ([Empty()], "no events in the last day"),
        ([Data((), 60), Failed("no", Answer(500, None, {}))], "the age of its events is unknown"),
    ],
)
def test_one_recent_metric_of_the_total_is_enough(totals, said):
    assert describe_age(totals).partition(",")[0] == said


def test_after_a_rate_limit_nothing_more_is_asked():
    answers = iter([Answer(429, {"errors": ["used up"]}, {})])
    statuses = {
        str(number): SloStatus("a", "", "", 1, 99, State.OK, 100, 100, total_query=f"sum:m{number}{{*}}")
        for number in range(40)
    }
    checked = with_ages(statuses, SimpleNamespace(request=lambda *_, **__: next(answers)), 0)
    assert ["used up" in status.warnings[0] for status in checked.values()] == [True] * 40


def every_five_minutes(first_h, last_h):
    """Return points from so many hours ago to so many, at Unix time 0."""
    return Data(
        (Line("", {}, dict.fromkeys(range(int(-3600 * first_h), int(-3600 * last_h) + 1, 300), 1)),), 3600 * last_h
    )


@pytest.mark.parametrize(
    ("term", "other_since_h", "stopped"),
    [
        (every_five_minutes(24, 5), 24, True),
        (every_five_minutes(24, 20), 24, True),
        (every_five_minutes(24, 5), 5, True),
        (every_five_minutes(24, 0.5), 24, False),
        (every_five_minutes(7, 5), 24, False),
        (every_five_minutes(7, 6.5), 7, False),
        (Data((Line("", {}, dict.fromkeys(range(-80_000, -18_000, 4000), 1)),), 20_000), 24, False),
        (Empty(), 24, False),
    ],
    ids=["stopped", "long ago", "replaced", "late", "outage", "bad start", "rare failures", "no failures"],
)
def test_only_a_steady_term_has_stopped(term, other_since_h, stopped):
    warnings = describe_stopped({"a": term, "b": every_five_minutes(other_since_h, 0)})
    assert [warning.split()[0] for warning in warnings] == ["a"] * stopped


@pytest.mark.parametrize(
    ("query", "sli", "ages_h", "state", "said"),
    [
        ("sum:a{*}", 100, {}, State.NO_DATA, "Datadog counts slices without data as up"),
        ("sum:a{*}", 100, {"a": 72}, State.OK, "no data in the last 3 days"),
        ("default_zero(sum:a{*})", 99.5, {}, State.OK, "no data in the last day"),
        ("100 * sum:a{*} / sum:b{*}", 100, {"b": 0}, State.OK, ""),
        ("100 * sum:a{*} / sum:b{*}", 100, {"a": 0}, State.NO_DATA, "Datadog counts slices without data as up"),
        ("sum:a{*} + sum:b{*}", 100, {"a": 5, "b": 0}, State.OK, "sum:a{*} stopped 5 hours ago"),
        ("sum:a{", 100, {}, State.OK, "the age of its data is unknown"),
    ],
)
def test_slices_without_a_point_in_the_period_have_no_data(query, sli, ages_h, state, said):
    """Each metric of `ages_h` had a point every hour until so many hours ago."""
    asked = {"queries": [{"name": "q", "query": query}], "formulas": [{"formula": "q"}]}
    body = {"id": "x", "sli_specification": {"time_slice": {"query": asked, "comparator": "<", "threshold": 1}}}

    def request(_method, path, query):
        if path == "/api/v1/slo":
            return Answer(200, {"data": [body]}, {})
        given = dict(query)
        series = [
            {
                "query_index": index,
                "pointlist": [[at * 1000, 1] for at in range(int(given["from"]), 1 - 3600 * age, 3600)],
            }
            for index, text in enumerate(given["query"].split(","))
            for name, age in ages_h.items()
            if text == f"sum:{name}{{*}}"
        ]
        return Answer(200, {"series": series}, {})

    status = SloStatus("a", "", "", 7 * 86400, 99, State.OK, sli, 50, kind="time_slice")
    checked = with_ages({"x": status}, SimpleNamespace(request=request), 0)["x"]
    assert (checked.state, checked.budget_remaining is None) == (state, state is State.NO_DATA)
    assert [warning[: len(said)] for warning in checked.warnings] == [said] * bool(said)


@pytest.mark.parametrize(("state", "warns"), [("OK", False), ("Alert", False), ("No Data", True), ("Unknown", True)])
def test_an_slo_of_monitors_names_the_blind_ones(state, warns):
    slo = {"id": "x", "attributes": {"name": "up", "slo_type": "monitor", "monitor_ids": [7]}}
    bodies = {
        "/api/v1/monitor": [{"id": 7, "name": "ping", "overall_state": state}],
        "/api/v1/slo/search": {"data": {"attributes": {"slos": [{"data": slo}]}}},
    }
    transport = SimpleNamespace(request=lambda _method, path, **_: Answer(200, bodies[path], {}))
    status = with_ages(datadog.read(transport), transport, 0)["x"]
    assert [warning.endswith(": ping") for warning in status.warnings] == [True] * warns
