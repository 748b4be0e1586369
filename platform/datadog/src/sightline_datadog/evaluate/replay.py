"""Replays a monitor over past data.

`replay_marks` finds the moments at which the result may change, for all moments at once. Only these are evaluated. For
monitors that it does not support, every moment is.

@@Replays a monitor over past data, with its notifications; skips evaluations that cannot change anything.
"""

from __future__ import annotations

from bisect import bisect_left
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.cadence import evaluation_times
from sightline_datadog.evaluate.group_state import FOREVER, next_timer
from sightline_datadog.evaluate.monitor import evaluate, prepare
from sightline_datadog.evaluate.monitor_options import read_options
from sightline_datadog.evaluate.state_machine import advance, unmuted

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

    from sightline_datadog.evaluate.interface import Group, MonitorResult, Sources
    from sightline_datadog.evaluate.monitor import Monitor
    from sightline_datadog.evaluate.monitor_options import MonitorOptions
    from sightline_datadog.evaluate.state_machine import Muted, StateUpdate
    from sightline_datadog.evaluate.states import Evaluation, GroupState


@dataclass(frozen=True, slots=True)
class Stretch:
    """Successive evaluations with the same result: the first one, and the Unix seconds of all."""

    result: MonitorResult
    moments: Sequence[int]

    def results(self) -> Iterator[MonitorResult]:
        """Yield the result of each evaluation, with the values of the first."""
        return (self.result if moment == self.result.at else replace(self.result, at=moment) for moment in self.moments)


def replay(body: Mapping[str, Any], sources: Sources, start: int, end: int) -> Iterator[Stretch]:
    """Evaluate a monitor as often as Datadog does, from `start` up to but not including `end`.

    The data must not change during the replay, so this is not for composites, which depend on other monitors.
    """
    monitor = prepare(body)
    moments = list(evaluation_times(body, start, end))
    if not moments:
        return
    changes = _changes(monitor, sources, moments)
    found = monitor.evaluate(sources, moments[0])
    first = 0
    for position in changes:
        if position == 0:
            continue
        now = monitor.evaluate(sources, moments[position])
        if not same_result(found, now):
            yield Stretch(found, moments[first:position])
            found, first = now, position
    yield Stretch(found, moments[first:])


def _changes(monitor: Monitor, sources: Sources, moments: Sequence[int]) -> Sequence[int]:
    # Imported here because it needs numpy, which single evaluations do not.
    from sightline_datadog.evaluate.replay_change_points import changes

    found = changes(monitor, sources, moments)
    return range(len(moments)) if found is None else found


def same_result(one: MonitorResult, other: MonitorResult) -> bool:
    """Whether two evaluations have the same states for the same groups."""
    return (
        one.groups.keys() == other.groups.keys()
        and all(_same(each, other.groups[group]) for group, each in one.groups.items())
        and _same(one.absent, other.absent)
    )


def _same(one: Evaluation | None, other: Evaluation | None) -> bool:
    if one is None or other is None:
        return one is other
    return one.state is other.state and one.missing == other.missing and one.holds == other.holds


def groups_of(stretches: Sequence[Stretch]) -> set[Group]:
    """Return all groups that had a value at any time."""
    return {group for stretch in stretches for group in stretch.result.groups}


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
    stretches: Iterable[Stretch],
    rules: MonitorOptions,
    body: Mapping[str, Any],
    sources: Sources,
    muted: Muted | None = None,
) -> Iterator[tuple[int, StateUpdate]]:
    """Apply evaluations to a monitor's states, and yield the changes as `replay_monitor` does."""
    group_states: Mapping[Group, GroupState] = {}
    for stretch in stretches:
        moments, position = stretch.moments, 0
        while position < len(moments):
            at = moments[position]
            found = stretch.result if at == stretch.result.at else replace(stretch.result, at=at)
            moved = advance(group_states, found, rules, muted or unmuted, touch=False)
            if (moved.notifications or moved.transitions) and at != stretch.result.at:
                # The stretch has the values of its first evaluation; a notification needs the current ones.
                moved = advance(group_states, evaluate(body, sources, at), rules, muted or unmuted, touch=False)
            if moved.group_states is not group_states:
                group_states = moved.group_states
                yield at, moved
            position += 1
            if muted is None:
                next_at = min((next_timer(state, rules, at) for state in group_states.values()), default=FOREVER)
                position = max(position, bisect_left(moments, next_at))
