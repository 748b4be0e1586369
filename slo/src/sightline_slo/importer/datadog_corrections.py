"""Converts the corrections of a Datadog SLO to `maintenance:`."""

import datetime as dt
import zoneinfo
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.durations import format_duration
from sightline_core.outputs.times import format_time
from sightline_datadog.ownership import without_mark
from sightline_slo.importer.spec_writer import non_empty

if TYPE_CHECKING:
    from sightline_datadog.sync.remote import RemoteObject

_DEFAULTS = {"timezone": "UTC", "category": "Scheduled Maintenance", "description": "Planned maintenance"}
"""The defaults of `maintenance:`; fields with these values are left out."""


@dataclass(frozen=True, slots=True)
class Calendar:
    """What the corrections of an SLO become.

    Args:
        entries: the entries of `maintenance:`.
        ids: the IDs of the corrections that Sightline did not create, by their names in `datadog_ids`.
        notes: what could not be imported.
    """

    entries: Sequence[Mapping[str, Any]]
    ids: Mapping[str, str]
    notes: Sequence[str]


def maintenance(corrections: Sequence[RemoteObject], slo: RemoteObject) -> Calendar:
    """Convert the corrections of an SLO.

    Corrections that Sightline pushed keep the order that they had in the spec; the others follow.
    """
    own = sorted((correction for correction in corrections if correction.body.get("slo_id") == slo.id), key=_sort_key)
    entries, ids, notes = [], {}, []
    for correction in own:
        name = f"correction from {format_time(int(correction.body.get('start') or 0))}"
        entry = _convert(correction)
        if entry is None:
            notes.append(f"{name} not imported: no end, or an unknown time zone")
            continue
        entries.append(entry)
        if correction.mark is None:
            ids[f"correction-{len(entries)}"] = correction.id
    return Calendar(entries, ids, notes)


def _sort_key(correction: RemoteObject) -> tuple[bool, int, int, str]:
    number = correction.mark.key.rpartition("-")[2] if correction.mark else ""
    index = int(number) if number.isdigit() else 0
    return correction.mark is None, index, int(correction.body.get("start") or 0), correction.id


def _convert(correction: RemoteObject) -> dict[str, Any] | None:
    body = correction.body
    start, rule = int(body.get("start") or 0), body.get("rrule")
    length = body.get("duration") if rule else (body.get("end") or 0) - start
    zone = str(body.get("timezone") or "UTC")
    try:
        local = dt.datetime.fromtimestamp(start, zoneinfo.ZoneInfo(zone))
    except ValueError, OSError, zoneinfo.ZoneInfoNotFoundError:
        return None
    if not length or length <= 0:
        return None
    fields = {
        "timezone": zone,
        "category": str(body.get("category") or ""),
        "description": without_mark(str(body.get("description") or "")),
    }
    changed = {key: value for key, value in fields.items() if value != _DEFAULTS[key]}
    # When clocks are set back, an hour occurs twice; the second one needs a UTC offset.
    when = local.replace(tzinfo=None) if local.fold == 0 and local.second == 0 else local
    text = when.isoformat().removesuffix(":00") if when.tzinfo is None else when.isoformat()
    return non_empty(start=text, duration=format_duration(int(length)), rrule=rule) | changed
