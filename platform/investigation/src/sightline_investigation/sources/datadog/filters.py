"""Reads the values of a tag from the queries of monitors and SLOs."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING

from sightline_datadog.naming import normalize_tag_value
from sightline_datadog.query import alerts, guessed_type, parse_metric_query, read_monitor_query, tree
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator


def list_queries(body: object, key: str = "") -> Iterator[str]:
    """Yield the queries of a monitor or SLO, wherever its type has them."""
    if isinstance(body, dict | list):
        for name, value in body.items() if isinstance(body, dict) else enumerate(body):
            yield from list_queries(value, str(name))
    elif isinstance(body, str) and key in {"query", "numerator", "denominator"}:
        yield body


def find_values(key: str, group: Iterable[str], queries: Iterable[str], tags: Iterable[str]) -> tuple[str, ...]:
    """Return the values of a tag in the group, else those that the queries select, else those in the tags."""
    selected = (tag for query in queries for where in _parse_filters(query) for tag in _list_selected(where))
    for source in (group, selected, tags):
        values = {tag.partition(":")[2].strip('"') for tag in source if tag.startswith(f"{key}:") and "*" not in tag}
        if values := values - {"N/A", ""}:
            return tuple(sorted(map(normalize_tag_value, values)))
    return ()


def _parse_filters(text: str) -> list[tree.Filter]:
    kind = guessed_type(text)
    query = read_monitor_query(kind, text)[0] if kind is not None else None
    if isinstance(query, alerts.SearchAlert):
        return [query.where]
    if isinstance(query, alerts.ServiceCheck):
        return [tree.Term(tag.strip("\"'")) for call in query.calls if call.name == "over" for tag in call.arguments]
    expression = query.expression if isinstance(query, tree.MetricAlert) else parse_metric_query(text)[0]
    if expression is not None:
        return [metric.where for metric in tree.queries(expression)]
    with suppress(QuerySyntaxError):
        return [parse_search(Scanner(text))]
    return []


def _list_selected(where: tree.Filter) -> Iterator[str]:
    match where:
        case tree.Term(text=text, negated=False):
            yield text
        case tree.Membership(key=key, values=values, negated=False):
            yield from (f"{key}:{value}" for value in values)
        case tree.All(parts=parts) | tree.Any(parts=parts):
            yield from (tag for part in parts for tag in _list_selected(part))
        case _:
            return
