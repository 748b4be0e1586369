"""Metrics are stored as the Agent and Datadog's intake store them: types, names, tags and hosts."""

import socket
from pathlib import Path
from typing import Any

import msgspec
import pytest

from sightline_datadog.names import normalize_tag_value
from sightline_local.intake.counters import Counter
from sightline_local.intake.dogstatsd import Dogstatsd
from sightline_local.store import Store
from tests.local.kit import NOW, Clock, Running, query, total

HOST = normalize_tag_value(socket.gethostname())


def send(store: Store, clock: Clock, *lines: str) -> Counter:
    """Take lines of DogStatsD and flush."""
    counter = Counter()
    Dogstatsd(store, clock).datagram("\n".join(lines).encode(), counter)
    store.flush()
    return counter


def ask(store: Store, text: str, seconds: int = 10, start: int = NOW) -> Any:
    """Return the points of a query by group, in steps of ten seconds."""
    found = store.source.series(query(text), start, start + seconds, 10)
    return {series.tags: [value for _, value in series.points] for series in found}


def test_a_count_is_a_rate(store: Store, clock: Clock) -> None:
    """Per second without a modifier and with `as_rate`, whole with `as_count`, whatever the width of a point."""
    send(store, clock, "errors:60|c", "errors:40|c")
    assert ask(store, "sum:errors{*}") == {(): [10.0]}
    assert ask(store, "sum:errors{*}.as_rate()") == {(): [10.0]}
    assert ask(store, "sum:errors{*}.as_count()") == {(): [100.0]}
    assert total(store, "sum:errors{*}.as_count()") == 100
    minute = NOW // 60 * 60
    (wide,) = store.source.series(query("sum:errors{*}.rollup(sum, 60)"), minute, minute + 60, 10)
    assert wide.points == ((minute, 10.0),)


def test_series_have_the_type_that_the_evaluation_goes_by(store: Store, clock: Clock) -> None:
    """Only gauges are interpolated in a formula."""
    send(store, clock, "errors:1|c", "depth:1|g", "took:1|d")
    asked = ("sum:errors{*}", "sum:errors{*}.as_count()", "avg:depth{*}", "avg:took{*}")
    kinds = [store.source.series(query(text), NOW, NOW + 10, 10)[0].kind for text in asked]
    assert kinds == ["rate", "count", "gauge", "distribution"]


def test_zeros_follow_a_count_for_five_minutes(store: Store, clock: Clock) -> None:
    """So an average falls and a monitor recovers, before there is no data."""
    send(store, clock, "errors:100|c")
    clock.now += 400
    store.flush()
    assert ask(store, "sum:errors{*}", 400) == {(): [10.0] + [0.0] * 29}
    assert ask(store, "sum:errors{*}.rollup(60)", 60)[()][0] == pytest.approx(10 / 6, abs=1)
    send(store, clock, "paid:1|c|T" + str(NOW))
    clock.now += 400
    store.flush()
    assert ask(store, "sum:paid{*}", 400) == {(): [0.1]}


@pytest.mark.slow
def test_a_rate_stays_one_when_old_slices_are_merged(store: Store, clock: Clock) -> None:
    """Maintenance keeps one value a minute of what is older than two days."""
    send(store, clock, *[f"hits:{6}|c"] * 10)
    clock.now += 4 * 86400
    store.maintain()
    store.flush()
    minute = NOW // 60 * 60
    (found,) = store.source.series(query("sum:hits{*}"), minute, minute + 60, 60)
    assert found.points == ((minute, 1.0),)


@pytest.mark.parametrize("code", ["h", "ms"])
def test_a_histogram_is_five_metrics(store: Store, clock: Clock, code: str) -> None:
    """Average, count, median, 95th percentile and maximum of each slice; none has the name that was sent."""
    send(store, clock, *(f"took:{value}|{code}|#env:a" for value in range(1, 101)), f"took:7:9|{code}|@0.5|#env:b")
    for suffix, expected in (("avg", 50.5), ("median", 50), ("95percentile", 95), ("max", 100), ("count", 10)):
        assert ask(store, f"avg:took.{suffix}{{env:a}}") == {(): [expected]}, suffix
    assert ask(store, "sum:took.count{env:b}.as_count()") == {(): [4.0]}
    assert ask(store, "avg:took.avg{env:b}") == {(): [8.0]}
    assert ask(store, "avg:took{*}") == {}


def test_a_histogram_grows_within_its_slice(store: Store, clock: Clock) -> None:
    """What comes after a write still counts for the same ten seconds."""
    receiver, counter = Dogstatsd(store, clock), Counter()
    for value in (1, 3, 8):
        receiver.datagram(f"took:{value}|h".encode(), counter)
        store.flush()
    assert ask(store, "avg:took.avg{*}") == {(): [4.0]}
    assert ask(store, "sum:took.count{*}.as_count()") == {(): [3.0]}


def test_metrics_have_the_agents_host_or_their_own(store: Store, clock: Clock) -> None:
    """`host:NAME` replaces it, `host:` removes it, and a tag that no series has groups nothing."""
    send(
        store,
        clock,
        "depth:1|g",
        "depth:2|g|#host:Db1",
        "depth:3|g|#host:,env:x",
        "depth:4|g|#dd.internal.entity_id:x,host:db2",
    )
    assert ask(store, "max:depth{*} by {host}") == {
        (f"host:{HOST}",): [1.0],
        ("host:db1",): [2.0],
        ("host:db2",): [4.0],
    }
    assert ask(store, "max:depth{env:x}") == {(): [3.0]}
    assert ask(store, "max:depth{*} by {pod_name}") == {}


def test_names_and_tags_are_normalised(store: Store, clock: Clock) -> None:
    """Lower case and underscores in tags; a name without a letter or of more than 200 characters is rejected."""
    send(store, clock, "9Queue size:5|g|#Team:R&D Payments,1x:y,42")
    assert ask(store, "max:Queue_size{team:r_d_payments,x:y}") == {(): [5.0]}
    assert send(store, clock, "42:1|g", "a" * 201 + ":1|g", "a" * 200 + ":1|g").rejected == 2


@pytest.mark.slow
def test_all_intakes_normalise_alike(backend: Running) -> None:
    """Series of both versions, distributions and OTLP; only what passed the Agent has its host."""
    now, tags = backend.backend.now_s(), ["team:R&D Payments"]
    points = [{"timestamp": now, "value": 7}]
    bodies = {
        "/api/v2/series": {"metric": "my sale.v2", "type": 3, "points": points, "tags": tags},
        "/api/v1/series": {"metric": "my sale.v1", "points": [[now, 7]], "tags": tags, "host": "Till 1"},
        "/api/v1/distribution_points": {"metric": "my sale.d", "points": [[now, [7]]], "tags": tags},
    }
    for path, series in bodies.items():
        assert backend.send("api", "POST", path, msgspec.json.encode({"series": [series]})).status == 202
    number = {"timeUnixNano": str(now * 10**9), "asDouble": 7, "attributes": [_text("team", "R&D Payments")]}
    metric = {"name": "my sale.otlp", "gauge": {"dataPoints": [number]}}
    body = {"resourceMetrics": [{"scopeMetrics": [{"metrics": [metric]}]}]}
    sent = backend.send("otlp", "POST", "/v1/metrics", msgspec.json.encode(body), content_type="application/json")
    assert sent.status == 200
    hosts = {}
    for name in ("v2", "v1", "d", "otlp"):
        assert total(backend.store, f"avg:my_sale.{name}{{team:r_d_payments}}") == 7, name
        (row,) = backend.store.index.find(f"my_sale.{name}")
        hosts[name] = row.values.get("host")
    assert hosts == {"v2": None, "v1": ("till_1",), "d": None, "otlp": (HOST,)}
    refused = backend.send(
        "api", "POST", "/api/v2/series", msgspec.json.encode({"series": [{"metric": "42", "points": points}]})
    )
    assert (refused.status, "needs a letter" in refused.data.decode()) == (400, True)


def test_tags_of_logs_events_and_checks_are_normalised(backend: Running, clock: Clock) -> None:
    """By whichever way they come; a check of the Agent's port has the Agent's host."""
    log = {"message": "taken", "ddtags": "Team:R&D Payments, env:Prod"}
    assert backend.send("api", "POST", "/api/v2/logs", msgspec.json.encode(log)).status == 202
    check = {"check": "till.up", "status": 0, "host_name": "h", "tags": ["Team:R&D Payments"]}
    assert backend.send("api", "POST", "/api/v1/check_run", msgspec.json.encode(check)).status == 202
    Dogstatsd(backend.store, clock).datagram(b"_sc|till.open|0|#Team:R&D Payments\n_e{3,1}:new|x|#Team:R&D", Counter())
    tags = "json_extract_string(attributes, '$.team') = 'r_d_payments'"
    for text in ("taken", "till.up is OK", "till.open is OK"):
        assert backend.count("logs", f"message = '{text}' AND {tags}") == 1, text
    assert backend.count("logs", f"json_extract_string(attributes, '$.host') = '{socket.gethostname()}'") >= 1
    assert backend.count("logs", "attributes LIKE '%\"team:r_d\"%'") == 1


def _text(key: str, value: str) -> dict[str, Any]:
    return {"key": key, "value": {"stringValue": value}}


def test_types_of_series_decide_what_a_query_returns(backend: Running) -> None:
    """A submitted count is a count, a rate is a rate of its interval."""
    now = backend.backend.now_s() // 60 * 60
    for kind, name in ((1, "count"), (2, "rate")):
        series = {"metric": f"typed.{name}", "type": kind, "interval": 60, "points": [{"timestamp": now, "value": 6}]}
        assert backend.send("api", "POST", "/api/v2/series", msgspec.json.encode({"series": [series]})).status == 202
    backend.store.flush()
    for text, expected in (("count{*}", 6), ("rate{*}", 6), ("rate{*}.as_count()", 360), ("count{*}.as_rate()", 0.6)):
        (found,) = backend.store.source.series(query(f"sum:typed.{text}"), now, now + 10, 10)
        assert found.points == ((now, expected),), text


@pytest.mark.slow
def test_a_released_database_keeps_its_counts(tmp_path: Path, clock: Clock) -> None:
    """Its tables are changed once; what it counted adds up with what comes after."""
    first = Store.open(tmp_path, clock=clock)
    first.metrics.add(first.index.intern("errors", "count", ("env:x",)) or 0, NOW, 50)
    first.flush()
    first.rows("ALTER TABLE series DROP COLUMN interval_s")
    first.rows("UPDATE facts SET value = '1' WHERE key = 'version'")
    first.close()
    second = Store.open(tmp_path, clock=clock)
    try:
        send(second, clock, "errors:50|c|#env:x")
        assert total(second, "sum:errors{env:x}.as_count()") == 100
        assert ask(second, "sum:errors{env:x}") == {(): [10.0]}
        assert second.rows("SELECT value FROM facts WHERE key = 'version'") == [("4",)]
    finally:
        second.close()
