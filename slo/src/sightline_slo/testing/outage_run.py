"""Runs the Datadog monitors of an SLO through the local backend's evaluator, before and during a total outage.

Only the moments that decide are evaluated: healthy traffic, and a minute before and after each alert is due.
"""

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from sightline_core.durations import format_duration
from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.cadence import MAX_CADENCE_S, evaluation_times
from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Group, Sources
from sightline_datadog.evaluate.monitor import prepare
from sightline_datadog.evaluate.monitor_options import read_options
from sightline_datadog.evaluate.state_machine import advance, worst_state
from sightline_datadog.evaluate.states import GroupState, State
from sightline_slo.testing.outage_series import START, OutageSource, Phases

type States = dict[str, Mapping[Group, GroupState]]

TOLERANCE_S = 60
_HEALTHY_S = (-86400, 0)
"""When healthy traffic is evaluated: twice, so that no group is new when the outage begins."""


@dataclass(frozen=True, slots=True)
class DueAlert:
    """An alert that the spec promises.

    Args:
        monitors: the monitors that must alert, by their keys without the SLO's, such as `page-fast` and `page`.
        due_s: the time from the start of the outage until their condition holds.
        cadence_s: how often the condition is evaluated.
        on_silence: whether the outage is one without any event, instead of one in which all events fail.
    """

    monitors: tuple[str, ...]
    due_s: float
    cadence_s: int
    on_silence: bool = False


class OutageRun:
    """The monitors among the documents of one SLO, whose points arrive `lateness_s` seconds late."""

    def __init__(self, documents: Sequence[Document], lateness_s: int) -> None:
        (slo,) = (document for document in documents if document.kind is Kind.SLO)
        self._key = slo.key
        self._slos = {f"${{slo:{slo.key}}}": slo.body}
        self._monitors = {
            f"${{monitor:{document.key}}}": document.body for document in documents if document.kind is Kind.MONITOR
        }
        self._prepared = {name: (prepare(body), read_options(body)) for name, body in self._monitors.items()}
        self._lateness_s = lateness_s

    def find_problems(self, phases: Phases, alerts: Sequence[DueAlert]) -> Iterator[str]:
        """Yield what the monitors do differently from the alerts.

        Raises:
            NotEvaluatedError: the evaluator does not support one of the monitors.
        """
        healthy: States = {}
        for after_s in _HEALTHY_S:
            healthy = self._evaluate(list(self._monitors), healthy, phases, after_s)
        for name, body in self._monitors.items():
            # The condition on enough events is the only one that healthy traffic meets.
            if worst_state(healthy[name]) in {State.ALERT, State.WARN} and "part:events" not in body["tags"]:
                yield f"`{self._shorten(name)}` fires on healthy traffic"
        for alert in alerts:
            yield from self._check_alert(alert, healthy, replace(phases, outage={}) if alert.on_silence else phases)

    def _check_alert(self, alert: DueAlert, healthy: States, phases: Phases) -> Iterator[str]:
        """Other monitors keep their healthy state, so that each window must reach a combined page by itself."""
        names = [f"${{monitor:{self._key}-{monitor}}}" for monitor in alert.monitors]
        if missing := [name for name in names if name not in self._monitors]:
            yield f"`{self._shorten(missing[0])}` has no monitor"
            return
        evaluated = [*list_part_ids(self._monitors[names[0]]), *names]
        early_s = math.floor(alert.due_s) - TOLERANCE_S
        late_s = math.ceil(alert.due_s) + alert.cadence_s + TOLERANCE_S
        early = self._evaluate(evaluated, healthy, phases, early_s) if early_s > 0 else healthy
        late = self._evaluate(evaluated, early, phases, late_s)
        outage = "without any event" if alert.on_silence else "of a total outage"
        for name in names:
            if worst_state(late[name]) is not State.ALERT:
                yield f"`{self._shorten(name)}` has not fired after {_format_minutes(late_s)} {outage}"
                return
            if worst_state(early[name]) is State.ALERT and worst_state(healthy[name]) is not State.ALERT:
                yield f"`{self._shorten(name)}` fires too early, after {_format_minutes(early_s)} {outage}"
                return

    def _evaluate(self, names: Sequence[str], before: States, phases: Phases, after_s: int) -> States:
        """Return the states `after_s` seconds into the outage. `names` has parts before their composite monitor."""
        states = dict(before)

        def find_standing(name: str) -> dict[Group, State]:
            return {group: known.state for group, known in states.get(name, {}).items()}

        for name in filter(self._monitors.__contains__, names):
            states.setdefault(name, {})
            now = _find_last_evaluation(self._monitors[name], START + after_s)
            if now is None:
                continue
            metrics = OutageSource(phases, now - self._lateness_s)
            sources = Sources(metrics, self._slos.get, find_standing=find_standing)
            monitor, options = self._prepared[name]
            result = monitor.evaluate(sources, now)
            for evaluation in result.groups.values():
                if evaluation.state is State.NOT_EVALUATED:
                    raise NotEvaluatedError(evaluation.reason)
            states[name] = advance(states[name], result, options).group_states
        return states

    def _shorten(self, name: str) -> str:
        return name.removeprefix(f"${{monitor:{self._key}-").removesuffix("}")


def _find_last_evaluation(monitor: Mapping[str, Any], moment: int) -> int | None:
    """Return when a monitor was last evaluated; None if its own schedule leaves out the last half hour."""
    return max(evaluation_times(monitor, moment - MAX_CADENCE_S, moment + 1), default=None)


def _format_minutes(seconds: int) -> str:
    return format_duration(max(seconds // 60, 1) * 60, "hm")
