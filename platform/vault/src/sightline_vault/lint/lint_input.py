"""The input of the rules: manifests, servers, configurations, AWS resources and specs."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Span
from sightline_core.rules import Finding
from sightline_core.yaml_document import Located
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import Naming

if TYPE_CHECKING:
    from sightline_aws.needs import AwsNeeds
    from sightline_kube.manifests import Bundle, Manifest
    from sightline_vault.lint.config_reader import Block, Configuration, Part
    from sightline_vault.lint.server_finder import Server


class Accepted(Finding):
    """Something that a rule would report if the cluster spec did not ask for it. The score names it."""

    __slots__ = ()


@dataclass(frozen=True, slots=True)
class AwsRequirement:
    """A list of required AWS resources, with its document."""

    needs: AwsNeeds
    document: Located


@dataclass(frozen=True, slots=True)
class Model:
    """A cluster spec, with its document."""

    spec: VaultClusterSpec
    document: Located

    def describes(self, name: object, namespace: str | None) -> bool:
        """Return whether this is the spec of a cluster; `namespace` is None if it is not known."""
        return name == self.spec.name and namespace in {None, self.spec.namespace}


@dataclass(frozen=True, slots=True)
class ServerPods:
    """The namespace and labels of servers' pods, and the position for findings about missing policies."""

    namespace: str
    labels: Mapping[str, str]
    place: Span
    server: Server | None = None

    @property
    def owner(self) -> Manifest | None:
        """The workload of the servers, None if they are only in a spec."""
        return self.server.manifest if self.server else None


@dataclass(frozen=True, slots=True)
class LintInput:
    """The input of the rules. Missing parts are empty, and cause no findings."""

    bundle: Bundle
    servers: tuple[Server, ...] = ()
    unused: tuple[Configuration, ...] = ()
    asked: tuple[AwsRequirement, ...] = ()
    policies: tuple[Located, ...] = ()
    models: tuple[Model, ...] = ()

    @property
    def configurations(self) -> tuple[tuple[Configuration, Server | None], ...]:
        """All configurations without syntax errors, with their server if it is known."""
        own = [(configuration, server) for server in self.servers for configuration in server.configurations]
        every: list[tuple[Configuration, Server | None]] = [*own, *((config, None) for config in self.unused)]
        return tuple(pair for pair in every if not pair[0].broken)

    @property
    def broken(self) -> tuple[Part, ...]:
        """The files with syntax errors."""
        every = [*(configuration for server in self.servers for configuration in server.configurations), *self.unused]
        return tuple(dict.fromkeys(part for config in every for part in config.parts if part.broken))

    def blocks(self, name: str) -> Iterator[Block]:
        """Yield the labelled sections with this name of all configurations."""
        for config, _ in self.configurations:
            yield from config.blocks(name)

    def find_spec(self, config: Configuration) -> VaultClusterSpec | None:
        """Return the spec of the cluster that a configuration belongs to."""
        name, manifest = config.value("cluster_name")[0], config.manifest
        namespace = None if manifest.kind == "File" else manifest.effective_namespace
        return next((model.spec for model in self.models if model.describes(name, namespace)), None)

    def selected(self) -> Iterator[ServerPods]:
        """Yield the pods that need network policies: the servers, or those of the specs if no manifest has servers."""
        for server in self.servers:
            yield ServerPods(server.pod.namespace, server.pod.labels, server.manifest.head, server)
        if not self.servers:
            for model in self.models:
                labels = Naming(model.spec).labels
                yield ServerPods(model.spec.namespace, labels, model.document.key_span(("network",)))
