"""The part of a file that is in memory, and the position in it."""

import zlib
from collections.abc import Callable

import msgspec

BEHIND = 256
"""This many bytes before the position are kept. Their checksum shows later that the file is still the same."""


class Position(msgspec.Struct, array_like=True):
    """All that is needed to go on reading a file.

    Attributes:
        offset: In the decoded bytes.
        check: The checksum of the bytes before the offset.
        line: The line of the offset.
        lists: For each list that is open, `}` if it is in an object, else `]`.
        list_line: The line on which the innermost list began.
        index: The index of its next element.
        careful_until: Up to this offset, elements are read one by one.
        skipping: After a broken record, the pattern of where the next may begin.
        astray: Whether the end of a list was lost, so that its commas and brackets may follow.
        is_service_log: Whether the last record was a line of a service's log.
        count: The number of records so far.
        cut_at: The offset at which the file was last reported to be cut off.
        cluster: The one that the open subscription of CloudWatch Logs names.
    """

    offset: int = 0
    check: int = 0
    line: int = 1
    lists: str = ""
    list_line: int = 1
    index: int = 0
    careful_until: int = 0
    skipping: bytes = b""
    astray: bool = False
    is_service_log: bool = False
    count: int = 0
    cut_at: int = -1
    cluster: str = ""


class ReadBuffer:
    """Holds the bytes around `position.offset`, which is at `text[at]`."""

    def __init__(self, read: Callable[[], bytes]) -> None:
        self.read = read
        self.position = Position()
        self.text = bytearray()
        self.at = 0
        self.is_dry = False

    def fill(self, size: int) -> int:
        """Read until `size` bytes lie ahead or there is no more for now; return where they end in `text`."""
        while len(self.text) - self.at < size and not self.is_dry:
            if self.at > BEHIND:
                del self.text[: self.at - BEHIND]
                self.at = BEHIND
            piece = self.read()
            self.text += piece
            self.is_dry = not piece
        return min(self.at + size, len(self.text))

    def advance(self, to: int) -> None:
        """Move the position forward, to an index of `text`."""
        if (first := self.text.find(b"\n", self.at, to)) >= 0:  # finding is much faster than counting
            self.position.line += self.text.count(b"\n", first, to)
        self.position.offset += to - self.at
        self.at = to

    def sum_behind(self) -> int:
        """Return the checksum of the bytes before the position."""
        return zlib.crc32(self.text[max(0, self.at - BEHIND) : self.at])
