"""The base class of providers, and the types that they use."""

from __future__ import annotations

from abc import ABC, abstractmethod
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, ClassVar, Protocol

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from sightline_core.diagnostics import Span
    from sightline_core.located import Located, Path
    from sightline_vault.client.secret import Secret
    from sightline_vault.model.cluster import VaultClusterSpec


@dataclass(frozen=True, slots=True)
class DesiredState:
    """The spec, and the tokens of the token reviewers by cluster. `source` has the line numbers of the spec."""

    spec: VaultClusterSpec
    reviewers: Mapping[str, Secret] = field(default_factory=dict)
    source: Located | None = None

    def span_of(self, path: Path) -> Span | None:
        """Return the position of a field in the spec, if known."""
        return self.source.span_of(path) if self.source else None


@dataclass(frozen=True, slots=True)
class DesiredObject:
    """An object in the spec, in the same form as `Provider.actual` returns it: durations in seconds, lists sorted.

    `path` is its position in the spec.
    """

    key: str
    body: Mapping[str, Any]
    path: Path


@dataclass(frozen=True, slots=True)
class Step:
    """One request.

    `done` is the error message of Vault if the change exists already, which is ignored in a retry. With `once`, the
    request is not retried if it may have been processed: the run fails, and the next one reads the state again.
    """

    method: str
    path: str
    body: Mapping[str, Any] = field(default_factory=dict)
    done: str = ""
    once: bool = False


class ReadClient(Protocol):
    """The methods of `VaultClient` that a plan uses."""

    def read(self, path: str, *, query: Mapping[str, str] | None = None) -> dict[str, Any] | None:
        """Return the body of the response to a GET, None for a 404."""

    def list(self, path: str) -> tuple[str, ...]:
        """Return the keys of a LIST, none for a 404."""


class CachedReader:
    """Reads the current state of Vault; each path is read once."""

    def __init__(self, client: ReadClient) -> None:
        self._client = client
        self._data: dict[str, dict[str, Any] | None] = {}
        self._keys: dict[str, tuple[str, ...]] = {}

    def data(self, path: str) -> dict[str, Any] | None:
        """Return the `data` of a GET; None if the path does not exist."""
        if path not in self._data:
            body = self._client.read(path)
            # Some paths return 204, or a body without data, if nothing was written there.
            self._data[path] = (body.get("data") or None) if body else None
        return self._data[path]

    def keys(self, path: str) -> tuple[str, ...]:
        """Return the keys of a LIST."""
        if path not in self._keys:
            self._keys[path] = self._client.list(path)
        return self._keys[path]


class Provider(ABC):
    """Manages one kind of object. Fields that are missing in the body of a desired object are not compared."""

    KIND: ClassVar[str]
    PATH: ClassVar[str]
    """The API path of an object, with its `{key}`, or with `{mount}` and `{name}` for a key `MOUNT/NAME`."""
    METHOD: ClassVar[str] = "POST"
    DELETABLE: ClassVar[bool] = True
    """False if an object always exists, or is deleted with its mount."""
    DESTROYS: ClassVar[bool] = False
    """Whether a deletion loses data that cannot be restored."""
    FIXED: ClassVar[frozenset[str]] = frozenset()
    """Fields that Vault cannot change in an existing object."""

    @abstractmethod
    def wanted(self, state: DesiredState) -> Iterator[DesiredObject]:
        """Yield the objects in the spec."""

    @abstractmethod
    def actual(self, reading: CachedReader, state: DesiredState) -> Mapping[str, Mapping[str, Any]]:
        """Return the existing objects by key, without Vault's built-in ones."""

    def write(self, key: str, body: Mapping[str, Any], before: Mapping[str, Any] | None) -> Iterator[Step]:
        """Yield the requests that create or change an object. The run may end after any of them."""
        del before
        yield Step(self.METHOD, self.path_of(key), self.encode(body))

    def delete(self, key: str) -> Iterator[Step]:
        """Yield the requests that delete an object; none if it cannot be deleted."""
        if self.DELETABLE:
            yield Step("DELETE", self.path_of(key))

    def encode(self, body: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return a body in the form that Vault takes."""
        return body

    def path_of(self, key: str) -> str:
        """Return the API path of an object."""
        mount, _, name = key.rpartition("/")
        return self.PATH.format(key=key, mount=mount, name=name)


def changed(body: Mapping[str, Any], before: Mapping[str, Any], *fields: str) -> dict[str, Any]:
    """Return the given fields whose values differ."""
    return {name: body[name] for name in fields if name in body and body[name] != before.get(name)}
