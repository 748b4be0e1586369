"""Follows the failing step of a run to the service in which it failed, and to that service's log line."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from sightline_core.log_status import ERROR_STATUSES
from sightline_local.intake.ids import parse_span_id, parse_trace_id
from sightline_local.reads.failure_origins import Children, Span, describe_spans, find_origin, load_children
from sightline_local.reads.logs import COLUMNS, log_row
from sightline_local.store import Store
from sightline_local.store.journey_runs import SERVICE


def find_run_cause(store: Store, run: Mapping[str, Any]) -> dict[str, Any]:
    """Return `traced`, whether the run's trace has spans, and the `origin` of its failure or None.

    The `kind` of an origin is `error` (the deepest failed span), `slow` (the span with the most self time), `status`
    (the request with the run's HTTP status) or `log` (an error log of a service, without a failed span). `in_step` is
    false if it belongs to another step or try.
    """
    key = parse_trace_id(run["trace_id"])
    if key is None:
        return {"traced": False, "origin": None}
    children = load_children(store, [key[0]])
    traced = bool(children)
    if run["cause"] not in {"failed", "flaky"}:
        return {"traced": traced, "origin": None}
    failed = next((step for step in reversed(run["steps"]) if step["error"]), None)
    step_id = parse_span_id(failed["span_id"]) if failed else None
    requests = _list_requests(children, {parse_span_id(step["span_id"]) for step in run["steps"]})
    # Without spans of the runner, all steps have one ID. A run ends at its failure, so the newest request is taken.
    own = [request for request in requests if request.parent == step_id]
    others = [request for request in requests if request.parent != step_id]
    for candidates in (own, others):
        if chosen := _choose_span(store, candidates, children, run):
            kind, span = chosen
            if described := describe_spans(store, {span}).get(span):
                in_step = candidates is own or step_id is None
                return {"traced": traced, "origin": {"kind": kind, "in_step": in_step, **described}}
    return {"traced": traced, "origin": _find_error_log(store, key[0])}


def _list_requests(children: Children, step_ids: set[int | None]) -> list[Span]:
    """Return the spans with which the trace enters the services, newest first."""
    spans = [span for siblings in children.values() for span in siblings]
    runner = {SERVICE, *(span.service for span in spans if span.id in step_ids)}
    served = {span.id for span in spans if span.service not in runner}
    requests = [span for span in spans if span.service not in runner and span.parent not in served]
    return sorted(requests, key=lambda span: -span.start_ns)


def _choose_span(
    store: Store, requests: Sequence[Span], children: Children, run: Mapping[str, Any]
) -> tuple[str, Span] | None:
    if not requests:
        return None
    if run["status"]:
        # The request that the run names comes before other failed ones, which the page may have tolerated.
        rows = store.rows(
            "SELECT span_id FROM spans WHERE trace_lo = ? AND status_code = ?", (requests[0].trace, run["status"])
        )
        answered = {span_id for (span_id,) in rows}
        if named := next((request for request in requests if request.id in answered), None):
            origin = find_origin(named, children, slow=False)
            return ("error" if origin.error else "status"), origin
    for request in requests:
        if (origin := find_origin(request, children, slow=False)).error:
            return "error", origin
    if run["reason"] == "slowness":
        slowest = max(requests, key=lambda span: span.duration_ns)
        # A fast request is not to blame for a slow step: the time went elsewhere, or the slow one has not ended yet.
        waited_ms = next((step["duration_ms"] for step in reversed(run["steps"]) if step["error"]), run["duration_ms"])
        if slowest.duration_ns / 1e6 >= waited_ms / 10:
            return "slow", find_origin(slowest, children, slow=True)
    return None


def _find_error_log(store: Store, trace: int) -> dict[str, Any] | None:
    rows = store.rows(
        f"SELECT {COLUMNS} FROM logs WHERE trace_lo = ? AND service <> ? AND level IN {ERROR_STATUSES} "  # noqa: S608 - only constants
        "ORDER BY at_ns LIMIT 1",
        (trace, SERVICE),
    )
    if not rows:
        return None
    log = log_row(rows[0])
    shared = {name: log[name] for name in ("service", "at", "trace_id", "span_id")}
    return {"kind": "log", "in_step": True, "resource": "", "duration_ms": 0, "error": "", "log": log, **shared}
