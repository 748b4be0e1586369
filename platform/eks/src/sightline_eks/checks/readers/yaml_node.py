"""A value of a document with its place, which may be missing or have any type."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from sightline_core.typed_values import dig

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span
    from sightline_core.yaml_document import Located, Path
    from sightline_kube.manifests import Manifest


@dataclass(frozen=True, slots=True)
class Node:
    """A value, or None if it is missing.

    Args:
        owner: the resource, object or release that it belongs to, as messages name it.
        document: its document.
        root: the path of the owner in the document.
        path: its path below the owner.
        value: the value.
    """

    owner: str
    document: Located = field(repr=False)
    root: Path
    path: Path
    value: Any

    @classmethod
    def of(cls, owner: str, document: Located, root: Path = ()) -> Node:
        """Return the node of an owner."""
        return cls(owner, document, root, (), dig(document.value, root))

    @classmethod
    def of_object(cls, manifest: Manifest) -> Node:
        """Return the node of a Kubernetes object."""
        return cls.of(str(manifest), manifest.document, manifest.root)

    def __getitem__(self, dotted: str) -> Node:
        """Return the node at keys with dots between them."""
        return self.child(*dotted.split("."))

    def __iter__(self) -> Iterator[Node]:
        """Yield the items of a list. Any other value counts as a list of one, as in IAM policies."""
        if isinstance(self.value, list):
            yield from map(self.child, range(len(self.value)))
        elif self.value is not None:
            yield self

    def __bool__(self) -> bool:
        return bool(self.value)

    def __str__(self) -> str:
        """Return its path and owner: `spec.ports[0]` of Service/web."""
        steps = "".join(f"[{step}]" if isinstance(step, int) else f".{step}" for step in self.path)
        return f"`{steps.removeprefix('.').removeprefix('Properties.')}` of {self.owner}" if steps else self.owner

    def child(self, *path: str | int) -> Node:
        """Return the node at a path, whose keys may have dots."""
        return Node(self.owner, self.document, self.root, (*self.path, *path), dig(self.value, path))

    def entries(self) -> Iterator[Node]:
        """Yield the values of a mapping."""
        return map(self.child, self.value if isinstance(self.value, dict) else ())

    def walk(self) -> Iterator[Node]:
        """Yield this node and all below it."""
        yield self
        for child in self if isinstance(self.value, list) else self.entries():
            yield from child.walk()

    @property
    def key(self) -> str:
        """The last key of its path; for an item of a list, that of the list."""
        return next((step for step in reversed(self.path) if isinstance(step, str)), "")

    @property
    def text(self) -> str:
        """A scalar as a string; empty for all else."""
        if isinstance(self.value, bool):
            return str(self.value).lower()
        return str(self.value) if isinstance(self.value, str | int | float) else ""

    @property
    def texts(self) -> list[str]:
        """The items as strings."""
        return [item.text for item in self]

    @property
    def number(self) -> int | None:
        """A whole number, also if it is written as a string."""
        digits = self.text.removeprefix("-")
        return int(self.text) if digits.isascii() and digits.isdigit() and len(digits) < 20 else None

    @property
    def span(self) -> Span:
        """The place of a scalar, else that of the nearest key, which takes one line."""
        path = (*self.root, *self.path)
        while path and dig(self.document.value, path) is None:
            path = path[:-1]
        if self.value is not None and not isinstance(self.value, dict | list):
            return self.document.span_of(path)
        return self.document.key_span(path)
