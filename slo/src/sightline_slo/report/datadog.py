"""Reads two months of SLOs from Datadog or the local backend, with three requests for most SLOs.

The attainment is that of `/history`, which applies corrections. Its series have only about a dozen intervals, and it
counts time slices without data as good. So the SLO's own queries are sent as well, by the hour.
"""

import itertools
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError
from sightline_core.outputs.times import format_date
from sightline_core.progress import Progress
from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.corrections import corrected_intervals, matches_slo
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.intervals import Interval, clip, subtract, total_length
from sightline_datadog.evaluate.metric_slo import count_intervals, parse_slo
from sightline_datadog.evaluate.time_slice import read_time_slice
from sightline_datadog.query import canonical, tree
from sightline_datadog.series import read_series, require_counts
from sightline_datadog.sync.remote import read_remote
from sightline_datadog.sync.responses import extract
from sightline_slo.report.model import (
    HOUR_S,
    Hours,
    Month,
    MonthResult,
    SloReport,
    Verdict,
    add_stopped_terms,
    summarize,
)
from sightline_slo.status.datadog_history import parse_sli
from sightline_slo.status.datadog_terms import as_events, by_hour, read_terms
from sightline_slo.status.model import SloStatus
from sightline_slo.stopped_terms import find_stopped_since

if TYPE_CHECKING:
    from sightline_datadog.transport import Transport

UP, DOWN = 0, 1
"""The states in `/history`; 2 is no data."""
MAX_FAILURES = 3
"""After so many SLOs in a row could not be read, the others are not tried: each failure may wait for its retries."""


def read_reports(
    statuses: Mapping[str, SloStatus], transport: Transport, month: Month, tell: Callable[[str], None]
) -> list[SloReport]:
    """Return the report of each SLO, given by its ID. A month that cannot be read has that verdict, and the reason.

    Raises:
        SightlineError: the SLOs or their corrections cannot be listed.
    """
    remote = read_remote(transport, [], [Kind.SLO, Kind.SLO_CORRECTION])
    bodies = {found.id: found.body for found in remote if found.kind is Kind.SLO}
    corrections = [found.body for found in remote if found.kind is Kind.SLO_CORRECTION]
    progress = Progress("reading SLOs", tell)
    progress.expect(len(statuses))
    reports = []
    failures = 0
    for slo_id, status in statuses.items():
        body = bodies.get(slo_id, {})
        own = [
            correction
            for correction in corrections
            if correction.get("slo_id") == slo_id or matches_slo(correction.get("slo_query") or "", body)
        ]
        results = [MonthResult(Verdict.NOT_READ, notes=[f"not tried after {MAX_FAILURES} failures in a row"])] * 2
        if failures < MAX_FAILURES:
            try:
                results = _Reader(transport, slo_id, body, status.objective, own).read_months(month)
                failures = 0
            except SightlineError as error:
                results = [_fail(error)] * 2
                failures += 1
            except NotEvaluatedError as error:
                results = [MonthResult(Verdict.NOT_READ, notes=[str(error)])] * 2
        reports.append(SloReport(status, *results))
        progress.step()
    tell("")
    return reports


def _fail(error: SightlineError) -> MonthResult:
    return MonthResult(Verdict.NOT_READ, notes=[error.describe()])


@dataclass(frozen=True, slots=True)
class _Reader:
    transport: Transport
    slo_id: str
    body: Mapping[str, Any]
    objective: float
    corrections: Sequence[Mapping[str, Any]]

    def read_months(self, month: Month) -> list[MonthResult]:
        """Return the month and the month before, which may fail by itself."""
        time = (month.before.start, month.until)
        hours, terms = self._read_hours(*time)
        (stopped,) = find_stopped_since([terms], time, partial(read_terms, self.transport))
        result = add_stopped_terms(self._read_month(month, hours), month, stopped)
        try:
            return [result, add_stopped_terms(self._read_month(month.before, hours), month.before, stopped)]
        except SightlineError as error:
            return [result, _fail(error)]

    def _read_month(self, month: Month, hours: Hours | None) -> MonthResult:
        query = (("from_ts", str(month.start)), ("to_ts", str(month.until)))
        answer = self.transport.request("GET", f"/api/v1/slo/{self.slo_id}/history", query=query)
        attainment, errors = extract(answer, parse_sli, "read the history")
        if errors:
            raise SightlineError("cannot read the history", why="; ".join(errors))
        overall = answer.body["data"]["overall"]
        corrected = corrected_intervals(self.corrections, (month.start, month.until))
        is_uptime = self.body.get("type") != "metric"
        if hours is None or is_uptime:
            seconds = _count_seconds(overall.get("history") or (), month, corrected)
            hours = {hour: counts for hour, counts in seconds.items() if hours is None or hour in hours}
        inside = {hour: counts for hour, counts in hours.items() if month.start <= hour < month.until}
        result = summarize(month, self.objective, attainment, inside, corrected, exact=is_uptime)
        notes = []
        if (created := self.body.get("created_at") or 0) > month.start:
            earlier = "; the time before was computed afterwards" if result.attainment is not None else ""
            notes.append(f"The SLO was created on {format_date(created)}{earlier}.")
        if is_uptime and result.gaps and result.attainment is not None:
            notes.append("The attainment may count time without data as good.")
        if overall.get("preview"):
            notes.append("Datadog is still computing the uptime.")
        return replace(result, notes=notes)

    def _read_hours(self, start: int, end: int) -> tuple[Hours | None, dict[str, dict[int, float]]]:
        """Return the events of each hour, and those of each term of the total.

        Of time slices, the first only says which hours have data. Of monitors, it is None.
        """
        if self.body.get("type") == "monitor":
            return None, {}
        if self.body.get("type") == "time_slice":
            # Without a method, because percentiles have none.
            series = self._query(tuple(tree.queries(read_time_slice(self.body).expression)), (), start, end)
            terms = {canonical(query): as_events(query, points) for query, points in series.items()}
            return {hour: (0, 0) for points in series.values() for hour in points}, terms
        slo = parse_slo(self.body)
        series = self._query(slo.queries, ("sum",), start, end)
        hours = {hour: (min(bad, total), total) for hour, bad, total in count_intervals(slo, series) if total > 0}
        return hours, {canonical(query): series[query] for query in tree.queries(slo.total)}

    def _query(
        self, queries: Sequence[tree.MetricQuery], method: tuple[str, ...], start: int, end: int
    ) -> dict[tree.MetricQuery, dict[int, float]]:
        # Two months have at most 1,488 hours, and Datadog gives 1,500 points.
        hourly = (by_hour(query, method) for query in queries)
        results = read_series(self.transport, map(canonical, hourly), start, end - 1)
        return {
            query: require_counts(result, "read the metrics") for query, result in zip(queries, results, strict=True)
        }


def _count_seconds(changes: Sequence[Sequence[float]], month: Month, corrected: Sequence[Interval]) -> Hours:
    """Return the seconds of downtime and the seconds with data in each hour outside corrections, from (time, state)."""
    ordered = [*sorted((int(second), int(state)) for second, state in changes), (month.until, UP)]
    spans = [(state, (start, end)) for (start, state), (end, _) in itertools.pairwise(ordered)]
    down = subtract((span for state, span in spans if state == DOWN), corrected)
    known = subtract((span for state, span in spans if state in {UP, DOWN}), corrected)
    return {
        hour: (total_length(clip(down, (hour, hour + HOUR_S))), seconds)
        for hour in range(month.start, month.until, HOUR_S)
        if (seconds := total_length(clip(known, (hour, hour + HOUR_S))))
    }
