"""The response of Datadog's SLO search, with the status of each SLO in each of its timeframes."""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote

from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.metric_slo import Status
from sightline_local.api import users
from sightline_local.slo_statuses import compute_statuses

if TYPE_CHECKING:
    from starlette.requests import Request


NO_EVENTS = "The denominator is zero valued"
"""Datadog's message for an SLO without events."""


def result_attributes(slo: Mapping[str, Any], statuses: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return an SLO's attributes; `status` is that of its primary timeframe."""
    tags = slo["tags"]
    primary = next((status for status in statuses if status["timeframe"] == slo["timeframe"]), None)
    shared = ("error_budget_remaining", "raw_error_budget_remaining", "indexed_at", "span_precision", "state")
    query = slo.get("query")
    return {
        "monitor_ids": slo.get("monitor_ids"),
        "all_tags": tags,
        "thresholds": [_format_threshold(threshold) for threshold in slo["thresholds"]],
        "env_tags": [tag for tag in tags if tag.startswith("env:")],
        "groups": slo.get("groups"),
        "timeframe": slo["timeframe"],
        "overall_status": list(statuses),
        "query": {"metrics": None, **query} if query else None,
        "warning_threshold": slo.get("warning_threshold"),
        "slo_type": slo["type"],
        "name": slo["name"],
        "service_tags": [tag for tag in tags if tag.startswith("service:")],
        "status": {
            **{key: (primary or {}).get(key) for key in shared},
            "sli": (primary or {}).get("status"),
            "calculation_error": (primary or {}).get("error"),
        },
        "creator": {"name": users.AUTHOR["name"], "id": users.NUMBER, "email": users.HANDLE},
        "created_at": slo["created_at"],
        "modified_at": slo["modified_at"],
        "description": slo["description"] or None,
        "team_tags": [tag for tag in tags if tag.startswith("team:")],
        "target_threshold": slo["target_threshold"],
    }


def _format_threshold(threshold: Mapping[str, Any]) -> dict[str, Any]:
    """Like Datadog's search, put the target in both display fields, without a trailing point."""
    display = f"{threshold['target']:g}"
    shown = {"timeframe": threshold["timeframe"], "target": threshold["target"], "target_display": display}
    return {**shown, "warning": threshold.get("warning"), "warning_display": display}


def result_page(request: Request, results: Sequence[Any], number: int, size: int, total: int) -> dict[str, Any]:
    """Return a page of results with its links."""
    base = str(request.url).partition("?")[0] + f"?query={request.query_params.get('query', '')}"

    def at(position: int) -> str:
        return f"{base}&page[number]={position}&page[size]={size}"

    previous = max(number - 1, 0)
    pagination = {
        "number": number,
        "first_number": 0,
        "prev_number": previous,
        "next_number": number + 1,
        "last_number": max(total - 1, 0) // size,
        "size": size,
        "type": "number_size",
        "total": total,
    }
    links = {
        "self": unquote(str(request.url)),
        "last": None,
        "next": at(number + 1),
        "prev": at(previous) if number else None,
        "first": at(0),
    }
    return {
        "data": {"type": "service_level_objective_search_results", "attributes": {"slos": list(results)}},
        "meta": {"pagination": pagination},
        "links": links,
    }


def list_statuses(slos: Sequence[Mapping[str, Any]], now: int, sources: Sources) -> dict[str, list[dict[str, Any]]]:
    """Return `overall_status` by SLO ID. An SLO that cannot be evaluated has the reason in `error`."""
    result: dict[str, list[dict[str, Any]]] = {}
    measured = compute_statuses(slos, now, sources)
    for slo in slos:
        statuses = measured[slo["id"]]
        if isinstance(statuses, str):
            result[slo["id"]] = [_format_error(threshold, now, statuses) for threshold in slo["thresholds"]]
        else:
            result[slo["id"]] = [_format_status(status, now) for status in statuses]
    return result


def _format_status(status: Status, now: int) -> dict[str, Any]:
    target = status.target
    return {
        "timeframe": target.timeframe,
        "target": target.target,
        "status": status.sli,
        "error_budget_remaining": status.budget_remaining,
        "raw_error_budget_remaining": None,
        "span_precision": None,
        "state": status.state,
        "indexed_at": now,
        "error": NO_EVENTS if status.sli is None else None,
    }


def _format_error(threshold: Mapping[str, Any], now: int, error: str) -> dict[str, Any]:
    nothing = dict.fromkeys(("status", "error_budget_remaining", "raw_error_budget_remaining", "span_precision"))
    return {
        "timeframe": threshold["timeframe"],
        "target": threshold["target"],
        **nothing,
        "state": "no_data",
        "indexed_at": now,
        "error": error,
    }
