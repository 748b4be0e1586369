"""What a request sets in a log other than a trail, and whether that narrows or redirects the log."""

from typing import Any

import msgspec

from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_secops.knowledge.trail_selectors import MANAGEMENT, includes, read_selectors
from sightline_secops.knowledge.typed_values import as_texts, is_off, is_on

_OTHER_TYPES = "*"
_GLOBAL_TYPES = ("AWS::IAM::Group", "AWS::IAM::Policy", "AWS::IAM::Role", "AWS::IAM::User")
_NEVER, _DAILY, _CONTINUOUS = range(3)
_ADDITIONS = ("snsTopicARN", "s3KmsKeyArn")
_STORE = {"multiRegionEnabled": bool, "organizationEnabled": bool, "retentionPeriod": int}


def read_log_settings(action: str, request: dict[str, Any]) -> dict[str, Any]:
    """Return what one of `LOG_CALLS` sets; raise a ValueError if it is not understood."""
    if action == "config:PutConfigurationRecorder":
        return {"types": _read_types(msgspec.convert(request.get("configurationRecorder"), dict))}
    if action == "config:PutDeliveryChannel":
        channel = msgspec.convert(request.get("deliveryChannel"), dict)
        return {name: pick_text(channel, name) for name in ("s3BucketName", "s3KeyPrefix", *_ADDITIONS)}
    if action.startswith("guardduty:"):
        destination = pick_text(request, "destinationProperties", "destinationArn")
        return {"destination": destination} if destination else {}
    given: dict[str, Any] = {key: msgspec.convert(request[key], _STORE[key]) for key in request if key in _STORE}
    if selectors := request.get("advancedEventSelectors"):
        given["selectors"] = read_selectors({"trailName": "", "advancedEventSelectors": selectors})
    if action == "cloudtrail:CreateEventDataStore":
        return {"organizationEnabled": False, "selectors": [MANAGEMENT]} | given
    return given


def logs_less(action: str, new: dict[str, Any], old: dict[str, Any]) -> bool:
    """Whether new settings may lose something. `old` has those that are known."""
    if action == "config:PutDeliveryChannel" and not old:
        # The same call sets a channel up, and a bucket's name does not show whose it is.
        return False
    defaults = {"types": _read_types({}), "retentionPeriod": 366}
    return not all(_loses_nothing(name, value, old.get(name, defaults.get(name))) for name, value in new.items())


def _read_types(recorder: object) -> dict[str, int]:
    """Return how often a recorder of AWS Config records each type of resource."""
    group = pick(recorder, "recordingGroup")
    included = as_texts(pick(group, "resourceTypes"))
    excluded = as_texts(pick(group, "exclusionByResourceTypes", "resourceTypes"))
    if excluded or pick(group, "recordingStrategy", "useOnly") == "EXCLUSION_BY_RESOURCE_TYPES":
        recorded = dict.fromkeys(excluded, False) | {_OTHER_TYPES: True}
    elif included or is_off(group, "allsupported"):
        recorded = dict.fromkeys(included, True) | {_OTHER_TYPES: False}
    else:
        recorded = dict.fromkeys(_GLOBAL_TYPES, is_on(group, "includeglobalresourcetypes")) | {_OTHER_TYPES: True}
    mode = pick(recorder, "recordingMode")
    types = {name: _read_frequency(mode) if is_recorded else _NEVER for name, is_recorded in recorded.items()}
    for override in pick_list(mode, "recordingModeOverrides"):
        for name in as_texts(pick(override, "resourceTypes")):
            if recorded.get(name, recorded[_OTHER_TYPES]):
                types[name] = _read_frequency(override)
    return types


def _read_frequency(mode: object) -> int:
    return _DAILY if pick(mode, "recordingFrequency") == "DAILY" else _CONTINUOUS


def _loses_nothing(name: str, new: Any, old: Any) -> bool:
    if name == "types":
        return all(new.get(kind, new[_OTHER_TYPES]) >= old.get(kind, old[_OTHER_TYPES]) for kind in new | old)
    if name == "selectors":
        return old is not None and includes(new, old)
    if name == "retentionPeriod":
        return bool(new >= old)
    return new == old or new is True or (name in _ADDITIONS and old == "")
