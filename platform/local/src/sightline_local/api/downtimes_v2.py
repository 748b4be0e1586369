"""`/api/v2/downtime` and `/api/v2/monitor/{id}/downtime_matches`, on the same stored downtimes as v1."""

import datetime as dt
import uuid
import zoneinfo
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.recurrence import check
from sightline_local.api import fields, users
from sightline_local.api.downtime_match import KIND, list_active
from sightline_local.api.downtime_schedules import find_period, is_active, list_rules, read_start
from sightline_local.api.downtimes import END_STATES, END_TYPES, FIRST_ID, build_downtime, find_status
from sightline_local.api.fields import check_document
from sightline_local.api.json_api import attributes, iso
from sightline_local.api.responses import ApiError, Handlers, invalid_parameter, read_int, read_json, respond
from sightline_local.config.objects import Index

if TYPE_CHECKING:
    from sightline_local.backend import Backend

_FIELDS = (
    "display_timezone",
    "message",
    "monitor_identifier",
    "mute_first_recovery_notification",
    "notify_end_states",
    "notify_end_types",
    "schedule",
    "scope",
)
_BY_UUID = Index(KIND, lambda downtime: [downtime["uuid"]])


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    handlers = DowntimesV2(backend)
    return [
        Route("/api/v2/downtime", handlers.create, methods=["POST"]),
        Route("/api/v2/downtime", handlers.list, methods=["GET"]),
        Route("/api/v2/downtime/{id}", handlers.get, methods=["GET"]),
        Route("/api/v2/downtime/{id}", handlers.update, methods=["PATCH"]),
        Route("/api/v2/downtime/{id}", handlers.delete, methods=["DELETE"]),
        Route("/api/v2/monitor/{id}/downtime_matches", handlers.matches, methods=["GET"]),
    ]


class DowntimesV2(Handlers):
    """The handlers."""

    async def create(self, request: Request) -> Response:
        """Schedule a downtime."""
        now = self._backend.now_s()
        validated = _validate(attributes(await read_json(request)), now)
        number = await run_in_threadpool(self._objects.next_number, KIND, FIRST_ID)
        downtime = build_downtime(number, validated, now)
        await run_in_threadpool(self._objects.put, KIND, str(number), downtime)
        return respond(self._envelope(downtime))

    async def get(self, request: Request) -> Response:
        """Return a downtime; with `include`, also its creator."""
        downtime = await self._load(request)
        return respond(
            self._envelope(downtime) if request.query_params.get("include") else {"data": self._format(downtime)}
        )

    async def list(self, request: Request) -> Response:
        """Return a page of the downtimes that are not cancelled."""
        limit = read_int(request, "page[limit]", 30, maximum=1000) or 30
        offset = read_int(request, "page[offset]", 0, maximum=10**9)
        now = self._backend.now_s()
        current = request.query_params.get("current_only") == "true"
        kept = await run_in_threadpool(self._objects.derive, KIND, _filter, now if current else None)
        page = [self._format(downtime) for downtime in kept[offset : offset + limit]]
        return respond({"data": page, "meta": {"page": {"total_filtered_count": len(kept)}}})

    async def update(self, request: Request) -> Response:
        """Update the given fields."""
        given = attributes(await read_json(request))
        old = await self._load(request)
        now = self._backend.now_s()
        validated = _validate({**_attributes(old), **given}, now)
        if (
            is_active(old, now)
            and not list_rules(old)
            and not list_rules(validated)
            and not fields.mapping(given, "schedule").get("start")
        ):
            validated["start"], validated["schedule"]["start"] = old["start"], _attributes(old)["schedule"]["start"]
        moved = validated["start"] != old["start"] and fields.mapping(given, "schedule").get("start") is not None
        if moved and not list_rules(old) and is_active(old, now):
            raise ApiError(400, "Start times of downtimes in progress cannot be changed")
        downtime = {**old, **validated, "modified": now}
        await run_in_threadpool(self._objects.put, KIND, str(old["id"]), downtime)
        return respond(self._envelope(downtime))

    async def delete(self, request: Request) -> Response:
        """Cancel a downtime; it can still be read."""
        downtime = await self._load(request, f"Downtime {request.path_params['id']} not found")
        if downtime["canceled"] is None:
            cancelled = {**downtime, "canceled": self._backend.now_s()}
            await run_in_threadpool(self._objects.put, KIND, str(downtime["id"]), cancelled)
        return Response(status_code=204)

    async def matches(self, request: Request) -> Response:
        """List the downtimes that mute a monitor now."""
        text = request.path_params["id"]
        monitor = await self._require("monitor", text, ApiError(404, f"Monitor with id {text} not found"))
        data = [
            {
                "type": "downtime_match",
                "id": downtime["uuid"],
                "attributes": {
                    "groups": ["*"],
                    "scope": " AND ".join(downtime["scope"]),
                    "start": iso(start),
                    "end": None if end is None else iso(end),
                },
            }
            for downtime, (start, end) in await run_in_threadpool(
                list_active, self._objects, monitor, self._backend.now_s()
            )
        ]
        return respond({"data": data, "meta": {"page": {"total_filtered_count": len(data)}}})

    async def _load(self, request: Request, message: str = "Downtime not found") -> dict[str, Any]:
        wanted = request.path_params["id"]
        try:
            uuid.UUID(wanted)
        except ValueError:
            raise ApiError(400, "Invalid URL param: downtime_id must be an uuid") from None
        downtimes = await run_in_threadpool(self._objects.find, _BY_UUID, wanted)
        if not downtimes:
            raise ApiError(404, message)
        return downtimes[0]

    def _format(self, body: Mapping[str, Any]) -> dict[str, Any]:
        now = self._backend.now_s()
        state = {
            "status": find_status(body, now),
            "created": iso(body["created"]),
            "modified": iso(body["modified"]),
            "canceled": None if body["canceled"] is None else iso(body["canceled"]),
        }
        return {
            "type": "downtime",
            "id": body["uuid"],
            "attributes": {**_attributes(body), **_format_schedule(body, now), **state},
        }

    def _envelope(self, body: Mapping[str, Any]) -> dict[str, Any]:
        monitor = body["monitor_id"]
        relation = None if monitor is None else {"type": "monitors", "id": str(monitor)}
        relations = {"monitor": {"data": relation}, "created_by": users.REFERENCE}
        return {"data": {**self._format(body), "relationships": relations}, "included": users.included()}


def _filter(downtimes: list[dict[str, Any]], active_at: int | None) -> list[dict[str, Any]]:
    return [
        body for body in downtimes if body["canceled"] is None and (active_at is None or is_active(body, active_at))
    ]


def _format_schedule(body: Mapping[str, Any], now: int) -> dict[str, Any]:
    """Return a recurring schedule with its current period, or with the period at its cancellation."""
    if not list_rules(body) or "recurrences" not in (body.get("schedule") or {}):
        return {}
    period = find_period(body, now if body["canceled"] is None else body["canceled"])
    # Without fractions of a second, as recorded.
    times = () if period is None else (dt.datetime.fromtimestamp(at, dt.UTC).isoformat() for at in period if at)
    current = dict(zip(("start", "end"), times, strict=True))
    return {"schedule": {**body["schedule"], "current_downtime": current}}


def _attributes(body: Mapping[str, Any]) -> dict[str, Any]:
    one_time = {"start": iso(body["start"]), "end": None if body["end"] is None else iso(body["end"])}
    by_id = {"monitor_id": body["monitor_id"]}
    return {
        "display_timezone": body["timezone"],
        "message": body["message"],
        "monitor_identifier": {"monitor_tags": body["monitor_tags"]} if body["monitor_id"] is None else by_id,
        "mute_first_recovery_notification": body["mute_first_recovery_notification"],
        "notify_end_states": body["notify_end_states"],
        "notify_end_types": body["notify_end_types"],
        "schedule": body.get("schedule") or one_time,
        "scope": " AND ".join(body["scope"]),
    }


def _validate(given: Mapping[str, Any], now: int) -> dict[str, Any]:
    unknown = next((name for name in given if name not in _FIELDS), None)
    if unknown is not None:
        raise ApiError(400, f"Additional properties are not allowed ('{unknown}' was unexpected)")
    scope = str(fields.text(given, "scope"))
    identifier = fields.mapping(given, "monitor_identifier")
    if not identifier.keys() & {"monitor_id", "monitor_tags"}:
        raise ApiError(400, "'monitor_identifier' is a required property")
    monitor_id = identifier.get("monitor_id")
    schedule = fields.mapping(given, "schedule")
    check_document(Kind.DOWNTIME, given)
    recurring = _read_recurring(schedule, now) if "recurrences" in schedule else None
    times = {key: _read_time(schedule, key) for key in ("start", "end")}
    start, end = times["start"], times["end"]
    downtime: dict[str, Any] = {
        "start": _find_start(recurring) if recurring else now if start is None else int(start.timestamp()),
        "end": None if end is None else int(end.timestamp()),
        "monitor_id": None if monitor_id is None else fields.epoch(monitor_id, "monitor_id"),
        "monitor_tags": fields.items(identifier, "monitor_tags", str) if monitor_id is None else ["*"],
        "message": fields.free_text(given, "message"),
        "recurrence": None,
        "timezone": fields.free_text(given, "display_timezone") or "UTC",
        "mute_first_recovery_notification": bool(given.get("mute_first_recovery_notification")),
        "notify_end_states": fields.items(given, "notify_end_states", str)
        if given.get("notify_end_states") is not None
        else list(END_STATES),
        "notify_end_types": fields.items(given, "notify_end_types", str)
        if given.get("notify_end_types") is not None
        else list(END_TYPES),
        "scope": scope.split(" AND "),
    }
    one_time = {key: None if time is None else _format_time(time, schedule[key]) for key, time in times.items()}
    one_time["start"] = one_time["start"] or iso(now)
    return {**downtime, "schedule": recurring or one_time}


def _read_recurring(schedule: Mapping[str, Any], now: int) -> dict[str, Any]:
    """Validate a recurring schedule. A recurrence without a start begins now."""
    timezone = fields.text(schedule, "timezone", required=False) or "UTC"
    recurrences = fields.items(schedule, "recurrences", dict)
    return {
        "timezone": timezone,
        "recurrences": [_read_recurrence(recurrence, timezone, now) for recurrence in recurrences],
    }


def _read_recurrence(given: Mapping[str, Any], timezone: str, now: int) -> dict[str, Any]:
    rule, duration = str(fields.text(given, "rrule")), str(fields.text(given, "duration"))
    text = fields.text(given, "start", required=False)
    try:
        start = dt.datetime.fromisoformat(text) if text else dt.datetime.fromtimestamp(now, zoneinfo.ZoneInfo(timezone))
        start = start.replace(tzinfo=None)
        recurrence = {"start": start.isoformat(timespec="seconds"), "rrule": rule, "duration": duration}
        check(rule, fields.epoch(read_start(recurrence, timezone), "start"), timezone)
    except (NotEvaluatedError, ValueError, OSError, OverflowError, zoneinfo.ZoneInfoNotFoundError) as error:
        raise invalid_parameter("recurrences", f"{str(error)[:200]}") from None
    return recurrence


def _find_start(schedule: Mapping[str, Any]) -> int:
    return min(read_start(recurrence, schedule["timezone"]) for recurrence in schedule["recurrences"])


def _format_time(time: dt.datetime, given: str) -> str:
    """Format a time with the precision in which it was given."""
    return time.isoformat(timespec="microseconds" if "." in given else "auto")


def _read_time(schedule: Mapping[str, Any], key: str) -> dt.datetime | None:
    text = fields.text(schedule, key, required=False)
    if text is None:
        return None
    try:
        moment = dt.datetime.fromisoformat(text)
    except ValueError:
        raise ApiError(400, f"'{text[:50]}' is not a 'date-time'") from None
    moment = moment.astimezone(dt.UTC) if moment.tzinfo else moment.replace(tzinfo=dt.UTC)
    fields.epoch(moment.timestamp(), key)
    return moment
