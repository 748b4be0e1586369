"""Lists the monitors, SLOs and widgets of a project with the queries that they depend on."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from sightline_audit.health.queries import list_mapping_queries, simplify
from sightline_core.diagnostics import Span
from sightline_core.lookup_indexes import group_by
from sightline_core.typed_values import pick
from sightline_datadog.document_fields import monitor_query, options, widgets
from sightline_datadog.documents import Document, Kind, list_contents
from sightline_datadog.evaluate.composite import monitors_of
from sightline_datadog.external_documents import ExternalDocument
from sightline_datadog.query import alert_nodes, tree
from sightline_datadog.query.printer import search_text
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search
from sightline_datadog.references import references

_SOURCES = {
    **dict.fromkeys(("logs", "log_query", "log_stream", "logs_stream", "logs_pattern_stream"), "logs"),
    **dict.fromkeys(("spans", "apm_query", "trace_stream", "trace-analytics"), "spans"),
    **dict.fromkeys(("events", "event_query", "event_stream", "event_timeline"), "events"),
}
"""What a monitor, a data source, an old field or a type of widget searches."""
_WITHOUT_TELEMETRY = frozenset({"group", "note", "free_text", "image", "iframe", "manage_status", "slo_list"})
_COUNTING = (None, "count", "cardinality")
_TEMPLATE_VARIABLE = re.compile(r"\$[A-Za-z_]")


@dataclass(frozen=True, slots=True)
class Search:
    """A search of `logs`, `spans` or `events`, and the facets that it groups by or measures; some are `numbers`."""

    source: str
    where: tree.All
    by: tuple[str, ...]
    numbers: tuple[str, ...] = ()

    def __str__(self) -> str:
        """Return it for the report."""
        facets = f" with {', '.join(self.by)}" if self.by else ""
        return f'{self.source}("{search_text(self.where)}"){facets}'


@dataclass(frozen=True, slots=True)
class _Reference:
    """`${slo:key}`, `${monitor:key}`, or an ID."""

    text: str


Query = tree.MetricQuery | Search | alert_nodes.ServiceCheck | str
"""A text is the reason why something is not checked."""


class Use(NamedTuple):
    """A query of an object. `keys` lead to it. It `is_only_shown` if it is a widget's own, and so feeds no alert."""

    user: str
    keys: list[str]
    query: Query
    is_only_shown: bool
    is_widget: bool


def list_uses(documents: Sequence[Document]) -> Iterator[Use]:
    """Yield each query of each object, which is named with its place."""
    by_address = group_by(documents, lambda document: document.address)

    def follow(query: Query | _Reference, keys: list[str], seen: frozenset[str]) -> Iterator[tuple[list[str], Query]]:
        if not isinstance(query, _Reference):
            yield keys, query
            return
        targets = [target for address in references(query.text) for target in by_address.get(address, ())]
        if not targets or query.text in seen:
            yield keys, f"`{query.text}` is not in the project" if not targets else "the references form a circle"
            return
        for target in targets:
            for inner in _list_own(target):
                yield from follow(inner, [*keys, *_list_keys(target)], seen | {query.text})

    for document in documents:
        for name, span, keys, queries in _list_objects(document):
            for query in dict.fromkeys(queries):
                is_widget = document.kind in {Kind.DASHBOARD, Kind.POWERPACK}
                is_only_shown = is_widget and not isinstance(query, _Reference)
                for path, found in follow(query, keys, frozenset()):
                    yield Use(f"{name} ({span})" if span else name, path, found, is_only_shown, is_widget)


def _list_keys(document: Document) -> list[str]:
    return [document.resource if isinstance(document, ExternalDocument) else document.key]


def _list_objects(document: Document) -> Iterator[tuple[str, Span | None, list[str], list[Query | _Reference]]]:
    keys = _list_keys(document)
    if document.kind in {Kind.MONITOR, Kind.SLO, Kind.SYNTHETICS} or _find_gaps(document):
        yield document.name, document.place(("query",)) or document.span, keys, _list_own(document)
        return
    for number, (path, widget) in enumerate(widgets(document), start=1):
        definition = widget.get("definition") or {}
        if definition.get("type") not in _WITHOUT_TELEMETRY:
            title = definition.get("title") or number
            name = f'{document.name}, widget "{title}"'
            queries = list(_list_inside(_remove_markers(definition))) or [
                f"no known query in a `{definition.get('type')}` widget"
            ]
            yield name, document.place(path), [*keys, f"{keys[0]}/{title}"], queries


def _remove_markers(definition: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return a chart without the events that are drawn over it, such as deployments, which no test sends."""
    kept = {name: value for name, value in definition.items() if name != "events"}
    if isinstance(kept.get("requests"), list):
        kept["requests"] = [request for request in kept["requests"] if pick(request, "display_type") != "overlay"]
    return kept


def _find_gaps(document: Document) -> str:
    has_queries = document.kind in {Kind.MONITOR, Kind.SLO, Kind.DASHBOARD, Kind.POWERPACK}
    return document.lacks if has_queries and isinstance(document, ExternalDocument) else ""


def _list_own(document: Document) -> list[Query | _Reference]:
    """Return the queries of a monitor or SLO; at least one."""
    if gaps := _find_gaps(document):
        return [f"the plan or state does not show {gaps}"]
    if document.kind is Kind.SYNTHETICS:
        return ["Datadog runs synthetics tests"]
    found = _list_monitor(document) if document.kind is Kind.MONITOR else _list_inside(document.body)
    return list(found) or ["no query was found"]


def _list_monitor(document: Document) -> Iterator[Query | _Reference]:
    match alert := monitor_query(document):
        case tree.MetricAlert():
            yield from map(simplify, tree.queries(alert.expression))
        case tree.BurnRate() | tree.ErrorBudget():
            yield _Reference(alert.slo_id)
        case alert_nodes.Composite():
            yield from map(_Reference, monitors_of(alert.condition))
        case alert_nodes.ServiceCheck():
            yield alert
        case alert_nodes.FormulaAlert():
            yield from _list_inside(options(document).get("variables"))
        case alert_nodes.SearchAlert() if alert.source in _SOURCES:
            method, *measure = tree.call_arguments(alert.calls, "rollup") or ["count"]
            facets = (*tree.call_tags(alert.calls, "by"), *(measure if method != "count" else ()))
            numbers = () if method in _COUNTING else tuple(measure)
            yield Search(_SOURCES[alert.source], _as_parts(alert.where), tuple(filter(None, facets)), numbers)
        case None:
            yield "the query does not parse"
        case _:
            yield f"the local backend has no data for a `{document.body.get('type')}`"


def _list_inside(value: Any) -> Iterator[Query | _Reference]:
    """Yield the queries of an SLO, a widget or the variables of a formula."""
    for path, mapping in list_contents(value).mappings:
        ids = [*map(mapping.get, ("slo_id", "alert_id", "powerpack_id")), *(mapping.get("monitor_ids") or ())]
        yield from (_Reference(str(identity)) for identity in ids if identity)
        field = path[-1] if path else ""
        source = str(mapping.get("data_source") or (field if field in _SOURCES else mapping.get("type")))
        if source in _SOURCES:
            yield _read_search(_SOURCES[source], mapping)
        elif source != "slo" and field != "search":
            for query in list_mapping_queries(mapping):
                if not isinstance(query, str):
                    yield query
                elif query not in _SOURCES:
                    yield f"not supported: {query}"


def _read_search(source: str, mapping: Mapping[str, Any]) -> Query:
    text = (mapping.get("search") or mapping).get("query") or mapping.get("query_string") or ""
    try:
        where = parse_search(Scanner(str(text)))
    except QuerySyntaxError:
        return "the search does not parse"
    # A viewer chooses the values of template variables.
    parts = tuple(part for part in _as_parts(where).parts if not _TEMPLATE_VARIABLE.search(search_text(part)))
    facets: list[str] = []
    numbers: list[str] = []
    for _, part in list_contents([mapping.get(name) for name in ("group_by", "compute", "multi_compute")]).mappings:
        if part.get("aggregation") != "count":
            facets += filter(None, (part.get("facet"), part.get("metric"), *part.get("fields", ())))
        if part.get("aggregation") not in _COUNTING:
            numbers += filter(None, [part.get("metric") or part.get("facet")])
    fixed = tuple(facet for facet in dict.fromkeys(facets) if "$" not in facet)
    return Search(source, tree.All(parts, ("",) * (len(parts) - 1)), fixed, tuple(numbers))


def _as_parts(where: tree.Filter) -> tree.All:
    return where if isinstance(where, tree.All) else tree.All((where,))
