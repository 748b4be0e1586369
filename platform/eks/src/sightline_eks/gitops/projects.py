"""Derives the AppProjects of an environment: which repositories, namespaces and kinds its Applications may use."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.gitops.sources import PLATFORM, describe, name_project
from sightline_eks.model.argocd import build_object, label_for, name_destination
from sightline_kube.manifests import CLUSTER_SCOPED

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from sightline_eks.model.component import Component, Json
    from sightline_eks.model.fleet import Environment

APPLICATION_KINDS = frozenset(
    {
        "/ConfigMap",
        "/PersistentVolumeClaim",
        "/Pod",
        "/Secret",
        "/Service",
        "/ServiceAccount",
        "apps/Deployment",
        "apps/ReplicaSet",
        "apps/StatefulSet",
        "autoscaling/HorizontalPodAutoscaler",
        "batch/CronJob",
        "batch/Job",
        "networking.k8s.io/Ingress",
        "networking.k8s.io/NetworkPolicy",
        "policy/PodDisruptionBudget",
    }
)
"""All that an application may create: no RBAC, no quota, and nothing outside of its namespace."""
_CHART_KINDS = APPLICATION_KINDS | {
    "apps/DaemonSet",
    "rbac.authorization.k8s.io/Role",
    "rbac.authorization.k8s.io/RoleBinding",
    "velero.io/BackupStorageLocation",
    "velero.io/Schedule",
    "velero.io/VolumeSnapshotLocation",
}
"""The kinds with a namespace in the platform's charts. Those without one are in `Component.kinds`."""


def build_projects(env: Environment, parts: Sequence[Component]) -> Iterator[Json]:
    """Yield the platform's project, and one for each namespace of an application."""
    for project in sorted(set(map(name_project, parts))):
        members = [part for part in parts if name_project(part) == project]
        spec = _permit_platform(members) if project == PLATFORM else _permit({project}, (), APPLICATION_KINDS)
        described = [describe(env, part) for part in members]
        spec["sourceRepos"] = sorted({source["repoURL"] for app in described for source in app["sources"]})
        spec["destinations"] = [{"name": name_destination(env), **destination} for destination in spec["destinations"]]
        if env.spec.sync_windows:
            spec["syncWindows"] = list(_build_windows(env, members))
        yield build_object("argoproj.io/v1alpha1", "AppProject", f"{env.name}-{project}", label_for(env), spec=spec)


def list_kinds(kinds: Iterable[str]) -> list[Json]:
    """Return `GROUP/KIND`s as the entries of an allow-list."""
    return [{"group": group, "kind": kind} for group, _, kind in sorted({name.rpartition("/") for name in kinds})]


def _permit_platform(parts: Sequence[Component]) -> Json:
    # Charts bind roles in kube-system, to read the API server's client CA and the address of DNS.
    namespaces = {"default", "kube-system"} | {part.namespace.name for part in parts if part.namespace}
    cluster, namespaced = {kind for part in parts for kind in part.kinds}, set(_CHART_KINDS)
    for part in parts:
        for manifest in (item for objects in part.manifests.values() for item in objects if "metadata" in item):
            kind = f"{manifest['apiVersion'].rpartition('/')[0]}/{manifest['kind']}"
            namespace = manifest["metadata"].get("namespace")
            # An overlay sets the namespace of its objects.
            overlaid = "kustomization.yaml" in part.manifests and manifest["kind"] not in CLUSTER_SCOPED
            (namespaced if namespace or overlaid else cluster).add(kind)
            namespaces |= {namespace} if namespace else set()
    return _permit(namespaces, cluster, namespaced)


def _permit(namespaces: Iterable[str], cluster: Iterable[str], namespaced: Iterable[str]) -> Json:
    return {
        "destinations": [{"namespace": name} for name in sorted(namespaces)],
        "clusterResourceWhitelist": list_kinds(cluster),
        "namespaceResourceWhitelist": list_kinds(namespaced),
    }


def _build_windows(env: Environment, parts: Sequence[Component]) -> Iterator[Json]:
    for window in env.spec.sync_windows:
        yield {
            "kind": window.kind,
            "schedule": window.schedule,
            "duration": window.duration,
            "timeZone": window.time_zone,
            # Not by cluster: the agent renames the destination to `in-cluster`, and the window would match nothing.
            "applications": sorted(f"{env.name}-{part.name}" for part in parts),
            "manualSync": True,
        }
