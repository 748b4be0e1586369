"""Pod templates of all kinds of workloads."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.typed_values import Path, dig, items, mapping, words

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span
    from sightline_kube.manifests import Bundle, Manifest

__all__ = ["PodTemplate", "templates"]

TEMPLATES: Mapping[str, Path] = {
    "Pod": (),
    "PodTemplate": ("template",),
    "Deployment": ("spec", "template"),
    "StatefulSet": ("spec", "template"),
    "DaemonSet": ("spec", "template"),
    "ReplicaSet": ("spec", "template"),
    "ReplicationController": ("spec", "template"),
    "Job": ("spec", "template"),
    "CronJob": ("spec", "jobTemplate", "spec", "template"),
}
"""The path of the pod template for each kind."""

GROUPS: Mapping[str, str] = {
    **dict.fromkeys(("Pod", "PodTemplate", "ReplicationController"), ""),
    **dict.fromkeys(("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"), "apps"),
    **dict.fromkeys(("Job", "CronJob"), "batch"),
}
"""The API group of each kind, since other groups can have kinds with the same names."""

CONTAINER_LISTS = ("initContainers", "containers", "ephemeralContainers")


@dataclass(frozen=True, slots=True)
class Container:
    """A container of a pod template."""

    pod: PodTemplate
    where: str
    index: int

    @property
    def path(self) -> Path:
        """Its path in the template."""
        return ("spec", self.where, self.index)

    @property
    def name(self) -> str:
        """Its name, or its index if it has none."""
        name = self.get("name")
        return name if isinstance(name, str) else str(self.index)

    @property
    def is_sidecar(self) -> bool:
        """Whether it is an init container that keeps running (`restartPolicy: Always`)."""
        return self.where == "initContainers" and self.get("restartPolicy") == "Always"

    @property
    def runs_on(self) -> bool:
        """Whether it runs as long as the pod does."""
        return self.where == "containers" or self.is_sidecar

    def get(self, *path: str | int) -> Any:
        """Return the value at a path, or None."""
        return self.pod.get(*self.path, *path)

    def at(self, *path: str | int) -> Span:
        """Return the place of a value; if it is missing, that of the nearest key above it or of the name."""
        if self.get(*path) is None and self.get(*path[:1]) is None and self.get("name") is not None:
            return self.pod.at(*self.path, "name")
        return self.pod.at(*self.path, *path)


@dataclass(frozen=True, slots=True)
class PodTemplate:
    """The pod template of an object."""

    owner: Manifest
    root: Path

    def get(self, *path: str | int) -> Any:
        """Return the value at a path in the template, or None."""
        return self.owner.get(*self.root, *path)

    def at(self, *path: str | int) -> Span:
        """Return the place of a value; if it is missing, that of the nearest key above it."""
        if self.get(*path) is not None:
            return self.owner.at(*self.root, *path)
        return self.owner.key_at(*self.root, *path)

    @property
    def spec(self) -> Mapping[str, Any]:
        """The pod's specification."""
        return mapping(self.get("spec"))

    @property
    def namespace(self) -> str:
        """The pods' namespace."""
        return self.owner.effective_namespace

    @property
    def labels(self) -> Mapping[str, str]:
        """The pods' labels."""
        return words(self.get("metadata", "labels"))

    @property
    def annotations(self) -> Mapping[str, str]:
        """The pods' annotations."""
        return words(self.get("metadata", "annotations"))

    @property
    def service_account(self) -> str:
        """The pods' service account."""
        name = self.spec.get("serviceAccountName") or self.spec.get("serviceAccount")
        return name if isinstance(name, str) else "default"

    def containers(self, *, running: bool = False) -> Iterator[Container]:
        """Yield its containers in starting order; with `running`, only those that run as long as the pod."""
        for where in CONTAINER_LISTS:
            for index, entry in enumerate(items(self.spec.get(where))):
                container = Container(self, where, index)
                if isinstance(entry, dict) and (container.runs_on or not running):
                    yield container

    def ports(self) -> Iterator[tuple[str, str, int]]:
        """Yield the name (may be empty), protocol and number of each declared port of running containers."""
        for container in self.containers(running=True):
            for port in items(container.get("ports")):
                number = dig(port, ("containerPort",))
                if isinstance(number, int):
                    yield str(dig(port, ("name",)) or ""), str(dig(port, ("protocol",)) or "TCP"), number


def templates(bundle: Bundle) -> Iterator[PodTemplate]:
    """Yield the pod templates of all workloads."""
    for manifest in bundle.of(*TEMPLATES):
        if manifest.group == GROUPS[manifest.kind]:
            yield PodTemplate(manifest, TEMPLATES[manifest.kind])
    for name, path in (bundle.custom_templates or {}).items():
        group, _, kind = name.partition("/")
        yield from (PodTemplate(one, path) for one in bundle.of(kind) if one.group == group and one.get(*path))
