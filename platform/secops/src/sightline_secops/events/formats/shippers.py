"""Tells a shipper's record, whose message is a whole line of a log, from a service's own, where users may control it.

What is in doubt stays closed. If it has an audit record inside, the parser rejects it.
"""

from typing import Any

from sightline_core.typed_values import mapping, pick, pick_list, pick_text
from sightline_secops.events.formats.cluster_names import NAME_FIELDS
from sightline_secops.events.parser import find_source

_LOGGER_FIELDS = frozenset(
    {"request", "level", "@level", "levelname", "log.level", "severity_text", "logger", "logger_name", "msg"}
)
_LINES = ("message", "@message", "log")
_PLAIN_FIELDS = frozenset(
    {*_LINES, *NAME_FIELDS, "id", "timestamp", "ingestionTime", "logStreamName", "logStream", "logGroup", "eventId"}
    | {"extractedFields", "@timestamp", "@logStream", "@log", "@ptr", "@ingestionTime", "stream", "time", "date"}
    | {"attrs", "kubernetes", "docker", "_p", "logtag", "tag"}
)
"""CloudWatch Logs, container runtimes and Fluentd add these, and nothing that identifies them."""
_SIGNATURES = frozenset({"source_type", "@version", "@metadata", "ecs", "sourcetype"})
"""Of Vector, Logstash, Filebeat and Splunk."""
_SHIPPED_FIELDS = frozenset(
    {*_PLAIN_FIELDS, *_SIGNATURES, "host", "hostname", "file", "path", "offset", "type", "tags", "ddtags", "fields"}
    | {"labels", "agent", "elastic_agent", "data_stream", "event", "json", "cloud", "container", "orchestrator", "aws"}
    | {"aws.cloudwatch", "source", "index", "service", "env", "environment", "region", "account_id", "owner", "bucket"}
    | {"input", "object", "log_group", "log_stream", "ddsource", "timestamp_end", "request_id", "source_arn"}
)
_FLUENT_SIGNATURES = frozenset({"date", "stream", "kubernetes", "container_id"})
_AUDIT_SOURCES = frozenset({"kubernetes.audit", "cloudtrail", "vault", "vault-audit", "eks"})
_ELASTIC_DATASETS = frozenset({"aws.cloudtrail", "hashicorp_vault.audit", "kubernetes.audit_logs"})
_SPLUNK_FIELDS = frozenset({"event", "time", "host", "source", "sourcetype", "index", "fields"})


def is_from_logger(value: dict[str, Any]) -> bool:
    """Return whether an object has a field that a service's logger writes, and no envelope has."""
    return not _LOGGER_FIELDS.isdisjoint(value) or pick(value, "log", "level") is not None


def open_shipped(value: dict[str, Any]) -> str | dict[str, Any] | None:
    """Return the line in a shipper's record, which the shipper may have parsed; None if it is not clearly one."""
    keys = value.keys()
    is_named = pick(value, "agent", "type") == "filebeat" or pick_text(value, "ddsource") in _AUDIT_SOURCES
    dataset = pick_text(value, "data_stream", "dataset") or pick_text(value, "event", "dataset")
    if keys <= _PLAIN_FIELDS:
        lines = [value.get(key) for key in _LINES]
    elif keys <= {"line", "timestamp", "labels"}:  # Loki
        lines = [value.get("line")]
    elif keys <= _SPLUNK_FIELDS and isinstance(event := value.get("event"), dict):
        return event if find_source(event) or not event.keys().isdisjoint(_LINES) else None
    elif dataset in _ELASTIC_DATASETS or (keys <= _SHIPPED_FIELDS and (is_named or not _SIGNATURES.isdisjoint(keys))):
        lines = [pick(value, "event", "original"), pick(value, "kubernetes", "audit")]
        lines += [pick(value, "hashicorp_vault", "audit"), *map(value.get, ("json", "message", "event", "log"))]
    elif isinstance(value.get("log"), str) and not _FLUENT_SIGNATURES.isdisjoint(keys) and "severity" not in keys:
        lines = [value["log"]]
    else:
        return None
    labels = mapping(value.get("labels")).items()  # Loki's `| json` makes a label of an audit event's own level
    if is_from_logger({key: text for key, text in labels if text not in ("Metadata", "Request", "RequestResponse")}):
        return None
    return next(
        (line for line in lines if isinstance(line, str) or (isinstance(line, dict) and find_source(line))), None
    )


def open_datadog(log: dict[str, Any]) -> dict[str, Any]:
    """Return the record in a log from Datadog's API or archives, with its time and service."""
    attributes = log["attributes"] if isinstance(log.get("attributes"), dict) else {}
    record = {"timestamp": log.get("timestamp") or log.get("date"), "service": log.get("service")} | attributes
    if find_source(record):
        return record
    # Datadog takes the message and the level out of a service's JSON, so only the source tells what the message is.
    tagged = next((name for name in _AUDIT_SOURCES if f"source:{name}" in pick_list(log, "tags")), None)
    return record | {"message": log.get("message"), "ddsource": log.get("source") or tagged}
