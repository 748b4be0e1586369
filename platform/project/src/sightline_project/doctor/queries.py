"""Finds the queries of documents."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_datadog.documents import Kind
from sightline_datadog.inspection import monitor_query
from sightline_datadog.query import parse_metric_query, tree

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_datadog.documents import Document

_FIELDS = ("query", "q", "numerator", "denominator")
_METRIC_QUERY = re.compile(r"[\w.]\{")
_ANY = tree.Term("*")


def list_queries(document: Document) -> Iterator[tree.MetricQuery | str]:
    """Yield the series that each metric query reads, as a plain query; for any other query, its data source."""
    if document.kind is Kind.MONITOR:
        alert = monitor_query(document)
        if isinstance(alert, tree.MetricAlert):
            yield from map(_simplify, tree.queries(alert.expression))
        elif document.body.get("type") not in {"slo alert", "composite"}:
            yield str(document.body.get("type"))
        return
    if document.kind not in {Kind.SLO, Kind.DASHBOARD, Kind.POWERPACK}:
        return
    for _, mapping in document.contents.mappings:
        if (source := mapping.get("data_source", "metrics")) != "metrics":
            yield str(source)
            continue
        yield from (name for name in mapping if name.endswith("_query"))
        for text in (mapping.get(name) for name in _FIELDS):
            if isinstance(text, str) and _METRIC_QUERY.search(text):
                expression, _ = parse_metric_query(text)
                yield from map(_simplify, tree.queries(expression)) if expression else ["unparsed query"]


def list_tags(node: tree.Filter) -> Iterator[str]:
    """Yield the tags that a filter asks for, without those that it excludes."""
    match node:
        case tree.Term(negated=False) if node != _ANY:
            yield node.text
        case tree.Membership(negated=False):
            yield from (f"{node.key}:{value}" for value in node.values)
        case tree.All() | tree.Any():
            for part in node.parts:
                yield from list_tags(part)


def _simplify(query: tree.MetricQuery) -> tree.MetricQuery:
    """Drop the functions, which may fill gaps, and the template variables, which a viewer chooses."""
    parts = tuple(part for part in query.where.parts if "$" not in repr(part))
    where = replace(query.where, parts=parts or (_ANY,), words=query.where.words[: max(len(parts) - 1, 0)])
    return tree.MetricQuery(query.aggregator, query.metric, where, tuple(tag for tag in query.by if "$" not in tag))
