"""`/api/v1/monitor`."""

from collections.abc import Mapping, Sequence
from collections.abc import Set as AbstractSet
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.states import GroupState
from sightline_local.api import downtime_match, fields, monitor_search, users
from sightline_local.api.json_api import iso
from sightline_local.api.monitor_body import is_grouped, validate_monitor
from sightline_local.api.monitor_groups import add_overall_state, shown_groups
from sightline_local.api.monitor_references import find_references, load_referenced
from sightline_local.api.responses import (
    ApiError,
    Handlers,
    invalid_parameter,
    read_int,
    read_json,
    read_list,
    respond,
)
from sightline_local.config.objects import Body, Index

if TYPE_CHECKING:
    from sightline_local.backend import Backend

KIND = "monitor"
FIRST_ID = 1_000_001
_CHANGEABLE = (
    "draft_status", "assets", "type", "query", "name", "message", "tags", "priority", "options", "restricted_roles",
)  # fmt: skip
_GROUP_STATES = frozenset({"all", "alert", "warn", "no data", "ok", "ignored"})
_IDENTITY = ("type", "query", "name", "message", "tags")
_BY_IDENTITY = Index(KIND, lambda monitor: [_identify(monitor)])


def routes(backend: Backend) -> list[Route]:
    """Return the routes; the fixed paths come before the one with an ID."""
    handlers, search = Monitors(backend), monitor_search.MonitorSearch(backend)
    return [
        Route("/api/v1/monitor", handlers.create, methods=["POST"]),
        Route("/api/v1/monitor", handlers.list, methods=["GET"]),
        Route("/api/v1/monitor/validate", handlers.validate, methods=["POST"]),
        Route("/api/v1/monitor/search", search.search, methods=["GET"]),
        Route("/api/v1/monitor/groups/search", search.search_groups, methods=["GET"]),
        Route("/api/v1/monitor/can_delete", handlers.can_delete, methods=["GET"]),
        Route("/api/v1/monitor/{id}/validate", handlers.validate, methods=["POST"]),
        Route("/api/v1/monitor/{id}", handlers.get, methods=["GET"]),
        Route("/api/v1/monitor/{id}", handlers.update, methods=["PUT"]),
        Route("/api/v1/monitor/{id}", handlers.delete, methods=["DELETE"]),
        Route("/api/v2/monitor/policy", handlers.list_policies, methods=["GET"]),
    ]


class Monitors(Handlers):
    """The handlers."""

    async def list_policies(self, _request: Request) -> Response:
        """Answer as for an organisation without tag policies."""
        return respond({"data": []})

    async def create(self, request: Request) -> Response:
        """Create a monitor with Datadog's defaults. Like Datadog, reject a duplicate."""
        body = await self._validate(await read_json(request))
        monitor = await run_in_threadpool(self._create, body)
        return respond(monitor)

    def _create(self, body: dict[str, Any]) -> dict[str, Any]:
        for other in self._objects.find(_BY_IDENTITY, _identify(body)):
            if other["options"] == body["options"]:
                raise ApiError(400, f"Duplicate of an existing monitor_id:{other['id']} org_id:1")
        number = self._objects.next_number(KIND, FIRST_ID)
        now = self._backend.now_s()
        monitor = {
            **body,
            "id": number,
            "org_id": 1,
            "creator": users.CREATOR,
            "created": iso(now),
            "created_at": now * 1000,
            "modified": iso(now),
            "deleted": None,
            "multi": is_grouped(body["query"]),
            "restriction_policy": None,
            "assets": _link_assets(body["assets"], number),
        }
        self._objects.put(KIND, str(number), monitor)
        return self._format(monitor)

    async def get(self, request: Request) -> Response:
        """Return a monitor; with `with_downtimes`, also its downtimes."""
        states, now = _read_states(request), self._backend.now_s()
        monitor = await self._load(request)
        groups = await run_in_threadpool(self._backend.group_states.groups, str(monitor["id"]))
        monitor = add_overall_state(monitor, groups) | _format_state(monitor, groups, states)
        silenced = await run_in_threadpool(downtime_match.list_silenced, self._objects, monitor, now)
        if silenced:
            monitor["options"] = {
                **monitor["options"],
                "silenced": {**(monitor["options"].get("silenced") or {}), **silenced},
            }
        monitor["assets"] = [
            {key: value for key, value in asset.items() if key != "monitor_id"} for asset in monitor["assets"]
        ]
        if request.query_params.get("with_downtimes") == "true":
            monitor["matching_downtimes"] = await run_in_threadpool(
                downtime_match.list_matching, self._objects, monitor, now
            )
        return respond(monitor)

    async def list(self, request: Request) -> Response:
        """List the monitors that have `name` in their name, and all of `tags` and `monitor_tags`."""
        size = read_int(request, "page_size", 100, maximum=1000) or 100
        states, now = _read_states(request), self._backend.now_s()
        tags = frozenset(read_list(request, "tags") + read_list(request, "monitor_tags"))
        name = request.query_params.get("name", "").lower()
        kept = await run_in_threadpool(self._objects.derive, KIND, _filter, tags, name)
        if "page" in request.query_params or "page_size" in request.query_params:
            page = read_int(request, "page", 0, maximum=10**6)
            kept = kept[page * size : (page + 1) * size]
        by_monitor = await run_in_threadpool(self._backend.group_states.every, [monitor["id"] for monitor in kept])
        groups = [(body, by_monitor.get(str(body["id"]), {})) for body in kept]
        listed: list[dict[str, Any]] = [
            add_overall_state(body, own) | _format_state(body, own, states) | {"matching_downtimes": []}
            for body, own in groups
        ]
        if request.query_params.get("with_downtimes") == "true":
            matches = await run_in_threadpool(
                lambda: [downtime_match.list_matching(self._objects, body, now) for body in kept]
            )
            listed = [body | {"matching_downtimes": own} for body, own in zip(listed, matches, strict=True)]
        return respond(listed)

    async def validate(self, request: Request) -> Response:
        """Validate a new monitor, or the change of an existing one, without storing it."""
        given = await read_json(request)
        if old := await run_in_threadpool(self._objects.get, KIND, request.path_params.get("id", "")):
            fields.check_fixed(Kind.MONITOR, given, old)
        await self._validate(given)
        return respond({})

    async def update(self, request: Request) -> Response:
        """Change the fields that are given; a metric alert may become a query alert, else the type stays."""
        old = await self._load(request)
        given = await read_json(request)
        fields.check_fixed(Kind.MONITOR, given, old)
        body: dict[str, Any] = {key: old.get(key) for key in _CHANGEABLE}
        if _only_mutes(old, given):
            # A monitor that was stored before a rule existed can still be muted.
            body["options"] = {**old["options"], "silenced": fields.mapping(given["options"], "silenced")}
        else:
            body = await self._validate(body | given)
        if "silenced" not in (given.get("options") or {}):
            # Datadog keeps what is muted, so that a new threshold wakes nobody.
            body["options"]["silenced"] = old["options"].get("silenced") or {}
        monitor = {
            **old,
            **body,
            "assets": _link_assets(body["assets"], old["id"]),
            "modified": iso(self._backend.now_s()),
        }
        await run_in_threadpool(self._objects.put, KIND, str(old["id"]), monitor)
        # Datadog's response to an update has no creator.
        return respond({key: value for key, value in self._format(monitor).items() if key != "creator"})

    async def can_delete(self, request: Request) -> Response:
        """Report which monitors no SLO or composite refers to."""
        ids = read_list(request, "monitor_ids")
        if not ids:
            raise ApiError(400, "monitor_ids are required")
        blocked = await run_in_threadpool(find_references, self._objects, ids)
        body: dict[str, Any] = {"data": {"ok": [int(key) for key in ids if key not in blocked and _is_id(key)]}}
        if blocked:
            return respond({**body, "errors": blocked}, 409)
        return respond({**body, "errors": None})

    async def delete(self, request: Request) -> Response:
        """Delete a monitor. One that an SLO or composite refers to requires `force`."""
        monitor = await self._load(request)
        reasons = await run_in_threadpool(find_references, self._objects, [str(monitor["id"])])
        if reasons and request.query_params.get("force") != "true":
            raise ApiError(400, *reasons[str(monitor["id"])])
        await run_in_threadpool(self._objects.delete, KIND, str(monitor["id"]))
        return respond({"deleted_monitor_id": monitor["id"]})

    async def _load(self, request: Request) -> dict[str, Any]:
        text = request.path_params["id"]
        if not _is_id(text):
            raise invalid_parameter("monitor_id")
        return await self._require(KIND, text, ApiError(404, "Monitor not found"))

    def _format(self, body: dict[str, Any]) -> dict[str, Any]:
        return add_overall_state(body, self._backend.group_states.groups(str(body["id"])))

    async def _validate(self, body: Mapping[str, Any]) -> dict[str, Any]:
        return validate_monitor(body, await run_in_threadpool(load_referenced, self._objects, body))


def _only_mutes(old: Body, given: Body) -> bool:
    """Return whether an update sets `options.silenced`, and repeats the stored values otherwise."""
    options = fields.mapping(given, "options")
    if "silenced" not in options or {**old["options"], "silenced": options["silenced"]} != options:
        return False
    return all(given[key] == old.get(key) for key in _CHANGEABLE if key in given and key != "options")


def _identify(monitor: Body) -> str:
    """Return what duplicates have in common, besides their options."""
    return repr([monitor.get(key) for key in _IDENTITY])


def _filter(monitors: Sequence[Body], tags: frozenset[str], name: str) -> Sequence[Body]:
    return [monitor for monitor in monitors if tags.issubset(monitor["tags"]) and name in monitor["name"].lower()]


def _link_assets(assets: Sequence[dict[str, Any]], number: int) -> Sequence[dict[str, Any]]:
    return [{**asset, "monitor_id": number} for asset in assets]


def _format_state(
    monitor: Mapping[str, Any], groups: Mapping[Group, GroupState], states: AbstractSet[str]
) -> dict[str, Any]:
    """Return `state` with the groups in the requested states; empty if none were requested."""
    if not states:
        return {}
    shown = shown_groups(groups, is_multi=bool(monitor.get("multi")))["groups"]
    kept = {name: group for name, group in shown.items() if "all" in states or group["status"].lower() in states}
    return {"state": {"groups": kept}}


def _read_states(request: Request) -> frozenset[str]:
    states = frozenset(read_list(request, "group_states"))
    if not states <= _GROUP_STATES:
        raise ApiError(400, "Invalid group_state filters.")
    return states


def _is_id(text: str) -> bool:
    return text.isascii() and text.isdigit() and len(text) <= 18
