"""Logs and service checks that came in, as monitors ask for them."""

import json
from typing import Any

import pytest

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import MonitorResult, Sources
from sightline_datadog.evaluate.monitor import evaluate
from sightline_datadog.evaluate.search_matcher import matches_event
from sightline_datadog.evaluate.states import State
from sightline_datadog.query import read_monitor_query
from sightline_local.hostname import HOSTNAME
from sightline_local.intake import log_records
from sightline_local.intake.counters import Counter
from sightline_local.intake.dogstatsd import Dogstatsd
from sightline_local.search.event_source import EventsAndSpans
from sightline_local.store import Store
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from tests.local.kit import NOW, add_span

RECORDS: list[dict[str, Any]] = [
    {"service": "web", "level": "error", "message": "payment refused", "http": {"status_code": 502}, "user": "a"},
    {"service": "web", "level": "error", "message": "timeout", "http": {"status_code": 504}, "user": "b"},
    {"service": "web", "level": "info", "message": "ok", "http": {"status_code": 200}, "user": "a", "took": 12.5},
    {"service": "api", "level": "error", "message": "payment refused", "http": {"status_code": 400}, "user": "a"},
]


@pytest.fixture
def logged(store: Store) -> Store:
    columns = LogColumns()
    for second, record in enumerate(RECORDS):
        log_records.append(columns, record, service="?", now_ns=(NOW - 60 + second) * 10**9)
    assert store.offer_logs(columns)
    store.flush()
    return store


def asked(store: Store, kind: str, query: str, **options: Any) -> MonitorResult:
    sources = Sources(store.source, lambda _: None, store.checks, store.events)
    return evaluate({"type": kind, "query": query, "options": options}, sources, NOW)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("search", "count"),
    [
        ("*", 4),
        ("", 4),
        ("status:error", 3),
        ("service:web status:error", 2),
        ("-service:web", 1),
        ("service:(web OR api)", 4),
        ("service:web AND NOT status:error", 1),
        ("@http.status_code:[500 TO 599]", 2),
        ("@http.status_code:>=502", 2),
        ("@http.status_code:5*", 2),
        ("@took:*", 1),
        (r"\"payment refused\" service:web", 1),
        ("payment", 2),
        ("@none:1", 0),
    ],
)
def test_searches(logged: Store, search: str, count: int) -> None:
    """Facets, attributes, ranges, comparisons, wildcards, phrases and words."""
    found = asked(logged, "log alert", f'logs("{search}").index("*").rollup("count").last("5m") > 100')
    assert found.groups[()].values["value"] == count


def test_groups_and_measures(logged: Store) -> None:
    """Counts by facet, unique values, and a measure; a record without the facet is in no group."""
    by = asked(logged, "log alert", 'logs("status:error").index("*").rollup("count").by("service").last("5m") >= 2')
    assert {group: each.state for group, each in by.groups.items()} == {
        ("service:web",): State.ALERT,
        ("service:api",): State.OK,
    }
    unique = asked(logged, "log alert", 'logs("*").index("*").rollup("cardinality", "@user").last("5m") > 5')
    assert unique.groups[()].values["value"] == 2
    took = asked(logged, "log alert", 'logs("*").index("*").rollup("avg", "@took").last("5m") > 5')
    assert took.groups[()].values["value"] == 12.5


def test_unsupported_sources_and_searches_are_not_evaluated(logged: Store) -> None:
    assert asked(logged, "rum alert", 'rum("*").rollup("count").last("5m") > 1').groups[()].state is State.NOT_EVALUATED
    query, _ = read_monitor_query(
        "log alert", 'logs("service:(a AND NOT b)").index("*").rollup("count").last("5m") > 1'
    )
    with pytest.raises(NotEvaluatedError, match="unsupported search"):
        matches_event(query.where, {"service": "a"})  # type: ignore[union-attr]  # it is a search


def test_service_checks_of_dogstatsd(store: Store) -> None:
    """The last statuses of each host inside the scope, in order; another check is another."""
    clock = float(NOW - 100)
    intake = Dogstatsd(store, lambda: clock)
    for name, host, status in (
        ("db.up", "a", 0),
        ("db.up", "b", 0),
        ("db.up", "a", 2),
        ("db.up", "a", 2),
        ("web.up", "b", 2),
    ):
        clock += 10
        intake.datagram(f"_sc|{name}|{status}|h:{host}|#env:prod|m:hello".encode(), Counter())
    store.flush()
    query = '"db.up".over("env:prod").by("host").last(3).count_by_status()'
    found = asked(store, "service check", query, thresholds={"critical": 2})
    assert {group: each.state for group, each in found.groups.items()} == {
        ("host:a",): State.ALERT,
        ("host:b",): State.OK,
    }
    assert not asked(store, "service check", query.replace("prod", "dev")).groups


@pytest.fixture
def traced(store: Store) -> Sources:
    columns = SpanColumns()
    for second, (provider, failed) in enumerate([("a", True), ("a", True), ("b", True), ("b", False), (None, True)]):
        tags = json.dumps({"payment.provider": provider} if provider else {})
        add_span(columns, at=NOW - 60 + second, error=failed, duration_ns=(second + 1) * 10**9, tags=tags)
    add_span(columns, at=NOW - 301, error=True)
    assert store.offer_spans(columns)
    store.flush()
    return Sources(store.source, lambda _: None, store.checks, EventsAndSpans(store.rows).cached())


@pytest.mark.parametrize(
    ("query", "values"),
    [
        ('("service:web status:error").rollup("count")', {(): 4}),
        ('("operation_name:flask.request @duration:>3s").index("trace-search").rollup("count")', {(): 2}),
        ('("status:error").rollup("count", "count").by("*")', {(): 4}),
        ('("status:error host:*").rollup("count").by("host")', {(f"host:{HOSTNAME}",): 4}),
        ('("service:other").rollup("count")', {(): 0}),
        ('("*").rollup("pc75", "@duration")', {(): 4e9}),
        ('("*").rollup("avg", "@duration").by("status")', {("status:error",): 2.75e9, ("status:ok",): 4e9}),
        ('("*").rollup("cardinality", "@payment.provider")', {(): 2}),
        (
            '("status:error").rollup("count").by("service,@payment.provider")',
            {("@payment.provider:a", "service:web"): 2, ("@payment.provider:b", "service:web"): 1},
        ),
    ],
)
def test_span_monitors(traced: Sources, query: str, values: dict) -> None:
    body = {"type": "trace-analytics alert", "query": f'trace-analytics{query}.last("5m") > 1'}
    assert {group: found.values["value"] for group, found in evaluate(body, traced, NOW).groups.items()} == values


def test_a_formula_over_spans(traced: Sources) -> None:
    count = {"aggregation": "count", "metric": "count"}
    variables = [
        {"name": name, "data_source": "spans", "search": {"query": search}, "compute": count}
        for name, search in (("bad", "status:error"), ("all", "service:web"))
    ]
    query = 'formula("bad / all").last("5m") > 0.5'
    result = evaluate(
        {"type": "trace-analytics alert", "query": query, "options": {"variables": variables}}, traced, NOW
    )
    assert (result.groups[()].state, result.groups[()].values["value"]) == (State.ALERT, 0.8)


@pytest.mark.parametrize(("kind", "source"), [("log alert", "logs"), ("trace-analytics alert", "trace-analytics")])
@pytest.mark.parametrize("search", ["CIDR(@network.client.ip,10.0.0.0/8)", "service:(a AND NOT b)"])
def test_an_unsupported_search_is_not_quiet_without_data(traced: Sources, kind: str, source: str, search: str) -> None:
    body = {"type": kind, "query": f'{source}("{search}").rollup("count").last("5m") > 1'}
    assert evaluate(body, traced, NOW).groups[()].state is State.NOT_EVALUATED


@pytest.mark.slow
@pytest.mark.parametrize(
    ("query", "selected"),
    [
        ('("status:error").rollup("count").last("5m") > 0', {"error": True}),
        ('("@duration:>1s").rollup("count").last("5m") > 0', {}),
        ('("*").rollup("avg", "@duration").last("5m") > 1500000000', {"min_ms": 1500}),
    ],
)
def test_the_page_of_a_span_monitor_links_to_its_traces(backend, query, selected):
    monitor = {"name": "spans", "type": "trace-analytics alert", "query": f"trace-analytics{query}"}
    created = backend.api("POST", "/api/v1/monitor", monitor)
    evidence = backend.api("GET", f"/api/local/v1/monitors/{created['id']}")["evidence"]
    assert {key: evidence[key] for key in evidence.keys() - {"from", "to"}} == selected
