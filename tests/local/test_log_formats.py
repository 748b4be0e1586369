"""The lines of common loggers have the same status, message and trace, whichever way they arrive."""

import json
import uuid
from datetime import datetime

import pytest
from opentelemetry.proto.collector.logs.v1.logs_service_pb2 import ExportLogsServiceRequest

from sightline_local.intake import log_records
from sightline_local.intake.log_files import read_line
from sightline_local.intake.otlp_logs import decode_logs
from sightline_local.store.arrow_batches import LogColumns

AT = "2027-01-15 08:00:00"
IDS = {"trace_id": "7001", "span_id": "7"}
DOTTED = {"dd.trace_id": "7001", "dd.span_id": "7"}
LONG_ID = f"{5:016x}{7001:016x}"
JOINED = ("error", "no stock", 7001, 7)
ALONE = ("error", "no stock", None, None)
GO = 'no stock dd.service=stock dd.trace_id="7001" dd.span_id="7" dd.parent_id="0"'
LINES = {
    "pino": ({"level": 50, "msg": "no stock", "dd": IDS}, ("info", "no stock", 7001, 7)),
    "winston": ({"level": "error", "message": "no stock", "dd": {**IDS, "trace_id": LONG_ID}}, JOINED),
    "logrus": ({"level": "error", "msg": "no stock", "dd.trace_id": 7001, "dd.span_id": 7}, JOINED),
    "log4j2": ({"level": "ERROR", "message": "no stock", "contextMap": DOTTED}, JOINED),
    "nested": ({"level": "ERROR", "message": "no stock", "contextMap": {"dd": IDS}}, JOINED),
    "flat": ({"level": "ERROR", "log": "no stock", "contextMap.dd.trace_id": "7001", "span_id": "7"}, JOINED),
    "semantic logger": ({"level": "error", "message": "no stock", "named_tags": {"dd": IDS}}, JOINED),
    "mdc": ({"level": "ERROR", "message": "no stock", "mdc": DOTTED}, JOINED),
    "the tracer's ID first": ({"level": "error", "msg": "no stock", "trace_id": "9", "span_id": "9", **DOTTED}, JOINED),
    "log4j": (f"{AT} ERROR Orders:41 - 7001 7 - no stock", JOINED),
    "logback": (f"{AT}.123 [pool 1] ERROR c.e.Orders - {LONG_ID} 7 - no stock", JOINED),
    "logback with quotes": (f'"{AT} ERROR Orders:? - 7001 7 - no stock"', JOINED),
    "zeros": (f"{AT} ERROR Orders:41 - 0 0 - no stock", ALONE),
    "empty IDs": (f"{AT} ERROR Orders:41 -   - no stock", ALONE),
    "no IDs": (f"{AT} WARN  Orders:41 - item 7 - no stock", ("warning", "item 7 - no stock", None, None)),
    "slog": ('time=2027-01-15T08:00:00Z level=ERROR msg="no stock" status=503 dd.trace_id=7001 dd.span_id=7', JOINED),
    "logrus text": (r'time="2027-01-15T08:00:00Z" level=error msg="\"a\""', ("error", '"a"', None, None)),
    "Go's log": (GO, ("info", GO, 7001, 7)),
    "a level of water": ("level=3 in tank 2", ("info", "level=3 in tank 2", None, None)),
    "prose": ("an ERROR - 7001 7 - level=error", ("info", "an ERROR - 7001 7 - level=error", None, None)),
}


def write(line):
    return line if isinstance(line, str) else json.dumps(line)


def from_file(line):
    columns = LogColumns()
    log_records.append(columns, read_line(write(line).encode()), service="file", now_ns=1)
    return columns


def from_otlp(line, attributes=()):
    request = ExportLogsServiceRequest()
    record = request.resource_logs.add().scope_logs.add().log_records.add()
    record.body.string_value = write(line)
    for key, value in dict(attributes).items():
        record.attributes.add(key=key).value.string_value = value
    return decode_logs(request, 1)[0]


@pytest.mark.parametrize("read", [from_file, from_otlp])
@pytest.mark.parametrize("name", LINES)
def test_a_line(read, name):
    line, expected = LINES[name]
    columns = read(line)
    assert (*columns.level, *columns.message, *columns.trace_lo, *columns.span_id) == expected


@pytest.mark.slow
def test_lines_that_a_shipper_posts(backend):
    run = uuid.uuid4().hex
    records = [{"service": run + name, "status": "info", "message": write(line)} for name, (line, _) in LINES.items()]
    backend.api("POST", "/api/v2/logs", records)
    backend.store.flush()
    rows = backend.store.rows("SELECT service, level, message, trace_lo, span_id FROM logs")
    assert {row[0]: row[1:] for row in rows} == {run + name: expected for name, (_, expected) in LINES.items()}


@pytest.mark.parametrize("attributes", [DOTTED, {"otelTraceID": LONG_ID, "spanId": f"{7:016x}"}])
def test_ids_among_the_attributes_of_otlp(attributes):
    columns = from_otlp("no stock", attributes)
    assert (columns.trace_lo, columns.span_id) == ([7001], [7])


def test_the_high_half_of_an_id_is_kept():
    assert from_file({"trace_id": LONG_ID, **DOTTED}).trace_hi == from_file(LINES["logback"][0]).trace_hi == [5]


@pytest.mark.parametrize(
    "record",
    [
        {"instant": {"epochSecond": 1_800_000_000, "nanoOfSecond": 0}},
        {"timeMillis": 1_800_000_000_000},
        {"ts": 1_800_000_000.0},
        {"eventTime": "2027-01-15T09:00:00.000000001+0100"},
        {"syslog": {"timestamp": "2027-01-15T08:00:00Z"}},
        {"@timestamp": "2027-01-15T08:00:00Z", "timestamp": 1_700_000_000},
        {"date": "tomorrow", "time": 1_800_000_000_000},
        f"{datetime.fromtimestamp(1_800_000_000):%F %T} INFO  Orders:41 - local time",  # noqa: DTZ006 - as Java writes it
    ],
)
def test_the_time(record):
    assert from_file(record).at_ns == [1_800_000_000 * 10**9]


@pytest.mark.parametrize(
    "record", [{"syslog": {"appname": "a"}}, {"contextMap": {"dd.service": "a"}}, {"service": "a", "dd.service": "b"}]
)
def test_the_service(record):
    assert from_file(record).service == ["a"]


def test_an_exception_of_log4j_has_the_standard_attributes():
    thrown = {"name": "java.io.IOException", "message": "closed", "extendedStackTrace": "at A.b(A.java:1)"}
    attributes = json.loads(from_file({"thrown": thrown}).attributes[0])
    assert [attributes[f"error.{key}"] for key in ("kind", "message", "stack")] == list(thrown.values())
    assert attributes["thrown"] == thrown
