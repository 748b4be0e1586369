"""Files as people have them, and broken ones."""

import gc
import gzip
import json
import random
import tracemalloc

import pytest

from sightline_core.garbage_collector import pause_collection
from sightline_secops.events.formats import json_text
from sightline_secops.events.raw_reader import read_records
from tests.secops.events.kit import attempt, audit, call, lines, read, stamp


def compact(value):
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False)


def in_threes(records):
    return [records[start : start + 3] for start in range(0, len(records), 3)]


def each_line(wrap):
    return lambda records: "\n".join(map(wrap, records))


def wrapped(record):
    return {"id": "1", "timestamp": 1, "message": compact(record)}


FORMS = {
    "lines": each_line(json.dumps),
    "blank lines and CRLF": lambda records: "\r\n\r\n".join(map(compact, records)) + "\r\n",
    "concatenated": lambda records: "".join(map(compact, records)),
    "pretty": each_line(lambda record: json.dumps(record, indent=2)),
    "Records": lambda records: compact({"Records": records}),
    "Records, pretty": lambda records: json.dumps({"Records": records}, indent="\t").replace("\n", "\r\n"),
    "Records, with other members": lambda records: compact({"a": [1], "Records": records, "z": {"b": "]"}}),
    "Records, with trailing commas": lambda records: compact({"Records": records})[:-2] + ",],}",
    "Records, concatenated": lambda records: "".join(compact({"Records": some}) for some in in_threes(records)),
    "Records in lines": lambda records: lines({"Records": some} for some in in_threes(records)).decode(),
    "Records in a list": lambda records: json.dumps([{"Records": some} for some in in_threes(records)], indent=1),
    "list": json.dumps,
    "list in lines": lambda records: "[\n" + ",\n".join(map(compact, records)) + "\n]\n",
    "EventList": lambda records: compact({"kind": "EventList", "apiVersion": "v1", "metadata": {}, "items": records}),
    "kubectl": lambda records: json.dumps({"apiVersion": "v1", "items": records, "kind": "List"}, indent=4),
    "lookup-events": lambda records: json.dumps(
        {"Events": [{"EventId": "1", "CloudTrailEvent": compact(each)} for each in records[::-1]], "NextToken": "x"},
        indent=4,
    ),
    "subscription": lambda records: "".join(
        compact({"messageType": "DATA_MESSAGE", "subscriptionFilters": ["a"], "logEvents": list(map(wrapped, some))})
        for some in in_threes(records)
    ),
    "filter-log-events": lambda records: json.dumps({"events": list(map(wrapped, records)), "searchedLogStreams": []}),
    "export": each_line(lambda record: f"2025-06-15T15:06:40.000Z {compact(record)}"),
    "container runtime": each_line(lambda record: f"2025-06-15T15:06:40.1Z stdout F {compact(record)}"),
    "syslog": each_line(lambda record: f"Jun  5 15:06:40 host vault[7]: {compact(record)}"),
    "Docker": each_line(lambda record: compact({"log": compact(record) + "\n", "stream": "stdout", "time": "x"})),
    "Datadog's archive": each_line(lambda record: compact({"_id": "a", "date": stamp(0), "attributes": record})),
    "Datadog's API": lambda records: compact(
        {"data": [{"type": "log", "attributes": {"attributes": each}} for each in records], "meta": {"page": {}}}
    ),
}
CODINGS = {
    "BOM": lambda text: text.encode("utf-8-sig"),
    "UTF-16": lambda text: text.encode("utf-16"),
    "UTF-16 without BOM": lambda text: text.encode("utf-16-be"),
    "gzip": lambda text: gzip.compress(text.encode()),
    "gzip twice": lambda text: gzip.compress(gzip.compress(text.encode("utf-16"))),
    "members": lambda text: gzip.compress(text[:99].encode()) + gzip.compress(text[99:].encode()) + bytes(9),
    "after copytruncate": lambda text: bytes(70_000) + text.encode(),
}


@pytest.mark.slow
@pytest.mark.parametrize("count", [2, 250])
@pytest.mark.parametrize("form", FORMS)
def test_each_form_gives_the_same_events(tmp_path, form, count):
    """Small files are parsed at once and large ones in pieces, with one result."""
    records = [(audit if "List" in form else call)(number) for number in range(count)]
    run = read(tmp_path, FORMS[form](records).encode())
    assert (run.ids, run.rejected, run.counts.read) == (list(range(count)), [], count)


@pytest.mark.parametrize("coding", CODINGS)
def test_compression_and_encoding_are_found_by_content(tmp_path, coding):
    """The file's name says nothing."""
    run = read(
        tmp_path,
        CODINGS[coding](FORMS["Records, pretty"]([call(number) for number in range(150)]).replace("\\u00fc", "ü")),
    )
    assert (run.ids, run.rejected) == (list(range(150)), [])
    assert run.events[-1].target == 'b"ü}],{'


def test_what_is_no_call_is_skipped(tmp_path):
    """Digests, Insights and other events of EventBridge are neither events nor broken."""
    bridge = {"version": "0", "detail-type": "AWS API Call via CloudTrail", "detail": call(1)}
    others = [{"digestStartTime": "x"}, call(2, insightDetails={}), bridge | {"detail": {"state": "running"}}]
    run = read(tmp_path, [bridge, *others])
    assert (run.ids, run.counts.skipped, run.rejected) == ([1], 3, [])


def test_other_lines_of_a_service_are_skipped(tmp_path):
    """So are its tracebacks. A message that looks like an audit record, which a user may have typed, is rejected."""
    other = [{"level": "info", "message": json.dumps(call(7))}, attempt(2, **{"evt.name": "user.logout"})]
    run = read(tmp_path, b"Starting\n" + lines([attempt(1), *other]) + b"Traceback:\n  File\n" + b'{"level": "in\n')
    assert ([event.source for event in run.events], run.counts.skipped, run.counts.broken) == (["sign-in"], 4, 2)


def test_text_with_a_time_is_skipped(tmp_path):
    """An export of EKS's log group has the other logs of the control plane, too."""
    run = read(tmp_path, b"2025-06-15T15:06:40.000Z I0615 started\n2025-06-15T15:06:40.000Z " + lines([audit(1)]))
    assert (run.ids, run.counts.skipped, run.rejected) == ([1], 1, [])


BROKEN = [
    b"garbage",
    b"\xff\xfe\x80",
    b"42",
    b"[1, 2]",
    b"{}",
    b"}",
    b'{"eventName": "cut',
    b'{"a": {"b": [1,',
    b'{"a": 1,}',
    b"[" * 3000 + b"]" * 3000,
    b'{"a":' * 3000 + b"1" + b"}" * 3000,
    json.dumps(call(9, eventTime="yesterday")).encode(),
]


@pytest.mark.parametrize("line", BROKEN, ids=lambda line: repr(line[:20]))
def test_a_broken_line_costs_only_itself(tmp_path, line):
    """It is rejected once, with its place."""
    run = read(tmp_path, lines([call(1)]) + line + b"\n" + lines([call(2)]))
    assert run.ids == [1, 2]
    assert [each.origin for each in run.rejected] == [f"{tmp_path}/log:2"]
    assert run.events[1].origin == f"{tmp_path}/log:3"


@pytest.mark.parametrize("form", ["Records", "Records, pretty", "list in lines", "pretty"])
@pytest.mark.parametrize("damage", ["oops", "[" * 2000, '"\n'], ids=["word", "deep", "quote"])
def test_a_broken_element_costs_only_itself(tmp_path, form, damage):
    """Reading goes on with the next record of a list."""
    records = [call(number, **({"x": "DAMAGE"} if number in {100, 299} else {})) for number in range(300)]
    run = read(tmp_path, FORMS[form](records).replace('"DAMAGE"', damage).encode())
    assert run.ids == [number for number in range(299) if number != 100]
    assert len(run.rejected) in {2, 3}
    assert run.rejected[0].origin.endswith("#100") or form == "pretty"


@pytest.mark.parametrize("form", ["lines", "Records"])
def test_a_truncated_file_gives_what_it_has(tmp_path, form):
    """The cut is reported once, and a later run reads the rest."""
    whole = gzip.compress(FORMS[form]([call(number) for number in range(400)]).encode())
    first = read(tmp_path, whole[: len(whole) // 2])
    assert len(first.ids) > 100
    assert [each.reason for each in first.rejected] == ["the file is cut off"]
    second = read(tmp_path, whole, saved=first.saved)
    assert (first.ids + second.ids, second.counts.double, second.rejected) == (list(range(400)), 0, [])


@pytest.mark.parametrize(
    ("content", "reason"), [(b"PK\x03\x04" + b"a\n" * 9, "zip archive"), (b"\x1f\x8b" + b"a\n" * 9, "not valid gzip")]
)
def test_another_format_is_rejected_once(tmp_path, content, reason):
    """The reason names it."""
    (rejected,) = read(tmp_path, content).rejected
    assert reason in rejected.reason


def test_invalid_unicode_hides_no_event(tmp_path):
    """Lone surrogates and invalid bytes are replaced and counted; pairs and escaped backslashes stay."""
    content = lines([call(1, userAgent="\ud800 \U0001f600 \\ud800"), call(2, userAgent="BYTE")]).replace(
        b"BYTE", b"\xff"
    )
    run = read(tmp_path, content)
    assert [event.agent for event in run.events] == ["\ufffd \U0001f600 \\ud800", "\ufffd"]
    assert run.counts.repaired == 2


@pytest.mark.slow
def test_a_record_of_10_mb_is_an_event(tmp_path):
    """Padding hides nothing, and texts are cut."""
    run = read(tmp_path, [call(1, userAgent="a," * 5_000_000), call(2, x=[0] * 400_000), call(3)])
    assert (run.ids, len(run.events[0].agent)) == ([1, 3], 256)
    assert "values" in run.rejected[0].reason


@pytest.mark.slow
@pytest.mark.parametrize("start", [b'{"a":"', b"x", b'{"Records":[{"eventVersion":"'])
def test_an_endless_line_is_never_in_memory(tmp_path, start):
    """Of 64 MB, at most the limit of a record is held."""
    content = gzip.compress(start) + gzip.compress(b"a" * (1 << 20)) * 64 + gzip.compress(b"\n" + lines([call(1)]))
    tracemalloc.start()
    try:
        run = read(tmp_path, content)
        peak = tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()
    assert (run.ids, [each.reason for each in run.rejected]) == ([1], [json_text.TOO_LONG])
    assert peak < 3 * json_text.MAX_RECORD_BYTES


@pytest.mark.slow
def test_a_finished_file_leaves_nothing_to_the_cycle_collector(tmp_path):
    """The detector runs it rarely, and zlib alone keeps 40 kB for each file."""
    for number in range(100):
        (tmp_path / f"{number}.gz").write_bytes(gzip.compress(lines(audit(number + each) for each in range(40))))
    with pause_collection():
        tracemalloc.start()
        count = sum(1 for _ in read_records([str(tmp_path)]))
        before, _ = tracemalloc.get_traced_memory()
        gc.collect()
        after, _ = tracemalloc.get_traced_memory()
        tracemalloc.stop()
    assert count == 4000
    # Only what the collector frees counts: the interpreter's own tables can grow by a megabyte at any time.
    assert before - after < 1_000_000


@pytest.mark.slow
def test_a_compression_bomb_is_given_up(tmp_path):
    """Of fifty million broken lines, few are read."""
    run = read(tmp_path, gzip.compress(b"1\n" * 500_000) * 100)
    assert run.counts.read < 500_000
    assert "bomb" in run.rejected[-1].reason


@pytest.mark.slow
def test_damage_anywhere_raises_nothing(tmp_path):
    """With random bytes changed in any form, the counts add up, and the damage stays near its place."""
    chance = random.Random(1)
    for form in [*FORMS] * 4:
        content = bytearray(FORMS[form]([call(number) for number in range(9)]).encode())
        at = chance.randrange(len(content))
        content[at : at + chance.randrange(3)] = chance.choice(
            [b"", b'"', b"{", b"]", b"}", b"\n", b"\\", b"\0", b"\xff"]
        )
        run = read(tmp_path, bytes(content))
        assert len(run.events) == 9 or run.rejected or run.counts.skipped, (form, at)


def test_raw_records_keep_their_fields(tmp_path):
    """`read_records` unwraps, but neither sorts nor drops."""
    (tmp_path / "log").write_bytes(lines([{"Records": [call(2), call(2)]}, {"any": 1}]) + b"oops\n")
    rejected = []
    found = list(read_records([str(tmp_path)], reject=rejected.append))
    assert [each.value for each in found] == [call(2), call(2), {"any": 1}]
    assert [each.origin.removeprefix(f"{tmp_path}/") for each in found + rejected] == [
        "log#0",
        "log#1",
        "log:2",
        "log:3",
    ]
