"""Writes and hashes files, with errors that name the file."""

import hashlib
from pathlib import Path

from sightline_core import atomic_files
from sightline_core.errors import SightlineError

BUNDLE_SUFFIXES = (".sigstore.json", ".sigstore", ".bundle", ".jsonl", ".slsa", ".attestations.json")


def write_file(file: Path, content: bytes, *, mode: int | None = None) -> None:
    """Write a file completely or not at all.

    Raises:
        SightlineError: It cannot be written.
    """
    try:
        atomic_files.write_bytes(file, content, mode=mode)
    except OSError as error:
        raise SightlineError("cannot write a file", where=str(file), why=error.strerror or "") from error


def hash_file(path: Path) -> str:
    """Return the digest of a file, with `sha256:`.

    Raises:
        SightlineError: It cannot be read.
    """
    try:
        with path.open("rb") as file:
            return f"sha256:{hashlib.file_digest(file, 'sha256').hexdigest()}"
    except OSError as error:
        raise SightlineError("cannot read a file", where=str(path), why=error.strerror or "") from error
