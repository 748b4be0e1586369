"""JSON:API, the format of Datadog's v2 routes: attributes, pagination and errors."""

import datetime as dt
from collections.abc import Mapping
from http import HTTPStatus
from typing import Any
from urllib.parse import unquote

from starlette.requests import Request

from sightline_local.api.responses import ApiError


def attributes(body: Mapping[str, Any]) -> dict[str, Any]:
    """Return the attributes of a body.

    Raises:
        ApiError: it is not `{"data": {"attributes": {...}}}`.
    """
    data = body.get("data")
    values = data.get("attributes") if isinstance(data, dict) else None
    if not isinstance(values, dict):
        raise ApiError(400, "API input validation failed: {'data': ['Missing data for required field.']}")
    return dict(values)


def iso(seconds: float) -> str:
    """Format Unix seconds in ISO 8601, with microseconds."""
    return dt.datetime.fromtimestamp(seconds, dt.UTC).isoformat(timespec="microseconds")


def offset_page(request: Request, offset: int, limit: int, total: int | None) -> dict[str, Any]:
    """Return `meta` and `links` for pagination by offset. `total` is None where Datadog gives none."""
    base = str(request.url).partition("?")[0]
    previous = max(offset - limit, 0)

    def at(position: int) -> str:
        return f"{base}?page[offset]={position}&page[limit]={limit}"

    pagination: dict[str, Any] = {
        "offset": offset,
        "first_offset": 0,
        "prev_offset": previous,
        "next_offset": offset + limit,
        "last_offset": None if total is None else max(total - 1, 0) // limit * limit,
        "limit": limit,
        "type": "offset_limit",
    }
    if total is not None:
        pagination["total"] = total
    links = {
        "self": unquote(str(request.url)),
        "last": None,
        "next": at(offset + limit),
        "prev": at(previous) if offset else None,
        "first": at(0),
    }
    return {"meta": {"pagination": pagination}, "links": links}


def build_error(status: int, detail: str) -> ApiError:
    """Return an error in the format of JSON:API."""
    error = {"status": str(status), "title": HTTPStatus(status).phrase, "detail": detail}
    return ApiError(status, body={"errors": [error]})
