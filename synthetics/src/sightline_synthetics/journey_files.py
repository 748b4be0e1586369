"""The files of a directory of journeys, and whether they have changed."""

import os
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path

_PYTEST_CONFIGS = frozenset({"pytest.ini", "pytest.toml", "pyproject.toml", "tox.ini", "setup.cfg"})


def is_source(file: Path) -> bool:
    """Whether a file is code, YAML or pytest's configuration."""
    return file.suffix in {".py", ".yaml", ".yml"} or file.name in _PYTEST_CONFIGS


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
        self._others: set[Path] = set()
        self._loaded = self._seen = self._look()

    def has_changed(self, others: Iterable[Path] = ()) -> bool:
        """Return True once for each edit, when two calls have found the same files: they may be half written.

        `others` are more files to watch from now on.
        """
        added = set(others) - self._others
        self._others |= added
        self._loaded = _read_versions(added) | self._loaded
        before, self._seen = self._seen, self._look()
        if self._seen != before or self._seen == self._loaded:
            return False
        self._loaded = self._seen
        return True

    def _look(self) -> dict[Path, tuple[int, int, int]]:
        return _read_versions({*filter(is_source, list_files(self._directory)), *self._others})


def _read_versions(files: Iterable[Path]) -> dict[Path, tuple[int, int, int]]:
    versions = {}
    for file in files:
        with suppress(OSError):
            status = file.stat()
            versions[file] = status.st_ino, status.st_size, status.st_ctime_ns
    return versions
