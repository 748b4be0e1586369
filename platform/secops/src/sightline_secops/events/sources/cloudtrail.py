"""Parses CloudTrail records.

https://docs.aws.amazon.com/awscloudtrail/latest/userguide/cloudtrail-event-reference-record-contents.html
"""

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Any

import msgspec

from sightline_core.typed_values import pick
from sightline_secops.events.sources import aws_identity
from sightline_secops.events.sources.aws_identity import Identity
from sightline_secops.events.sources.fields import convert, derive_id, find_text, read_time
from sightline_secops.events.sources.parameters import list_parameters
from sightline_secops.events.sources.parse_result import PARTIAL, WHOLE, ParseResult, make_event
from sightline_secops.knowledge.actions import name_cloudtrail_action
from sightline_secops.knowledge.cloudtrail_resources import ACTIONS, LOG_CALLS, TRAIL_CALLS, list_resources
from sightline_secops.knowledge.marks import find_marks
from sightline_secops.knowledge.trail_settings import write_settings
from sightline_secops.model.events import MAX_TEXT, Outcome

_READS = re.compile(r"(?:Batch|Admin)?(?:Get|List|Describe|Head|Lookup|Search|Query|Scan|Select|Check|Decrypt|View)")
_DENIED = re.compile(
    r"denied|unauthori[sz]ed|notauthori[sz]ed|forbidden|authfailure|authorizationerror|invalidclienttoken|expiredtoken|"
    r"signaturedoesnot|invalididentitytoken|invalidaccesskey"
)
_THROTTLED = re.compile(r"throttl|requestlimitexceeded|toomanyrequests|slowdown|rateexceeded|throughputexceeded")
_TARGETS = (
    "bucketName", "secretId", "userName", "roleName", "roleArn", "groupName", "functionName", "trailName", "name",
    "keyId", "instanceId", "snapshotId", "imageId", "groupId", "policyArn", "dBInstanceIdentifier",
    "dBSnapshotIdentifier", "tableName", "repositoryName", "logGroupName", "stackName", "clusterName", "target",
)  # fmt: skip
"""Parameters that name the resource, the best first."""
_NAMING = re.compile(r".+(?:Name|Arn|ARN|Id|Identifier|Url)")
_NOT_NAMING = re.compile(r"(?i).*(?:token|request|client|session|external|upload|version|account|region)")
_LISTS = {"instancesSet": "instanceId", "resourcesSet": "resourceId"}
_FEW_PARAMETERS = 24
_NO_IDENTITY = Identity()


class _Record(msgspec.Struct, rename="camel", gc=False):
    event_time: str | float
    event_source: str
    event_name: str
    user_identity: Identity | None = None
    id: str | None = msgspec.field(default=None, name="eventID")
    shared_id: str | None = msgspec.field(default=None, name="sharedEventID")
    address: str | None = msgspec.field(default=None, name="sourceIPAddress")
    aws_region: str | None = None
    recipient_account_id: str | None = None
    user_agent: str | None = None
    error_code: str | None = None
    read_only: bool | str | None = None
    request_parameters: Any = None
    resources: Any = None
    session_credential_from_console: Any = None
    event_category: Any = None


def parse(record: Mapping[str, Any], origin: str) -> ParseResult:
    """Return the event of a record.

    Raises:
        ValueError: A field is missing or has another type.
    """
    call = convert(record, _Record, "CloudTrail")
    who, name = call.user_identity or _NO_IDENTITY, call.event_name
    time = read_time(call.event_time, "eventTime")
    action, writes = _name_action(call.event_source[:100], name[:150])
    if call.read_only is not None:
        writes = call.read_only not in {True, "true"}
    address = (call.address or "")[:MAX_TEXT]
    actor = aws_identity.identify(who, record, address)
    outcome: Outcome = "ok"
    if call.error_code:
        outcome = _classify(call.error_code[:MAX_TEXT])
    elif call.event_source == "signin.amazonaws.com" and "Failure" in (
        pick(record, "responseElements", name),
        pick(record, "serviceEventDetails", name),
    ):
        outcome = "denied"
    event_id = (call.id or derive_id(record))[:MAX_TEXT]
    marks = find_marks("cloudtrail", action, record)
    manages = call.event_category != "Data"
    place = f"{call.recipient_account_id or who.account_id or ''}/{call.aws_region or ''}"[:MAX_TEXT]
    fields = (
        time,
        "cloudtrail",
        event_id,
        actor.name,
        actor.kind,
        actor.group,
        action,
        writes,
        outcome,
        _find_target(call),
        place,
        address,
        marks,
        actor.via,
        (call.user_agent or "")[:MAX_TEXT],
        origin,
        list_parameters("cloudtrail", action, marks, record),
        "",
        call.session_credential_from_console in (True, "true") and manages,
        who.session_start if manages else "",
        list_resources(action, record, place) if action in ACTIONS else (),
        write_settings(action, call.request_parameters) if action in TRAIL_CALLS or action in LOG_CALLS else "",
    )
    # A call across accounts is logged in both. Only the caller's account is told who the caller is.
    part = PARTIAL if call.shared_id and who.type == "AWSAccount" else WHOLE
    key = f"{call.shared_id or event_id} {call.event_time} {action}"
    parsed = ParseResult(make_event(fields), key, part, aws_identity.name_used_session(who))
    if who.type in aws_identity.IDENTITY_CENTER_TYPES:
        parsed.uses, parsed.issues = aws_identity.link_identity_center_user(who, record)
    elif name in aws_identity.ISSUERS and call.event_source == "sts.amazonaws.com":
        parsed.heir = aws_identity.name_pod(record)
        # The sessions that a service starts, as for an instance or a function, are the workload of their role.
        known_better = part == PARTIAL and find_text(record, "responseElements", "sourceIdentity")
        if parsed.heir or (actor.kind in {"person", "workload"} and not known_better):
            parsed.issues = aws_identity.name_issued_session(record)
    return parsed


@lru_cache(maxsize=8192)
def _name_action(source: str, name: str) -> tuple[str, bool]:
    """Return the action, and whether its verb is one that writes."""
    if not source or not name:
        raise ValueError("invalid CloudTrail record: `eventSource` or `eventName` is empty")
    return name_cloudtrail_action(source, name), not _READS.match(name)


@lru_cache(maxsize=1024)
def _classify(code: str) -> Outcome:
    code = code.lower()
    return "denied" if _DENIED.search(code) else "throttled" if _THROTTLED.search(code) else "failed"


def _find_target(call: _Record) -> str:
    parameters = call.request_parameters
    if isinstance(parameters, dict):
        keys = tuple(parameters)
        few = len(keys) <= _FEW_PARAMETERS and len("".join(keys)) < 512
        for key in _rank_cached(keys) if few else _rank(keys):
            value = parameters[key]
            if key in _LISTS:
                items = pick(value, "items")
                value = pick(items[0], _LISTS[key]) if isinstance(items, list) and items else None
            if value and isinstance(value, str):
                path = parameters.get("key") if key == "bucketName" else None
                return (f"{value}/{path}" if path and isinstance(path, str) else value)[:MAX_TEXT]
    return find_text(call.resources[0], "ARN") if call.resources and isinstance(call.resources, list) else ""


def _rank(keys: tuple[str, ...]) -> tuple[str, ...]:
    """Return the parameters that may name the resource, the best first."""
    others = sorted(key for key in keys if len(key) < 64 and _NAMING.fullmatch(key) and not _NOT_NAMING.match(key))
    return (*(key for key in (*_TARGETS, *_LISTS) if key in keys), *others)


_rank_cached = lru_cache(maxsize=2048)(_rank)
