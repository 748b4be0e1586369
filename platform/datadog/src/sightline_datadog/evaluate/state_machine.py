"""Updates the states of a monitor's groups after an evaluation, and decides on notifications.

The caller keeps the mapping of groups to `GroupState` between evaluations.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace

from sightline_core.lookup_indexes import group_by
from sightline_datadog.evaluate.group_state import Muting, Step, is_unchanged, update_group
from sightline_datadog.evaluate.interface import Group, MonitorResult
from sightline_datadog.evaluate.monitor_options import MonitorOptions
from sightline_datadog.evaluate.states import (
    Evaluation,
    GroupState,
    Notification,
    Occasion,
    State,
    Transition,
    worst,
)

type Muted = Callable[[Group], Muting | None]
type GroupStates = Mapping[Group, GroupState]

_NO_DATA = Evaluation(None, "no data, state unchanged", missing=True)


def unmuted(_group: Group) -> Muting | None:
    """Mute nothing."""
    return None


@dataclass(frozen=True, slots=True)
class StateUpdate:
    """The new states of a monitor, and what changed. `forgotten` groups had no data for too long and were removed."""

    group_states: GroupStates
    transitions: tuple[Transition, ...] = ()
    notifications: tuple[Notification, ...] = ()
    forgotten: tuple[Group, ...] = ()


def advance(
    before: GroupStates, result: MonitorResult, rules: MonitorOptions, muted: Muted = unmuted, *, touch: bool = True
) -> StateUpdate:
    """Update all groups of a monitor after an evaluation.

    Args:
        before: the previous states of the groups; empty before the first evaluation.
        result: the result of the evaluation.
        rules: the monitor's options.
        muted: returns the active downtime of a group.
        touch: whether groups without a change get the new time and values, too. If not, and nothing changed, the result
            has `before` itself, which is faster.

    Returns:
        The states of all known groups, in order of appearance. A monitor that never had data has the group `()` in NO
        DATA.
    """
    steps: dict[Group, Step] = {}
    now = result.at
    for group, evaluation in result.groups.items():
        old, muting = before.get(group), muted(group)
        if touch or old is None or not is_unchanged(old, evaluation, group, rules, now, muting=muting):
            steps[group] = update_group(old, evaluation, group, rules, now, muting=muting)
    absent = result.absent or _NO_DATA
    for group, old in before.items():
        if group not in result.groups:
            muting = muted(group)
            if touch or not is_unchanged(old, absent, group, rules, now, muting=muting):
                steps[group] = update_group(old, absent, group, rules, now, muting=muting)
    if not before and not result.groups:
        steps[()] = update_group(None, absent, (), rules, now)
    if not steps:
        return StateUpdate(before)
    group_states = {group: steps[group].group_state if group in steps else old for group, old in before.items()}
    group_states |= {group: step.group_state for group, step in steps.items() if group not in before}
    if () in group_states and len(group_states) > 1 and () not in result.groups:
        # It was a placeholder until the first group reported.
        del group_states[()]
    kept = {group: group_state for group, group_state in group_states.items() if group_state is not None}
    return StateUpdate(
        kept or {(): GroupState(State.NO_DATA, now, now, absent.reason, absent.values, missing=now)},
        tuple(step.transition for step in steps.values() if step.transition is not None),
        _notifications(before, group_states, steps, rules),
        tuple(group for group, step in steps.items() if step.group_state is None and group in before),
    )


def worst_state(group_states: GroupStates) -> State:
    """Return the state of a monitor, which is that of its worst group."""
    return worst(state.state for state in group_states.values())


def worst_group(group_states: GroupStates) -> GroupState | None:
    """Return the worst state; of several, the latest. None without groups."""
    state = worst_state(group_states)
    return max(
        (group for group in group_states.values() if group.state is state), key=lambda group: group.since, default=None
    )


def _notifications(
    before: GroupStates, after: Mapping[Group, GroupState | None], steps: Mapping[Group, Step], rules: MonitorOptions
) -> tuple[Notification, ...]:
    notifications = tuple(step.notification for step in steps.values() if step.notification is not None)
    if rules.notify_by is None or not notifications:
        return notifications
    by = rules.notify_by
    merged: list[Notification] = []
    old, new = (group_by(states, lambda group: _scope(group, by)) for states in (before, after))
    for scope, members in group_by(notifications, lambda notification: _scope(notification.group, by)).items():
        was = worst(before[group].state for group in old.get(scope, ()))
        now = worst(current.state for group in new.get(scope, ()) if (current := after[group]) is not None)
        chosen = max(members, key=lambda member: (member.after is now, not member.muted))
        if chosen.occasion is not Occasion.TRANSITION:
            merged.append(replace(chosen, group=scope))
        elif was is not now:
            merged.append(replace(chosen, group=scope, before=was, after=now))
    return tuple(merged)


def _scope(group: Group, by: tuple[str, ...]) -> Group:
    return tuple(tag for tag in group if tag.partition(":")[0] in by)
