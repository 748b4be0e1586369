"""The response of Datadog's SLO search, with the status of each SLO in each of its timeframes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote

from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.slo import Status
from sightline_local.api import users
from sightline_local.slo_statuses import compute_statuses

if TYPE_CHECKING:
    from starlette.requests import Request


EMPTY = "The denominator is zero valued"
"""What the vendor says of an SLO without events."""


def result_attributes(slo: Mapping[str, Any], stands: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return an SLO's attributes; `status` is how it stands over its primary timeframe."""
    tags = slo["tags"]
    primary = next((each for each in stands if each["timeframe"] == slo["timeframe"]), None)
    shared = ("error_budget_remaining", "raw_error_budget_remaining", "indexed_at", "span_precision", "state")
    query = slo.get("query")
    return {
        "monitor_ids": slo.get("monitor_ids"),
        "all_tags": tags,
        "thresholds": [_threshold(threshold) for threshold in slo["thresholds"]],
        "env_tags": [tag for tag in tags if tag.startswith("env:")],
        "groups": slo.get("groups"),
        "timeframe": slo["timeframe"],
        "overall_status": list(stands),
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


def _threshold(each: Mapping[str, Any]) -> dict[str, Any]:
    """The search shows the target in both displays, without its point: the vendor's own slip, which clients read."""
    display = f"{each['target']:g}"
    shown = {"timeframe": each["timeframe"], "target": each["target"], "target_display": display}
    return {**shown, "warning": each.get("warning"), "warning_display": display}


def result_page(request: Request, found: Sequence[Any], number: int, size: int, total: int) -> dict[str, Any]:
    """Return one page of what was found."""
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
        "data": {"type": "service_level_objective_search_results", "attributes": {"slos": list(found)}},
        "meta": {"pagination": pagination},
        "links": links,
    }


def overall(slos: Sequence[Mapping[str, Any]], now: int, sources: Sources) -> dict[str, list[dict[str, Any]]]:
    """Return `overall_status` by the SLO's id; an SLO that is not evaluated here says why in `error`."""
    result: dict[str, list[dict[str, Any]]] = {}
    measured = compute_statuses(slos, now, sources)
    for slo in slos:
        found = measured[slo["id"]]
        if isinstance(found, str):
            result[slo["id"]] = [_unknown(threshold, now, found) for threshold in slo["thresholds"]]
        else:
            result[slo["id"]] = [_evaluated(status, now) for status in found]
    return result


def _evaluated(judged: Status, now: int) -> dict[str, Any]:
    target = judged.target
    return {
        "timeframe": target.timeframe,
        "target": target.target,
        "status": judged.sli,
        "error_budget_remaining": judged.budget_remaining,
        "raw_error_budget_remaining": None,
        "span_precision": None,
        "state": judged.state,
        "indexed_at": now,
        "error": EMPTY if judged.sli is None else None,
    }


def _unknown(threshold: Mapping[str, Any], now: int, error: str) -> dict[str, Any]:
    nothing = dict.fromkeys(("status", "error_budget_remaining", "raw_error_budget_remaining", "span_precision"))
    return {
        "timeframe": threshold["timeframe"],
        "target": threshold["target"],
        **nothing,
        "state": "no_data",
        "indexed_at": now,
        "error": error,
    }
