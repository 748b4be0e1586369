"""JSON Patch (RFC 6902), which Datadog accepts for synthetic tests."""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from typing import Any

from sightline_local.api import fields
from sightline_local.api.responses import ApiError

_OPERATIONS = ("add", "copy", "move", "remove", "replace", "test")
_MAX_OPERATIONS = 100


def apply_patch(body: Mapping[str, Any], operations: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return a changed copy.

    Raises:
        ApiError: an operation is invalid, or its path does not exist.
    """
    if len(operations) > _MAX_OPERATIONS:
        raise ApiError(400, f"more than {_MAX_OPERATIONS} operations")
    result = copy.deepcopy(dict(body))
    for operation in operations:
        _apply(result, operation)
    return result


def _apply(body: dict[str, Any], operation: Mapping[str, Any]) -> None:
    kind, path = fields.one_of(operation, "op", _OPERATIONS), str(fields.text(operation, "path"))
    if kind in ("copy", "move"):
        source = str(fields.text(operation, "from"))
        if kind == "move" and path.startswith(source + "/"):
            raise ApiError(400, f"'{source[:100]}' cannot be moved into itself")
        value = copy.deepcopy(_value(body, source))
        if kind == "move":
            _remove(body, source)
        _add(body, path, value)
    elif kind == "remove":
        _remove(body, path)
    elif kind == "test":
        if _value(body, path) != operation.get("value"):
            raise ApiError(400, f"The test of '{path[:100]}' failed")
    elif kind == "replace":
        _value(body, path)
        container, key = _locate(body, path)
        container[key] = operation.get("value")
    else:
        _add(body, path, operation.get("value"))


def _locate(body: dict[str, Any], path: str) -> tuple[Any, Any]:
    """Return the container that a path points into, and the key or index in it."""
    *parents, last = [segment.replace("~1", "/").replace("~0", "~") for segment in path.split("/")[1:]] or [""]
    container: Any = body
    for segment in parents:
        container = _step(container, segment, path)
    if isinstance(container, list):
        return container, len(container) if last == "-" else _index(last, path)
    if not isinstance(container, dict):
        raise _invalid_path(path)
    return container, last


def _step(container: Any, key: str, path: str) -> Any:
    try:
        return container[_index(key, path)] if isinstance(container, list) else container[key]
    except (KeyError, IndexError, TypeError):
        raise _invalid_path(path) from None


def _value(body: dict[str, Any], path: str) -> Any:
    container, key = _locate(body, path)
    return _step(container, str(key), path)


def _add(body: dict[str, Any], path: str, value: Any) -> None:
    container, key = _locate(body, path)
    if isinstance(container, dict):
        container[key] = value
    elif key > len(container):
        raise _invalid_path(path)
    else:
        container.insert(key, value)


def _remove(body: dict[str, Any], path: str) -> None:
    _value(body, path)
    container, key = _locate(body, path)
    del container[key]


def _index(text: str, path: str) -> int:
    if not text.isascii() or not text.isdigit() or len(text) > 9:
        raise _invalid_path(path)
    return int(text)


def _invalid_path(path: str) -> ApiError:
    return ApiError(400, f"The path '{path[:100]}' leads nowhere")
