"""Finds the downtimes that mute a monitor, now or later, for all of its groups or for some."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sightline_core.outputs.times import format_time
from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.downtimes import list_query_tags, silenced
from sightline_datadog.evaluate.group_state import FOREVER
from sightline_datadog.evaluate.scopes import list_scope_keys, matches_scope, selects_monitor
from sightline_datadog.ownership import read_mark
from sightline_datadog.references import Address, references

_TAG = re.compile(r"(?<![\w!.-])([\w.-]+):\(?([\w./*-]+)")
_GROUPING = re.compile(r"by ?[{(]([^})]*)")


@dataclass(frozen=True, slots=True)
class Mute:
    """A downtime or an entry of `silenced`. `end` is that of its current or next period, in Unix seconds."""

    name: str
    scope: str
    active: bool
    end: float
    recurring: bool = False
    owner: str = ""
    """The project name that declares it, if any."""

    def __str__(self) -> str:
        until = "without end" if self.end == FOREVER else f"until {format_time(self.end)}"
        return f"{self.name} ({'recurring, ' if self.recurring else ''}{until})"


def list_mutes(monitor: Mapping[str, Any], downtimes: Iterable[Mapping[str, Any]], now: int) -> Iterator[Mute]:
    """Yield the downtimes (API v2) that select a monitor by its ID or its tags, then the rest of `silenced`."""
    monitor_id = monitor.get("monitor_id", monitor["id"])
    repeated = set()
    for downtime in downtimes:
        if selects_monitor(downtime.get("monitor_identifier") or {}, monitor_id, monitor.get("tags") or ()):
            schedule = downtime.get("schedule") or {}
            text = (schedule.get("current_downtime") or schedule).get("end")
            end = datetime.fromisoformat(text).timestamp() if text else FOREVER
            scope = downtime["scope"]
            repeated.update([scope, *scope.split(" AND ")])
            active = downtime["status"] == "active"
            mark = read_mark(Kind.DOWNTIME, downtime)
            recurring = bool(schedule.get("recurrences"))
            yield Mute(f"the downtime {downtime['id']}", scope, active, end, recurring, mark.project if mark else "")
    for entry in silenced(monitor.get("options") or {}, now):
        if entry.scope not in repeated:
            yield Mute("the option `silenced`", entry.scope.replace(",", " AND "), active=True, end=entry.end)


@dataclass(frozen=True, slots=True)
class Groups:
    """What is known about the tags of a monitor's alerts.

    Args:
        certain: the tags that each of its metric queries filters by.
        possible: all tags in its query, and in those of the SLOs and monitors that it refers to.
        keys: the tags that these queries are grouped by.
    """

    certain: frozenset[str]
    possible: frozenset[str]
    keys: frozenset[str]

    @classmethod
    def of(cls, document: Document, others: Mapping[Address, Document]) -> Groups:
        """Read them from a monitor's document."""
        text = " ".join(_list_texts(document, others, levels=2))
        keys = frozenset(key for listed in _GROUPING.findall(text) for key in re.findall(r"[\w.-]+", listed))
        possible = frozenset(f"{key}:{value}" for key, value in _TAG.findall(text))
        return cls(frozenset(list_query_tags(document.body)), possible, keys)

    def match(self, scope: str, tags: Collection[str] = ()) -> bool | None:
        """Whether all alerts, with these further tags, are in a scope; None if some are, or if that is unknown."""
        named = list_scope_keys(scope)
        varying = (named & self.keys) - {tag.partition(":")[0] for tag in self.certain}
        answers = {
            matches_scope(scope, frozenset(tag for tag in (*known, *tags) if tag.partition(":")[0] in named), varying)
            for known in (self.certain, self.possible)
        }
        return answers.pop() if len(answers) == 1 else None


def _list_texts(document: Document, others: Mapping[Address, Document], levels: int) -> Iterator[str]:
    """Yield the queries of a document; two levels lead from a composite through its parts to their SLO."""
    query = document.body.get("query") or document.body.get("sli_specification")
    yield str(query)
    for address in references(query) if levels else ():
        if address in others:
            yield from _list_texts(others[address], others, levels - 1)
