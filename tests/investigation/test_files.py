"""Files become the rows that they describe, and whatever is skipped is named.

The files of `exported/` were written by the collector's file exporter v0.165.0, from the same three messages.
"""

import gzip
import json
import os
from pathlib import Path

import duckdb
import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.errors import SightlineError
from sightline_investigation.sources.files import json_splitter, loader, otlp, rows
from tests.investigation.otlp_json import START_NS, attributes, message, span

EXPORTED = Path(__file__).parent / "exported"
TRACE = (0xFEDCBA9876543210, 0xF123456789ABCDEF)


@pytest.fixture
def db():
    with duckdb.connect() as connection:
        yield connection


def write(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    return folder


def convert(content):
    ((_, row),) = rows.convert(*otlp.decode(content))
    return row


def indent(content, between=b"\n", width=2):
    return between.join(json.dumps(json.loads(line), indent=width).encode() for line in content.splitlines())


def put_in_array(content, width=None):
    return json.dumps([json.loads(line) for line in content.splitlines()], indent=width).encode()


@pytest.mark.parametrize(
    ("name", "change"),
    [
        ("plain.jsonl", bytes),
        ("zstd-frames", bytes),
        ("native.zst", bytes),
        ("plain.jsonl", gzip.compress),
        ("plain.jsonl", indent),
        pytest.param(
            "plain.jsonl", lambda content: gzip.compress(indent(content, b"", 0).replace(b"\n", b"\r\n")), id="flat"
        ),
        pytest.param("plain.jsonl", lambda content: content.replace(b"\n", b""), id="joined"),
        ("plain.jsonl", put_in_array),
        pytest.param("plain.jsonl", lambda content: put_in_array(content, "\t"), id="tabs"),
        ("plain.jsonl", lambda content: b"\xef\xbb\xbf" + content.replace(b"\n", b"\r\n\r\n").strip()),
    ],
)
def test_each_form_of_the_exporter_gives_the_same_rows(db, tmp_path, name, change):
    assert loader.load(db, write(tmp_path, {"data": change((EXPORTED / name).read_bytes())})) == ()
    ((*found, tags, _),) = db.table("input_spans").fetchall()
    assert found[:7] == [*TRACE, 2, 0xFF00000000000001, "Stock API", "GET /stock", "server"]
    assert found[7:] == [START_NS, 5_000_000, True, True, 503, "prod", "1.2"]
    wanted = {"k8s.pod.name": "stock-0", "cached": False, "error.type": "Timeout", "error.message": "no räck"}
    assert wanted.items() <= json.loads(tags).items()
    (log,) = db.table("input_logs").fetchall()
    assert log[:8] == (START_NS, "Stock API", "warning", "slow shelf", *TRACE, 2, "prod")
    assert db.sql("SELECT instance, metric, value FROM input_usage").fetchall() == [
        ("stock-0", "process.memory.usage", 4096),
        ("stock-0", "process.cpu.utilization", 0.75),
    ]


def test_rotated_and_grouped_files_are_read_once_and_the_baseline_apart(db, tmp_path, monkeypatch):
    monkeypatch.setattr(loader, "_BATCH_BYTES", 1)
    names = ("a/b/data.json", "a/b/data-2026-05-04T03-02-01.000.json", "data", "good/data")
    write(tmp_path, {name: message(span(number)) for number, name in enumerate(names, 1)})
    (tmp_path / "a/loop").symlink_to(tmp_path)
    assert loader.load(db, tmp_path, tmp_path / "good") == ()
    found = db.sql("SELECT span_id, reference FROM input_spans ORDER BY 1").fetchall()
    assert found == [(1, False), (2, False), (3, False), (4, True)]


def test_what_is_skipped_is_counted_and_named(db, tmp_path):
    content = message(span(1), span(1), span(2, parentSpanId="AAAAAAAAAAE=")) + b"note\n" + message(span(3)) + b'{"res'
    write(tmp_path, {"a": content, "b": (EXPORTED / "zstd-frames").read_bytes()[:-5]})
    os.mkfifo(tmp_path / "pipe")
    assert [gap.reason for gap in loader.load(db, tmp_path)] == [
        "skipped 1 record: a:1 (invalid ID or time)",
        "skipped 2 lines, such as a:2 (not JSON)",
        "skipped 1 file end: b:3 (cut off)",
        "skipped 1 file: pipe (not a regular file)",
        "skipped 1 repeated span",
    ]
    assert db.sql("SELECT span_id FROM input_spans ORDER BY 1").fetchall() == [(1,), (2,), (3,)]


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        (b"\x00\x00\x00\x02\x0a\x00", "set `format: json`"),
        (b"", "no spans, logs or usage metrics found"),
        (b'{"data": []}', "no scopeSpans"),
        (message(span()).decode().encode("utf-16"), "UTF-16"),
        (gzip.compress(b" " * 2**21, mtime=0), "more than 1 MiB"),
    ],
    ids=["proto", "empty", "other JSON", "UTF-16", "too large"],
)
def test_a_baseline_that_cannot_be_read_is_an_error(db, tmp_path, monkeypatch, content, expected):
    monkeypatch.setattr(json_splitter, "MAX_BYTES", 2**20)
    with pytest.raises(SightlineError) as raised:
        loader.load(db, EXPORTED / "plain.jsonl", write(tmp_path, {"data": content}))
    assert expected in raised.value.frame()


def test_the_limit_is_for_a_message_and_braces_in_strings_end_none(db, tmp_path, monkeypatch):
    monkeypatch.setattr(json_splitter, "MAX_BYTES", 2000)
    monkeypatch.setattr(json_splitter, "_READ_BYTES", 7)
    name = '}\\" {"resourceSpans": [\n\\'
    content = put_in_array(b"".join(message(span(number, name=name)) for number in range(1, 30)))
    assert loader.load(db, write(tmp_path, {"data": content})) == ()
    assert db.sql("SELECT resource FROM input_spans").fetchall() == [(name,)] * 29


def test_a_mistake_in_an_indented_file_has_its_line_and_loses_only_its_message(db, tmp_path):
    first, second, third, fourth = (indent(message(span(number))) + b"\n" for number in range(1, 5))
    wrong = second.replace(b'"spanId":', b'"spanId"')
    line = (first + wrong).partition(b'"spanId" ')[0].count(b"\n") + 1
    files = {"a": first + wrong + third, "b": first[:100] + b"\n" + fourth, "c": put_in_array(message(span(5)))[:-1]}
    assert [gap.reason for gap in loader.load(db, write(tmp_path, files))] == [
        f"skipped 2 messages: a:{line} (not JSON), b:1 (cut off)",
        "skipped 1 file end: c:2 (cut off)",
    ]
    assert db.sql("SELECT span_id FROM input_spans ORDER BY 1").fetchall() == [(1,), (3,), (4,), (5,)]


def test_a_compressed_file_is_read_up_to_where_it_is_cut_off(db, tmp_path):
    content = gzip.compress(message(span(1)) + message(span(2)), compresslevel=0)[:-30]
    (gap,) = loader.load(db, write(tmp_path, {"a": content}))
    assert gap.reason == "skipped 1 file end: a:2 (cut off)"


def test_enums_can_be_names():
    named = convert(message(span(kind="SPAN_KIND_CLIENT", status={"code": "STATUS_CODE_ERROR", "message": "refused"})))
    assert named == convert(message(span(kind=3, status={"code": 2, "message": "refused"})))
    assert (named[6], named[9], json.loads(named[-1])["error.message"]) == ("client", True, "refused")


@pytest.mark.parametrize(
    ("record", "level", "text"),
    [
        ({}, "", ""),
        ({"severityNumber": "SEVERITY_NUMBER_FATAL2", "severityText": "x"}, "critical", ""),
        ({"severityText": "WARN", "body": {"kvlistValue": {"values": attributes({"a": 0})}}}, "warning", '{"a":0}'),
        ({"body": {"stringValue": "caf?"}}, "", "caf\ufffd"),
    ],
)
def test_level_and_text_of_a_log_without_a_time(record, level, text):
    assert convert(message(record, signal="Logs").replace(b"?", b"\xe9"))[:5] == (0, "shop", level, text, None)


@pytest.mark.parametrize(
    ("resource", "service"),
    [
        ({"service.name": "Cart", "k8s.deployment.name": "other"}, "Cart"),
        ({"service.name": "unknown_service:java", "k8s.deployment.name": "cart"}, "cart"),
        ({"k8s.pod.name": "cart-store-7c9d5b6f48-x2x9z"}, "cart-store"),
        ({"k8s.pod.name": "cart-store-0"}, "cart-store"),
        ({"k8s.pod.name": "cart-store"}, "cart-store"),
        ({}, "unknown_service"),
    ],
)
def test_without_a_name_the_workload_is_the_service(resource, service):
    assert convert(message(span(), resource=resource))[4] == service


@pytest.mark.costly
@pytest.mark.slow
@given(st.sampled_from(sorted(EXPORTED.iterdir())), st.integers(0, 3000), st.integers(0, 20), st.binary(max_size=6))
def test_a_damaged_file_does_not_lose_the_others(tmp_path_factory, path, position, removed, added):
    content = bytearray(path.read_bytes())
    position %= len(content)
    content[position : position + removed] = added
    with duckdb.connect() as db:
        loader.load(db, write(tmp_path_factory.mktemp("files"), {"a": content, "b": message(span(7))}))
        assert db.sql("SELECT span_id FROM input_spans WHERE service = 'shop'").fetchall() == [(7,)]
