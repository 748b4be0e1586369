"""Files and folders of this machine, and pipes."""

import io
import os
import re
import select
import stat
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_secops.events.formats.decoder import PIECE

if TYPE_CHECKING:
    from sightline_secops.events.formats.reader import Source

_DOWNLOADING = re.compile(r"\.json\.gz\.[0-9A-Za-z]{8}$")
"""How `aws s3 sync` names a file until it is complete."""


@dataclass(frozen=True, slots=True)
class File:
    """A file or an object, as a listing shows it.

    Attributes:
        name: Its path or URL.
        version: Changes whenever its content does.
        size: In bytes.
        modified: In seconds since 1970.
        open: Raises OSError if this file cannot be read, and SightlineError if none can.
        rotated_from: The log that was asked for, if this file is only next to it and has a name like a rotated one.
        lane: The prefix under which CloudTrail delivers it in order of time, if any.
        prefetch: Starts to download it.
    """

    name: str
    version: str
    size: int
    modified: float
    open: Callable[[], Source]
    rotated_from: str = ""
    lane: str = ""
    prefetch: Callable[[], None] | None = None


class _Opened:
    def __init__(self, path: str) -> None:
        self._file = io.FileIO(path)

    def read(self) -> bytes:
        return self._file.read(PIECE)

    def seek(self, offset: int) -> bool:
        self._file.seek(offset)
        return True

    def close(self) -> None:
        self._file.close()


class Pipe:
    """Standard input or a named pipe. Unless it is `blocking`, `read` never waits."""

    def __init__(self, stream: io.BufferedIOBase, *, blocking: bool, owned: bool) -> None:
        self._stream = stream
        self._blocking = blocking
        self._owned = owned
        self.has_ended = False

    def wait(self, seconds: float) -> bool:
        """Wait until there is something to read, and return whether there is."""
        try:
            return bool(select.select([self._stream], [], [], seconds)[0])
        except OSError, ValueError:
            return True  # it is in memory

    def read(self) -> bytes:
        """See `Source`."""
        if self.has_ended or not (self._blocking or self.wait(0)):
            return b""
        piece = self._stream.read1(PIECE)
        self.has_ended = not piece
        return piece

    def seek(self, offset: int) -> bool:  # noqa: ARG002 - as in `Source`
        """See `Source`."""
        return False

    def close(self) -> None:
        """See `Source`."""
        if self._owned:
            self._stream.close()


def is_pipe(path: str) -> bool:
    """Return whether a path can be read only once, as that of `<(command)`."""
    try:
        mode = Path(path).stat().st_mode
    except OSError, ValueError:
        return False
    return stat.S_ISFIFO(mode) or stat.S_ISSOCK(mode) or (stat.S_ISCHR(mode) and path == "/dev/stdin")


def show(path: str) -> str:
    """Return a path as valid Unicode."""
    return os.fsencode(path).decode(errors="backslashreplace")


def is_within(name: str, path: str) -> bool:
    """Return whether a file or object is at or below a path. All are below the empty path."""
    return not path or Path(name).absolute().is_relative_to(Path(path).absolute())


def list_path(path: str, *, must_exist: bool) -> Iterator[File]:
    """Yield a file and those that may be its rotated versions, or all files below a folder that are not hidden.

    Raises:
        SightlineError: The path cannot be read.
    """
    try:
        if Path(path).is_dir():
            yield from _walk(path)
            return
        if must_exist:
            Path(path).open("rb").close()
    except (OSError, ValueError) as error:
        why = getattr(error, "strerror", None) or str(error)
        advice = "give a file, a folder, s3://BUCKET/PREFIX, or - for standard input"
        raise SightlineError("cannot read the logs", where=show(path), why=why, help=advice) from error
    yield from _describe(path)
    yield from _list_rotated(path)


def _walk(top: str) -> Iterator[File]:
    folders, visited = [top], set()
    while folders:
        folder = folders.pop()
        try:
            status = Path(folder).stat()
            if (status.st_dev, status.st_ino) in visited:
                continue
            visited.add((status.st_dev, status.st_ino))
            with os.scandir(folder) as entries:
                for entry in entries:
                    if entry.name.startswith(".") or _DOWNLOADING.search(entry.name):
                        continue
                    if entry.is_dir(follow_symlinks=False) or (entry.is_symlink() and Path(entry.path).is_dir()):
                        folders.append(entry.path)
                    else:
                        yield from _describe(entry.path)
        except OSError:
            if folder == top:
                raise
            # Opening it fails in the same way, and is reported like an unreadable file.
            yield File(show(folder), "", 1, 0, partial(_Opened, folder))


def _list_rotated(path: str) -> Iterator[File]:
    """Yield `audit.log.1`, `audit.log-20260131.gz` or `audit-2026-01-31T12-00-00.000.log` for `audit.log`."""
    log = Path(path)
    rotated = re.compile(rf"{re.escape(log.name)}[.-](?:\d.*|old|gz)|{re.escape(log.stem)}-\d{{4}}-\d\d-\d\dT.*")
    try:
        names = sorted(file.name for file in log.parent.iterdir() if rotated.fullmatch(file.name))
    except OSError:
        return
    for name in names:
        yield from _describe(path.removesuffix(log.name) + name, rotated_from=show(path))


def _describe(path: str, rotated_from: str = "") -> Iterator[File]:
    try:
        status = os.stat(path)  # noqa: PTH116 - a Path for each of a million files is slow
    except FileNotFoundError, NotADirectoryError:
        return
    except OSError:
        yield File(show(path), "", 1, 0, partial(_Opened, path), rotated_from)
        return
    if stat.S_ISREG(status.st_mode) and status.st_size:
        version = f"{status.st_ino} {status.st_size} {status.st_mtime_ns}"
        yield File(show(path), version, status.st_size, status.st_mtime, partial(_Opened, path), rotated_from)
