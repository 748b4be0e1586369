"""The local backend: the data of the console's pages, searches, queries, intake and the evaluator."""

from collections.abc import Sequence
from functools import partial
from typing import Any
from urllib.parse import urlencode

import datadog_plan
import msgspec

from growth_cases import CaseError
from growth_cases.backend_objects import BODIES, create
from growth_cases.serving import Server, get_paths, on_backend
from sightline_datadog.documents import Kind

CONSOLE = "/api/local/v1"


def add_metrics(server: Server, tag_sets: Sequence[tuple[str, ...]], minutes: int) -> None:
    """Store the counts `ok` and `all` and the gauge `load`, with a value a minute."""
    store = server.backend.store
    store.flush()
    for name, kind, value in (("ok", "count", 90), ("all", "count", 100), ("load", "gauge", 7)):
        ids = [store.index.intern(name, kind, tags) for tags in tag_sets]
        store.rows(
            f"INSERT INTO {kind}s SELECT id, ? + minute * 60, ?, 0 FROM range(?) t(minute), unnest(?) u(id) ORDER BY 2",  # noqa: S608 - only constants
            (server.now - minutes * 60 - 10, value, minutes, ids),
        )
    store.flush()


def add_monitor(server: Server, kind: str, query: str, **options: Any) -> str:
    options["new_host_delay"] = 0
    body = {"type": kind, "name": query[:80], "query": query, "message": "Look.", "options": options}
    return create(server, Kind.MONITOR, body)


def send_telemetry(server: Server) -> None:
    """Send one trace through all services, and of each a failed request, a log record and a check."""
    at, numbers = server.now - 70, range(server.count)
    span = {"name": "request", "resource": "GET /", "start": at * 10**9, "duration": 10**7, "error": 1}
    spans = [span | {"service": f"s{number}", "span_id": number + 1} for number in numbers]
    traces = [[span | {"trace_id": 1, "parent_id": span["span_id"] // 2} for span in spans]]
    traces += [[span | {"trace_id": span["span_id"] + 1}] for span in spans]
    server.send("PUT", "/v0.4/traces", msgspec.msgpack.encode(traces), port="agent")
    for first in numbers[::500]:
        services = [f"s{number}" for number in numbers[first : first + 500]]
        server.send("POST", "/api/v2/logs", [{"service": name, "message": "no", "timestamp": at} for name in services])
        checks = [{"check": "up", "host_name": name, "status": 2, "timestamp": at, "tags": []} for name in services]
        server.send("POST", "/api/v1/check_run", checks)
    server.backend.store.flush()


def fill_services(server: Server) -> None:
    """Give each service telemetry and an SLO with an alert; every fourth also has objects of the other kinds."""
    add_metrics(server, [("env:prod", f"service:s{number}") for number in range(server.count)], 180)
    send_telemetry(server)
    for number in range(server.count):
        tag = f"service:s{number}"
        good, total = (f"sum:{name}{{env:prod,{tag}}}.as_count()" for name in ("ok", "all"))
        body = datadog_plan.slo(number) | {"tags": ["team:shop", tag]}
        slo = create(server, Kind.SLO, body | {"query": {"numerator": good, "denominator": total}})
        burn_rate = f'burn_rate("{slo}").over("30d").long_window("1h").short_window("5m") > 14.4'
        alert = add_monitor(server, "slo alert", burn_rate, thresholds={"critical": 14.4})
        if number % 4:
            continue
        monitor = add_monitor(server, "query alert", f"avg(last_1h):avg:load{{{tag}}} > 5")
        add_monitor(server, "composite", f"{alert} && {monitor}")
        add_monitor(server, "log alert", f'logs("{tag}").index("*").rollup("count").last("1h") > 0')
        check = f'"up".over("host:s{number}").by("host").last(2).count_by_status()'
        add_monitor(server, "service check", check, thresholds={"critical": 1})
        queries = [{"data_source": "metrics", "name": "a", "query": f"avg:load{{{tag}}}"}]
        time_slice = {"query": {"queries": queries, "formulas": [{"formula": "a"}]}, "comparator": "<", "threshold": 9}
        del body["query"]
        create(server, Kind.SLO, body | {"type": "time_slice", "sli_specification": {"time_slice": time_slice}})
        create(server, Kind.SLO, body | {"type": "monitor", "monitor_ids": [int(monitor)]})
        corrected = {"start": server.now - 1000 - number, "end": server.now - 900 - number}
        create(server, Kind.SLO_CORRECTION, BODIES[Kind.SLO_CORRECTION](number) | corrected)
        create(server, Kind.DOWNTIME, BODIES[Kind.DOWNTIME](number))
        board = create(server, Kind.DASHBOARD, BODIES[Kind.DASHBOARD](number))
        server.ids = {"slo": slo, "monitor": monitor, "board": board, "start": server.now - 3600, "end": server.now + 1}
    require_alerts(server)


def fill_hosts(server: Server) -> None:
    """Add monitors with a group for each host, and a downtime for every tenth host."""
    add_metrics(server, [(f"host:h{number}", f"rack:r{number // 4}") for number in range(server.count)], 5)
    load = add_monitor(server, "query alert", "avg(last_1h):avg:load{*} by {host,rack} > 5", notify_by=["rack"])
    ratio = "sum(last_1h):sum:ok{*} by {host}.as_count() / sum:all{*} by {host}.as_count() < 1"
    add_monitor(server, "composite", f"{load} && {add_monitor(server, 'query alert', ratio)}")
    for number in range(0, server.count, 10):
        create(server, Kind.DOWNTIME, BODIES[Kind.DOWNTIME](number))
    server.ids = {"monitor": load}
    require_alerts(server)


def require_alerts(server: Server) -> None:
    server.evaluate()
    for monitor_id, state in server.backend.group_states.all().items():
        if state.state != "ALERT":
            raise CaseError(f"monitor {monitor_id} does not alert: {state.reason}")


def read_pages(path: str, server: Server) -> None:
    for page in range(server.count // 20):
        server.send("GET", path.format(page))


def read_objects(kind: str, path: str, server: Server) -> None:
    for body in server.backend.objects.all(kind)[::20]:
        server.send("GET", path.format(body["id"], **server.ids))


def query_metric(query: str, server: Server) -> None:
    if not server.send("GET", f"/api/v1/query?{urlencode({'query': query})}")["series"]:
        raise CaseError("no series")


def query_widget(form: str, server: Server) -> None:
    queries = [
        {"data_source": "metrics", "name": name, "query": f"sum:{name}{{*}} by {{host}}"} for name in ("ok", "all")
    ]
    window = {"from": (server.now - 3600) * 1000, "to": server.now * 1000}
    attributes = {"queries": queries, "formulas": [{"formula": "ok / all"}], **window}
    server.send("POST", f"/api/v2/query/{form}", {"data": {"type": f"{form}_request", "attributes": attributes}})


def send_totals(server: Server) -> None:
    point = {"startTimeUnixNano": "1", "timeUnixNano": str(int(server.backend.clock() * 1e9)), "asInt": "1"}
    hosts = ({"key": "host", "value": {"stringValue": f"h{number}"}} for number in range(server.count))
    points = [point | {"attributes": [host]} for host in hosts]
    metric = {"name": "total", "sum": {"aggregationTemporality": 2, "isMonotonic": True, "dataPoints": points}}
    server.send("POST", "/v1/metrics", {"resourceMetrics": [{"scopeMetrics": [{"metrics": [metric]}]}]}, port="otlp")
    server.backend.store.flush()


def maintain(server: Server) -> None:
    server.backend.store.maintain()
    server.backend.store.flush()


PAGES = (
    "overview", "slos", "slos/{slo}", "monitors", "monitors/{monitor}", "events", "counters", "traces", "traces/1",
    "logs", "service?name=s0", "service-map", "incidents", "monitors/{monitor}/history", "contents", "metrics",
    "metric-tags?name=ok",
)  # fmt: skip
SERVICE_CASES = {
    "evaluator": lambda server: server.evaluate(),
    **get_paths(*(f"{CONSOLE}/{page}" for page in PAGES)),
    **get_paths("/api/v1/dashboard", "/api/v1/dashboard/{board}", "/api/v1/events?start={start}&end={end}"),
    **get_paths("/api/v1/metrics"),
    "API: pages of the SLO search": partial(read_pages, "/api/v1/slo/search?page[size]=30&page[number]={}"),
    "API: pages of the monitor search": partial(read_pages, "/api/v1/monitor/search?per_page=40&page={}"),
    "API: history of SLOs": partial(read_objects, "slo", "/api/v1/slo/{}/history?from_ts={start}&to_ts={end}"),
    "API: status of SLOs": partial(read_objects, "slo", "/api/v2/slo/{}/status?from_ts={start}&to_ts={end}"),
    "API: references to SLOs": partial(read_objects, "slo", "/api/v1/slo/can_delete?ids={}"),
    "API: downtimes of monitors": partial(read_objects, "monitor", "/api/v1/monitor/{}/downtimes"),
    "intake: spans, logs, checks": send_telemetry,
}
HOST_CASES = {
    "evaluator": lambda server: server.evaluate(),
    **get_paths(f"{CONSOLE}/monitors/{{monitor}}", "/api/v1/monitor?group_states=all"),
    **get_paths(f"{CONSOLE}/monitors/{{monitor}}/history", f"{CONSOLE}/incidents"),
    "API: pages of the group search": partial(read_pages, "/api/v1/monitor/groups/search?per_page=60&page={}"),
    "query: sum": partial(query_metric, "sum:all{*}"),
    "query: different groups": partial(query_metric, "sum:ok{*} by {host,rack} / sum:all{*} by {rack}"),
    "query: timeseries widget": partial(query_widget, "timeseries"),
    "query: scalar widget": partial(query_widget, "scalar"),
    "intake: OTLP sums": send_totals,
    "retention and compaction": maintain,
}
WORKLOADS = [
    on_backend("services in the backend", 200, fill_services, SERVICE_CASES),
    on_backend("hosts in the backend", 200, fill_hosts, HOST_CASES),
]
