"""`/api/v1/slo`."""

import json
import re
import uuid
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.checks.slos import UPTIME_MONITORS
from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.formula import NotEvaluatedError
from sightline_datadog.evaluate.metric_slo import parse_slo
from sightline_datadog.normalise.slo import derive_query
from sightline_local.api import fields, users
from sightline_local.api.fields import check_document
from sightline_local.api.monitor_references import find_unsupported
from sightline_local.api.responses import (
    ApiError,
    Handlers,
    invalid_parameter,
    read_int,
    read_json,
    read_list,
    respond,
)
from sightline_local.api.slo_count import format_slo
from sightline_local.api.slo_history import build_history
from sightline_local.api.slo_search import list_statuses, result_attributes, result_page
from sightline_local.config.objects import Body, Index
from sightline_local.corrections import CORRECTIONS_BY_SLO
from sightline_local.evaluation_sources import open_sources

if TYPE_CHECKING:
    from sightline_local.backend import Backend

KIND = "slo"
TYPES = {"metric": 1, "monitor": 0, "time_slice": 2}
_DASHBOARDS_BY_SLO = Index(
    "dashboard", lambda dashboard: re.findall(r'"([0-9a-f]{32})"', json.dumps(dashboard["widgets"]))
)


def routes(backend: Backend) -> list[Route]:
    """Return the routes; the fixed paths come before the one with an ID."""
    handlers = Slos(backend)
    return [
        Route("/api/v1/slo", handlers.create, methods=["POST"]),
        Route("/api/v1/slo", handlers.list, methods=["GET"]),
        Route("/api/v1/slo/search", handlers.search, methods=["GET"]),
        Route("/api/v1/slo/can_delete", handlers.can_delete, methods=["GET"]),
        Route("/api/v1/slo/bulk_delete", handlers.bulk_delete, methods=["POST"]),
        Route("/api/v1/slo/{id}/history", handlers.history, methods=["GET"]),
        Route("/api/v1/slo/{id}", handlers.get, methods=["GET"]),
        Route("/api/v1/slo/{id}", handlers.update, methods=["PUT"]),
        Route("/api/v1/slo/{id}", handlers.delete, methods=["DELETE"]),
    ]


class Slos(Handlers):
    """The handlers."""

    async def create(self, request: Request) -> Response:
        """Create an SLO with Datadog's defaults."""
        body = await self._validate(await read_json(request))
        now = self._backend.now_s()
        slo_id = uuid.uuid4().hex
        added = {"id": slo_id, "type_id": TYPES[body["type"]], "monitor_tags": [], "creator": users.AUTHOR}
        slo = {**body, **added, "created_at": now, "modified_at": now}
        await run_in_threadpool(self._objects.put, KIND, slo_id, slo)
        return respond({"data": [format_slo(slo)], "error": None})

    async def get(self, request: Request) -> Response:
        """Return an SLO."""
        return respond({"data": format_slo(await self._load(request)), "error": None})

    async def list(self, request: Request) -> Response:
        """List the SLOs that match `ids`, `query` (in the name) and `tags_query` (one tag)."""
        limit = read_int(request, "limit", 1000, maximum=1000)
        offset = read_int(request, "offset", 0, maximum=10**9)
        slos = await run_in_threadpool(self._objects.all, KIND)
        ids, wanted = read_list(request, "ids"), request.query_params.get("query", "").lower()
        tag = request.query_params.get("tags_query", "")
        kept = await run_in_threadpool(self._objects.derive, KIND, _filter, frozenset(ids), wanted, tag)
        if len(set(ids)) < len(ids):
            raise ApiError(400, "All items in parameter 'True' must be unique")
        if ids and not kept:
            listed = ", ".join(f"u'{item}'" for item in ids)  # Datadog's message has Python 2 literals
            raise ApiError(404, f"no SLOs found for ids: [{listed}] not found")
        page = {"total_count": len(slos), "total_filtered_count": len(kept)}
        body = {"data": [format_slo(item) for item in kept[offset : offset + limit]], "error": None}
        # A request by IDs gets no counts.
        return respond(body if ids else {**body, "metadata": {"page": page}})

    async def search(self, request: Request) -> Response:
        """Return a page of search results."""
        size = read_int(request, "page[size]", 10, maximum=1000) or 10
        number = read_int(request, "page[number]", 0, maximum=10**6)
        wanted = request.query_params.get("query", "").lower().split()
        kept = await run_in_threadpool(self._objects.derive, KIND, _search, *wanted)
        page = kept[number * size : (number + 1) * size]
        statuses = await run_in_threadpool(self._list_statuses, page)
        results = [
            {"data": {"type": "slo", "id": slo["id"], "attributes": result_attributes(slo, statuses[slo["id"]])}}
            for slo in page
        ]
        return respond(result_page(request, results, number, size, len(kept)))

    async def history(self, request: Request) -> Response:
        """Return the history of an SLO in a time range."""
        slo = await self._load(request, "SLO ID: {id} not found")
        start, end = (read_int(request, key, 0, maximum=10**11) for key in ("from_ts", "to_ts"))
        if not 0 < start < end:
            raise ApiError(400, f"The timeframe is incorrect: invalid from {start} or to {end} timestamp")
        corrections = await run_in_threadpool(self._objects.find, CORRECTIONS_BY_SLO, slo["id"])
        try:
            body = await run_in_threadpool(self._history, slo, (start, end), corrections)
        except NotEvaluatedError as error:
            raise ApiError(400, f"The history of this SLO is not computed here: {error}") from None
        return respond({"data": body, "errors": None})

    def _list_statuses(self, page: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
        with open_sources(self._backend) as sources:
            return list_statuses(page, self._backend.now_s(), sources)

    def _history(self, slo: Mapping[str, Any], window: tuple[int, int], corrections: Sequence[Any]) -> dict[str, Any]:
        with open_sources(self._backend) as sources:
            return build_history(slo, window, corrections, sources)

    async def update(self, request: Request) -> Response:
        """Replace an SLO. Its type cannot change, so the given one is ignored."""
        given = await read_json(request)
        _read_name(given)
        old = await self._load(request)
        body = await self._validate({**given, "type": old["type"]})
        kept = {key: old[key] for key in ("id", "type_id", "monitor_tags", "creator", "created_at")}
        slo = {**body, **kept, "modified_at": self._backend.now_s()}
        await run_in_threadpool(self._objects.put, KIND, old["id"], slo)
        return respond({"data": [format_slo(slo)], "error": None})

    async def can_delete(self, request: Request) -> Response:
        """Report which SLOs no dashboard refers to."""
        ids = read_list(request, "ids")
        if not ids:
            raise invalid_parameter("ids are required")
        blocked = {slo_id: reason for slo_id in ids if (reason := await self._find_reference(slo_id))}
        body: dict[str, Any] = {"data": {"ok": [slo_id for slo_id in ids if slo_id not in blocked]}}
        if blocked:
            return respond({**body, "errors": blocked}, 409)
        return respond(body)

    async def delete(self, request: Request) -> Response:
        """Delete an SLO. One that a dashboard refers to requires `force`."""
        slo = await self._load(request)
        reason = await self._find_reference(slo["id"])
        if reason and request.query_params.get("force") != "true":
            raise ApiError(409, body={"data": [], "errors": {slo["id"]: reason}})
        await run_in_threadpool(self._objects.delete, KIND, slo["id"])
        return respond({"data": [slo["id"]], "error": None})

    async def bulk_delete(self, request: Request) -> Response:
        """Remove timeframes from SLOs. An SLO that loses its last one is deleted."""
        wanted = await read_json(request)
        if not wanted:
            raise ApiError(400, "'1' is invalid")
        if not all(isinstance(timeframes, list) for timeframes in wanted.values()):
            raise invalid_parameter("timeframes", "expected a list of strings")
        return respond(await run_in_threadpool(self._remove_timeframes, wanted))

    def _remove_timeframes(self, wanted: Mapping[str, Any]) -> dict[str, Any]:
        deleted, updated, errors = [], [], []
        for slo_id, timeframes in wanted.items():
            slo = self._objects.get(KIND, slo_id)
            if slo is None:
                errors.append({"id": slo_id, "message": f"SLO not found: {slo_id} not found", "timeframe": "all"})
                continue
            left = [threshold for threshold in slo["thresholds"] if threshold["timeframe"] not in timeframes]
            if left:
                updated.append(slo_id)
                self._objects.put(KIND, slo_id, {**slo, "thresholds": left, **_select_primary(left, slo)})
            else:
                deleted.append(slo_id)
                self._objects.delete(KIND, slo_id)
        return {"data": {"deleted": deleted, "updated": updated or None, "deleted_monitors": []}, "errors": errors}

    async def _validate(self, body: Mapping[str, Any]) -> dict[str, Any]:
        slo = _validate_body(body)
        if ids := await run_in_threadpool(find_unsupported, self._objects, slo, UPTIME_MONITORS):
            # Datadog's words, as in DataDog/terraform-provider-datadog#579.
            why = "monitors not found or not supported SLO"
            raise ApiError(400, f"Invalid payload: invalid monitor ids: {', '.join(ids)}, {why}")
        return slo

    async def _load(self, request: Request, message: str = "SLO not found: {id} not found") -> dict[str, Any]:
        slo_id = request.path_params["id"]
        return await self._require(KIND, slo_id, ApiError(404, message.format(id=slo_id)))

    async def _find_reference(self, slo_id: str) -> str:
        dashboards = await run_in_threadpool(self._objects.find, _DASHBOARDS_BY_SLO, slo_id)
        return f"SLO is referenced in dashboard: {dashboards[0]['id']}" if dashboards else ""


def _filter(slos: Sequence[Body], ids: frozenset[str], name: str, tag: str) -> Sequence[Body]:
    return [
        slo
        for slo in slos
        if (not ids or slo["id"] in ids) and name in slo["name"].lower() and (not tag or tag in slo["tags"])
    ]


def _search(slos: Sequence[Body], *words: str) -> Sequence[Body]:
    return [slo for slo in slos if all(word in slo["name"].lower() or word in slo["tags"] for word in words)]


def _validate_body(body: Mapping[str, Any]) -> dict[str, Any]:
    """Return an SLO's body with Datadog's defaults.

    Raises:
        ApiError: Datadog would reject it.
    """
    name = _read_name(body)
    kind = fields.text(body, "type")
    if kind not in TYPES:
        raise ApiError(400, f"Invalid payload: unknown type '{kind}'")
    slo: dict[str, Any] = {
        "type": kind,
        "name": name,
        "description": fields.free_text(body, "description") or "",
        "tags": fields.tags(body),
        "thresholds": _read_thresholds(body),
    }
    for key in ("query", "sli_specification"):
        if body.get(key) is not None:
            slo[key] = fields.mapping(body, key)
    slice_ = slo.get("sli_specification", {}).get("time_slice")
    if isinstance(slice_, dict):
        interval = {"query_interval_seconds": slice_.get("query_interval_seconds") or 300}
        slo["sli_specification"] = {**slo["sli_specification"], "time_slice": slice_ | interval}
    for key, kind_of_item in (("monitor_ids", int), ("groups", str)):
        if body.get(key):
            slo[key] = fields.items(body, key, kind_of_item)
    check_document(Kind.SLO, body)
    if kind == "metric":
        _check_counts(slo)
    return slo | _select_primary(slo["thresholds"], body)


def _read_name(body: Mapping[str, Any]) -> str:
    try:
        return fields.required_text(body, "name")
    except ApiError as refusal:
        raise ApiError(400, f"Invalid payload: {refusal}") from None


def _select_primary(thresholds: Sequence[Mapping[str, Any]], body: Mapping[str, Any]) -> dict[str, Any]:
    """Return the primary timeframe with its thresholds: the chosen one, else the first."""
    chosen = next((entry for entry in thresholds if entry["timeframe"] == body.get("timeframe")), thresholds[0])
    warning = {"warning_threshold": chosen["warning"]} if "warning" in chosen else {}
    return {"timeframe": chosen["timeframe"], "target_threshold": chosen["target"], **warning}


def _read_thresholds(body: Mapping[str, Any]) -> list[dict[str, Any]]:
    result = []
    for entry in fields.items(body, "thresholds", dict) if body.get("thresholds") else ():
        target = fields.number(entry.get("target"), "target")
        threshold = {"timeframe": entry.get("timeframe"), "target": target, "target_display": _display(target)}
        if entry.get("warning") is not None:
            warning = fields.number(entry["warning"], "warning")
            threshold |= {"warning": warning, "warning_display": _display(warning)}
        result.append(threshold)
    return result


def _display(value: float) -> str:
    """`99.0` is shown as `99.`, as in the recordings."""
    return f"{value:.3f}".rstrip("0")


def _check_counts(slo: dict[str, Any]) -> None:
    try:
        if specification := slo.get("sli_specification"):
            slo.setdefault("query", derive_query(specification["count"]))
        parse_slo(slo)
    except (KeyError, TypeError, AttributeError) as error:
        raise ApiError(400, f"Invalid payload: the count of an SLO is not complete: {error}") from None
    except NotEvaluatedError as error:
        raise ApiError(400, f"Invalid payload: {error}") from None
