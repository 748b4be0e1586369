"""Orders and scores the events of one scope.

It has no clock: its steps depend only on the journal. So whoever continues from a snapshot repeats them exactly.
"""

import math
from collections import Counter
from dataclasses import fields
from typing import Any

import msgspec

from sightline_secops.detection.clock import HOUR
from sightline_secops.detection.detector import Detector
from sightline_secops.events.counts import Counts
from sightline_secops.events.limits import Limits
from sightline_secops.events.reorder_buffer import BufferState, Packed, ReorderBuffer
from sightline_secops.events.sources.parse_result import ParseResult
from sightline_secops.events.stream import HOLD_CLOUDTRAIL_S, HOLD_S, unpack
from sightline_secops.kafka.merge import Merge
from sightline_secops.kafka.messages import Batch, Message, Setup, encode
from sightline_secops.kafka.store import Store
from sightline_secops.model.incidents import Incident
from sightline_secops.model.settings import Settings
from sightline_secops.runtime.feedback_journal import Entry

_BATCH = 2000
_decode_records = msgspec.msgpack.Decoder(list[ParseResult]).decode


class ScopeState(msgspec.Struct):
    """All but the detector. `read` messages of the journal were seen; `first` and `newest` are times of events."""

    read: int = 0
    steps: int = 0
    options: dict[str, Any] = {}
    since: float = 0
    hold_s: float = HOLD_S
    first: float = 0
    newest: dict[str, float] = {}
    feedback: dict[str, Entry] = {}
    counts: Counts = msgspec.field(default_factory=Counts)
    merge: Merge = msgspec.field(default_factory=Merge)
    held: BufferState = msgspec.field(default_factory=BufferState)


class Scorer:
    """Continues from the last snapshot of a store. `events` counts by source what it has scored since."""

    def __init__(self, store: Store) -> None:
        self._store = store
        saved = store.read_snapshot(b"scope")
        self.state = msgspec.msgpack.decode(saved, type=ScopeState) if saved else ScopeState()
        self.events: Counter[str] = Counter()
        self._used: list[int] = []
        self._configure(store.read_snapshot(b"detector") or None)

    def step(self) -> list[Incident] | None:
        """Use one message, and return the new revisions; None if nothing can be done until the journal grows."""
        state, incidents = self.state, []
        if (number := state.merge.take()) is not None:
            incidents = self._apply(number, self._store.read_message(number))
        elif state.read < self._store.head.length:
            message = self._store.read_message(state.read)
            if isinstance(message, Batch):
                state.merge.add(state.read, message.progress)
            else:
                self._apply(state.read, message)
            state.read += 1
        else:
            return None
        state.steps += 1
        return incidents

    def save(self) -> bytes:
        """Replace the used messages by a snapshot, and return the detector's part of it."""
        pieces = list(self.detector.snapshot_pieces())
        self._store.write_snapshot(b"detector", pieces)
        self._store.write_snapshot(b"scope", [encode(self.state)])
        self._store.delete_messages(self._used)
        self._used = []
        return b"".join(pieces)

    def _configure(self, saved: bytes | None) -> None:
        options = self.state.options
        self.settings = Settings(**{part.name: options[part.name] for part in fields(Settings) if part.name in options})
        self.detector = Detector(self.settings, saved, watching=True)
        self._buffer = ReorderBuffer(self.state.held, self.state.counts, Limits.select(options))

    def _apply(self, number: int, message: Message) -> list[Incident]:
        state = self.state
        self._used.append(number)
        if isinstance(message, Batch):
            state.counts.broken += message.rejected
            self._add(_decode_records(message.records) if message.records else [])
            return self._release(message.progress.read_at)
        if isinstance(message, Setup):
            state.merge.expect(message.partitions)
            state.since = message.since
            if state.options != (options := state.options | message.options):
                state.options = options
                self._configure(self.detector.snapshot())
        elif message.entry.did == "revoke" or message.entry.feedback.id not in state.feedback:
            state.feedback[message.entry.feedback.id] = message.entry
        return []

    def _add(self, records: list[ParseResult]) -> None:
        state, recent = self.state, []
        for record in records:
            if record.event.source == "cloudtrail":
                state.hold_s = HOLD_CLOUDTRAIL_S
            if record.event.time < state.since:
                state.counts.skipped += 1
                self._buffer.learn(record)
            else:
                recent.append(record)
        state.counts.read += len(records)
        self._buffer.add(recent)

    def _release(self, now: float) -> list[Incident]:
        state, buffer = self.state, self._buffer
        reached, complete = state.merge.find_times()
        until, incidents = complete - state.hold_s, list[Incident]()
        while until > 0 and (batch := buffer.release(_BATCH, until)):
            incidents += self._score(batch)
        while buffer.has_surplus(_BATCH) and (batch := buffer.release(_BATCH, reached - HOLD_CLOUDTRAIL_S)):
            incidents += self._score(batch)
        while buffer.is_full and (batch := buffer.release(_BATCH, math.inf)):
            state.counts.released_early += len(batch)
            incidents += self._score(batch)
        # In old logs only events move the time, as in a replay. Live, a review must not wait for the next event.
        if until > now - HOUR:
            incidents += self.detector.advance(until)
        return incidents

    def _score(self, batch: list[Packed]) -> tuple[Incident, ...]:
        state, events = self.state, unpack(encode(batch))
        state.first = state.first or events[0].time
        self.events.update(event.source for event in events)
        for source, time in {event.source: event.time for event in events}.items():
            state.newest[source] = max(time, state.newest.get(source, 0))
        feedback = [entry.feedback for entry in state.feedback.values() if entry.did == "add"]
        return self.detector.observe(events, feedback).incidents
