"""The metric queries of a document, and what the names of metrics and tags say about one that has no data."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from typing import Any

from sightline_core.quantities import join_names
from sightline_core.suggestions import suggestion
from sightline_datadog.document_fields import monitor_query
from sightline_datadog.documents import Document, Kind
from sightline_datadog.query import parse_metric_query, tree
from sightline_datadog.query.filter_tags import list_selected_tags
from sightline_datadog.query.filters import join_filters, split_filter

_FAILED = tree.Term("outcome:bad")
_OPPOSITES = {"outcome:good": "outcome:bad", "outcome:passed": "outcome:failed"}
"""Suggesting one for the other would turn an SLO upside down."""
JOURNEY_TROUBLES = frozenset(f"sightline.journey.{name}" for name in ("flaky", "queued", "skipped", "unanswered"))
"""A runner only sends these if a run was retried, late or without an answer."""

_FIELDS = ("query", "q", "numerator", "denominator")
_METRIC_QUERY = re.compile(r"[\w.]\{")
_ANY = tree.Term("*")


def list_metric_queries(documents: Iterable[Document]) -> list[tree.MetricQuery]:
    """Return the plain metric queries of documents."""
    return [query for document in documents for query in list_queries(document) if not isinstance(query, str)]


def list_queries(document: Document) -> Iterator[tree.MetricQuery | str]:
    """Yield the series that each metric query reads, as a plain query; for any other query, its data source."""
    if document.kind is Kind.MONITOR:
        alert = monitor_query(document)
        if isinstance(alert, tree.MetricAlert):
            yield from map(simplify, tree.queries(alert.expression))
        elif document.body.get("type") not in {"slo alert", "composite"}:
            yield str(document.body.get("type"))
        return
    if document.kind not in {Kind.SLO, Kind.DASHBOARD, Kind.POWERPACK}:
        return
    for _, mapping in document.contents.mappings:
        yield from list_mapping_queries(mapping)


def list_mapping_queries(mapping: Mapping[str, Any]) -> Iterator[tree.MetricQuery | str]:
    """Yield the queries in the fields of one mapping of a document, like `list_queries`."""
    if (source := mapping.get("data_source", "metrics")) != "metrics":
        yield str(source)
        return
    yield from (name for name in mapping if name.endswith("_query"))
    for text in (mapping.get(name) for name in _FIELDS):
        if isinstance(text, str) and _METRIC_QUERY.search(text):
            expression, _ = parse_metric_query(text)
            yield from map(simplify, tree.queries(expression)) if expression else ["unparsed query"]


def simplify(query: tree.MetricQuery) -> tree.MetricQuery:
    """Drop the functions, which may fill gaps, and the template variables, which a viewer chooses."""
    where = _drop_variables(query.where) or tree.All((_ANY,))
    aggregator = "count" if query.aggregator == "histogram" else query.aggregator  # only a heat map can ask for that
    return tree.MetricQuery(aggregator, query.metric, where, tuple(tag for tag in query.by if "$" not in tag))


def _drop_variables(where: tree.All) -> tree.All | None:
    inner = (_drop_variables(part) if isinstance(part, tree.All) else part for part in where.parts)
    parts = tuple(part for part in inner if part and "$" not in repr(part))
    return replace(where, parts=parts, words=where.words[: len(parts) - 1]) if parts else None


def explain_operation(query: tree.MetricQuery, list_metrics: Callable[[str], Sequence[str]]) -> str:
    """If a trace metric's service has only other operations, name them. `list_metrics` returns those with a tag."""
    service = next((tag for tag in map(str.lower, list_selected_tags(query.where)) if tag.startswith("service:")), "")
    if not service or not query.metric.startswith("trace.") or query.metric in (own := list_metrics(service)):
        return ""
    operations = [name[6:-5] for name in own if name.startswith("trace.") and name.endswith(".hits")]
    operations.sort(key=lambda name: not name.endswith(".request"))
    return f"{service} has the operations {join_names(operations)}" if operations else ""


def explain_groups(query: tree.MetricQuery, tags: Sequence[str]) -> tuple[str, str] | None:
    """Return the first key that a query groups by and that its metric's tags lack, and the fix."""
    keys = sorted({tag.partition(":")[0] for tag in tags})
    for key in query.by:
        if key != "*" and key.lower() not in keys:
            return key, suggestion(key, keys, f"it has {join_names(keys)}")
    return None


def explain_tags(query: tree.MetricQuery, tags: Sequence[str]) -> str:
    """Say why the filter of a query matches no series of its metric, which has these tags."""
    for tag in map(str.lower, list_selected_tags(query.where)):
        if not any(fnmatchcase(known, tag) for known in tags):
            key = tag.partition(":")[0]
            near = [known for known in tags if known.startswith(f"{key}:")] or tags
            listed = f"it has {join_names(near)}"
            if _OPPOSITES.get(tag) in near:
                return f"the metric has no tag `{tag}`, only `{_OPPOSITES[tag]}`: nothing has succeeded in this time"
            fix = suggestion(tag, near, listed)
            if key == "resource_name" and len(near) > 1 and fix != listed:
                fix += f" That may be another route: {listed}"
            return f"the metric has no tag `{tag}`; {fix}"
    return "the metric has each of these tags, but no series matches the whole filter"


def find_traffic(query: tree.MetricQuery) -> tree.MetricQuery | None:
    """For a query of failed requests or troubled journeys, return one that has data while all is well."""
    if query.metric in JOURNEY_TROUBLES:
        parts = [part for part in split_filter(query.where) if not _names_trouble(part)]
        return replace(query, metric="sightline.journey.runs", where=join_filters(parts))
    if query.metric.startswith("trace.") and query.metric.endswith(".errors"):
        return replace(query, metric=query.metric.removesuffix("errors") + "hits")
    if query.metric == "http.server.requests" and _FAILED in query.where.parts:
        # Other libraries have a metric of this name, whose outcome is never `bad`.
        good = tuple(tree.Term("outcome:good") if part == _FAILED else part for part in query.where.parts)
        return replace(query, where=replace(query.where, parts=good))
    return None


def _names_trouble(part: tree.Filter) -> bool:
    """Whether a part of a filter is on a tag that the counter of runs lacks."""
    return isinstance(part, tree.Term) and part.key in {"state", "cause"}
