"""The hub's component `gitops`, the only one that knows the revisions.

The Application `gitops` applies it from the main branch. For each environment it has the Application `ENV-projects` and
the ApplicationSet `ENV`, which both read the repository at the environment's revision.
"""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from sightline_eks.gitops.projects import list_kinds
from sightline_eks.gitops.sources import DESCRIPTION, find_folder
from sightline_eks.model import fixed_settings
from sightline_eks.model.argocd import (
    IN_CLUSTER,
    NAMESPACE,
    PROJECTS,
    ROOT,
    build_object,
    label_for,
    name_destination,
)
from sightline_eks.model.component import Component, Namespace

if TYPE_CHECKING:
    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment

_VERSION = "argoproj.io/v1alpha1"
_HUB = {"name": IN_CLUSTER, "namespace": NAMESPACE}
_SYNC_POLICY = {
    "automated": fixed_settings.AUTOMATED_SYNC,
    "syncOptions": [
        "ServerSideApply=true",
        "RespectIgnoreDifferences=true",
        "SkipDryRunOnMissingResource=true",
        "FailOnSharedResource=true",
    ],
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


def build_root(hub: Environment) -> Component:
    """Return the component."""
    # A pinned hub, too, reads the pins from a branch: the repository's default one.
    branch = "HEAD" if hub.spec.is_pinned else hub.spec.revision
    own = (
        _build_project(hub, ROOT, "AppProject", "Application", "ApplicationSet"),
        _build_project(hub, PROJECTS, "AppProject"),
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


def _build_project(hub: Environment, name: str, *kinds: str) -> Json:
    spec = {
        "sourceRepos": [hub.fleet.shared.repository],
        "destinations": [_HUB],
        "clusterResourceWhitelist": [],
        "namespaceResourceWhitelist": list_kinds(f"argoproj.io/{kind}" for kind in kinds),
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
            "name": env.name + "-{{ .component }}",
            "labels": label_for(env) | {"sightline.dev/component": "{{ .component }}"},
        },
        "spec": {
            "project": env.name + "-{{ .project }}",
            "destination": {"name": name_destination(env), "namespace": "{{ .namespace }}"},
            "syncPolicy": _SYNC_POLICY,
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
        "templatePatch": SOURCES_PATCH % json.dumps(env.spec.revision),
    }
    return build_object(_VERSION, "ApplicationSet", env.name, spec=spec)
