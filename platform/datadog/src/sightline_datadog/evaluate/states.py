"""The data model of monitor states, transitions and notifications."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

Group = tuple[str, ...]
"""The sorted tags (`key:value`) of a group; `()` for a monitor without groups."""


class State(StrEnum):
    """Datadog's states, and `NOT EVALUATED` for monitors that are not supported here."""

    OK = "OK"
    WARN = "WARN"
    ALERT = "ALERT"
    NO_DATA = "NO DATA"
    NOT_EVALUATED = "NOT EVALUATED"


@dataclass(frozen=True, slots=True)
class Evaluation:
    """The result of evaluating a monitor or one of its groups: the state, the reason in words, and the numbers.

    `state` None keeps the previous state. `holds` are the states whose recovery threshold is not passed: a group in one
    of them stays there. `missing`: there was no data, and `state` follows from the monitor's options.
    """

    state: State | None
    reason: str
    values: Mapping[str, Any] = field(default_factory=dict)
    missing: bool = False
    holds: frozenset[State] = frozenset()


@dataclass(frozen=True, slots=True)
class GroupState:
    """The state of a monitor's group, and what must be remembered between evaluations.

    Times are Unix seconds; None means never.

    Args:
        state: the current state.
        since: when it changed to this state.
        at: the last evaluation.
        reason: the reason for the state, in words.
        values: the numbers behind it.
        reported: when it first had data. Before that, it is in NO DATA without a notification.
        missing: since when it has no data; None if it has data.
        first_triggered: when it left OK; None if it is in OK.
        last_triggered: when it last changed to ALERT, WARN, or NO DATA with a notification.
        last_no_data: when it last changed to NO DATA.
        last_resolved: when it last changed to OK.
        told: the state of the last notification, also if it was muted; None after a recovery.
        aloud: whether that notification was sent rather than muted.
        last_notified: when the last notification was sent.
        renotified: how many notifications of the current state were repeated.
        muted: the end of the downtime at the last evaluation, infinity if it has none; None if it was not muted.
    """

    state: State
    since: int
    at: int
    reason: str = ""
    values: Mapping[str, Any] = field(default_factory=dict)
    reported: int | None = None
    missing: int | None = None
    first_triggered: int | None = None
    last_triggered: int | None = None
    last_no_data: int | None = None
    last_resolved: int | None = None
    told: State | None = None
    aloud: bool = False
    last_notified: int | None = None
    renotified: int = 0
    muted: float | None = None


@dataclass(frozen=True, slots=True)
class Transition:
    """A change of a group's state, with the numbers behind it; `notifies`: whether there is a notification."""

    at: int
    before: State
    after: State
    reason: str
    values: Mapping[str, Any] = field(default_factory=dict)
    group: Group = ()
    notifies: bool = False


class Occasion(StrEnum):
    """The cause of a notification."""

    TRANSITION = "transition"
    RENOTIFY = "renotify"
    DOWNTIME_END = "downtime end"


@dataclass(frozen=True, slots=True)
class Notification:
    """A notification; it is not sent if it is `muted`.

    `group_state` is the state of the group that caused it, and `group` its tags; with `notify_by`, some of them.
    """

    at: int
    group: Group
    before: State
    after: State
    occasion: Occasion
    group_state: GroupState
    muted: bool = False


_SEVERITY = (State.OK, State.NO_DATA, State.NOT_EVALUATED, State.WARN, State.ALERT)


def worst(states: Iterable[State]) -> State:
    """Return the worst state; NO DATA if there are none."""
    return max(states, key=_SEVERITY.index, default=State.NO_DATA)
