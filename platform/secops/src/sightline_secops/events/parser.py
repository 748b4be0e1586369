"""Finds the source of a record, and parses it."""

from collections.abc import Callable, Mapping
from typing import Any

import msgspec

from sightline_secops.events.sources import cloudtrail, kubernetes, sign_in, vault
from sightline_secops.events.sources.parse_result import PARTIAL, ParseResult
from sightline_secops.model.events import Event, Source

_NOT_CALLS = ("digestStartTime", "insightDetails", "detail-type", "evt", "evt.category")
"""Fields of CloudTrail's digest files and Insights events, and of the other events of EventBridge and of services."""
_LOG_FIELDS = frozenset(
    {"message", "msg", "level", "log", "logger", "severity", "event", "@message", "evt", "evt.category", "line"}
)
_AUDIT_WORDS = (
    (b"auditID", b"requestURI"),
    (b"eventSource", b"eventName"),
    (b"eventVersion", b"userIdentity"),
    (b"user_identity", b"cloudtrail"),
    (b"mount_type", b"operation"),
    (b"remote_address", b"operation"),
    (b"client_token", b"operation"),
    (b"protoPayload", b"methodName"),
    (b"authentication", b"evt"),
    (b'"H4sI', b"AAA"),
)
"""Pairs of words in a record, however it is quoted. The last is gzip in base64."""
AMBIGUOUS = (
    "an audit record is inside another line, where a user may have typed it. If a shipper wrapped it, export only the "
    "original lines, as by `jq -r .message`; if Vault's `prefix` is before it, make that one word without a space"
)


def has_audit_record(text: bytes) -> bool:
    """Return whether a text seems to contain an audit record, so that it must not be skipped silently."""
    return any(first in text and second in text for first, second in _AUDIT_WORDS)


def find_source(record: Mapping[str, Any]) -> Source | None:
    """Return the kind of log that a record is from; None if it is from no audit log."""
    if "eventName" in record and ("eventSource" in record or "eventTime" in record):
        return None if "insightDetails" in record else "cloudtrail"
    if "auditID" in record or ("verb" in record and "requestURI" in record):
        return "kubernetes"
    if (
        "request" in record
        and "type" in record
        and ("auth" in record or record.get("source") == "vault-audit" or _has_operation(record["request"]))
    ):
        return "vault"
    if sign_in.is_sign_in(record):
        return "sign-in"
    return "cloudtrail" if "eventVersion" in record and "userIdentity" in record else None


def is_service_log(record: Mapping[str, Any]) -> bool:
    """Return whether a record is a line of a service's log, in which plain text is no surprise."""
    return not _LOG_FIELDS.isdisjoint(record) and find_source(record) in {None, "sign-in"}


def _has_operation(request: object) -> bool:
    return isinstance(request, dict) and "operation" in request


_PARSERS: Mapping[Source, Callable[[Mapping[str, Any], str], ParseResult | None]] = {
    "cloudtrail": cloudtrail.parse,
    "kubernetes": kubernetes.parse,
    "vault": vault.parse,
    "sign-in": sign_in.parse,
}


def parse_linked(record: Mapping[str, Any], origin: str) -> ParseResult | None:
    """Return the event of a record with its links; None for other lines of a service's log, digests and Insights.

    Raises:
        ValueError: The record is of no known kind, or a field is missing or has another type.
    """
    source = find_source(record)
    if source is not None:
        return _PARSERS[source](record, origin)
    if any(key in record for key in _NOT_CALLS):
        if isinstance(detail := record.get("detail"), str) and has_audit_record(detail.encode()):
            raise ValueError(AMBIGUOUS)
        return None
    if has_audit_record(msgspec.json.encode(record)):
        raise ValueError(AMBIGUOUS)
    if _LOG_FIELDS.isdisjoint(record):
        raise ValueError("not a record of CloudTrail, Kubernetes, Vault or a service's log")
    return None


def parse_record(record: Mapping[str, Any], origin: str) -> Event | None:
    """Return the event of one record, without what other records tell about its role chain.

    Returns:
        None for what is not an event: the request of a pair, another line of a service's log, a digest or an Insight.

    Raises:
        ValueError: The record is of no known kind, or a field is missing or has another type.
    """
    parsed = parse_linked(record, origin)
    if parsed is None or (parsed.part == PARTIAL and parsed.event.source != "cloudtrail"):
        return None
    return parsed.event
