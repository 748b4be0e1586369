"""A spool in a file, with one in memory for the times when the file fails."""

from __future__ import annotations

import fcntl
import os
import sqlite3
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_synthetics.delivery.items import KEPT, Item, Standing, State
from sightline_synthetics.delivery.spool import Spool

_MEMORY_BYTES = 64 * 2**20


class Storage:
    """Stores items without ever raising for the file. Whoever reads a standing to replace it holds `lock`.

    Raises:
        SightlineError: a later release has written the file.
    """

    def __init__(self, path: Path, max_bytes: int) -> None:
        self._path = path
        self._max_bytes = max_bytes
        self._turn: int | None = None
        self.lock = threading.RLock()
        self.problem = ""
        self.file: Spool | None = None
        with self.guarding():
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
        self._end_turn()

    @contextmanager
    def guarding(self) -> Iterator[None]:
        """Turn an error of the file into `problem`."""
        try:
            yield
        except (sqlite3.Error, OSError) as error:
            why = error.strerror if isinstance(error, OSError) else error
            self.problem = f"cannot use the spool {self._path} ({why}): results wait in memory, not beyond the exit"

    def add(self, build: Callable[[str], Sequence[Item]], standings: Sequence[Standing]) -> None:
        """Store the items that `build` returns for the ID of a spool."""
        with self.lock:
            if self.file:
                with self.guarding():
                    self.file.add(build(self.file.id), standings)
                    self.problem = ""
                    return
            self.memory.add(build(self.memory.id), standings)

    def has(self, key: str) -> bool:
        """Whether an item is known."""
        with self.lock, self.guarding():
            if any(spool.has(key) for spool in self.spools):
                return True
        return False

    def find_standings(self, read: Callable[[Spool], Iterable[Standing]]) -> list[Standing]:
        """Return what `read` finds in the spools; of each check and location the newest."""
        found: list[Standing] = []
        with self.lock:
            for spool in reversed(self.spools):
                with self.guarding():
                    found += read(spool)
        found.sort(key=lambda each: each.updated)
        return list({(each.env, each.journey, each.location): each for each in found}.values())

    def restore(self) -> None:
        """Move what is in memory to the file, if that works again."""
        with self.lock, self.guarding(), suppress(SightlineError):
            if self.file is None:
                self.file = Spool(self._path, self._max_bytes)
                self.problem = ""
            items, standings = self.memory.list_items([State.WAITING, *KEPT]), self.memory.list_standings()
            if items or (standings and not self.problem):
                self.file.add(items, self.find_standings(Spool.list_standings))
                self.memory.close()
                # With a new ID, the next counts in memory cannot replace those that have moved.
                self.memory, self.problem = Spool(None, min(self._max_bytes, _MEMORY_BYTES)), ""

    @contextmanager
    def taking_turn(self, wait_s: float) -> Iterator[Spool | None]:
        """Yield the file's spool, unless another process is sending from it. A killed one's turn ends at once."""
        if self.file and self._turn is None:
            with self.guarding(), suppress(BlockingIOError):
                self._turn = _lock_file(self._path.with_name(f"{self._path.name}.lock"), wait_s)
        try:
            yield self.file if self._turn is not None else None
        finally:
            # While the file does not know what was sent, another process would send it again.
            if self.file and self.file.saved:
                self._end_turn()

    def _end_turn(self) -> None:
        if self._turn is not None:
            fcntl.flock(self._turn, fcntl.LOCK_UN)  # a forked child may have the file open, too
            os.close(self._turn)
            self._turn = None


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
