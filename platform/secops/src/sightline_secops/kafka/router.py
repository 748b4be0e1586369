"""Turns the messages of an input partition into batches for the scopes, without I/O."""

from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import cache

from sightline_secops.events import clock_skew
from sightline_secops.events.chunk_parser import parse_bytes, parse_chunk
from sightline_secops.events.counts import Counts, Rejected
from sightline_secops.events.formats.envelopes import Unwrapper, are_bare
from sightline_secops.events.formats.json_text import load
from sightline_secops.events.formats.reader import Chunk
from sightline_secops.events.sources.parse_result import ParseResult
from sightline_secops.kafka.messages import MAX_BYTES, Batch, Progress, encode
from sightline_secops.kafka.options import KafkaOptions

_CHUNK_BYTES = 1 << 18
_BATCH_RECORDS = 1000
_MAX_UNLISTED = 1000
_MAX_LOADED = 64
"""So many messages are objects at a time. More would not stay in the processor's cache."""


@dataclass(slots=True)
class Router:
    """Reads the partition `name`, and gives `send` each batch with its scope. `counts.events` is what was sent.

    `unlisted` gets the accounts and clusters that fell to `*`, with an empty name for a cluster that has none.
    """

    name: str
    cluster: str
    options: KafkaOptions
    counts: Counts
    send: Callable[[str, Batch], None]
    reject: Callable[[Rejected], None]
    clock: Callable[[], float]
    unlisted: set[str] = field(default_factory=set)
    _messages: list[tuple[bytes, int]] = field(default_factory=list)
    _size: int = 0
    _rejected: int = 0
    _time: float = 0
    _active_at: float = 0
    _goal: tuple[int, float] | None = None

    def add(self, message: bytes, offset: int) -> None:
        """Take a message, which may have anything that a file may have."""
        self._messages.append((message, offset))
        self._size += len(message)
        if self._size >= _CHUNK_BYTES:
            self.flush()

    def flush(self) -> None:
        """Send all that was added. Rejected records have no scope, so the first one counts them."""
        parsed: list[ParseResult] = []
        for results in self._parse_messages():
            parsed += results
            if len(parsed) >= _BATCH_RECORDS:
                self._send_records(parsed)
                parsed = []
        if parsed:
            self._send_records(parsed)
        if self._rejected:
            progress = Progress(self.name, self.clock(), self._time)
            self.send(self.options.scopes[0], Batch(progress, rejected=self._rejected))
        self._messages, self._size, self._rejected = [], 0, 0

    def report(self, position: int, end: int, now: float) -> None:
        """Tell all scopes the progress, given the next offset to read and the partition's end at the time `now`."""
        self.flush()
        self._active_at = self._active_at or now
        # A busy partition is never read to its end, but to where that was a moment ago.
        goal, read_at = self._goal if self._goal and position < end else (end, now)
        is_current = position >= goal
        self._goal = (end, now) if is_current else (goal, read_at)
        is_idle = is_current and read_at - self._active_at >= self.options.idle_s
        for scope in self.options.scopes:
            self.send(scope, Batch(Progress(self.name, read_at, self._time, is_current, is_idle)))

    def _parse_messages(self) -> Iterator[list[ParseResult]]:
        values: list[tuple[object, str]] = []
        for message, offset in self._messages:
            origin = f"{self.name}@{offset}"
            try:
                value, is_repaired = load(message)
            except ValueError:
                yield self._parse_values(values)
                yield from parse_bytes(message, origin, self.counts, self._reject, cluster=self.cluster)
                values = []
                continue
            self.counts.repaired += is_repaired
            values.append((value, origin))
            if len(values) >= _MAX_LOADED:
                yield self._parse_values(values)
                values = []
        yield self._parse_values(values)

    def _parse_values(self, values: list[tuple[object, str]]) -> list[ParseResult]:
        if are_bare(values):
            chunk = Chunk(values)  # type: ignore[arg-type]
        else:
            inner = Unwrapper()
            for value, origin in values:
                inner.add(value, origin)
            chunk = Chunk(inner.records, inner.rejected, repaired=inner.repaired, clusters=inner.clusters)
        return parse_chunk(chunk, self.counts, self._reject, cluster=self.cluster)

    def _send_records(self, parsed: list[ParseResult]) -> None:
        now = self.clock()
        for scope, records in self._route(parsed, now).items():
            for data in self._pack(records):
                self.send(scope, Batch(Progress(self.name, now, self._time), data))

    def _route(self, parsed: list[ParseResult], now: float) -> dict[str, list[ParseResult]]:
        times = clock_skew.correct([record.event.time for record in parsed], self._time or now, now, ordered=True)
        self._time, self._active_at = min(now, sorted(times)[(len(times) - 1) // 2]), now
        find_scope = cache(self._find_scope)
        routed = defaultdict(list)
        for record, time in zip(parsed, times, strict=True):
            event = record.event
            if time != event.time:
                self.counts.wrong_clock += 1
                record.event = event._replace(time=time)
            owner = event.place.partition("/")[0] if event.source == "cloudtrail" else event.cluster
            if scope := find_scope(owner, event.source):
                routed[scope].append(record)
            else:
                self.counts.broken += 1
                self._reject(Rejected(event.origin, f"{owner or 'its topic'} is in no --scope"))
        return routed

    def _find_scope(self, owner: str, source: str) -> str | None:
        if scope := self.options.find_scope(owner, self.name.partition("/")[0]):
            return scope
        if (owner or source == "kubernetes") and len(self.unlisted) < _MAX_UNLISTED:
            self.unlisted.add(owner)
        return self.options.members.get("*")

    def _pack(self, records: list[ParseResult]) -> Iterator[bytes]:
        if len(data := encode(records)) <= MAX_BYTES:
            self.counts.events += len(records)
            yield data
        elif half := len(records) // 2:
            yield from self._pack(records[:half])
            yield from self._pack(records[half:])
        else:
            self.counts.broken += 1
            self._reject(Rejected(records[0].event.origin, "its IDs are too long for a message"))

    def _reject(self, rejected: Rejected) -> None:
        self._rejected += 1
        self.reject(rejected)
