"""Makes the Namespaces, with their Pod Security Standards, and the quotas of applications."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.model.component import INJECTION
from sightline_kube.builders import build_object

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.component import Json, Namespace
    from sightline_eks.model.fleet import Environment

_SECURITY = "pod-security.kubernetes.io"


def build_namespace(env: Environment, namespace: Namespace) -> Iterator[Json]:
    """Yield the Namespace and the objects that limit it."""
    labels = {f"{_SECURITY}/{mode}": str(namespace.level) for mode in ("enforce", "audit", "warn")}
    # Only the warnings follow a new minor at once, so that an upgrade refuses no pod.
    labels[f"{_SECURITY}/enforce-version"] = f"v{env.spec.cluster.version}"
    if namespace.injection:
        labels |= INJECTION
    if namespace.application:
        # Without the gate, a rollout removes old pods before the load balancer uses the new ones.
        labels["elbv2.k8s.aws/pod-readiness-gate-inject"] = "enabled"
    # Deleting a namespace deletes its volumes.
    annotations = {"argocd.argoproj.io/sync-options": "Prune=false,Delete=false"}
    if namespace.why:
        annotations["sightline.dev/pod-security-reason"] = namespace.why
    metadata = {"name": namespace.name, "labels": labels, "annotations": annotations}
    yield {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}
    if namespace.application:
        yield from _build_limits(env, namespace.name)


def _build_limits(env: Environment, namespace: str) -> Iterator[Json]:
    # Traffic comes in through an Ingress.
    hard = {"requests.cpu": str(env.spec.karpenter.cpu_limit), "services.loadbalancers": "0", "services.nodeports": "0"}
    yield build_object("v1", "ResourceQuota", "platform", namespace, spec={"hard": hard})
    # The quota refuses containers without a request.
    defaults = {"type": "Container", "defaultRequest": {"cpu": "50m"}}
    yield build_object("v1", "LimitRange", "platform", namespace, spec={"limits": [defaults]})
