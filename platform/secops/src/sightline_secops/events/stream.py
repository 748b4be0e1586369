"""Gives the events of several inputs in order of time, and can go on exactly where it was stopped."""

import io
import math
import os
import time
import zlib
from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from contextlib import closing
from functools import partial
from typing import Any

import msgspec

from sightline_core.errors import SightlineError
from sightline_secops.events import clock_skew
from sightline_secops.events.chunk_parser import parse_chunk
from sightline_secops.events.counts import Counts, Rejected
from sightline_secops.events.inputs.discovery import Progress
from sightline_secops.events.inputs.file_reader import ReadingJob
from sightline_secops.events.inputs.files import is_within, show
from sightline_secops.events.inputs.merged_reader import MergedReader
from sightline_secops.events.limits import DEFAULT_LIMITS, Limits
from sightline_secops.events.reorder_buffer import BufferState, Packed, ReorderBuffer
from sightline_secops.events.sources.parse_result import PARTIAL, ParseResult
from sightline_secops.model.events import Event

__all__ = ["Counts", "EventStream", "Rejected", "unpack"]

HOLD_S = 5
HOLD_CLOUDTRAIL_S = 900
"""When following, an event is held until it is this old, so that earlier ones can still arrive."""
_DISORDER_S = 300
"""An unread event may be this much earlier than the time that its file has reached."""
_BATCH = 2000
_POLLS_PER_BATCH = 4
_ROUNDS = 3
_VERSION = b"sightline/secops-events/v1"

unpack = msgspec.msgpack.Decoder(list[Event]).decode


class _State(msgspec.Struct):
    counts: Counts = msgspec.field(default_factory=Counts)
    progress: Progress = msgspec.field(default_factory=Progress)
    held: BufferState = msgspec.field(default_factory=BufferState)
    reached: float = 0
    has_cloudtrail: bool = False
    with_events: list[str] | None = None


class EventStream:
    """The events of files, folders, `s3://BUCKET/PREFIX` and `-`.

    Args:
        inputs: What to read. They may differ from those of the run that was saved.
        follow: Whether to wait for more. It still ends if all inputs are pipes that have ended.
        since: Earlier events are skipped, and earlier files of CloudTrail are not opened.
        clock: Gives the time, in seconds since 1970.
        environ: Has the settings for AWS.
        saved: A snapshot to go on from.
        reject: Gets each broken record.
        inspect: Gets each record that will be an event, when it is read; its role chain is resolved as far as the
            records until then allow. It does not get a request without a response.
        poll_s: When following, the time between looks at the files.
        limits: How much is kept in memory.
        clusters: By an input or a path within one, the cluster that its logs are from. The empty path is all inputs.

    Attributes:
        counts: What became of the records.
        watermark: No event before this time is expected any more.
        problem: When following, why an input cannot be read; empty if all can.
        without_events: The inputs that were read to their present end, and have never given an event.

    Raises:
        SightlineError: The snapshot is damaged, or of another version; or a path of `clusters` is in no input.
    """

    def __init__(
        self,
        inputs: Sequence[str],
        *,
        follow: bool = False,
        since: float | None = None,
        clock: Callable[[], float] = time.time,
        environ: Mapping[str, str] = os.environ,
        saved: bytes | None = None,
        reject: Callable[[Rejected], None] | None = None,
        inspect: Callable[[Mapping[str, Any], Event], None] | None = None,
        poll_s: float = 0.25,
        limits: Limits = DEFAULT_LIMITS,
        clusters: Mapping[str, str] | None = None,
    ) -> None:
        self._state = state = _State() if saved is None else _restore(saved)
        self._follow, self._since, self._clock, self._poll_s = follow, since, clock, poll_s
        self._reject, self._inspect = reject, inspect
        # After a restart, a log may be missing for a moment, or S3 may be down.
        self._must_exist = saved is None or not follow
        self._buffer = ReorderBuffer(state.held, state.counts, limits)
        self._clusters = sorted((clusters or {}).items(), key=lambda item: -len(item[0]))
        for path, _ in self._clusters:
            if not any(is_within(path, name) or is_within(name, path) for name in inputs):
                raise SightlineError("--cluster names no input", where=path, help="also give the path as an input")
        if state.with_events is None:  # earlier releases did not save it
            state.with_events = list(map(show, inputs)) if state.counts.events else []
        self._with_events = state.with_events
        self.without_events: list[str] = []
        failed = self._note if follow else None
        self._merger = MergedReader(inputs, state.progress, environ=environ, since=since, poll_s=poll_s, failed=failed)
        self.counts = state.counts
        self.watermark = state.held.latest
        self.problem = ""

    def list_empty(self) -> list[str]:
        """Return the inputs in which no listing of this run has found a file."""
        return self._merger.list_empty()

    def read(self) -> Generator[list[Event]]:
        """Yield batches in order of time, but for late events; when following, an empty one about every second.

        Raises:
            SightlineError: An input cannot be read. When following, only at the start of the first run.
        """
        with closing(self.read_packed()) as batches:
            yield from map(unpack, batches)

    def read_packed(self) -> Generator[bytes]:
        """Yield the batches of `read` for `unpack`. The buffer holds events in this form, so that saves time."""
        with closing(self._read()) as batches:
            yield from map(msgspec.msgpack.encode, batches)

    def snapshot(self) -> bytes:
        """Return the state after the last batch. It has the fields of held events, and nothing else of the logs."""
        # BytesIO appends without a second copy of what may be 30 MB.
        content = io.BytesIO(msgspec.msgpack.encode(self._state))
        check = zlib.crc32(content.getvalue())
        content.seek(0, os.SEEK_END)
        content.write(check.to_bytes(4) + _VERSION)
        return content.getvalue()

    @property
    def _hold_s(self) -> float:
        return HOLD_CLOUDTRAIL_S if self._state.has_cloudtrail else HOLD_S

    def _read(self) -> Generator[list[Packed]]:
        with closing(self._merger):
            if self._follow:
                yield from self._keep_reading()
            else:
                for number in range(_ROUNDS):
                    self._merger.begin(must_exist=number == 0)
                    yield from filter(None, self._read_round())
                    if not self._merger.is_stale:
                        break
        yield from self._release(math.inf)

    def _keep_reading(self) -> Iterator[list[Packed]]:
        due = time.monotonic() + _POLLS_PER_BATCH * self._poll_s
        while True:
            now, serial, errors = self._clock(), self._state.held.serial, self.counts.errors
            is_whole = self._merger.begin(must_exist=self._must_exist)
            self._must_exist = False
            for batch in self._read_round():
                if batch or time.monotonic() >= due:
                    yield batch
                    due = time.monotonic() + _POLLS_PER_BATCH * self._poll_s
            if self._merger.has_ended:
                return
            if is_whole and errors == self.counts.errors:
                self.problem = ""
            # While old records keep coming, as through a pipe, their own time tells what may still arrive.
            until = (now if serial == self._state.held.serial else min(now, self._state.reached)) - self._hold_s
            yield from self._release(until)
            if not self.problem:
                self.watermark = max(self.watermark, until)
            if time.monotonic() >= due:
                yield []
                due = time.monotonic() + _POLLS_PER_BATCH * self._poll_s
            self._merger.pause()

    def _read_round(self) -> Iterator[list[Packed]]:
        """Read what there is now. Yield what the buffer releases, and an empty batch after each chunk."""
        while True:
            job = self._merger.choose()
            until = self._merger.find_frontier(job) - _DISORDER_S if job else self._state.reached - self._hold_s
            if self._follow:
                until = min(until, self._clock() - self._hold_s)
            while self._buffer.is_full or self._buffer.has_surplus(_BATCH):
                if not (batch := self._take_batch(until)):
                    if not self._buffer.is_full:
                        break
                    batch = self._take_batch(math.inf)
                    self.counts.released_early += len(batch)
                yield batch
            if job is None:
                self.without_events = [name for name in self._merger.list_read() if name not in self._with_events]
                return
            self._read_chunk(job)
            yield []

    def _release(self, until: float) -> Iterator[list[Packed]]:
        while batch := self._take_batch(until):
            yield batch

    def _take_batch(self, until: float) -> list[Packed]:
        batch = self._buffer.release(_BATCH, until)
        self.watermark = max(self.watermark, self._state.held.latest)
        return batch

    def _read_chunk(self, job: ReadingJob) -> None:
        places = (job.given, job.track.name)
        named = (name for path, name in self._clusters if any(is_within(place, path) for place in places))
        parse = partial(parse_chunk, cluster=next(named, ""), keep_records=bool(self._inspect))
        chunk = self._merger.take(job)
        parsed = parse(chunk, self.counts, self._reject)
        times = [record.event.time for record in parsed]
        if chunk.more and clock_skew.ends_with_leap(times):
            parsed += parse(self._merger.take(job), self.counts, self._reject)
            times = [record.event.time for record in parsed]
        if not parsed:
            return
        now = self._clock()
        before = self._state.reached or (now if self._follow and clock_skew.is_possible(now) else 0)
        true = clock_skew.correct(times, before, now, ordered=not job.is_delivery)
        middle = sorted(true)[len(true) // 2]
        self._state.reached = middle or self._state.reached
        if middle and not job.is_delivery:
            job.track.time = middle
        if true is not times or self._since is not None:
            parsed = self._set_times(parsed, true)
        if not self._state.has_cloudtrail:
            self._state.has_cloudtrail = any(record.event.source == "cloudtrail" for record in parsed)
        if parsed and job.given not in self._with_events:
            self._with_events.append(job.given)
        kept = self._buffer.add(parsed)
        if self._inspect:
            for record in kept:
                if record.part != PARTIAL or record.event.source == "cloudtrail":
                    self._inspect(record.record, self._buffer.preview(record))

    def _set_times(self, parsed: list[ParseResult], times: Sequence[float]) -> list[ParseResult]:
        kept = []
        for record, true in zip(parsed, times, strict=True):
            if true != record.event.time or not true:
                self.counts.wrong_clock += 1
                record.event = record.event._replace(time=true)
            if not true:
                self._refuse(
                    Rejected(record.event.origin, "its time cannot be true, and no record near it has a true one")
                )
            elif self._since is not None and true < self._since:
                self.counts.skipped += 1
                self._buffer.learn(record)
            else:
                kept.append(record)
        return kept

    def _refuse(self, rejected: Rejected) -> None:
        self.counts.broken += 1
        if self._reject:
            self._reject(rejected)

    def _note(self, error: SightlineError) -> None:
        self.counts.errors += 1
        self.problem = f"{error.message}: {error.where}: {error.why}"


def _restore(saved: bytes) -> _State:
    end = -len(_VERSION) - 4
    content = memoryview(saved)[:end]
    why = "it is incomplete, or was written by another version"
    if saved.endswith(_VERSION):
        why = "it is damaged"
        if zlib.crc32(content).to_bytes(4) == saved[end : end + 4]:
            try:
                return msgspec.msgpack.decode(content, type=_State)
            except msgspec.DecodeError as error:
                why = str(error)
    help_text = "restore state.db, or move only that file away and replay the logs; feedback.jsonl stays valid"
    raise SightlineError("cannot go on from the saved position in the logs", why=why, help=help_text)
