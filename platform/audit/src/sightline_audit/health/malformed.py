"""Finds the objects of Datadog's API that do not have the form which the checks rely on."""

from collections.abc import Mapping
from types import UnionType
from typing import Any

from sightline_datadog.documents import Kind

_Shape = type | UnionType | list[Any] | dict[str, Any]
"""A type, a list with the shape of each element, or the shapes of fields; `*` is any field. A field may be null."""
_NUMBER = int | float
_GROUP = {"status": str, "last_triggered_ts": _NUMBER, "last_nodata_ts": _NUMBER, "last_resolved_ts": _NUMBER}
_OPTIONS = {"on_missing_data": str, "notify_by": [str], "variables": [{"indexes": [str]}], "evaluation_delay": _NUMBER}
_SHAPES: Mapping[Kind, _Shape] = {
    Kind.MONITOR: {
        **dict.fromkeys(("type", "query", "message", "overall_state"), str),
        "tags": [str],
        "options": {**_OPTIONS, "thresholds": dict, "threshold_windows": dict, "scheduling_options": dict},
        "state": {"groups": {"*": _GROUP}},
        "matching_downtimes": [{"scope": [str], "end": _NUMBER}],
    },
    Kind.SLO: {
        "type": str,
        "tags": [str],
        "query": {"*": str},
        "sli_specification": dict,
        "monitor_ids": [int],
        "thresholds": [{"target": _NUMBER, "timeframe": str}],
    },
    Kind.NOTIFICATION_RULE: {"filter": {"scope": str, "tags": [str]}},
}


def find_malformed(kind: Kind, body: Mapping[str, Any]) -> str:
    """Return the path of the first field that has an unexpected form; empty if there is none."""
    if kind is Kind.MONITOR and "name" not in body:
        return "name"
    return _find_mismatch(dict(body), _SHAPES[kind], "").lstrip(".")


def _find_mismatch(value: Any, shape: _Shape, path: str) -> str:
    if isinstance(shape, list) and isinstance(value, list):
        inner = [(element, shape[0], path) for element in value]
    elif isinstance(shape, dict) and isinstance(value, dict):
        known = [key for key in value if "*" in shape or (key in shape and value[key] is not None)]
        inner = [(value[key], shape.get(key) or shape["*"], f"{path}.{key}") for key in known]
    else:
        return "" if not isinstance(shape, list | dict) and isinstance(value, shape) else path
    return next(filter(None, (_find_mismatch(*field) for field in inner)), "")
