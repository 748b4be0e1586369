"""Describes what an Application installs, in the file `application.json` of its component.

The file names no revision. Argo CD reads it at the environment's revision and adds that, so a pinned environment also
takes its list of components and the versions of their charts from there.

An application with its own revision is released without a promotion. Its whole source is therefore in the
ApplicationSet, where it replaces that of the file: a revision never meets the repository or path of another commit.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.model.argocd import AUTOSCALED
from sightline_eks.model.own_sources import list_own_sources
from sightline_eks.model.spec import ROLLOUT

if TYPE_CHECKING:
    from sightline_eks.model.component import Component, Json
    from sightline_eks.model.fleet import Environment

DESCRIPTION = "application.json"
PLATFORM = "platform"
"""The project of all components that are not applications."""
NO_REVISION = "needs-promotion.lock"
"""Keeps the environment's revision from another repository. Git allows no such name, so Argo CD syncs nothing."""
_CA_BUNDLES = (
    ("admissionregistration.k8s.io", "MutatingWebhookConfiguration", ".webhooks[]?.clientConfig.caBundle"),
    ("admissionregistration.k8s.io", "ValidatingWebhookConfiguration", ".webhooks[]?.clientConfig.caBundle"),
    ("apiextensions.k8s.io", "CustomResourceDefinition", ".spec.conversion.webhook.clientConfig.caBundle"),
    ("apiregistration.k8s.io", "APIService", ".spec.caBundle"),
)
ROLLOUT_SELECTOR = '.spec.selector["rollouts-pod-template-hash"]'
"""Argo Rollouts adds this key to a Rollout's Services. Without it, they select the pods of both versions."""
AUTOSCALED_REPLICAS = f'select(.metadata.uid and .metadata.annotations["{AUTOSCALED}"] == "true") | .spec.replicas'
"""Only a live object has a `uid`. Otherwise, the sync that adds the annotation would apply no `replicas`: one pod.
So a sync of Argo CD 3.4.7 still applies the number in Git, and keeps the live one only if Git has none."""


def is_installed(part: Component) -> bool:
    """Return whether a component has anything to apply."""
    return bool(part.release or part.manifests or part.source)


def name_project(part: Component) -> str:
    """Return a component's project, without the environment: each application and own add-on has its own."""
    if part.is_own_addon:
        return part.name
    return part.namespace.name if part.namespace and part.namespace.application else PLATFORM


def find_folder(env: Environment, component: str) -> str:
    """Return the path of a component's folder in the repository."""
    return f"{env.fleet.shared.path}/{env.name}/kubernetes/{component}"


def describe(env: Environment, part: Component) -> Json:
    """Return the content of `application.json`."""
    ignored = [{"group": group, "kind": kind, "jqPathExpressions": [path]} for group, kind, path in _list_ignored(part)]
    return {
        "component": part.name,
        "project": name_project(part),
        # A project without wildcards refuses an Application that has no namespace.
        "namespace": part.namespace.name if part.namespace else "default",
        "sources": list(_list_sources(env, part)),
        "ignoreDifferences": ignored,
    }


def _list_ignored(part: Component) -> Iterator[tuple[str, str, str]]:
    """Yield the group, the kind and the path of each field that another controller sets."""
    if part.webhooks:
        yield from _CA_BUNDLES
    if part.source:
        yield "*", "*", AUTOSCALED_REPLICAS
    if part.permits and ROLLOUT in part.permits.kinds:
        yield "", "Service", ROLLOUT_SELECTOR


def _list_sources(env: Environment, part: Component) -> Iterator[Json]:
    shared, folder = env.fleet.shared, find_folder(env, part.name)
    git = {"repoURL": shared.repository}
    source = list_own_sources(env).get(part.name)
    if source and source["repoURL"] != shared.repository:
        yield source | {"targetRevision": NO_REVISION}
        return
    own = {"path": part.source or f"{folder}/manifests"} if part.source or part.manifests else {}
    if part.release and not part.release.local:
        chart = env.spec.addons.list_charts(env.fleet.versions)[part.release.chart]
        yield {
            # Argo CD takes a Helm repository without a scheme for an OCI registry.
            "repoURL": chart.repository.removeprefix("oci://"),
            "chart": chart.chart,
            "targetRevision": chart.version,
            "helm": {"releaseName": part.name, "valueFiles": [f"$values/{folder}/values.yaml"]},
        }
        yield git | {"ref": "values"} | own
        return
    if part.release:
        helm = {"releaseName": part.name, "valueFiles": [f"/{folder}/values.yaml"]}
        yield {**git, "path": f"{shared.path}/{part.release.chart}", "helm": helm}
    if own:
        yield git | own
