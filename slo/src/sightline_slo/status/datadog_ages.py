"""Finds the SLOs whose data is missing or has stopped. Datadog still reports their budgets, which look healthy."""

from bisect import bisect_right
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from sightline_core.outputs.times import format_elapsed
from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.time_slice import read_time_slice
from sightline_datadog.query import canonical, parse_metric_query, tree
from sightline_datadog.rhythm import is_overdue
from sightline_datadog.series import Data, Empty, Failed, Result, read_series
from sightline_datadog.sync.listing import list_entries
from sightline_slo.status.model import SloStatus, State

if TYPE_CHECKING:
    from sightline_datadog.transport import Transport

MAX_AGE_S = 3600
"""Well above the delay of cloud metrics, and the nine minutes by which Datadog's search lags in a recording."""
MIN_DAYS_PERCENT = 50
"""A service that is idle at weekends has data on 71 % of the days."""
_DAY_S = 86400


def with_ages(
    statuses: Mapping[str, SloStatus], transport: Transport, now: int, *, reads_period: bool = False
) -> dict[str, SloStatus]:
    """Return the statuses with a warning where the newest data or the budget is old, or where that is unknown.

    A time-slice SLO without a point in its period loses its figures, because Datadog counts empty slices as up.
    If it `reads_period`, which takes a request for each SLO, it also warns where most days have no data.

    Raises:
        SightlineError: there was no answer, or the SLOs cannot be listed.
    """
    has_slices = any(status.kind == "time_slice" for status in statuses.values())
    # The search does not return the query of a time slice.
    bodies = {str(body["id"]): body for body in list_entries(transport, Kind.SLO)} if has_slices else {}
    measured = {slo_id: _find_measured(status, bodies.get(slo_id, {})) for slo_id, status in statuses.items()}
    terms = [term for expression in measured.values() if expression for term in _list_terms(expression)]
    day = _read(transport, terms, now - _DAY_S, now)
    checked = {slo_id: _check(status, measured[slo_id], day, transport, now) for slo_id, status in statuses.items()}
    if reads_period:
        return {slo_id: _check_days(status, measured[slo_id], transport, now) for slo_id, status in checked.items()}
    return checked


def _check(
    status: SloStatus, measured: tree.Expression | None, day: Mapping[str, Result], transport: Transport, now: int
) -> SloStatus:
    """Return one status as `with_ages` does; `day` has the last day of each term."""
    warnings = list(status.warnings)
    is_slice = status.kind == "time_slice"
    if status.computed_at and now - status.computed_at > MAX_AGE_S:
        warnings.append(f"the budget was computed {format_elapsed(now - status.computed_at)} ago")
    if measured:
        terms = {term: day[term] for term in _list_terms(measured)}
        failed = [result for result in terms.values() if isinstance(result, Failed)]
        totals = {term: day[term] for term in _list_totals(measured)}
        # Downtime stands: with `default_zero`, slices without data may be down.
        if is_slice and status.sli == 100 and _is_empty(totals):
            totals = _read(transport, totals, now - status.period_s, now)
            if _is_empty(totals):
                status = replace(status, state=State.NO_DATA, sli=None, budget_remaining=None)
        if status.budget_remaining is None:
            warnings.append("Datadog counts slices without data as up; that is right only for a count of failures")
        elif age := describe_age([*totals.values(), *failed], "data" if is_slice else "events"):
            warnings.append(age)
        else:
            warnings += describe_stopped(terms)
    elif is_slice and status.budget_remaining is not None:
        warnings.append("the age of its data is unknown, because its query cannot be read")
    return replace(status, warnings=tuple(warnings))


def _check_days(status: SloStatus, measured: tree.Expression | None, transport: Transport, now: int) -> SloStatus:
    """Return the status with a warning if only a small part of its period has data."""
    if measured is None or status.budget_remaining is None or not status.period_s:
        return status
    totals = _read(transport, _list_totals(measured), now - status.period_s, now).values()
    days = {(now - second) // _DAY_S for total in totals if isinstance(total, Data) for second in total.sum_groups()}
    percent = 100 * len(days) * _DAY_S / status.period_s
    if percent >= MIN_DAYS_PERCENT:
        return status
    warning = f"it has data on only {percent:.0f} % of the days of its period"
    if failed := [total for total in totals if isinstance(total, Failed)]:
        warning = f"it is not known how much of its period has data, because a query failed: {failed[0].reason}"
    return replace(status, warnings=(*status.warnings, warning))


def _read(transport: Transport, terms: Iterable[str], start: int, end: int) -> dict[str, Result]:
    queries = list(dict.fromkeys(terms))
    results: dict[str, Result] = {}
    for query, result in zip(queries, read_series(transport, queries, start, end), strict=True):
        if isinstance(result, Failed) and not result.refused:  # further requests would fail too
            return dict.fromkeys(queries, result) | results
        results[query] = result
    return results


def _is_empty(results: Mapping[str, Result]) -> bool:
    return all(isinstance(result, Empty) for result in results.values())


def describe_age(totals: Sequence[Result], noun: str = "events") -> str:
    """Return a warning from a day or more of the metrics that make up an SLO's total; nothing if one is recent."""
    for result in totals:
        if isinstance(result, Failed):
            return f"the age of its {noun} is unknown, because a query failed: {result.reason}"
    ages = [result.age_s for result in totals if isinstance(result, Data)]
    if not ages:
        return f"no {noun} in the last day, so the budget may be out of date"
    if min(ages) > MAX_AGE_S:
        return f"no {noun} in the last {format_elapsed(min(ages))}, so the budget may be out of date"
    return ""


def describe_stopped(terms: Mapping[str, Result]) -> Iterator[str]:
    """Yield a warning for each term of a query that was steady and has stopped. A count of failures is not steady."""
    found = {term: result for term, result in terms.items() if isinstance(result, Data)}
    times = {term: sorted(data.sum_groups()) for term, data in found.items()}
    for term, data in found.items():
        # Later points of the others would make it look rarer the longer it has stopped.
        most = max(bisect_right(other, times[term][-1]) for other in times.values())
        lasted_s = times[term][-1] - times[term][0]
        if min(lasted_s, data.age_s) > MAX_AGE_S and is_overdue(times[term], data.age_s, most):
            yield f"{term} stopped {format_elapsed(data.age_s)} ago, so the budget may cover only a part"


def _find_measured(status: SloStatus, body: Mapping[str, Any]) -> tree.Expression | None:
    """Return the query of an SLO's total or of its slices; None if it has no budget, or no query that can be read."""
    if status.budget_remaining is None:
        return None
    try:
        return read_time_slice(body).expression
    except NotEvaluatedError:
        return parse_metric_query(status.total_query)[0]


def _list_totals(measured: tree.Expression) -> list[str]:
    """Return the terms of which one must have data: the divisors, else all."""
    ratios = [node for node in tree.walk(measured) if isinstance(node, tree.Arithmetic) and node.operator == "/"]
    return [term for ratio in ratios for term in _list_terms(ratio.right)] or _list_terms(measured)


def _list_terms(measured: tree.Expression) -> list[str]:
    return [canonical(tree.MetricQuery(part.aggregator, part.metric, part.where)) for part in tree.queries(measured)]
