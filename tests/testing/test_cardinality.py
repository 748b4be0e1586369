"""Which tags are named as unbounded, and how series are counted."""

import random
import string
import uuid
from collections import Counter
from http import HTTPStatus

import pytest

from sightline_core.project.spec import CardinalitySpec
from sightline_datadog.names import normalize_tag
from sightline_testing.run.report import Report
from sightline_testing.server.cardinality import Series, measure_cardinality


def make_id(number):
    return uuid.uuid5(uuid.NAMESPACE_URL, str(number))


def make_word(number, letters=string.ascii_lowercase, length=8):
    return "".join(random.Random(number).choices(letters, k=length))


UNBOUNDED = {
    "order_id": lambda n: n + 1,
    "invoice": lambda n: 48_211 + 7 * n,
    "amount": lambda n: f"{n * 1.37:.2f}",
    "request": make_id,
    "tenant": lambda n: make_id(n % 4),
    "etag": lambda n: make_id(n).hex,
    "charge": lambda n: "ch_" + make_word(n, string.ascii_letters + string.digits, 24),
    "client": lambda n: f"10.0.{n // 250}.{n % 250}",
    "peer": lambda n: f"2001:db8::{n:x}",
    "recipient": lambda n: f"{make_word(n)}@example.com",
    "path": lambda n: f"/orders/{n % 5}/items",
    "url": lambda n: f"/search?q={make_word(n)}",
    "at": lambda n: 1_790_000_000 + n,
    "name": make_word,
}
BOUNDED = {
    "http.status_code": [int(status) for status in HTTPStatus],
    "code": [200, 201, 404, 500, 503],
    "route": [f"/v2/{make_word(n)}/<int:id>" for n in range(30)],
    "country": [make_word(n, length=2) for n in range(150)],
    "partition": range(64),
    "shard_id": range(8),
    "hour": range(24),
    "attempt": range(1, 6),
    "limit_ms": [5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000],
    "upstream": [f"10.0.0.{n}" for n in range(6)],
    "port": [443, 5432, 6379, 8080, 9092],
    "version": [make_id(n).hex for n in range(2)],
    "cluster_id": [make_id(0)],
    "zone": [f"eu-west-{n}{letter}" for n in (1, 2, 3) for letter in "abc"],
    "model": [f"ranker-2026-0{n}-01" for n in range(1, 7)],
}


def measure(key, values, kind="count", **limits):
    uses = Counter(normalize_tag(f"{key}:{value}") for value in values)
    series = [Series("orders", kind, ("host:a", tag), count) for tag, count in uses.items()]
    return measure_cardinality(series, CardinalitySpec(**limits), ())


@pytest.mark.parametrize("requests", [50, 200, 1000])
@pytest.mark.parametrize("key", UNBOUNDED)
def test_an_unbounded_tag_is_named(key, requests):
    result = measure(key, map(UNBOUNDED[key], range(requests)))
    [problem] = result.metrics[0].problems
    assert problem.startswith(f"`{key}` has {result.series} values")
    assert result.explain_failure()


@pytest.mark.parametrize("requests", [50, 200, 1000])
@pytest.mark.parametrize("key", BOUNDED)
def test_a_bounded_tag_is_not(key, requests):
    assert not measure(key, random.Random(1).choices(BOUNDED[key], k=requests)).explain_failure()


def test_series_are_counted_as_datadog_counts_them():
    kinds = {
        "sent": "count",
        "queue.max": "gauge",
        "size": "distribution",
        "wait": "distribution",
        "time.count": "count",
    }
    kinds |= {f"time.{aggregate}": "gauge" for aggregate in ("avg", "median", "95percentile", "max")}
    series = [Series(name, kind, (f"host:{host}",), 1) for name, kind in kinds.items() for host in "ab"]
    result = measure_cardinality(series * 2, CardinalitySpec(), {"wait"})  # as from two workers
    counts = {metric.name: metric.series for metric in result.metrics}
    assert counts == {"sent": 2, "queue.max": 2, "time": 10, "size": 10, "wait": 20}


@pytest.mark.parametrize(
    ("key", "limits", "fails"),
    [
        ("shard", {"max_series": 10, "max_series_per_metric": 10}, False),
        ("shard", {"max_series": 9}, True),
        ("shard", {"max_series_per_metric": 9}, True),
        ("shard", {"max_series_per_metric": 9, "metrics": {"ord*": 10}}, False),
        ("shard", {"metrics": {"*": 10, "orders": 0}}, True),
        ("user_id", {"max_series_per_metric": 10}, True),
        ("user_id", {"metrics": {"orders": 10}}, False),
    ],
)
def test_the_project_s_limits(key, limits, fails):
    assert bool(measure(key, range(10), **limits).explain_failure()) is fails


def test_no_metric_is_no_pass():
    assert "none was checked" in measure("any", []).explain_failure()


@pytest.mark.parametrize("has_lost_metrics", [False, True])
def test_lost_metrics_are_no_pass(has_lost_metrics):
    report = Report(0, 0, [], "no project", measure("kind", "ab"), None, [], has_lost_metrics)
    assert bool(report.explain_failure("cardinality")) is has_lost_metrics
