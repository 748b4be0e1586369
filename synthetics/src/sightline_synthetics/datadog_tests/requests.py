"""Compiles the requests of `page.request`, and Python's `assert` about their responses."""

import ast
import json
import re
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any
from urllib.parse import quote_plus

from sightline_synthetics.datadog_tests.model import Json, UnsupportedError
from sightline_synthetics.datadog_tests.variables import VARIABLE, Values
from sightline_synthetics.journeys.addresses import resolve
from sightline_synthetics.probes.json_paths import parse_path, shorten_path
from sightline_synthetics.probes.request import guess_type

if TYPE_CHECKING:
    from sightline_synthetics.datadog_tests.events import Assert, Request, ResponsePart
    from sightline_synthetics.datadog_tests.step_builder import Draft

SUCCESS = r"^2\d\d$"
UNESCAPED = "Datadog puts a variable in as it is, so its value must need no escaping"
_CREDENTIALS = re.compile(r"authorization|cookie|token|secret|api-?key", re.IGNORECASE)
_OPERATORS: dict[type, str] = {
    ast.Eq: "is", ast.NotEq: "isNot", ast.Is: "is", ast.Lt: "lessThan", ast.LtE: "lessThanOrEqual",
    ast.Gt: "moreThan", ast.GtE: "moreThanOrEqual",
}  # fmt: skip
_BODY_TYPES = ("application/json", "application/x-www-form-urlencoded", "text/html", "text/xml")
_UNTYPED = 'Datadog may not tell 1 from "1" here, and may treat a missing value differently'
_LEFT_OUT = "Python's `assert` does not run at Datadog, and is left out; use `expect`"


def compile_request(request: Request, draft: Draft, context: Json) -> Json:
    """Return the request as Datadog takes it; `context` has the options of the browser, and the site's `origins`.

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
    at_site = context["origins"].contains(resolve(draft.values.target, request.url))
    fields = compile_access(context, draft.values) if at_site else {}
    own = {name.lower(): _fill_header(name, value, draft) for name, value in given.get("headers", {}).items()}
    body = _compile_body(given, own.get("content-type", "").partition(";")[0].lower(), draft)
    fields |= write_request(request.method, url, fields.get("headers", {}) | own, body, draft.notes)
    fields["follow_redirects"] = given.get("max_redirects") != 0
    if given.get("timeout"):
        fields["timeout"] = given["timeout"] / 1000
    if given.get("ignore_https_errors") or context.get("ignoreHTTPSErrors"):
        fields["allow_insecure"] = True
    draft.notes += [f"the option `{name}` is left out" for name in ("max_retries", "max_redirects") if given.get(name)]
    return fields


def write_request(method: str, url: str, headers: Json, body: tuple[str, str] | None, notes: list[str]) -> Json:
    """Return a request, and add to `notes` why it is not exact. `body` has a text and its default type."""
    fields: Json = {"method": method, "url": url, "headers": {"accept": "*/*", **headers}, "persistCookies": True}
    if body is not None:
        kind = fields["headers"].setdefault("content-type", body[1]).partition(";")[0].lower()
        fields |= {"body": body[0], "bodyType": kind if kind in _BODY_TYPES else "text/plain"}
    if (body and method in {"GET", "HEAD"}) or not "".join(headers.values()).isascii():
        notes.append("Datadog does not document how it sends a body with GET or HEAD, or a header that is not ASCII")
    return fields


def compile_access(context: Json, values: Values) -> Json:
    """Return the fields of a request for the headers and the credentials of a browser's context."""
    fields: Json = {}
    for name, value in ((header["name"].lower(), header["value"]) for header in context.get("extraHTTPHeaders", ())):
        is_public = values.is_constant(value) and not _CREDENTIALS.search(name) and "{" not in value
        fields.setdefault("headers", {})[name] = value if is_public else values.require(f"header_{name}")
    if context.get("httpCredentials"):
        fields["basicAuth"] = {
            "type": "web",
            **{key: values.require(f"http_{key}") for key in ("username", "password")},
        }
    return fields


def _fill_header(name: str, value: str, draft: Draft) -> str:
    filled = draft.text(value)
    if _CREDENTIALS.search(name) and not VARIABLE.search(filled) and not draft.values.is_constant(value):
        raise UnsupportedError(f"the header `{name}` would be written to the test; read it with `visit.secret`")
    return filled


def _compile_body(given: Mapping[str, Any], kind: str, draft: Draft) -> tuple[str, str] | None:
    if "form" in given:
        return _encode(given["form"], draft), "application/x-www-form-urlencoded"
    data = given.get("data")
    if isinstance(data, bytes):
        raise UnsupportedError("binary bodies are not compiled")
    if isinstance(data, str) and (kind != "application/json" or guess_type(data) == kind):
        return draft.text(data), "application/octet-stream"
    return None if data is None else (_write_json(data, draft), "application/json")


def _write_json(value: Any, draft: Draft) -> str:
    if isinstance(value, dict):
        members = (f"{_write_json(str(key), draft)}:{_write_json(inner, draft)}" for key, inner in value.items())
        text = ",".join(members)
        return "{" + text + (" }" if VARIABLE.search(text) else "}")  # the space keeps `}}` from ending a variable
    if isinstance(value, list | tuple):
        return "[" + ",".join(_write_json(inner, draft) for inner in value) + "]"
    text = draft.text(value if isinstance(value, str) else json.dumps(value))
    if any(not name.startswith("UUID_") for name in VARIABLE.findall(text)):
        draft.notes.append(UNESCAPED)
    return json.dumps(text, ensure_ascii=False) if isinstance(value, str) else text


def _encode(fields: Any, draft: Draft) -> str:
    if not isinstance(fields, dict):
        raise UnsupportedError("unsupported type for `form` or `params`; use a dict")

    def encode(value: object) -> str:
        parts = VARIABLE.split(draft.text(value if isinstance(value, str) else json.dumps(value)))
        if len(parts) > 1:
            draft.notes.append(UNESCAPED)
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
    return (
        f"{path}.{key}"
        if isinstance(key, str) and key.isidentifier()
        else f"{path}[{json.dumps(key, ensure_ascii=False)}]"
    )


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
            if isinstance(operator, ast.Eq | ast.Is):
                return request, write_json_equality(path, target if isinstance(value, str) else value, draft.notes)
            draft.notes.append(_UNTYPED)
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


def write_json_equality(path: str, value: object, notes: list[str]) -> Json:
    """Return the assertion that a body has a value. Where its type matters, that is a JSON Schema."""
    if isinstance(value, str) and "json" not in guess_type(value) and re.fullmatch(r"\$(\.(?!\d)\w+|\[\d+\])+", path):
        return write_json_assertion(path, "is", value)
    steps, schema = parse_path(shorten_path(path)), dict[str, Any](const=value)
    if steps is None or any(isinstance(step, int) and not 0 <= step < 100 for step in steps):
        notes.append(_UNTYPED)
        sliced = re.sub(r"\[(-\d+)\]", r"[\1:]", path)
        return write_json_assertion(sliced, "is", value if isinstance(value, str) else json.dumps(value))
    for step in reversed(steps):
        if isinstance(step, int):
            schema = {"items": [*[True] * step, schema], "minItems": step + 1, "type": "array"}
        else:
            schema = {"properties": {step: schema}, "required": [step], "type": "object"}
    return write_assertion("body", "validatesJSONSchema", {"jsonSchema": json.dumps(schema), "metaSchema": "draft-07"})


def write_json_assertion(path: str, operator: str, target: str) -> Json:
    """Return an assertion about a value in a JSON body."""
    return write_assertion("body", "validatesJSONPath", {"jsonPath": path, "operator": operator, "targetValue": target})
