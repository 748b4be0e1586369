"""`/api/v2/dora`: deployments and failures, timed in nanoseconds. Each one also creates an event."""

import datetime as dt
import secrets
import uuid
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_core.outputs.times import format_timestamp
from sightline_datadog.deployments import MAX_TAGS
from sightline_local.api import fields
from sightline_local.api.json_api import build_error
from sightline_local.api.responses import Handlers, read_json, respond
from sightline_local.config.group_states import Event

if TYPE_CHECKING:
    from sightline_local.backend import Backend

DEPLOYMENT, FAILURE = "dora_deployment", "dora_failure"
_NS = 10**9
_MS = 10**6
_MAX_RESULTS = 1000
_PATCH = "dora_deployment_patch_request"
_NOT_FINISHED = 'attribute "finished_at" is required'


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    handlers = Dora(backend)
    base = "/api/v2/dora"
    return [
        Route(base + "/deployment", partial(handlers.create, DEPLOYMENT), methods=["POST"]),
        Route(base + "/failure", partial(handlers.create, FAILURE), methods=["POST"]),
        Route(base + "/incident", partial(handlers.create, FAILURE), methods=["POST"]),
        Route(base + "/deployments", partial(handlers.find, DEPLOYMENT), methods=["POST"]),
        Route(base + "/failures", partial(handlers.find, FAILURE), methods=["POST"]),
        Route(base + "/deployments/{id}", partial(handlers.get, DEPLOYMENT), methods=["GET"]),
        Route(base + "/failures/{id}", partial(handlers.get, FAILURE), methods=["GET"]),
        Route(base + "/deployments/{id}", handlers.mark_deployment, methods=["PATCH"]),
        Route(base + "/deployment/{id}", partial(handlers.delete, DEPLOYMENT), methods=["DELETE"]),
        Route(base + "/failure/{id}", partial(handlers.delete, FAILURE), methods=["DELETE"]),
    ]


class Dora(Handlers):
    """The handlers. `kind` is `DEPLOYMENT` or `FAILURE`."""

    async def create(self, kind: str, request: Request) -> Response:
        """Store a deployment or failure."""
        given = fields.mapping(fields.mapping(await read_json(request), "data"), "attributes")
        validated = _validate(given, kind)
        new_id = secrets.token_hex(8) if kind == DEPLOYMENT else str(uuid.uuid4())
        record_id = fields.text(given, "id", required=False, max_length=100) or new_id
        record = {"id": record_id, "type": kind, "attributes": validated}
        await run_in_threadpool(self._objects.put, kind, record_id, record)
        await run_in_threadpool(self._backend.group_states.add_event, _build_event(record))
        return respond({"data": {"id": record_id, "type": kind}})

    async def find(self, kind: str, request: Request) -> Response:
        """List the records that started in a window, newest first."""
        wanted = f"{kind}s_list_request"
        data = fields.mapping(await read_json(request), "data")
        if data.get("type") != wanted:
            raise build_error(400, f'got type "{str(data.get("type") or "")[:50]}" expected one of "{wanted}"')
        given = fields.mapping(data, "attributes")
        start, end = (_read_bound(given, key) for key in ("from", "to"))
        limit = 10 if given.get("limit") is None else fields.epoch(given["limit"], "limit")
        records = await run_in_threadpool(self._objects.all, kind)
        matches = [record for record in records if start <= record["attributes"]["started_at"] < end]
        matches.sort(key=lambda record: record["attributes"]["started_at"], reverse=True)
        return respond({"data": [format_record(record) for record in matches[: min(limit, _MAX_RESULTS)]]})

    async def get(self, kind: str, request: Request) -> Response:
        """Return a deployment or failure."""
        return respond({"data": format_record(await self._load(request, kind))})

    async def delete(self, kind: str, request: Request) -> Response:
        """Delete a deployment or failure."""
        record = await self._load(request, kind)
        await run_in_threadpool(self._objects.delete, kind, record["id"])
        return Response(status_code=202)

    async def mark_deployment(self, request: Request) -> Response:
        """Mark a deployment as a failure or as stable again."""
        verdict = _read_verdict(await read_json(request))
        record = {**await self._load(request, DEPLOYMENT), "judgement": verdict}
        await run_in_threadpool(self._objects.put, DEPLOYMENT, record["id"], record)
        event = replace(_build_event(record), at_ms=self._backend.now_s() * 1000, kind="deployment")
        word = "failed" if verdict["change_failure"] else "is stable"
        await run_in_threadpool(self._backend.group_states.add_event, replace(event, title=f"{event.title} {word}"))
        return Response(status_code=202)

    async def _load(self, request: Request, kind: str) -> dict[str, Any]:
        return await self._require(
            kind, request.path_params["id"], build_error(404, f"{kind.removeprefix('dora_')} not found")
        )


def _validate(given: Mapping[str, Any], kind: str) -> dict[str, Any]:
    times = {key: _read_nanoseconds(given, key) for key in ("started_at", "finished_at")}
    if times["started_at"] is None or (kind == DEPLOYMENT and times["finished_at"] is None):
        raise build_error(400, 'attribute "started_at" is required' if times["started_at"] is None else _NOT_FINISHED)
    texts = {
        key: fields.text(given, key, max_length=fields.MAX_NAME_LENGTH)
        for key in ("service", "env", "team", "version", "name", "severity")
        if given.get(key)
    }
    if kind == DEPLOYMENT and "service" not in texts:
        raise build_error(400, 'attribute "service" is required')
    services = {"services": fields.items(given, "services", str)} if given.get("services") else {}
    git = {"git": fields.mapping(given, "git")} if given.get("git") else {}
    known = {key: value for key, value in times.items() if value is not None}
    return {**texts, **services, **git, **_read_custom_tags(given), **known}


def _read_custom_tags(given: Mapping[str, Any]) -> dict[str, list[str]]:
    if not given.get("custom_tags"):
        return {}
    tags = fields.items(given, "custom_tags", str)
    if len(tags) > MAX_TAGS or not all(":" in tag for tag in tags):
        raise build_error(400, f'attribute "custom_tags" must have at most {MAX_TAGS} tags of the form key:value')
    return {"custom_tags": tags}


def _read_verdict(body: Mapping[str, Any]) -> dict[str, Any]:
    """Read whether a deployment failed, and its remediation."""
    data = fields.mapping(body, "data")
    if data.get("type") != _PATCH:
        raise build_error(400, f'got type "{str(data.get("type") or "")[:50]}" expected one of "{_PATCH}"')
    given = fields.mapping(data, "attributes")
    if not isinstance(given.get("change_failure"), bool):
        raise build_error(400, 'attribute "change_failure" is required')
    remediation = fields.mapping(given, "remediation")
    if remediation:
        fields.one_of(remediation, "type", ("rollback", "rollforward"))
        texts = {key: fields.text(remediation, key, max_length=fields.MAX_NAME_LENGTH) for key in remediation}
        return {"change_failure": given["change_failure"], "remediation": texts}
    return {"change_failure": given["change_failure"]}


def _read_nanoseconds(given: Mapping[str, Any], key: str) -> int | None:
    value = given.get(key)
    if value is None:
        return None
    if isinstance(value, bool) or not isinstance(value, int) or not 0 < value < fields.MAX_EPOCH * _NS:
        raise build_error(400, f'attribute "{key}" must be a time in nanoseconds')
    # Datadog also takes seconds and milliseconds.
    if value < fields.MAX_EPOCH:
        return value * _NS
    return value * _MS if value < fields.MAX_EPOCH * 1000 else value


def _read_bound(given: Mapping[str, Any], key: str) -> int:
    if given.get(key) is None:
        return 0 if key == "from" else fields.MAX_EPOCH * _NS
    try:
        moment = dt.datetime.fromisoformat(str(fields.text(given, key)))
        return int((moment if moment.tzinfo else moment.replace(tzinfo=dt.UTC)).timestamp()) * _NS
    except ValueError, OverflowError:
        raise build_error(400, f'attribute "{key}" must be a date and time') from None


def format_record(record: Mapping[str, Any]) -> dict[str, Any]:
    """Return a stored deployment or failure as Datadog answers it."""
    times = {
        key: format_timestamp(record["attributes"][key] // _NS)
        for key in ("started_at", "finished_at")
        if key in record["attributes"]
    }
    attributes = {**record["attributes"], **times}
    if "git" in attributes:
        attributes["git"] = _format_git(attributes["git"])
    return {"id": record["id"], "type": record["type"], "attributes": attributes}


def _format_git(given: Mapping[str, Any]) -> dict[str, Any]:
    """Identify the repository by an ID instead of a URL, as Datadog's `DORAGitInfoResponse` does."""
    address = str(given.get("repository_url") or "")
    bare = address.partition("://")[2] or address.replace(":", "/", 1)
    identity = bare.rpartition("@")[2].removesuffix(".git").lower()
    return {"commit_sha": given.get("commit_sha"), "repository_id": identity}


def _build_event(record: Mapping[str, Any]) -> Event:
    attributes = record["attributes"]
    kind = record["type"].removeprefix("dora_")
    name = (
        attributes.get("service") or ", ".join(attributes.get("services", ())) or attributes.get("name") or record["id"]
    )
    title = f"{kind.capitalize()} of {name}" + (f" {attributes['version']}" if "version" in attributes else "")
    tags = tuple(f"{key}:{attributes[key]}" for key in ("service", "env", "team", "version") if key in attributes)
    text = str(fields.mapping(attributes, "git").get("commit_sha") or attributes.get("name") or "")
    return Event(attributes["started_at"] // _MS, title, text, kind, tags=tags)
