"""Finds the downtimes that mute a monitor."""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.scopes import selects_monitor
from sightline_local.api.downtime_schedules import Period, find_active_period, find_period
from sightline_local.tag_index import SelectorIndex

if TYPE_CHECKING:
    from sightline_local.config.objects import Objects

KIND = "downtime"
_SOON_S = 86_400


def list_required_keys(body: Mapping[str, Any]) -> list[int | str]:
    """Return the ID or the tags that a monitor must have for a downtime to apply."""
    return [tag for tag in body["monitor_tags"] if tag != "*"] if body["monitor_id"] is None else [body["monitor_id"]]


def _find_downtimes(objects: Objects, monitor: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the downtimes for a monitor that are not cancelled."""
    candidates = objects.derive(KIND, _index_downtimes).find_candidates([monitor["id"], *monitor["tags"]])
    return [body for body in candidates if selects_monitor(body, monitor["id"], monitor["tags"])]


def _index_downtimes(downtimes: Sequence[dict[str, Any]]) -> SelectorIndex[dict[str, Any]]:
    return SelectorIndex((body for body in downtimes if body["canceled"] is None), list_required_keys)


def list_matching(objects: Objects, monitor: Mapping[str, Any], now: int) -> list[dict[str, Any]]:
    """Return the downtimes that mute a monitor now, in the form of a monitor's `matching_downtimes`."""
    return [
        {
            "id": downtime["id"],
            "active": True,
            "monitor_id": downtime["monitor_id"],
            "start": start,
            "end": end,
            "scope": downtime["scope"],
            "groups": ["total"],
        }
        for downtime, (start, end) in list_active(objects, monitor, now)
    ]


def list_silenced(objects: Objects, monitor: Mapping[str, Any], now: int) -> dict[str, int | None]:
    """Return a monitor's `silenced` option: the end of the downtime by scope.

    In recordings, it includes a downtime for this monitor that starts in three hours, but not one in 24 years.
    """
    ends: dict[str, int | None] = {}
    for downtime in _find_downtimes(objects, monitor):
        period = find_period(downtime, now)
        soon = now + (0 if downtime["monitor_id"] is None else _SOON_S)
        if period is not None and (period[1] is None or now < period[1]) and period[0] <= soon:
            ends |= dict.fromkeys(downtime["scope"], period[1])
    return ends


def list_active(objects: Objects, monitor: Mapping[str, Any], now: int) -> list[tuple[dict[str, Any], Period]]:
    """Return the downtimes that mute a monitor now, with their periods."""
    downtimes = _find_downtimes(objects, monitor)
    return [(downtime, period) for downtime in downtimes if (period := find_active_period(downtime, now)) is not None]
