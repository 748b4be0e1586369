"""Compiles the requests of `page.request`, and Python's `assert` about their responses."""

from __future__ import annotations

import ast
import json
import re
from typing import TYPE_CHECKING, Any
from urllib.parse import quote_plus

from sightline_synthetics.compiling.model import UnsupportedError
from sightline_synthetics.compiling.values import VARIABLE

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from sightline_synthetics.compiling.draft import Draft
    from sightline_synthetics.compiling.model import Json
    from sightline_synthetics.compiling.recording import Assert, Request, ResponsePart

SUCCESS = r"^2\d\d$"
_CREDENTIALS = re.compile(r"authorization|cookie|token|secret|api-?key", re.IGNORECASE)
_OPERATORS: dict[type, str] = {
    ast.Eq: "is", ast.NotEq: "isNot", ast.Is: "is", ast.Lt: "lessThan", ast.LtE: "lessThanOrEqual",
    ast.Gt: "moreThan", ast.GtE: "moreThanOrEqual",
}  # fmt: skip
_LEFT_OUT = "Python's `assert` does not run at Datadog, and is left out; use `expect`"


def compile_request(request: Request, draft: Draft) -> Json:
    """Return the request as Datadog takes it.

    Raises:
        UnsupportedError: Datadog cannot send it.
    """
    given = request.arguments
    if "multipart" in given:
        raise UnsupportedError("multipart bodies are not compiled")
    url = draft.url(request.url)
    if params := given.get("params"):
        url += ("&" if "?" in url else "?") + (
            draft.text(params) if isinstance(params, str) else _encode(params, draft)
        )
    headers = {name: _fill_header(name, value, draft) for name, value in given.get("headers", {}).items()}
    made: Json = {"method": request.method, "url": url, "follow_redirects": given.get("max_redirects") != 0}
    if body := _compile_body(given, draft):
        made["body"], content_type = body
        if not any(name.lower() == "content-type" for name in headers):
            headers["content-type"] = content_type
    if headers:
        made["headers"] = headers
    if given.get("timeout"):
        made["timeout"] = given["timeout"] / 1000
    if given.get("ignore_https_errors"):
        made["allow_insecure"] = True
    if given.get("max_retries"):
        draft.notes.append("the option `max_retries` is left out")
    return made


def _fill_header(name: str, value: str, draft: Draft) -> str:
    filled = draft.text(value)
    if _CREDENTIALS.search(name) and not VARIABLE.search(filled) and not draft.values.is_constant(value):
        raise UnsupportedError(f"the header `{name}` would be written to the test; read it with `visit.secret`")
    return filled


def _compile_body(given: Mapping[str, Any], draft: Draft) -> tuple[str, str] | None:
    if "form" in given:
        return _encode(given["form"], draft), "application/x-www-form-urlencoded"
    data = given.get("data")
    if isinstance(data, bytes):
        raise UnsupportedError("binary bodies are not compiled")
    if isinstance(data, str):
        return draft.text(data), "application/octet-stream"
    return None if data is None else (_write_json(data, draft), "application/json")


def _write_json(value: Any, draft: Draft) -> str:
    if isinstance(value, dict):
        members = (f"{_write_json(str(key), draft)}: {_write_json(inner, draft)}" for key, inner in value.items())
        return "{" + ", ".join(members) + " }"  # the space keeps `}}` from ending a variable
    if isinstance(value, list | tuple):
        return "[" + ", ".join(_write_json(inner, draft) for inner in value) + "]"
    return (
        json.dumps(draft.text(value), ensure_ascii=False) if isinstance(value, str) else draft.text(json.dumps(value))
    )


def _encode(fields: Any, draft: Draft) -> str:
    if not isinstance(fields, dict):
        raise UnsupportedError("unsupported type for `form` or `params`; use a dict")

    def encode(value: object) -> str:
        parts = VARIABLE.split(draft.text(value if isinstance(value, str) else json.dumps(value)))
        if len(parts) > 1:
            draft.notes.append("Datadog puts a variable in as it is, so its value must need no URL encoding")
        return "".join(f"{{{{ {part} }}}}" if index % 2 else quote_plus(part) for index, part in enumerate(parts))

    return "&".join(f"{encode(name)}={encode(value)}" for name, value in fields.items())


def list_leaves(value: Any, path: str = "$") -> Iterator[tuple[str, str]]:
    """Yield the JSON path and the text of each string and whole number in a response."""
    if isinstance(value, dict | list):
        for key, inner in value.items() if isinstance(value, dict) else enumerate(value):
            yield from list_leaves(inner, _extend(path, key))
    elif type(value) in {str, int}:
        yield path, str(value)


def _extend(path: str, key: object) -> str:
    return f"{path}.{key}" if isinstance(key, str) and key.isidentifier() else f"{path}[{json.dumps(key)}]"


def compile_assert(statement: Assert, draft: Draft) -> list[tuple[int, Json]]:
    """Return Datadog's assertions, each with the number of its request.

    Raises:
        UnsupportedError: the condition is not a comparison of a response with a literal.
    """
    condition = statement.condition
    is_conjunction = isinstance(condition, ast.BoolOp) and isinstance(condition.op, ast.And)
    parts = condition.values if isinstance(condition, ast.BoolOp) and is_conjunction else [condition]
    return [_compile_condition(part, statement.responses, draft) for part in parts]


def _compile_condition(node: ast.expr, responses: Mapping[str, ResponsePart], draft: Draft) -> tuple[int, Json]:
    match node:
        case ast.Attribute(ast.Name(name), "ok") if name in responses:
            return responses[name].request, write_assertion("statusCode", "matches", SUCCESS)
        case ast.UnaryOp(ast.Not(), ast.Attribute(ast.Name(name), "ok")) if name in responses:
            return responses[name].request, write_assertion("statusCode", "doesNotMatch", SUCCESS)
        case ast.Compare(
            ast.Attribute(ast.Name(name), "status"), [ast.Eq() | ast.NotEq() as operator], [ast.Constant(int(status))]
        ) if name in responses:
            return responses[name].request, write_assertion("statusCode", _OPERATORS[type(operator)], status)
        case ast.Compare(
            ast.Constant(str(text)),
            [ast.In() | ast.NotIn() as operator],
            [ast.Call(ast.Attribute(ast.Name(name), "text"))],
        ) if name in responses:
            word = "contains" if isinstance(operator, ast.In) else "doesNotContain"
            return responses[name].request, write_assertion("body", word, draft.text(text))
        case ast.Compare(left, [operator], [ast.Constant(value)]) if type(operator) in _OPERATORS:
            request, path = _find_json_path(left, responses)
            target = draft.text(value) if isinstance(value, str) else json.dumps(value)
            return request, write_json_assertion(path, _OPERATORS[type(operator)], target)
    raise UnsupportedError(_LEFT_OUT)


def _find_json_path(node: ast.expr, responses: Mapping[str, ResponsePart]) -> tuple[int, str]:
    match node:
        case ast.Subscript(inner, ast.Constant(key)):
            request, path = _find_json_path(inner, responses)
            return request, _extend(path, key)
        case ast.Name(name) if name in responses and responses[name].is_json:
            return responses[name].request, "$"
        case ast.Call(ast.Attribute(ast.Name(name), "json")) if name in responses:
            return responses[name].request, "$"
    raise UnsupportedError(_LEFT_OUT)


def write_assertion(subject: str, operator: str, target: object, **more: str) -> Json:
    """Return an assertion of an API test."""
    return {"type": subject, "operator": operator, "target": target, **more}


def write_json_assertion(path: str, operator: str, target: str) -> Json:
    """Return an assertion about a value in a JSON body."""
    return write_assertion("body", "validatesJSONPath", {"jsonPath": path, "operator": operator, "targetValue": target})
