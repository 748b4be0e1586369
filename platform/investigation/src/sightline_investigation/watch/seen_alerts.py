"""Finds the alerts that began since the last poll, although the watcher's clock may differ from the server's."""

from collections.abc import Iterable

from sightline_datadog.monitor_groups import GroupState
from sightline_investigation.watch.model import State

_MAX_LEAD_MS = 15 * 60_000
"""How far the watcher's clock may be ahead. An alert that seems older than that at its first sight is history."""


def is_unseen(state: State, group: GroupState) -> bool:
    """Whether the last alert of a group is one that no poll has shown. Before the first poll, none is."""
    if state.polled_at is None:
        return False
    if state.seen is None:
        return group.fired_at * 1000 > state.polled_at
    last = state.seen.get(group.monitor_id, {}).get(group.group, 0)
    return group.fired_at > last and _is_recent(group.fired_at, state.polled_at)


def list_seen(state: State, groups: Iterable[GroupState], now: int) -> dict[int, dict[str, int]]:
    """Return `State.seen` after a poll. It keeps the groups that this list lacks, since the next may have them."""
    alerts = [(monitor, name, at) for monitor, own in (state.seen or {}).items() for name, at in own.items()]
    alerts += [(group.monitor_id, group.group, group.fired_at) for group in groups]
    seen: dict[int, dict[str, int]] = {}
    for monitor, name, fired_at in alerts:
        if _is_recent(fired_at, now):
            own = seen.setdefault(monitor, {})
            own[name] = max(fired_at, own.get(name, 0))
    return seen


def _is_recent(fired_at: int, now: int) -> bool:
    return fired_at * 1000 > now - _MAX_LEAD_MS
