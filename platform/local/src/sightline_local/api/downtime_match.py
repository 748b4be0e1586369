"""Which downtimes mute a monitor now."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_local.api.downtime_schedules import present, stretch
from sightline_local.tag_index import SelectorIndex

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from sightline_local.api.downtime_schedules import Stretch
    from sightline_local.config.objects import Objects

KIND = "downtime"
_SOON_S = 86_400


def meets(body: Mapping[str, Any], monitor: Mapping[str, Any]) -> bool:
    """Whether a downtime is for a monitor: by its id, or by its tags, all of which the monitor has."""
    if body["monitor_id"] is not None:
        return bool(body["monitor_id"] == monitor["id"])
    tags = set(body["monitor_tags"]) - {"*"}
    return tags <= set(monitor["tags"])


def list_required_keys(body: Mapping[str, Any]) -> list[int | str]:
    """Return the ID or the tags that a monitor must have for a downtime to be for it."""
    return [tag for tag in body["monitor_tags"] if tag != "*"] if body["monitor_id"] is None else [body["monitor_id"]]


def _find_downtimes(objects: Objects, monitor: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the downtimes for a monitor that are not cancelled."""
    candidates = objects.derive(KIND, _index_downtimes).find_candidates([monitor["id"], *monitor["tags"]])
    return [body for body in candidates if meets(body, monitor)]


def _index_downtimes(downtimes: Sequence[dict[str, Any]]) -> SelectorIndex[dict[str, Any]]:
    return SelectorIndex((body for body in downtimes if body["canceled"] is None), list_required_keys)


def matching(objects: Objects, monitor: Mapping[str, Any], now: int) -> list[dict[str, Any]]:
    """Return the downtimes that mute a monitor now, in the form of a monitor's `matching_downtimes`."""
    return [
        {
            "id": each["id"],
            "active": True,
            "monitor_id": each["monitor_id"],
            "start": start,
            "end": end,
            "scope": each["scope"],
            "groups": ["total"],
        }
        for each, (start, end) in muting(objects, monitor, now)
    ]


def silenced(objects: Objects, monitor: Mapping[str, Any], now: int) -> dict[str, int | None]:
    """Return what a monitor's `silenced` tells: by scope until when it is muted.

    Recorded, too, is one that names it and begins in three hours, and not one that begins in 24 years.
    """
    found: dict[str, int | None] = {}
    for downtime in _find_downtimes(objects, monitor):
        when = stretch(downtime, now)
        soon = now + (0 if downtime["monitor_id"] is None else _SOON_S)
        if when is not None and (when[1] is None or now < when[1]) and when[0] <= soon:
            found |= dict.fromkeys(downtime["scope"], when[1])
    return found


def muting(objects: Objects, monitor: Mapping[str, Any], now: int) -> list[tuple[dict[str, Any], Stretch]]:
    """Return the downtimes that mute a monitor now, and from when to when."""
    met = _find_downtimes(objects, monitor)
    return [(each, found) for each in met if (found := present(each, now)) is not None]
