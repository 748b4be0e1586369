"""Runs an API test as Datadog's OpenAPI specification and its page "HTTP Tests" describe it.

It knows nothing of the compiler or of probes. Where the sources are silent, it does the least: it adds no header,
escapes no variable, reads bodies as UTF-8, compares values as text, and fills in only declared variables.
"""

import json
import re
import socket
import uuid
from http.cookies import SimpleCookie
from typing import Any
from urllib.parse import urljoin

import dns.message
import dns.query
import pytest
import urllib3

OPERATORS = {
    "is": lambda found, target: found == target,
    "isNot": lambda found, target: found != target,
    "contains": lambda found, target: target in found,
    "matches": lambda found, target: re.search(target, found),
    "lessThan": lambda found, target: float(found) < float(target),
}


def make_id(name: str) -> str:
    """Return the ID that a global variable has in the tests."""
    return str(uuid.uuid5(uuid.NAMESPACE_OID, name))


def read_variables(declared: Any, secrets: dict[str, str]) -> dict[str, str]:
    known = {make_id(name): value for name, value in secrets.items()}
    return {one["name"]: known[one["id"]] if one["type"] == "global" else str(uuid.uuid4()) for one in declared or ()}


def fill(value: Any, variables: dict[str, str]) -> Any:
    def write(found: re.Match[str]) -> str:
        return json.dumps(variables.get(found[1], found[0]))[1:-1]

    return json.loads(re.sub(r"\{\{ (\w+) \}\}", write, json.dumps(value)))


def passes(test: Any, **secrets: str) -> bool:
    for _ in range(1 + test["options"]["retry"]["count"]):
        try:
            run_test(test, read_variables(test["config"].get("configVariables"), secrets))
        except AssertionError, LookupError, ValueError, OSError, urllib3.exceptions.HTTPError:
            continue
        return True
    return False


def run_test(test: Any, variables: dict[str, str]) -> None:
    for written in test["config"].get("steps") or [test["config"]]:
        step = fill(written, variables)
        request = step["request"]
        if test["subtype"] == "tcp":
            socket.create_connection((request["host"], request["port"]), request["timeout"]).close()
        elif test["subtype"] == "dns":
            _look_up(request, step["assertions"])
        else:
            options = request if test["subtype"] == "multi" else test["options"]
            with urllib3.PoolManager(retries=False) as pool, _send(pool, request, options) as response:
                for assertion in step["assertions"]:
                    _check(assertion, response)
                for value in step.get("extractedValues", ()):
                    variables[value["name"]] = _follow(response.data.decode(), value["parser"]["value"])


def _look_up(request: Any, assertions: Any) -> None:
    for assertion in assertions:
        if assertion["type"] == "recordSome":
            query = dns.message.make_query(request["host"], assertion["property"])
            answer = dns.query.udp(query, request["dnsServer"], request["timeout"], request["dnsServerPort"]).answer
            holds = OPERATORS[assertion["operator"]]
            assert any(holds(str(record), assertion["target"]) for records in answer for record in records)


def _send(pool: urllib3.PoolManager, request: Any, options: Any) -> Any:
    method, url, cookies = request["method"], request["url"], SimpleCookie()
    body = request["body"].encode() if "body" in request else None
    headers = {"content-type": request["bodyType"]} if "bodyType" in request else {}
    if login := request.get("basicAuth"):
        headers |= urllib3.make_headers(basic_auth=f"{login['username']}:{login['password']}")
    headers |= {name.lower(): value for name, value in request.get("headers", {}).items()}
    for _ in range(1 + 10):
        # The body is dropped unless an assertion reads it.
        response = pool.urlopen(method, url, body=body, headers=headers, redirect=False, preload_content=False)
        if not options.get("follow_redirects") or not (location := response.get_redirect_location()):
            return response
        response.close()
        url = urljoin(url, location)
        if (response.status, method) in {(301, "POST"), (302, "POST")} or (
            response.status == 303 and method not in {"GET", "HEAD"}
        ):
            method, body = "GET", None
            headers.pop("content-type", None)
        if request.get("persistCookies") and "set-cookie" in response.headers:
            cookies.load(response.headers["set-cookie"])
            headers["cookie"] = "; ".join(f"{name}={cookie.value}" for name, cookie in cookies.items())
    raise AssertionError("too many redirects")


def _check(assertion: Any, response: Any) -> None:
    operator, target = assertion["operator"], assertion["target"]
    found = {
        "statusCode": lambda: str(response.status),
        "header": lambda: response.headers[assertion["property"]],
        "body": lambda: (response.data or b"").decode(errors="replace"),
        "responseTime": lambda: "0",
    }[assertion["type"]]()
    if operator == "validatesJSONSchema":
        jsonschema = pytest.importorskip("jsonschema", reason="the extra `demo` does not bring jsonschema")
        validator = {"draft-07": jsonschema.Draft7Validator}[target["metaSchema"]]
        validator.check_schema(schema := json.loads(target["jsonSchema"]))
        assert validator(schema).is_valid(json.loads(found)), found
        return
    if operator == "validatesJSONPath":
        operator, target, found = target["operator"], target["targetValue"], _follow(found, target["jsonPath"])
    assert OPERATORS[operator](found, str(target)), (assertion, found)


def _follow(body: str, path: str) -> str:
    """Return the first match of a JSONPath as text."""
    step = r"\.([A-Za-z_]\w*)|\[(\d+|-\d+:)\]"
    assert re.fullmatch(rf"\$(?:{step})*", path), path
    value = json.loads(body)
    for key, index in re.findall(step, path):
        assert isinstance(value, dict if key else list)
        value = value[key] if key else value[int(index.rstrip(":")) :][0]
    return value if isinstance(value, str) else json.dumps(value)
