"""Reads the parts of a document that several rules need: queries, options, widgets and texts."""

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache
from typing import TYPE_CHECKING, Any

from sightline_datadog.documents import Document, Kind, list_contents
from sightline_datadog.query import Problem, read_monitor_query, tree
from sightline_datadog.query.alert_nodes import AnyMonitorQuery

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path

DocumentIndex = dict[tuple[Kind, str], Document]
"""The documents that are checked together, by kind and key. An object that a backend has stored has the key `#ID`."""

_REFERENCE = re.compile(r"\$\{(\w+):(.+)\}")


def find_referenced(kind: Kind, reference: object, among: DocumentIndex) -> Document | None:
    """Return the document that `${kind:key}` or an ID stands for; None if it is not among them."""
    match = _REFERENCE.fullmatch(str(reference))
    return among.get((kind, match[2] if match and match[1] == kind else f"#{reference}"))


@lru_cache(maxsize=512)
def read_query(monitor_type: str, text: str) -> tuple[AnyMonitorQuery | None, tuple[Problem, ...]]:
    """Parse a monitor's query. Cached, because several rules read the same one."""
    return read_monitor_query(monitor_type, text)


def monitor_query(document: Document) -> AnyMonitorQuery | None:
    """Return the parsed query of a monitor; None if it is invalid, or if the document is not a monitor."""
    if document.kind is not Kind.MONITOR:
        return None
    return read_query(str(document.body.get("type")), str(document.body.get("query") or ""))[0]


def options(document: Document) -> Mapping[str, Any]:
    """Return a monitor's options."""
    return document.body.get("options") or {}


def groups(query: AnyMonitorQuery | None) -> frozenset[str] | None:
    """Return the tags that a monitor's query is grouped by; None if the query does not show them."""
    expression = getattr(query, "expression", None)
    if expression is not None and isinstance(query, tree.MetricAlert):
        return frozenset(tag for leaf in tree.queries(expression) for tag in leaf.by)
    calls: Sequence[tree.Call] = getattr(query, "calls", ())
    if not any(call.name == "by" for call in calls):
        return frozenset() if calls and expression is None else None
    return frozenset(tree.call_tags(calls, "by"))


def widgets(document: Document) -> Iterator[tuple[Path, dict[str, Any]]]:
    """Yield every widget of a dashboard or powerpack with its path; a group comes before its widgets."""
    if document.kind is Kind.POWERPACK and isinstance(group := document.body.get("group_widget"), dict):
        yield from _with_inner(group, ("group_widget",))
    if document.kind is Kind.DASHBOARD:
        for index, widget in enumerate(document.body.get("widgets") or []):
            yield from _with_inner(widget, ("widgets", index))


def _with_inner(widget: Any, path: Path) -> Iterator[tuple[Path, dict[str, Any]]]:
    # A widget of an unknown type may have anything under `widgets`.
    definition = widget.get("definition") or {} if isinstance(widget, dict) else None
    if not isinstance(definition, dict):
        return
    yield path, widget
    inner = definition.get("widgets")
    for index, child in enumerate(inner if isinstance(inner, list) else []):
        yield from _with_inner(child, (*path, "definition", "widgets", index))


def texts(value: Any, path: Path = ()) -> list[tuple[Path, str]]:
    """Return every string in a part of a body with its path; `Document.contents` has those of the whole."""
    return list_contents(value, path).texts
