"""Following logs that grow and are rotated."""

import gzip
import os
import shutil
from contextlib import closing

import pytest

from sightline_secops.events.inputs import merged_reader
from sightline_secops.events.stream import HOLD_CLOUDTRAIL_S, EventStream
from tests.secops.events.kit import NOW, START, audit, call, lines


class Follower:
    """A stream that never waits, with a clock that the test sets."""

    def __init__(self, *inputs, now=NOW, poll_s=0, **options):
        self.now, self.rejected = now, []
        self.stream = EventStream(
            list(map(str, inputs)),
            follow=True,
            poll_s=poll_s,
            clock=lambda: self.now,
            reject=self.rejected.append,
            **options,
        )
        self._batches = self.stream.read()

    def poll(self, times=20):
        """Return the IDs of the events that come now."""
        return [int(event.id) for _, batch in zip(range(times), self._batches, strict=False) for event in batch]

    def close(self):
        self._batches.close()


def append(path, numbers):
    with path.open("ab") as log:
        log.write(lines(map(audit, numbers)))


def rename(log):
    append(log.rename(f"{log}.1"), [10])


def compress(log):
    append(log, [10])
    log.with_name("audit.log-20250615.gz").write_bytes(gzip.compress(log.read_bytes()))
    log.unlink()


def copy_and_truncate(log):
    append(log, [10])
    shutil.copy(log, f"{log}.1")
    os.truncate(log, 0)


def rotate_twice(log):
    later = log.stat().st_mtime + 5
    log.rename(log.with_name("audit-2025-06-15T10-00-00.000.log"))
    append(log, [10])
    os.utime(log.rename(log.with_name("audit-2025-06-15T11-00-00.000.log")), (later, later))


@pytest.mark.parametrize("restart", [False, True])
@pytest.mark.parametrize("whole_folder", [False, True])
@pytest.mark.parametrize("rotate", [rename, compress, copy_and_truncate, rotate_twice])
def test_rotation_neither_loses_nor_repeats(tmp_path, rotate, whole_folder, restart):
    """Also while nothing is running."""
    log = tmp_path / "audit.log"
    given = tmp_path if whole_folder else log
    append(log, range(10))
    follower = Follower(given)
    assert follower.poll() == list(range(10))
    if restart:
        follower.close()
        follower = Follower(given, saved=follower.stream.snapshot())
    rotate(log)
    append(log, [11])
    with closing(follower):
        assert (follower.poll(), follower.stream.counts.read) == ([10, 11], 12)


def test_a_log_that_is_moved_away_is_read_to_its_end(tmp_path, monkeypatch):
    """Logs that were rotated before the first run are not part of a file that is named."""
    monkeypatch.setattr(merged_reader, "_SETTLE_POLLS", 10**9)
    log = tmp_path / "audit.log"
    append(tmp_path / "audit.log.1", [0])
    os.utime(tmp_path / "audit.log.1", (1, 1))
    append(log, [1])
    with closing(Follower(log, poll_s=1e-4)) as follower:
        assert follower.poll() == [1]
        append(log.rename(tmp_path / "elsewhere"), [2])
        append(log, [3])
        assert follower.poll() == [2, 3]


def test_half_a_line_waits_for_its_rest(tmp_path, monkeypatch):
    """It is broken only if the file then stays unchanged."""
    monkeypatch.setattr(merged_reader, "_SETTLE_POLLS", 10**9)
    log, content = tmp_path / "log", lines(map(audit, range(2)))
    log.write_bytes(content[:-30])
    with closing(Follower(log, poll_s=1e-4)) as follower:
        assert follower.poll() == [0]
        monkeypatch.setattr(merged_reader, "_SETTLE_POLLS", 0)
        with log.open("ab") as file:
            file.write(content[-30:] + b'{"kind": "Ev')
        assert follower.poll() == [1]
        assert [each.origin for each in follower.rejected] == [f"{log}:3"]


def test_cloudtrail_is_held_for_its_late_deliveries(tmp_path):
    """The watermark stays behind the clock by as much."""
    (tmp_path / "a").write_bytes(lines([call(60)]))
    with closing(Follower(tmp_path, now=START + 400)) as follower:
        assert follower.poll() == []
        (tmp_path / "b").write_bytes(lines([call(0), call(1, 30 * 86400)]))
        follower.now = START + 60 + HOLD_CLOUDTRAIL_S
        assert follower.poll() == [0, 1, 60]
        assert (follower.stream.watermark, follower.stream.counts.late) == (START + 60, 0)


def test_a_pipe_is_followed_until_it_ends():
    """While it is silent, batches are empty."""
    reading, writing = os.pipe()
    with closing(Follower(f"/dev/fd/{reading}")) as follower, open(reading), open(writing, "wb", buffering=0) as pipe:  # noqa: PTH123 - descriptors
        assert follower.poll() == []
        pipe.write(lines([audit(1)]) + lines([audit(2)])[:50])
        assert follower.poll() == [1]
        pipe.write(lines([audit(2)])[50:-1])
        pipe.close()
        assert (follower.poll(10**6), follower.rejected) == ([2], [])
