"""Finds the downtimes that mute a group, from the monitor's option `silenced` and from downtime objects.

https://docs.datadoghq.com/monitors/downtimes/#downtime-scope-syntax
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from functools import lru_cache
from typing import Any

from sightline_datadog.evaluate.group_state import FOREVER, Muting
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.states import State
from sightline_datadog.query import read_monitor_query, tree

_AND = re.compile(r"\s+AND\s+|\s*,\s*")
_ONE_OF = re.compile(r"([^\s():]+):\((.*)\)")
_OR = re.compile(r"\s+OR\s+")


@dataclass(frozen=True, slots=True)
class Downtime:
    """A downtime of a monitor, from `start` up to but not including `end`, in Unix seconds."""

    scope: str
    start: float
    end: float = FOREVER
    muting: Muting = field(default_factory=Muting)

    def mutes(self, group: Group, now: float) -> bool:
        """Whether it mutes a group at `now`."""
        return self.start <= now < self.end and covers(self.scope, group)


def covers(scope: str, group: Group) -> bool:
    """Whether a scope such as `service:web AND env:(dev OR staging) AND -host:a*` matches a group; `*` matches all."""
    return all(_holds(part.strip(), group) for part in _AND.split(scope.strip()) if part.strip() not in {"", "*"})


def _holds(part: str, group: Group) -> bool:
    if part.startswith(("-", "NOT ")):
        return not _holds(part.removeprefix("-").removeprefix("NOT ").strip(), group)
    several = _ONE_OF.fullmatch(part)
    wanted = [f"{several[1]}:{value.strip()}" for value in _OR.split(several[2])] if several else [part]
    # Only `*` is a wildcard here; fnmatch has others.
    patterns = [re.sub(r"([\[?])", r"[\1]", text) for text in wanted]
    return any(fnmatchcase(tag, pattern) for tag in group for pattern in patterns)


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
    required = [set(_list_required(metric.where)) for metric in tree.queries(query.expression)]
    return tuple(sorted(set.intersection(*required))) if required else ()


def _list_required(where: tree.Filter) -> Iterator[str]:
    if isinstance(where, tree.All):
        yield from (tag for part in where.parts for tag in _list_required(part))
    elif isinstance(where, tree.Term) and not where.negated and "*" not in where.text:
        yield where.text.lower()


def silenced(options: Mapping[str, Any], now: float) -> tuple[Downtime, ...]:
    """Return the downtimes in the option `silenced`, which maps scopes to their end; null for no end."""
    held = options.get("silenced")
    if not isinstance(held, dict) or not held:
        return ()
    ends = ((scope, float(end) if isinstance(end, int | float) else FOREVER) for scope, end in held.items())
    return tuple(Downtime(str(scope), 0.0, end, Muting(end)) for scope, end in ends if now < end)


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
