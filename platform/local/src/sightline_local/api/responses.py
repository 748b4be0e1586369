"""Reads requests and builds responses, with errors in Datadog's format."""

import json
import math
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

import msgspec
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response

from sightline_local.intake.bodies import IntakeError, read_body

if TYPE_CHECKING:
    from sightline_local.backend import Backend

MAX_BODY_BYTES = 8 * 1024 * 1024
MAX_DEPTH = 64


class ApiError(Exception):
    """Ends a request with Datadog's `{"errors": [...]}`."""

    def __init__(self, status: int, *errors: str, body: Mapping[str, Any] | None = None) -> None:
        super().__init__("; ".join(errors))
        self.status = status
        self.body = body if body is not None else {"errors": list(errors)}


class Handlers:
    """The base class for the request handlers of one resource."""

    def __init__(self, backend: Backend) -> None:
        self._backend = backend
        self._objects = backend.objects

    async def _require(self, kind: str, object_id: str, missing: ApiError) -> dict[str, Any]:
        """Return a stored object, or raise `missing`."""
        body = await run_in_threadpool(self._objects.get, kind, object_id)
        if body is None:
            raise missing
        return body


def invalid_parameter(name: str, reason: str = "") -> ApiError:
    """Return Datadog's error for an invalid field or query parameter."""
    message = f"The value provided for parameter '{name}' is invalid"
    return ApiError(400, f"{message}: {reason}" if reason else message)


def respond(body: Any, status: int = 200) -> Response:
    """Return JSON; a number that JSON cannot hold becomes null."""
    return Response(dumps(body), status, media_type="application/json")


def dumps(body: Any) -> bytes:
    """Serialise with null for NaN and infinities, which are not JSON and which browsers reject."""
    try:
        return json.dumps(body, allow_nan=False, separators=(",", ":")).encode()
    except ValueError:
        return json.dumps(_replace_non_finite(body), allow_nan=False, separators=(",", ":")).encode()


def _replace_non_finite(value: Any) -> Any:
    if isinstance(value, float):
        return value if math.isfinite(value) else None
    if isinstance(value, dict):
        return {key: _replace_non_finite(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [_replace_non_finite(item) for item in value]
    return value


async def read_shape[T](request: Request, shape: type[T]) -> T:
    """Read a JSON object into a dataclass.

    Raises:
        ApiError: as `read_json`, or it has another shape.
    """
    try:
        return msgspec.convert(await read_json(request), shape)
    except msgspec.ValidationError as error:
        raise ApiError(400, f"Invalid payload: {str(error)[:300]}") from None


async def read_json(request: Request) -> dict[str, Any]:
    """Read a JSON object.

    Raises:
        ApiError: it is too large, incomplete, not a JSON object, nested too deeply, or cannot be stored.
    """
    try:
        raw = await read_body(request, MAX_BODY_BYTES)
    except IntakeError as error:
        raise ApiError(error.status, f"Invalid payload: {error.reason}") from None
    try:
        body = json.loads(raw, parse_constant=_refuse_constant, parse_float=_parse_float, parse_int=_parse_int)
    except RecursionError:
        raise ApiError(400, "Invalid JSON structure: nested too deep") from None
    except ValueError as error:
        raise ApiError(400, f"Invalid JSON structure: {error}") from None
    if not isinstance(body, dict):
        raise ApiError(400, "Invalid payload: expected a JSON object")
    _check(body, MAX_DEPTH)
    return body


def _refuse_constant(name: str) -> float:
    raise ValueError(f"{name} is no JSON number")


def _parse_float(text: str) -> float:
    value = float(text)
    if not math.isfinite(value):
        raise ValueError(f"{text[:20]} is larger than a number can be")
    return value


def _parse_int(text: str) -> int:
    if len(text) > 20:
        raise ValueError(f"{text[:20]}… is larger than a number can be")
    return int(text)


def _check(value: Any, depth_left: int) -> None:
    """Reject deep nesting, and lone surrogates, which the databases cannot store."""
    if depth_left == 0:
        raise ApiError(400, "Invalid JSON structure: nested too deep")
    if isinstance(value, str):
        try:
            value.encode()
        except UnicodeEncodeError:
            raise ApiError(400, "Invalid JSON structure: half of a surrogate pair in a text") from None
    elif isinstance(value, dict):
        for key, item in value.items():
            _check(key, depth_left)
            _check(item, depth_left - 1)
    elif isinstance(value, list):
        for item in value:
            _check(item, depth_left - 1)


def read_int(request: Request, name: str, default: int, *, maximum: int) -> int:
    """Read an integer query parameter, capped at `maximum`.

    Raises:
        ApiError: it is not an integer, or negative.
    """
    text = request.query_params.get(name)
    if text is None or text == "":
        return default
    if not text.isascii() or not text.isdigit() or len(text) > 18:
        raise invalid_parameter(name)
    return min(int(text), maximum)


def read_list(request: Request, name: str) -> list[str]:
    """Read a comma-separated query parameter."""
    return [item.strip() for item in request.query_params.get(name, "").split(",") if item.strip()]
