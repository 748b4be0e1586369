"""Reads the states of a monitor's groups from its body in Datadog's API, with `group_states` and `with_downtimes`."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.evaluate.downtimes import list_query_tags, read_mutes
from sightline_datadog.evaluate.message_handles import handles
from sightline_datadog.evaluate.monitor_options import notifies_no_data
from sightline_datadog.evaluate.scopes import matches_scope
from sightline_datadog.monitors import PAGE_PRIORITY
from sightline_datadog.names import normalize_tag

UNKNOWN = "Unknown"
"""The status of a group that could not be evaluated, or whose status the answer lacks."""
WITH_DATA = frozenset({"OK", "Warn", "Alert"})
_PAGERS = frozenset({"pagerduty", "opsgenie", "oncall", "victorops"})


@dataclass(frozen=True, slots=True)
class GroupState:
    """The state of a monitor's group. `fired_at` and `resolved_at` are the latest such Unix times, or 0.

    Groups with the same `notified_as` send one notification together, by the option `notify_by`.
    """

    monitor_id: int
    monitor: str
    group: str
    status: str
    firing: bool
    fired_at: int
    muted: bool
    has_recipient: bool
    notified_as: tuple[str, ...] = ()
    resolved_at: int = 0

    @property
    def is_blind(self) -> bool:
        """Whether it is quiet only because it has no data, or was not evaluated."""
        return not self.firing and self.status not in WITH_DATA

    @property
    def title(self) -> str:
        """The name of the monitor, with the group of a multi alert."""
        return self.monitor if self.group == "*" else f"{self.monitor} on {self.group}"


def is_paging(monitor: Mapping[str, Any]) -> bool:
    """Whether a monitor is meant to wake somebody: by `severity:page`, the highest priority, or a pager's handle."""
    tags = monitor.get("tags") or ()
    if "severity:page" in tags or monitor.get("priority") == PAGE_PRIORITY:
        return True
    return "severity:ticket" not in tags and notifies_pager(monitor)


def notifies_pager(monitor: Mapping[str, Any]) -> bool:
    """Whether a monitor's message has the handle of a paging service."""
    return any(handle.kind in _PAGERS for handle in handles(monitor.get("message") or ""))


def list_states(
    monitor: Mapping[str, Any],
    group_tags: Sequence[str] = (),
    find_part: Callable[[int], Mapping[str, Any] | None] = lambda _id: None,
) -> Iterator[GroupState]:
    """Yield the states of the groups that have these tags. No Data is an alert if the monitor notifies of it.

    A composite keeps its last state when its parts have no data. If `find_part` shows that, its OK becomes No Data.
    """
    options = monitor.get("options") or {}
    no_data_fires = notifies_no_data(options)
    scopes = [downtime.scope for downtime in read_mutes(monitor)]
    query_tags = list_query_tags(monitor) if scopes else ()
    notify_by = options.get("notify_by")
    groups = (monitor.get("state") or {}).get("groups")
    # A Synthetics test may need several failed locations to alert.
    if not groups or monitor.get("type") == "synthetics alert":
        groups = {"*": {"status": monitor.get("overall_state")}}
    for name, group in groups.items():
        status = group.get("status") or UNKNOWN
        tags = name.split(",")
        firing = status == "Alert" or (status == "No Data" and no_data_fires)
        if status == "OK" and _has_blind_parts(monitor, find_part):
            status = "No Data"
        if has_tags(tags, group_tags):
            in_downtime = any(matches_scope(scope, frozenset((*tags, *query_tags))) for scope in scopes)
            yield GroupState(
                monitor["id"],
                monitor["name"],
                name,
                status,
                firing=firing,
                fired_at=max(group.get("last_triggered_ts") or 0, (no_data_fires and group.get("last_nodata_ts")) or 0),
                muted=monitor.get("draft_status") == "draft" or in_downtime,
                has_recipient=bool(handles(monitor.get("message") or "")),
                notified_as=tuple(tag for tag in tags if not notify_by or tag.partition(":")[0] in notify_by),
                resolved_at=group.get("last_resolved_ts") or 0,
            )


def _has_blind_parts(monitor: Mapping[str, Any], find_part: Callable[[int], Mapping[str, Any] | None]) -> bool:
    """Whether it is a composite, and all its parts are known to be blind."""
    ids = [int(part) for part in list_part_ids(monitor) if part.isdecimal()]
    return bool(ids) and all(
        part and all(state.is_blind for state in list_states(part)) for part in map(find_part, ids)
    )


def has_tags(tags: Iterable[str], wanted: Iterable[str]) -> bool:
    """Whether all wanted tags are among the tags, in any spelling that Datadog takes for the same."""
    return set(map(normalize_tag, wanted)) <= set(map(normalize_tag, tags))
