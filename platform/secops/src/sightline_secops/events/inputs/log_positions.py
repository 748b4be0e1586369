"""Remembers how far each log was read, also when it grows, is renamed, copied and truncated, or compressed."""

import copy
import zlib
from collections.abc import Iterable
from contextlib import closing, suppress
from statistics import median_low
from typing import TYPE_CHECKING

import msgspec

from sightline_secops.events.clock_skew import is_possible
from sightline_secops.events.formats.read_buffer import Position
from sightline_secops.events.formats.reader import Reader
from sightline_secops.events.parser import parse_linked

if TYPE_CHECKING:
    from sightline_secops.events.inputs.files import File

_MAX_FORMER_TRACKS = 1000


class Track(msgspec.Struct, array_like=True):
    """The progress in one file.

    Attributes:
        name: As in `File`.
        version: As in `File`.
        modified: As in `File`.
        head: The length and the checksum of its first bytes.
        time: The time that its events have reached; at first, that at which they start.
        position: Where to go on.
        is_begun: Whether it is among the files that are being merged.
        is_done: Whether this version was read to its end.
    """

    name: str
    version: str = ""
    modified: float = 0
    head: tuple[int, int] = (0, 0)
    time: float = 0
    position: Position = msgspec.field(default_factory=Position)
    is_begun: bool = False
    is_done: bool = False

    def starts(self, head: bytes) -> bool:
        """Return whether a file with these first bytes may be this one."""
        return sum_head(head[: self.head[0]]) == self.head


def sum_head(head: bytes) -> tuple[int, int]:
    """Return `Track.head` for the first bytes of a file."""
    return len(head), zlib.crc32(head)


class Logs(msgspec.Struct):
    """The tracks of each input by name, and the last ones whose files are gone."""

    inputs: dict[str, dict[str, Track]] = {}
    former: list[Track] = []

    def update(self, given: str, files: Iterable[File], ignored: dict[str, str]) -> list[tuple[File, Track]]:
        """Match the files of an input with the tracks, and return those that have something to read.

        `ignored` has the versions of rotated files that are older than the first run, and gets more.
        """
        before = self.inputs.get(given, {})
        now: dict[str, Track] = {}
        unread, continued = [], set()
        known: _Heads | None = None
        for file in files:
            track = before.get(file.name)
            if track is None or track.version != file.version:
                if ignored.get(file.name) == file.version:
                    continue
                known = known or _Heads(
                    [*self.former, *(track for it in self.inputs.values() for track in it.values())]
                )
                head, start = _examine(file)
                earlier = track if track and track.head[0] and track.starts(head) else known.find(head)
                if file.rotated_from and not earlier and not self._is_newer(file, before):
                    ignored[file.name] = file.version
                    continue
                track = Track(file.name, file.version, file.modified, sum_head(head), start)
                if earlier and earlier.position.offset:
                    track.time, track.position = earlier.time, copy.copy(earlier.position)
                    track.is_begun = earlier.is_begun
                continued.add(id(earlier))
            now[file.name] = track
            if not track.is_done:
                unread.append((file, track))
        gone = [track for name, track in before.items() if now.get(name) is not track]
        self.former = [track for track in (*self.former, *gone) if id(track) not in continued][-_MAX_FORMER_TRACKS:]
        self.inputs[given] = now
        return unread

    def _is_newer(self, file: File, before: dict[str, Track]) -> bool:
        """Return whether a rotated file was written after the log was last seen: it was rotated twice since."""
        seen = [track.modified for track in (*before.values(), *self.former) if track.name == file.rotated_from]
        return bool(seen) and file.modified > max(seen)


class _Heads:
    """Finds the track that has come furthest in a file with given first bytes."""

    def __init__(self, tracks: list[Track]) -> None:
        begun = sorted((track for track in tracks if track.head[0]), key=lambda track: track.position.offset)
        self._tracks = {track.head: track for track in begun}
        self._lengths = sorted({length for length, _ in self._tracks}, reverse=True)

    def find(self, head: bytes) -> Track | None:
        return next(filter(None, (self._tracks.get(sum_head(head[:length])) for length in self._lengths)), None)


def _examine(file: File) -> tuple[bytes, float]:
    """Return the first bytes of a file, and the time at which its events start. A failure shows when it is read."""
    try:
        with closing(Reader(file.open(), file.name)) as reader:
            head, records = reader.read_head(), reader.take(final=True, size=4096).records
    except OSError:
        return b"", 0
    times = []
    for record in records[:5]:
        with suppress(ValueError):
            if (parsed := parse_linked(*record)) and is_possible(parsed.event.time):
                times.append(parsed.event.time)
    return head, median_low(times) if times else 0
