"""Normalises dashboards."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from sightline_datadog.normalise.common import sort_texts, without, without_empty

SERVER_FIELDS = (
    "id", "url", "author_handle", "author_name", "author_info", "created_at", "modified_at", "is_read_only",
    "deleted_at", "experience_type",
)  # fmt: skip
"""Fields that only the server sets; it derives `is_read_only` from `restricted_roles`."""

SETS = ("notify_list", "restricted_roles")
"""Lists that the server returns in any order."""


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the server's fields and the IDs of widgets, which it assigns again if they are not sent."""
    kept = without(body, SERVER_FIELDS)
    empty = (
        "restricted_roles",
        "template_variables",
        "template_variable_presets",
        "notify_list",
        "description",
        "tags",
    )
    kept = without_empty(kept, empty)
    if "tags" in kept:
        kept["tags"] = sort_texts(kept["tags"])
    for each in SETS:
        if each in kept:
            kept[each] = sort_texts(kept[each])
    if isinstance(kept.get("template_variables"), list):
        kept["template_variables"] = [_variable(variable) for variable in kept["template_variables"]]
    if isinstance(kept.get("tabs"), list):
        kept["tabs"] = [_tab(tab, _numbers(body)) for tab in kept["tabs"]]
    kept["widgets"] = [widget(each) for each in body.get("widgets") or []]
    return kept


def reconcile(before: dict[str, Any], after: dict[str, Any]) -> None:
    """Ignore a field of downloads that the API may not return."""
    if "pause_auto_refresh" not in before:
        after.pop("pause_auto_refresh", None)


def _variable(value: Any) -> Any:
    """Write the older `default` of a template variable as `defaults`."""
    if not isinstance(value, dict) or value.get("default") is None or value.get("defaults") is not None:
        return value
    return without(value, ("default", "defaults")) | {"defaults": [value["default"]]}


def _numbers(body: Mapping[str, Any]) -> dict[Any, str]:
    """Return the names by which tabs refer to widgets that have no ID yet: `@1` for the first widget."""
    return {each["id"]: f"@{number}" for number, each in enumerate(body.get("widgets") or [], 1) if "id" in each}


def _tab(value: Any, numbers: Mapping[Any, str]) -> Any:
    """Drop the ID of a tab, and refer to its widgets by their order."""
    if not isinstance(value, dict) or not isinstance(ids := value.get("widget_ids"), list):
        return value
    return without(value, ("id",)) | {"widget_ids": [numbers.get(each, each) for each in ids if _plain(each)]}


def _plain(value: object) -> bool:
    return isinstance(value, int | str)


def widget(value: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the IDs of a widget and of the widgets in it."""
    kept = without(value, ("id",))
    definition = kept.get("definition")
    if isinstance(definition, dict) and isinstance(definition.get("widgets"), list):
        kept["definition"] = definition | {"widgets": [widget(each) for each in definition["widgets"]]}
    return kept
