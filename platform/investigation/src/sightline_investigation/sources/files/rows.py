"""Converts OTLP to the rows of `duckdb_tables.TABLES`, without their last column."""

import math
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from msgspec.json import encode

from sightline_investigation.resource_usage import GAUGES

if TYPE_CHECKING:
    from sightline_investigation.sources.files.otlp import LogRecord, Metric, ResourceGroup, Span

Row = tuple[Any, ...]

_MAX_TIME_NS = 2**62
_REMOTE_PARENT = 0x300  # flags: HAS_IS_REMOTE and IS_REMOTE
_NO_RECORDED_VALUE = 1
_KINDS = {
    key: kind
    for number, kind in enumerate(("server", "client", "producer", "consumer"), 2)
    for key in (number, str(number), f"SPAN_KIND_{kind.upper()}")
}
_FAILED = {2, "2", "STATUS_CODE_ERROR"}
_FLAG_EVENTS = frozenset({"feature_flag.evaluation", "feature_flag"})
_SEVERITIES = ("trace", "debug", "info", "warn", "error", "fatal")
_LEVELS = {"trace": "debug", "warn": "warning", "err": "error", "fatal": "critical"}
_SEVERITY_NUMBERS = {
    key: name
    for index, name in enumerate(_SEVERITIES)
    for number, suffix in enumerate(("", "2", "3", "4"), 4 * index + 1)
    for key in (number, str(number), f"SEVERITY_NUMBER_{name.upper()}{suffix}")
}
_METHOD = re.compile("(?:HTTP )?(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|CONNECT|TRACE|QUERY)|HTTP")
_TRACE_ID = re.compile("[0-9a-fA-F]{32}")
_SPAN_ID = re.compile("[0-9a-fA-F]{16}")
_WORKLOADS = tuple(f"k8s.{kind}.name" for kind in ("deployment", "statefulset", "daemonset", "cronjob", "job"))
_POD_SUFFIX = re.compile("(?:(?:-[b-df-hj-np-tv-xz24-9]{6,10})?-[b-df-hj-np-tv-xz24-9]{5}|-[0-9]{1,4})$")
"""What Kubernetes adds to the name of a workload: a hash and random characters without vowels, or an ordinal."""


class _Owner(NamedTuple):
    service: str
    env: str | None
    version: str | None
    tags: dict[str, Any]


def convert(group: ResourceGroup) -> Iterator[tuple[str, Row | None]]:
    """Yield the table and row of each record; None for a span or log with an invalid ID or time."""
    tags = group.resource.read_attributes()
    env = _pick(tags, "deployment.environment.name", "deployment.environment")
    owner = _Owner(_name_service(tags), env or None, _pick(tags, "service.version") or None, tags)
    for scope in group.scope_spans + group.scope_logs + group.scope_metrics:
        for span in scope.spans:
            yield "input_spans", _convert_span(span, scope.scope.name, owner)
        for record in scope.log_records:
            yield "input_logs", _convert_log(record, scope.scope.name, owner)
        for metric in scope.metrics:
            yield from (("input_usage", row) for row in _convert_usage(metric, owner))


def _pick(tags: Mapping[str, Any], *keys: str) -> str:
    for key in keys:
        if value := tags.get(key):
            return str(value)
    return ""


def _name_service(tags: Mapping[str, Any]) -> str:
    name = _pick(tags, "service.name") or "unknown_service"
    if not name.startswith("unknown_service"):  # the default of the SDKs
        return name
    return _pick(tags, *_WORKLOADS) or _POD_SUFFIX.sub("", _pick(tags, "k8s.pod.name")) or name


def _parse_id(text: str, form: re.Pattern[str]) -> int:
    return int(text, 16) if form.fullmatch(text) else 0


def _convert_span(span: Span, library: str, owner: _Owner) -> Row | None:
    trace, number = _parse_id(span.trace_id, _TRACE_ID), _parse_id(span.span_id, _SPAN_ID)
    start, end, parent_text = span.start_time_unix_nano, span.end_time_unix_nano, span.parent_span_id or ""
    parent = _parse_id(parent_text, _SPAN_ID)
    valid_ids = trace and number and (parent or not parent_text.strip("0"))
    if not (valid_ids and 0 < start < _MAX_TIME_NS and 0 < end < _MAX_TIME_NS):
        return None
    tags = owner.tags | span.read_attributes()
    for event in span.events:
        if event.name == "exception":
            details = event.read_attributes()
            tags |= {f"error.{key}": text for key in ("type", "message") if (text := details.get(f"exception.{key}"))}
    if evaluations := [event for event in span.events if event.name in _FLAG_EVENTS]:
        tags["events"] = [{"attributes": event.read_attributes()} for event in evaluations]
    failed = span.status.code in _FAILED
    if failed and span.status.message:
        tags.setdefault("error.message", span.status.message)
    kind, route = _KINDS.get(span.kind, "internal"), tags.get("http.route")
    if kind == "client" and library:
        tags["otel.scope.name"] = library
    status = _pick(tags, "http.response.status_code", "http.status_code").removesuffix(".0")
    return (
        trace % 2**64,
        trace >> 64,
        number,
        parent,
        owner.service,
        f"{span.name} {route}" if route and _METHOD.fullmatch(span.name) else span.name,
        kind,
        start,
        max(end - start, 0),
        failed,
        kind in {"server", "consumer"} or not parent or span.flags & _REMOTE_PARENT == _REMOTE_PARENT,
        int(status) if len(status) == 3 and status.isdecimal() else None,
        owner.env,
        owner.version,
        encode(tags).decode(),
    )


def _convert_log(record: LogRecord, logger: str, owner: _Owner) -> Row | None:
    at = record.time_unix_nano or record.observed_time_unix_nano
    if not 0 <= at < _MAX_TIME_NS:
        return None
    level = _SEVERITY_NUMBERS.get(record.severity_number) or record.severity_text.lower()[:20]
    body = record.body.string_value or record.body.read() or ""
    trace = _parse_id(record.trace_id, _TRACE_ID)
    return (
        at,
        owner.service,
        _LEVELS.get(level, level),
        body if isinstance(body, str) else encode(body).decode(),
        trace % 2**64 if trace else None,
        trace >> 64 if trace else None,
        _parse_id(record.span_id, _SPAN_ID) or None,
        owner.env,
        encode(owner.tags | ({"logger": logger} if logger else {}) | record.read_attributes()).decode(),
    )


def _convert_usage(metric: Metric, owner: _Owner) -> list[Row]:
    numbers = metric.gauge or metric.sum
    if metric.name not in GAUGES or numbers is None or numbers.is_monotonic:
        return []
    place = _pick(owner.tags, "k8s.pod.name", "service.instance.id", "container.name", "host.name")
    instance = "/".join(filter(None, (place, _pick(owner.tags, "k8s.container.name", "process.pid"))))
    # Points of one time are parts of a whole, such as the CPU's user and system mode.
    totals: dict[int, float] = defaultdict(float)
    for point in numbers.data_points:
        value = point.as_int if point.as_double is None else point.as_double
        if value is not None and math.isfinite(value) and not point.flags & _NO_RECORDED_VALUE:
            totals[point.time_unix_nano] += value
    return [(at, owner.service, instance, metric.name, totals[at], owner.env) for at in totals if 0 < at < _MAX_TIME_NS]
