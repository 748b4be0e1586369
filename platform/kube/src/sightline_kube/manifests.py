"""Kubernetes objects, with the place of each field in its file."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import TYPE_CHECKING, Any

from sightline_core.lookup_indexes import TermIndex
from sightline_core.typed_values import Path, dig, items, mapping, words

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span
    from sightline_core.yaml_document import Located

__all__ = ["Bundle", "Manifest"]

DEFAULT_NAMESPACE = "default"

CLUSTER_SCOPED = frozenset(
    {
        *{
            "Namespace",
            "Node",
            "PersistentVolume",
            "ClusterRole",
            "ClusterRoleBinding",
            "StorageClass",
            "PriorityClass",
        },
        *{"CustomResourceDefinition", "APIService", "IngressClass", "RuntimeClass", "CSIDriver", "VolumeSnapshotClass"},
        *{"MutatingWebhookConfiguration", "ValidatingWebhookConfiguration", "ValidatingAdmissionPolicy"},
        *{"ValidatingAdmissionPolicyBinding", "ClusterIssuer", "ClusterExternalSecret", "ClusterSecretStore"},
    }
)
"""Common kinds without a namespace, of Kubernetes 1.36, cert-manager and external-secrets."""


@dataclass(frozen=True, slots=True)
class Manifest:
    """A Kubernetes object.

    Args:
        document: its YAML document.
        root: its path in the document; `()` unless it is an item of a list.
        api_version: such as `apps/v1`.
        kind: such as `StatefulSet`.
        name: its name, or `generateName`.
        source: its Helm template, if known.
    """

    document: Located = field(repr=False)
    root: Path
    api_version: str
    kind: str
    name: str
    source: str = ""

    def get(self, *path: str | int) -> Any:
        """Return the value at a path in the object, or None."""
        return dig(self.document.value, (*self.root, *path))

    def mapping(self, *path: str | int) -> Mapping[str, Any]:
        """Return the mapping at a path; {} if there is none."""
        return mapping(self.get(*path))

    def items(self, *path: str | int) -> list[Any]:
        """Return the list at a path; [] if there is none."""
        return list(items(self.get(*path)))

    def at(self, *path: str | int) -> Span:
        """Return the place of a value; if it is missing, that of the value around it."""
        return self.document.span_of((*self.root, *path))

    def key_at(self, *path: str | int) -> Span:
        """Return the place of the last key of a path; if it is missing, that of the nearest key above it."""
        for length in range(len(path), 0, -1):
            span = self.document.key_span((*self.root, *path[:length]))
            if self.get(*path[:length]) is not None:
                return span
        return self.head

    @property
    def head(self) -> Span:
        """The place for findings about the whole object: its name, or its kind."""
        for path in (("metadata", "name"), ("metadata", "generateName"), ("kind",)):
            if self.get(*path) is not None:
                return self.at(*path)
        return self.at()

    @property
    def group(self) -> str:
        """The API group; empty for the core group."""
        return self.api_version.rpartition("/")[0]

    @property
    def namespace(self) -> str:
        """The namespace as written; empty if there is none."""
        namespace = self.get("metadata", "namespace")
        return namespace if isinstance(namespace, str) and self.kind not in CLUSTER_SCOPED else ""

    @property
    def effective_namespace(self) -> str:
        """The namespace, or `default`; empty for cluster-scoped kinds."""
        return "" if self.kind in CLUSTER_SCOPED else self.namespace or DEFAULT_NAMESPACE

    @property
    def labels(self) -> Mapping[str, str]:
        """Its labels."""
        return words(self.get("metadata", "labels"))

    @property
    def annotations(self) -> Mapping[str, str]:
        """Its annotations."""
        return words(self.get("metadata", "annotations"))

    @property
    def key(self) -> tuple[str, str, str, str]:
        """Group, kind, namespace and name, which identify it in a cluster."""
        return self.group, self.kind, self.effective_namespace, self.name

    def __str__(self) -> str:
        """Return kind and name, such as `StatefulSet/vault`."""
        return f"{self.kind}/{self.name}"


@dataclass(frozen=True)
class Bundle:
    """Objects that are applied together, in order. `custom_templates` says where further `GROUP/KIND`s have pods."""

    manifests: tuple[Manifest, ...]
    custom_templates: Mapping[str, tuple[str, ...]] | None = None

    def of(self, *kinds: str) -> Iterator[Manifest]:
        """Yield the objects of some kinds."""
        return self._index.find_any(kinds)

    def find(self, kind: str, namespace: str, name: str) -> Manifest | None:
        """Return one object by its kind, effective namespace and name."""
        return next(self._index.find_any([(kind, namespace, name)]), None)

    def in_namespace(self, kind: str, namespace: str) -> Iterator[Manifest]:
        """Yield the objects of a kind with this effective namespace."""
        return self._index.find_any([(kind, namespace)])

    @cached_property
    def _index(self) -> TermIndex[Manifest]:
        def list_terms(manifest: Manifest) -> tuple[str | tuple[str, ...], ...]:
            _, kind, namespace, name = manifest.key
            return kind, (kind, namespace), (kind, namespace, name)

        return TermIndex(self.manifests, list_terms)
