"""Which changes are listed with which score, and what completes a cause."""

from dataclasses import replace

import numpy as np
import pytest

from sightline_investigation.metrics.causes import complete_cause
from sightline_investigation.metrics.changes import (
    find_degradations,
    find_inner_changes,
    find_usage_changes,
    find_volume_changes,
)
from sightline_investigation.metrics.seen_changes import find_releases
from sightline_investigation.metrics.series import GaugeSeries
from sightline_investigation.metrics.service_details import find_tags, measure_impact
from sightline_investigation.metrics.volume import Volumes
from sightline_investigation.model import Cause, Change, Requests
from tests.investigation.metrics.builders import SPLIT, STEP, calls, divider, serves, spread, system
from tests.support.tables import table

WEB = serves("web")


def slower(service, by, **fields):
    """The strength is a tenth of `by`."""
    return serves(service, ms=(10, 10 + by), **fields)


def query(by):
    return calls("web", "db", ms=(10, 10 + by))


def describe(changes):
    return [" from ".join([f"{row.service} {row.signal} {row.score:.2g}", *row.suffers_from]) for row in changes]


REFUSES = serves("web", hits=(0, 50), status="404")


@table(
    "items, min_strength, expected",
    {
        "a clear rise": ([slower("web", 10)], 1, ["web latency 1"]),
        "a smaller one": ([slower("web", 9)], 1, []),
        "a window that was searched for": ([slower("web", 50), slower("bank", 12)], 1.25, ["web latency 4"]),
        "the highest score": ([slower("web", 900)], 1, ["web latency 10"]),
        "each by its strength": (
            [slower("web", 50), slower("bank", 20, hits=500)], 1, ["bank latency 2", "web latency 5"]
        ),
        "a quiet service weighs less": ([WEB, slower("bank", 40, hits=25)], 1, ["bank latency 2"]),
        "too little to be clear": ([WEB, slower("bank", 12, hits=25)], 1, ["bank latency 0.6"]),
        "a dependency explains half": ([slower("web", 40), query(20)], 1, ["db latency 4", "web latency 4 from db"]),
        "it explains less": ([slower("web", 40), query(19)], 1, ["web latency 4"]),
        "two explain half together, and a third little": (
            [slower("web", 100), query(40), calls("web", "cache", ms=(1, 12)), calls("web", "api.example", ms=(1, 10))],
            1, ["web latency 10 from cache from db"],
        ),
        "4xx ranks last": ([WEB, REFUSES], 1, ["web errors 1"]),
        "and may come from a callee": (
            [WEB, REFUSES, calls("web", "db", failing=50), calls("web", "cache")],
            1, ["web errors 1 from db", "db errors 1"],
        ),
    },
)  # fmt: skip
def test_the_rises_of_all_services(items, min_strength, expected):
    tool = divider(*items)
    parts = find_degradations(tool, list(tool.metrics.requests), ["web"], min_strength)
    assert describe(part.change for part in parts) == expected


@table(
    "role, expected",
    {"a server": ("server", "bank traffic 2 from web"), "a consumer": ("consumer", "bank no_answer 4")},
)
def test_the_silence_of_a_quiet_service_weighs_less_unless_it_is_a_consumer(role, expected):
    volumes = Volumes(system(WEB, "web>bank", serves("bank", hits=(25, 0), role=role)), SPLIT, (), is_alerting=False)
    assert describe(find_volume_changes(volumes, ["bank"], ["web"], ()))[0] == expected


@table(
    "series, expected",
    {
        "unchanged": (calls("web", "db"), []),
        "failing": (calls("web", "db", failing=50), ["error rate of calls to db"]),
        "slow": (query(10), ["mean latency of calls to db"]),
        "hardly slower": (query(9), []),
        "more of them": (calls("web", "db", hits=(100, 400)), ["calls to db"]),
        "without a peer": (
            calls("web", hits=(100, 400), failing=50, operation="sql"), ["error rate of sql", "calls of sql"]
        ),
    },
)  # fmt: skip
def test_the_calls_of_a_service_only_support_a_cause(series, expected):
    found = find_inner_changes(divider(WEB, series), "web")
    assert [(change.service, change.text, change.score) for change in found] == [
        ("web", text, 0.5) for text in expected
    ]


def test_usage_is_compared_for_the_services_in_scope_that_still_report_it():
    levels = {"web": (1e8, 2e9), "mail": (1e8, 2e9), "bank": (1e8, float("nan"))}
    gauges = [GaugeSeries(name, "pod", "kubernetes.cpu.usage.total", spread(level)) for name, level in levels.items()]
    found = find_usage_changes(system(WEB, gauges=gauges), SPLIT, ["web", "bank"])
    assert [(change.service, change.signal) for change in found] == [("web", "cpu")]


def client(name, **levels):
    return serves(name), calls(name, "db", **levels)


def statement(text, callee="db", **levels):
    return calls("web", callee, resource=text, **levels)


@table(
    "items, expected",
    {
        "nothing stands out": ([statement("a"), *client("jobs")], ("", "")),
        "the statement with most added time": (
            [statement("a", ms=(1, 60)), statement("b", hits=1, ms=(1, 900)), statement("c", failing=90)], ("a", "")
        ),
        "not that of another store": ([statement("a", "cache", ms=(1, 60))], ("", "")),
        "a new client, however rare": (client("jobs", hits=(0, 0.2)), ("", "jobs")),
        "one that has multiplied its calls": (client("jobs", hits=(100, 400)), ("", "jobs")),
        "not one that has doubled them": (client("jobs", hits=(100, 200)), ("", "")),
        "not one that has stopped": (client("jobs", hits=(100, 0)), ("", "")),
        "the heaviest of two": ([*client("ads", hits=(0, 90)), *client("jobs", hits=(0, 9), ms=900)], ("", "jobs")),
    },
)  # fmt: skip
def test_a_database_gets_its_statement_and_its_new_client(items, expected):
    tool = divider(slower("web", 50), query(50), *items)
    (part,) = divider(slower("web", 50), query(50)).divide("web", "latency")
    other = replace(part, kind="cache", change=replace(part.change, text="another change"))
    cause = complete_cause(tool, Cause("db", "Title", 5, (part.change,)), [other, part])
    assert (cause.kind, cause.statement, cause.client) == ("database", *expected)
    assert (cause.charts[0].title, cause.charts[0].values[-1]) == ("Mean latency of calls from web: db", 60)


def test_a_failing_database_gets_the_statement_that_fails():
    statements = statement("slow", ms=(1, 900)), statement("failing", failing=50)
    tool = divider(serves("web", failing=25), calls("web", "db", failing=25), *statements)
    parts = tool.divide("web", "errors")
    assert complete_cause(tool, Cause("db", "Title", 5, (parts[0].change,)), parts).statement == "failing"


def change(signal):
    return Change("web", signal, "text", 0, 1, "ratio", 5)


def test_a_service_gets_its_tags_its_chart_and_its_action():
    tool = divider(serves("web", failing=25), serves("web", version="1"), serves("web", failing=50, version="2"))
    cause = complete_cause(tool, Cause("web", "Title", 5, (change("errors"),), confidence="likely"), [])
    assert (cause.kind, cause.charts[0].title, cause.action) == (
        "service",
        "Error rate of web",
        "Roll back version 2 of web.",
    )


@table(
    "signal, first, second, expected",
    {
        "the failures of one": ("errors", {}, {"failing": 50}, [("b", 1, 1 / 3)]),
        "the other fails a little": ("errors", {"failing": 10}, {"failing": 90}, [("b", 0.9, 0.1)]),
        "it is not healthy either": ("errors", {"failing": 34}, {"failing": 66}, []),
        "it has gone": ("errors", {"hits": [100] * 15 + [0] * 5}, {"failing": 50}, []),
        "all fail": ("errors", {"failing": 100}, {"failing": 100}, []),
        "one is slower": ("latency", {}, {"ms": (20, 30)}, [("b", 1, 0)]),
        "one was always slow": ("latency", {}, {"ms": 900}, []),
        "a new one at over twice the usual time": ("latency", {}, {"hits": (0, 100), "ms": 41}, [("b", 1, 0)]),
        "at twice that": ("latency", {}, {"hits": (0, 100), "ms": 40}, []),
        "no tags for traffic": ("traffic", {}, {"ms": (20, 900)}, []),
    },
)
def test_the_tag_that_sets_bad_requests_apart(signal, first, second, expected):
    metrics = system(WEB, serves("web", host="a", **first), serves("web", host="b", **second))
    assert [(tag.value, tag.bad, tag.others) for tag in find_tags(metrics, SPLIT, change(signal))] == expected


@table(
    "first, last, is_new",
    {
        "in the window": (45, 50, True),
        "15 minutes before it": (10, 50, True),
        "earlier": (9, 50, False),
        "gone again": (20, 40, True),
    },
)
def test_which_version_is_new(first, last, is_new):
    flat = {"failing": [0] * 50, "ms": [0] * 50}
    version = serves("web", hits=[100 * (first <= number < last) for number in range(50)], version="2", **flat)
    split = SPLIT._replace(before=np.arange(40), after=slice(40, 50))
    found = find_releases(system(serves("web", hits=[100] * 50, **flat), version), split)
    assert [release.at for release in found] == [first * STEP] * is_new


def test_the_version_of_the_first_requests_is_not_new():
    assert not list(find_releases(system(WEB, serves("web", version="1")), SPLIT))


def test_the_impact_counts_requests_and_takes_the_mean_of_known_durations():
    series = serves("web", hits=(300, 60), failing=50, ms=(float("nan"), 20, float("nan")))
    impact = measure_impact(system(series), SPLIT, "web")
    assert (impact.before, impact.after) == (Requests(3000, 0, 10, 20), Requests(600, 300, 2, None))
    assert [chart.values[-1] for chart in impact.charts] == pytest.approx([2, 0.5, None])
