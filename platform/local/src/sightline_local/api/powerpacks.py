"""`/api/v2/powerpacks`."""

import secrets
import uuid
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.documents import Kind
from sightline_local.api import fields, users
from sightline_local.api.fields import check_document
from sightline_local.api.json_api import attributes, offset_page
from sightline_local.api.responses import ApiError, Handlers, read_int, read_json, respond

if TYPE_CHECKING:
    from sightline_local.backend import Backend

KIND = "powerpack"
_INCLUDED = [
    {
        "type": "users",
        "id": users.USER_ID,
        "attributes": {"name": users.AUTHOR["name"], "email": users.HANDLE},
    }
]
_DEFAULT_LAYOUT = {"width": 12, "height": 1, "x": 0, "y": 0}
"""Datadog's layout for a group that has none."""


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    handlers = Powerpacks(backend)
    return [
        Route("/api/v2/powerpacks", handlers.create, methods=["POST"]),
        Route("/api/v2/powerpacks", handlers.list, methods=["GET"]),
        Route("/api/v2/powerpacks/{id}", handlers.get, methods=["GET"]),
        Route("/api/v2/powerpacks/{id}", handlers.update, methods=["PATCH"]),
        Route("/api/v2/powerpacks/{id}", handlers.delete, methods=["DELETE"]),
    ]


class Powerpacks(Handlers):
    """The handlers."""

    async def create(self, request: Request) -> Response:
        """Create a powerpack; each widget gets an ID."""
        validated = _validate(attributes(await read_json(request)))
        powerpack = {
            "type": "powerpack",
            "id": str(uuid.uuid4()),
            "attributes": validated,
            "relationships": {"author": users.REFERENCE},
        }
        await run_in_threadpool(self._objects.put, KIND, str(powerpack["id"]), powerpack)
        return respond({"data": powerpack, "included": _INCLUDED})

    async def get(self, request: Request) -> Response:
        """Return a powerpack."""
        return respond({"data": await self._load(request), "included": _INCLUDED})

    async def list(self, request: Request) -> Response:
        """Return a page, without a total as at Datadog."""
        limit = read_int(request, "page[limit]", 25, maximum=1000) or 25
        offset = read_int(request, "page[offset]", 0, maximum=10**9)
        powerpacks = (await run_in_threadpool(self._objects.all, KIND))[::-1]  # the newest first, as recorded
        listed = powerpacks[offset : offset + limit]
        page = offset_page(request, offset, limit, None)
        return respond({"data": listed, "included": _INCLUDED if listed else [], **page})

    async def update(self, request: Request) -> Response:
        """Update the given fields."""
        given = attributes(await read_json(request))
        old = await self._load(request)
        validated = _validate({**old["attributes"], **given})
        powerpack = {**old, "attributes": validated}
        await run_in_threadpool(self._objects.put, KIND, old["id"], powerpack)
        return respond({"data": powerpack, "included": _INCLUDED})

    async def delete(self, request: Request) -> Response:
        """Delete a powerpack."""
        powerpack = await self._load(request)
        await run_in_threadpool(self._objects.delete, KIND, powerpack["id"])
        return Response(status_code=204)

    async def _load(self, request: Request) -> dict[str, Any]:
        text = request.path_params["id"]
        try:
            uuid.UUID(text)
        except ValueError:
            raise ApiError(404, f"Powerpack has invalid UUID {text} not found") from None
        return await self._require(KIND, text, ApiError(404, f"Powerpack with ID {text} not found"))


def _validate(given: Mapping[str, Any]) -> dict[str, Any]:
    for key in ("group_widget", "name"):
        if given.get(key) is None:
            raise ApiError(400, f"API input validation failed: {{'{key}': ['Missing data for required field.']}}")
    group = fields.mapping(given, "group_widget")
    definition = fields.mapping(group, "definition")
    kind, widgets = definition.get("type"), definition.get("widgets")
    if kind != "group":
        raise ApiError(
            400,
            f"Invalid group widget for powerpack. Error: {kind!r} is not one of ['group']\n\n"
            "Failed validating 'enum' in schema['properties']['type']:\n    {'enum': ['group']}\n\n"
            f"On instance['type']:\n    {kind!r}.",
        )
    if not isinstance(widgets, list) or not all(isinstance(widget, dict) for widget in widgets):
        raise ApiError(400, "Invalid group widget for powerpack. Error: 'widgets' is a required property")
    check_document(Kind.POWERPACK, given)
    numbered = [{"id": secrets.randbelow(2**53), **widget} for widget in widgets]
    variables = given.get("template_variables")
    return {
        "name": given["name"] if given["name"] == "" else fields.text(given, "name", max_length=fields.MAX_NAME_LENGTH),
        "description": fields.text(given, "description") if given.get("description") else "",
        "group_widget": {"layout": _DEFAULT_LAYOUT, **group, "definition": {**definition, "widgets": numbered}},
        "template_variables": variables if isinstance(variables, list) else None,
        "tags": list(given["tags"]) if fields.tags(given) else [],
    }
