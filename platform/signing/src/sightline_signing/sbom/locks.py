"""Reads lock files in pip's format. cyclonedx-py skips lines that it cannot read, so each is checked here."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from packaging.requirements import InvalidRequirement, Requirement
from packaging.utils import canonicalize_name

from sightline_core.errors import SightlineError
from sightline_core.files import read_text

_EXPORT = "write a lock in pip's format with `uv export`, `pip-compile --generate-hashes` or `poetry export`"
_COMMENT = re.compile(r"(^|\s)#.*")
_HASH = re.compile(r"--hash[=\s]+(\S*)")
_DIGEST = re.compile(r"sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128}")
_INDEX = re.compile(r"(-i|--index-url|--extra-index-url)\b")
_INCLUDE = re.compile(r"-r|--requirement\b")
_LOCAL = re.compile(r"-e|--editable\b|[./]|file:")


@dataclass(frozen=True, slots=True)
class Pin:
    """A package of a lock, with a version or a URL."""

    name: str
    version: str
    url: str
    marker: str
    hashes: tuple[str, ...]

    @property
    def line(self) -> str:
        """The requirement with its hashes, without the marker."""
        requirement = f"{self.name} @ {self.url}" if self.url else f"{self.name}=={self.version}"
        return " ".join([requirement, *(f"--hash={digest}" for digest in self.hashes)])


@dataclass(frozen=True, slots=True)
class Lock:
    """A lock file."""

    pins: tuple[Pin, ...]
    indexes: tuple[str, ...]
    """The lines that name package indexes."""
    local: tuple[int, ...]
    """The numbers of the lines with folders and editable projects, which have no name and no version."""


def read_lock(file: Path) -> Lock:
    """Return the packages of a lock.

    Raises:
        SightlineError: It cannot be read, has another format or no package, or a package is not pinned.
    """
    pins, indexes, local = [], [], []
    for number, line in _join_lines(read_text(file)):
        if _INCLUDE.match(line):
            raise SightlineError("the lock includes another file", where=f"{file}:{number}", help=_EXPORT)
        if _INDEX.match(line):
            indexes.append(line)
        elif _LOCAL.match(line):
            local.append(number)
        elif not line.startswith("-"):
            pins.append(_read_pin(line, f"{file}:{number}"))
    if not pins:
        raise SightlineError("the lock has no packages", where=str(file), help=_EXPORT)
    return Lock(tuple(pins), tuple(indexes), tuple(local))


def _join_lines(text: str) -> Iterator[tuple[int, str]]:
    parts: list[str] = []
    for number, raw in enumerate([*text.splitlines(), ""], 1):
        line = _COMMENT.sub("", raw).strip()
        parts.append(line.removesuffix("\\"))
        if not line.endswith("\\"):
            if joined := " ".join(parts).strip():
                yield number - len(parts) + 1, joined
            parts = []


def _read_pin(line: str, where: str) -> Pin:
    # No error quotes the line, whose URL may have a password.
    hashes = tuple(sorted({digest.lower() for digest in _HASH.findall(line)}))
    if not all(map(_DIGEST.fullmatch, hashes)):
        raise SightlineError("invalid hash", where=where, help="write --hash=sha256: and 64 hexadecimal digits")
    try:
        requirement = Requirement(_HASH.sub("", line).strip())
    except InvalidRequirement, RecursionError:
        raise SightlineError("not a requirement", where=where, why="expected NAME==VERSION", help=_EXPORT) from None
    exact = [
        clause.version
        for clause in requirement.specifier
        if clause.operator in {"==", "==="} and "*" not in clause.version
    ]
    if not exact and not requirement.url:
        raise SightlineError(f"{requirement.name} is not pinned to a version", where=where, help=_EXPORT)
    name, marker = canonicalize_name(requirement.name), str(requirement.marker or "")
    return Pin(name, exact[0] if exact else "", requirement.url or "", marker, hashes)
