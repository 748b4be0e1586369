"""The names that Argo CD's components, the Applications and `sightline eks bootstrap` share."""

from typing import TYPE_CHECKING

from sightline_kube import builders

if TYPE_CHECKING:
    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment, Fleet
    from sightline_kube.manifests import Manifest

NAMESPACE = "argocd"
ARGOCD, ARGOCD_AGENT, CERT_MANAGER, PROJECTS, ROOT = "argocd", "argocd-agent", "cert-manager", "projects", "gitops"
"""Components."""
PRINCIPAL, AGENT, REDIS = "argocd-agent-principal", "argocd-agent-agent", "argocd-redis"
"""Deployments. `REDIS` is also the Secret with its password, under `REDIS_KEY`."""
NOTIFICATIONS = "argocd-notifications"
"""The hub's component that reports syncs, and each of its objects."""
REDIS_KEY = "redis-password"
REDIS_PROXY, RESOURCE_PROXY = "argocd-agent-redis-proxy", "argocd-agent-resource-proxy"
"""The principal's Services for Argo CD's server."""
CLIENT_TLS, REDIS_TLS = "argocd-agent-client-tls", "argocd-redis-tls"
"""Secrets that a spoke has as copies of the hub's `name_issued`."""
REDIS_CA = "argocd-redis-ca"
"""The Secret with the CA of `REDIS_TLS` in a spoke whose hub is elsewhere."""
PROXY_CLIENT_TLS = "argocd-server-client-tls"
"""With the certificate `name_issued` of this, Argo CD's server reads a spoke's objects through the principal."""
FOR_AGENTS = ("sightline.dev/argocd-agent", "true")
"""The label of the Applications and AppProjects that the principal sends to agents."""
RECREATED = {"argocd.argoproj.io/sync-options": "Force=true,Replace=true"}
"""With this annotation, Argo CD deletes an object and creates it again instead of updating it."""
HOOKS = ("argocd.argoproj.io/hook", "helm.sh/hook")
"""The annotations that make an object a hook. The first overrides the second."""
AUTOSCALED = "sightline.dev/autoscaled"
"""Once an application's running workload has this annotation, its `replicas` is not healed, and can leave Git."""
IN_CLUSTER = "in-cluster"
EXTERNAL_PREFIX = "sightline-"


def is_autoscaled(workload: Manifest) -> bool:
    """Return whether a workload has the annotation `AUTOSCALED`."""
    return workload.annotations.get(AUTOSCALED) == "true"


def name_fleet(fleet: Fleet) -> str:
    """Return the prefix of all names in an Argo CD elsewhere, which may have a `prod` or an `acme-prod` already."""
    return EXTERNAL_PREFIX + fleet.shared.company


def name_environment(env: Environment) -> str:
    """Return the name of its agent and its ApplicationSet, and the prefix of its Applications and projects."""
    return EXTERNAL_PREFIX + env.prefix if env.fleet.external else env.name


def name_application(env: Environment, component: str) -> str:
    """Return the name of a component's Application, which is also the default name of its Helm release."""
    return f"{name_environment(env)}-{component}"


def name_issued(spoke: Environment, secret: str) -> str:
    """Return the name of a Certificate, and of its Secret, that the hub issues for a spoke."""
    return f"{spoke.name}.{secret}"


def name_cluster_secret(spoke: Environment) -> str:
    """Return the name of the hub's Secret that makes a spoke known to Argo CD."""
    return f"cluster-{name_environment(spoke)}"


def name_destination(env: Environment) -> str:
    """Return what the hub's Argo CD calls a cluster."""
    return IN_CLUSTER if env.spec.is_hub else name_environment(env)


def label_for(env: Environment) -> dict[str, str]:
    """Return the labels of an environment's Applications and AppProjects."""
    further = env.fleet.external.argocd.labels if env.fleet.external else {}
    return {**further, "sightline.dev/environment": env.name} | ({} if env.spec.is_hub else dict([FOR_AGENTS]))


def build_object(version: str, kind: str, name: str, labels: dict[str, str] | None = None, **fields: object) -> Json:
    """Return an object in Argo CD's namespace."""
    return builders.build_object(version, kind, name, NAMESPACE, labels, **fields)
