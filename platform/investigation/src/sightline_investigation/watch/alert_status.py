"""Follows a tracked alert through the states of its monitor's group."""

from typing import TYPE_CHECKING

from sightline_investigation.watch.model import GONE, TrackedAlert

if TYPE_CHECKING:
    from sightline_datadog.monitor_groups import GroupState


def find_start(tracked: TrackedAlert) -> float:
    """Return Unix seconds, if possible by the server's clock, since the watcher's may change with a restart."""
    return tracked.fired_at or tracked.alert.since / 1000


def is_firing(group: GroupState | None) -> bool:
    """Return whether a group is listed, and fires."""
    return group is not None and group.firing


def set_status(tracked: TrackedAlert, group: GroupState | None, now: int) -> None:
    """Give an alert the status of its group, which is None if it is no longer listed."""
    tracked.status = group.status if group else GONE
    if is_firing(group):
        tracked.ended_at = None
    elif tracked.ended_at is None:
        tracked.ended_at = find_end(tracked, group, now)


def has_resolved(tracked: TrackedAlert, group: GroupState | None) -> bool:
    """Return whether the server has seen the alert end, even if it fires again by now."""
    return group is not None and 0 < tracked.fired_at < group.resolved_at


def find_end(tracked: TrackedAlert, group: GroupState | None, now: int) -> int:
    """Return when an alert ended, if possible by the server's clock."""
    return min(group.resolved_at * 1000, now) if group and has_resolved(tracked, group) else now
