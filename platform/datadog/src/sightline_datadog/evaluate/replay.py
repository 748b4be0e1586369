"""Replays a monitor over past data, with its notifications.

`replay_change_points` finds the moments at which the result may change, for all moments at once. Only these are
evaluated. For monitors that it does not support, every moment is.
"""

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from sightline_datadog.evaluate.cadence import evaluation_times
from sightline_datadog.evaluate.group_state import FOREVER, next_timer
from sightline_datadog.evaluate.interface import Group, MonitorResult, Sources
from sightline_datadog.evaluate.monitor import Monitor, evaluate, prepare
from sightline_datadog.evaluate.monitor_options import MonitorOptions, read_options
from sightline_datadog.evaluate.state_machine import Muted, StateUpdate, advance, unmuted
from sightline_datadog.evaluate.states import Evaluation, GroupState


@dataclass(frozen=True, slots=True)
class Segment:
    """Successive evaluations with the same result: the first one, and the Unix seconds of all."""

    result: MonitorResult
    moments: Sequence[int]

    def results(self) -> Iterator[MonitorResult]:
        """Yield the result of each evaluation, with the values of the first."""
        return (self.result if moment == self.result.at else replace(self.result, at=moment) for moment in self.moments)


def replay(body: Mapping[str, Any], sources: Sources, start: int, end: int) -> Iterator[Segment]:
    """Evaluate a monitor as often as Datadog does, from `start` up to but not including `end`.

    The data must not change during the replay, so this is not for composites, which depend on other monitors.
    """
    monitor = prepare(body)
    moments = list(evaluation_times(body, start, end))
    if not moments:
        return
    changes = _changes(monitor, sources, moments)
    result = monitor.evaluate(sources, moments[0])
    first = 0
    for position in changes:
        if position == 0:
            continue
        now = monitor.evaluate(sources, moments[position])
        if not same_result(result, now):
            yield Segment(result, moments[first:position])
            result, first = now, position
    yield Segment(result, moments[first:])


def _changes(monitor: Monitor, sources: Sources, moments: Sequence[int]) -> Sequence[int]:
    # Imported here because it needs numpy, which single evaluations do not.
    from sightline_datadog.evaluate.replay_change_points import changes

    positions = changes(monitor, sources, moments)
    return range(len(moments)) if positions is None else positions


def same_result(one: MonitorResult, other: MonitorResult) -> bool:
    """Whether two evaluations have the same states for the same groups."""
    return (
        one.groups.keys() == other.groups.keys()
        and all(_same(evaluation, other.groups[group]) for group, evaluation in one.groups.items())
        and _same(one.absent, other.absent)
    )


def _same(one: Evaluation | None, other: Evaluation | None) -> bool:
    if one is None or other is None:
        return one is other
    return one.state is other.state and one.missing == other.missing and one.holds == other.holds


def replay_monitor(
    body: Mapping[str, Any], sources: Sources, start: int, end: int, muted: Muted | None = None
) -> Iterator[tuple[int, StateUpdate]]:
    """Evaluate a monitor as often as Datadog does, from `start` up to but not including `end`.

    Args:
        body: the monitor as returned by Datadog's API.
        sources: the data; it must not change during the replay.
        start: Unix seconds.
        end: Unix seconds.
        muted: returns the active downtime of a group; None if there are no downtimes, which is faster.

    Yields:
        The second and the changes of each evaluation that changed anything, and always the first one.
    """
    rules = read_options(body)
    yield from walk(replay(body, sources, start, end), rules, body, sources, muted)


def walk(
    segments: Iterable[Segment],
    rules: MonitorOptions,
    body: Mapping[str, Any],
    sources: Sources,
    muted: Muted | None = None,
) -> Iterator[tuple[int, StateUpdate]]:
    """Apply evaluations to a monitor's states, and yield the changes as `replay_monitor` does."""
    group_states: Mapping[Group, GroupState] = {}
    for segment in segments:
        moments, position = segment.moments, 0
        while position < len(moments):
            at = moments[position]
            result = segment.result if at == segment.result.at else replace(segment.result, at=at)
            update = advance(group_states, result, rules, muted or unmuted, touch=False)
            if (update.notifications or update.transitions) and at != segment.result.at:
                # The segment has the values of its first evaluation; a notification needs the current ones.
                update = advance(group_states, evaluate(body, sources, at), rules, muted or unmuted, touch=False)
            if update.group_states is not group_states:
                group_states = update.group_states
                yield at, update
            position += 1
            if muted is None:
                next_at = min((next_timer(state, rules, at) for state in group_states.values()), default=FOREVER)
                position = max(position, bisect_left(moments, next_at))
