"""The file that an initialisation writes: its state, and the recovery keys as encrypted by Vault.

{"version": …, "state": "asked" | "initialised" | "done", "cluster": …, "address": …, "at": …, "threshold": …,
 "shares": [{"operator", "fingerprint", "message"}…], "root": {"accessor", "state"} | {"operator", "message"}}
"""

import json
import os
from collections.abc import Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_core.files import read_bytes

VERSION = "sightline/vault-initialisation/v1"
ASKED, INITIALISED, DONE = "asked", "initialised", "done"


@dataclass(frozen=True, slots=True)
class Share:
    """A recovery key as a PGP message in base64, and the operator who can decrypt it."""

    operator: str
    fingerprint: str
    message: str


@dataclass(frozen=True, slots=True)
class Record:
    """The content of the file. `root` describes the root token, but never has the token itself."""

    cluster: str
    address: str
    at: str
    threshold: int
    state: str = ASKED
    shares: tuple[Share, ...] = ()
    root: Mapping[str, str] | None = None

    def text(self) -> str:
        """Return the content of the file."""
        return json.dumps({"version": VERSION, **asdict(self)}, indent=2) + "\n"

    def with_root(self, **root: str) -> Record:
        """Return the record with another description of the root token."""
        return replace(self, root=root)


def read(path: Path) -> Record | None:
    """Return the record of an earlier run, None if there is none.

    Raises:
        SightlineError: The file cannot be read, or is not a record.
    """
    try:
        return _parse(json.loads(_read_text(path)))
    except FileNotFoundError:
        return None
    except (OSError, ValueError, TypeError, KeyError, AttributeError, RecursionError) as error:
        raise SightlineError(
            "not a file of recovery keys",
            where=str(path),
            why=str(error),
            help="use another file with --to; this one was not changed",
        ) from error


def _read_text(path: Path) -> str:
    if path.exists() and not path.is_file():
        raise ValueError("not a regular file, but the recovery keys must be kept")
    return read_bytes(path).decode()


def _parse(document: Any) -> Record:
    if document.pop("version") != VERSION:
        raise ValueError("unsupported version")
    shares = tuple(Share(**share) for share in document.pop("shares"))
    return Record(**document, shares=shares)


def write(path: Path, record: Record) -> None:
    """Write the file atomically and durably (fsync), readable only by its owner.

    Raises:
        OSError: The file cannot be written.
    """
    atomic_files.write_bytes(path, record.text().encode(), mode=0o600)
    folder = os.open(path.resolve().parent, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)
