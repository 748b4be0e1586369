"""`/api/v2/deployment_gates` and their rules."""

import uuid
from collections.abc import Mapping
from operator import itemgetter
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_local.api import fields, users
from sightline_local.api.json_api import attributes, build_error, iso
from sightline_local.api.responses import Handlers, read_int, read_json, respond
from sightline_local.config.objects import Index

if TYPE_CHECKING:
    from sightline_local.backend import Backend

KIND = "deployment_gate"
RULE = "deployment_rule"
_MISSING = {KIND: "Gate does not exist", RULE: "Rule does not exist"}
_FIXED = ("service", "env", "identifier", "type", "gate_id", "created_at", "created_by")
"""The fields that an update cannot change."""
RULE_TYPES = ("monitor", "faulty_deployment_detection")
_USER = {"id": users.USER_ID, "handle": users.HANDLE, "name": users.AUTHOR["name"]}
identify = itemgetter("service", "env", "identifier")
BY_IDENTITY = Index(KIND, lambda gate: [identify(gate["attributes"])])
RULES_BY_GATE = Index(RULE, lambda rule: [rule["attributes"]["gate_id"]])


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    handlers = Gates(backend)
    base = "/api/v2/deployment_gates"
    rules = base + "/{gate_id}/rules"
    return [
        Route(base, handlers.create, methods=["POST"]),
        Route(base, handlers.list, methods=["GET"]),
        Route(base + "/{id}", handlers.get, methods=["GET"]),
        Route(base + "/{id}", handlers.update, methods=["PUT"]),
        Route(base + "/{id}", handlers.delete, methods=["DELETE"]),
        Route(rules, handlers.create_rule, methods=["POST"]),
        Route(rules, handlers.rules, methods=["GET"]),
        Route(rules + "/{id}", handlers.get_rule, methods=["GET"]),
        Route(rules + "/{id}", handlers.update_rule, methods=["PUT"]),
        Route(rules + "/{id}", handlers.delete_rule, methods=["DELETE"]),
    ]


class Gates(Handlers):
    """The handlers."""

    async def create(self, request: Request) -> Response:
        """Create a gate. Service, environment and identifier together are unique."""
        given = attributes(await read_json(request))
        _check_required(given, "env", "service")
        validated = {
            "service": fields.text(given, "service", max_length=fields.MAX_NAME_LENGTH),
            "env": fields.text(given, "env", max_length=fields.MAX_NAME_LENGTH),
            "identifier": fields.text(given, "identifier", required=False) or "default",
            "dry_run": _read_flag(given, "dry_run"),
        }
        if await run_in_threadpool(self._objects.find, BY_IDENTITY, identify(validated)):
            detail = "Gate already exists with the given env, service and identifier"
            raise build_error(400, detail)
        resource = self._new(KIND, validated)
        await run_in_threadpool(self._objects.put, KIND, str(resource["id"]), resource)
        return respond({"data": resource})

    async def get(self, request: Request) -> Response:
        """Return a gate."""
        return respond({"data": await self._load(request.path_params["id"], KIND)})

    async def list(self, request: Request) -> Response:
        """Return a page. The cursor is the last ID of the previous page."""
        size = read_int(request, "page[size]", 50, maximum=1000) or 50
        cursor = request.query_params.get("page[cursor]", "")
        gates = await run_in_threadpool(self._objects.all, KIND)
        ids = [gate["id"] for gate in gates]
        start = ids.index(cursor) + 1 if cursor in ids else 0
        page = gates[start : start + size]
        more = page[-1]["id"] if start + size < len(gates) else None
        return respond({"data": page, "meta": {"page": {"size": size, "cursor": cursor, "next_cursor": more}}})

    async def update(self, request: Request) -> Response:
        """Change a gate's `dry_run`."""
        given = attributes(await read_json(request))
        old = await self._load(request.path_params["id"], KIND)
        return respond({"data": await self._change(old, {"dry_run": _read_flag(given, "dry_run")})})

    async def delete(self, request: Request) -> Response:
        """Delete a gate and its rules."""
        gate = await self._load(request.path_params["id"], KIND)
        for rule in await run_in_threadpool(self._objects.find, RULES_BY_GATE, gate["id"]):
            await run_in_threadpool(self._objects.delete, RULE, rule["id"])
        await run_in_threadpool(self._objects.delete, KIND, gate["id"])
        return Response(status_code=204)

    async def create_rule(self, request: Request) -> Response:
        """Create a rule of a gate."""
        given = attributes(await read_json(request))
        gate = await self._load(request.path_params["gate_id"], KIND, "gate_id")
        kind = given.get("type")
        if kind not in RULE_TYPES:
            detail = f'attribute "type" must be one of "{" ".join(RULE_TYPES)}"'
            raise build_error(400, detail)
        resource = self._new(RULE, {**_read_rule(given, kind), "type": kind, "gate_id": gate["id"]})
        await run_in_threadpool(self._objects.put, RULE, str(resource["id"]), resource)
        return respond({"data": resource})

    async def rules(self, request: Request) -> Response:
        """Return the rules of a gate."""
        gate = await self._load(request.path_params["gate_id"], KIND, "gate_id")
        rules = await run_in_threadpool(self._objects.find, RULES_BY_GATE, gate["id"])
        listed = [{"id": rule["id"], **rule["attributes"]} for rule in rules]
        data = {"type": "list_deployment_rules", "id": gate["id"], "attributes": {"rules": listed}}
        return respond({"data": data})

    async def get_rule(self, request: Request) -> Response:
        """Return one rule."""
        return respond({"data": await self._load_rule(request)})

    async def update_rule(self, request: Request) -> Response:
        """Replace a rule, except its type."""
        given = attributes(await read_json(request))
        old = await self._load_rule(request)
        return respond({"data": await self._change(old, _read_rule(given, old["attributes"]["type"]))})

    async def delete_rule(self, request: Request) -> Response:
        """Delete a rule."""
        rule = await self._load_rule(request)
        await run_in_threadpool(self._objects.delete, RULE, rule["id"])
        return Response(status_code=204)

    def _new(self, kind: str, validated: Mapping[str, Any]) -> dict[str, Any]:
        now = iso(self._backend.now_s())
        audit = {"created_at": now, "created_by": _USER, "updated_at": now, "updated_by": _USER}
        return {"type": kind, "id": str(uuid.uuid4()), "attributes": {**validated, **audit}}

    async def _change(self, old: Mapping[str, Any], changed: Mapping[str, Any]) -> dict[str, Any]:
        kept = {key: value for key, value in old["attributes"].items() if key in _FIXED}
        audit = {"updated_at": iso(self._backend.now_s()), "updated_by": _USER}
        resource = {**old, "attributes": {**kept, **changed, **audit}}
        await run_in_threadpool(self._objects.put, str(old["type"]), str(old["id"]), resource)
        return resource

    async def _load_rule(self, request: Request) -> dict[str, Any]:
        check_id(request.path_params["gate_id"], "gate_id")
        rule = await self._load(request.path_params["id"], RULE)
        if rule["attributes"]["gate_id"] != request.path_params["gate_id"]:
            raise build_error(404, _MISSING[RULE])
        return rule

    async def _load(self, identity: str, kind: str, name: str = "id") -> dict[str, Any]:
        check_id(identity, name)
        return await self._require(kind, identity, build_error(404, _MISSING[kind]))


def check_id(identity: str, name: str) -> None:
    """Raise `ApiError` unless the attribute `name` is a UUID."""
    try:
        uuid.UUID(identity)
    except ValueError:
        raise build_error(400, f'attribute "{name}" Invalid id') from None


def _check_required(given: Mapping[str, Any], *keys: str) -> None:
    for key in keys:
        if given.get(key) in (None, ""):
            raise build_error(400, f'attribute "{key}" is required')


def _read_rule(given: Mapping[str, Any], kind: str) -> dict[str, Any]:
    _check_required(given, "name")
    options = fields.mapping(given, "options")
    if kind == "monitor" and not options.keys() & {"query", "monitor_ids", "monitor_id"}:
        raise build_error(400, "options: a monitor rule needs a query")
    if "query" in options:
        fields.text(options, "query")
    for key in ("duration", "warmup_seconds"):
        if options.get(key) is not None:
            fields.epoch(options[key], key)
    return {
        "name": fields.text(given, "name", max_length=fields.MAX_NAME_LENGTH),
        "options": options,
        "dry_run": _read_flag(given, "dry_run"),
    }


def _read_flag(given: Mapping[str, Any], key: str) -> bool:
    value = given.get(key, False)
    if not isinstance(value, bool):
        raise build_error(400, f"{key}: expected true or false")
    return value
