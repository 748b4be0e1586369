"""The interface of an object store for snapshots."""

import datetime as dt
from collections.abc import Iterator
from dataclasses import dataclass
from typing import BinaryIO, Protocol


class ObjectExistsError(Exception):
    """An object with this key exists; it was not changed."""


class LockedError(Exception):
    """An object is locked, and cannot be deleted yet."""


@dataclass(frozen=True, slots=True)
class ListedObject:
    """An object in a listing."""

    key: str
    size: int


@dataclass(frozen=True, slots=True)
class Stat:
    """The metadata of an object: size, end of its lock, and encryption (such as `aws:kms`)."""

    size: int
    locked_until: dt.datetime | None
    encryption: str


class Store(Protocol):
    """A store whose objects are written once. Every method raises SightlineError if a request fails."""

    @property
    def name(self) -> str:
        """The name for messages, such as `s3://BUCKET`."""

    def put(self, key: str, content: BinaryIO, locked_until: dt.datetime | None) -> None:
        """Write an object atomically.

        Raises:
            ObjectExistsError: The key exists.
        """

    def get(self, key: str) -> Iterator[bytes]:
        """Yield the content of an object."""

    def stat(self, key: str) -> Stat | None:
        """Return the metadata of an object, None if it does not exist."""

    def list(self, prefix: str) -> Iterator[ListedObject]:
        """Yield the objects with a prefix, sorted by key."""

    def delete(self, key: str) -> None:
        """Delete an object, if it exists.

        Raises:
            LockedError: The object is locked.
        """
