"""Turns found objects into documents: with keys, without read-only fields, with references instead of IDs."""

from __future__ import annotations

import re
import unicodedata
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from sightline_core.indexes import UniqueNames
from sightline_datadog.checks import find_issues
from sightline_datadog.documents import ID_FIELDS, NATURAL, Document, Kind
from sightline_datadog.importer.known_fields import convert_types, drop_read_only
from sightline_datadog.importer.omissions import find_omitted
from sightline_datadog.importer.references import insert_references
from sightline_datadog.normalise import normalise
from sightline_datadog.normalise.common import without
from sightline_datadog.ownership import TEXT, read_mark, without_mark
from sightline_datadog.schema.findings import to_finding
from sightline_datadog.schema.loader import schema
from sightline_datadog.schema.root_schemas import root
from sightline_datadog.sync.endpoints import ENDPOINTS

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from sightline_datadog.importer.imported_object import ImportedObject

_OURS = ("sightline_key:", "sightline_project:")
_KENNEL_MARK = re.compile(r"\n*-- Managed by [^\n]*, do not modify manually\s*$")
_LOCK = "\N{LOCK}"
_LONGEST = 80


def compose(
    found: Sequence[ImportedObject], warn: Callable[[str], None] = lambda _text: None, *, strict: bool = False
) -> list[Document]:
    """Return one document for each object, with its ID; duplicates, by ID, are dropped.

    Objects with an ownership mark keep their key. The key of others is their name in the source, or their title. `warn`
    is told every field that is left out, by kind. With `strict`, so are objects whose form `check` would refuse.
    """
    unique: dict[tuple[str, str], ImportedObject] = {}
    for number, each in enumerate(found):
        if each.kind is Kind.MONITOR and each.body.get("type") == "synthetics alert":
            warn(f"monitor `{each.body.get('name')}` not imported: its synthetics test creates it")
            continue
        if unique.setdefault((each.kind, each.id or f"#{number}"), each).body != each.body:
            warn(f"{each.kind} {each.id} was found in several versions; only the first is imported")
    keys = {kind: UniqueNames() for kind in Kind}
    # Objects with an ownership mark come first, so that no other object gets their key.
    in_order = sorted(unique.values(), key=lambda one: read_mark(one.kind, one.body) is None)
    keyed = [(imported, keys[imported.kind].claim(_key(imported))) for imported in in_order]
    keyed = [(replace(source, body=convert_types(source.kind, source.body)), key) for source, key in keyed]
    while True:
        addresses = {name: (each.kind, key) for each, key in keyed for name in (each.id, *each.names) if name}
        valid = [(source, key) for source, key in keyed if not strict or _has_valid_form(source, key, addresses, warn)]
        if len(valid) == len(keyed):
            break
        keyed = valid  # references to the others stay IDs
    documents, dropped = [], dict[str, dict[str, None]]()
    for each, key in keyed:
        cleaned = _clean(each.kind, each.body)
        body, unknown = drop_read_only(each.kind, cleaned)
        for why, paths in (("unknown", unknown), ("read-only, derived or default", _find_cleaned(each, cleaned))):
            dropped.setdefault(f"{why} fields of {each.kind.plural}", {}).update(dict.fromkeys(paths))
        documents.append(Document(each.kind, key, insert_references(each.kind, body, addresses), id=each.id))
    for what, fields in dropped.items():
        if fields:
            warn(f"{what} not imported: {', '.join(fields)}")
    return sorted(documents, key=lambda each: (each.kind, each.key))


def _has_valid_form(
    source: ImportedObject, key: str, addresses: dict[str, tuple[Kind, str]], warn: Callable[[str], None]
) -> bool:
    try:
        body = _clean(source.kind, source.body)
    except (AttributeError, TypeError, ValueError):
        body = dict(source.body)  # it has a value of the wrong type, which is reported below
    document = Document(
        source.kind, key, insert_references(source.kind, drop_read_only(source.kind, body)[0], addresses)
    )
    errors = [to_finding(document, issue).message for issue in find_issues(document) if not issue.soft]
    for message in errors:
        warn(f"not imported, because it is invalid: {message}")
    return not errors


def _find_cleaned(source: ImportedObject, cleaned: dict[str, Any]) -> list[str]:
    """Return the fields that `_clean` left out, except for the ID and those that only had ownership marks."""
    body = without(source.body, (*ID_FIELDS, "tags", TEXT.get(source.kind, "")))
    if source.kind is Kind.SLO and isinstance(body.get("thresholds"), list):
        body["thresholds"] = sorted(body["thresholds"], key=lambda threshold: str(threshold.get("timeframe")))
    return find_omitted(body, cleaned)


def _clean(kind: Kind, body: Any) -> dict[str, Any]:
    """Return a body without what the server, this tool or kennel adds."""
    kept = normalise(kind, body)
    if kind is Kind.SLO:
        kept = _clean_slo(kept, body)
    field = TEXT.get(kind)
    if field and isinstance(kept.get(field), str):
        kept[field] = _KENNEL_MARK.sub("", without_mark(kept[field])).rstrip()
        if not kept[field]:
            del kept[field]
    for name in ("name", "title"):
        if str(kept.get(name)).endswith(_LOCK):
            kept[name] = kept[name].removesuffix(_LOCK).rstrip()
    if isinstance(kept.get("tags"), list):
        kept["tags"] = [tag for tag in kept["tags"] if not str(tag).startswith(_OURS)]
        if not kept["tags"]:
            del kept["tags"]
    if isinstance(tabs := kept.get("tabs"), list):
        # Datadog requires their IDs, which differ from one copy to the next.
        kept["tabs"] = [{**old, **new} for old, new in zip(body["tabs"], tabs, strict=True) if isinstance(old, dict)]
    required = schema().walker.shape(root(kind, body), body) or {}
    kept |= {name: body[name] for name in required.get("needs", ()) if name not in kept and body.get(name) is not None}
    if kind is Kind.MONITOR and kept.get("options") == {}:
        del kept["options"]
    return kept


def _clean_slo(normal: dict[str, Any], body: Any) -> dict[str, Any]:
    """Drop a query that Datadog derives from the specification, and keep the primary one of several timeframes."""
    kept = without(normal, ("query",) if normal.get("sli_specification") else ())
    if len(kept.get("thresholds") or ()) > 1:
        kept |= {name: body[name] for name in ("timeframe", "target_threshold", "warning_threshold") if body.get(name)}
    return kept


def slug(text: str) -> str:
    """Return a title as a key: lower-case letters, digits and hyphens."""
    plain = unicodedata.normalize("NFKD", text).encode("ascii", "ignore").decode()
    return re.sub(r"[^a-z0-9]+", "-", plain.lower()).strip("-")[:_LONGEST].strip("-")


def _key(each: ImportedObject) -> str:
    mark = read_mark(each.kind, each.body)
    if mark is not None:
        return mark.key
    if each.kind in NATURAL or not ENDPOINTS[each.kind].named:
        return each.key or slug(each.id) or each.kind
    return each.key or slug(without_mark(ENDPOINTS[each.kind].titled(each.body))) or slug(each.id) or each.kind
