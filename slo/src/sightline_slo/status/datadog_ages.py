"""Finds the SLOs whose events have stopped. Datadog keeps reporting their budgets, which then look healthy."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.outputs.times import format_elapsed
from sightline_datadog.query import canonical, parse_metric_query, tree
from sightline_datadog.series import Data, Failed, Result, read_series

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from sightline_datadog.transport import Transport
    from sightline_slo.status.model import SloStatus

MAX_AGE_S = 3600
"""Well above the delay of cloud metrics, and the nine minutes by which Datadog's search lags in a recording."""
_DAY_S = 86400


def with_ages(statuses: Mapping[str, SloStatus], transport: Transport, now: int) -> dict[str, SloStatus]:
    """Return the statuses with a warning where the newest event or the budget is old, or where that is unknown.

    Raises:
        NoAnswerError: there was no answer.
    """
    totals = {slo_id: _list_totals(status) for slo_id, status in statuses.items()}
    results = _read_last_day(transport, list(dict.fromkeys(query for own in totals.values() for query in own)), now)
    checked = {}
    for slo_id, status in statuses.items():
        warnings = []
        if status.computed_at and now - status.computed_at > MAX_AGE_S:
            warnings.append(f"the budget was computed {format_elapsed(now - status.computed_at)} ago")
        if totals[slo_id] and (warning := describe_age([results[query] for query in totals[slo_id]])):
            warnings.append(warning)
        checked[slo_id] = replace(status, warnings=tuple(warnings))
    return checked


def _read_last_day(transport: Transport, queries: Sequence[str], now: int) -> dict[str, Result]:
    results: dict[str, Result] = {}
    for query, result in zip(queries, read_series(transport, queries, now - _DAY_S, now), strict=True):
        if isinstance(result, Failed) and not result.refused:  # further requests would fail too
            return dict.fromkeys(queries, result) | results
        results[query] = result
    return results


def describe_age(totals: Sequence[Result]) -> str:
    """Return a warning from the last day of the metrics that make up an SLO's total; nothing if one is recent."""
    for result in totals:
        if isinstance(result, Failed):
            return f"the age of its events is unknown, because a query failed: {result.reason}"
    ages = [result.age_s for result in totals if isinstance(result, Data)]
    if not ages:
        return "no events in the last day, so the budget may be out of date"
    if min(ages) > MAX_AGE_S:
        return f"no events in the last {format_elapsed(min(ages))}, so the budget may be out of date"
    return ""


def _list_totals(status: SloStatus) -> list[str]:
    expression, _ = parse_metric_query(status.total_query)
    if expression is None or status.budget_remaining is None:
        return []
    return [canonical(tree.MetricQuery(part.aggregator, part.metric, part.where)) for part in tree.queries(expression)]
