"""The destinations of audit records: standard output, a file with JSON lines, or Datadog's log intake."""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, BinaryIO, Protocol

from sightline_core import atomic_files
from sightline_core.errors import SightlineError

MOST = 1000
"""The maximum number of records in a request: https://docs.datadoghq.com/api/latest/logs/#send-logs"""
MOST_BYTES = 5_000_000


class Sink(Protocol):
    """A destination for records."""

    def send(self, records: Sequence[Mapping[str, Any]]) -> None:
        """Deliver records.

        Raises:
            SightlineError: Not all records were delivered.
        """


class Lines:
    """Appends JSON lines to a file, or writes them to standard output."""

    def __init__(self, path: Path | None, write: Callable[[str], None]) -> None:
        self._path = path
        self._write = write

    def send(self, records: Sequence[Mapping[str, Any]]) -> None:
        """Write the records, and sync the file to disk."""
        text = "".join(_text(record) + "\n" for record in records)
        if self._path is None:
            self._write(text)
            return
        try:
            if atomic_files.write_through(self._path, text.encode()):
                return
            with self._path.open("a+b") as file:
                file.write(_missing_newline(file) + text.encode())
                file.flush()
                os.fsync(file.fileno())
        except OSError as error:
            raise SightlineError("cannot write audit events", where=str(self._path), why=str(error.strerror)) from error


class Intake:
    """Sends records to `/api/v2/logs`. `post` sends the body of one request, and raises an error if it fails."""

    def __init__(self, post: Callable[[str, bytes], None]) -> None:
        self._post = post

    def send(self, records: Sequence[Mapping[str, Any]]) -> None:
        """Send the records, in as many requests as required."""
        for part in _split([_text(record) for record in records]):
            self._post("/api/v2/logs", f"[{','.join(part)}]".encode())


def _missing_newline(file: BinaryIO) -> bytes:
    """Return a line break if the last line is incomplete because a run was killed. Its record is written again."""
    size = file.seek(0, os.SEEK_END)
    if not size:
        return b""
    file.seek(size - 1)
    return b"" if file.read(1) == b"\n" else b"\n"


def _split(texts: Sequence[str]) -> Iterator[list[str]]:
    part: list[str] = []
    size = 0
    for text in texts:
        if part and (len(part) == MOST or size + len(text) > MOST_BYTES):
            yield part
            part, size = [], 0
        part.append(text)
        size += len(text) + 1
    if part:
        yield part


def _text(record: Mapping[str, Any]) -> str:
    # In ASCII, so that the encoding of the terminal does not matter.
    return json.dumps(record, separators=(",", ":"))
