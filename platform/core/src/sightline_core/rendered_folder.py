"""Writes rendered files into a folder, and deletes files of earlier runs that are no longer rendered.

A manifest, a file in the folder that the caller names, lists the written files; other files are never changed. It is
written first with the old and the new names, and at the end with the new ones, so that the next run can clean up after
an interruption. Concurrent runs for the same folder wait for each other.
"""

import fcntl
import json
import os
import re
import stat
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from typing import Any

from sightline_core import atomic_files
from sightline_core.errors import SightlineError


@dataclass(frozen=True, slots=True)
class Difference:
    """The paths in a folder that are changed, missing, or no longer rendered."""

    changed: tuple[str, ...]
    missing: tuple[str, ...]
    stale: tuple[str, ...]

    def __bool__(self) -> bool:
        """Return whether there is any difference."""
        return bool(self.changed or self.missing or self.stale)

    def describe(self, *, written: bool) -> Iterator[str]:
        """Yield a line for each path: what was done to it, or how it differs."""
        words = ("written", "written", "deleted") if written else ("differs", "is missing", "no longer rendered")
        for names, word in zip((self.changed, self.missing, self.stale), words, strict=True):
            for name in names:
                yield f"{name}: {word}"


def compare(folder: Path, files: Mapping[str, str], manifest: str, *, only: Collection[str] = ()) -> Difference:
    """Compare a folder with the rendered files. With `only`, files are stale only in these subfolders.

    Raises:
        SightlineError: The folder cannot be read.
    """
    changed, missing = [], []
    for name, text in files.items():
        place = folder / name
        try:
            # Do not read pipes and devices.
            if not stat.S_ISREG(place.stat().st_mode) or place.read_bytes() != text.encode():
                changed.append(name)
        except FileNotFoundError, NotADirectoryError:
            missing.append(name)
        except OSError as error:
            raise _io_error("read", place, error) from error
    earlier = {name for name in read_manifest(folder / manifest) if _is_within(name, only)}
    stale = sorted(name for name in earlier - set(files) if (folder / name).exists())
    return Difference(tuple(changed), tuple(missing), tuple(stale))


def write(folder: Path, files: Mapping[str, str], manifest: str, *, only: Collection[str] = ()) -> Difference:
    """Write the files, and return what was changed. With `only`, files are deleted only in these subfolders.

    Raises:
        SightlineError: A file cannot be written. Each file has either its old or its new content.
    """
    place = folder / manifest
    try:
        with _lock(folder):
            return _write(folder, files, manifest, only)
    except OSError as error:
        raise _io_error("write", place, error) from error


def _write(folder: Path, files: Mapping[str, str], manifest: str, only: Collection[str]) -> Difference:
    done = compare(folder, files, manifest, only=only)
    place = folder / manifest
    names = {*read_manifest(folder / manifest), *files}
    try:
        _write_manifest(folder / manifest, names)
        _delete_unfinished(folder, {manifest, *names})
        for name in (*done.changed, *done.missing):
            place = folder / name
            atomic_files.write_text(place, files[name])
        for name in done.stale:
            place = folder / name
            place.unlink(missing_ok=True)
            _delete_empty(folder, place.parent)
        place = folder / manifest
        _write_manifest(folder / manifest, {*files, *(name for name in names if not _is_within(name, only))})
    except OSError as error:
        raise _io_error("write", place, error) from error
    return done


def _is_within(name: str, only: Collection[str]) -> bool:
    return not only or name.partition("/")[0] in only


@contextmanager
def _lock(folder: Path) -> Iterator[None]:
    """Lock the folder itself, which requires no lock file."""
    folder.mkdir(parents=True, exist_ok=True)
    held = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    try:
        # Continue without a lock if the file system does not support it.
        with suppress(OSError):
            fcntl.flock(held, fcntl.LOCK_EX)
        yield
    finally:
        os.close(held)


def _delete_unfinished(folder: Path, names: Iterable[str]) -> None:
    """Delete temporary files that `atomic_files` left when an earlier run was killed."""
    files = {folder / name for name in names}
    for parent in {file.parent for file in files}:
        for path in parent.iterdir() if parent.is_dir() else ():
            unfinished = re.fullmatch(r"\.(.+)\.\w{8}\.tmp", path.name)
            if unfinished and parent / unfinished[1] in files:
                path.unlink(missing_ok=True)


def _delete_empty(folder: Path, emptied: Path) -> None:
    while emptied != folder and not any(emptied.iterdir()):
        emptied.rmdir()
        emptied = emptied.parent


def _write_manifest(path: Path, names: Iterable[str]) -> None:
    atomic_files.write_text(path, json.dumps({"version": 1, "files": sorted(names)}, indent=1) + "\n")


def read_manifest(path: Path) -> list[str]:
    """Return the names of the files that were written; a `SightlineError` if the manifest is damaged."""
    try:
        names: Any = json.loads(path.read_text(encoding="utf-8"))["files"]
    except FileNotFoundError, NotADirectoryError:
        return []
    except (OSError, ValueError, TypeError, KeyError, RecursionError) as error:
        raise _manifest_error(path, str(error)) from error
    if not isinstance(names, list) or not all(isinstance(name, str) for name in names):
        raise _manifest_error(path, "`files` must be a list of strings")
    # A manifest must not cause the deletion of files outside of the folder.
    return [name for name in names if name and not PurePosixPath(name).is_absolute() and ".." not in name.split("/")]


def _manifest_error(path: Path, why: str) -> SightlineError:
    help_text = "delete it, and delete outdated files of earlier runs yourself"
    return SightlineError("cannot read the manifest", where=str(path), why=why, help=help_text)


def _io_error(verb: str, place: Path, error: OSError) -> SightlineError:
    return SightlineError(f"cannot {verb} the file", where=str(place), why=str(error.strerror or error))
