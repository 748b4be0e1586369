"""Normalises downtimes of API v2."""

import datetime as dt
from collections.abc import Mapping
from typing import Any

from sightline_core.durations import parse_seconds
from sightline_datadog.normalise.common import (
    sort_rule,
    sort_texts,
    without,
    without_empty,
    without_null,
)

SERVER_FIELDS = ("id", "created", "modified", "canceled", "status", "run_as")
"""Fields that only the server sets, as recorded in its responses."""

DEFAULTS: dict[str, Any] = {
    "display_timezone": "UTC",
    "message": "",
    "mute_first_recovery_notification": False,
    "notify_end_states": ["alert", "no data", "warn"],
    "notify_end_types": ["expired"],
}
_SETS = ("notify_end_states", "notify_end_types")


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the server's fields, fill in defaults, and sort the lists that it returns in any order."""
    kept = DEFAULTS | without_empty(without_null(without(body, SERVER_FIELDS)), ("display_timezone",))
    kept |= {key: sort_texts(kept[key]) for key in _SETS}
    schedule = kept.get("schedule")
    kept["schedule"] = _schedule(schedule) if isinstance(schedule, dict) else {}
    return kept


def _schedule(schedule: Mapping[str, Any]) -> dict[str, Any]:
    """Write times in UTC, and drop the current occurrence of a recurring downtime."""
    made = without_null(without(schedule, ("current_downtime",)))
    made |= {key: _moment(made[key]) for key in ("start", "end") if key in made}
    if "recurrences" in made:
        made["timezone"] = made.get("timezone") or "UTC"
        again: Any = made["recurrences"]
        if isinstance(again, list):
            made["recurrences"] = [_recurrence(rule) if isinstance(rule, dict) else rule for rule in again]
    return made


def _recurrence(given: Mapping[str, Any]) -> dict[str, Any]:
    """Write start, duration and rule in one form; the start is a local time, such as `2030-01-01T01:00:00`."""
    made = without_null(given)
    if isinstance(made.get("start"), str):
        made["start"] = _local(made["start"])
    if isinstance(made.get("duration"), str):
        made["duration"] = _seconds(made["duration"])
    return made | ({"rrule": sort_rule(made["rrule"])} if "rrule" in made else {})


def _local(text: str) -> str:
    try:
        return dt.datetime.fromisoformat(text).isoformat()
    except ValueError:
        return text


def _seconds(text: str) -> str:
    """Return a duration such as `2h` in seconds."""
    seconds = parse_seconds(text)
    return text if seconds is None else f"{seconds}s"


def _moment(text: Any) -> Any:
    try:
        moment = dt.datetime.fromisoformat(text)
    except TypeError, ValueError:
        return text
    return (moment.astimezone(dt.UTC) if moment.tzinfo else moment.replace(tzinfo=dt.UTC)).isoformat()


def is_begun(there: Mapping[str, Any], wanted: Mapping[str, Any]) -> bool:
    """Whether a single downtime is in progress and should begin at another time, which Datadog refuses."""
    starts = [normalise(body)["schedule"].get("start") for body in (there, wanted)]
    return there.get("status") == "active" and None not in starts and starts[0] != starts[1]


def reconcile(before: dict[str, Any], after: dict[str, Any]) -> None:
    """Ignore the server's start where the document has none: it is the time of creation."""
    if "start" not in after["schedule"]:
        before["schedule"].pop("start", None)
    there, wanted = (body["schedule"].get("recurrences") for body in (before, after))
    if isinstance(there, list) and isinstance(wanted, list):
        for old, new in zip(there, wanted, strict=False):
            if isinstance(old, dict) and isinstance(new, dict) and not new.get("start"):
                old.pop("start", None)
