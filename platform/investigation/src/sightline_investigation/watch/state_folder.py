"""Keeps the watcher's state and its span searches in two files, each of which is replaced atomically."""

from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from sightline_core.atomic_files import write_bytes
from sightline_core.errors import SightlineError

STATE = "incidents.json"
SEARCHES = "span-searches.json"
"""Apart from the state, because it is written in the middle of a poll."""


@dataclass(slots=True)
class StateFolder:
    """A folder that is locked. `unsaved` has the files whose last writing failed."""

    path: Path
    warn: Callable[[str], None]
    unsaved: set[str] = field(default_factory=set)

    def load[T](self, name: str, shape: type[T]) -> T:
        """Return the content of a file; an empty value if there is none.

        Raises:
            SightlineError: it cannot be read, is damaged, or is from a later version.
        """
        try:
            return msgspec.json.decode((self.path / name).read_bytes(), type=shape)
        except FileNotFoundError:
            return shape()
        except (OSError, msgspec.DecodeError) as error:
            fix = "use the version that wrote it; or delete it, and open incidents are announced again"
            raise SightlineError(
                "cannot read the state", where=str(self.path / name), why=str(error), help=fix
            ) from None

    def save(self, name: str, value: object) -> None:
        """Write a file. A full disk is only a warning, because messages must still go out."""
        try:
            write_bytes(self.path / name, msgspec.json.encode(value), mode=0o600)
        except OSError as error:
            if name not in self.unsaved:
                self.warn(f"cannot write {self.path / name}: {error.strerror}; a restart would repeat messages")
            self.unsaved.add(name)
        else:
            self.unsaved.discard(name)
