"""Evaluates service checks: `"http.can_connect".over("env:prod").by("host").last(4).count_by_status()`.

The state changes after as many equal statuses in a row as the threshold says. https://docs.datadoghq.com/monitors/types/service_check/
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import MonitorResult
from sightline_datadog.evaluate.no_data import missing, no_data_delay_s
from sightline_datadog.evaluate.states import Evaluation, State

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from sightline_datadog.evaluate.interface import Sources
    from sightline_datadog.query.alerts import ServiceCheck

NAMES = ("ok", "warning", "critical", "unknown")
_STATES = {"ok": State.OK, "warning": State.WARN, "critical": State.ALERT}
DEFAULT_PATIENCE_S = 24 * 3600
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
        by = self._arguments("by")
        count = int((self._arguments("last") or ("1",))[0])
        found = sources.checks.statuses(self.query, by, count, now)
        patience = no_data_delay_s(self.options, DEFAULT_PATIENCE_S)
        gone = missing(self.options, "no recent status", None)
        groups = {}
        for group, statuses in found.items():
            late = patience is not None and statuses and now - statuses[-1][0] >= patience
            groups[group] = gone if late or not statuses else self._judge([status for _, status in statuses])
        if not by:
            return MonitorResult({(): groups.get((), gone)}, now, gone)
        return MonitorResult(groups, now, gone)

    def _arguments(self, name: str) -> tuple[str, ...]:
        return tuple(
            part.strip("\"' ")
            for call in self.query.calls
            if call.name == name
            for argument in call.arguments
            for part in argument.strip("\"' ").split(",")
        )

    def _judge(self, statuses: Sequence[int]) -> Evaluation:
        last = NAMES[statuses[-1]] if 0 <= statuses[-1] < len(NAMES) else "unknown"
        row = 0
        for status in reversed(statuses):
            if status != statuses[-1]:
                break
            row += 1
        given = self.options.get("thresholds") or {}
        # By default, one status is enough for each state.
        needed = int(given.get(last) or 1)
        values = {"status": last, "in_a_row": row, "threshold": needed}
        reason = f"{last} {row} times in a row, {needed} required"
        if row < needed or last == "unknown":
            return Evaluation(None, f"{reason}; state unchanged", values)
        return Evaluation(_STATES[last], reason, values)
