"""Percentiles of a window, and functions that depend on earlier points."""

import random

import numpy as np
import pytest

from sightline_datadog.evaluate.monitor import evaluate
from sightline_datadog.evaluate.replay import replay
from tests.datadog.evaluate.world import NOW, ask, column, recent, simple, sources, value

LATENCY = recent("a", [99, 1, 2, 3, 4, 50], kind="distribution", tags="host:x")


@pytest.mark.parametrize("seed", range(10))
def test_a_percentile_is_of_all_samples_in_the_window(seed):
    samples = np.random.default_rng(seed).lognormal(size=(2, 900))
    columns = [column("a", row.tolist(), start=NOW, step=1, kind="distribution") for row in samples]
    end = 300 + 60 * seed
    expected = np.percentile(samples[:, end - 300 : end], 75, method="inverted_cdf")
    assert value("percentile(last_5m):p75:a{*} > 1", *columns, now=NOW + end) == expected


def test_the_rank_is_exact():
    assert value("percentile(last_1d):p99.9:a{*} > 1", recent("a", range(1, 1001), kind="distribution")) == 999


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("p99:a{*} - p50:a{*}", 47),
        ("p50:a{*}.rollup(120).fill(zero) * 1000", 3000),
        ("timeshift(p99:a{*}, -60)", 99),
        ("default_zero(p99:absent{*})", 0),
    ],
)
def test_formulas_apply_to_the_percentiles(query, expected):
    assert value(f"percentile(last_5m):{query} > 1", LATENCY) == expected


def test_percentiles_by_group():
    found = ask(
        "percentile(last_5m):p50:a{*} by {host} > 5", LATENCY, recent("a", [7], kind="distribution", tags="host:y")
    )
    assert {group: result.state for group, result in found.groups.items()} == {("host:x",): "OK", ("host:y",): "ALERT"}


def test_a_percentile_as_a_variable():
    variable = {"name": "q", "data_source": "metrics", "query": "p50:a{*}", "aggregator": "percentile"}
    assert value('formula("q").last("5m") > 1', LATENCY, variables=[variable]) == 3


@pytest.mark.parametrize(
    ("query", "reason"),
    [
        ("avg:a{*}", "`p95:a`"),
        ("p95:b{*}", "is a gauge"),
        ("diff(p95:a{*})", "`diff`"),
        ("p95:a{*}.as_rate()", "as_rate"),
    ],
)
def test_other_percentiles_are_not_evaluated(query, reason):
    found = simple(f"percentile(last_5m):{query} > 1", LATENCY, recent("b", [1]))
    assert found.state == "NOT EVALUATED"
    assert reason in found.reason


@pytest.mark.parametrize(("aggregator", "expected"), [("sum", 8), ("min", 0), ("avg", 2)])
def test_monotonic_diff_skips_resets(aggregator, expected):
    assert (
        value(f"{aggregator}(last_5m):monotonic_diff(max:a{{*}}) > 1", recent("a", [0, 10, 15, 15, 1, 3, 4]))
        == expected
    )


def test_cumsum_begins_with_the_window():
    assert value("max(last_2m):cumsum(monotonic_diff(max:a{*})) > 1", recent("a", range(20))) == 2


@pytest.mark.parametrize("span", [1, 3, 5, 7, 10, 20])
@pytest.mark.parametrize(("query", "quiet"), [("avg:a{*}", 0), ("default_zero(avg:a{*})", None)])
def test_the_span_of_ewma_is_twice_the_average_age(span, query, quiet):
    """The response to one spike gives the weight of each age."""
    spike = column("a", [quiet] * 100 + [1] + [quiet] * 100, start=NOW - 6060)
    weights = [value(f"avg(last_1m):ewma_{span}({query}) > 1", spike, now=NOW + 60 * age) for age in range(4 * span)]
    assert sum(weights) == pytest.approx(1, rel=0.001)
    assert 2 * sum(weight * (age + 0.5) for age, weight in enumerate(weights)) == pytest.approx(span, rel=0.01)


@pytest.mark.parametrize(
    "query", ["percentile(last_5m):p50:a{*}", "max(last_2m):monotonic_diff(max:a{*})", "avg(last_5m):ewma_5(avg:a{*})"]
)
def test_a_replay_equals_single_evaluations(query):
    data = sources(recent("a", random.Random(1).choices([None, *range(10)], k=90), kind="distribution"))
    body = {"type": "query alert", "query": f"{query} > 4.5"}
    results = [result for stretch in replay(body, data, NOW - 5400, NOW) for result in stretch.results()]
    states = [result.groups[()].state for result in results]
    assert states == [evaluate(body, data, result.at).groups[()].state for result in results]
    assert {"OK", "ALERT"} <= set(states)
