"""`/api/v1/slo/correction` and `/api/v1/slo/{id}/corrections`."""

import uuid
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_local.api import fields, users
from sightline_local.api.json_api import attributes, offset_page
from sightline_local.api.responses import ApiError, Handlers, read_int, read_json, respond
from sightline_local.corrections import CORRECTIONS_BY_SLO, KIND

if TYPE_CHECKING:
    from sightline_local.backend import Backend

CATEGORIES = frozenset({"Scheduled Maintenance", "Outside Business Hours", "Deployment", "Other"})
_KEYS = ("start", "end", "description", "category", "timezone", "rrule", "duration", "slo_query")


def routes(backend: Backend) -> list[Route]:
    """Return the routes. Register them before `/api/v1/slo/{id}`, which would read `correction` as an ID."""
    handlers = Corrections(backend)
    return [
        Route("/api/v1/slo/correction", handlers.create, methods=["POST"]),
        Route("/api/v1/slo/correction", handlers.list, methods=["GET"]),
        Route("/api/v1/slo/correction/{id}", handlers.get, methods=["GET"]),
        Route("/api/v1/slo/correction/{id}", handlers.update, methods=["PATCH"]),
        Route("/api/v1/slo/correction/{id}", handlers.delete, methods=["DELETE"]),
        Route("/api/v1/slo/{id}/corrections", handlers.list_for_slo, methods=["GET"]),
    ]


class Corrections(Handlers):
    """The handlers."""

    async def create(self, request: Request) -> Response:
        """Create a correction for one SLO or an SLO query. As at Datadog, the response has no timestamps."""
        given = attributes(await read_json(request))
        validated = _validate(given)
        slo_id = validated["slo_id"]
        if slo_id is None and "slo_query" not in validated:
            raise ApiError(400, "Invalid payload: must specify one of slo_id, slo_query")
        if slo_id is not None and await run_in_threadpool(self._objects.get, "slo", slo_id) is None:
            raise ApiError(404, f"SLO not found: {slo_id} not found")
        now = self._backend.now_s()
        correction: dict[str, Any] = {
            "type": "correction",
            "id": str(uuid.uuid4()),
            "attributes": {
                **validated,
                "created_at": now,
                "modified_at": now,
                "creator": users.DETAILED,
                "modifier": None,
            },
        }
        await run_in_threadpool(self._objects.put, KIND, str(correction["id"]), correction)
        without_times = {
            **correction,
            "attributes": {**correction["attributes"], "created_at": None, "modified_at": None},
        }
        return respond({"data": without_times})

    async def get(self, request: Request) -> Response:
        """Return a correction."""
        return respond({"data": await self._load(request)})

    async def list(self, request: Request) -> Response:
        """Return a page; `total_filtered_count` counts the page, as in the recordings."""
        limit = read_int(request, "limit", 25, maximum=1000)
        offset = read_int(request, "offset", 0, maximum=10**9)
        corrections = await run_in_threadpool(self._objects.all, KIND)
        listed = corrections[offset : offset + limit]
        page = {"total_count": len(corrections), "total_filtered_count": len(listed)}
        return respond({"data": listed, "meta": {"page": page}})

    async def list_for_slo(self, request: Request) -> Response:
        """List the corrections of an SLO."""
        slo_id = request.path_params["id"]
        if await run_in_threadpool(self._objects.get, "slo", slo_id) is None:
            raise ApiError(404, f"SLO not found: {slo_id} not found")
        limit = read_int(request, "page[limit]", 10, maximum=1000) or 10
        offset = read_int(request, "page[offset]", 0, maximum=10**9)
        corrections = await run_in_threadpool(self._objects.find, CORRECTIONS_BY_SLO, slo_id)
        return respond(
            {"data": corrections[offset : offset + limit], **offset_page(request, offset, limit, len(corrections))}
        )

    async def update(self, request: Request) -> Response:
        """Update the given fields, except the SLO's ID."""
        given = attributes(await read_json(request))
        old = await self._load(request)
        kept = {key: old["attributes"].get(key) for key in _KEYS if old["attributes"].get(key) is not None}
        if given.get("rrule") is not None:
            kept.pop("end", None)
        validated = _validate({**kept, **given, "slo_id": old["attributes"]["slo_id"]})
        now = self._backend.now_s()
        changed = {**old["attributes"], **validated, "modified_at": now, "modifier": users.DETAILED}
        correction = {**old, "attributes": changed}
        await run_in_threadpool(self._objects.put, KIND, old["id"], correction)
        return respond({"data": correction})

    async def delete(self, request: Request) -> Response:
        """Delete a correction."""
        correction = await self._load(request)
        await run_in_threadpool(self._objects.delete, KIND, correction["id"])
        return Response(status_code=204)

    async def _load(self, request: Request) -> dict[str, Any]:
        correction_id = request.path_params["id"]
        return await self._require(
            KIND, correction_id, ApiError(404, f"slo correction public id {correction_id} not found")
        )


def _validate(given: Mapping[str, Any]) -> dict[str, Any]:
    fields.one_of(given, "category", CATEGORIES)
    start = fields.epoch(given.get("start"), "start")
    end, duration = (_optional_epoch(given, key) for key in ("end", "duration"))
    rrule = fields.text(given, "rrule", required=False)
    if rrule is None and end is None and duration is None:
        raise ApiError(400, "Invalid payload: must specify one of end, rrule with duration")
    if end is not None and end <= start:
        raise ApiError(400, "Invalid payload: end must be after start")
    correction: dict[str, Any] = {
        "slo_id": fields.text(given, "slo_id", required=False),
        "start": start,
        "end": end,
        "description": fields.free_text(given, "description") or "",
        "category": given["category"],
        "timezone": fields.text(given, "timezone", required=False) or "UTC",
        "rrule": rrule,
        "duration": duration,
    }
    if given.get("slo_query") is not None:
        correction["slo_query"] = fields.text(given, "slo_query")
    return correction


def _optional_epoch(given: Mapping[str, Any], key: str) -> int | None:
    return None if given.get(key) is None else fields.epoch(given[key], key)
