"""Validates a synthetic test's body, removes its write-only fields, and builds its monitor."""

import secrets
import string
import uuid
from collections.abc import Iterator, Mapping
from typing import Any

from sightline_datadog.documents import Kind
from sightline_local.api import fields, users
from sightline_local.api.fields import check_document
from sightline_local.api.json_api import iso
from sightline_local.api.responses import ApiError, invalid_parameter

_MONITOR_OPTIONS = {"notify_audit": False, "new_host_delay": 300, "include_tags": True}


def short_id() -> str:
    """Return an ID such as `abc-d3f-gh1`."""
    letters = string.ascii_lowercase + string.digits
    return "-".join("".join(secrets.choice(letters) for _ in range(3)) for _ in range(3))


def validate_test(body: Mapping[str, Any], kind: str, *, new: bool = True) -> dict[str, Any]:
    """Return a test's body with Datadog's defaults, and without write-only fields.

    As in the recordings, `monitor_options` get defaults only if the test is `new`.

    Raises:
        ApiError: Datadog would reject it; the message has a line for each missing field.
    """
    config, options = fields.mapping(body, "config"), fields.mapping(body, "options")
    subtype = fields.text(body, "subtype", required=False)
    problems = [*_list_missing(config, options, kind, subtype)]
    if problems:
        raise ApiError(400, "\n".join(problems))
    if fields.text(body, "type", required=False) not in (kind, None):
        raise invalid_parameter("type", f"expected {kind}")
    if new and isinstance(options.get("monitor_options"), dict):
        on_missing = {} if "notify_no_data" in options["monitor_options"] else {"on_missing_data": "show_no_data"}
        options["monitor_options"] = {**_MONITOR_OPTIONS, **on_missing, **options["monitor_options"]}
    if kind in ("api", "browser"):
        options.setdefault("bits_ai_auto_investigate", False)
    result: dict[str, Any] = {
        "name": fields.text(body, "name", max_length=fields.MAX_NAME_LENGTH),
        "status": fields.text(body, "status", required=False) or ("paused" if kind == "browser" else "live"),
        "type": kind,
        **({"subtype": subtype} if subtype else {}),
        "tags": list(body["tags"]) if fields.tags(body) else [],
        "config": _redact_config(config, kind),
        "message": fields.text(body, "message") if body.get("message") else "",
        "options": options,
        "locations": fields.items(body, "locations", str) if body.get("locations") else ["aws:us-west-2"],
    }
    if kind in ("api", "browser"):
        check_document(Kind.SYNTHETICS, {**body, "type": kind})
    return result | (_read_steps(body) if kind in ("browser", "mobile") else {})


def _list_missing(
    config: Mapping[str, Any], options: Mapping[str, Any], kind: str, subtype: str | None
) -> Iterator[str]:
    if kind == "api" and subtype != "multi":
        if config.get("assertions") is None:
            yield "Required parameter 'assertions' is missing"
        elif config["assertions"] == []:
            yield "Minimum number of elements in parameter 'assertions' should be 1"
    if options.get("tick_every") is None:
        yield "Required parameter 'tick_every' is missing"


def _read_steps(body: Mapping[str, Any]) -> dict[str, Any]:
    """Return `steps` with IDs, unless there are none, and `stepCount`."""
    steps = fields.items(body, "steps", dict) if body.get("steps") else []
    subtests = sum(step.get("type") == "playSubTest" for step in steps)
    asserted = sum(str(step.get("type", "")).startswith("assert") for step in steps)
    count = {"assertions": asserted, "subtests": subtests, "total": len(steps), "nested_steps": 0}
    numbered = [
        _without({"public_id": short_id(), **step, **_redact_uploads(step)}, "hasNewStepElement") for step in steps
    ]
    return {**({"steps": numbered} if steps else {}), "stepCount": count}


def _redact_uploads(step: Mapping[str, Any]) -> dict[str, Any]:
    """Return the parameters of a browser step that uploads files, without their content."""
    params = step.get("params")
    return (
        {"params": _redact_request(params)}
        if isinstance(params, dict) and isinstance(params.get("files"), list)
        else {}
    )


def _redact_config(config: Mapping[str, Any], kind: str) -> dict[str, Any]:
    """Add IDs to the steps, and remove what Datadog never returns: keys, file contents and secure values."""
    result = {**({"configVariables": []} if kind == "api" else {}), **config}
    if isinstance(result.get("request"), dict):
        result["request"] = _redact_request(result["request"])
    if isinstance(result.get("steps"), list):
        result["steps"] = [_redact_step(step) if isinstance(step, dict) else step for step in result["steps"]]
    for key in ("configVariables", "variables"):
        if isinstance(result.get(key), list):
            result[key] = [_redact_variable(item) for item in result[key]]
    return result


def _redact_step(step: Mapping[str, Any]) -> dict[str, Any]:
    result = {"id": short_id(), **step}
    return (
        {**result, "request": _redact_request(result["request"])} if isinstance(result.get("request"), dict) else result
    )


def _redact_request(request: Mapping[str, Any]) -> dict[str, Any]:
    result = {**request}
    if isinstance(result.get("certificate"), dict):
        result["certificate"] = {key: _without(item, "content") for key, item in result["certificate"].items()}
    if isinstance(result.get("files"), list):
        result["files"] = [_without(file, "content", "encoding") for file in result["files"]]
    return result


def _redact_variable(variable: Any) -> Any:
    secure = isinstance(variable, dict) and variable.get("secure") is True
    return _without(variable, "example", "pattern") if secure else variable


def _without(value: Any, *keys: str) -> Any:
    return {key: item for key, item in value.items() if key not in keys} if isinstance(value, dict) else value


def add_bucket_keys(body: Mapping[str, Any], prefix: str) -> dict[str, Any]:
    """Return a validated body in which each newly uploaded file has a `bucketKey`."""
    config = {**body["config"]}
    config["request"] = _add_file_keys(config.get("request"), prefix)
    if isinstance(config.get("steps"), list):
        config["steps"] = [
            {**step, "request": _add_file_keys(step["request"], prefix)}
            if isinstance(step, dict) and "request" in step
            else step
            for step in config["steps"]
        ]
    steps = {}
    if isinstance(body.get("steps"), list):
        steps["steps"] = [{**step, **_add_step_keys(step, prefix)} for step in body["steps"]]
    return {**body, **steps, "config": {key: value for key, value in config.items() if value is not None}}


def _add_step_keys(step: Mapping[str, Any], prefix: str) -> dict[str, Any]:
    return {"params": _add_file_keys(step["params"], prefix)} if isinstance(step.get("params"), dict) else {}


def _add_file_keys(request: Any, prefix: str) -> Any:
    if not isinstance(request, dict) or not isinstance(request.get("files"), list):
        return request
    files = [
        {"bucketKey": f"{prefix}_{uuid.uuid4()}.json", **file} for file in request["files"] if isinstance(file, dict)
    ]
    return {**request, "files": files}


def build_monitor(test: Mapping[str, Any], now: int) -> dict[str, Any]:
    """Return the monitor that alerts for a test."""
    options = test["options"]
    rule = options["ci"].get("executionRule") if isinstance(options.get("ci"), dict) else None
    tags = [
        *test["tags"],
        *(f"probe_dc:{location}" for location in test["locations"]),
        f"check_type:{test['type']}" + (f"-{test['subtype']}" if test.get("subtype", "http") != "http" else ""),
        f"check_status:{test['status']}",
        f"ci_execution_rule:{rule or 'blocking'}",
    ]
    given = options.get("monitor_options") if isinstance(options.get("monitor_options"), dict) else {}
    chosen = {"on_missing_data": "show_no_data", **_MONITOR_OPTIONS, **(given or {})}
    return {
        "id": test["monitor_id"],
        "org_id": 1,
        "type": "synthetics alert",
        "name": options.get("monitor_name") or f"[Synthetics] {test['name']}",
        "message": test["message"],
        "tags": tags,
        "query": "no_query",
        "options": {**chosen, "synthetics_check_id": test["public_id"], "silenced": {}},
        "multi": False,
        "created": iso(now),
        "created_at": now * 1000,
        "modified": iso(now),
        "deleted": None,
        "restricted_roles": None,
        "restriction_policy": None,
        "draft_status": "published",
        "assets": [],
        "priority": options.get("monitor_priority"),
        "creator": users.CREATOR,
    }
