"""Reads the records of one file, from any position that it gave before."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol

from sightline_secops.events.counts import Rejected
from sightline_secops.events.formats.decoder import BOMB, PIECE, Decoder
from sightline_secops.events.formats.envelopes import Unwrapper, are_bare
from sightline_secops.events.formats.json_splitter import Broken, JsonSplitter
from sightline_secops.events.formats.read_buffer import BEHIND, Position, ReadBuffer
from sightline_secops.events.parser import is_service_log

HEAD = 1024
"""A log is recognised by this many of its first bytes, whatever it is renamed to or compressed with."""
_BOMB_RECORDS = 50_000
_BOMB_RECORDS_PER_BYTE = 4
"""Even equal lines of a real log take more room than this in gzip."""


class Source(Protocol):
    """The bytes of a file, an object or a pipe."""

    def read(self) -> bytes:
        """Return the next bytes; none if there are no more for now."""

    def seek(self, offset: int) -> bool:
        """Go to an offset, and return whether that is possible."""

    def close(self) -> None:
        """Release the file."""


@dataclass(slots=True)
class Chunk:
    """Some records of one file, in its order.

    Attributes:
        records: Those that are JSON objects, with their origins. A plain tuple is made faster than a `Record`.
        rejected: Those that are not.
        skipped: The number of lines of text in a service's log, or of files that have no events.
        repaired: The number of values that were cut off, or had invalid Unicode.
        more: Whether the file may have more now.
        clusters: By the index of a record, the cluster that its envelopes name.
    """

    records: list[tuple[dict[str, Any], str]] = field(default_factory=list)
    rejected: list[Rejected] = field(default_factory=list)
    skipped: int = 0
    repaired: int = 0
    more: bool = False
    clusters: dict[int, str] = field(default_factory=dict)


class Reader:
    """Reads a source, which is called `name` in origins."""

    def __init__(self, source: Source, name: str) -> None:
        self._source = source
        self._name = name
        self._decoder = Decoder(source.read)
        self._buffer = ReadBuffer(self._decoder.read)
        self._splitter = JsonSplitter(self._buffer, name)

    @property
    def position(self) -> Position:
        """The position after the last chunk. Later chunks change it."""
        return self._buffer.position

    @property
    def is_cut(self) -> bool:
        """Whether the last chunk, which had no `more`, left something incomplete."""
        buffer = self._buffer
        unread = buffer.at < len(buffer.text) or bool(buffer.position.lists)
        return unread or self._decoder.is_cut or bool(self._decoder.damage)

    def read_head(self) -> bytes:
        """Return the first bytes, after decoding. Call it before anything is taken."""
        self._buffer.is_dry = False
        end = self._buffer.fill(HEAD)
        return bytes(self._buffer.text[:end])

    def resume(self, position: Position) -> bool | None:
        """Go to a position; return False if the bytes before it differ, None if the file is shorter."""
        buffer = self._buffer
        buffer.is_dry = False
        buffer.fill(HEAD)
        start = position.offset - BEHIND
        if self._decoder.plain and start > len(buffer.text) and self._source.seek(start):
            buffer.read, buffer.text, buffer.position.offset = self._source.read, bytearray(), start
        while missing := position.offset - buffer.position.offset:
            end = buffer.fill(min(missing, PIECE))
            if end == buffer.at:
                return None
            buffer.position.offset += end - buffer.at
            buffer.at = end
        if buffer.sum_behind() != position.check:
            return False
        buffer.position = position
        return True

    def take(self, *, size: int, final: bool) -> Chunk:
        """Return the records in about `size` bytes. If the file is `final`, what is incomplete at its end is rejected.

        Even then the position stays before it, in case the file grows.
        """
        values, more = self._splitter.take(size, final=final)
        position = self.position
        chunk = Chunk(repaired=self._splitter.repaired, more=more)
        self._splitter.repaired = 0
        if are_bare(values):
            chunk.records = values
        else:
            self._unwrap(values, chunk)
        if chunk.records:
            position.is_service_log = is_service_log(chunk.records[-1][0])
        position.check = self._buffer.sum_behind()
        position.count += len(chunk.records) + len(chunk.rejected) + chunk.skipped
        if self._is_bomb():
            chunk.more = False
            chunk.rejected.append(Rejected(self._splitter.locate(), BOMB))
        elif not more and final and self.is_cut and position.cut_at != position.offset:
            position.cut_at = position.offset
            if self._decoder.damage or not position.skipping:
                reason = self._decoder.damage or "the file is cut off"
                chunk.rejected.append(Rejected(self._splitter.locate(), reason))
        return chunk

    def close(self) -> None:
        """Release the file."""
        self._decoder.close()
        self._source.close()

    def _unwrap(self, values: Sequence[tuple[object, str]], chunk: Chunk) -> None:
        unwrapped = Unwrapper()
        for value, origin in values:
            if not isinstance(value, Broken):
                unwrapped.add(value, origin)
            elif value.is_logged or (value.is_text and self._is_in_service_log(unwrapped, values)):
                chunk.skipped += 1
            else:
                unwrapped.rejected.append(Rejected(origin, value.reason))
        chunk.records, chunk.rejected, chunk.clusters = unwrapped.records, unwrapped.rejected, unwrapped.clusters
        chunk.repaired += unwrapped.repaired

    def _is_bomb(self) -> bool:
        limit = _BOMB_RECORDS + _BOMB_RECORDS_PER_BYTE * self._decoder.taken
        return not self._decoder.plain and self.position.count > limit

    def _is_in_service_log(self, unwrapped: Unwrapper, values: Sequence[tuple[object, str]]) -> bool:
        """Return whether a line of text stands in a service's log, by the record before it, or else the first."""
        if unwrapped.records:
            return is_service_log(unwrapped.records[-1][0])
        first = next((value for value, _ in values[:256] if isinstance(value, dict)), None)
        return self.position.is_service_log or (first is not None and is_service_log(first))
