"""What a request sets in a trail, and whether the trail then logs at least as much, and to the same places."""

import json
from typing import Any

import msgspec

from sightline_secops.knowledge.cloudtrail_resources import LOG_CALLS
from sightline_secops.knowledge.log_settings import read_log_settings
from sightline_secops.knowledge.trail_selectors import MANAGEMENT, includes, read_selectors

_MAX_CHARACTERS = 1 << 16
_SWITCHES = {
    "enableLogFileValidation": False,
    "includeGlobalServiceEvents": True,
    "isMultiRegionTrail": False,
    "isOrganizationTrail": False,
    "recursiveLogging": True,
}
_COPIES = dict.fromkeys(("cloudWatchLogsLogGroupArn", "cloudWatchLogsRoleArn", "snsTopicName"), "")
"""To set these for the first time adds a destination."""
_DEFAULTS = {**_SWITCHES, **_COPIES, "s3BucketName": "", "s3KeyPrefix": "", "kmsKeyId": ""}


def write_settings(action: str, parameters: object) -> str:
    """Return what a request sets in a trail or another log, as a JSON object; empty if it is not understood."""
    try:
        settings = _read_settings(action, parameters)
    except ValueError:
        return ""
    text = json.dumps(settings)
    return text if (settings or action in LOG_CALLS) and len(text) <= _MAX_CHARACTERS else ""


def logs_no_less(new: dict[str, Any], old: dict[str, Any]) -> bool:
    """Whether new settings certainly lose nothing. `old` has those that are known."""
    return bool(new) and all(_loses_nothing(name, value, old.get(name)) for name, value in new.items())


def _read_settings(action: str, parameters: object) -> dict[str, Any]:
    if action == "cloudtrail:PutEventSelectors":
        return {"selectors": read_selectors(parameters)}
    request = msgspec.convert(parameters, dict[str, Any])
    if request.get("omitted"):
        raise ValueError("CloudTrail left out the parameters of a large request")
    if action in LOG_CALLS:
        return read_log_settings(action, request)
    given = {name: msgspec.convert(request[name], type(_DEFAULTS[name])) for name in request if name in _DEFAULTS}
    if action == "cloudtrail:CreateTrail" and "s3BucketName" in given:
        return {**_DEFAULTS, **given, "selectors": [MANAGEMENT]}
    return given if action == "cloudtrail:UpdateTrail" and request.keys() == {"name", *given} else {}


def _loses_nothing(name: str, new: Any, old: Any) -> bool:
    if name == "selectors":
        return old is not None and includes(new, old)
    return new == old or (name in _SWITCHES and new) or (name in _COPIES and old == "")
