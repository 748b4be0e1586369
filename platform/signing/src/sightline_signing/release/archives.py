"""Lists the members of a zip or tar archive with their digests, in bounded memory. Nothing is extracted."""

import gzip
import hashlib
import stat
import tarfile
import zipfile
import zlib
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import IO, Any, cast

_MIB = 1024**2
_MAX_LISTING_BYTES = 32 * _MIB
"""The limit for the names of all members, each with 150 bytes more: about 150,000 members."""
_MAX_HEADER_BYTES = _MIB // 2
"""Less than 1 MiB, because newer versions of `tarfile` read a larger header in pieces of that size."""
_MAX_EXPANSION_RATIO = 200
"""How many times larger than the archive its content may be."""


class UnlistableError(Exception):
    """An archive is damaged or too large; the message says which."""


@dataclass(frozen=True, slots=True)
class Member:
    """What can differ between two builds, as text. Each field is a kind of difference."""

    content: str
    mode: str
    time: str
    owner: str = ""
    attributes: str = ""


class _ShortReads:
    """A file that refuses long reads: both libraries read a header or a directory at once, whatever its size."""

    def __init__(self, file: IO[bytes] | gzip.GzipFile, limit: int) -> None:
        self._file, self._limit = file, limit

    def read(self, size: int = -1) -> bytes:
        if size > self._limit:
            raise UnlistableError("a header is too large")
        return self._file.read(size if size >= 0 else self._limit)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._file, name)


class _Hasher:
    """Hashes the members of one archive, up to a total size."""

    def __init__(self, path: Path) -> None:
        self._left = path.stat().st_size * _MAX_EXPANSION_RATIO + 64 * _MIB

    def describe(self, file: IO[bytes]) -> str:
        digest, size = hashlib.sha256(), 0
        while piece := file.read(_MIB // 4):
            digest.update(piece)
            size += len(piece)
            self.spend(len(piece))
        return f"{size} bytes, sha256:{digest.hexdigest()[:12]}"

    def spend(self, size: int) -> None:
        self._left -= size
        if self._left < 0:
            raise UnlistableError(f"it expands more than {_MAX_EXPANSION_RATIO} times")


def list_members(path: Path) -> dict[str, Member] | None:
    """Return the members in their order; None if the file is not an archive. A repeated name gets a number.

    Raises:
        UnlistableError: It is damaged or too large.
        OSError: It cannot be opened.
    """
    with path.open("rb") as file:
        head = file.read(262)
        file.seek(0)
        if head.startswith(b"PK"):
            return _collect(_read_zip(file, _Hasher(path)))
        if head.startswith(b"\x1f\x8b"):
            return _collect(_read_tar(gzip.GzipFile(fileobj=file), _Hasher(path)))
        return _collect(_read_tar(file, _Hasher(path))) if head.endswith(b"ustar") else None


def _collect(members: Iterator[tuple[str, Member]]) -> dict[str, Member]:
    listed: dict[str, Member] = {}
    size = 0
    try:
        for name, member in members:
            size += 150 + len(name) + len(member.content) + len(member.owner)
            if size > _MAX_LISTING_BYTES:
                raise UnlistableError("it has too many members")
            listed[f"{name} (member {len(listed) + 1})" if name in listed else name] = member
    # RuntimeError: an encrypted member, a newer zip format, or an endless chain of headers.
    except (tarfile.TarError, zipfile.BadZipFile, zlib.error, OSError, EOFError, ValueError, RuntimeError) as error:
        raise UnlistableError(f"it is damaged, or no tar or zip archive ({str(error)[:100]})") from error
    return listed


def _read_zip(file: IO[bytes], hasher: _Hasher) -> Iterator[tuple[str, Member]]:
    with zipfile.ZipFile(cast("IO[bytes]", _ShortReads(file, _MAX_LISTING_BYTES // 4))) as archive:
        for info in archive.infolist():
            # zipfile limits how much one read expands only for these methods.
            if info.compress_type in {zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED}:
                with archive.open(info) as opened:
                    content = hasher.describe(opened)
            else:
                content = f"{info.file_size} bytes, CRC {info.CRC:08x}"
            time = "{}-{:02}-{:02} {:02}:{:02}:{:02}".format(*info.date_time)
            mode = f"{stat.S_IMODE(info.external_attr >> 16):04o}"
            yield info.filename, Member(content, mode, time, attributes=_abridge(info.extra + info.comment))


def _read_tar(file: IO[bytes] | gzip.GzipFile, hasher: _Hasher) -> Iterator[tuple[str, Member]]:
    with tarfile.open(fileobj=cast("IO[bytes]", _ShortReads(file, _MAX_HEADER_BYTES)), mode="r:") as archive:
        while (info := archive.next()) is not None:
            archive.members.clear()  # type: ignore[attr-defined]  # it would keep every header
            if info.isreg() and (opened := archive.extractfile(info)):
                content = hasher.describe(opened)
            else:
                hasher.spend(abs(info.size))
                content = "a folder" if info.isdir() else f"a link to {info.linkname}" if info.linkname else "a device"
            owner = f"{info.uid}:{info.gid}" + (f" ({info.uname}:{info.gname})" if info.uname or info.gname else "")
            extended = sorted(pair for pair in info.pax_headers.items() if pair[0] not in {"path", "linkpath", "mtime"})
            attributes = _abridge(ascii(extended).encode() if extended else b"")
            yield info.name, Member(content, f"{info.mode:04o}", _format_time(info.mtime), owner, attributes)


def _abridge(data: bytes) -> str:
    return f"sha256:{hashlib.sha256(data).hexdigest()[:12]}" if data else "none"


def _format_time(seconds: float) -> str:
    try:
        return (datetime.fromtimestamp(0, UTC) + timedelta(seconds=seconds)).isoformat(" ").removesuffix("+00:00")
    except OverflowError, ValueError:
        return "an invalid time"
