"""Decides whether the logs that a monitor searches still arrive, with the fields that it needs."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any, TypeVar

from sightline_core.outputs.times import format_date
from sightline_core.suggestions import did_you_mean
from sightline_core.typed_values import pick_list, pick_text
from sightline_datadog.query import alert_nodes, tree
from sightline_datadog.query.filters import split_filter
from sightline_datadog.query.printer import search_text
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search
from sightline_datadog.rhythm import has_stopped
from sightline_project.doctor.findings import Finding, Health
from sightline_project.doctor.reader import HOUR_S, MONTH, History, Reader, parse_answer
from sightline_project.doctor.silence import is_in_rhythm
from sightline_project.doctor.spellings import find_respelling, names_failure

Value = TypeVar("Value")
_ORIGINS = frozenset({"service", "source", "env", "host"})
_SAMPLE_SIZE = 100
_MAX_SERVICES = 1000
_MAX_DEPTH = 20  # Datadog's limit for attributes


@dataclass(frozen=True, slots=True)
class Search:
    """The logs that a monitor reads. `facets` are those that it groups by or measures."""

    where: tree.Filter
    facets: tuple[str, ...]
    indexes: tuple[str, ...]


def list_searches(
    alert: alert_nodes.SearchAlert | alert_nodes.FormulaAlert, options: Mapping[str, Any]
) -> list[Search]:
    """Return the searches of a log monitor.

    Raises:
        QuerySyntaxError: the search of a variable cannot be read.
    """
    if isinstance(alert, alert_nodes.SearchAlert):
        facets = [*tree.call_tags(alert.calls, "by"), *tree.call_arguments(alert.calls, "rollup")[1:]]
        return [Search(alert.where, _drop_placeholders(facets), tree.call_tags(alert.calls, "index"))]
    searches = []
    for variable in pick_list(options, "variables"):
        facets = [pick_text(group, "facet") for group in pick_list(variable, "group_by")]
        facets.append(pick_text(variable, "compute", "metric"))
        where = parse_search(Scanner(pick_text(variable, "search", "query")))
        searches.append(Search(where, _drop_placeholders(facets), tuple(pick_list(variable, "indexes"))))
    return searches


def _drop_placeholders(facets: Iterable[str]) -> tuple[str, ...]:
    return tuple(facet for facet in facets if facet not in {"", "*", "count"})


class SearchCheck:
    """Checks one search. One with recent logs takes a single request."""

    def __init__(self, reader: Reader, search: Search) -> None:
        self._reader = reader
        self._search = search
        self._parts = split_filter(search.where)
        terms = [part for part in self._parts if isinstance(part, tree.Term | tree.Membership) and not part.negated]
        self._origin = [search_text(term) for term in terms if term.key in _ORIGINS]
        self._fields = list(dict.fromkeys([*(term.key for term in terms if term.key.startswith("@")), *search.facets]))
        # A text may have been reworded, and nothing would show that.
        self._is_structured = all(term.key in {*_ORIGINS, *self._fields, "status"} for term in terms)
        self._is_structured &= not any(isinstance(part, tree.Any) for part in self._parts)
        # Nor would anything show a wrong word as an attribute's value, or two values that exclude each other.
        self._is_structured &= not any(map(_has_word, terms)) and len({term.key for term in terms}) == len(terms)

    def run(self) -> Finding | None:
        """Return why the search is dead, or why that is unknown; None if its logs can arrive."""
        text = search_text(self._search.where) or "*"
        required = [f"{facet}:*" for facet in self._search.facets]
        matches = self._count([f"({text})" if isinstance(self._search.where, tree.Any) else text, *required])
        if is_in_rhythm(matches):
            return None
        origin = self._count(self._origin)
        if not is_in_rhythm(origin):
            return self._explain_origin(origin)
        for field in self._fields:
            history = self._count([*self._origin, f"{field}:*"])
            if not is_in_rhythm(history):
                return self._explain_field(field, history, origin)
        if self._is_structured and names_failure(text):
            return None
        return _doubt(matches, "that is normal for a rare message, but a changed text or value looks the same")

    def _explain_origin(self, origin: History) -> Finding:
        grouping = {"group_by": [{"facet": "service", "limit": _MAX_SERVICES}]}
        services = self._post("analytics/aggregate", "*", 4 * HOUR_S, grouping, _parse_services)
        missing = next((term for term in self._origin if term.startswith("service:") and term not in services), "")
        near = find_respelling(missing, services)
        if services and _has_stopped(origin):
            # Without the key, which makes any two tags look alike.
            by_name = {service.removeprefix("service:"): service for service in services}
            near = near or by_name.get(did_you_mean(missing.removeprefix("service:"), by_name) or "", "")
        elif not near:
            return _doubt(origin, "the logs may be rare, excluded from the index, or hidden from this key")
        return _accuse(origin, "other services' logs arrive", near)

    def _explain_field(self, field: str, history: History, origin: History) -> Finding:
        newest = {"page": {"limit": _SAMPLE_SIZE}, "sort": "-timestamp"}
        fields = self._post("events/search", origin.title, MONTH.length_s, newest, _parse_fields) - {field}
        near = find_respelling(field, sorted(fields))
        if _has_stopped(history) and not names_failure(field):
            near = near or did_you_mean(field, sorted(fields)) or ""
        elif not near:
            return _doubt(history, "the field may only be set when something fails")
        return _accuse(history, f"the logs of {origin.title} arrive without {field}", near)

    def _count(self, terms: list[str]) -> History:
        text = " ".join(terms) or "*"
        hourly = {"compute": [{"aggregation": "count", "type": "timeseries", "interval": "1h"}]}
        points = self._post("analytics/aggregate", text, MONTH.length_s, hourly, _parse_counts)
        return History(text, points, self._reader.now, HOUR_S)

    def _post(self, path: str, text: str, length_s: int, rest: dict[str, Any], parse: Callable[[Any], Value]) -> Value:
        indexes = list(filter(None, self._search.indexes)) or ["*"]
        body = {"filter": {"query": text, "from": f"now-{length_s}s", "to": "now", "indexes": indexes}, **rest}

        def read() -> Value:
            answer = self._reader.transport.request("POST", f"/api/v2/logs/{path}", body=body)
            return parse_answer(answer, parse, "logs", "logs_read_data")

        return self._reader.remember(repr(body), read)


def _has_word(term: tree.Term | tree.Membership) -> bool:
    """Whether it asks for a word in an attribute, rather than for a number, a range or any value."""
    values = term.values if isinstance(term, tree.Membership) else [term.value or ""]
    return term.key.startswith("@") and any(map(str.isalpha, "".join(values).replace(" TO ", "")))


def _has_stopped(history: History) -> bool:
    return bool(history.points) and has_stopped(sorted(history.points), history.age_s)


def _describe(history: History) -> str:
    if history.points:
        return f"no log has matched {history.title} since {format_date(max(history.points))}"
    return f"no stored log of the last month matches {history.title}"


def _accuse(history: History, evidence: str, near: str) -> Finding:
    fix = f"did you mean `{near}`?" if near else "send the logs again, or correct the search"
    return Finding(Health.CANNOT_FIRE, "logs", f"{_describe(history)}; {evidence}", fix, history.draw())


def _doubt(history: History, reason: str) -> Finding:
    return Finding(Health.NOT_CHECKED, "logs", f"{_describe(history)}; {reason}")


def _parse_counts(body: Any) -> dict[int, float]:
    points = [point for bucket in body["data"]["buckets"] for point in bucket["computes"]["c0"] if point["value"]]
    return {int(datetime.fromisoformat(point["time"]).timestamp()): float(point["value"]) for point in points}


def _parse_services(body: Any) -> list[str]:
    return [f"service:{bucket['by']['service']}" for bucket in body["data"]["buckets"]]


def _parse_fields(body: Any) -> set[str]:
    return {field for log in body["data"] for field in _list_fields(log["attributes"].get("attributes") or {}, "@")}


def _list_fields(attributes: Mapping[str, Any], prefix: str) -> Iterator[str]:
    for name, value in attributes.items():
        if isinstance(value, dict) and prefix.count(".") < _MAX_DEPTH:
            yield from _list_fields(value, f"{prefix}{name}.")
        else:
            yield prefix + name
