"""Updates the state of one group after an evaluation: transitions, missing data, renotification, downtimes."""

from dataclasses import dataclass, replace
from typing import Any

from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.monitor_options import RENOTIFY_ENDS_S, MonitorOptions
from sightline_datadog.evaluate.states import Evaluation, GroupState, Notification, Occasion, State, Transition

FOREVER = float("inf")
_BAD = frozenset({State.ALERT, State.WARN, State.NO_DATA})
_RANK = {State.WARN: 1, State.ALERT: 2}


@dataclass(frozen=True, slots=True)
class Muting:
    """An active downtime. It mutes notifications; states still change.

    Args:
        until: its end in Unix seconds; infinity if it has none.
        first_recovery: whether the first recovery from an alert that was sent before the downtime is still notified.
        at_end: the states that are notified again when the downtime expires.
    """

    until: float = FOREVER
    first_recovery: bool = True
    at_end: frozenset[State] = _BAD


@dataclass(frozen=True, slots=True)
class Step:
    """The result of an evaluation for a group. `group_state` None: the group is removed."""

    group_state: GroupState | None
    transition: Transition | None = None
    notification: Notification | None = None


def is_unchanged(
    before: GroupState,
    evaluation: Evaluation,
    group: Group,
    rules: MonitorOptions,
    now: int,
    *,
    muting: Muting | None = None,
) -> bool:
    """Whether an evaluation changes nothing but the time: it has the same state, and no timer has expired."""
    if muting is not None or before.muted is not None:
        return False
    missing = evaluation.missing or evaluation.state is State.NO_DATA
    if missing is (before.missing is None) or _renotifies(before, rules, now):
        return False
    return _keeps_state(before, evaluation, group, rules, now) if missing else evaluation.state is before.state


def _keeps_state(before: GroupState, evaluation: Evaluation, group: Group, rules: MonitorOptions, now: int) -> bool:
    """Whether a group without data keeps its state."""
    if before.reported is None:
        return evaluation.state is not State.NOT_EVALUATED
    gone_s = now - (before.missing or now)
    if group and gone_s >= rules.retention_s:
        return False
    return _state_without_data(before.state, evaluation.state, gone_s, rules) is before.state


def _state_without_data(before: State, wanted: State | None, gone_s: int, rules: MonitorOptions) -> State:
    """Return the state of a group without data for `gone_s` seconds; `wanted` is the result of the evaluation."""
    if wanted is not None and wanted is not State.NO_DATA:
        return wanted
    if rules.resolve_after_s is not None and gone_s >= rules.resolve_after_s:
        return State.OK
    return before if wanted is None or gone_s < rules.no_data_after_s else State.NO_DATA


def update_group(
    before: GroupState | None,
    evaluation: Evaluation,
    group: Group,
    rules: MonitorOptions,
    now: int,
    *,
    muting: Muting | None = None,
) -> Step:
    """Update one group after an evaluation.

    Args:
        before: its previous state; None for a new group.
        evaluation: the result of the evaluation.
        group: its tags.
        rules: the monitor's options.
        now: the time of the evaluation, in Unix seconds.
        muting: its active downtime.
    """
    return _GroupUpdate(before or GroupState(State.NO_DATA, now, now), evaluation, group, rules, now, muting).step()


@dataclass(frozen=True, slots=True)
class _GroupUpdate:
    old: GroupState
    evaluation: Evaluation
    group: Group
    rules: MonitorOptions
    now: int
    muting: Muting | None

    def step(self) -> Step:
        old, evaluation, now = self.old, self.evaluation, self.now
        missing = evaluation.missing or evaluation.state is State.NO_DATA
        reported = old.reported
        if reported is None and not missing and evaluation.state is not State.NOT_EVALUATED:
            reported = now
        since = (now if old.missing is None else old.missing) if missing else None
        if since is not None and self.group and (reported is None or now - since >= self.rules.retention_s):
            return Step(None)
        state, reason = evaluation.state, evaluation.reason
        if state is not State.NOT_EVALUATED:
            if reported is None:
                # "The monitor must be able to evaluate data before alerting on missing data."
                state = old.state
            else:
                state, reason = self.present(reported) if since is None else self.absent(since)
        muted = None
        if self.muting is not None:
            muted = self.muting.until if state in self.muting.at_end else FOREVER
        # Collected first, so that a replay creates only one new object for each step.
        fields = {
            "at": now,
            "reason": reason,
            "values": evaluation.values,
            "reported": reported,
            "missing": since,
            "muted": muted,
        }
        return self.keep_state(fields) if state is old.state else self.changed(fields, state)

    def present(self, reported: int) -> tuple[State, str]:
        """Return the new state of a group with data, and the reason."""
        ready = reported + self.rules.new_group_delay_s
        if self.group and self.now < ready:
            return self.old.state, f"new group, evaluated in {ready - self.now} s"
        evaluation, before = self.evaluation, self.old.state
        wanted = evaluation.state or before
        for state in (State.ALERT, State.WARN):
            # Until the recovery threshold is passed, the worse state remains.
            if state in evaluation.holds and _RANK.get(before, 0) >= _RANK[state] > _RANK.get(wanted, 0):
                wanted = state
        return wanted, evaluation.reason

    def absent(self, since: int) -> tuple[State, str]:
        """Return the new state of a group without data, and the reason."""
        wanted, resolve_s = self.evaluation.state, self.rules.resolve_after_s
        gone_s = self.now - since
        state = _state_without_data(self.old.state, wanted, gone_s, self.rules)
        if resolve_s is not None and gone_s >= resolve_s and wanted in {None, State.NO_DATA}:
            return state, f"no data for {resolve_s // 3600} h, resolved by `timeout_h`"
        return state, self.evaluation.reason

    def changed(self, fields: dict[str, Any], state: State) -> Step:
        """Return the step into another state."""
        old, now, muting = self.old, self.now, self.muting
        # No notification if it was only NOT EVALUATED in between.
        again = old.state is State.NOT_EVALUATED and old.told is state
        triggers = fields["reported"] is not None and self.rules.notifies(state) and not again
        recovers = state is State.OK and old.told is not None
        fields |= {"state": state, "since": now, "renotified": 0}
        if triggers:
            first = now if old.first_triggered is None else old.first_triggered
            fields |= {"told": state, "last_triggered": now, "first_triggered": first}
        if state is State.NO_DATA:
            fields["last_no_data"] = now
        if state is State.OK:
            fields |= {"told": None, "last_resolved": now}
        notifies = triggers or recovers
        transition = Transition(now, old.state, state, fields["reason"], fields["values"], self.group, notifies)
        if not notifies:
            return Step(_reset_after_recovery(replace(old, **fields)), transition)
        # The first recovery is sent even in a downtime, because other systems close their incidents with it.
        is_sent = muting is None or (recovers and old.aloud and muting.first_recovery)
        fields |= {"aloud": is_sent and not recovers, "last_notified": now if is_sent else old.last_notified}
        new = replace(old, **fields)
        notification = Notification(now, self.group, old.state, state, Occasion.TRANSITION, new, muted=not is_sent)
        return Step(_reset_after_recovery(new), transition, notification)

    def keep_state(self, fields: dict[str, Any]) -> Step:
        """Return the step that keeps the state; it may notify again."""
        old, now = self.old, self.now
        if self.muting is not None:
            return Step(replace(old, **fields))
        if old.muted is not None and now >= old.muted and old.told is old.state:
            occasion = Occasion.DOWNTIME_END
            fields |= {"aloud": True, "last_notified": now}
        elif _renotifies(old, self.rules, now):
            occasion = Occasion.RENOTIFY
            fields |= {"aloud": True, "last_notified": now, "renotified": old.renotified + 1}
        else:
            return Step(replace(old, **fields))
        new = replace(old, **fields)
        return Step(new, None, Notification(now, self.group, old.state, old.state, occasion, new))


def _reset_after_recovery(group_state: GroupState) -> GroupState:
    """Reset `first_triggered` after a recovery. The recovery's notification still needs it."""
    if group_state.state is State.OK and group_state.first_triggered is not None:
        return replace(group_state, first_triggered=None)
    return group_state


def next_timer(group_state: GroupState, rules: MonitorOptions, now: int) -> float:
    """Return when the next timer of a group expires after `now`, in Unix seconds; infinity for never."""
    times: list[float] = []
    if group_state.missing is not None:
        waits = [rules.no_data_after_s, rules.retention_s]
        waits += [rules.resolve_after_s] if rules.resolve_after_s is not None else []
        times += [group_state.missing + wait for wait in waits]
    if group_state.reported is not None:
        times.append(group_state.reported + rules.new_group_delay_s)
    if rules.renotify_s is not None and group_state.told is group_state.state:
        times.append(_last_notified(group_state) + rules.renotify_s)
    return min((time for time in times if time > now), default=FOREVER)


def _last_notified(group_state: GroupState) -> int:
    last = group_state.last_notified
    return group_state.since if last is None else max(last, group_state.since)


def _renotifies(group_state: GroupState, rules: MonitorOptions, now: int) -> bool:
    if (
        rules.renotify_s is None
        or group_state.told is not group_state.state
        or group_state.state not in rules.renotify_states
    ):
        return False
    if rules.renotify_times is None:
        if now - group_state.since > RENOTIFY_ENDS_S:
            return False
    elif group_state.renotified >= rules.renotify_times:
        return False
    return now - _last_notified(group_state) >= rules.renotify_s
