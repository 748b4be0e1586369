"""Downtimes that mute a monitor."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from sightline_datadog.evaluate.downtimes import Downtime, end_states, list_query_tags, muting, silenced
from sightline_datadog.evaluate.group_state import FOREVER, Muting
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.scopes import list_scope_tags, selects_monitor
from sightline_local.api.downtime_match import list_required_keys
from sightline_local.api.downtime_schedules import Period, find_active_period
from sightline_local.tag_index import SelectorIndex


class ActiveDowntimes:
    """The downtimes that are active at one time."""

    def __init__(self, scheduled: Sequence[Mapping[str, Any]], now: int) -> None:
        self._now = now
        active = [(body, _downtime(body, period)) for body in scheduled if (period := find_active_period(body, now))]
        self._has_active = bool(active)
        self._index = SelectorIndex(active, lambda pair: [*list_required_keys(pair[0]), *_list_scope_tags(pair[1])])

    def match(self, monitor: Mapping[str, Any]) -> Callable[[Group], Muting | None]:
        """Return a function that finds what mutes a group of a monitor, including the monitor's `silenced` option."""
        own_downtimes = silenced(monitor.get("options") or {}, self._now)
        own = SelectorIndex(own_downtimes, _list_scope_tags)
        query_tags = list_query_tags(monitor) if own_downtimes or self._has_active else ()
        monitor_tags = monitor.get("tags", ())

        def find_muting(group: Group) -> Muting | None:
            tags = (*group, *query_tags)
            lowered = [tag.lower() for tag in tags]
            candidates = self._index.find_candidates([monitor["id"], *monitor_tags, *lowered])
            scheduled = [
                downtime for body, downtime in candidates if selects_monitor(body, monitor["id"], monitor_tags)
            ]
            return muting(own.find_candidates(lowered) + scheduled, tags, self._now)

        return find_muting


def _list_scope_tags(downtime: Downtime) -> list[str]:
    """Return tags that every group in the scope of a downtime has."""
    return list_scope_tags(downtime.scope)


def _downtime(body: Mapping[str, Any], period: Period) -> Downtime:
    start, end = period
    until = FOREVER if end is None else float(end)
    notify_states = end_states(body["notify_end_states"]) if "expired" in body["notify_end_types"] else frozenset()
    first = not body["mute_first_recovery_notification"]
    return Downtime(" AND ".join(body["scope"]), float(start), until, Muting(until, first, notify_states))
