"""Reads from a dashboard's body what it is about."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from sightline_datadog.checks.dashboards import find_metric_queries
from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.tag_filters import by_key
from sightline_datadog.query import parse_metric_query, tree
from sightline_datadog.query.filter_tags import list_selected_tags
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search


@dataclass(frozen=True, slots=True)
class Subjects:
    """What a dashboard shows. Services and environments may have wildcards; `variables` has their names by tag key."""

    id: str
    title: str
    services: frozenset[str]
    envs: frozenset[str]
    slos: frozenset[str]
    metrics: frozenset[str]
    variables: Mapping[str, str]


def read_subjects(bodies: Iterable[Mapping[str, Any]]) -> list[Subjects]:
    """Return what each dashboard shows, by its tags, queries, variables and widgets."""
    return [_read(Document(Kind.DASHBOARD, body["id"], body)) for body in bodies]


def _read(document: Document) -> Subjects:
    body = document.body
    expressions = (parse_metric_query(text)[0] for _, text in find_metric_queries(document))
    queries = [query for expression in expressions if expression for query in tree.queries(expression)]
    variables = [variable for variable in body.get("template_variables") or () if variable.get("prefix")]
    tags = [*(body.get("tags") or ()), *_list_widget_tags(document)]
    tags += [tag for query in queries for tag in list_selected_tags(query.where)]
    tags += [f"{variable['prefix']}:{value}" for variable in variables for value in _list_choices(variable)]
    values = by_key(tag for tag in tags if "$" not in tag)
    return Subjects(
        body["id"],
        body["title"],
        services=frozenset(values.get("service", ())),
        envs=frozenset(values.get("env", ())),
        slos=frozenset(values.get("slo_id", ())),
        metrics=frozenset(query.metric for query in queries),
        variables={variable["prefix"]: variable["name"] for variable in variables},
    )


def _list_widget_tags(document: Document) -> Iterator[str]:
    """Yield the tags in searches of logs and spans, and as tags the fields by which widgets name their subject."""
    for path, text in document.contents.texts:
        if path[-1] in {"service", "env", "slo_id"}:
            yield f"{path[-1]}:{text}"
        elif path[-1] == "query_string" or path[-2:] == ("search", "query"):
            with suppress(QuerySyntaxError):
                yield from list_selected_tags(parse_search(Scanner(text)))


def _list_choices(variable: Mapping[str, Any]) -> list[str]:
    defaults = variable.get("defaults") or [variable.get("default") or "*"]
    if offered := variable.get("available_values"):
        return [*offered, *(value for value in defaults if value != "*")]
    return defaults
