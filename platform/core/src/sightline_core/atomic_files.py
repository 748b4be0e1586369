"""Writes files atomically: readers see the old or the new content, never a part.

Regular files are replaced by a rename. Devices, pipes, sockets and `/dev/stdout` are written to. Links are followed.
"""

import errno
import os
import re
import socket
import stat
import sys
import tempfile
from contextlib import suppress
from pathlib import Path

from sightline_core.errors import SightlineError

_MAX_LINKS = 40  # as in Linux
_DESCRIPTOR = re.compile(r"/(?:dev|proc/(?:self|thread-self))/fd/(\d+)")
_NOT_REPLACEABLE = frozenset({errno.EBUSY, errno.EACCES, errno.EPERM, errno.EROFS})
"""The errors for mounted files, and for files in directories without write permission."""


def write_bytes(path: Path, content: bytes, *, mode: int | None = None) -> bool:
    """Write a file atomically.

    Parent directories are created. A file that has this content already is not changed. `mode` sets the permissions
    from the start; by default, an existing file keeps its own.

    Pipes wait for their reader. A file that cannot be replaced, such as one mounted into a container, is written in
    place, which is not atomic.

    Returns:
        Whether the file has changed; always true if it is not a regular file.

    Raises:
        OSError: it cannot be written; an existing file is unchanged.
    """
    if write_through(path, content):
        return True
    existing = _status(path)
    # Replace the target of a link, not the link.
    path = Path(os.path.realpath(path))
    if existing is not None and mode in (None, existing.st_mode & 0o7777) and _has_content(path, existing, content):
        return False
    path.parent.mkdir(parents=True, exist_ok=True)
    try:
        _replace(path, content, existing, mode)
    except OSError as error:
        # Private content must not be written to a file of another user.
        private = existing is not None and mode is not None and existing.st_uid != os.getuid()
        if existing is None or private or error.errno not in _NOT_REPLACEABLE or not os.access(path, os.W_OK):
            raise
        _write_in_place(path, content, mode)
    return True


def write_text(path: Path, text: str) -> bool:
    """Write `text` as UTF-8; see `write_bytes`."""
    return write_bytes(path, text.encode())


def write_new(path: Path, text: str) -> bool:
    """Write a file unless its name is taken; return whether it was written.

    Raises:
        SightlineError: it cannot be written.
    """
    if os.path.lexists(path):
        return False
    try:
        write_text(path, text)
    except OSError as error:
        raise SightlineError("cannot write a file", where=str(path), why=str(error.strerror)) from error
    return True


def write_through(path: Path, content: bytes) -> bool:
    """Write to a device, pipe or socket; return False without writing if the path is a regular file or does not exist.

    Raises:
        OSError: it cannot be written, or is a directory.
    """
    descriptor = open_through(path)
    if descriptor is None:
        return False
    try:
        rest = memoryview(content)
        while rest:
            rest = rest[os.write(descriptor, rest) :]
    finally:
        os.close(descriptor)
    return True


def open_through(path: Path) -> int | None:
    """Open a device, pipe or socket for writing; return None if the path is a regular file or does not exist.

    The caller closes the descriptor. Pipes wait for their reader.

    Raises:
        OSError: it cannot be opened for writing.
    """
    given = find_descriptor(path)
    if given is not None:
        for stream in (sys.stdout, sys.stderr):
            # Earlier output must come first.
            with suppress(AttributeError, ValueError):
                stream.flush()
        return os.dup(given)
    existing = _status(path)
    if existing is None or stat.S_ISREG(existing.st_mode):
        return None
    return _connect(path) if stat.S_ISSOCK(existing.st_mode) else os.open(path, os.O_WRONLY)


def move(source: Path, target: Path) -> None:
    """Move a file to `target`, with the owner and permissions of the file that it replaces.

    Both must be on the same file system. Devices, pipes and sockets are written to.

    Raises:
        OSError: the target cannot be written; an existing file is unchanged.
    """
    with suppress(FileNotFoundError):
        existing = target.lstat()
        if not stat.S_ISREG(existing.st_mode):
            write_bytes(target, source.read_bytes())
            return
        _copy_owner_and_mode(source, existing)
    try:
        source.replace(target)
    except OSError as error:
        if error.errno not in _NOT_REPLACEABLE:
            raise
        write_bytes(target, source.read_bytes())


def _status(path: Path) -> os.stat_result | None:
    try:
        return path.stat()
    except FileNotFoundError:
        return None


def _has_content(path: Path, existing: os.stat_result, content: bytes) -> bool:
    return existing.st_size == len(content) and path.read_bytes() == content


def _replace(path: Path, content: bytes, existing: os.stat_result | None, mode: int | None) -> None:
    descriptor, name = tempfile.mkstemp(dir=path.parent, prefix=f".{path.name}.", suffix=".tmp")
    temporary = Path(name)
    try:
        with os.fdopen(descriptor, "wb") as handle:
            handle.write(content)
            handle.flush()
            os.fsync(handle.fileno())
        if mode is not None:
            temporary.chmod(mode)
        elif existing is not None:
            _copy_owner_and_mode(temporary, existing)
        else:
            temporary.chmod(0o666 & ~_umask())
        temporary.replace(path)
    except BaseException:
        temporary.unlink(missing_ok=True)
        raise


def _copy_owner_and_mode(new: Path, old: os.stat_result) -> None:
    """Copy the owner and permissions of the replaced file."""
    if (old.st_uid, old.st_gid) != (os.getuid(), os.getgid()):
        # Root in a container must not become the owner of files in mounted directories.
        with suppress(PermissionError):
            os.chown(new, old.st_uid, old.st_gid)
    new.chmod(stat.S_IMODE(old.st_mode))


def _write_in_place(path: Path, content: bytes, mode: int | None) -> None:
    with path.open("r+b") as handle:
        if mode is not None:
            os.fchmod(handle.fileno(), mode)
        handle.truncate()
        handle.write(content)
        handle.flush()
        os.fsync(handle.fileno())


def _connect(path: Path) -> int:
    """Connect to a Unix socket, as a stream or, if that fails, for datagrams."""
    for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM):
        with socket.socket(socket.AF_UNIX, kind) as connection:
            try:
                connection.connect(str(path))
            except OSError as error:
                if error.errno == errno.EPROTOTYPE and kind == socket.SOCK_STREAM:
                    continue
                raise
            return connection.detach()
    raise AssertionError("the last kind is connected or refused")


def find_descriptor(path: Path) -> int | None:
    """Return the descriptor of this process that a path refers to, also by links; None if it is not one.

    Opening `/dev/stdout` again would overwrite a redirected file from its start.
    """
    name = os.path.abspath(path)  # noqa: PTH100 - links are followed one by one
    for _ in range(_MAX_LINKS):
        match = _DESCRIPTOR.fullmatch(name)
        if match:
            return int(match[1])
        try:
            name = os.path.normpath(os.path.join(os.path.dirname(name), os.readlink(name)))  # noqa: PTH115, PTH118, PTH120 - as above
        except OSError:
            return None
    return None


def _umask() -> int:
    # The umask can only be read by setting it.
    current = os.umask(0)
    os.umask(current)
    return current
