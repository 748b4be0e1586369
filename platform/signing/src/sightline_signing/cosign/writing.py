"""Writes bundles, keys and trust files."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core import atomic
from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from pathlib import Path


def write_file(file: Path, content: bytes, *, mode: int | None = None) -> None:
    """Write a file completely or not at all.

    Raises:
        SightlineError: It cannot be written.
    """
    try:
        atomic.write_bytes(file, content, mode=mode)
    except OSError as error:
        raise SightlineError("cannot write a file", where=str(file), why=error.strerror or "") from None
