"""Evaluates monitor SLOs: the share of time in which none of the monitors (or of the selected groups) is in ALERT.

WARN counts as up. NO DATA counts as down if the monitor notifies about it. Corrected time is left out.
https://docs.datadoghq.com/service_level_objectives/monitor/
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Group, Sources
from sightline_datadog.evaluate.intervals import Interval, clip, merge, total_length
from sightline_datadog.evaluate.metric_slo import Count
from sightline_datadog.evaluate.monitor_options import notifies_no_data
from sightline_datadog.evaluate.states import State


@dataclass(frozen=True, slots=True)
class MonitorSli:
    """The monitors of an SLO. With a single monitor, `groups` can select some of its groups; empty means all."""

    monitor_ids: tuple[str, ...]
    groups: tuple[Group, ...] = ()


def read_monitor_slo(body: Mapping[str, Any]) -> MonitorSli:
    """Read the monitors of an SLO.

    Raises:
        NotEvaluatedError: it has none.
    """
    ids = tuple(str(monitor_id) for monitor_id in body.get("monitor_ids") or ())
    if not ids:
        raise NotEvaluatedError("the SLO has no `monitor_ids`")
    groups = tuple(
        tuple(sorted(tag.strip() for tag in str(group).split(","))) for group in body.get("groups") or () if group
    )
    return MonitorSli(ids, groups)


def downtime(sli: MonitorSli, window: Interval, sources: Sources) -> tuple[dict[Group, list[Interval]], int]:
    """Return when each group of the monitors was down, and since when this is known, in Unix seconds.

    Raises:
        NotEvaluatedError: their history is not available, or contains NOT EVALUATED.
    """
    if sources.find_history is None:
        raise NotEvaluatedError("the history of monitors is not available")
    down: dict[Group, list[Interval]] = {}
    since = window[0]
    for monitor_id in sli.monitor_ids:
        history = sources.find_history(monitor_id, *window)
        if history is None:
            raise NotEvaluatedError(f"monitor {monitor_id} not found")
        since = max(since, history.since)
        monitor = sources.find_monitor(monitor_id) if sources.find_monitor else None
        bad = _bad_states(monitor)
        for group, states in history.states.items():
            if sli.groups and group not in sli.groups:
                continue
            if any(state is State.NOT_EVALUATED for _, state in states):
                name = (monitor or {}).get("name", monitor_id)
                raise NotEvaluatedError(f"monitor “{name}” was NOT EVALUATED in a part of the period")
            down[(f"monitor:{monitor_id}", *group)] = clip(_list_intervals(states, window[1], bad), window)
    return down, since


def _bad_states(body: Mapping[str, Any] | None) -> frozenset[State]:
    notifies = notifies_no_data((body or {}).get("options") or {})
    return frozenset({State.ALERT, State.NO_DATA}) if notifies else frozenset({State.ALERT})


def _list_intervals(states: Sequence[tuple[int, State]], end: int, bad: frozenset[State]) -> list[Interval]:
    edges = [second for second, _ in states[1:]] + [end]
    return [(second, edge) for (second, state), edge in zip(states, edges, strict=True) if state in bad]


def uptime(window: Interval, down: Sequence[Interval], since: int, counted: Sequence[Interval]) -> Count:
    """Return the seconds of downtime and of all `counted` time since the states are known."""
    start, end = window
    pieces = clip(counted, (max(start, since), end))
    bad = total_length(merge(piece for period in pieces for piece in clip(down, period)))
    total = total_length(pieces)
    return Count(start, end, float(bad), float(total)) if total else Count(start, end, None, None)
