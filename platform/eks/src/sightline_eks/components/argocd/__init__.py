"""Argo CD and argocd-agent.

The hub has all of Argo CD, which also manages the hub, and the principal. A spoke has the application controller, the
repository server and Redis, and an agent that gets its Applications from the principal. The hub has no credentials for
a spoke's API server.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components.argocd.agent import build_agent
from sightline_eks.components.argocd.installation import build_argocd
from sightline_eks.components.argocd.notifications import build_notifications
from sightline_eks.components.argocd.principal import build_principal
from sightline_eks.model.component import Component

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


def build(env: Environment) -> Iterator[Component]:
    """Yield the components `argocd`, `argocd-agent` and `argocd-notifications`."""
    yield build_argocd(env)
    yield build_principal(env) if env.spec.is_hub else build_agent(env)
    yield from build_notifications(env)
