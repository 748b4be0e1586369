"""Receive events and service checks: `POST /api/v1/events` and `/api/v1/check_run`.

They are stored as log records, like those of DogStatsD.
"""

import math
import secrets
import time
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from starlette.routing import Route

from sightline_datadog.names import normalize_tag
from sightline_local.intake import log_records
from sightline_local.intake.bodies import IntakeError
from sightline_local.intake.datadog import build_route, parse_json, store_logs
from sightline_local.store import Store
from sightline_local.store.arrow_batches import LogColumns

if TYPE_CHECKING:
    from sightline_local.intake.counters import Counter

MAX_AGE_S = 18 * 3600
"""Maximum age of an event, as in Datadog's API."""
MAX_CHECKS = 1000
MAX_TAGS = 100
_LEVELS = {"error": "error", "warning": "warning"}
_CHECKS = (("OK", "info"), ("WARNING", "warning"), ("CRITICAL", "error"), ("UNKNOWN", "warning"))


EVENT_FIELDS = ("priority", "alert_type", "source_type_name", "host", "device_name")
_ALLOWED = {
    "priority": ("normal", "low"),
    "alert_type": ("error", "warning", "info", "success", "user_update", "recommendation", "snapshot"),
}


def build_event(title: str, text: str, level: str, tags: Sequence[str], fields: Mapping[str, Any]) -> dict[str, Any]:
    """Return the log record of an event with a new ID.

    `GET /api/v1/events` returns the fields in `EVENT_FIELDS`; values that Datadog does not know are left out.
    """
    texts = {key: value for key, value in fields.items() if key in EVENT_FIELDS and isinstance(value, str) and value}
    known = {key: value for key, value in texts.items() if key not in _ALLOWED or value in _ALLOWED[key]}
    event_id = str(secrets.randbelow(9 * 10**18) + 10**17)
    event = {"id": event_id, "title": title, "text": text, "tags": list(tags), **known}
    return {"message": f"{title}: {text}", "level": level, "dogstatsd": "event", "event": event}


class EventIntake:
    """Routes that receive events and service checks."""

    def __init__(self, store: Store, counter: Counter, clock: Callable[[], float] = time.time) -> None:
        self._store = store
        self._counter = counter
        self._clock = clock

    def routes(self) -> list[Route]:
        """Return the routes."""
        return [
            build_route("/api/v1/events", self._event, self._counter),
            build_route("/api/v1/check_run", self._checks, self._counter),
        ]

    async def _event(self, raw: bytes, _counter: Counter) -> dict[str, Any]:
        """Store an event and return it with its ID."""
        body = parse_json(raw)
        if not isinstance(body, dict) or not isinstance(body.get("title"), str):
            raise IntakeError(400, "invalid event: missing title")
        now = self._clock()
        at = _moment(body.get("date_happened"), now)
        if at < now - MAX_AGE_S:
            raise IntakeError(400, "Event too far in the past")
        text, tags = str(body.get("text") or ""), _tags(body)
        level = _LEVELS.get(str(body.get("alert_type")), "info")
        record = build_event(body["title"], text, level, tags, body)
        await self.save([(record, tags, at)])
        number = int(record["event"]["id"])
        event = {
            "id": number,
            "id_str": str(number),
            "title": body["title"],
            "text": text,
            "date_happened": int(at),
            "handle": None,
            "priority": body.get("priority") if isinstance(body.get("priority"), str) else None,
            "related_event_id": None,
            "tags": tags,
            "url": f"/event/event?id={number}",
        }
        return {"status": "ok", "event": event}

    async def _checks(self, raw: bytes, _counter: Counter) -> dict[str, Any]:
        """Store service checks."""
        body = parse_json(raw)
        runs = body if isinstance(body, list) else [body]
        if not runs or len(runs) > MAX_CHECKS or not all(_is_run(run) for run in runs):
            raise IntakeError(400, f"invalid body: expected 1 to {MAX_CHECKS} service checks")
        now = self._clock()
        await self.save([(_record(run), _tags(run), _moment(run.get("timestamp"), now)) for run in runs])
        return {"status": "ok"}

    async def save(self, records: Sequence[tuple[dict[str, Any], Sequence[str], float]]) -> None:
        """Store records, each with its tags and its Unix second, or raise `FullError`."""
        columns = LogColumns()
        for record, tags, at in records:
            log_records.append(columns, {**record, "timestamp": at}, service="unknown", now_ns=int(at * 1e9), tags=tags)
        await store_logs(self._store, columns, self._counter)


def _is_run(run: Any) -> bool:
    if not isinstance(run, dict) or not isinstance(run.get("check"), str):
        return False
    status = run.get("status")
    return type(status) is int and status in range(len(_CHECKS))


def _record(run: dict[str, Any]) -> dict[str, Any]:
    status, level = _CHECKS[run["status"]]
    message = run.get("message") if isinstance(run.get("message"), str) else ""
    host = run.get("host_name")
    record = {"message": f"{run['check']} is {status} {message}".strip(), "level": level, "dogstatsd": "service check"}
    record |= {"check": run["check"], "check_status": run["status"]}
    return record | ({"host": host} if isinstance(host, str) and host else {})


def _tags(body: dict[str, Any]) -> list[str]:
    tags = body.get("tags")
    if tags is None:
        return []
    if not isinstance(tags, list) or len(tags) > MAX_TAGS or not all(isinstance(tag, str) for tag in tags):
        raise IntakeError(400, f"invalid `tags`: expected a list of up to {MAX_TAGS} strings")
    return [stored for tag in tags if (stored := normalize_tag(tag))]


def _moment(value: Any, now: float) -> float:
    if value is None:
        return now
    if (
        isinstance(value, bool)
        or not isinstance(value, int | float)
        or not math.isfinite(value)
        or not 0 < value < 1e11
    ):
        raise IntakeError(400, "invalid timestamp: expected Unix seconds")
    return float(value)
