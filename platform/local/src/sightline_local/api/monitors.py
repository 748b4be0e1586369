"""`/api/v1/monitor`."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.routing import Route

from sightline_datadog.checks.slos import METRIC_MONITORS
from sightline_datadog.query import parse_monitor_query, tree
from sightline_local.api import downtime_match, monitor_search, users
from sightline_local.api.json_api import iso
from sightline_local.api.monitor_body import check_slo_alert, checked, grouped
from sightline_local.api.monitor_groups import add_overall_state, shown_groups
from sightline_local.api.monitor_references import find_unsupported, has_unknown_parts, references
from sightline_local.api.responses import (
    Handlers,
    Refusal,
    answer,
    integer,
    invalid_parameter,
    json_body,
    names,
)
from sightline_local.config.objects import Index

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from collections.abc import Set as AbstractSet

    from starlette.requests import Request
    from starlette.responses import Response

    from sightline_datadog.evaluate.interface import Group
    from sightline_datadog.evaluate.states import GroupState
    from sightline_local.backend import Backend
    from sightline_local.config.objects import Body

KIND = "monitor"
FIRST_ID = 1_000_001
_CHANGEABLE = (
    "draft_status", "assets", "type", "query", "name", "message", "tags", "priority", "options", "restricted_roles",
)  # fmt: skip
_GROUP_STATES = frozenset({"all", "alert", "warn", "no data", "ok", "ignored"})
_IDENTITY = ("type", "query", "name", "message", "tags")
_BY_IDENTITY = Index(KIND, lambda monitor: [_identify(monitor)])


def routes(backend: Backend) -> list[Route]:
    """Return the family's routes; the fixed paths come before the one with an id."""
    family, search = Monitors(backend), monitor_search.MonitorSearch(backend)
    return [
        Route("/api/v1/monitor", family.create, methods=["POST"]),
        Route("/api/v1/monitor", family.list, methods=["GET"]),
        Route("/api/v1/monitor/validate", family.validate, methods=["POST"]),
        Route("/api/v1/monitor/search", search.search, methods=["GET"]),
        Route("/api/v1/monitor/groups/search", search.search_groups, methods=["GET"]),
        Route("/api/v1/monitor/can_delete", family.can_delete, methods=["GET"]),
        Route("/api/v1/monitor/{id}/validate", family.validate, methods=["POST"]),
        Route("/api/v1/monitor/{id}", family.get, methods=["GET"]),
        Route("/api/v1/monitor/{id}", family.update, methods=["PUT"]),
        Route("/api/v1/monitor/{id}", family.delete, methods=["DELETE"]),
    ]


class Monitors(Handlers):
    """The handlers."""

    async def create(self, request: Request) -> Response:
        """Create, with the vendor's defaults; an identical one is refused as the vendor does."""
        body = await self._checked(await json_body(request))
        made = await run_in_threadpool(self._create, body)
        return answer(made)

    def _create(self, body: dict[str, Any]) -> dict[str, Any]:
        for other in self._objects.find(_BY_IDENTITY, _identify(body)):
            if other["options"] == body["options"]:
                raise Refusal(400, f"Duplicate of an existing monitor_id:{other['id']} org_id:1")
        number = self._objects.next_number(KIND, FIRST_ID)
        now = self._backend.now_s()
        made = {
            **body,
            "id": number,
            "org_id": 1,
            "creator": users.CREATOR,
            "created": iso(now),
            "created_at": now * 1000,
            "modified": iso(now),
            "deleted": None,
            "multi": grouped(body["query"]),
            "restriction_policy": None,
            "assets": _own(body["assets"], number),
        }
        self._objects.put(KIND, str(number), made)
        return self._shown(made)

    async def get(self, request: Request) -> Response:
        """Return one, with what mutes it when that is asked."""
        states, now = _states(request), self._backend.now_s()
        found = await self._load(request)
        groups = await run_in_threadpool(self._backend.group_states.groups, str(found["id"]))
        found = add_overall_state(found, groups) | _state(groups, states)
        silenced = await run_in_threadpool(downtime_match.silenced, self._objects, found, now)
        if silenced:
            found["options"] = {
                **found["options"],
                "silenced": {**(found["options"].get("silenced") or {}), **silenced},
            }
        found["assets"] = [
            {key: value for key, value in asset.items() if key != "monitor_id"} for asset in found["assets"]
        ]
        if request.query_params.get("with_downtimes") == "true":
            found["matching_downtimes"] = await run_in_threadpool(downtime_match.matching, self._objects, found, now)
        return answer(found)

    async def list(self, request: Request) -> Response:
        """Return those that match `name` (a part of it), `tags` and `monitor_tags` (all of them)."""
        size = integer(request, "page_size", 100, highest=1000) or 100
        states, now = _states(request), self._backend.now_s()
        tags = frozenset(names(request, "tags") + names(request, "monitor_tags"))
        name = request.query_params.get("name", "").lower()
        kept = await run_in_threadpool(self._objects.derive, KIND, _filter, tags, name)
        if "page" in request.query_params or "page_size" in request.query_params:
            page = integer(request, "page", 0, highest=10**6)
            kept = kept[page * size : (page + 1) * size]
        every = await run_in_threadpool(self._backend.group_states.every, [monitor["id"] for monitor in kept])
        groups = [(each, every.get(str(each["id"]), {})) for each in kept]
        found = [
            add_overall_state(each, own) | _state(own, states) | {"matching_downtimes": []} for each, own in groups
        ]
        if request.query_params.get("with_downtimes") == "true":
            matches = await run_in_threadpool(
                lambda: [downtime_match.matching(self._objects, each, now) for each in kept]
            )
            found = [each | {"matching_downtimes": own} for each, own in zip(found, matches, strict=True)]
        return answer(found)

    async def validate(self, request: Request) -> Response:
        """Say whether a body would be taken."""
        await self._checked(await json_body(request))
        return answer({})

    async def update(self, request: Request) -> Response:
        """Change the fields that are given; a metric alert may become a query alert, else the type stays."""
        old = await self._load(request)
        given = await json_body(request)
        alias = {"query alert": "metric alert"}
        kind = str(given.get("type", old["type"]))
        if alias.get(kind, kind) != alias.get(old["type"], old["type"]):
            raise Refusal(400, "Monitor type change not allowed")
        body = await self._checked({**{key: old.get(key) for key in _CHANGEABLE}, **given})
        if "silenced" not in (given.get("options") or {}):
            # The vendor keeps what is muted, so that a new threshold wakes nobody.
            body["options"]["silenced"] = old["options"].get("silenced") or {}
        made = {**old, **body, "assets": _own(body["assets"], old["id"]), "modified": iso(self._backend.now_s())}
        await run_in_threadpool(self._objects.put, KIND, str(old["id"]), made)
        # The vendor's answer to a change does not say who made the monitor.
        return answer({key: value for key, value in self._shown(made).items() if key != "creator"})

    async def can_delete(self, request: Request) -> Response:
        """Say which may be deleted: those that no SLO and no composite counts on."""
        ids = names(request, "monitor_ids")
        if not ids:
            raise Refusal(400, "monitor_ids are required")
        blocked = await run_in_threadpool(references, self._objects, ids)
        body: dict[str, Any] = {"data": {"ok": [int(each) for each in ids if each not in blocked and _is_id(each)]}}
        if blocked:
            return answer({**body, "errors": blocked}, 409)
        return answer({**body, "errors": None})

    async def delete(self, request: Request) -> Response:
        """Delete, unless an SLO or a composite counts on it and `force` is not said."""
        found = await self._load(request)
        reasons = await run_in_threadpool(references, self._objects, [str(found["id"])])
        if reasons and request.query_params.get("force") != "true":
            raise Refusal(400, *reasons[str(found["id"])])
        await run_in_threadpool(self._objects.delete, KIND, str(found["id"]))
        return answer({"deleted_monitor_id": found["id"]})

    async def _load(self, request: Request) -> dict[str, Any]:
        text = request.path_params["id"]
        if not _is_id(text):
            raise invalid_parameter("monitor_id")
        return await self._require(KIND, text, Refusal(404, "Monitor not found"))

    def _shown(self, body: dict[str, Any]) -> dict[str, Any]:
        return add_overall_state(body, self._backend.group_states.groups(str(body["id"])))

    async def _checked(self, body: Mapping[str, Any]) -> dict[str, Any]:
        made = checked(body)
        if made["type"] == "composite" and await run_in_threadpool(has_unknown_parts, self._objects, made["query"]):
            raise Refusal(400, "Some monitor IDs are invalid")  # DataDog/terraform-provider-datadog#2440
        query, _ = parse_monitor_query(made["type"], made["query"])
        if isinstance(query, tree.BurnRate | tree.ErrorBudget):
            slo = await run_in_threadpool(self._objects.get, "slo", query.slo_id)
            check_slo_alert(query, slo)
            others = await run_in_threadpool(find_unsupported, self._objects, slo, METRIC_MONITORS) if slo else []
            if others:
                why = "alerts need an SLO of metric monitors only"
                raise invalid_parameter("query", why)
        return made


def _identify(monitor: Body) -> str:
    """Return what duplicates have in common, besides their options."""
    return repr([monitor.get(key) for key in _IDENTITY])


def _filter(monitors: Sequence[Body], tags: frozenset[str], name: str) -> Sequence[Body]:
    return [monitor for monitor in monitors if tags.issubset(monitor["tags"]) and name in monitor["name"].lower()]


def _own(assets: Sequence[dict[str, Any]], number: int) -> Sequence[dict[str, Any]]:
    return [{**asset, "monitor_id": number} for asset in assets]


def _state(groups: Mapping[Group, GroupState], states: AbstractSet[str]) -> dict[str, Any]:
    """Return `state` with the groups in the states that were asked for, nothing where none were."""
    if not states:
        return {}
    shown = shown_groups(groups)["groups"]
    kept = {name: each for name, each in shown.items() if "all" in states or each["status"].lower() in states}
    return {"state": {"groups": kept}}


def _states(request: Request) -> frozenset[str]:
    states = frozenset(names(request, "group_states"))
    if not states <= _GROUP_STATES:
        raise Refusal(400, "Invalid group_state filters.")
    return states


def _is_id(text: str) -> bool:
    return text.isascii() and text.isdigit() and len(text) <= 18
