"""Reads the files of users, in any Unicode encoding and up to one limit of size."""

import json
import os
import sys
from collections.abc import Callable, Collection, Iterable, Iterator
from functools import partial
from pathlib import Path
from typing import BinaryIO, TextIO

from sightline_core.errors import SightlineError
from sightline_core.quantities import format_size

STDIN, STDIN_NAME = "-", "<stdin>"
YAML = frozenset({".yaml", ".yml"})
YAML_AND_JSON = YAML | {".json"}
MAX_FILE_BYTES = 16 * 1024 * 1024
"""The maximum size in bytes."""
_CHUNK_BYTES = 64 * 1024


def read_bytes(path: Path) -> bytes:
    """Return the content of a file, for callers with their own decoding and messages.

    Raises:
        OSError: it cannot be read.
        SightlineError: it is larger than `MAX_FILE_BYTES`.
    """
    with path.open("rb") as file:
        return _read_limited(file, str(path))


def stream_lines(file: TextIO) -> Iterator[str]:
    """Yield the lines of recorded data, which may have any size: `MAX_FILE_BYTES` is the limit of each line.

    Raises:
        SightlineError: a line is longer.
    """
    for number, line in enumerate(iter(partial(file.readline, MAX_FILE_BYTES + 1), ""), 1):
        if len(line) > MAX_FILE_BYTES:
            raise SightlineError(
                "line too long", where=f"{file.name}:{number}", why=_describe_limit(), help="write one record per line"
            )
        yield line


def check_size(size: int, name: str) -> None:
    """Raise a `SightlineError` if a size in bytes is above `MAX_FILE_BYTES`."""
    if size > MAX_FILE_BYTES:
        raise SightlineError("file too large", where=name, why=_describe_limit(), help="split it")


def read_text(path: Path, *, help: str = "") -> str:  # noqa: A002 - as in `SightlineError`
    """Return the text of a file in UTF-8, or in UTF-16 or UTF-32 as detected.

    `help` is the help of the error if the file cannot be opened.

    Raises:
        SightlineError: it cannot be read, is larger than `MAX_FILE_BYTES`, or is not a text file.
    """
    try:
        return _decode(read_bytes(path), str(path))
    except OSError as error:
        why = error.strerror or str(error)
        raise SightlineError("cannot read a file", where=str(path), why=why, help=help) from error


def read_texts(
    paths: Iterable[str], suffixes: Collection[str] = YAML_AND_JSON, chosen: Callable[[str], bool] = lambda _name: True
) -> dict[str, str]:
    """Read files, the files in directories, and standard input (`-`); return the texts by name.

    In directories and their subdirectories, only files with one of the `suffixes` for which `chosen` returns true are
    read, without hidden ones. Links to directories are not followed. Each file is read once.

    Raises:
        SightlineError: as `read_text`.
    """
    texts: dict[str, str] = {}
    seen: set[Path] = set()
    for given in paths:
        if given == STDIN:
            # It is None if it was closed before the start.
            if sys.stdin is None:
                raise SightlineError("cannot read standard input", where=STDIN_NAME, why="it is closed")
            texts[STDIN_NAME] = _decode(_read_limited(sys.stdin.buffer, STDIN_NAME), STDIN_NAME)
            continue
        path = Path(given)
        for file in list_below(path, suffixes, chosen) if path.is_dir() else [path]:
            known = Path(os.path.realpath(file))  # unlike `resolve`, it does not fail for a link to itself
            if known not in seen:
                seen.add(known)
                texts[str(file)] = read_text(file)
    return texts


def same(one: str, other: str) -> bool:
    """Whether two names are the same file."""
    return one == other or (STDIN_NAME not in (one, other) and Path(one).samefile(other))


def list_below(
    directory: Path, suffixes: Collection[str], chosen: Callable[[str], bool] = lambda _name: True
) -> list[Path]:
    """Return the files of a directory that `read_texts` reads."""
    return sorted(
        file
        for file in directory.rglob("*")
        if file.name.lower().endswith(tuple(suffixes))
        and not any(part.startswith(".") for part in file.relative_to(directory).parts)
        and not file.is_dir()
        and chosen(str(file))
    )


def _describe_limit() -> str:
    return f"more than {format_size(MAX_FILE_BYTES)}"


def _read_limited(file: BinaryIO, name: str) -> bytes:
    # In chunks, because one read would allocate the whole limit for each small file.
    content = bytearray()
    while True:
        chunk = file.read(_CHUNK_BYTES)
        content += chunk
        check_size(len(content), name)
        if len(chunk) < _CHUNK_BYTES:
            return bytes(content)


def _decode(content: bytes, name: str) -> str:
    try:
        # By the byte order mark, or by the zeros in the first four bytes, as JSON and YAML specify.
        return content.decode(json.detect_encoding(content))
    except UnicodeDecodeError as error:
        line = content.count(b"\n", 0, error.start) + 1
        why = f"byte {content[error.start]:#04x} in line {line} is not {error.encoding.upper()}"
        raise SightlineError("not a text file", where=name, why=why, help="save it as UTF-8") from error
