"""Finds the queries of documents that have had no data, and the nearest metric or tag that has."""

from __future__ import annotations

import re
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import cache
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from sightline_core.errors import SightlineError
from sightline_core.progress import Progress
from sightline_core.suggestions import did_you_mean, suggestion
from sightline_datadog.document_fields import monitor_query
from sightline_datadog.documents import Document, Kind
from sightline_datadog.query import canonical, parse_metric_query, tree
from sightline_datadog.sync.responses import extract
from sightline_project.doctor.verdicts import Verdict

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Sequence

    from sightline_datadog.transport_protocol import Transport

MAX_QUERIES = 500
"""The hourly limit of queries is shared by the whole organisation."""
_MIN_TAG_WINDOW_S = 4 * 3600
_MAX_NAMES = 5
_FAILED = tree.Term("outcome:bad")

_FIELDS = ("query", "q", "numerator", "denominator")
_METRIC_QUERY = re.compile(r"[\w.]\{")
_ANY = tree.Term("*")


class DataCheck:
    """Asks for the data between two Unix seconds; no request is sent twice."""

    def __init__(self, transport: Transport, start: int, end: int) -> None:
        self._transport, self._start, self._end = transport, start, end
        self._has_data = cache(self._query)
        self._metrics = cache(self._list_metrics)
        self._tags = cache(self._list_tags)

    def run(self, documents: Iterable[Document], tell: Callable[[str], None]) -> Iterator[Verdict]:
        """Yield a verdict for each query without data and each source that is not checked, and one for the others.

        Raises:
            SightlineError: Datadog did not answer, or the key may not query.
        """
        users: dict[tree.MetricQuery | str, dict[str, Document]] = {}
        for document in documents:
            for query in _list_queries(document):
                users.setdefault(query, {})[document.name] = document
        queries = [query for query in users if not isinstance(query, str)]
        progress, passed = Progress("querying", tell), 0
        progress.expect(min(len(queries), MAX_QUERIES))
        for query in queries[:MAX_QUERIES]:
            if verdict := self._check(query):
                yield replace(verdict, where=_join([f"{name} ({user.span})" for name, user in users[query].items()]))
            passed += verdict is None
            progress.step()
        tell("")
        if passed:
            yield Verdict("ok", "data", f"{passed} of {len(queries)} metric queries have data")
        if len(queries) > MAX_QUERIES:
            yield Verdict("unknown", "data", f"only {MAX_QUERIES} of {len(queries)} queries were sent", "use --env")
        for source, named in users.items():
            if isinstance(source, str):
                yield Verdict("unknown", "data", f"{source}: only metrics are queried", where=_join(list(named)))

    def _check(self, query: tree.MetricQuery) -> Verdict | None:
        text, whole = canonical(query), replace(query, by=())
        has_data = self._has_data(whole)
        if isinstance(has_data, str):
            return Verdict("failed", "data", f"{text} is refused: {has_data}")
        if has_data:
            keys = {tag.partition(":")[0] for tag in self._tags(query.metric)} if query.by else set()
            for key in query.by if keys else ():
                if key.lower() not in keys:
                    fix = suggestion(key, keys, f"it has {_join(sorted(keys))}")
                    return Verdict("failed", "data", f"{text}: the metric has no tag `{key}`", fix)
            return None
        if traffic := _find_traffic(whole):
            whole = traffic
            if self._has_data(whole) is True:
                return Verdict("ok", "data", f"{text} has no data, because no request has failed")
        return Verdict("failed", "data", f"no data for {text}", self._explain(whole))

    def _explain(self, query: tree.MetricQuery) -> str:
        wanted = [tag.lower() for tag in _list_filter_tags(query.where)]
        service = next((tag for tag in wanted if tag.startswith("service:")), "")
        if service and query.metric.startswith("trace.") and query.metric not in (own := self._metrics(service)):
            operations = [name[6:-5] for name in own if name.startswith("trace.") and name.endswith(".hits")]
            if operations:
                operations.sort(key=lambda name: not name.endswith(".request"))
                return f"{service} has the operations {_join(operations)}"
        tags = self._tags(query.metric)
        if not tags:
            if not (names := self._metrics("")) or query.metric in names:
                return "no names to compare it with: nothing is sent, or the key lacks metrics_read"
            near_name = did_you_mean(query.metric, names)
            return "the metric was not sent in this time" + (f"; the nearest is `{near_name}`" if near_name else "")
        for tag in wanted:
            if not any(fnmatchcase(known, tag) for known in tags):
                key = tag.partition(":")[0]
                near = [known for known in tags if known.startswith(f"{key}:")] or tags
                return f"the metric has no tag `{tag}`; " + suggestion(tag, near, f"it has {_join(near)}")
        return "the metric has each of these tags, but no series matches the whole filter"

    def _query(self, query: tree.MetricQuery) -> bool | str:
        """Return whether there is a point, or why the query is refused."""

        def read(body: Any) -> bool | str:
            if body.get("status") == "error":
                return str(body.get("error"))
            return any(value is not None for series in body["series"] or () for _, value in series["pointlist"])

        parameters = [("from", str(self._start)), ("to", str(self._end)), ("query", canonical(query))]
        answer = self._transport.request("GET", "/api/v1/query", query=parameters)
        if answer.status == 403:
            raise SightlineError("no query was checked", why="the permission timeseries_query is missing")
        return answer.errors if answer.status == 400 else extract(answer, read, "query metrics")

    def _list_metrics(self, tag: str) -> list[str]:
        parameters = [("from", str(self._start)), *([("tag_filter", tag)] if tag else [])]
        return self._list("/api/v1/metrics", parameters, lambda body: body["metrics"])

    def _list_tags(self, metric: str) -> list[str]:
        window = [("window[seconds]", str(max(self._end - self._start, _MIN_TAG_WINDOW_S)))]
        path = f"/api/v2/metrics/{quote(metric, safe='')}/all-tags"
        return self._list(path, window, lambda body: body["data"]["attributes"]["tags"])

    def _list(self, path: str, parameters: Sequence[tuple[str, str]], read: Callable[[Any], Any]) -> list[str]:
        answer = self._transport.request("GET", path, query=parameters)
        return sorted(extract(answer, read, "list names") or ()) if answer.ok else []


def _find_traffic(query: tree.MetricQuery) -> tree.MetricQuery | None:
    """For a query of failed requests, of APM or Sightline's telemetry, return one that has data without failures."""
    if query.metric.startswith("trace.") and query.metric.endswith(".errors"):
        return replace(query, metric=query.metric.removesuffix("errors") + "hits")
    if query.metric == "http.server.requests" and _FAILED in query.where.parts:
        # Other libraries have a metric of this name, whose outcome is never `bad`.
        parts = tuple(tree.Term("outcome:good") if part == _FAILED else part for part in query.where.parts)
        return replace(query, where=replace(query.where, parts=parts))
    return None


def _join(names: Sequence[str]) -> str:
    return ", ".join(names[:_MAX_NAMES]) + (f" and {len(names) - _MAX_NAMES} more" if names[_MAX_NAMES:] else "")


def _list_queries(document: Document) -> Iterator[tree.MetricQuery | str]:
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


def _list_filter_tags(node: tree.Filter) -> Iterator[str]:
    """Yield the tags that a filter asks for, without those that it excludes."""
    match node:
        case tree.Term(negated=False) if node != _ANY:
            yield node.text
        case tree.Membership(negated=False):
            yield from (f"{node.key}:{value}" for value in node.values)
        case tree.All() | tree.Any():
            for part in node.parts:
                yield from _list_filter_tags(part)


def _simplify(query: tree.MetricQuery) -> tree.MetricQuery:
    """Drop the functions, which may fill gaps, and the template variables, which a viewer chooses."""
    parts = tuple(part for part in query.where.parts if "$" not in repr(part))
    where = replace(query.where, parts=parts or (_ANY,), words=query.where.words[: max(len(parts) - 1, 0)])
    return tree.MetricQuery(query.aggregator, query.metric, where, tuple(tag for tag in query.by if "$" not in tag))
