"""Finds what decides the number of a workload's pods."""

from sightline_kube.manifests import Bundle, Manifest

_MINIMUMS = {"HorizontalPodAutoscaler": "minReplicas", "ScaledObject": "minReplicaCount"}


def find_replicas(bundle: Bundle, workload: Manifest) -> tuple[Manifest, str]:
    """Return the object that sets the fewest pods of a workload, which may be its autoscaler, and the key in `spec`."""
    for kind, key in _MINIMUMS.items():
        for scaler in bundle.in_namespace(kind, workload.effective_namespace):
            target = scaler.mapping("spec", "scaleTargetRef")
            # KEDA takes a target without a kind for a Deployment.
            if (target.get("kind", "Deployment"), target.get("name")) == (workload.kind, workload.name):
                return scaler, key
    return workload, "replicas"


def count_replicas(bundle: Bundle, workload: Manifest) -> int:
    """Return the fewest pods of a workload; 1 if nothing sets a number."""
    owner, key = find_replicas(bundle, workload)
    count = owner.get("spec", key)
    return count if isinstance(count, int) else 1
