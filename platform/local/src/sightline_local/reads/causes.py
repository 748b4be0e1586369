"""Finds where the failed or slow requests of a service originate, by following their traces downstream.

The number of queries is the same for any number of symptoms.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, Any, NamedTuple

import orjson

from sightline_local.reads.logs import COLUMNS, log_row
from sightline_local.reads.where import ROUTE_TAG, SPAN_ERROR, hex_id

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from sightline_local.store import Store

SAMPLED_TRACES = 10
PAUSE_S = 600
"""Errors that are further apart than this do not belong to the same failure."""
_NS = 1_000_000_000
_NUMBER = re.compile(r"[0-9a-f-]{8,}|[0-9]+")


@dataclass(frozen=True, slots=True)
class Symptom:
    """The requests that an alert is about.

    Attributes:
        tag: `service:NAME` or `traffic:KIND`.
        route: requests of this route are preferred; may be empty.
        min_ns: the duration from which a request is slow; 0 selects failed requests.
    """

    tag: str
    route: str = ""
    min_ns: int = 0


class Span(NamedTuple):
    """A stored span; `trace` is the low half of its trace's ID."""

    trace: int
    id: int
    parent: int
    service: str
    resource: str
    start_ns: int
    duration_ns: int
    error: bool


_SPAN = "trace_lo, span_id, parent_id, service, resource, start_ns, duration_ns, error"
Children = dict[tuple[int, int], list[Span]]


def find_causes(store: Store, symptoms: Mapping[Symptom, int]) -> dict[Symptom, dict[str, Any]]:
    """Return the cause of each symptom that has requests since its Unix second.

    A cause of the `kind` "error" is the first error of the deepest failing operation; one of the kind "slow" is the
    span with the most self time. If the newest traces disagree, the most frequent service is taken, and its most
    frequent operation. `latest` is the newest error of that service if it is another one than the first, else None.
    """
    samples = _sample_requests(store, symptoms) if symptoms else {}
    if not samples:
        return {}
    children = load_children(store, {request.trace for requests in samples.values() for request in requests})
    origins, newest = {}, {}
    for symptom, requests in samples.items():
        found = [find_origin(request, children, slow=symptom.min_ns > 0) for request in requests]
        ((service, _),) = Counter(span.service for span in found).most_common(1)
        found = [span for span in found if span.service == service]
        ((resource, _),) = Counter(span.resource for span in found).most_common(1)
        origins[symptom] = next(span for span in found if span.resource == resource)
        if not symptom.min_ns:
            newest[symptom] = found[0]
    failed = {symptom: origins[symptom] for symptom in newest}
    first = _find_first_errors(store, failed.values())
    origins |= {symptom: first.get((span.service, span.resource), span) for symptom, span in failed.items()}
    described = describe_spans(store, {*origins.values(), *newest.values()})
    causes = {
        symptom: {"kind": "slow" if symptom.min_ns else "error", **described[span], "latest": None}
        for symptom, span in origins.items()
        if span in described
    }
    for symptom, span in newest.items():
        if symptom in causes and span in described and _name_error(described[span]) != _name_error(causes[symptom]):
            causes[symptom]["latest"] = described[span]
    return causes


def _name_error(described: Mapping[str, Any]) -> str:
    """Return the error of the span, else its log message, without numbers: IDs make no other error."""
    return _NUMBER.sub("", described["error"] or (described["log"] or {}).get("message", ""))


def _table(**columns: str) -> str:
    """Return SQL for a table whose rows are one parameter, a JSON array of objects."""
    return f"(SELECT unnest(from_json(?, '[{_json(columns)}]'), recursive := true))"


def _json(value: object) -> str:
    return orjson.dumps(value).decode()


def _sample_requests(store: Store, symptoms: Mapping[Symptom, int]) -> dict[Symptom, list[Span]]:
    listed = list(symptoms)
    wanted = [
        {**asdict(symptom), "number": number, "wanted_route": symptom.route, "since_ns": symptoms[symptom] * _NS}
        for number, symptom in enumerate(listed)
    ]
    table = _table(number="INTEGER", tag="VARCHAR", wanted_route="VARCHAR", min_ns="BIGINT", since_ns="BIGINT")
    fastest = min((symptom.min_ns for symptom in listed if symptom.min_ns), default=None)
    rows = store.rows(
        f"WITH requests AS (SELECT {_SPAN}, entry, {ROUTE_TAG} AS route_tag, "  # noqa: S608 - only constants
        "unnest(['service:' || service, 'traffic:' || traffic]) AS tag FROM spans "
        "WHERE start_ns >= ? AND (error OR entry AND duration_ns >= ?)) "
        f"SELECT number, {_SPAN} FROM requests JOIN {table} USING (tag) "
        "WHERE start_ns >= since_ns AND if(min_ns = 0, error, entry AND duration_ns >= min_ns) "
        "WINDOW best AS (PARTITION BY number ORDER BY route_tag IS DISTINCT FROM wanted_route, NOT entry), "
        "newest AS (PARTITION BY number, route_tag IS DISTINCT FROM wanted_route, entry ORDER BY start_ns DESC) "
        "QUALIFY rank() OVER best = 1 AND row_number() OVER newest <= ? ORDER BY start_ns DESC",
        (min(symptoms.values()) * _NS, fastest, _json(wanted), SAMPLED_TRACES),
    )
    samples: dict[Symptom, list[Span]] = defaultdict(list)
    for number, *span in rows:
        samples[listed[number]].append(Span(*span))
    return samples


def _list_traces(traces: Iterable[int]) -> str:
    return ", ".join(map(str, set(traces)))


def load_children(store: Store, traces: Iterable[int]) -> Children:
    """Return the spans of at least one trace, by trace and parent."""
    children: Children = defaultdict(list)
    for row in store.rows(f"SELECT DISTINCT {_SPAN} FROM spans WHERE trace_lo IN ({_list_traces(traces)})"):  # noqa: S608 - only integers
        span = Span(*row)
        children[span.trace, span.parent].append(span)
    return children


def find_origin(request: Span, children: Children, *, slow: bool) -> Span:
    """Return the deepest failed span of a request (itself if none), or with `slow` the one with the most self time."""
    depths = {request: 0}
    pending = [request]
    while pending:
        parent = pending.pop()
        for child in children[parent.trace, parent.id]:
            # Work that starts after the response, such as a consumer's, did not affect it.
            if child not in depths and child.start_ns <= request.start_ns + request.duration_ns:
                depths[child] = depths[parent] + 1
                pending.append(child)

    def measure_self_time(span: Span) -> int:
        return span.duration_ns - sum(child.duration_ns for child in children[span.trace, span.id])

    if slow:
        return max(depths, key=measure_self_time)
    return max(
        (span for span in depths if span.error), key=lambda span: (depths[span], -span.start_ns), default=request
    )


def _find_first_errors(store: Store, failed: Iterable[Span]) -> dict[tuple[str, str], Span]:
    """Return by service and resource the error with which the failure of each span began."""
    latest = {(span.service, span.resource): span.start_ns for span in sorted(failed, key=lambda span: span.start_ns)}
    wanted = [{"service": service, "resource": resource, "until_ns": at} for (service, resource), at in latest.items()]
    rows = store.rows(
        f"SELECT {_SPAN} FROM spans JOIN {_table(service='VARCHAR', resource='VARCHAR', until_ns='BIGINT')} "  # noqa: S608 - only constants
        "USING (service, resource) WHERE error AND start_ns <= until_ns "
        "QUALIFY start_ns - lag(start_ns, 1, 0) OVER (PARTITION BY service, resource ORDER BY start_ns) > ? "
        "ORDER BY start_ns",
        (_json(wanted), PAUSE_S * _NS),
    )
    return {(span.service, span.resource): span for span in map(Span._make, rows)}


def describe_spans(store: Store, spans: set[Span]) -> dict[Span, dict[str, Any]]:
    """Return the spans in the format of the API, each with the first error that its service logged in the trace."""
    traces = _list_traces(span.trace for span in spans)
    records = store.rows(
        f"SELECT DISTINCT ON (trace_lo, service) trace_lo, service, {COLUMNS} FROM logs WHERE trace_lo IN ({traces}) "  # noqa: S608 - only integers
        "AND level IN ('critical', 'error', 'warning', 'warn') ORDER BY level LIKE 'warn%', at_ns"
    )
    logs = {row[:2]: log_row(row[2:]) for row in records}
    described = {}
    rows = store.rows(f"SELECT trace_hi, {SPAN_ERROR}, {_SPAN} FROM spans WHERE trace_lo IN ({traces})")  # noqa: S608 - only integers
    for high, error, *fields in rows:
        span = Span(*fields)
        if span not in spans:
            continue
        described[span] = {
            "service": span.service,
            "resource": span.resource,
            "at": span.start_ns // 1_000_000,
            "duration_ms": span.duration_ns / 1e6,
            "trace_id": hex_id(high, span.trace),
            "span_id": f"{span.id:016x}",
            "error": error,
            "log": logs.get((span.trace, span.service)),
        }
    return described
