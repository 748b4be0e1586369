"""Requests with too many items are refused before they are decoded, and large batches pass."""

import gzip
import random
import time
import tracemalloc

import grpc
import msgspec
import pytest
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest

from sightline_local.intake import item_limits, otlp_item_count
from sightline_local.intake.bodies import IntakeError, decompress
from sightline_local.intake.ddtrace import decode_v04
from sightline_local.intake.otlp_common import JSON, PROTOBUF, parse
from tests.local.test_intake_otlp_grpc import call

pack, dumps = msgspec.msgpack.encode, msgspec.json.encode
RECORDS, OBJECTS, VALUES = 200_001, 1_000_001, 3_000_001
SPAN = {"trace_id": 1, "span_id": 1, "start": 1, "duration": 1}
V05_SPAN = [0, 0, 0, 1, 1, 0, 1, 1, 0, {0: 0}, {}, 0]
LONG = "x" * 100_000


def nest(numbers, content=b""):
    """Return protobuf with the content in nested fields, the outermost first."""
    for number in reversed(numbers):
        size, length = len(content), b""
        while size > 127:
            size, length = size >> 7, length + bytes([size & 127 | 128])
        content = bytes([number << 3 | 2]) + length + bytes([size]) + content
    return content


RESOURCE = nest([1, 1, 1], LONG.encode())
REQUESTS = [
    ("otlp /v1/traces", "records", lambda: nest([1, 2], nest([2]) * RECORDS)),
    ("otlp /v1/traces", "records", lambda: nest([1]) * RECORDS),
    ("otlp /v1/traces", "records", lambda: nest([1, 2, 2], nest([11]) * 1000) * 201),
    ("otlp /v1/traces", "objects", lambda: nest([1, 2, 2], nest([9]) * 1000) * 1001),
    ("otlp /v1/traces", "bytes", lambda: nest([1], RESOURCE + nest([2], nest([2]) * 1000))),
    ("otlp /v1/logs", "records", lambda: nest([1, 2], nest([2]) * RECORDS)),
    ("otlp /v1/logs", "objects", lambda: nest([1, 2, 2, 5, 5], nest([1]) * OBJECTS)),
    ("otlp /v1/logs", "bytes", lambda: nest([1], RESOURCE + nest([2], nest([2]) * 1000))),
    ("otlp /v1/metrics", "records", lambda: nest([1, 2, 2, 5], nest([1]) * RECORDS)),
    ("otlp /v1/metrics", "values", lambda: nest([1, 2, 2, 10, 1, 8, 2], bytes(VALUES))),
    ("otlp /v1/metrics", "values", lambda: nest([1, 2, 2, 10, 1, 8, 2], bytes(1000)) * 3001),
    ("otlp /v1/metrics", "bytes", lambda: nest([1], RESOURCE + nest([2, 2, 5], nest([1]) * 1000))),
    ("otlp /v1/traces", "records", lambda: dumps({"resourceSpans": [{"scopeSpans": [{"spans": [{}] * RECORDS}]}]})),
    ("otlp /v1/logs", "objects", lambda: dumps({"resourceLogs": [{"resource": {"attributes": [{}] * OBJECTS}}]})),
    ("otlp /v1/logs", "objects", lambda: dumps({"resourceLogs": [{"resource": {"attributes": [""] * OBJECTS}}]})),
    ("agent /v0.4/traces", "records", lambda: pack([[SPAN] * RECORDS])),
    ("agent /v0.4/traces", "objects", lambda: pack([[SPAN | {"span_events": [{}] * OBJECTS}]])),
    (
        "agent /v0.4/traces",
        "objects",
        lambda: pack([[SPAN | {"meta_struct": dict.fromkeys("abcde", pack([{}] * RECORDS))}]]),
    ),
    ("agent /v0.5/traces", "records", lambda: pack([[""], [[V05_SPAN] * RECORDS]])),
    ("agent /v0.5/traces", "values", lambda: pack([[""] * VALUES, []])),
    ("agent /v0.5/traces", "bytes", lambda: pack([[LONG], [[V05_SPAN] * 200]])),
    ("agent /v1.0/traces", "records", lambda: pack({11: [{4: [{}] * RECORDS}]})),
    ("agent /v1.0/traces", "values", lambda: pack({11: [{}] * VALUES})),
    ("agent /v1.0/traces", "bytes", lambda: pack({2: LONG, 11: [{6: b"1", 4: [{3: 1, 4: 1, 6: 1}] * 1000}]})),
    ("agent /v0.6/stats", "records", lambda: pack({"Stats": [{"Start": 1, "Stats": [{}] * RECORDS}]})),
    ("agent /v0.6/stats", "values", lambda: pack({"Stats": [{"Start": 1, "Stats": [{}] * VALUES}]})),
    ("agent /v0.6/stats", "objects", lambda: pack({"Stats": [{"Start": 1, "Stats": [{"OkSummary": bytes(2**23)}]}]})),
    ("api /api/v2/logs", "records", lambda: dumps([{}] * RECORDS)),
    ("api /api/v2/logs", "objects", lambda: dumps({"message": dumps({"a": [{}] * OBJECTS}).decode()})),
    ("api /api/v1/series", "records", lambda: dumps({"series": [{"metric": "a", "points": [[1, 1]] * RECORDS}]})),
    ("api /api/v2/series", "objects", lambda: dumps({"series": [{"resources": [{}] * OBJECTS}]})),
    ("api /api/v1/distribution_points", "values", lambda: dumps({"series": [{"points": [[1, [1] * VALUES]]}]})),
    ("api /api/v1/events", "values", lambda: dumps({"title": "a", "tags": [""] * VALUES})),
    ("api /api/v1/check_run", "objects", lambda: dumps([{}] * OBJECTS)),
]


@pytest.mark.slow
@pytest.mark.parametrize(("route", "limit", "build"), REQUESTS, ids=range(len(REQUESTS)))
def test_each_intake_names_the_limit(backend, route, limit, build):
    (app, path), body = route.split(), build()
    response = backend.send(app, "POST", path, body, content_type=PROTOBUF if body[:1] == b"\n" else JSON)
    assert response.status == 413
    assert f" {limit}".encode() in response.data


@pytest.mark.slow
def test_grpc_has_the_same_limits(backend):
    assert call(backend, nest([1, 2], nest([2]) * RECORDS)) is grpc.StatusCode.INVALID_ARGUMENT


def build_spans(count):
    """Return a request whose spans have 20 attributes and an event."""
    request, now = ExportTraceServiceRequest(), time.time_ns()
    spans = request.resource_spans.add().scope_spans.add().spans
    attributes = [{"key": f"key.{number}", "value": {"string_value": "text"}} for number in range(20)]
    span = spans.add(trace_id=b"1" * 16, span_id=b"1" * 8, start_time_unix_nano=now, attributes=attributes, events=[{}])
    spans.extend([span] * (count - 1))
    return request.SerializeToString()


@pytest.mark.costly
@pytest.mark.slow
def test_large_batches_are_stored(backend):
    span = SPAN | {"start": time.time_ns(), "meta": {f"key.{number}": "text" for number in range(20)}}
    assert backend.send("otlp", "POST", "/v1/traces", build_spans(20_000), content_type=PROTOBUF).status == 200
    assert backend.send("agent", "POST", "/v0.4/traces", pack([[span] * 20_000])).status == 200
    assert backend.send("api", "POST", "/api/v2/logs", dumps([{"message": '"[{,' * 1000}] * 1000)).status == 202
    assert (backend.count("spans"), backend.count("logs")) == (40_000, 1000)


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize(
    ("encode", "decode"), [(pack, decode_v04), (dumps, lambda body: parse(ExportTraceServiceRequest, body, JSON))]
)
def test_a_refusal_takes_less_memory_than_the_body(encode, decode):
    body = encode([[]] * VALUES)
    tracemalloc.start()
    try:
        with pytest.raises(IntakeError, match="more than"):
            decode(body)
        assert tracemalloc.get_traced_memory()[1] < len(body)
    finally:
        tracemalloc.stop()


def assert_counts(check, body, **counts):
    """Assert that the body passes with these limits, and with none that is lower."""
    for lowered, exact in counts.items():
        with pytest.MonkeyPatch.context() as patch:
            for name, count in counts.items():
                patch.setattr(item_limits, name, count)
            check(body)
            patch.setattr(item_limits, lowered, exact - 1)
            with pytest.raises(IntakeError, match="more than"):
                check(body)


@pytest.mark.parametrize("chunk", [10, 100, 1000, 100_000])
def test_protobuf_is_counted_exactly_wherever_it_is_cut(monkeypatch, chunk):
    monkeypatch.setattr(otlp_item_count, "_CHUNK", chunk)
    body = build_spans(10)
    assert_counts(lambda body: parse(ExportTraceServiceRequest, body, PROTOBUF), body, MAX_RECORDS=22, MAX_OBJECTS=222)


def test_invalid_protobuf_is_a_bad_request(monkeypatch):
    monkeypatch.setattr(otlp_item_count, "_CHUNK", 100)
    monkeypatch.setattr(item_limits, "MAX_RECORDS", 100)
    for body in (build_spans(3)[:-1], b"\xff" * 300, b"\x0f" * 300, nest([1, 1, 1, 2, *[5, 1] * 1000])):
        with pytest.raises(IntakeError, match="invalid Export"):
            parse(ExportTraceServiceRequest, body, PROTOBUF)


def test_json_and_msgpack_are_counted_exactly_whatever_their_scalars_hold(monkeypatch):
    monkeypatch.setattr(item_limits, "_JSON_CHUNK", 61)
    rng = random.Random(1)
    scalars = [None, True, 0.1, *(sign * 0x91 << bits for sign in (1, -1) for bits in (0, 4, 16, 40))]
    scalars += ["".join(rng.choices('{[,"\\ّ', k=size)) for size in (*range(33), 300)]
    binary = [b"\x91" * 300, *(msgspec.msgpack.Ext(-111, b"\x91" * size) for size in (1, 2, 3, 4, 8, 16, 300))]
    for check, encode, more in ((item_limits.check_json, dumps, []), (item_limits.check_msgpack, pack, binary)):
        for size in range(1, 20):
            body = encode([{"a": rng.choices(scalars + more, k=size)} for _ in range(size)])
            keys = size if encode is dumps else 0
            assert_counts(check, body, MAX_OBJECTS=1 + 2 * size, MAX_VALUES=size * (2 + size) + keys)


def test_the_frames_of_a_compressed_body_are_limited():
    assert decompress(gzip.compress(b"a") * 1000, "gzip") == b"a" * 1000
    with pytest.raises(IntakeError, match="1,000 frames"):
        decompress(gzip.compress(b"a") * 1001, "gzip")
