"""Finds which queries of a project match the data in a store, and the nearest names for the others."""

from collections.abc import Iterator
from dataclasses import asdict, replace
from functools import cache
from itertools import chain
from typing import TYPE_CHECKING, Any

from sightline_audit.health.queries import find_traffic
from sightline_core.errors import SightlineError
from sightline_core.log_status import ERROR_STATUSES
from sightline_core.quantities import join_names
from sightline_core.suggestions import suggestion
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.query import canonical, tree
from sightline_datadog.query.alert_nodes import SearchAlert, ServiceCheck
from sightline_datadog.query.printer import search_text
from sightline_local.search.conditions import SearchError, compile_search
from sightline_local.search.tables import LOGS, SPANS
from sightline_local.store import Store
from sightline_local.store.metric_source import StoreSource
from sightline_local.store.records import SERVICE_CHECK, Records
from sightline_local.store.series import SeriesIndex
from sightline_local.store.service_checks import KEPT_S
from sightline_testing.coverage_results import Result, State
from sightline_testing.server.coverage_metrics import explain_metric
from sightline_testing.server.coverage_queries import Query, Search, list_uses
from sightline_testing.server.searches import explain_search

if TYPE_CHECKING:
    from sightline_testing.server.project import Declared

_ALWAYS = (0, 2**32)
_EVERYTHING = tree.All((tree.Term("*"),))
_TABLES = {"logs": LOGS, "spans": SPANS}
_WITH_VALUES = "SELECT series FROM counts UNION SELECT series FROM gauges UNION SELECT series FROM samples"


def measure(store: Store, declared: Declared) -> list[dict[str, Any]]:
    """Return a `Result` as JSON for each query of each monitor, SLO and widget, in the same order in every process."""
    check = cache(_SentData(store).check)
    results = []
    for user, keys, query, is_only_shown, is_widget in chain.from_iterable(map(list_uses, declared.scopes.values())):
        names = [*keys, query.metric] if isinstance(query, tree.MetricQuery) else keys
        state, closeness, detail = check(query)
        if is_only_shown and state == State.NOT_COVERED and (traffic := _find_successes(query)):
            state, closeness, detail = check(traffic)
        results.append(Result(user, names, _as_text(query), state, closeness, detail, is_widget))
    for skipped in declared.skipped:
        user = f"{skipped.subject} ({skipped.finding.span})"
        results.append(Result(user, [skipped.subject], "", State.NOT_CHECKED, 0, skipped.reason))
    return [asdict(result) for result in results]


class _SentData:
    def __init__(self, store: Store) -> None:
        self._store = store
        # The store's index also has series without values, such as the errors of an operation that never failed.
        sent = {series for (series,) in store.rows(_WITH_VALUES)}
        rows = (row for name in store.index.names() for row in store.index.find(name) if row.id in sent)
        self._index = SeriesIndex((row.id, row.name, row.kind, row.tags, row.interval_s) for row in rows)
        self._metrics = StoreSource(self._index, store.rows)

    def check(self, query: Query) -> tuple[State, int, str]:
        """Return the state, closeness and detail of a `Result`."""
        if isinstance(query, str):
            return State.NOT_CHECKED, 0, query
        try:
            if not self._matches(query):
                return State.NOT_COVERED, sum(map(self._matches, _list_wider(query))), self._explain(query)
            if isinstance(query, ServiceCheck):
                return State.COVERED, 0, ""
            absent = [key for key in _list_excluded_keys(query.where) if not self._matches(_probe_key(query, key))]
        except (NotEvaluatedError, SearchError, SightlineError) as error:
            return State.NOT_CHECKED, 0, str(error)
        warning = f"it excludes by {join_names([f'`{key}`' for key in absent])}, which nothing has" if absent else ""
        return State.COVERED, -len(absent), warning

    def _matches(self, query: tree.MetricQuery | Search | ServiceCheck) -> bool:
        store = self._store
        if isinstance(query, tree.MetricQuery):
            return bool(self._metrics.plan_series(query, *_ALWAYS, interval=1).groups)
        if isinstance(query, ServiceCheck):
            # Checks are read for a day, and those of earlier tests have the time 0.
            by = tree.call_tags(query.calls, "by")
            ends = (KEPT_S, int(store.clock()) + KEPT_S // 2)
            return any(store.checks.statuses(query, by, 1, end) for end in ends)
        numbers = [key for key in query.by if key in query.numbers]
        if query.source not in _TABLES:
            alert = SearchAlert(query.source, query.where, (), ">", 0)
            found = [store.events.list_values(alert, query.by, _ALWAYS, key).values() for key in numbers or [""]]
            return all(any(_is_number(value) for value, _ in chain(*groups)) for groups in found)
        table = _TABLES[query.source]
        during = table.select_during(0, _ALWAYS[1] * 10**9)
        conditions = [
            during,
            compile_search(table, search_text(query.where)),
            *(f"len({table.values(key)}) > 0" for key in query.by),
            *(f"try_cast({table.value(key)} AS DOUBLE) IS NOT NULL" for key in numbers),
        ]
        return bool(store.rows(f"SELECT 1 FROM {table.name} WHERE {' AND '.join(conditions)} LIMIT 1"))  # noqa: S608 - texts are quoted

    def _explain(self, query: tree.MetricQuery | Search | ServiceCheck) -> str:
        if isinstance(query, tree.MetricQuery):
            return explain_metric(self._index, query)
        if isinstance(query, ServiceCheck):
            checks = self._list_values(SERVICE_CHECK, "check")
            if query.check in checks:
                return "the check was sent, but not with these tags"
            return "the check was not sent" + (f"; {near}" if (near := suggestion(query.check, checks, "")) else "")
        if self._matches(replace(query, numbers=())):
            return f"the value of {join_names([f'`{key}`' for key in query.numbers])} is not a number"
        if query.source not in _TABLES:
            titles = self._list_values("event", "event.title")
            return f"no event matches; the titles are {join_names(titles)}" if titles else "no event was sent"
        wanted = tree.All((*query.where.parts, *(tree.Term(f"{key}:*") for key in query.by)))
        return explain_search(self._store.rows, _TABLES[query.source], search_text(wanted), _ALWAYS)

    def _list_values(self, kind: str, key: str) -> list[str]:
        records = Records(self._store.rows).find_candidates(_ALWAYS, kind, _EVERYTHING)
        return sorted({str(record.get(key)) for record in records})


def _find_successes(query: Query) -> Query | None:
    """For a query of failed requests or of error logs, return one that has data without failures."""
    if isinstance(query, tree.MetricQuery):
        return find_traffic(query)
    if not isinstance(query, Search) or query.source not in _TABLES:
        return None
    others = tuple(part for part in query.where.parts if not _selects_errors(part))
    return replace(query, where=tree.All(others, ("",) * (len(others) - 1)) if others else _EVERYTHING)


def _selects_errors(part: tree.Filter) -> bool:
    if isinstance(part, tree.Membership):
        return not part.negated and part.key == "status" and set(part.values) <= set(ERROR_STATUSES)
    return isinstance(part, tree.Term) and not part.negated and part.key == "status" and part.value in ERROR_STATUSES


def _is_number(value: object) -> bool:
    return str(value).removeprefix("-").replace(".", "", 1).isdigit() or isinstance(value, float)


def _as_text(query: Query) -> str:
    if isinstance(query, str):
        return ""
    return str(query) if isinstance(query, Search) else canonical(query)


def _list_wider(query: tree.MetricQuery | Search | ServiceCheck) -> Iterator[tree.MetricQuery | Search | ServiceCheck]:
    """Yield queries that each ask for a part of what a query asks for."""
    if isinstance(query, ServiceCheck):
        yield replace(query, calls=())
        return
    if isinstance(query, tree.MetricQuery):
        query = find_traffic(query) or query
    for where in (_EVERYTHING, query.where, *(tree.All((part,)) for part in query.where.parts)):
        yield replace(query, where=where, by=())


def _list_excluded_keys(where: tree.Filter) -> list[str]:
    """Return the keys of the negated terms. If such a tag is renamed, the filter matches what it was to leave out."""
    negated = [node.part if isinstance(node, tree.Not) else node for node in tree.walk_filter(where) if _negates(node)]
    terms = [term for node in negated for term in tree.walk_filter(node)]
    keys = [
        term.key for term in terms if isinstance(term, tree.Membership) or (isinstance(term, tree.Term) and term.value)
    ]
    return [key for key in dict.fromkeys(keys) if '"' not in key and key != "*"]


def _negates(node: tree.Filter) -> bool:
    return isinstance(node, tree.Not) or getattr(node, "negated", False)


def _probe_key(query: tree.MetricQuery | Search, key: str) -> tree.MetricQuery | Search:
    return replace(query, where=_EVERYTHING, by=(key,))
