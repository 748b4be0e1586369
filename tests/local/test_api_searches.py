"""Searches and aggregations of spans, logs and events, through Datadog's typed client."""

import time
from collections.abc import Iterator
from typing import Any
from unittest.mock import AsyncMock

import msgspec
import pytest
from starlette.responses import Response

from sightline_local.api.faults import Faults
from sightline_local.api.rate_limits import RateLimits
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from tests.local.datadog_client import Client
from tests.local.kit import Clock, Running, add_log, add_span
from tests.local.test_api import refused

pytestmark = pytest.mark.slow
AT = int(time.time()) // 60 * 60 - 60
DAY = {"from": "now-1d"}


@pytest.fixture(scope="module")
def vendor(backend: Running) -> Iterator[Client]:
    """Six spans, logs and events of one moment: four of `web`, two of `db`."""
    spans, logs = SpanColumns(), LogColumns()
    for number in range(1, 7):
        service = "web" if number <= 4 else "db"
        own = msgspec.json.encode(
            {"user.tier": "gold" if number % 3 else "free", "host.name": "a", "n": number}
        ).decode()
        add_span(
            spans, at=AT, trace_lo=number, service=service, duration_ns=number * 10**6, error=number == 6, tags=own
        )
        add_log(logs, at=AT, service=service, level="warning", message=f"line {number}", attributes=own)
        event = {"title": f"Deployed {number}", "text": "done", "date_happened": AT, "tags": [f"service:{service}"]}
        backend.api("POST", "/api/v1/events", event)
    assert backend.store.offer_spans(spans)
    assert backend.store.offer_logs(logs)
    backend.store.flush()
    made = Client(backend.addresses["api"])
    yield made
    made.close()


def ask(vendor: Client, call: str, query: str = "*", **body: Any) -> Any:
    body = {"filter": {**DAY, "query": query}, **body}
    kind = {"list_spans": "search_request", "aggregate_spans": "aggregate_request"}.get(call)
    return vendor("v2", call, {"data": {"type": kind, "attributes": body}} if kind else body).to_dict()


@pytest.mark.parametrize("call", ["list_spans", "list_logs", "search_events"])
def test_pages_of_one_moment_have_each_record_once(vendor: Client, call: str) -> None:
    seen: dict[str, list[str]] = {"timestamp": [], "-timestamp": []}
    for sort, ids in seen.items():
        page = {"limit": 2}
        while (found := ask(vendor, call, "service:web", page=page, sort=sort))["data"]:
            ids += [record["id"] for record in found["data"]]
            page["cursor"] = found["meta"]["page"]["after"]
        assert len(ids) == len(set(ids)) == 4
    assert seen["timestamp"] == seen["-timestamp"][::-1]


def test_records_have_datadogs_form(vendor: Client) -> None:
    (span,) = (each["attributes"] for each in ask(vendor, "list_spans", "status:error @duration:>5ms")["data"])
    assert (span["trace_id"], span["parent_id"], span["host"], span["resource_name"]) == ("6", "0", "a", "GET /")
    assert (span["custom"]["duration"], span["custom"]["http"]) == (6_000_000, {"status_code": "200"})
    (log,) = (each["attributes"] for each in ask(vendor, "list_logs", '"line 3"')["data"])
    assert (log["status"], log["attributes"]["user"]) == ("warn", {"tier": "free"})
    assert not ask(vendor, "list_logs", "gold")["data"]
    (event,) = (each["attributes"] for each in ask(vendor, "search_events", '"deployed 5" source:my_apps')["data"])
    assert (event["attributes"]["service"], event["message"]) == ("db", "done")


def test_each_limit_of_groups_holds_within_its_parent(vendor: Client) -> None:
    slowest = {"type": "measure", "aggregation": "max", "metric": "@duration", "order": "desc"}
    groups = [{"facet": "service"}, {"facet": "@user.tier", "limit": 1, "sort": slowest}]
    compute = [{"aggregation": "count"}, {"aggregation": "pc75", "metric": "@duration"}]
    assert [
        each["attributes"] for each in ask(vendor, "aggregate_spans", compute=compute, group_by=groups)["data"]
    ] == [
        {"by": {"service": "db", "@user.tier": "free"}, "compute": {"c0": 1, "c1": 6e6}},
        {"by": {"service": "web", "@user.tier": "gold"}, "compute": {"c0": 3, "c1": 3e6}},
    ]


def test_series_and_missing_facets(vendor: Client) -> None:
    compute = [
        {"aggregation": "sum", "metric": "@n", "type": "timeseries", "interval": "1m"},
        {"aggregation": "cardinality", "metric": "service"},
    ]
    found = ask(vendor, "aggregate_logs", compute=compute, group_by=[{"facet": "@none", "missing": "-"}])
    point = {"time": time.strftime("%Y-%m-%dT%H:%M:00.000Z", time.gmtime(AT)), "value": 21}
    assert found["data"]["buckets"] == [{"by": {"@none": "-"}, "computes": {"c0": [point], "c1": 2}}]
    assert ask(vendor, "aggregate_logs", group_by=[{"facet": "@none"}])["data"]["buckets"] == []
    assert ask(vendor, "aggregate_logs", "nothing")["data"]["buckets"] == []


@pytest.mark.parametrize(
    ("call", "body", "status", "reason"),
    [
        ("list_spans", {"filter": {"from": "now", "to": "now-15m"}}, 422, "anterior"),
        ("list_spans", {"query": "a (b"}, 400, "character 4"),
        ("list_logs", {"filter": {"from": "yesterday"}}, 400, "filter.from"),
        ("list_logs", {"filter": {"storage_tier": "flex"}}, 400, "storage_tier"),
        ("list_logs", {"options": {"timezone": "UTC+1"}}, 400, "timezone"),
        ("search_events", {"page": {"cursor": "abc"}}, 400, "invalid cursor"),
        ("aggregate_logs", {"compute": [{"aggregation": "avg"}]}, 400, "metric"),
        ("aggregate_logs", {"group_by": [{"facet": "a", "limit": 101}] * 2}, 400, "10000"),
        ("aggregate_spans", {"group_by": [{"facet": "a", "total": True}]}, 400, "not supported"),
    ],
)
def test_refusals(vendor: Client, call: str, body: dict[str, Any], status: int, reason: str) -> None:
    assert reason in refused(status, ask, vendor, call, **body)[0]


def test_a_page_has_at_most_1000_records(backend: Running) -> None:
    bodies = [msgspec.json.encode({"page": {"limit": limit}}) for limit in (1000, 1001)]
    assert [backend.send("api", "POST", "/api/v2/logs/events/search", body).status for body in bodies] == [200, 400]


def test_spans_can_be_searched_300_times_an_hour() -> None:
    clock, path = Clock(3600 + 600), "/api/v2/spans/events/search"
    limits = RateLimits(Response(), Faults(), clock)

    def post(path: str) -> tuple[int, bytes]:
        send = AsyncMock()
        # Nothing waits, so the call needs no event loop.
        with pytest.raises(StopIteration):
            limits({"type": "http", "method": "POST", "path": path}, send, send).send(None)
        start = send.call_args_list[0].args[0]
        return start["status"], dict(start["headers"])[b"x-ratelimit-reset"]

    assert {post(path) for _ in range(300)} == {(200, b"3000")}
    clock.now += 120
    assert (post("/api/v2/logs/events/search"), post(path)) == ((200, b"60"), (429, b"2880"))
    clock.now += 2880
    assert post(path) == (200, b"3600")
