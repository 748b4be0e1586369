"""A spool in a file, with one in memory for the times when the file fails."""

import fcntl
import os
import sqlite3
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_synthetics.delivery.items import KEPT, HealthRecord, Item, State
from sightline_synthetics.delivery.spool import Spool

_MEMORY_BYTES = 64 * 2**20


class Storage:
    """Stores items without ever raising for the file. Whoever reads a record to replace it holds `lock`.

    Raises:
        SightlineError: a later release has written the file.
    """

    def __init__(self, path: Path, max_bytes: int) -> None:
        self._path = path
        self._max_bytes = max_bytes
        self._lock_descriptor: int | None = None
        self.lock = threading.RLock()
        self.problem = ""
        self.file: Spool | None = None
        with self.catching_errors():
            self.file = Spool(path, max_bytes)
        self.memory = Spool(None, min(max_bytes, _MEMORY_BYTES))

    @property
    def spools(self) -> list[Spool]:
        """The spools; that in memory has the newer items."""
        return [self.memory, self.file] if self.file else [self.memory]

    def close(self) -> None:
        """Close the spools."""
        self.restore()
        for spool in self.spools:
            spool.close()
        self._unlock()

    @contextmanager
    def catching_errors(self) -> Iterator[None]:
        """Turn an error of the file into `problem`."""
        try:
            yield
        except (sqlite3.Error, OSError) as error:
            why = error.strerror if isinstance(error, OSError) else error
            self.problem = f"cannot use the send queue {self._path} ({why}): results wait in memory until the exit"

    def add(self, build: Callable[[str], Sequence[Item]], records: Sequence[HealthRecord]) -> None:
        """Store the items that `build` returns for the ID of a spool."""
        with self.lock:
            if self.file:
                with self.catching_errors():
                    self.file.add(build(self.file.id), records)
                    self.problem = ""
                    return
            self.memory.add(build(self.memory.id), records)

    def has(self, key: str) -> bool:
        """Whether an item is known."""
        with self.lock, self.catching_errors():
            if any(spool.has(key) for spool in self.spools):
                return True
        return False

    def find_health_records(self, read: Callable[[Spool], Iterable[HealthRecord]]) -> list[HealthRecord]:
        """Return what `read` finds in the spools; of each check and location the newest."""
        records: list[HealthRecord] = []
        with self.lock:
            for spool in reversed(self.spools):
                with self.catching_errors():
                    records += read(spool)
        records.sort(key=lambda record: record.updated)
        return list({(record.env, record.journey, record.location): record for record in records}.values())

    def restore(self) -> None:
        """Move what is in memory to the file, if that works again."""
        with self.lock, self.catching_errors(), suppress(SightlineError):
            if self.file is None:
                self.file = Spool(self._path, self._max_bytes)
                self.problem = ""
            items, records = self.memory.list_items([State.WAITING, *KEPT]), self.memory.list_health_records()
            if items or (records and not self.problem):
                self.file.add(items, self.find_health_records(Spool.list_health_records))
                self.memory.close()
                # With a new ID, the next counts in memory cannot replace those that have moved.
                self.memory, self.problem = Spool(None, min(self._max_bytes, _MEMORY_BYTES)), ""

    @contextmanager
    def locked_for_sending(self, wait_s: float) -> Iterator[Spool | None]:
        """Yield the file's spool, unless another process is sending from it. A killed one releases the lock."""
        if self.file and self._lock_descriptor is None:
            with self.catching_errors(), suppress(BlockingIOError):
                self._lock_descriptor = _lock_file(self._path.with_name(f"{self._path.name}.lock"), wait_s)
        try:
            yield self.file if self._lock_descriptor is not None else None
        finally:
            # While the file does not know what was sent, another process would send it again.
            if self.file and self.file.saved:
                self._unlock()

    def _unlock(self) -> None:
        if self._lock_descriptor is not None:
            fcntl.flock(self._lock_descriptor, fcntl.LOCK_UN)  # a forked child may have the file open, too
            os.close(self._lock_descriptor)
            self._lock_descriptor = None


def _lock_file(path: Path, wait_s: float) -> int:
    descriptor = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)
    deadline = time.monotonic() + wait_s
    try:
        while time.monotonic() < deadline:
            with suppress(BlockingIOError):
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
                return descriptor
            time.sleep(0.05)
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        os.close(descriptor)
        raise
    return descriptor
