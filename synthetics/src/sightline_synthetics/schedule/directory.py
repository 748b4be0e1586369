"""The files of a directory of journeys, and whether they have changed."""

from __future__ import annotations

import os
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterator

SOURCES = frozenset({".py", ".yaml", ".yml"})


def list_files(directory: Path) -> Iterator[Path]:
    """Yield the files in and below a directory in order, without hidden ones, caches and installed packages."""
    for parent, folders, files in os.walk(directory):
        folders[:] = sorted(name for name in folders if _is_own(Path(parent, name)))
        yield from (Path(parent, name) for name in sorted(files) if not name.startswith("."))


def _is_own(folder: Path) -> bool:
    foreign = folder.name.startswith(".") or folder.name in {"__pycache__", "node_modules"}
    return not foreign and not os.path.lexists(folder / "pyvenv.cfg")


class Watcher:
    """Notices edits by polling, which also works for the links that Kubernetes swaps in a ConfigMap's volume."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._loaded = self._seen = self._look()

    def has_changed(self) -> bool:
        """Return True once for each edit, when two calls have found the same files: they may be half written."""
        before, self._seen = self._seen, self._look()
        if self._seen != before or self._seen == self._loaded:
            return False
        self._loaded = self._seen
        return True

    def _look(self) -> list[tuple[Path, int, int, int]]:
        found = []
        for file in list_files(self._directory):
            if file.suffix in SOURCES:
                try:
                    status = file.stat()
                except OSError:
                    continue
                found.append((file, status.st_ino, status.st_size, status.st_ctime_ns))
        return found
