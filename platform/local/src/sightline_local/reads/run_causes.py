"""Follows the failing step of a run to the service in which it failed, and to that service's log line."""

from collections.abc import Mapping
from typing import Any

import msgspec

from sightline_core.log_status import ERROR_STATUSES
from sightline_investigation.journeys.runs import Run, find_run_origin
from sightline_local.intake.ids import parse_trace_id
from sightline_local.reads.failure_origins import describe_spans, load_children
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
    origin = find_run_origin(msgspec.convert(run, Run), children)
    if origin and (described := describe_spans(store, {origin.span}).get(origin.span)):
        return {"traced": traced, "origin": {"kind": origin.kind, "in_step": origin.in_step, **described}}
    return {"traced": traced, "origin": _find_error_log(store, key[0])}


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
