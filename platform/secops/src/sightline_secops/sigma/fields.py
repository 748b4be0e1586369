"""Maps the log sources and field names of Sigma rules to those of the records, and reads their values."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from msgspec.json import encode

if TYPE_CHECKING:
    from sightline_secops.model.events import Source


_SOURCES: dict[tuple[str, str], Source] = {
    ("aws", "cloudtrail"): "cloudtrail",
    ("aws", ""): "cloudtrail",
    ("kubernetes", "audit"): "kubernetes",
    ("kubernetes", ""): "kubernetes",
    ("vault", "audit"): "vault",
    ("vault", ""): "vault",
    ("hashicorp", "vault"): "vault",
    ("sightline", "sign-in"): "sign-in",
}
_POD_SPECS = ("spec", "spec.template.spec", "spec.jobTemplate.spec.template.spec")
_CONTAINERS = ("containers", "initContainers", "ephemeralContainers")

# Rules for Kubernetes use either the paths of the audit event, or only their last names:
# https://github.com/SigmaHQ/sigma-specification/blob/main/specification/appendix-taxonomy/kubernetes_application.md
_SHORT_NAMES = {
    **{name: (f"objectRef.{name}",) for name in ("apiGroup", "name", "namespace", "resource", "subresource")},
    "username": ("user.username",),
    "hostPath": tuple(f"requestObject.{spec}.volumes.hostPath.path" for spec in _POD_SPECS),
    "capabilities": tuple(
        f"requestObject.{spec}.{containers}.securityContext.capabilities.add"
        for spec in _POD_SPECS
        for containers in _CONTAINERS
    ),
}


class _Node:
    """A path: the numbers of the fields that end at it, and the keys that lead further."""

    __slots__ = ("below", "fields")

    def __init__(self) -> None:
        self.fields: list[int] = []
        self.below: dict[str, _Node] = {}


class Fields:
    """The fields of one source that rules use.

    A dot in a name leads into an object, or is part of a key. A list stands for each of its items.
    """

    def __init__(self, source: Source) -> None:
        self._source: Source = source
        self._numbers: dict[str | None, int] = {}
        self._root = _Node()
        self._nodes: dict[str, _Node] = {}

    def number(self, field: str | None) -> int:
        """Return the number of a field, which is looked for from now on. None is the text of the whole record."""
        if field not in self._numbers:
            self._numbers[field] = len(self._numbers)
            for path in () if field is None else find_paths(self._source, field):
                self._add(path.split(".")).fields.append(self._numbers[field])
        return self._numbers[field]

    def read(self, record: Mapping[str, Any]) -> list[tuple[int, str | None]]:
        """Return the number and the text of each value; the text of an object is its JSON, and null has none."""
        values: list[tuple[int, str | None]] = []
        pending: list[tuple[_Node, Any]] = [(self._root, record)]
        while pending:
            node, value = pending.pop()
            if isinstance(value, list) and value:
                pending += [(node, item) for item in value]
                continue
            for number in node.fields:
                values.append((number, value if value is None or isinstance(value, str) else encode(value).decode()))  # noqa: PERF401 - mostly one or none
            if node.below and isinstance(value, dict):
                pending += [(node.below[key], value[key]) for key in node.below.keys() & value.keys()]
        if None in self._numbers:
            values.append((self._numbers[None], _join_texts(record)))
        return values

    def _add(self, parts: list[str]) -> _Node:
        nodes = [self._root]
        for end in range(1, len(parts) + 1):
            node = self._nodes.setdefault(".".join(parts[:end]), _Node())
            for start, above in enumerate(nodes):
                above.below[".".join(parts[start:end])] = node
            nodes.append(node)
        return nodes[-1]


def _join_texts(value: Any) -> str:
    """Return all keys and values, one a line."""
    texts: list[str] = []
    pending = [value]
    while pending:
        item = pending.pop()
        if isinstance(item, dict):
            texts += item
            pending += item.values()
        elif isinstance(item, list):
            pending += item
        elif item is not None:
            texts.append(str(item))
    return "\n".join(texts)


def find_source(logsource: Mapping[str, Any]) -> Source | None:
    """Return the source that a rule's `logsource` means; None if it is another log."""
    product, service, category = (str(logsource.get(key) or "").lower() for key in ("product", "service", "category"))
    return _SOURCES.get((product, service)) if service or category in {"", "application"} else None


def find_paths(source: Source, field: str) -> tuple[str, ...]:
    """Return the paths in a record, with dots, at which a rule's field may be."""
    return _SHORT_NAMES.get(field, (field,)) if source == "kubernetes" else (field,)
