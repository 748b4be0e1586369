"""Builders of Kubernetes objects, and of the parts of a pod that meets the Pod Security Standard `restricted`."""

from collections.abc import Mapping
from typing import Any

Json = dict[str, Any]

CONTAINER_SECURITY: Json = {
    "allowPrivilegeEscalation": False,
    "readOnlyRootFilesystem": True,
    "capabilities": {"drop": ["ALL"]},
}
"""The security context of a container whose pod has that of `build_pod_security`."""
STANDALONE_CONTAINER_SECURITY: Json = {
    **CONTAINER_SECURITY,
    "runAsNonRoot": True,
    "seccompProfile": {"type": "RuntimeDefault"},
}
"""The security context of a container that does not rely on its pod's, as in a third party's chart."""

ZONE, HOSTNAME = "topology.kubernetes.io/zone", "kubernetes.io/hostname"
"""Topology keys."""


def build_object(
    api_version: str, kind: str, name: str, namespace: str = "", labels: Mapping[str, str] | None = None, **fields: Any
) -> Json:
    """Return an object with top-level `fields` such as `spec`. An empty namespace and empty labels are left out."""
    metadata: Json = {"name": name}
    if namespace:
        metadata["namespace"] = namespace
    if labels:
        metadata["labels"] = dict(labels)
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}


def build_service_account(name: str, namespace: str, labels: Mapping[str, str] | None = None) -> Json:
    """Return a ServiceAccount whose token is only mounted into pods that ask for it."""
    return build_object("v1", "ServiceAccount", name, namespace, labels, automountServiceAccountToken=False)


def build_pod_security(user: int, *, fs_group: int | None = None, persistent: bool = False) -> Json:
    """Return the security context of a pod.

    Args:
        user: the ID of its user, and of its group unless `fs_group` is given.
        fs_group: the ID of its group, if that should also own the volumes.
        persistent: whether files in the volumes keep their owners and modes when the next pod mounts them.
    """
    context: Json = {"runAsNonRoot": True, "runAsUser": user, "runAsGroup": user}
    if fs_group is not None:
        context |= {"runAsGroup": fs_group, "fsGroup": fs_group}
    if persistent:
        context["fsGroupChangePolicy"] = "OnRootMismatch"
    return context | {"seccompProfile": {"type": "RuntimeDefault"}}


def build_spread_constraint(topology_key: str, labels: Mapping[str, str], *, required: bool = False) -> Json:
    """Return a constraint that spreads pods evenly. If it is `required`, a pod that would break it stays pending."""
    return {
        "maxSkew": 1,
        "topologyKey": topology_key,
        "whenUnsatisfiable": "DoNotSchedule" if required else "ScheduleAnyway",
        "labelSelector": {"matchLabels": dict(labels)},
    }
