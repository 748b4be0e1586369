"""The history of the error budgets of Datadog's SLOs.

For metric SLOs the queries themselves are sent, once for each distinct query, because `/history` has steps of several
hours. For time slice and monitor SLOs `/history` has the exact time of each change.
"""

from __future__ import annotations

import itertools
from collections import defaultdict, deque
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.formula import NotEvaluatedError
from sightline_datadog.evaluate.metric_slo import MetricSlo, count_intervals, parse_slo
from sightline_datadog.query import canonical, tree
from sightline_datadog.sync.remote import read_remote
from sightline_datadog.sync.responses import extract

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from sightline_datadog.transport import Transport
    from sightline_slo.status.model import SloStatus

HOUR_S = 3600
RECENT_S = HOUR_S
"""The recent burn rate covers at least this time; more if Datadog's intervals are longer, up to four hours."""

DOWN = 1
"""The state for downtime in `/history`; 0 is uptime, 2 is no data."""

MAX_QUERIES, MAX_QUERY_TEXT = 20, 2000
"""The most queries in one request, and their characters: they are part of its URL."""


@dataclass(slots=True)
class _Reader:
    """Reads several series with each request, and caches them, because many SLOs use the same total query.

    `expected` has the queries that will be asked for, in that order, by period.
    """

    transport: Transport
    now: int
    expected: dict[int, deque[str]]
    known: dict[tuple[str, int], dict[int, float]]

    def points(self, query: tree.MetricQuery, period_s: int) -> dict[int, float]:
        """Return the counts of a query by the start of each interval; groups are added up."""
        text = canonical(query)
        if (text, period_s) not in self.known:
            batch = self._fill_batch(text, period_s)
            joined = ",".join(batch)
            parameters = (("from", str(self.now - period_s)), ("to", str(self.now)), ("query", joined))
            answer = self.transport.request("GET", "/api/v1/query", query=parameters)
            by_query = extract(answer, _parse_series, f"read the series of {joined}")
            self.known |= {(asked, period_s): by_query.get(index, {}) for index, asked in enumerate(batch)}
        return self.known[text, period_s]

    def _fill_batch(self, first: str, period_s: int) -> list[str]:
        batch, waiting = [first], self.expected[period_s]
        while waiting and len(batch) < MAX_QUERIES and sum(map(len, [*batch, waiting[0]])) <= MAX_QUERY_TEXT:
            text = waiting.popleft()
            if text not in batch and (text, period_s) not in self.known:
                batch.append(text)
        return batch


def _parse_series(answer: Any) -> dict[int, dict[int, float]]:
    """Return the points of each query, by its position in the request."""
    by_query: dict[int, dict[int, float]] = {}
    for series in answer["series"]:
        points = by_query.setdefault(series["query_index"], {})
        for millisecond, value in series["pointlist"]:
            if value is not None:
                second = int(millisecond) // 1000
                points[second] = points.get(second, 0.0) + float(value)
    return by_query


def with_history(
    statuses: Mapping[str, SloStatus], transport: Transport, now: int, progress: Callable[[str], None]
) -> dict[str, SloStatus]:
    """Return the statuses with history and recent burn rate; if these are not available, a note says why.

    Raises:
        SightlineError: the API refused or did not answer.
    """
    bodies = {slo.id: slo.body for slo in read_remote(transport, [], [Kind.SLO])}
    reader = _Reader(transport, now, defaultdict(deque), {})
    for slo_id, status in statuses.items():
        with suppress(NotEvaluatedError, KeyError, TypeError):  # `_add_history` reports it
            reader.expected[status.period_s].extend(map(canonical, parse_slo(bodies[slo_id]).queries))
    result = {}
    for number, (slo_id, status) in enumerate(statuses.items(), 1):
        progress(f"reading the history of {status.key} ({number} of {len(statuses)})")
        result[slo_id] = _add_history(status, bodies.get(slo_id, {}), reader)
    progress("")
    return result


def _add_history(status: SloStatus, body: Mapping[str, Any], reader: _Reader) -> SloStatus:
    try:
        if body.get("type") in {"time_slice", "monitor"}:
            counts = _read_downtime(str(body["id"]), status.period_s, reader)
        else:
            counts = _read_events(parse_slo(body), status.period_s, reader)
    except (NotEvaluatedError, KeyError, TypeError) as error:
        return replace(status, note=status.note or f"no history: {error}")
    return from_counts(status, counts, reader.now)


def _read_events(slo: MetricSlo, period_s: int, reader: _Reader) -> list[tuple[int, float, float]]:
    """Return (Unix time, bad events, all events) of each interval."""
    return count_intervals(slo, {query: reader.points(query, period_s) for query in slo.queries})


def _read_downtime(slo_id: str, period_s: int, reader: _Reader) -> list[tuple[int, float, float]]:
    """Return (Unix time, seconds of downtime, seconds) of each hour."""
    begin, end = reader.now - period_s, reader.now
    query = (("from_ts", str(begin)), ("to_ts", str(end)))
    answer = reader.transport.request("GET", f"/api/v1/slo/{slo_id}/history", query=query)
    changes = extract(answer, _parse_changes, "read the history of an SLO")
    down = [(one, other) for (one, state), (other, _) in itertools.pairwise([*changes, (end, 0)]) if state == DOWN]
    hours = [(start, min(start + HOUR_S, end)) for start in range(begin, end, HOUR_S)]
    return [
        (start, sum(max(min(last, stop) - max(first, start), 0) for first, last in down), stop - start)
        for start, stop in hours
    ]


def _parse_changes(answer: Any) -> list[tuple[int, int]]:
    return sorted((int(second), int(state)) for second, state in answer["data"]["overall"].get("history") or ())


def from_counts(status: SloStatus, counts: list[tuple[int, float, float]], now: int) -> SloStatus:
    """Return the status with history and recent burn rate, computed from (Unix time, bad, total) of each interval."""
    budget = round(1 - status.objective / 100, 12)
    allowed = budget * sum(total for _, _, total in counts)
    if not allowed:
        return status
    used, history = 0.0, []
    for second, bad, _ in counts:
        used += bad
        history.append((second, 100 * (1 - used / allowed)))
    seconds = [second for second, _, _ in counts]
    interval = min((later - sooner for sooner, later in itertools.pairwise(seconds)), default=RECENT_S)
    # This includes the current, incomplete interval, which has the latest errors.
    recent = [(bad, total) for second, bad, total in counts if second > now - max(RECENT_S, interval) - interval]
    events = sum(total for _, total in recent)
    burn_rate = sum(bad for bad, _ in recent) / events / budget if events else None
    return replace(status, history=tuple(history), burn_rate=burn_rate)
