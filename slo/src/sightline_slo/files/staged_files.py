"""Writes many files, of which either all appear or none.

Files are written into a hidden directory one by one, and moved to their targets when the last one is complete. If a run
is killed, the next one deletes its hidden directory.
"""

import contextlib
import os
import shutil
import threading
from pathlib import Path
from queue import Queue
from typing import Self

from sightline_core import atomic_files

_PREFIX = ".sightline-slo-"


class Staging:
    """A context manager with a hidden directory for files that are not complete yet.

    Args:
        directory: an existing directory on the same file system as the targets.
        durable: whether files must survive a power failure; they are then flushed to the disk.
    """

    def __init__(self, directory: Path, *, durable: bool = False) -> None:
        self._directory = directory
        self._inside = directory / f"{_PREFIX}{os.getpid()}"
        self._moves: list[tuple[Path, Path]] = []
        self._flusher = _Flusher() if durable else None

    def __enter__(self) -> Self:
        """Create the hidden directory, and delete those of killed runs."""
        for leftover in self._directory.glob(f"{_PREFIX}*"):
            if leftover.is_dir() and not _is_running(leftover.name.removeprefix(_PREFIX)):
                shutil.rmtree(leftover, ignore_errors=True)
        # A killed run may have had the same process ID.
        shutil.rmtree(self._inside, ignore_errors=True)
        self._inside.mkdir()
        return self

    def __exit__(self, *_exception: object) -> None:
        """Delete the files that were not moved."""
        if self._flusher is not None:
            with contextlib.suppress(OSError):
                self._flusher.wait()
        shutil.rmtree(self._inside, ignore_errors=True)

    def add(self, target: Path, text: str) -> None:
        """Write a file that `move` moves to `target`."""
        file = self._inside / str(len(self._moves))
        with file.open("wb") as handle:
            handle.write(text.encode())
            if self._flusher is not None:
                handle.flush()
                self._flusher.flush(os.dup(handle.fileno()))
        self._moves.append((file, target))

    def move(self) -> None:
        """Move every file to its target. Each target is replaced atomically.

        Raises:
            OSError: a file could not be flushed, and none was moved; or a file could not be moved.
        """
        if self._flusher is not None:
            self._flusher.wait()
        created: set[Path] = set()
        for file, target in self._moves:
            if target.parent not in created:
                target.parent.mkdir(parents=True, exist_ok=True)
                created.add(target.parent)
            atomic_files.move(file, target)
        self._moves.clear()


class _Flusher:
    """Flushes files to the disk in a thread, while the next ones are written."""

    def __init__(self) -> None:
        # Limits the number of open files.
        self._open: Queue[int | None] = Queue(maxsize=32)
        self._error: OSError | None = None
        self._thread: threading.Thread | None = None

    def flush(self, descriptor: int) -> None:
        """Flush a file, and close its descriptor."""
        if self._thread is None:
            self._thread = threading.Thread(target=self._run, daemon=True)
            self._thread.start()
        self._open.put(descriptor)

    def wait(self) -> None:
        """Wait until all files are flushed.

        Raises:
            OSError: a file could not be flushed.
        """
        if self._thread is not None:
            self._open.put(None)
            self._thread.join()
            self._thread = None
        if self._error is not None:
            raise self._error

    def _run(self) -> None:
        while (descriptor := self._open.get()) is not None:
            try:
                os.fsync(descriptor)
            except OSError as error:
                self._error = self._error or error
            finally:
                os.close(descriptor)


def _is_running(process_id: str) -> bool:
    try:
        os.kill(int(process_id), 0)
    except ValueError, ProcessLookupError:
        return False
    except PermissionError:
        return True
    return True
