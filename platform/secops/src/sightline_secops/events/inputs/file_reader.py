"""Reads one file or pipe, and keeps its track up to date."""

import copy
from abc import ABC, abstractmethod
from typing import TYPE_CHECKING

from sightline_secops.events.counts import Rejected
from sightline_secops.events.formats.read_buffer import Position
from sightline_secops.events.formats.reader import Chunk, Reader
from sightline_secops.events.inputs.log_positions import Track, sum_head

if TYPE_CHECKING:
    from sightline_secops.events.inputs.files import File, Pipe

CHUNK = 1 << 17


class ReadingJob(ABC):
    """The reading of something.

    Attributes:
        track: Its progress.
        given: The input that it belongs to.
        is_delivery: Whether it is one of CloudTrail's files, in which events have no order.
        is_final: Whether an incomplete end is broken, rather than still being written.
        is_waiting: Whether it ended at something incomplete.
    """

    def __init__(self, track: Track, given: str, *, is_delivery: bool = False, is_final: bool = True) -> None:
        self.track = track
        self.given = given
        self.is_delivery = is_delivery
        self.is_final = is_final
        self.is_waiting = False
        self._reader: Reader | None = None

    @property
    def is_open(self) -> bool:
        """Whether it holds a file."""
        return self._reader is not None

    @abstractmethod
    def take(self) -> Chunk:
        """Return the next records.

        Raises:
            OSError: The file cannot be read; FileNotFoundError, if it is no longer the one that was listed.
            SightlineError: S3 cannot be read.
        """

    def close(self) -> None:
        """Release the file."""
        if self._reader:
            self._reader.close()
            self._reader = None

    def _take_from(self, reader: Reader) -> Chunk:
        chunk = reader.take(size=CHUNK, final=self.is_final)
        # A copy, so that a failure within the next chunk leaves the track at the end of this one.
        self.track.position = copy.copy(reader.position)
        self.is_waiting = not chunk.more and not self.is_final and reader.is_cut
        return chunk


class FileJob(ReadingJob):
    """The reading of a file or an object."""

    def __init__(self, file: File, track: Track, given: str, *, is_delivery: bool = False) -> None:
        super().__init__(track, given, is_delivery=is_delivery)
        self.file = file

    def take(self) -> Chunk:
        """See `ReadingJob`."""
        reader = self._reader or self._open()
        self.is_waiting = reader is None
        return self._take_from(reader) if reader else Chunk()

    def _open(self) -> Reader | None:
        """Return a reader at the track's position; None if the file is a copy that does not reach it yet."""
        self._reader = reader = Reader(self.file.open(), self.file.name)
        track, head = self.track, reader.read_head()
        if not track.starts(head):
            raise FileNotFoundError(self.file.name)
        track.head = sum_head(head)
        resumed = reader.resume(copy.copy(track.position))
        if resumed:
            return reader
        self.close()
        if resumed is None and not self.is_final:
            return None
        track.position = Position()
        return self._open()


class PipeJob(ReadingJob):
    """The reading of a pipe. If it begins as it did in an earlier run, what was read then is passed over."""

    def __init__(self, pipe: Pipe, track: Track, given: str) -> None:
        super().__init__(track, given)
        self.pipe = pipe
        self._reader = Reader(pipe, track.name)
        self._is_placed = False

    def take(self) -> Chunk:
        """See `ReadingJob`."""
        reader, track = self._reader, self.track
        if reader is None:
            return Chunk()
        self.is_final = self.pipe.has_ended
        if not self._is_placed:
            head = reader.read_head()
            if not head and not self.pipe.has_ended:
                return Chunk()
            self._is_placed = True
            is_repeated = track.position.offset > 0 and track.starts(head)
            track.head = sum_head(head)
            if is_repeated and not self._pass_over(reader):
                reason = "the input begins like that of the last run, but then differs; its start was not read"
                return Chunk(rejected=[Rejected(track.name, reason)], more=True)
        chunk = self._take_from(reader)
        chunk.more |= self.pipe.has_ended and not self.is_final
        track.is_done = self.is_final and not chunk.more
        return chunk

    def _pass_over(self, reader: Reader) -> bool:
        while (resumed := reader.resume(copy.copy(self.track.position))) is None and not self.pipe.has_ended:
            self.pipe.wait(1)
        return bool(resumed)
