"""Finds the downtimes that mute a group, from the monitor's option `silenced` and from downtime objects."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any

from sightline_datadog.evaluate.group_state import FOREVER, Muting
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.scopes import matches_scope
from sightline_datadog.evaluate.states import State
from sightline_datadog.query import read_monitor_query, tree
from sightline_datadog.query.filter_tags import list_fixed_tags


@dataclass(frozen=True, slots=True)
class Downtime:
    """A downtime of a monitor, from `start` up to but not including `end`, in Unix seconds."""

    scope: str
    start: float
    end: float = FOREVER
    muting: Muting = field(default_factory=Muting)
    id: str = field(default="", compare=False)

    def mutes(self, group: Group, now: float) -> bool:
        """Whether it mutes a group at `now`."""
        return self.start <= now < self.end and bool(matches_scope(self.scope, frozenset(group)))


def list_query_tags(monitor: Mapping[str, Any]) -> Group:
    """Return the tags that all series of a metric monitor have by its query. A scope takes them for tags of each group.

    https://docs.datadoghq.com/monitors/guide/scoping_downtimes/
    """
    return _read_query_tags(str(monitor.get("type")), str(monitor.get("query", "")))


@lru_cache(maxsize=4096)
def _read_query_tags(kind: str, text: str) -> Group:
    query, _ = read_monitor_query(kind, text)
    if not isinstance(query, tree.MetricAlert):
        return ()
    required = [{tag.lower() for tag in list_fixed_tags(metric.where)} for metric in tree.queries(query.expression)]
    return tuple(sorted(set.intersection(*required))) if required else ()


def silenced(options: Mapping[str, Any], now: float) -> tuple[Downtime, ...]:
    """Return the downtimes in the option `silenced`, which maps scopes to their end; null for no end."""
    held = options.get("silenced")
    if not isinstance(held, dict) or not held:
        return ()
    ends = ((scope, float(end) if isinstance(end, int | float) else FOREVER) for scope, end in held.items())
    return tuple(Downtime(str(scope), 0.0, end, Muting(end)) for scope, end in ends if now < end)


def read_mutes(monitor: Mapping[str, Any]) -> list[Downtime]:
    """Return what mutes a monitor that was read `with_downtimes`: its active downtimes, and the rest of `silenced`."""
    listed = monitor.get("matching_downtimes") or ()
    active = [
        Downtime(
            ",".join(body.get("scope") or ["*"]), 0.0, float(body.get("end") or FOREVER), id=str(body.get("id") or "")
        )
        for body in listed
        if body.get("active") is not False
    ]
    # `silenced` may repeat each tag of a scope as an entry of its own, which would mute more than the downtime does.
    repeated = {tag for body in listed for tag in body.get("scope") or ()}
    own = silenced(monitor.get("options") or {}, now=0.0)
    return [*active, *(downtime for downtime in own if downtime.scope not in repeated)]


def muting(downtimes: Sequence[Downtime], group: Group, now: float) -> Muting | None:
    """Return the active downtime of a group, or None.

    Several are combined: the last end counts, and the first recovery is notified only if all of them allow it.
    """
    on = [downtime.muting for downtime in downtimes if downtime.mutes(group, now)]
    if not on:
        return None
    last = max(on, key=lambda active: active.until)
    return Muting(last.until, all(active.first_recovery for active in on), last.at_end)


def end_states(names: Iterable[str]) -> frozenset[State]:
    """Return the states for the names in a downtime's `notify_end_states`."""
    known = {"alert": State.ALERT, "warn": State.WARN, "no data": State.NO_DATA}
    return frozenset(known[name] for name in names if name in known)
