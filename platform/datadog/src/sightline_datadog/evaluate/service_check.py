"""Evaluates service checks: `"http.can_connect".over("env:prod").by("host").last(4).count_by_status()`.

The state changes after as many equal statuses in a row as the threshold says. https://docs.datadoghq.com/monitors/types/service_check/
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import takewhile
from typing import Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import MonitorResult, Sources
from sightline_datadog.evaluate.no_data import evaluate_no_data, no_data_delay_s
from sightline_datadog.evaluate.states import Evaluation, State
from sightline_datadog.query.alert_nodes import ServiceCheck
from sightline_datadog.query.tree import call_tags

NAMES = ("ok", "warning", "critical", "unknown")
_STATES = {"ok": State.OK, "warning": State.WARN, "critical": State.ALERT}
DEFAULT_NO_DATA_DELAY_S = 24 * 3600
"""The default time without a status until NO DATA."""


@dataclass(frozen=True, slots=True)
class CheckWatch:
    """A service-check monitor."""

    query: ServiceCheck
    options: Mapping[str, Any]

    def evaluate(self, sources: Sources, now: int) -> MonitorResult:
        """Evaluate the last statuses of each group.

        Raises:
            NotEvaluatedError: service checks are not available, or the query uses percentages.
        """
        if self.query.calls[-1].name != "count_by_status":
            raise NotEvaluatedError("percentages of service checks are not supported")
        if sources.checks is None:
            raise NotEvaluatedError("service checks are not available")
        by = call_tags(self.query.calls, "by")
        count = int((call_tags(self.query.calls, "last") or ("1",))[0])
        by_group = sources.checks.statuses(self.query, by, count, now)
        delay_s = no_data_delay_s(self.options, DEFAULT_NO_DATA_DELAY_S)
        no_data = evaluate_no_data(self.options, "no recent status", None)
        groups = {}
        for group, statuses in by_group.items():
            late = delay_s is not None and statuses and now - statuses[-1][0] >= delay_s
            groups[group] = (
                no_data if late or not statuses else self._evaluate_statuses([status for _, status in statuses])
            )
        if not by:
            return MonitorResult({(): groups.get((), no_data)}, now, no_data)
        return MonitorResult(groups, now, no_data)

    def _evaluate_statuses(self, statuses: Sequence[int]) -> Evaluation:
        last = NAMES[statuses[-1]] if 0 <= statuses[-1] < len(NAMES) else "unknown"
        row = len(list(takewhile(lambda status: status == statuses[-1], reversed(statuses))))
        given = self.options.get("thresholds") or {}
        # By default, one status is enough for each state.
        needed = int(given.get(last) or 1)
        values = {"status": last, "in_a_row": row, "threshold": needed}
        reason = f"{last} {row} times in a row, {needed} required"
        if row < needed or last == "unknown":
            return Evaluation(None, f"{reason}; state unchanged", values)
        return Evaluation(_STATES[last], reason, values)
