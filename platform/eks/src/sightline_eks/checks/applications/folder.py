"""An application's folder as its rules see it."""

from dataclasses import dataclass

from sightline_core.diagnostics import Span
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model.fleet import Environment
from sightline_eks.model.spec import Application
from sightline_kube.manifests import Bundle


@dataclass(frozen=True, slots=True)
class Folder:
    """The objects that Argo CD applies for an application. Each has a namespace, by default the application's."""

    env: Environment
    app: Application
    bundle: Bundle

    def of(self, *kinds: str) -> list[Node]:
        """Return the objects of some kinds."""
        return [Node.of_object(manifest) for manifest in self.bundle.of(*kinds)]


def locate_field(env: Environment, app: Application, field: str) -> Span:
    """Return the place of an application's field in the spec."""
    return env.document.span_of(("applications", env.spec.applications.index(app), field))
