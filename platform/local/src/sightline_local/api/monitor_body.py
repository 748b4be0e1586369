"""Validates a monitor's body, and applies Datadog's defaults and rewrites."""

import re
from collections.abc import Iterable, Mapping
from typing import Any

from sightline_datadog.documents import Document, Kind
from sightline_datadog.query import parse_monitor_query
from sightline_local.api import fields
from sightline_local.api.fields import check_document
from sightline_local.api.responses import ApiError, invalid_parameter

TYPES = frozenset(
    {
        "composite", "event alert", "log alert", "metric alert", "process alert", "query alert", "rum alert",
        "service check", "synthetics alert", "trace-analytics alert", "slo alert", "event-v2 alert", "audit alert",
        "ci-pipelines alert", "ci-tests alert", "error-tracking alert", "database-monitoring alert",
        "network-performance alert", "cost alert", "data-quality alert", "network-path alert", "data-jobs alert",
        "llm-observability alert",
    }
)  # fmt: skip
_SEARCH_TYPES = re.compile(
    r"(log|rum|trace-analytics|event-v2|audit|ci-pipelines|ci-tests|error-tracking|llm-observability"
    r"|database-monitoring|network-performance|network-path) alert"
)
"""The types that search events. Only they have the option `groupby_simple_monitor`."""
_GROUPED = re.compile(r"\bby\s*\{|\.by\(")
_MONTHLY = re.compile(r"\s*\w+\(current_1mo\)")
"""Datadog turns a `metric alert` with this window into a `query alert`."""
_ASSET_DEFAULTS: dict[str, Any] = {"template_variables": {}, "options": {}, "resource_key": None, "resource_type": None}
_TEXT_THRESHOLDS = frozenset({"comparison", "period", "timeAggregator", "critical_query", "critical_recovery_query"})
"""The fields of thresholds that are not numbers."""


def is_grouped(query: str) -> bool:
    """Return whether a query alerts separately for each group."""
    return _GROUPED.search(query) is not None


def validate_monitor(body: Mapping[str, Any], stored: Iterable[Document] = ()) -> dict[str, Any]:
    """Return a monitor's body with Datadog's defaults. `stored` are the objects that it refers to.

    Raises:
        ApiError: Datadog would reject it.
    """
    body = {**body, "priority": fields.read_digits(body.get("priority"))}
    kind = fields.text(body, "type", required=False) if body.get("type") else None
    if kind is None:
        raise ApiError(400, "The parameter 'type' is required")
    query = fields.text(body, "query")
    if kind not in TYPES:
        raise invalid_parameter("type", f"{kind}")
    options = complete_options(fields.mapping(body, "options"), str(kind))
    if not options.get("thresholds", True):
        del options["thresholds"]
    if "thresholds" in options:
        options["thresholds"] = _read_thresholds(options, str(kind), str(query))
    check_document(Kind.MONITOR, body, stored)
    return {
        "type": _normalize_type(str(kind), str(query)),
        "query": str(query).strip(),
        "name": fields.text(body, "name", required=False, max_length=fields.MAX_NAME_LENGTH)
        or str(query)[: fields.MAX_NAME_LENGTH],
        "message": str(fields.free_text(body, "message") or "").strip(),
        "tags": list(dict.fromkeys(body.get("tags") or [])) if fields.tags(body) else [],
        "priority": body.get("priority") or None,  # Datadog reads 0 as no priority
        "restricted_roles": fields.items(body, "restricted_roles", str) if body.get("restricted_roles") else None,
        "draft_status": fields.text(body, "draft_status", required=False) or "published",
        "assets": _read_assets(body),
        "options": options,
    }


def _normalize_type(kind: str, query: str) -> str:
    if kind not in ("metric alert", "query alert"):
        return kind
    if query.lstrip().startswith("formula("):
        return "metric alert"
    return "query alert" if _MONTHLY.match(query) else kind


def complete_options(given: Mapping[str, Any], kind: str) -> dict[str, Any]:
    """Return the options of a monitor of a type with Datadog's defaults."""
    defaults: dict[str, Any] = {
        "notify_audit": False,
        "new_host_delay": 300,
        "include_tags": True,
        "silenced": {},
    }
    if given.get("on_missing_data") is None:
        defaults["notify_no_data"] = False
    if _SEARCH_TYPES.fullmatch(kind):
        defaults["groupby_simple_monitor"] = False
    result = {**defaults, **given}
    if isinstance(result.get("escalation_message"), str):
        result["escalation_message"] = result["escalation_message"].strip()
    return result


def _read_assets(body: Mapping[str, Any]) -> list[dict[str, Any]]:
    given = body.get("assets")
    if given is None:
        return []
    if not isinstance(given, list) or not all(isinstance(asset, dict) for asset in given):
        raise invalid_parameter("assets", "expected a list of objects")
    return [{**_ASSET_DEFAULTS, **asset} for asset in given]


def _read_thresholds(options: Mapping[str, Any], kind: str, text: str) -> dict[str, Any]:
    given = fields.mapping(options, "thresholds")
    result = {
        key: value if key in _TEXT_THRESHOLDS else fields.number(value, f"thresholds.{key}")
        for key, value in given.items()
        if value is not None
    }
    query, _ = parse_monitor_query(kind, text)
    threshold = getattr(query, "threshold", None)  # a composite has none
    if threshold is not None:
        result.setdefault("critical", threshold)
    return result
