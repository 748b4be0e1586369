"""The history of the error budgets of Datadog's SLOs, and their burn rates of the last hour.

For metric SLOs the queries themselves are sent, once for each distinct query, because `/history` has steps of several
hours. For time slice and monitor SLOs `/history` has the exact time of each change. The burn rate comes from
`/history` of the last hour, unless the queries give the same with fewer requests.
"""

import itertools
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from sightline_core.lookup_indexes import group_by
from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.corrections import corrected_intervals, matches_slo
from sightline_datadog.evaluate.formula import NotEvaluatedError
from sightline_datadog.evaluate.metric_slo import Count, MetricSlo, count_intervals, parse_slo
from sightline_datadog.query import canonical, tree
from sightline_datadog.series import read_batch, require_counts, split_batches
from sightline_datadog.sync.remote import read_remote
from sightline_datadog.sync.responses import extract
from sightline_slo.status.datadog import NO_EVENTS
from sightline_slo.status.model import SloStatus

if TYPE_CHECKING:
    from sightline_datadog.transport import Transport

HOUR_S = 3600

DOWN = 1
"""The state for downtime in `/history`; 0 is uptime, 2 is no data."""


class _NoTotalError(Exception):
    """An SLO has events but no total, so it only looks idle."""


@dataclass(slots=True)
class _Reader:
    """Reads several series with each request, and caches them, because many SLOs use the same total query.

    `expected` has the queries that will be asked for, in that order, by period.
    """

    transport: Transport
    now: int
    expected: dict[int, list[str]]
    known: dict[tuple[str, int], dict[int, float]]

    def points(self, query: tree.MetricQuery, period_s: int) -> dict[int, float]:
        """Return the counts of a query by the start of each interval; groups are added up."""
        text = canonical(query)
        if (text, period_s) not in self.known:
            wanted = dict.fromkeys([text, *self.expected[period_s]])
            batch = next(split_batches([other] for other in wanted if (other, period_s) not in self.known))
            results = read_batch(self.transport, batch, self.now - period_s, self.now)
            for asked, result in zip(batch, results, strict=True):
                self.known[asked, period_s] = require_counts(result, "read the metrics of the SLOs")
        return self.known[text, period_s]


def with_history(
    statuses: Mapping[str, SloStatus],
    transport: Transport,
    now: int,
    progress: Callable[[str], None],
    *,
    budgets: bool = True,
) -> dict[str, SloStatus]:
    """Return the statuses with burn rates, and with `budgets` also their history; a note says why one is missing.

    Raises:
        SightlineError: the API refused or did not answer.
    """
    remote = read_remote(transport, [], [Kind.SLO, Kind.SLO_CORRECTION])
    bodies = {slo.id: slo.body for slo in remote if slo.kind is Kind.SLO}
    corrections = group_by(
        (correction.body for correction in remote if correction.kind is Kind.SLO_CORRECTION),
        lambda body: body.get("slo_id") or "",
    )
    reader = _Reader(transport, now, defaultdict(list), {})
    for slo_id, status in statuses.items():
        with suppress(NotEvaluatedError, KeyError, TypeError):  # `_add_history` reports it
            for period_s in (status.period_s, HOUR_S):
                reader.expected[period_s].extend(map(canonical, parse_slo(bodies[slo_id]).queries))
    result = {}
    for number, (slo_id, status) in enumerate(statuses.items(), 1):
        progress(f"reading the history of {status.key} ({number} of {len(statuses)})")
        body = {**bodies.get(slo_id, {}), "id": slo_id}
        shared = [other for other in corrections.get("", ()) if matches_slo(other.get("slo_query") or "", body)]
        burning = _add_burn_rate(status, body, [*corrections.get(slo_id, ()), *shared], reader)
        result[slo_id] = _add_history(burning, body, reader) if budgets and not _lacks_slices(status) else burning
    progress("")
    return result


def _lacks_slices(status: SloStatus) -> bool:
    """Whether it is a time-slice SLO without data, for which `/history` reports full uptime."""
    return status.kind == "time_slice" and status.budget_remaining is None


def _add_burn_rate(
    status: SloStatus, body: Mapping[str, Any], corrections: Sequence[Mapping[str, Any]], reader: _Reader
) -> SloStatus:
    try:
        ratio = _read_error_ratio(body, corrections, reader)
    except (NotEvaluatedError, _NoTotalError) as error:
        return replace(status, note=status.note or f"no burn rate: {error}", error=status.error or str(error))
    if ratio is None or not status.budget or (not ratio and _lacks_slices(status)):
        return replace(status, note=status.note or "no burn rate: no events in the last hour")
    return replace(status, burn_rate=ratio / status.budget)


def _read_error_ratio(
    body: Mapping[str, Any], corrections: Sequence[Mapping[str, Any]], reader: _Reader
) -> float | None:
    """Return the share of bad events or time in the last hour, without corrected time; None without events.

    Raises:
        NotEvaluatedError: Datadog could not compute it.
        _NoTotalError: only a part of its queries has data.
    """
    hour = (reader.now - HOUR_S, reader.now)
    with suppress(NotEvaluatedError, KeyError, TypeError):  # Datadog computes what is not supported here
        corrected = corrected_intervals(corrections, hour)
        if corrected == [hour]:
            return 0.0
        if not corrected:
            slo = parse_slo(body)
            series = {query: reader.points(query, HOUR_S) for query in slo.queries}
            # Sums come first, as in a monitor: a failure may be counted in another interval than its request.
            sums = {query: {0: sum(points.values())} if points else {} for query, points in series.items()}
            counts = count_intervals(slo, sums)
            if not counts and any(any(points.values()) for points in series.values()):
                raise _NoTotalError("good or bad events were counted in the last hour, but the total has no data")
            return Count(*hour, sum(bad for _, bad, _ in counts), sum(total for *_, total in counts)).error_ratio
    query = (("from_ts", str(hour[0])), ("to_ts", str(hour[1])))
    answer = reader.transport.request("GET", f"/api/v1/slo/{body['id']}/history", query=query)
    sli, errors = extract(answer, parse_sli, "read the history of an SLO")
    if errors:
        raise NotEvaluatedError("; ".join(errors))
    return None if sli is None else max(1 - sli / 100, 0.0)


def parse_sli(answer: Any) -> tuple[float | None, list[str]]:
    """Return the SLI in an answer of `/history`, None without events, and the errors in computing it."""
    overall = answer["data"]["overall"]
    errors = [str(error["error"]) for error in answer.get("errors") or ()]
    errors += [str(error["error_message"]) for error in overall.get("errors") or ()]
    return overall.get("sli_value"), [error for error in errors if error != NO_EVENTS]


def _add_history(status: SloStatus, body: Mapping[str, Any], reader: _Reader) -> SloStatus:
    try:
        if body.get("type") in {"time_slice", "monitor"}:
            counts = _read_downtime(str(body["id"]), status.period_s, reader)
        else:
            counts = _read_events(parse_slo(body), status.period_s, reader)
    except (NotEvaluatedError, KeyError, TypeError) as error:
        return replace(status, note=status.note or f"no history: {error}")
    return from_counts(status, counts)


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


def from_counts(status: SloStatus, counts: list[tuple[int, float, float]]) -> SloStatus:
    """Return the status with its history, computed from (Unix time, bad, total) of each interval."""
    allowed = status.budget * sum(total for _, _, total in counts)
    if not allowed:
        return status
    used, history = 0.0, []
    for second, bad, _ in counts:
        used += bad
        history.append((second, 100 * (1 - used / allowed)))
    return replace(status, history=tuple(history))
