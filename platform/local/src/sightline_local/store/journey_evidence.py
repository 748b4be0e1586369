"""The evidence of journey runs: files in the data directory, with a limit on their total size."""

import re
import shutil
import threading
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from sightline_core import atomic_files

FILES = ("screenshot.png", "console.log", "network.har", "trace.zip")
RUN_ID = re.compile(r"[0-9a-f]{32}")
NAME = re.compile(rf"try-[1-9]/(?:{'|'.join(map(re.escape, FILES))})")
MIN_FILE_BYTES = 16 * 1024
"""Smaller files count as this size, which also limits the number of files."""


class _Run(NamedTuple):
    written_at: float
    size: int


class Evidence:
    """The files `RUN_ID/try-N/FILE` of a folder. Thread-safe. Callers check IDs by `RUN_ID` and names by `NAME`."""

    def __init__(self, folder: Path, limit_bytes: int, clock: Callable[[], float]) -> None:
        self._folder = folder
        self._limit_bytes = limit_bytes
        self._clock = clock
        self._lock = threading.Lock()
        runs = {
            path.name: _Run(max((file.stat().st_mtime for file in path.rglob("*")), default=0), _measure(path))
            for path in folder.glob("*/")
            if RUN_ID.fullmatch(path.name)
        }
        self._runs = dict(sorted(runs.items(), key=lambda item: item[1]))
        self._size = sum(run.size for run in runs.values())

    def save(self, run_id: str, name: str, content: bytes) -> None:
        """Write or replace a file. If the limit is exceeded, the evidence of the oldest other runs is deleted.

        Raises:
            OSError: it cannot be written.
        """
        with self._lock:
            try:
                atomic_files.write_bytes(self._folder / run_id / name, content, mode=0o600)
            finally:
                # Also after a failure, whose empty folders must expire.
                size = _measure(self._folder / run_id)
                self._size += size - self._runs.pop(run_id, _Run(0, 0)).size
                self._runs[run_id] = _Run(self._clock(), size)
            while self._size > self._limit_bytes and len(self._runs) > 1:
                self._delete(next(iter(self._runs)))

    def locate(self, run_id: str, name: str) -> Path:
        """Return the path of a file, which may not exist."""
        return self._folder / run_id / name

    def list_files(self, run_id: str) -> dict[str, int]:
        """Return the sizes of a run's files by name, sorted."""
        sizes = {}
        with self._lock, suppress(OSError):
            for path in sorted((self._folder / run_id).glob("*/*")):
                if NAME.fullmatch(name := f"{path.parent.name}/{path.name}"):
                    sizes[name] = path.stat().st_size
        return sizes

    def prune(self, before: float) -> None:
        """Delete the evidence that was written before a Unix second."""
        with self._lock:
            for run_id in [run_id for run_id, run in self._runs.items() if run.written_at < before]:
                self._delete(run_id)

    def _delete(self, run_id: str) -> None:
        self._size -= self._runs.pop(run_id).size
        shutil.rmtree(self._folder / run_id, ignore_errors=True)


def _measure(folder: Path) -> int:
    return sum(max(path.stat().st_size, MIN_FILE_BYTES) for path in folder.glob("*/*"))
