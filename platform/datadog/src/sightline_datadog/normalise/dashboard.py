"""Normalises dashboards, and powerpacks, which are named groups of widgets."""

from collections.abc import Mapping
from typing import Any

from sightline_datadog.normalise.common import sort_texts, without, without_empty

SERVER_FIELDS = (
    "id", "url", "author_handle", "author_name", "author_info", "created_at", "modified_at", "is_read_only",
    "deleted_at", "experience_type",
)  # fmt: skip
"""Fields that only the server sets; it derives `is_read_only` from `restricted_roles`."""

SETS = ("notify_list", "restricted_roles", "tags")
"""Lists that the server returns in any order."""


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the server's fields and the IDs of widgets, which it assigns again if they are not sent."""
    kept = without(body, SERVER_FIELDS)
    kept = without_empty(kept, (*SETS, "template_variables", "template_variable_presets", "description"))
    for name in SETS:
        if name in kept:
            kept[name] = sort_texts(kept[name])
    if isinstance(kept.get("template_variables"), list):
        kept["template_variables"] = [_variable(variable) for variable in kept["template_variables"]]
    if isinstance(kept.get("tabs"), list):
        kept["tabs"] = [_tab(tab, _name_widgets(body)) for tab in kept["tabs"]]
    kept["widgets"] = [_drop_widget_ids(widget) for widget in body.get("widgets") or []]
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


def _name_widgets(body: Mapping[str, Any]) -> dict[Any, str]:
    """Return the names by which tabs refer to widgets that have no ID yet: `@1` for the first widget."""
    return {widget["id"]: f"@{number}" for number, widget in enumerate(body.get("widgets") or [], 1) if "id" in widget}


def _tab(value: Any, numbers: Mapping[Any, str]) -> Any:
    """Drop the ID of a tab, and refer to its widgets by their order."""
    if not isinstance(value, dict) or not isinstance(ids := value.get("widget_ids"), list):
        return value
    return without(value, ("id",)) | {
        "widget_ids": [numbers.get(key, key) for key in ids if isinstance(key, int | str)]
    }


def _drop_widget_ids(value: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the IDs of a widget and of the widgets in it."""
    kept = without(value, ("id",))
    definition = kept.get("definition")
    if isinstance(definition, dict) and isinstance(definition.get("widgets"), list):
        kept["definition"] = definition | {"widgets": [_drop_widget_ids(widget) for widget in definition["widgets"]]}
    return kept


def normalise_powerpack(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the IDs of the powerpack and of its widgets. The order of tags is kept."""
    kept = without_empty(without(body, ("id",)), ("description", "tags", "template_variables"))
    if isinstance(kept.get("group_widget"), dict):
        kept["group_widget"] = _drop_widget_ids(kept["group_widget"])
    return kept


def reconcile_powerpack(before: dict[str, Any], after: dict[str, Any]) -> None:
    """Ignore the layout that the server chose, where the document has none."""
    there, wanted = before.get("group_widget"), after.get("group_widget")
    if isinstance(there, dict) and isinstance(wanted, dict) and "layout" not in wanted:
        there.pop("layout", None)
