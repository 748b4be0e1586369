"""Services, databases, queues and external hosts, and the calls between them."""

from typing import Any

from sightline_local.reads.calls import IN_RANGE, query_calls
from sightline_local.store import Store

EDGE = """{
    'from': caller, 'to': callee, 'from_kind': max(caller_kind), 'to_kind': max(callee_kind), 'calls': count(*),
    'errors': count_if(failed), 'unanswered': count_if(unanswered), 'p95_ms': quantile_cont(duration_ns, 0.95) / 1e6
}"""
"""SQL for the calls of one caller and callee. `p95_ms` is measured by the callee where it has a span."""


def find_service_map(store: Store, now_ms: int, window_s: int, env: str | None = None) -> dict[str, Any]:
    """Return `nodes` and `edges`, sorted.

    A node's `service` is unique, and `name` is what an investigation calls it. Its `requests` and `errors` are those of
    its entry spans, or of the calls to it if it is no service. `unanswered` are the failed calls without a response.
    A database, which may be a cache, and a queue have a `system`, such as `postgresql`.
    """
    bounds = ((now_ms - window_s * 1000) * 1_000_000, now_ms * 1_000_000, env)
    services = store.rows(
        f"SELECT service, count_if(entry), count_if(entry AND error) FROM spans WHERE {IN_RANGE} GROUP BY ALL",  # noqa: S608 - only constants
        bounds,
    )
    edges = query_calls(
        store,
        f"SELECT {EDGE}, min(name), min(system), list(DISTINCT alias) FROM calls "  # noqa: S608 - only constants
        "GROUP BY caller, callee ORDER BY caller, callee",
        bounds,
    )
    # ddtrace may report a database or an HTTP library as a service. But a real service may have such a name.
    libraries = {name for *_, aliases in edges for name in aliases}
    libraries -= {edge[end] for edge, *_ in edges for end in ("from", "to") if edge[f"{end}_kind"] == "service"}
    nodes = {name: _build_node(name, "service", *counts) for name, *counts in services if name not in libraries}
    for edge, name, system, _ in edges:
        nodes.setdefault(edge["from"], _build_node(edge["from"], edge["from_kind"], system=system))
        node = nodes.setdefault(edge["to"], _build_node(name, edge["to_kind"], system=system))
        node["unanswered"] += edge["unanswered"]
        if node["kind"] != "service":
            node["requests"] += edge["calls"]
            node["errors"] += edge["errors"]
    return {"nodes": [{"service": key, **nodes[key]} for key in sorted(nodes)], "edges": [row[0] for row in edges]}


def _build_node(name: str, kind: str, requests: int = 0, errors: int = 0, system: str | None = None) -> dict[str, Any]:
    return {"name": name, "kind": kind, "system": system, "requests": requests, "errors": errors, "unanswered": 0}
