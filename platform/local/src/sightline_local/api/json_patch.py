"""JSON Patch (RFC 6902), which Datadog accepts for synthetic tests."""

from collections.abc import Mapping, Sequence
from typing import Any

import jsonpatch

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
    result: Any = dict(body)
    for operation in operations:
        kind, path = fields.one_of(operation, "op", _OPERATIONS), str(fields.text(operation, "path"))
        try:
            # Datadog's schema does not require a value.
            result = jsonpatch.apply_patch(result, [{"value": None, **operation}])
        except (jsonpatch.JsonPatchException, jsonpatch.JsonPointerException, TypeError, ValueError) as error:
            raise ApiError(400, f"'{kind}' failed at '{path[:100]}': {str(error)[:100]}") from None
        if not isinstance(result, dict):
            raise ApiError(400, "The patched test is not an object")
    return dict(result)
