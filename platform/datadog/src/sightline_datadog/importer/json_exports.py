"""Reads exported JSON files (one object, a list, or a response of Datadog's API), and those of kennel.

Kennel's files are `generated/<project>/<id>.json`, and their references are `%{project:id}`.
"""

from collections.abc import Callable, Iterator, Mapping
from pathlib import PurePath
from typing import Any

from sightline_datadog.documents import Kind
from sightline_datadog.importer.documents import ImportedObject, slug
from sightline_datadog.importer.omissions import is_set
from sightline_datadog.sync.endpoints import ENDPOINTS

_ENVELOPES = ("data", "dashboards", "monitors", "tests", "slos", "definition")
_TYPES = {endpoint.type: kind for kind, endpoint in ENDPOINTS.items() if endpoint.type}
_SLOS = frozenset({"metric", "monitor", "time_slice"})

_KENNEL_KINDS = {
    "monitor": Kind.MONITOR,
    "dashboard": Kind.DASHBOARD,
    "slo": Kind.SLO,
    "synthetics/tests": Kind.SYNTHETICS,
}


def read_exported(content: Any, warn: Callable[[str], None] = lambda _text: None) -> Iterator[ImportedObject]:
    """Yield the Datadog objects in the decoded content of a file, and tell `warn` its other parts."""
    skipped: list[str] = []
    yield from _read(content, "", skipped)
    if any(skipped):
        warn(f"not imported, because they are not supported objects: {', '.join(skipped)}")


def _read(content: Any, path: str, skipped: list[str]) -> Iterator[ImportedObject]:
    if isinstance(content, list):
        for index, element in enumerate(content):
            yield from _read(element, f"{path}[{index}]", skipped)
        return
    fields = content if isinstance(content, dict) else {}
    if kind := _detect_kind(fields):
        yield ImportedObject(kind, _flat(kind, fields))
        used = ["id", "type", "attributes"] if ENDPOINTS[kind].type else list(fields)
    else:
        used = [name for name in _ENVELOPES if isinstance(fields.get(name), dict | list)]
        for name in used:
            yield from _read(fields[name], f"{path}.{name}", skipped)
    if used:
        skipped += [f"{path}.{name}" for name, value in fields.items() if name not in used and is_set(value)]
    elif is_set(content):
        skipped.append(path)


def _detect_kind(body: Mapping[str, Any]) -> Kind | None:
    """Detect the kind of a body by fields that only this kind has."""
    by_type = _TYPES.get(str(body.get("type")))
    if by_type is not None and isinstance(body.get("attributes"), dict):
        return by_type
    if "layout_type" in body and isinstance(body.get("widgets"), list) and "title" in body:
        return Kind.DASHBOARD
    if isinstance(body.get("thresholds"), list) and body.get("type") in _SLOS:
        return Kind.SLO
    if "config" in body and ("locations" in body or "public_id" in body) and "type" in body:
        return Kind.SYNTHETICS
    if isinstance(body.get("query"), str) and "type" in body and ("name" in body or "options" in body):
        return Kind.MONITOR
    return None


def _flat(kind: Kind, body: Mapping[str, Any]) -> dict[str, Any]:
    endpoint = ENDPOINTS[kind]
    inner = body.get("attributes") if endpoint.type else None
    flat = {**inner, "id": body.get("id", "")} if isinstance(inner, dict) else dict(body)
    if endpoint.identity in flat:
        flat["id"] = flat[endpoint.identity]
    return flat


def is_kennel(content: Any) -> bool:
    """Whether a file was written by kennel."""
    return isinstance(content, dict) and content.get("api_resource") in _KENNEL_KINDS


def read_kennel(content: dict[str, Any], path: PurePath) -> ImportedObject:
    """Return the object of a file; kennel's ID for it is in the path."""
    body = {name: value for name, value in content.items() if name not in {"api_resource", "klass", "tracking_id"}}
    project, name = path.parent.name, path.name.removesuffix(".json")
    return ImportedObject(
        _KENNEL_KINDS[content["api_resource"]], body, slug(f"{project}-{name}"), (f"{project}:{name}",)
    )
