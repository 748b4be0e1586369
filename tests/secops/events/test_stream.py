"""Order, copies, wrong clocks, and going on from a snapshot."""

import gzip
import io
import json
import os
import random
import sys

import pytest

from sightline_core.errors import SightlineError
from sightline_secops.events.inputs import discovery, merged_reader
from sightline_secops.events.stream import EventStream
from tests.secops.events.kit import NOW, START, Run, attempt, audit, call, delivery, entry, lines, read
from tests.secops.events.test_actors import assume, session

DAY = 86400
pytestmark = pytest.mark.usefixtures("small_buffer")


@pytest.fixture(autouse=True)
def _small_chunks(monkeypatch):
    monkeypatch.setattr("sightline_secops.events.formats.json_splitter._AHEAD", 8192)
    monkeypatch.setattr("sightline_secops.events.inputs.file_reader.CHUNK", 8192)


def deliver(folder, second, records, **where):
    path = folder / delivery(second, **where)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(gzip.compress(json.dumps({"Records": records}).encode(), 1))


def test_files_are_merged_by_time_whatever_their_names(tmp_path):
    """Each is far longer than the reorder buffer."""
    (tmp_path / "a").write_bytes(lines(map(audit, range(500, 1000, 2))))
    (tmp_path / "b").write_bytes(lines(map(entry, range(1, 1000, 2))))
    (tmp_path / "c").write_bytes(gzip.compress(lines(map(audit, range(0, 500, 2)))))
    run = Run(tmp_path)
    assert (run.ids, run.counts.late) == (list(range(1000)), 0)


def test_more_files_than_can_be_open_lose_nothing(tmp_path, monkeypatch):
    """The others wait, and the buffer grows until they are read."""
    monkeypatch.setattr(merged_reader, "_MAX_OPEN_FILES", 2)
    for first in range(4):
        (tmp_path / str(first)).write_bytes(lines(map(entry, range(first, 600, 4))))
    run = Run(tmp_path)
    assert (run.ids, run.counts.late) == (list(range(600)), 0)


def test_late_events_are_delivered_and_copies_are_not(tmp_path):
    """Both are counted."""
    run = read(tmp_path, [*map(call, range(1, 400)), call(0), call(7)])
    assert sorted(run.ids) == list(range(400))
    assert (run.counts.late, run.counts.double) == (1, 1)


def test_a_chosen_id_or_an_equal_attempt_is_no_copy(tmp_path):
    """A client of Kubernetes can repeat an audit ID, and a password can be tried twice in a second."""
    run = read(tmp_path, [audit(1), audit(2, auditID="1"), attempt(2.5), attempt(2.5), attempt(4), attempt(4)])
    assert (len(run.events), run.counts.double) == (5, 1)


def test_the_records_of_a_request_are_one_event(tmp_path):
    """The response counts; a request without one is not lost."""
    stages = [audit(4, stage) for stage in ("RequestReceived", "ResponseStarted", "ResponseComplete")]
    records = [entry(1, "request"), entry(2, "request"), *map(call, range(10, 60)), entry(1, error="permission denied")]
    inspected = []
    run = read(tmp_path, [*records, *stages], inspect=lambda record, _: inspected.append(record))
    assert (run.ids[:3], run.events[0].outcome, run.counts.paired, run.counts.double) == ([1, 2, 4], "denied", 3, 0)
    assert inspected == [*records[2:], stages[1]]


@pytest.mark.slow
@pytest.mark.parametrize("second", [-START, 30 * DAY, NOW - START + DAY, 74 * 365 * DAY])
def test_a_wrong_clock_moves_nothing(tmp_path, second):
    """Wherever the record stands, it gets its neighbour's time."""
    for place in (0, *range(37, 58, 2), 99):
        records = [call(number) for number in range(100)]
        records[place] = call(place, second)
        run = read(tmp_path, records)
        assert (run.ids, run.counts.wrong_clock, run.counts.late) == (list(range(100)), 1, 0), place
        assert START <= run.events[0].time <= run.events[-1].time < START + 100


@pytest.mark.parametrize(
    "seconds",
    [
        [*range(50), *range(60 * DAY, 60 * DAY + 50)],
        [*range(30), 3 * DAY],
        [number * 9 * DAY for number in range(30)],
        [20 * DAY, *range(30, 0, -1)],
        range(NOW - START - 3000, NOW - START + 9000, 100),
    ],
    ids=["a pause", "after a weekend", "sparse", "newest first", "past the clock"],
)
def test_true_times_are_left_alone(tmp_path, seconds):
    """A quiet period is no wrong clock."""
    run = read(tmp_path, [call(number, second) for number, second in enumerate(seconds)])
    assert [event.time - START for event in run.events] == sorted(seconds)


def test_a_time_that_nothing_can_correct_is_rejected(tmp_path):
    """It is counted as both."""
    run = read(tmp_path, [call(1, -START)])
    assert (run.counts.wrong_clock, run.counts.broken, run.events) == (1, 1, [])


def test_one_event_far_ahead_makes_no_others_late(tmp_path):
    """Even if nothing showed that its time is wrong."""
    first = read(tmp_path, [call(1), call(2, 30 * DAY)])
    assert read(tmp_path, [call(3), call(4)], saved=first.saved).counts.late == 0


@pytest.mark.slow
def test_every_snapshot_continues_exactly(tmp_path, monkeypatch):
    """Events, rejects and counts are those of the uninterrupted run."""
    monkeypatch.setattr(discovery, "_MAX_LISTED_FILES", 3)
    chance = random.Random(1)
    for start in range(0, 600, 100):
        made = session(f"r{start}")
        calls = [call(start + step, userIdentity=session(f"r{max(0, start - 200)}")) for step in range(1, 100, 3)]
        calls += [assume(start, None, made, start), call(1), {"eventName": 1}]
        chance.shuffle(calls)
        deliver(tmp_path, start + 660, calls)
    pairs = [entry(number, kind) for number in range(0, 600, 7) for kind in ("request", "response")]
    (tmp_path / "vault.gz").write_bytes(gzip.compress(lines(pair for pair in pairs if chance.random() < 0.9) + b"{"))
    audits = [audit(number) for number in range(2, 600, 5)]
    audits[50] = audit(30 * DAY)
    (tmp_path / "kube").write_bytes(json.dumps({"items": audits}, indent=1).encode("utf-16"))
    (tmp_path / "shop").write_bytes(b"".join(lines([attempt(number)]) + b"text\n" for number in range(0, 600, 9)))
    whole = Run(tmp_path)
    assert len(whole.saves) > 8
    for events, rejected, saved in whole.saves:
        rest = Run(tmp_path, saved=saved)
        assert (rest.events, rest.rejected) == (whole.events[events:], whole.rejected[rejected:])
        assert rest.counts == whole.counts


def test_a_second_run_reads_only_what_is_new(tmp_path):
    """Also an older file of CloudTrail, and also after the folder was moved."""
    folder = tmp_path / "logs"
    deliver(folder, 900, [call(1)])
    deliver(folder, 900, [], kind="CloudTrail-Digest")
    (folder / "log").write_bytes(lines(map(audit, range(2, 200))))
    first = Run(folder)
    deliver(folder, 0, [call(0)])
    with (folder / "log").open("ab") as log:
        log.write(lines([audit(200)]))
    second = Run(folder.rename(tmp_path / "moved"), saved=first.saved)
    assert (second.ids, second.counts.read - first.counts.read, second.counts.skipped) == ([0, 200], 2, 1)
    assert second.events[1].origin.endswith("log:199")


def test_a_file_that_only_begins_the_same_is_read_whole(tmp_path):
    """The bytes before the saved position differ."""
    start = [*map(audit, range(10))]
    first = read(tmp_path, [*start, audit(10)])
    assert read(tmp_path, [*start, audit(11), audit(12)], saved=first.saved).ids == [11, 12]


def test_standard_input_goes_on_if_it_is_the_same(monkeypatch):
    """Another input is read from its start."""

    def pipe(numbers, saved=None):
        monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(gzip.compress(lines(map(call, numbers))))))
        return Run("-", saved=saved)

    whole = pipe(range(300))
    events, _, saved = whole.saves[1]
    rest = pipe(range(300), saved)
    assert (rest.events, rest.counts) == (whole.events[events:], whole.counts)
    assert pipe([300], whole.saved).ids == [300]


def test_since_skips_events_but_learns_their_sessions(tmp_path):
    """Older files of CloudTrail are not opened."""
    deliver(tmp_path, -DAY, [call(0, -DAY)])
    deliver(tmp_path, 300, [assume(1, None, session("a")), call(20, userIdentity=session("a"))])
    run = Run(tmp_path, since=START + 10)
    assert (run.ids, run.counts.read, run.events[0].kind) == ([20], 2, "person")


def test_odd_files_in_a_folder_harm_nothing(tmp_path):
    """A loop of links, a pipe and an empty file are passed over; a name need not be UTF-8."""
    (tmp_path / "loop").symlink_to(tmp_path)
    (tmp_path / "self").symlink_to("self")
    os.mkfifo(tmp_path / "pipe")
    (tmp_path / "empty").touch()
    name = "ÿ" if sys.platform == "darwin" else os.fsdecode(b"\xff")  # macOS stores only names in UTF-8
    (tmp_path / name).write_bytes(lines([call(1)]))
    run = Run(tmp_path)
    assert run.ids == [1]
    assert [each.origin for each in run.rejected] == [f"{tmp_path}/self"]


def test_a_missing_input_and_a_damaged_snapshot_are_errors(tmp_path):
    """Neither is taken for an empty log."""
    with pytest.raises(SightlineError, match="cannot read the logs"):
        Run(tmp_path / "typo")
    saved = read(tmp_path, [call(1)]).saved
    for damaged in (b"", saved[:-1], saved.replace(b"events", b"evente", 1), saved.replace(b"/v1", b"/v9")):
        with pytest.raises(SightlineError, match="saved position"):
            EventStream([], saved=damaged)
