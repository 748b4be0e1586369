"""Evaluates the Datadog monitors of an SLO on a history, with the evaluator of the local backend."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

import numpy as np

from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.interface import Group, MonitorResult
from sightline_datadog.evaluate.metric_slo import MetricSlo, Target, counts
from sightline_datadog.evaluate.monitor_options import MonitorOptions
from sightline_datadog.evaluate.slo_alert import burn_of, evaluate_burn_rates
from sightline_datadog.evaluate.state_machine import advance, worst_state
from sightline_datadog.evaluate.states import Evaluation, GroupState, State
from sightline_datadog.evaluate.thresholds import Thresholds
from sightline_datadog.query import parse_monitor_query, tree
from sightline_slo.backends.datadog import documents
from sightline_slo.evaluate.history import History, prefix_sums

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from numpy.typing import NDArray

    from sightline_datadog.evaluate.source import Series, SumRequest
    from sightline_slo.evaluate.alert import BurnRateAlert
    from sightline_slo.model import Slo

_EVERYTHING = tree.All((tree.Term("*"),))
_BAD = tree.MetricQuery("sum", "bad", _EVERYTHING)
_TOTAL = tree.MetricQuery("sum", "total", _EVERYTHING)


@dataclass(slots=True)
class HistorySource:
    """Gives the evaluator the sums of a history."""

    history: History
    _sums: dict[tree.MetricQuery, list[float]] = field(init=False, repr=False)

    def __post_init__(self) -> None:
        """Compute the prefix sums."""
        self._sums = {_BAD: prefix_sums(self.history.bad).tolist(), _TOTAL: prefix_sums(self.history.total).tolist()}

    def sums(self, requests: Sequence[SumRequest]) -> list[float | None]:
        """Return the sum for each request."""
        start, width, last = self.history.start, self.history.step_s, len(self.history.total)
        results: list[float | None] = []
        for request in requests:
            sums = self._sums[request.query]
            first = max((request.start - start) // width, 0)
            results.append(sums[min((request.end - start) // width, last)] - sums[min(first, last)])
        return results

    def series(self, query: tree.MetricQuery, start: int, end: int, interval: int) -> list[Series]:
        """Raise an error: burn rates only need sums."""
        raise NotImplementedError(f"{query} from {start} to {end} by {interval}: only sums are supported")


def burn_rate_queries(slo: Slo) -> dict[tuple[int, int], tree.BurnRate]:
    """Return the burn-rate queries of an SLO's Datadog monitors, by their long and short window in seconds."""
    queries: dict[tuple[int, int], tree.BurnRate] = {}
    for document in documents.documents([slo]):
        if document.kind is Kind.MONITOR:
            query, _ = parse_monitor_query(str(document.body["type"]), str(document.body["query"]))
            if isinstance(query, tree.BurnRate):
                queries[query.long_window_s, query.short_window_s] = query
    return queries


def evaluate(
    alert: BurnRateAlert, query: tree.BurnRate, slo: Slo, history: History, first: int = 0
) -> NDArray[np.bool_]:
    """Return whether a monitor is triggered at the end of each step, evaluated as often as Datadog does.

    Steps before `first` are skipped, to save time where nothing has failed yet.
    """
    source = HistorySource(history)
    target = Target(query.over, slo.objective)
    over = MetricSlo(None, _BAD, _TOTAL, (target,))
    thresholds = Thresholds(query.comparator, query.threshold)
    windows = (query.long_window_s, query.short_window_s)
    # The monitors of SLOs have no options that depend on time, such as a renotification.
    group_states: Mapping[Group, GroupState] = {}
    rules, triggered = MonitorOptions(alert.cadence_s), False
    states = np.zeros(len(history.total), dtype=np.bool_)
    for index, now in enumerate(history.clock[first:].tolist(), first):
        if now % alert.cadence_s == 0:
            measured = counts(over, [(now - window, now) for window in windows], source)
            evaluation = evaluate_burn_rates(target, [burn_of(target, count) for count in measured], thresholds)
            group_states = advance(group_states, MonitorResult({(): evaluation}, now), rules, touch=False).group_states
            triggered = worst_state(group_states) is State.ALERT and _passes_guard(alert, evaluation)
        states[index] = triggered
    return states


def _passes_guard(alert: BurnRateAlert, evaluation: Evaluation) -> bool:
    """Return whether the long window has enough events and failures; a composite monitor checks this at Datadog."""
    long = evaluation.values["long"]
    return bool(long["total"] >= alert.min_events and long["bad"] >= alert.min_failures)
