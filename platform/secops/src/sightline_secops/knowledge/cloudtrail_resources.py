"""The resources whose history decides whether a call to AWS is grave: which of them a record creates, uses or removes.

What can be owned has an ID that AWS never gives out again. What has only a name cannot, as the name may
have been that of something older. Nor can Detective's graph: `CreateGraph` returns the old graph if there is one.
"""

import re
from collections.abc import Mapping
from typing import Any

from sightline_core.typed_values import pick
from sightline_secops.knowledge.typed_values import as_list
from sightline_secops.model.events import MAX_TEXT

CREATIONS = {
    "kms:CreateKey": ("keyMetadata", "keyId"),
    "ec2:CreateFlowLogs": ("CreateFlowLogsResponse", "flowLogIdSet", "item"),
    "cloudtrail:CreateEventDataStore": ("eventDataStoreArn",),
    "guardduty:CreateDetector": ("detectorId",),
    "guardduty:CreatePublishingDestination": ("destinationId",),
}
"""With the path to the IDs in the response."""
REMOVALS = {
    "kms:DisableKey": ("keyId",),
    "kms:ScheduleKeyDeletion": ("keyId",),
    "kms:DeleteImportedKeyMaterial": ("keyId",),
    "ec2:DeleteFlowLogs": ("DeleteFlowLogsRequest", "FlowLogId"),
    "cloudtrail:DeleteEventDataStore": ("eventDataStore",),
    "cloudtrail:StopEventDataStoreIngestion": ("eventDataStore",),
    "guardduty:DeleteDetector": ("detectorId",),
    "guardduty:DeletePublishingDestination": ("destinationId",),
}
"""With the path to the IDs in the request."""
TRAIL_CALLS = {
    "cloudtrail:CreateTrail": "name",
    "cloudtrail:UpdateTrail": "name",
    "cloudtrail:PutEventSelectors": "trailName",
    "cloudtrail:DeleteTrail": "name",
}
"""With the parameter that names the trail."""
LOG_CHANGES = {
    "config:PutConfigurationRecorder": "",
    "config:PutDeliveryChannel": "",
    "cloudtrail:UpdateEventDataStore": "eventDataStore",
    "guardduty:UpdatePublishingDestination": "destinationId",
}
"""With the parameter that names the log. Config needs none: an account has one recorder and channel in a region."""
LOG_CALLS = frozenset({*LOG_CHANGES, "cloudtrail:CreateEventDataStore", "guardduty:CreatePublishingDestination"})
_KEY_USES = (
    "Encrypt Decrypt ReEncrypt GenerateDataKey GenerateDataKeyWithoutPlaintext GenerateDataKeyPair "
    "GenerateDataKeyPairWithoutPlaintext Sign Verify GenerateMac VerifyMac DeriveSharedSecret CreateGrant"
)
ACTIONS = frozenset({*CREATIONS, *REMOVALS, *TRAIL_CALLS, *LOG_CALLS, *(f"kms:{name}" for name in _KEY_USES.split())})

_MAX_IDS = 1000
"""So many flow logs can be deleted in one call."""
_ARN = re.compile(r"arn:[^:]+:[^:]+:([^:]+):([^:]+):(?:key|trail|eventdatastore)/(.+)")


def list_resources(action: str, record: Mapping[str, Any], place: str) -> tuple[str, ...]:
    """Return the resources of one of `ACTIONS` as `SERVICE ACCOUNT/REGION ID`; none unless all can be read."""
    names = _list_names(action, record)
    if len(names) > _MAX_IDS or not all(isinstance(name, str) and 0 < len(name) <= MAX_TEXT for name in names):
        return ()
    service = action.partition(":")[0]
    return tuple(f"{service} {_locate(name, place)}" for name in names)


def _list_names(action: str, record: Mapping[str, Any]) -> list[Any]:
    request = record.get("requestParameters")
    response = record.get("responseElements")
    if action in CREATIONS:
        return as_list(pick(response, *CREATIONS[action]))
    if action in REMOVALS:
        # EC2 logs an item of a list as `{"tag": 1, "content": ID}`.
        return [pick(item, "content") or item for item in as_list(pick(request, *REMOVALS[action]))]
    if action in TRAIL_CALLS:
        return [pick(response, "trailARN") or pick(request, TRAIL_CALLS[action])]
    if action in LOG_CHANGES:
        # Without an ID the action is the name, so that a request without its parameters is judged too.
        return [pick(request, LOG_CHANGES[action]) or action]
    # A request may name a key by its alias, or not at all. `resources` has the key's ARN.
    return [pick(item, "ARN") for item in as_list(record.get("resources"))] or [pick(request, "keyId")]


def _locate(name: str, place: str) -> str:
    arn = _ARN.fullmatch(name)
    return f"{arn[2]}/{arn[1]} {arn[3]}" if arn else f"{place} {name}"
