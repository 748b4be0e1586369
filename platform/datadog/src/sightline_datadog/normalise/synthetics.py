"""Normalises synthetics tests: API, multistep API, browser and mobile tests."""

import json
from collections.abc import Iterator, Mapping
from typing import Any

from sightline_datadog.normalise.common import sort_texts, without, without_empty

SERVER_FIELDS = (
    "id", "public_id", "monitor_id", "org_id", "created_at", "modified_at", "deleted_at", "created_by", "modified_by",
    "creator", "stepCount", "overall_state", "overall_state_modified", "mainDC", "version", "version_uuid",
    "creation_source",
)  # fmt: skip
"""Fields that only the server sets, as recorded in its responses."""

MONITOR_SERVER_FIELDS = (
    "notify_audit", "locked", "include_tags", "new_host_delay", "notify_no_data", "on_missing_data",
)  # fmt: skip
"""Fields that only the server sets in `options.monitor_options`."""

SERVER_CHOICES = ("status", "locations")
"""Fields that the server chooses if the document leaves them out: whether a new test runs, and from where."""

WRITE_ONLY = (
    "config.request.certificate.cert.content",
    "config.request.certificate.key.content",
    "config.request.files[].content",
    "config.request.files[].encoding",
    "config.steps[].request.certificate.cert.content",
    "config.steps[].request.certificate.key.content",
    "config.steps[].request.files[].content",
    "config.steps[].request.files[].encoding",
    "steps[].params.files[].content",
    "steps[].params.files[].encoding",
    "steps[].hasNewStepElement",
    "config.configVariables[].example",
    "config.configVariables[].pattern",
    "config.variables[].example",
    "config.variables[].pattern",
)
"""Fields that the server accepts but never returns: certificates, files, secure variables. They count as unchanged."""

SERVER_ONLY = (
    "config.request.files[].bucketKey",
    "config.steps[].request.files[].bucketKey",
    "steps[].params.files[].bucketKey",
)
"""Where the server stored an uploaded file."""


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the server's fields and the IDs of steps; sort tags and locations."""
    kept = without_empty(without(body, SERVER_FIELDS), ("message", "steps"))
    kept["tags"] = sort_texts(body.get("tags"))
    kept["locations"] = sort_texts(body.get("locations"))
    if isinstance(config := kept.get("config"), dict):
        kept["config"] = without_empty(config, ("steps", "configVariables"))
        if isinstance(steps := config.get("steps"), list) and steps:
            kept["config"]["steps"] = [without(step, ("id",)) if isinstance(step, dict) else step for step in steps]
    if isinstance(steps := kept.get("steps"), list):
        kept["steps"] = [without(step, ("public_id",)) if isinstance(step, dict) else step for step in steps]
    options: Any = kept.get("options")
    if isinstance(options, dict) and isinstance(inner := options.get("monitor_options"), dict):
        own = {"monitor_options": without(inner, MONITOR_SERVER_FIELDS)}
        kept["options"] = without_empty(dict(options) | own, own)
    return kept


def drop_monitor_fields(body: Mapping[str, Any]) -> Mapping[str, Any]:
    """Drop what only the server sets in `options.monitor_options`."""
    options: Any = body.get("options")
    inner = options.get("monitor_options") if isinstance(options, dict) else None
    if not isinstance(inner, dict) or inner.keys().isdisjoint(MONITOR_SERVER_FIELDS):
        return body
    return {**body, "options": {**options, "monitor_options": without(inner, MONITOR_SERVER_FIELDS)}}


def reconcile(before: dict[str, Any], after: dict[str, Any]) -> None:
    """Ignore fields that the server chose, and fields that only one side can have."""
    for key in SERVER_CHOICES:
        if not after.get(key):
            before.pop(key, None)
            after.pop(key, None)
    _global_variables(before, after)
    for path in WRITE_ONLY:
        _remove_missing(before, after, path.split("."))
    for path in SERVER_ONLY:
        _remove_missing(after, before, path.split("."))


def _global_variables(before: dict[str, Any], after: Mapping[str, Any]) -> None:
    """Drop the global variables that the server lists because the test's text uses them."""
    config: Any = before.get("config")
    there = config.get("configVariables") if isinstance(config, dict) else None
    wanted = after.get("config")
    if not isinstance(there, list) or not isinstance(wanted, dict) or wanted.get("configVariables"):
        return
    text = json.dumps(after)
    kept = [variable for variable in there if not (_global(variable) and f"{{{{ {variable.get('name')} }}}}" in text)]
    before["config"] = without_empty({**config, "configVariables": kept}, ("configVariables",))


def _global(variable: Any) -> bool:
    return isinstance(variable, dict) and variable.get("type") == "global"


def _remove_missing(other: Any, value: Any, steps: list[str]) -> None:
    """Remove a field from `value` if `other` does not have it."""
    head, rest = steps[0].removesuffix("[]"), steps[1:]
    if not isinstance(value, dict) or head not in value:
        return
    there = other.get(head) if isinstance(other, dict) else None
    if not rest:
        if there is None:
            del value[head]
        return
    if steps[0].endswith("[]"):
        for old, new in _paired(there, value[head]):
            _remove_missing(old, new, rest)
    else:
        _remove_missing(there, value[head], rest)


def _paired(there: Any, wanted: Any) -> Iterator[tuple[Any, Any]]:
    old = there if isinstance(there, list) else []
    for index, item in enumerate(wanted if isinstance(wanted, list) else []):
        yield (old[index] if index < len(old) else None), item
