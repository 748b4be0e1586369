"""The local backend's API: all objects of a kind are created, listed page by page, read, updated and deleted."""

from functools import partial
from typing import Any

import datadog_plan

from growth_cases.serving import Server, on_backend
from sightline_datadog.documents import Kind
from sightline_datadog.sync.endpoints import ENDPOINTS

PAGE_SIZE = 10
GROUP = {"definition": {"type": "group", "layout_type": "ordered", "widgets": [datadog_plan.widget("load", "load")]}}
BODIES = {
    Kind.MONITOR: lambda number: datadog_plan.monitor(number, 0),
    Kind.SLO: datadog_plan.slo,
    Kind.DASHBOARD: lambda number: datadog_plan.board(number, 0, widgets=1),
    Kind.SYNTHETICS: datadog_plan.test,
    Kind.SLO_CORRECTION: lambda number: {
        "category": "Other",
        "start": 1_700_000_000,
        "end": 1_700_000_060,
        "slo_query": f"team:shop service:s{number}",
    },
    Kind.DOWNTIME: lambda number: {"scope": f"host:h{number}", "monitor_identifier": {"monitor_tags": ["*"]}},
    Kind.NOTIFICATION_RULE: lambda number: {
        "name": f"r{number}",
        "filter": {"tags": ["a:b"]},
        "recipients": ["slack-a"],
    },
    Kind.POWERPACK: lambda number: {"name": f"p{number}", "group_widget": GROUP},
    Kind.GATE: lambda number: {"service": f"s{number}", "env": "prod", "dry_run": False},
}


def create(server: Server, kind: Kind, body: dict[str, Any]) -> str:
    """Create an object and return its ID."""
    call = ENDPOINTS[kind].create(body)
    return str(ENDPOINTS[kind].unwrap(server.send(call.method, call.path, call.body))["id"])


def manage_objects(kind: Kind, server: Server) -> None:
    endpoint, cursor = ENDPOINTS[kind], ""
    bodies = {create(server, kind, body): body for body in map(BODIES[kind], range(server.count))}
    paging = endpoint.paging
    assert paging is not None
    for page in range(server.count // PAGE_SIZE):
        offset = cursor if paging.cursor else page if paging.counts_pages else page * PAGE_SIZE
        listed = server.send("GET", f"{endpoint.path}?{paging.size_name}={PAGE_SIZE}&{paging.offset_name}={offset}")
        cursor = endpoint.parse_page(listed).cursor
    for identity, body in bodies.items():
        for call in (endpoint.read(identity, body), endpoint.update(identity, body), endpoint.delete(identity)):
            server.send(call.method, call.path, call.body)


CASES = {f"API: create, list, read, update, delete {kind}": partial(manage_objects, kind) for kind in BODIES}
WORKLOADS = [on_backend("objects in the backend", 50, lambda _server: None, CASES)]
