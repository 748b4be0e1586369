"""What is measured for a question, when it rose, whether it counts, and when a place is its cause."""

from dataclasses import replace

import pytest

from sightline_investigation.metrics.series import PERCENTILE, SLOW
from sightline_investigation.metrics.symptoms import (
    Watched,
    divide_symptom,
    find_window,
    gather_in_place,
    is_on_route,
    list_watched,
)
from sightline_investigation.model import Question
from tests.investigation.metrics.builders import calls, divider, release, serves, summarize, system
from tests.support.tables import table


@pytest.mark.parametrize(
    ("resource", "route", "matches"),
    [
        *(("get_/orders/_id", route, True) for route in ("/orders/{id}", "/orders/:id", "/orders/<int:n>", "get_/o*")),
        *(("get_/orders/_id", route, False) for route in ("/orders", "/orders/{id}/pay", "post_/o*", "get_/orders")),
        ("get_/orders/new", "/orders/{id}", False),
        ("", "", False),
    ],
)
def test_which_resource_is_on_a_route(resource, route, matches):
    assert is_on_route(resource, route) is matches


@table(
    "route, hits, resources",
    {"no route": ("", 100, 3), "a route": ("/pay", 30, 2), "a route that no resource has": ("/gone", 100, 3)},
)
def test_the_requests_in_question_are_those_of_the_route(route, hits, resources):
    parts = (serves("web", hits=n, resource=name) for name, n in (("get_/pay", 10), ("post_/pay", 20), ("get_/", 70)))
    watched = list_watched(system(serves("web"), *parts), Question(route=route), ["web"])
    name = route if hits < 100 else ""
    assert [
        (row.measure, row.series.key, row.series.value, row.series.hits[0], len(row.resources)) for row in watched
    ] == [
        ("errors", "", name, hits, resources),
        ("latency", "", name, hits, resources),
    ]


def test_the_percentile_and_the_slow_requests_of_the_route_come_first():
    parts = serves("web", hits=7, percentile="get_/pay"), serves("web", percentile="get_/"), serves("web", slow="")
    first, second, *_ = list_watched(system(serves("web"), *parts), Question(route="/pay"), ["web"])
    assert (first.series.key, first.counted, first.series.hits[0]) == (PERCENTILE, "latency", 7)
    assert (second.series.key, second.counted, second.measure) == (SLOW, "errors", "latency")


@table(
    "levels, recent, window",
    {
        "until now": ("0000000000000000099999", 0, (17, 22)),
        "one that has ended": ("0000000099990000000000", 0, (8, 12)),
        "no rise": ("0000000000000000000000", 0, None),
        "the higher of two": ("0330000000000000009900", 0, (18, 20)),
        "only one that is recent": ("0990000000000000003300", 12, (18, 20)),
        "it began before the recent part": ("0000000000999999999999", 18, (10, 22)),
        "it filled most of the data": ("0000000099999999999999", 18, (8, 22)),
        "a start at more than half of its level": ("0000000000000055888888", 16, (14, 22)),
        "at less than half": ("0000000000000033888888", 16, (16, 22)),
        "an end at more than half": ("0000000000000999999500", 0, (13, 20)),
        "a pause of less than five minutes": ("0" * 20 + "9" * 12 + "0" * 9 + "999", 41, (20, 44)),
        "a pause of five minutes": ("0" * 20 + "9" * 12 + "0" * 10 + "999", 42, (42, 45)),
        "a time without requests is no pause": ("0" * 20 + "99" + " " * 12 + "999", 34, (20, 37)),
        "one spike far back does not bridge a pause": ("0" * 20 + "9" + "0" * 4 + "111", 25, (25, 28)),
        "a single recent interval": ("0000000000000000000099", 21, None),
        "no requests": ("      ", 0, None),
    },
)
def test_the_window_of_a_symptom(levels, recent, window):
    """A digit is the level of an interval, and a space one without requests."""
    values = [int(level.strip() or 0) for level in levels]
    hits, flat = [100 * (level != " ") for level in levels], [0] * len(levels)
    for measure, (failing, ms) in {"errors": (values, flat), "latency": (flat, values)}.items():
        series = serves("web", hits=hits, failing=failing, ms=ms)
        assert find_window(system(series), Watched(measure, series), slice(recent, len(levels))) == window


def divide(measure, items, entries=("web",), **question):
    tool, question = divider(*items), Question(**question)
    watched = [row for row in list_watched(tool.metrics, question, entries) if row.measure == measure]
    found = divide_symptom(tool, question, watched, 1)
    return found and f"{found[0].text}: {summarize(found[1])}"


def slower(service, by, usual=100, **fields):
    return serves(service, ms=(usual, usual + by), **fields)


def query(by, usual=10):
    return calls("web", "db", ms=(usual, usual + by))


MEAN = "mean latency of web: "
RARE = [serves("web", failing=0.1), calls("web", "db", hits=(1e4, 1e4), failing=1)]


@table(
    "measure, items, question, expected",
    {
        "a clear rise": ("latency", [slower("web", 50)], {}, MEAN + "web latency"),
        "a visible one of its own": ("latency", [slower("web", 49)], {}, None),
        "a visible one that a clear change explains": (
            "latency", [slower("web", 25), query(25)], {}, MEAN + "db latency"
        ),
        "a visible one that its own calls explain": (
            "latency", [slower("web", 25), query(25), release("web")], {}, None
        ),
        "a smaller one": ("latency", [slower("web", 24), query(24)], {}, None),
        "a clear change explains half": ("latency", [slower("web", 40), query(20)], {}, MEAN + "db latency 50%"),
        "it explains less": ("latency", [slower("web", 40), query(19)], {}, None),
        "the change is not clear": ("latency", [slower("web", 40), query(40, 100)], {}, None),
        "few failures under an alert on them": ("errors", RARE, {"symptom": "errors"}, "error rate of web: db errors"),
        "no more failures under it": ("errors", [serves("web")], {"symptom": "errors"}, None),
        "without that alert": ("errors", RARE, {"symptom": "latency"}, None),
        "an alert does not vouch for latency": (
            "latency", [slower("web", 24), query(24)], {"symptom": "latency"}, None
        ),
        "two entries, by their excess": (
            "latency", [slower("web", 100, 10), slower("api", 300, 400)], {"entries": ["web", "api"]},
            "mean latency of api: web latency 25%, api latency 75%",
        ),
        "a percentile, divided like the mean": (
            "latency", [slower("web", 100), query(50), slower("web", 400, 500, percentile="")], {"percentile": 0.99},
            "p99 latency of web: db latency 50%, web latency 50%",
        ),
        "a percentile that the mean hides": (
            "latency", [slower("web", 0), query(20), slower("web", 800, 500, percentile="")], {"percentile": 0.9},
            "p90 latency of web: db latency 25%, web latency 75%",
        ),
        "slow requests": (
            "latency", [slower("web", 0), serves("web", failing=30, slow="")], {"slow_ms": 250},
            "requests of web slower than 250 ms: web latency",
        ),
    },
)  # fmt: skip
def test_which_rise_is_a_symptom(measure, items, question, expected):
    assert divide(measure, items, **question) == expected


def placed(service, *keys, bad=300, good=0):
    """Return a service that is slower by `bad` at the place `b`, and by `good` at `a`."""
    parts = [slower(service, by, hits=50, **{key: name}) for key in keys for name, by in (("a", good), ("b", bad))]
    return [slower(service, (bad + good) / 2), *parts]


def gather(items, **changed):
    tool = divider(*items)
    parts = [tool.blame(service, "latency") for service in tool.metrics.requests]
    parts = gather_in_place(tool, [replace(part, change=replace(part.change, **changed)) for part in parts])
    return [f"{part.kind} {part.change.service}{'?' * (not part.certain)}" for part in parts]


APART = ["service bank", "service cart"]
BOTH = [*placed("bank", "host", "zone"), *placed("cart", "host", "zone")]


@table(
    "items, changed, expected",
    {
        "a host": ([*placed("bank", "host"), *placed("cart", "host")], {}, ["node b"] * 2),
        "a zone": ([*placed("bank", "zone"), *placed("cart", "zone")], {}, ["zone b"] * 2),
        "only one service": ([*placed("bank", "host"), *placed("cart", "host", good=300)], {}, APART),
        "a third keeps its part": ([*BOTH, *placed("mail")], {}, ["node b", "node b", "service mail"]),
        "the place with more parts": ([*BOTH, *placed("mail", "zone")], {}, ["zone b"] * 3),
        "waiting points to the zone": (BOTH, {"signal": "network"}, ["zone b"] * 2),
        "weak changes": (BOTH, {"score": 0.9}, APART),
        "more calls have no place": (BOTH, {"signal": "calls"}, APART),
        "two witnesses of one callee": (BOTH, {"service": "db"}, ["service db"] * 2),
        "half of the excess": (
            [*placed("bank", "host", good=100), *placed("cart", "host", good=110)], {}, ["node b", "node b?"]
        ),
    },
)  # fmt: skip
def test_a_place_gets_what_is_worse_there_in_several_services(items, changed, expected):
    assert gather(items, **changed) == expected


def test_failures_are_located_by_failures_and_a_guess_stays_one():
    hosts = [serves(name, hits=50, failing=share, host=host) for name in "xy" for host, share in (("a", 0), ("b", 40))]
    tool = divider(serves("x", failing=20), serves("y", failing=20), *hosts)
    parts = tool.blame("x", "errors"), replace(tool.blame("y", "errors"), certain=False)
    assert summarize(gather_in_place(tool, list(parts))) == "b errors, b errors?"


@table("kept, expected", {"a tenth less": (8900, ["node b?"] * 2), "hardly less": (9100, APART)})
def test_a_place_that_calls_do_not_reach_serves_less(kept, expected):
    def lose(name):
        hosts = (serves(name, hits=(10_000, hits), host=host) for host, hits in (("a", 20_000 - kept), ("b", kept)))
        return slower(name, 300), *hosts

    assert gather([*lose("bank"), *lose("cart")], signal="no_answer") == expected
