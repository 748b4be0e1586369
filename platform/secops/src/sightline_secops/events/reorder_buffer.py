"""The reorder buffer: drops copies, joins the records of one request, and gives events in order of time."""

from bisect import bisect_left
from typing import TYPE_CHECKING

import msgspec

from sightline_secops.events.clock_skew import DAY_S
from sightline_secops.events.limits import DEFAULT_LIMITS, Limits
from sightline_secops.events.lru_table import LruTable, add_flags, digest
from sightline_secops.events.role_chains import CAPACITY, Sessions, identify
from sightline_secops.events.sources.parse_result import PARTIAL, STARTED, WHOLE, ParseResult
from sightline_secops.model.events import Event

if TYPE_CHECKING:
    from sightline_secops.events.counts import Counts

BUFFER_BYTES = 26 << 20
"""About 50,000 events. So many are held even if the files seem to be in order."""
_MIN_REQUESTS = 85_000
"""The requests in each of two generations; a dictionary for more would take twice the memory."""
_KEEP_REQUESTS_S = 900
_KEEP_SESSIONS_S = 12 * 3600
"""The longest that a role's session can last."""
_ENTRY_BYTES = 48
_DELIVERED = 8
_HAS_EVENT = WHOLE | STARTED | _DELIVERED
_CONFIRMATIONS = 5
_FIRST_SERIAL = 1 << 32

Packed = msgspec.Raw
"""An event as MessagePack."""

# An entry is MessagePack, which takes half the memory of objects and is saved as it is. Entries sort as bytes: by
# time, and then by the event's source and ID, so that the order does not depend on how logs are split or when they
# arrive. The second field was a serial number, which saved entries still have.
_encode = msgspec.msgpack.Encoder().encode
_decode = msgspec.msgpack.Decoder(tuple[float, int, Packed, int, tuple[int, ...]]).decode
_unpack = msgspec.msgpack.Decoder(Event).decode


class BufferState(msgspec.Struct):
    """The state of a buffer.

    Attributes:
        entries: In order.
        fresh: Those that are not sorted in yet.
        size: The bytes of both.
        serial: Grows with each record.
        latest: The time that the delivered events have reached.
        leaps: The number of consecutive events that were more than a day after that.
        seen: For each request, which of its records were read.
        sessions: See `Sessions`.
    """

    entries: list[bytes] = []
    fresh: list[bytes] = []
    size: int = 0
    serial: int = _FIRST_SERIAL
    latest: float = 0
    leaps: int = 0
    seen: LruTable[int] = msgspec.field(default_factory=lambda: LruTable(_MIN_REQUESTS))
    sessions: LruTable[bytes] = msgspec.field(default_factory=lambda: LruTable(CAPACITY))


class ReorderBuffer:
    """Changes `held`, and counts in `counts` what becomes of each record."""

    def __init__(self, held: BufferState, counts: Counts, limits: Limits = DEFAULT_LIMITS) -> None:
        self._held = held
        self._counts = counts
        self._sessions = Sessions(held.sessions)
        self._max_bytes = limits.max_buffer_bytes
        held.seen.capacity, held.sessions.capacity = limits.max_requests, limits.max_session_bytes // 2

    @property
    def is_full(self) -> bool:
        """Whether events must be released before more are added."""
        return self._held.size > self._max_bytes

    def has_surplus(self, batch_size: int) -> bool:
        """Return whether events that need not wait should be released. That sorts the buffer, so few are left alone."""
        held = self._held
        return held.size > BUFFER_BYTES and not 0 < len(held.fresh) < max(batch_size, len(held.entries) // 16)

    def learn(self, parsed: ParseResult) -> None:
        """Take only the session that a record created, if any."""
        if parsed.issues:
            self._sessions.learn(parsed)

    def preview(self, parsed: ParseResult) -> Event:
        """Return a record's event with the actor that is known so far. It changes nothing."""
        return self._sessions.resolve(parsed.event, identify(parsed.uses), renew=False)

    def add(self, records: list[ParseResult]) -> list[ParseResult]:
        """Take records, and return those that are kept."""
        held, counts = self._held, self._counts
        kept, entries = [], []
        for parsed, key in self._find_new(records):
            if key and (held.seen.get(key) or 0) & _HAS_EVENT:
                counts.paired += 1
                continue
            if parsed.issues:
                self._sessions.learn(parsed)
            event, uses = parsed.event, parsed.uses
            entries.append(_encode((event.time, _FIRST_SERIAL, event, key, uses and identify(uses))))
            kept.append(parsed)
        held.fresh += entries
        held.serial += len(records)
        held.size += _weigh(entries)
        counts.waiting += len(entries)
        if kept:
            now = max([parsed.event.time for parsed in kept])
            held.seen.expire(now, _KEEP_REQUESTS_S, _MIN_REQUESTS)
            held.sessions.expire(now, _KEEP_SESSIONS_S, CAPACITY)
        return kept

    def release(self, max_events: int, until: float) -> list[Packed]:
        """Return the earliest events, up to a time. The list is empty only if there is none."""
        held = self._held
        events: list[Packed] = []
        times: list[float] = []
        if held.fresh:
            start = bisect_left(held.entries, min(held.fresh))
            held.entries[start:], held.fresh = sorted(held.entries[start:] + held.fresh), []
        limit = _encode((float(max(0, until)), (1 << 64) - 1, None, None, None))
        while not events and (taken := held.entries[: min(max_events, bisect_left(held.entries, limit))]):
            del held.entries[: len(taken)]
            held.size -= _weigh(taken)
            for time, _, event, key, uses in map(_decode, taken):
                if not key or self._claim(key):
                    times.append(time)
                    events.append(self._resolve(event, uses) if uses and self._sessions.knows(uses) else event)
            self._counts.waiting -= len(taken)
            self._counts.paired += len(taken) - len(events)
        self._counts.events += len(events)
        self._counts.forgotten_requests, self._counts.forgotten_sessions = held.seen.forgotten, held.sessions.forgotten
        self._count_late(times)
        return events

    def _find_new(self, records: list[ParseResult]) -> list[tuple[ParseResult, int]]:
        """Return the records that add something, with the key of each that a better may replace."""
        seen, new = self._held.seen, []
        for parsed in records:
            key, part = digest(parsed.key) if parsed.key else 0, parsed.part
            parts = key and add_flags(seen, key, part)
            if not parts & (part | _HAS_EVENT):
                new.append((parsed, key if part == PARTIAL else 0))
            elif parts & part:
                self._counts.double += 1
            else:
                self._counts.paired += 1
                self.learn(parsed)
        return new

    def _claim(self, key: int) -> bool:
        """Return whether a partial record is the event of its request, because no better one has come."""
        return not add_flags(self._held.seen, key, _DELIVERED) & _HAS_EVENT

    def _resolve(self, event: Packed, uses: tuple[int, ...]) -> Packed:
        return Packed(_encode(self._sessions.resolve(_unpack(event), uses)))

    def _count_late(self, times: list[float]) -> None:
        latest, leaps = self._held.latest, self._held.leaps
        for time in times:
            step = time - latest
            if step < 0:
                self._counts.late, leaps = self._counts.late + 1, 0
            elif step <= DAY_S or not latest or leaps >= _CONFIRMATIONS:
                latest, leaps = time, 0
            else:
                leaps += 1  # one event alone must not make all others late
        self._held.latest, self._held.leaps = latest, leaps


def _weigh(entries: list[bytes]) -> int:
    return sum(map(len, entries)) + _ENTRY_BYTES * len(entries)
