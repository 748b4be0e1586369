"""Follow log files in JSON Lines format.

The position in a file is saved in the same transaction as its records, so that each line is stored exactly once, even
after a crash. A file is identified by its inode and first bytes. A rotated file is read to its end before the new one;
a truncated file is read from its start. An incomplete last line is read when it is complete.
"""

import codecs
import glob
import os
import threading
import time
import zlib
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, BinaryIO

from sightline_core import fast_json
from sightline_local.intake import log_records
from sightline_local.store import Store
from sightline_local.store.arrow_batches import LogColumns

if TYPE_CHECKING:
    from sightline_local.intake.counters import Counter

_CHUNK = 1024 * 1024
_FINGERPRINT_BYTES = 256
PERIOD_S = 0.2


class _File:
    """An open file and the position up to which it is read."""

    def __init__(self, handle: BinaryIO, position: int) -> None:
        self.handle = handle
        self.position = position
        status = os.fstat(handle.fileno())
        self.inode = (status.st_dev, status.st_ino)
        self.skipping = False

    def identity(self) -> str:
        length = min(self.position, _FINGERPRINT_BYTES)
        return f"{self.inode[0]}:{self.inode[1]}:{length}:{zlib.crc32(_head(self.handle, length))}"

    def matches(self, identity: str) -> bool:
        device, inode, length, mark = (int(part) for part in identity.split(":"))
        return (device, inode) == self.inode and zlib.crc32(_head(self.handle, length)) == mark


class Tail:
    """Follows the files that match, in a thread."""

    def __init__(
        self, store: Store, globs: Sequence[str], counter: Counter, clock: Callable[[], float] = time.time
    ) -> None:
        self._store = store
        self._globs = globs
        self._counter = counter
        self._clock = clock
        self._known = store.offsets()
        self._files: dict[str, _File] = {}
        self._stopping = threading.Event()
        self._thread: threading.Thread | None = None
        self.last_failure = ""

    def start(self) -> None:
        """Start the thread."""
        self._thread = threading.Thread(target=self._run, name="tail", daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """Read new lines once more, stop the thread, close the files."""
        self._stopping.set()
        if self._thread is not None:
            self._thread.join(5)
        for file in self._files.values():
            file.handle.close()
        self._files.clear()

    def step(self) -> int:
        """Read new lines of all files. Return their number."""
        paths = {path for pattern in self._globs for path in glob.glob(pattern)}  # noqa: PTH207 - Path.glob does not accept absolute patterns
        return sum(self._follow(path) for path in sorted(paths))

    def _run(self) -> None:
        while True:
            last = self._stopping.is_set()
            try:
                while self.step() and not last:
                    pass
            except OSError as error:
                self.last_failure = str(error)
            if last:
                return
            self._stopping.wait(PERIOD_S)

    def _follow(self, path: str) -> int:
        file = self._files.get(path)
        if file is None:
            opened = self._open(path)
            if opened is None:
                return 0
            file = self._files[path] = opened
        lines = self._read(path, file)
        if lines:
            return lines
        try:
            status = Path(path).stat()
        except FileNotFoundError:
            return 0
        if (status.st_dev, status.st_ino) != file.inode:
            # The rotated file is read to its end; continue with the new one.
            file.handle.close()
            del self._files[path]
            self._known.pop(path, None)
            return self._follow(path)
        if status.st_size < file.position:
            file.position = 0
            return self._read(path, file)
        return 0

    def _open(self, path: str) -> _File | None:
        try:
            handle = Path(path).open("rb")  # noqa: SIM115 - kept open, so that it can be read to its end after a rotation
        except OSError:
            return None
        file = _File(handle, 0)
        known = self._known.get(path)
        if known is not None and file.matches(known[0]) and os.fstat(handle.fileno()).st_size >= known[1]:
            file.position = known[1]
        return file

    def _read(self, path: str, file: _File) -> int:
        data = os.pread(file.handle.fileno(), _CHUNK, file.position)
        end = data.rfind(b"\n") + 1
        if not end:
            if len(data) == _CHUNK:
                # Skip a line longer than 1 MB.
                file.position += len(data)
                file.skipping = True
                self._counter.reject("a line is longer than 1 MB")
                return 1
            return 0
        columns = LogColumns()
        now = int(self._clock() * 1e9)
        lines = data[: end - 1].removeprefix(codecs.BOM_UTF8).split(b"\n")
        if file.skipping:
            del lines[0]
        for line in lines:
            if line.strip():
                log_records.append(columns, read_line(line), service=Path(path).stem, now_ns=now)
        before = file.position
        file.position += end
        if not self._store.offer_logs(columns, {path: (file.identity(), file.position)}):
            file.position = before  # the queue is full: read the lines again later
            return 0
        file.skipping = False
        self._counter.count(len(columns), taken=True)
        return len(lines) or 1


def read_line(line: bytes) -> dict[str, object]:
    """Return a line as a record; a line that is not a JSON object, such as a traceback, is its message."""
    try:
        decoded = fast_json.loads(line)
    except ValueError:
        decoded = None
    return decoded if isinstance(decoded, dict) else {"message": line.decode("utf-8", "replace").rstrip("\r")}


def _head(handle: BinaryIO, length: int) -> bytes:
    return os.pread(handle.fileno(), length, 0)
