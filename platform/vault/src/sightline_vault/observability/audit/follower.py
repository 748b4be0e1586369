"""Follows an audit log across restarts and rotations. Each line is read at least once.

The position is saved in a file after each delivered batch, so only the last batch may be read twice. A log is
identified by its inode and its first bytes. A rotated log is read to its end before the new one: when the new one
exists, Vault has closed the old one.
"""

import json
import os
import zlib
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import BinaryIO

from sightline_core import atomic_files

CHUNK = 1 << 20
_MAX_LINE_BYTES = 64 << 20
"""The longest line, which is more than the largest request of Vault (32 MiB) as JSON."""
_FINGERPRINT_BYTES = 256


@dataclass(frozen=True, slots=True)
class Position:
    """The position in a file. `crc` is the checksum of its first `length` bytes."""

    inode: int
    offset: int
    length: int
    crc: int


@dataclass(frozen=True, slots=True)
class Batch:
    """Lines, and the position after them."""

    lines: tuple[bytes, ...]
    position: Position


class Follower:
    """Reads the log at `path`, and saves its position in the file `state`."""

    def __init__(self, path: Path, state: Path) -> None:
        self._path = path
        self._state = state
        self._file: BinaryIO | None = None
        self._offset = self._before = 0
        self._done: set[tuple[int, int, int]] = set()
        self._resume()

    def read(self) -> Batch | None:
        """Return the next lines; None if there are none yet."""
        while self._file is not None or self._open_next():
            file = self._file
            assert file is not None  # noqa: S101 - `_open_next` opened it
            # VerificationResult before reading, so that lines written in between are not missed.
            last = self._is_rotated(file)
            batch = self._read_lines(file, last=last)
            if batch is not None or not last:
                return batch
            self._done.add(_identity(os.fstat(file.fileno())))
            file.close()
            self._file = None
        return None

    def delivered(self, batch: Batch) -> None:
        """Save the position after a delivered batch."""
        atomic_files.write_text(self._state, json.dumps(asdict(batch.position)) + "\n")

    def rewind(self) -> None:
        """Go back, to read the last batch again after a failed delivery."""
        if self._file is not None:
            self._offset = self._before

    def behind(self) -> int:
        """Return the number of unread bytes in all files."""
        sizes = sum(path.stat().st_size for path in self._unread())
        return max(0, sizes - (self._offset if self._file else 0))

    def list_finished(self) -> list[Path]:
        """Return the rotated logs that are completely read, oldest first."""
        return [path for path in self._all() if path != self._path and _identity(path.stat()) in self._done]

    def close(self) -> None:
        """Close the file."""
        if self._file is not None:
            self._file.close()
            self._file = None

    def _resume(self) -> None:
        if not self._state.is_file():
            return  # the first run, or the position is not saved (such as with /dev/null)
        try:
            saved = Position(**json.loads(self._state.read_text(encoding="utf-8")))
        except ValueError, TypeError:
            return
        for path in self._all():
            file = path.open("rb")
            status = os.fstat(file.fileno())
            if (
                status.st_ino == saved.inode
                and _crc(file, saved.length) == saved.crc
                and status.st_size >= saved.offset
            ):
                self._file, self._offset = file, saved.offset
                return
            file.close()
            # Logs that are older than the saved one are already read.
            if path != self._path:
                self._done.add(_identity(status))
        # The saved log was deleted, so all existing ones are newer.
        self._done.clear()

    def _open_next(self) -> bool:
        for path in self._unread():
            try:
                self._file, self._offset = path.open("rb"), 0
            except FileNotFoundError:
                continue
            return True
        return False

    def _is_rotated(self, file: BinaryIO) -> bool:
        """Return whether there is a new log at the path; False while there is none yet."""
        try:
            return self._path.stat().st_ino != os.fstat(file.fileno()).st_ino
        except FileNotFoundError:
            return False

    def _read_lines(self, file: BinaryIO, *, last: bool) -> Batch | None:
        if os.fstat(file.fileno()).st_size < self._offset:
            self._offset = 0  # truncated in place
        data = os.pread(file.fileno(), CHUNK, self._offset)
        if len(data) == CHUNK and b"\n" not in data:
            data = os.pread(file.fileno(), _MAX_LINE_BYTES, self._offset)
        end = data.rfind(b"\n") + 1
        if not end and (last or len(data) == _MAX_LINE_BYTES):
            end = len(data)  # the line is incomplete forever, as the server was killed, or it is not an audit event
        if not end:
            return None
        self._before = self._offset
        self._offset += end
        lines = tuple(line for line in data[:end].split(b"\n") if line.strip())
        length = min(self._offset, _FINGERPRINT_BYTES)
        inode = os.fstat(file.fileno()).st_ino
        return Batch(lines, Position(inode, self._offset, length, _crc(file, length)))

    def _all(self) -> list[Path]:
        """Return the log and its rotated files, oldest first."""
        files = [path for path in self._path.parent.glob(f"{self._path.name}*") if path.is_file()]
        renamed = [path for path in files if path not in {self._path, self._state}]
        renamed.sort(key=lambda path: (path.stat().st_mtime_ns, path.name))
        return [*renamed, *([self._path] if self._path in files else [])]

    def _unread(self) -> list[Path]:
        return [path for path in self._all() if _identity(path.stat()) not in self._done]


def _identity(status: os.stat_result) -> tuple[int, int, int]:
    """Return values that distinguish a finished file from a new one with the same inode."""
    return status.st_ino, status.st_mtime_ns, status.st_size


def _crc(file: BinaryIO, length: int) -> int:
    return zlib.crc32(os.pread(file.fileno(), length, 0))
