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
from sightline_core.quantities import join_names
from sightline_core.suggestions import did_you_mean, suggestion
from sightline_datadog.document_fields import monitor_query
from sightline_datadog.documents import Document, Kind
from sightline_datadog.query import canonical, parse_metric_query, tree
from sightline_datadog.query.filter_tags import list_selected_tags
from sightline_datadog.query.filters import join_filters, split_filter
from sightline_datadog.series import Data, Failed, read_separately, split_batches
from sightline_datadog.sync.responses import extract
from sightline_project.doctor.verdicts import Verdict

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

    from sightline_datadog.transport_protocol import Transport
    from sightline_project.doctor.findings import Finding

MAX_EXPLAINED = 25
"""Each explanation may list metrics or tags, and the hourly limit for that is shared by the whole organisation."""
_MIN_TAG_WINDOW_S = 4 * 3600
_FAILED = tree.Term("outcome:bad")
_OPPOSITES = {"outcome:good": "outcome:bad", "outcome:passed": "outcome:failed"}
"""Suggesting one for the other would turn an SLO upside down."""
_JOURNEY_TROUBLES = frozenset(f"sightline.journey.{name}" for name in ("flaky", "queued", "skipped", "unanswered"))
"""A runner only sends these if a run was retried, late or without an answer."""

_FIELDS = ("query", "q", "numerator", "denominator")
_METRIC_QUERY = re.compile(r"[\w.]\{")
_ANY = tree.Term("*")


class DataCheck:
    """Asks for the data between two Unix seconds; no request is sent twice.

    `look_back` returns what the longer history of empty queries shows; None for one whose silence is normal.
    """

    def __init__(
        self,
        transport: Transport,
        start: int,
        end: int,
        look_back: Callable[[list[tree.MetricQuery]], Mapping[tree.MetricQuery, Finding | None]] = lambda _empty: {},
    ) -> None:
        self._look_back = look_back
        self._histories: Mapping[tree.MetricQuery, Finding | None] = {}
        self._transport, self._start, self._end = transport, start, end
        self._results: dict[str, bool | str] = {}
        """Whether a query has a point, or why it is refused."""
        self._explained = 0
        self._limited = False
        self._metrics = cache(self._list_metrics)
        self._tags = cache(self._list_tags)

    def run(self, documents: Iterable[Document], tell: Callable[[str], None]) -> Iterator[Verdict]:
        """Yield a verdict for each query without data and each source that is not checked, and one for the others.

        If Datadog stops answering queries, the last verdict says how many were not checked.
        """
        users: dict[tree.MetricQuery | str, dict[str, Document]] = {}
        for document in documents:
            for query in list_queries(document):
                users.setdefault(query, {})[document.name] = document
        queries = [query for query in users if not isinstance(query, str)]
        failure = None
        try:
            self._ask(queries, tell)
            empty = [query for query in queries if self._results[_as_text(query)] is False]
            self._ask(filter(None, map(find_traffic, empty)), tell)
            unexplained = [query for query in empty if self._results[_as_text(find_traffic(query) or query)] is False]
            self._histories = self._look_back(unexplained[:MAX_EXPLAINED])
        except SightlineError as error:
            failure = Verdict.of("data", error)
        tell("")
        checked = list(filter(self._is_answered, queries))
        passed = 0
        for query in checked:
            if verdict := self._check(query):
                places = [f"{name} ({user.span})" for name, user in users[query].items()]
                yield replace(verdict, where=join_names(places))
            passed += verdict is None
        if passed:
            yield Verdict("ok", "data", f"{passed} of {len(queries)} metric queries have data")
        for source, named in users.items():
            if isinstance(source, str) and source != "log alert":  # `check_logs` has these
                yield Verdict("unknown", "data", f"{source}: only metrics are queried", where=join_names(list(named)))
        if failure:
            message = f"{len(queries) - len(checked)} of {len(queries)} queries were not checked: {failure.message}"
            yield replace(failure, message=message)

    def _is_answered(self, query: tree.MetricQuery) -> bool:
        traffic = find_traffic(query) if self._results.get(_as_text(query)) is False else None
        return _as_text(traffic or query) in self._results

    def _check(self, query: tree.MetricQuery) -> Verdict | None:
        text = canonical(query)
        has_data = self._results[_as_text(query)]
        if isinstance(has_data, str):
            return Verdict("failed", "data", f"{text} is refused: {has_data}")
        if has_data:
            tags = self._tags(query.metric) if query.by else []
            if query.by and not tags:
                return Verdict("unknown", "data", f"{text} has data, but the tags to group by cannot be listed")
            if missing := explain_groups(query, tags):
                return Verdict("failed", "data", f"{text}: the metric has no tag `{missing[0]}`", missing[1])
            return None
        return self._check_empty(query, text)

    def _check_empty(self, query: tree.MetricQuery, text: str) -> Verdict:
        traffic = find_traffic(query)
        if traffic and self._results[_as_text(traffic)] is True:
            why = (
                "the runs that arrive had no such trouble"
                if query.metric in _JOURNEY_TROUBLES
                else "no request has failed"
            )
            return Verdict("ok", "data", f"{text} has no data, because {why}")
        finding = self._histories.get(query)
        if query in self._histories and finding is None:
            return Verdict("warning", "data", f"no data for {text}, but it is rare or only counts failures")
        self._explained += 1
        if finding and finding.health.is_fault:
            return Verdict("failed", "data", f"no data for {text}", f"{finding.evidence}; {finding.fix}")
        fix = self._explain(traffic or query) if self._explained <= MAX_EXPLAINED else ""
        return Verdict("failed", "data", f"no data for {text}", fix)

    def _explain(self, query: tree.MetricQuery) -> str:
        if operations := explain_operation(query, self._metrics):
            return operations
        tags = self._tags(query.metric)
        if self._limited:
            return "no names to compare it with: the rate limit is reached"
        if not tags:
            if not (names := self._metrics("")) or query.metric in names:
                return "no names to compare it with: nothing is sent, or the key lacks metrics_read"
            near_name = did_you_mean(query.metric, names)
            return "the metric was not sent in this time" + (f"; the nearest is `{near_name}`" if near_name else "")
        return explain_tags(query, tags)

    def _ask(self, queries: Iterable[tree.MetricQuery], tell: Callable[[str], None]) -> None:
        texts = [text for text in dict.fromkeys(map(_as_text, queries)) if text not in self._results]
        progress = Progress("querying", tell)
        batches = list(split_batches([text] for text in texts))
        progress.expect(len(batches))
        for batch in batches:
            self._query(batch)
            progress.step()

    def _query(self, texts: Sequence[str]) -> None:
        for text, result in zip(texts, read_separately(self._transport, texts, self._start, self._end), strict=True):
            if not isinstance(result, Failed):
                self._results[text] = isinstance(result, Data)
            elif result.answer.status == 403:
                raise SightlineError("the permission timeseries_query is missing")
            elif not result.refused:
                raise result.as_error("query metrics")
            else:
                self._results[text] = result.reason

    def _list_metrics(self, tag: str) -> list[str]:
        parameters = [("from", str(self._start)), *([("tag_filter", tag)] if tag else [])]
        return self._list("/api/v1/metrics", parameters, lambda body: body["metrics"])

    def _list_tags(self, metric: str) -> list[str]:
        window = [("window[seconds]", str(max(self._end - self._start, _MIN_TAG_WINDOW_S)))]
        path = f"/api/v2/metrics/{quote(metric, safe='')}/all-tags"
        return self._list(path, window, lambda body: body["data"]["attributes"]["tags"])

    def _list(self, path: str, parameters: Sequence[tuple[str, str]], read: Callable[[Any], Any]) -> list[str]:
        if self._limited:
            return []
        answer = self._transport.request("GET", path, query=parameters)
        self._limited = answer.status == 429
        return sorted(extract(answer, read, "list names") or ()) if answer.ok else []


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
    if query.metric in _JOURNEY_TROUBLES:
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


def _as_text(query: tree.MetricQuery) -> str:
    """Return a query without its groups, so that it has one series at most."""
    return canonical(replace(query, by=()))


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
