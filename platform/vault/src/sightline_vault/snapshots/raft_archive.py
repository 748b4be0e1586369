"""Reads a Raft snapshot, a gzipped tar of four files, completely and in constant memory.

Format: `archive.go` of <https://github.com/hashicorp/raft-snapshot>. OpenBao has a copy of it.
"""

import hashlib
import json
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from typing import BinaryIO

from sightline_vault.snapshots.archive import Member, decompress, read_members
from sightline_vault.snapshots.errors import SnapshotError, corrupt_error

META = "meta.json"
STATE = "state.bin"
SUMS = "SHA256SUMS"
SEALED = "SHA256SUMS.sealed"
MEMBERS = (META, STATE, SUMS, SEALED)
SUMMED = (META, STATE)
_SUM_LINE = re.compile(r"([0-9a-f]{64})  (\S+)")
_MAX_MEMBER_BYTES = 8192
"""The maximum size of all files but `state.bin`; Vault has the same limit."""


@dataclass(frozen=True, slots=True)
class Meta:
    """The metadata of Raft: index and term of the last entry, size of the state, and IDs of the servers."""

    index: int
    term: int
    size: int
    servers: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class ValidSnapshot:
    """A valid snapshot: SHA-256 and size of the file, its metadata, and its plain and sealed checksums."""

    sha256: str
    size: int
    meta: Meta
    sums: tuple[tuple[str, str], ...]
    sealed: bytes


@dataclass(frozen=True, slots=True)
class ReadResult:
    """The result of reading: SHA-256 and size of the file, and either the snapshot or its error."""

    sha256: str
    size: int
    whole: ValidSnapshot | None
    fault: SnapshotError | None


class _HashingReader:
    """Yields pieces, and computes their SHA-256 and size. A second loop continues after the first one."""

    def __init__(self, pieces: Iterable[bytes], copy: BinaryIO | None = None) -> None:
        self._source = iter(pieces)
        self._copy = copy
        self._digest = hashlib.sha256()
        self.size = 0

    def __iter__(self) -> Iterator[bytes]:
        for piece in self._source:
            self._digest.update(piece)
            self.size += len(piece)
            if self._copy is not None:
                self._copy.write(piece)
            yield piece

    @property
    def sha256(self) -> str:
        return self._digest.hexdigest()


class _Files:
    """Collects the content of the small files, and the digest and size of each file."""

    def __init__(self, state: Callable[[Iterator[bytes]], None] | None) -> None:
        self._state = state
        self.contents: dict[str, bytes] = {}
        self.digests: dict[str, str] = {}
        self.sizes: dict[str, int] = {}

    def take(self, member: Member, content: Iterator[bytes]) -> None:
        if member.name not in MEMBERS:
            raise corrupt_error(f"unexpected file `{member.name}`")
        if member.name in self.sizes:
            raise corrupt_error(f"duplicate file `{member.name}`")
        if member.name != STATE and member.size > _MAX_MEMBER_BYTES:
            raise corrupt_error(f"`{member.name}` is longer than {_MAX_MEMBER_BYTES} bytes")
        self.sizes[member.name] = member.size
        summed = _HashingReader(content)
        if member.name != STATE:
            self.contents[member.name] = b"".join(summed)
        elif self._state is not None:
            self._state(iter(summed))
        for _ in summed:
            pass
        self.digests[member.name] = summed.sha256


def read(
    pieces: Iterable[bytes], state: Callable[[Iterator[bytes]], None] | None = None, *, copy: BinaryIO | None = None
) -> ReadResult:
    """Read a snapshot. An invalid file is read to its end, too, for its SHA-256 and size.

    Args:
        pieces: the content of the file.
        state: is called with the content of `state.bin`; it need not read all of it.
        copy: gets the content of the file.
    """
    measured = _HashingReader(pieces, copy)
    files = _Files(state)
    whole: ValidSnapshot | None = None
    fault: SnapshotError | None = None
    try:
        read_members(decompress(measured), files.take)
        meta, sums = _check(files)
        whole = ValidSnapshot(measured.sha256, measured.size, meta, tuple(sorted(sums.items())), files.contents[SEALED])
    except SnapshotError as error:
        fault = error
    for _ in measured:
        pass
    if copy is not None:
        copy.flush()
    return ReadResult(measured.sha256, measured.size, whole, fault)


def parse_checksums(content: bytes, name: str) -> dict[str, str]:
    """Return the digest of each file name. The plain and the sealed file have these lines in different orders.

    Raises:
        SnapshotError: A line is invalid, a name is duplicate, or the last line is truncated.
    """
    digests: dict[str, str] = {}
    lines = content.decode("ascii", "backslashreplace").split("\n")
    if lines.pop():
        raise corrupt_error(f"`{name}` is truncated")
    for line in lines:
        match = _SUM_LINE.fullmatch(line)
        if match is None or match[2] in digests:
            raise corrupt_error(f"invalid line in `{name}`", line[:100])
        digests[match[2]] = match[1]
    return digests


def _check(files: _Files) -> tuple[Meta, dict[str, str]]:
    missing = [name for name in MEMBERS if name not in files.sizes]
    if missing:
        raise corrupt_error(f"missing {' and '.join(f'`{name}`' for name in missing)}", _why_missing(missing))
    sums = parse_checksums(files.contents[SUMS], SUMS)
    if sorted(sums) != sorted(SUMMED):
        raise corrupt_error(f"`{SUMS}` must have the checksums of {META} and {STATE}")
    for name, digest in sums.items():
        if files.digests[name] != digest:
            raise corrupt_error(
                f"`{name}` does not match its checksum in `{SUMS}`", f"{files.digests[name]}, not {digest}"
            )
    meta = _parse_meta(files.contents[META])
    if meta.size != files.sizes[STATE]:
        raise corrupt_error(f"`{STATE}` has {files.sizes[STATE]} bytes, not the {meta.size} of `{META}`")
    return meta, sums


def _why_missing(missing: list[str]) -> str:
    # https://github.com/hashicorp/vault/issues/12168 and 15258
    return "the server lost leadership or was sealed meanwhile" if SEALED in missing else ""


def _parse_meta(content: bytes) -> Meta:
    try:
        meta = json.loads(content)
        index, term, size = (int(meta[key]) for key in ("Index", "Term", "Size"))
        servers = tuple(str(server["ID"]) for server in meta["Configuration"]["Servers"])
    except (ValueError, TypeError, KeyError, OverflowError, RecursionError) as error:
        raise corrupt_error(f"`{META}` is not Raft metadata", str(error)) from error
    if min(index, term, size) < 1:
        raise corrupt_error(f"`{META}` describes an empty state")
    return Meta(index, term, size, servers)
