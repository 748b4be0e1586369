"""Finds the content in the messages of queues, and in the results of log stores."""

from collections.abc import Callable
from typing import Any

from sightline_core.typed_values import mapping, pick, pick_list, pick_text
from sightline_secops.events.formats.cloudtrail_schemas import from_athena, from_ocsf
from sightline_secops.events.formats.shippers import open_datadog
from sightline_secops.events.parser import find_source

READABLE_EXPORTS = (
    "export JSON: from Athena by `UNLOAD (SELECT * FROM …) TO 's3://…' WITH (format = 'JSON')`, from CloudTrail by "
    "`aws cloudtrail lookup-events`, from Logs Insights by `fields @timestamp, @message, @log`"
)
PARTIAL_REPLY = "the reply is unfinished or has warnings, so records may be missing; repeat the query"
_PATHS = {
    "CloudTrailEvent": ("CloudTrailEvent",),  # lookup-events
    "eventJson": ("eventJson",),  # CloudTrail Lake
    "statistics": ("results",),  # Logs Insights
    "TopicArn": ("Message",),  # SNS
    "EventSubscriptionArn": ("Sns",),  # SNS to Lambda
    "ReceiptHandle": ("Body",),  # SQS
    "receiptHandle": ("body",),  # SQS to Lambda
    "deliveryStreamArn": ("records",),  # Firehose to Lambda
    "init_offset": ("results",),  # Splunk's search
    "preview": ("result",),  # Splunk's export
    "_shards": ("hits", "hits"),  # Elasticsearch
    "_index": ("_source",),
}
"""By the key that identifies an envelope, where its content is."""
_NOTIFICATION = "a notification of a new object in S3 has no events; give s3://BUCKET/PREFIX as the input"
_UNREADABLE = {
    "ResultSet": f"Athena's `get-query-results` has only texts; {READABLE_EXPORTS}",
    "@ptr": f"the result of Logs Insights has other fields than those of the log event; {READABLE_EXPORTS}",
    "_index": "the hit has no `_source`; search with `_source=true`",
    "s3ObjectKey": _NOTIFICATION,
    "s3": _NOTIFICATION,
}
_MAX_OTLP_DEPTH = 100


def open_export(value: dict[str, Any]) -> object:
    """Return the content of an envelope, as JSON or its text; None if the value is no known one.

    Raises:
        ValueError: The format is known, but lacks what an event needs. The text says how to export it instead.
    """
    for key, convert in _CONVERTERS.items():
        if key in value and (content := convert(value)) is not None:
            return content
    if not {"message", "@message", "event", "severity"}.isdisjoint(value) or isinstance(value.get("log"), str):
        return None
    for key in value:
        if key in _PATHS and (content := pick(value, *_PATHS[key])) is not None:
            return content
        if key in _UNREADABLE:
            raise ValueError(_UNREADABLE[key])
    return value["records"] if value.keys() == {"requestId", "timestamp", "records"} else None  # Firehose to HTTP


def is_partial(reply: dict[str, Any]) -> bool:
    """Return whether a log store says that its reply may lack records. That it has more pages does not count."""
    if "_shards" in reply:  # `terminated_early` tells nothing: whole pages of a scroll have it too
        lacking = [pick(reply, "_clusters", state) for state in ("skipped", "running", "partial", "failed")]
        return any([reply.get("timed_out"), pick(reply, "_shards", "failed"), *lacking])
    if "preview" in reply:  # in Splunk's export, which has no `results`, the final rows follow the previews
        levels = {pick_text(message, "type") for message in pick_list(reply, "messages")}
        return bool(levels & {"WARN", "ERROR", "FATAL"} or (reply["preview"] and "results" in reply))
    if "statistics" in reply or "QueryStatus" in reply:  # Logs Insights, Lake
        return reply.get("QueryStatus", reply.get("status")) not in ("FINISHED", "Complete", None)
    notes = mapping(reply.get("meta", reply))  # Datadog, Loki
    return bool(notes.get("warnings") or notes.get("dropped_entries") or notes.get("status") == "timeout")


def _open_lake(result: dict[str, Any]) -> object:
    table = map(pick_list, pick_list(result, "QueryResultRows"))
    rows = [{name.lower(): text for cell in row for name, text in mapping(cell).items()} for row in table]
    if not all("eventjson" in row for row in rows):
        raise ValueError(f"Lake's result has no column `eventJson`; select it, or {READABLE_EXPORTS}")
    return [{"eventJson": row["eventjson"]} for row in rows]


def _open_loki(value: dict[str, Any]) -> object:
    if value.keys() <= {"status", "data", "warnings"} and pick(value, "data", "resultType") == "streams":
        return pick(value, "data", "result")
    lines, entries = [], pick_list(value, "values")
    if value.keys() != {"stream", "values"} or not entries or any(len(pick_list(entry)) < 2 for entry in entries):
        return None
    for time, line, *rest in entries:
        metadata = mapping(pick(rest[0], "structuredMetadata") or rest[0]) if rest else {}
        lines.append({"labels": {**metadata, **mapping(value["stream"])}, "timestamp": time, "line": line})
    return lines


def _open_otlp(resource: dict[str, Any]) -> object:
    """Return the logs of a resource in the form of Loki's. Those that an SDK made are marked as a logger's."""
    lines, shared = [], _read_pairs(pick_list(resource, "resource", "attributes"))
    for scope in pick_list(resource, "scopeLogs"):
        name = pick_text(scope, "scope", "name")
        is_sdk = "telemetry.sdk.name" in shared or (name and "opentelemetry-collector" not in name)
        for log in pick_list(scope, "logRecords"):
            labels, body = shared | _read_pairs(pick_list(log, "attributes")), _read_otlp(pick(log, "body"), 0)
            if find_source(labels):  # the collector has parsed the line
                lines.append({"timestamp": pick(log, "timeUnixNano")} | labels)
            elif is_sdk or pick(log, "severityNumber") or pick(log, "severityText"):
                lines.append({"logger": name, "labels": labels, "line": body})
            else:
                lines.append({"timestamp": pick(log, "timeUnixNano"), "labels": labels, "line": body})
    return lines or None


def _read_pairs(pairs: list[Any], depth: int = 0) -> dict[str, Any]:
    return {pick_text(pair, "key"): _read_otlp(pick(pair, "value"), depth + 1) for pair in pairs}


def _read_otlp(value: object, depth: int) -> Any:
    """Return an `AnyValue` as plain JSON; None for what is nested too deeply."""
    if not isinstance(value, dict) or not value or depth > _MAX_OTLP_DEPTH:
        return None
    kind, content = next(iter(value.items()))
    if kind == "kvlistValue":
        return _read_pairs(pick_list(content, "values"), depth)
    if kind == "arrayValue":
        return [_read_otlp(item, depth + 1) for item in pick_list(content, "values")]
    is_integer = kind == "intValue" and isinstance(content, str) and content.removeprefix("-").isdecimal()
    return int(content) if is_integer else content


_CONVERTERS: dict[str, Callable[[dict[str, Any]], object]] = {
    "detail-type": lambda event: event["detail"] if pick(event, "detail", "eventName") else None,
    "_id": lambda log: None if {"attributes", "message"}.isdisjoint(log) else open_datadog(log),
    "lastrow": lambda end: [] if end.keys() <= {"preview", "lastrow"} else None,  # Splunk's export
    "attributes": lambda log: {"_id": "", **mapping(log["attributes"])} if log.get("type") == "log" else None,
    "data": _open_loki,
    "values": _open_loki,
    "scopeLogs": _open_otlp,
    "QueryResultRows": _open_lake,
    "eventsource": from_athena,
    "class_uid": from_ocsf,
}
