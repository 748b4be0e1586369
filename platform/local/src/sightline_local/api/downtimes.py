"""`/api/v1/downtime`. Downtimes of both API versions are stored in this format."""

import uuid
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_local.api import fields, users
from sightline_local.api.downtime_match import KIND
from sightline_local.api.downtime_schedules import find_period, is_active
from sightline_local.api.responses import ApiError, Handlers, invalid_parameter, read_json, respond
from sightline_local.config.objects import Index

if TYPE_CHECKING:
    from sightline_local.backend import Backend

FIRST_ID = 2_000_001
END_STATES = ["alert", "no data", "warn"]
END_TYPES = ["expired"]
_WEEK_DAYS = frozenset({"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"})
_BY_MONITOR = Index(KIND, lambda downtime: [str(downtime["monitor_id"])])
_BY_SCOPE = Index(KIND, lambda downtime: [tuple(downtime["scope"])] if downtime["canceled"] is None else [])


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    handlers = Downtimes(backend)
    return [
        Route("/api/v1/downtime", handlers.create, methods=["POST"]),
        Route("/api/v1/downtime", handlers.list, methods=["GET"]),
        Route("/api/v1/downtime/cancel/by_scope", handlers.cancel, methods=["POST"]),
        Route("/api/v1/downtime/{id}", handlers.get, methods=["GET"]),
        Route("/api/v1/downtime/{id}", handlers.update, methods=["PUT"]),
        Route("/api/v1/downtime/{id}", handlers.delete, methods=["DELETE"]),
        Route("/api/v1/monitor/{id}/downtimes", handlers.list_for_monitor, methods=["GET"]),
    ]


class Downtimes(Handlers):
    """The handlers."""

    async def create(self, request: Request) -> Response:
        """Schedule a downtime."""
        now = self._backend.now_s()
        validated = _validate(await read_json(request), now)
        monitor_id = validated["monitor_id"]
        if monitor_id is not None and await run_in_threadpool(self._objects.get, "monitor", str(monitor_id)) is None:
            raise ApiError(400, "monitor_id does not exist")
        number = await run_in_threadpool(self._objects.next_number, KIND, FIRST_ID)
        downtime = build_downtime(number, validated, now)
        await run_in_threadpool(self._objects.put, KIND, str(number), downtime)
        return respond(_format(downtime, now))

    async def get(self, request: Request) -> Response:
        """Return a downtime."""
        downtime = await self._load(request, "Downtime not found")
        return respond(_format(downtime, self._backend.now_s()))

    async def list(self, request: Request) -> Response:
        """List all downtimes, or the active ones."""
        now = self._backend.now_s()
        downtimes = await run_in_threadpool(self._objects.all, KIND)
        current = request.query_params.get("current_only") == "true"
        kept = [_format(downtime, now) for downtime in downtimes if not current or is_active(downtime, now)]
        if request.query_params.get("with_creator") == "true":
            kept = [{**downtime, "creator": users.CREATOR} for downtime in kept]
        return respond(kept)

    async def list_for_monitor(self, request: Request) -> Response:
        """List the downtimes that name a monitor."""
        now = self._backend.now_s()
        downtimes = await run_in_threadpool(self._objects.find, _BY_MONITOR, request.path_params["id"])
        return respond([_format(downtime, now) for downtime in downtimes])

    async def update(self, request: Request) -> Response:
        """Update the given fields."""
        given = await read_json(request)
        old = await self._load(request, "Downtime not found")
        now = self._backend.now_s()
        kept = {key: old[key] for key in ("start", "scope") if given.get(key) is None}  # dogshell sends null for these
        validated = _validate(old | given | kept, now)
        downtime = {**old, **validated, "modified": now, "updater_id": users.NUMBER}
        downtime.pop("schedule", None)  # the v2 schedule is now outdated
        await run_in_threadpool(self._objects.put, KIND, str(old["id"]), downtime)
        # At Datadog, an update creates a new version, and the response lacks its UUID.
        return respond({**_format(downtime, now), "uuid": None})

    async def delete(self, request: Request) -> Response:
        """Cancel a downtime; it can still be read."""
        downtime = await self._load(request, f"Downtime {request.path_params['id']} not found")
        await run_in_threadpool(self._cancel, downtime)
        return Response(status_code=204)

    async def cancel(self, request: Request) -> Response:
        """Cancel all downtimes with exactly this scope."""
        scope = (await read_json(request)).get("scope")
        if not isinstance(scope, str) or not scope:
            raise ApiError(400, "Expected scope")
        matches = await run_in_threadpool(self._objects.find, _BY_SCOPE, tuple(scope.split(",")))
        if not matches:
            raise ApiError(404, "No downtimes found")
        for downtime in matches:
            await run_in_threadpool(self._cancel, downtime)
        return respond({"cancelled_ids": [downtime["id"] for downtime in matches]})

    def _cancel(self, downtime: Mapping[str, Any]) -> None:
        if downtime["canceled"] is None:
            now = self._backend.now_s()
            self._objects.put(KIND, str(downtime["id"]), {**downtime, "canceled": now, "updater_id": users.NUMBER})

    async def _load(self, request: Request, message: str) -> dict[str, Any]:
        return await self._require(KIND, request.path_params["id"], ApiError(404, message))


def build_downtime(number: int, validated: Mapping[str, Any], now: int) -> dict[str, Any]:
    """Return a new downtime with its generated fields."""
    return {
        "id": number,
        "org_id": 1,
        "canceled": None,
        "created": now,
        "modified": now,
        "disabled": False,
        "parent_id": None,
        "child_id": None,
        "creator_id": users.NUMBER,
        "updater_id": None,
        "uuid": str(uuid.uuid4()),
        **validated,
    }


def _format(body: Mapping[str, Any], now: int) -> dict[str, Any]:
    """Return a downtime with its current status, and without the fields of v2."""
    on = is_active(body, now)
    one_host = len(body["scope"]) == 1 and body["scope"][0].startswith("host:")
    kind = 0 if body["scope"] == ["*"] else 1 if one_host else 2
    known = {key: value for key, value in body.items() if key != "schedule"}
    return {**known, "active": on, "downtime_type": kind, "status": find_status(body, now)}


def find_status(body: Mapping[str, Any], now: int) -> str:
    """Return `canceled`, `scheduled`, `active` or `ended`."""
    if body["canceled"] is not None:
        return "canceled"
    period = find_period(body, now)
    if period is not None and period[0] > now:
        return "scheduled"
    return "active" if is_active(body, now) else "ended"


def _validate(body: Mapping[str, Any], now: int) -> dict[str, Any]:
    scope = body.get("scope")
    scope = [scope] if isinstance(scope, str) else scope
    if not isinstance(scope, list) or not scope or not all(isinstance(tag, str) for tag in scope):
        raise ApiError(400, "Invalid scope parameter")
    numbers = {
        key: None if body.get(key) is None else fields.epoch(fields.read_digits(body[key]), key)
        for key in ("start", "end", "monitor_id")
    }
    start = now if numbers["start"] is None else numbers["start"]
    if numbers["end"] is not None and numbers["end"] <= start:
        raise ApiError(400, "Downtime end must be after its start")
    return {
        **numbers,
        "start": start,
        "message": fields.free_text(body, "message"),
        "recurrence": _read_recurrence(body),
        "timezone": fields.text(body, "timezone", required=False) or "UTC",
        "monitor_tags": sorted(fields.items(body, "monitor_tags", str)) if body.get("monitor_tags") else ["*"],
        "mute_first_recovery_notification": bool(body.get("mute_first_recovery_notification")),
        "notify_end_types": fields.items(body, "notify_end_types", str)
        if body.get("notify_end_types")
        else list(END_TYPES),
        "notify_end_states": fields.items(body, "notify_end_states", str)
        if body.get("notify_end_states")
        else list(END_STATES),
        "scope": scope,
    }


def _read_recurrence(body: Mapping[str, Any]) -> dict[str, Any] | None:
    given = fields.mapping(body, "recurrence")
    if not given:
        return None
    if given.get("type") not in ("days", "weeks", "months", "years", "rrule"):
        raise ApiError(400, "Invalid recurrence type")
    days = given.get("week_days")
    if days is not None and not (isinstance(days, list) and all(str(day) in _WEEK_DAYS for day in days)):
        raise ApiError(400, "Invalid set of days in week_days. Be sure that the first letter is capitalized.")
    if given.get("until_occurrences") is not None and given.get("until_date") is not None:
        raise ApiError(400, "You must provide only provide one of (until_occurrences, until_date)")
    if given.get("until_date") is not None:
        fields.epoch(given["until_date"], "recurrence.until_date")
    for key in ("period", "until_occurrences"):
        if given.get(key) is not None and (fields.number(given[key], f"recurrence.{key}") < 1):
            raise invalid_parameter(f"recurrence.{key}", "expected at least 1")
    if given["type"] == "rrule":
        return {**given, "rrule": fields.text(given, "rrule")}
    return {"until_occurrences": None, "until_date": None, "week_days": None, **given}
