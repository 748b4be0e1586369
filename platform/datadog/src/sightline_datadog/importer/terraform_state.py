"""Finds the resources in a Terraform state (version 4), and in `terraform show -json` of a plan or a state."""

import json
import re
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from sightline_datadog.importer.resource_model import Resource, list_names

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path

type Entry = Mapping[str, Any]

_COMPUTED = frozenset({
    "id", "url", "tags", "evaluation_delay", "restricted_roles", "enable_samples", "dashboard_lists_removed",
    "timeframe", "target_threshold", "warning_threshold", "thresholds.target_display", "thresholds.warning_display",
    "monitor_id", "display_timezone", "mute_first_recovery_notification", "notify_end_states", "notify_end_types",
    "one_time_schedule.start", "recurring_schedule.timezone", "recurring_schedule.recurrence.start",
    "request_definition.http_version",
})  # fmt: skip
"""Attributes that Datadog fills in: a plan has them as unknown if the configuration does not set them."""
MODULE = re.compile(r'module\.([^.\[]+)(\[(?:\d+|"(?:[^"\\]|\\.)*")\])?')


def find_resources(content: Entry) -> Iterator[tuple[Entry, str, Resource]]:
    """Yield the entry, the module's address and the unconverted resource of every instance."""
    if "modules" in content:
        raise ValueError("states of Terraform 0.11 are not supported")
    if "resource_changes" in content:
        yield from _read_changes(content)
        return
    for name in ("values", "planned_values"):
        yield from _read_module((content.get(name) or {}).get("root_module") or {}, (name, "root_module"))
    for number, shared in enumerate(content.get("resources") or ()):
        for position, instance in enumerate(shared["instances"]):
            entry, module = {**shared, **instance, "index": instance.get("index_key")}, shared.get("module", "")
            path = ("resources", number, "instances", position, "attributes")
            sensitive = [tuple(map(_read_step, steps)) for steps in instance.get("sensitive_attributes") or ()]
            yield entry, module, Resource(_address(entry, module), path, instance["attributes"], sensitive=sensitive)


def _read_step(step: Entry) -> str | int:
    value = step["value"]["value"] if step["type"] == "index" else step["value"]
    return value if isinstance(value, int | str) else 0


def _read_module(module: Entry, path: Path) -> Iterator[tuple[Entry, str, Resource]]:
    name = module.get("address", "")
    for number, entry in enumerate(module.get("resources") or ()):
        where, sensitive = (*path, "resources", number, "values"), list(_find_marked(entry.get("sensitive_values")))
        yield entry, name, Resource(_address(entry, name), where, entry.get("values") or {}, sensitive=sensitive)
    for number, child in enumerate(module.get("child_modules") or ()):
        yield from _read_module(child, (*path, "child_modules", number))


def _read_changes(plan: Entry) -> Iterator[tuple[Entry, str, Resource]]:
    configured = dict(_find_expressions((plan.get("configuration") or {}).get("root_module") or {}, ()))
    for number, entry in enumerate(plan["resource_changes"] or ()):
        module, change = entry.get("module_address", ""), entry["change"]
        address, path = _address(entry, module), ("resource_changes", number, "change", "after")
        if change["actions"] in (["delete"], ["forget"]):
            yield entry, module, Resource(address, path, reason="removed by the plan", harmless=True)
            continue
        written = configured.get((*(call for call, _ in MODULE.findall(module)), entry["type"], entry["name"]), {})
        unknown = [
            marked
            for marked in _find_marked(change.get("after_unknown"))
            if list_names([marked]) not in _COMPUTED or _may_be_unknown(written.get(list_names([marked])))
        ]
        sensitive = list(_find_marked(change.get("after_sensitive")))
        yield entry, module, Resource(address, path, change["after"], unknown=unknown, sensitive=sensitive)


def _may_be_unknown(expression: Entry | None) -> bool:
    """Whether an expression uses a resource. Modules commonly pass on a variable that is null, which means unset."""
    return any(not name.startswith(("var.", "local.", "each.")) for name in (expression or {}).get("references", ()))


def _find_expressions(module: Entry, calls: tuple[str, ...]) -> Iterator[tuple[tuple[str, ...], Entry]]:
    for entry in module.get("resources") or ():
        if entry.get("mode") == "managed":
            yield (*calls, entry["type"], entry["name"]), entry.get("expressions") or {}
    for name, call in (module.get("module_calls") or {}).items():
        yield from _find_expressions(call.get("module") or {}, (*calls, name))


def _find_marked(marks: Any, path: Path = ()) -> Iterator[Path]:
    if marks is True:
        yield path
    elif isinstance(marks, dict | list):
        for step, inner in marks.items() if isinstance(marks, dict) else enumerate(marks):
            yield from _find_marked(inner, (*path, step))


def _address(entry: Entry, module: str) -> str:
    index = "" if entry.get("index") is None else f"[{json.dumps(entry['index'], ensure_ascii=False)}]"
    return f"{module}.{entry['type']}.{entry['name']}{index}".lstrip(".")
