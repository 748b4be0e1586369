"""Derives the components `projects` and `gitops`, and each component's `application.json`.

Only the hub's `gitops` knows the revisions. The Application `gitops` applies it from the main branch. For each
environment it has the Application `ENV-projects` and the ApplicationSet `ENV`, which both read the repository at the
environment's revision.

The AppProjects in `projects` say which repositories, namespaces and kinds an environment's Applications may use.

The owner of a hub elsewhere gets the projects and the ApplicationSets as `owner_files`.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from sightline_core.json_output import dumps
from sightline_eks.gitops.owner_files import GITOPS, render_owner_files
from sightline_eks.gitops.sources import DESCRIPTION, PLATFORM, describe, find_folder, is_installed, name_project
from sightline_eks.model import fixed_settings
from sightline_eks.model.argocd import (
    IN_CLUSTER,
    NAMESPACE,
    PROJECTS,
    ROOT,
    build_object,
    label_for,
    name_application,
    name_destination,
    name_environment,
    name_fleet,
)
from sightline_eks.model.component import Component, Json, Namespace, Permits
from sightline_eks.model.external_hub import ExternalArgoCd
from sightline_eks.model.own_sources import list_own_sources
from sightline_kube.manifests import CLUSTER_SCOPED

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, Fleet


_VERSION = "argoproj.io/v1alpha1"
_HUB = {"name": IN_CLUSTER, "namespace": NAMESPACE}
_SYNC_OPTIONS = [
    "ServerSideApply=true",
    "RespectIgnoreDifferences=true",
    "SkipDryRunOnMissingResource=true",
    "FailOnSharedResource=true",
]
_PRUNE_LAST = "PruneLast={{ ne .project `" + PLATFORM + "` }}"
"""An application's old pods may need what a release removes, and a claim that stays must not stop the release halfway.
Such a sync waits for health and keeps the next revision out, which must not delay a rollback of the platform."""
_SYNC_POLICY = {
    "automated": fixed_settings.AUTOMATED_SYNC,
    "syncOptions": _SYNC_OPTIONS,
    # On a new cluster, Applications wait for each other's CRDs and webhooks by trying again, for 26 minutes. There is a
    # limit because a running sync keeps its sources: endless retries would never see a new `revision`.
    "retry": {"limit": 12, "refresh": True, "backoff": {"duration": "10s", "factor": 2, "maxDuration": "3m"}},
}
# `merge` keeps the version of a chart, and gives the revision to the sources in Git.
SOURCES_PATCH = """\
spec:
  ignoreDifferences: {{ toJson .ignoreDifferences }}
  sources:
  {{- range .sources }}
    - {{ merge (deepCopy .) (dict "targetRevision" %s) | toJson }}
  {{- end }}
"""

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
"""What an application may create by default: no RBAC, no quota, and nothing outside of its namespace."""
_CHART_KINDS = APPLICATION_KINDS | {
    "apps/DaemonSet",
    "rbac.authorization.k8s.io/Role",
    "rbac.authorization.k8s.io/RoleBinding",
    "velero.io/BackupStorageLocation",
    "velero.io/Schedule",
    "velero.io/VolumeSnapshotLocation",
}
"""The kinds with a namespace in the platform's charts. Those without one are in `Component.kinds`."""


def derive(env: Environment, parts: Mapping[str, Sequence[Component]]) -> Iterator[Component]:
    """Yield an environment's `projects`, which are applied to the hub, and for the hub also `gitops`."""
    installed = list(filter(is_installed, parts[env.name]))
    yield Component(
        PROJECTS,
        Namespace(NAMESPACE),
        manifests={"projects.yaml": tuple(_build_projects(env, installed))},
        files={f"{env.name}/kubernetes/{part.name}/{DESCRIPTION}": dumps(describe(env, part)) for part in installed},
    )
    if env.spec.is_hub:
        yield _build_root(env)
    elif env.fleet.external:
        yield Component(ROOT, Namespace(NAMESPACE), files=_render_external(env, env.fleet.external.argocd, installed))


def _render_external(env: Environment, argocd: ExternalArgoCd, parts: Sequence[Component]) -> dict[str, str]:
    fleet, own = env.fleet, (*_build_projects(env, parts), _build_set(env))
    # By its address, as the owner may have renamed `in-cluster`.
    name, hub = name_fleet(fleet), {"server": "https://kubernetes.default.svc", "namespace": argocd.namespace}
    project = _build_root_project(fleet, name, hub, "AppProject", "ApplicationSet")
    source = {"repoURL": fleet.shared.repository, "targetRevision": "HEAD", "path": f"{fleet.shared.path}/{GITOPS}"}
    spec = {"project": name, "source": source, "destination": hub, "syncPolicy": _SYNC_POLICY}
    application = build_object(_VERSION, "Application", name, spec=spec)
    return render_owner_files(env, argocd, own, (project, application))


def _build_root(hub: Environment) -> Component:
    """Return the component."""
    # A pinned hub, too, reads the pins from a branch: the repository's default one.
    branch = "HEAD" if hub.spec.is_pinned else hub.spec.revision
    own = (
        _build_root_project(hub.fleet, ROOT, _HUB, "AppProject", "Application", "ApplicationSet"),
        _build_root_project(hub.fleet, PROJECTS, _HUB, "AppProject"),
        _build_application(ROOT, hub, ROOT, branch),
    )
    environments = {
        f"environment-{env.name}.yaml": (
            _build_application(f"{env.name}-{PROJECTS}", env, PROJECTS, env.spec.revision),
            _build_set(env),
        )
        for env in hub.fleet.environments
    }
    return Component(ROOT, Namespace(NAMESPACE), manifests={"root.yaml": own, **environments})


def _build_root_project(fleet: Fleet, name: str, destination: Json, *kinds: str) -> Json:
    spec = {
        "sourceRepos": [fleet.shared.repository],
        "destinations": [destination],
        "clusterResourceWhitelist": [],
        "namespaceResourceWhitelist": _list_kinds(f"argoproj.io/{kind}" for kind in kinds),
    }
    return build_object(_VERSION, "AppProject", name, spec=spec)


def _build_application(name: str, env: Environment, component: str, revision: str) -> Json:
    path = f"{find_folder(env, component)}/manifests"
    source = {"repoURL": env.fleet.shared.repository, "targetRevision": revision, "path": path}
    spec = {"project": component, "source": source, "destination": _HUB, "syncPolicy": _SYNC_POLICY}
    return build_object(_VERSION, "Application", name, spec=spec)


def _build_set(env: Environment) -> Json:
    files = [{"path": f"{find_folder(env, '*')}/{DESCRIPTION}"}]
    # The cluster and the prefix of the project are fixed here, so that no revision reaches another environment.
    template = {
        "metadata": {
            "name": name_application(env, "{{ .component }}"),
            "labels": label_for(env) | {"sightline.dev/component": "{{ .component }}"},
        },
        "spec": {
            "project": name_environment(env) + "-{{ .project }}",
            "destination": {"name": name_destination(env), "namespace": "{{ .namespace }}"},
            "syncPolicy": _SYNC_POLICY | {"syncOptions": [*_SYNC_OPTIONS, _PRUNE_LAST]},
        },
    }
    spec = {
        "goTemplate": True,
        "goTemplateOptions": ["missingkey=error"],
        "generators": [
            {"git": {"repoURL": env.fleet.shared.repository, "revision": env.spec.revision, "files": files}}
        ],
        "syncPolicy": fixed_settings.APPLICATION_SET_SYNC,
        "template": template,
        "templatePatch": build_patch(env.spec.revision, list_own_sources(env)),
    }
    return build_object(_VERSION, "ApplicationSet", name_environment(env), spec=spec)


def build_patch(revision: str, own_sources: Mapping[str, Mapping[str, str]]) -> str:
    """Return the `templatePatch` that gives applications their own sources, and all other components `revision`."""
    patch = SOURCES_PATCH % json.dumps(revision)
    if not own_sources:
        return patch
    start, key, others = patch.partition("  sources:\n")
    branches = [
        f"if eq .component {json.dumps(name)} }}}}\n    - {json.dumps(source, sort_keys=True)}\n  {{{{- else "
        for name, source in sorted(own_sources.items())
    ]
    return start + key + "  {{- " + "".join(branches) + "}}\n" + others + "  {{- end }}\n"


def _build_projects(env: Environment, parts: Sequence[Component]) -> Iterator[Json]:
    """Yield the platform's project, and one for each application and own add-on."""
    for project in sorted(set(map(name_project, parts))):
        members = [part for part in parts if name_project(part) == project]
        spec = _permit_platform(members) if project == PLATFORM else _permit_declared(members[0])
        described = [describe(env, part) for part in members]
        spec["sourceRepos"] = sorted({source["repoURL"] for app in described for source in app["sources"]})
        spec["destinations"] = [{"name": name_destination(env), **destination} for destination in spec["destinations"]]
        if env.spec.sync_windows:
            spec["syncWindows"] = list(_build_windows(env, members))
        yield build_object(_VERSION, "AppProject", f"{name_environment(env)}-{project}", label_for(env), spec=spec)


def _list_kinds(kinds: Iterable[str]) -> list[Json]:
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


def _permit_declared(part: Component) -> Json:
    permits, home = part.permits or Permits(), part.namespace.name if part.namespace else part.name
    return _permit({home, *permits.namespaces}, permits.cluster_kinds, {*APPLICATION_KINDS, *permits.kinds})


def _permit(namespaces: Iterable[str], cluster: Iterable[str], namespaced: Iterable[str]) -> Json:
    return {
        "destinations": [{"namespace": name} for name in sorted(namespaces)],
        "clusterResourceWhitelist": _list_kinds(cluster),
        "namespaceResourceWhitelist": _list_kinds(namespaced),
    }


def _build_windows(env: Environment, parts: Sequence[Component]) -> Iterator[Json]:
    for window in env.spec.sync_windows:
        yield {
            "kind": window.kind,
            "schedule": window.schedule,
            "duration": window.duration,
            "timeZone": window.time_zone,
            # Not by cluster: the agent renames the destination to `in-cluster`, and the window would match nothing.
            "applications": sorted(name_application(env, part.name) for part in parts),
            "manualSync": True,
        }
