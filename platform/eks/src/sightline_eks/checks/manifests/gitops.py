"""Rules for what Argo CD may deploy, from where, and how."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import EMPTY, NOT_OFF, OFF, SET, Want, expect, flag, one_of, require
from sightline_eks.checks.readers.environment_json import Part, Summary
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.gitops.argocd_projects import APPLICATION_KINDS, build_patch
from sightline_eks.gitops.sources import AUTOSCALED_REPLICAS, DESCRIPTION, NO_REVISION, PLATFORM, ROLLOUT_SELECTOR
from sightline_eks.model import fixed_settings
from sightline_eks.model.argocd import EXTERNAL_PREFIX, IN_CLUSTER, NAMESPACE, PROJECTS, ROOT
from sightline_eks.model.component import Permits
from sightline_eks.model.spec import PINNED

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered

_LISTS = ("sourceRepos", "destinations", "clusterResourceWhitelist", "namespaceResourceWhitelist")
_FILLED_AT_RUN_TIME = re.compile(r'[\w.\[\]?]*\.caBundle|select\(\.type == "kubernetes\.io/tls"\) \| \.data')


@rule(
    "EKS230",
    "project permits too much",
    "An AppProject lists its repositories, namespaces and kinds without wildcards, and deploys to its own environment "
    "only. That of an application or an own add-on permits only the default kinds and what the spec declares. It has "
    "the spec's sync windows.",
    fix="Restore the list. The project `default` permits nothing.",
)
def check_projects(env: Rendered) -> Iterator[Finding]:
    """Check each AppProject."""
    summary = env.summary
    prefix = _name_environment(summary)
    charts = {part.repository.removeprefix("oci://") for part in summary.components.values() if part.repository}
    for project in env.of("AppProject"):
        name, spec = project["metadata.name"].text, project["spec"]
        own = name.removeprefix(f"{prefix}-") if name.startswith(f"{prefix}-") else ""
        for node in (item for key in _LISTS for item in spec[key].walk()):
            if re.search(r"[*?!\[{]", node.text):
                yield flag(node, f"is the pattern `{node.text}`", "list what is needed")
        yield from require(spec, {"sourceNamespaces": EMPTY, "roles": EMPTY})
        if not own and name not in {ROOT, PROJECTS}:
            yield from require(spec, dict.fromkeys(_LISTS, EMPTY))
            continue
        yield from _check_repositories(spec, {summary.find_repository(own), *charts})
        part = summary.components.get(own, Part())
        permits = part.permits or Permits()
        namespaces = {part.namespace if part.addon else own or NAMESPACE, *permits.namespaces}
        if own == PLATFORM:
            namespaces = {*summary.namespaces, "default", "kube-system"}
        cluster = IN_CLUSTER if summary.is_hub else prefix
        for destination in spec["destinations"]:
            yield from require(destination, {"name": cluster, "server": EMPTY})
            if destination["namespace"].text not in namespaces:
                yield flag(destination["namespace"], "is not a namespace of this project", "remove it")
        yield from _check_kinds(spec, own, permits)
        windows = [window for window in spec["syncWindows"] if window["applications"] and window["duration"]]
        if own and len(windows) != summary.sync_windows:
            yield flag(spec["syncWindows"], f"has {len(windows)} of the spec's {summary.sync_windows}", "restore them")


def _check_repositories(spec: Node, declared: set[str]) -> Iterator[Finding]:
    for repo in spec["sourceRepos"]:
        yield from expect(repo, Want("a declared repository", lambda node: node.text in declared))


def _name_environment(summary: Summary) -> str:
    return summary.name if summary.hub else EXTERNAL_PREFIX + summary.stack


def _check_kinds(spec: Node, own: str, permits: Permits) -> Iterator[Finding]:
    # An empty list permits all kinds.
    yield from expect(spec["namespaceResourceWhitelist"], SET)
    if own != PLATFORM:
        if not permits.cluster_kinds:
            yield from expect(spec["clusterResourceWhitelist"], EMPTY)
        for entry in spec["clusterResourceWhitelist"] if permits.cluster_kinds else ():
            if f"{entry['group'].text}/{entry['kind'].text}" not in permits.cluster_kinds:
                yield flag(entry, f"permits {entry['kind'].text}", "remove it")
        for entry in spec["namespaceResourceWhitelist"]:
            kind = f"{entry['group'].text}/{entry['kind'].text}"
            if not (kind in {*APPLICATION_KINDS, *permits.kinds} if own else kind.startswith("argoproj.io/")):
                yield flag(entry, f"permits {entry['kind'].text}", "remove it")


def _list_applications(env: Rendered) -> Iterator[Node]:
    """Yield the spec of each Application, and of each template of one."""
    for application in env.of("Application"):
        yield application["spec"]
    for application in env.of("ApplicationSet"):
        yield application["spec.template.spec"]


def _read_descriptions(env: Rendered) -> Iterator[tuple[Node, str, Part]]:
    for name, part in env.summary.components.items():
        if document := env.document(f"kubernetes/{name}/{DESCRIPTION}"):
            yield Node.of(f"the Application of {name}", document), name, part


@rule(
    "EKS231",
    "Application deploys something else",
    "Argo CD must deploy what was checked: the environment's own folder in the spec's repository at the spec's "
    "revision, and each chart at its version with `values.yaml` alone. Production's revision is a tag or a commit.",
    fix="Change `revision` in the spec, or the table of versions, and run `sightline eks render`.",
)
def check_sources(env: Rendered) -> Iterator[Finding]:
    """Check the hub's Applications and ApplicationSets, and each component's `application.json`."""
    summary = env.summary
    if summary.production and not summary.is_hub and not summary.is_pinned:
        yield flag(env.declared["revision"], "is a branch, but this is production", "pin a tag or a commit")
    for own in env.declared["own_sources"].child(summary.name).entries():
        if summary.production and not PINNED.fullmatch(own["targetRevision"].text):
            yield flag(own["targetRevision"], "is a branch, but this is production", "pin a tag or a commit")
    for manifest in env.of("Application"):
        name, spec = manifest["metadata.name"].text, manifest["spec"]
        target, component = (summary.hub, ROOT) if name == ROOT else (name.removesuffix(f"-{PROJECTS}"), PROJECTS)
        revisions = [summary.revisions.get(target)]
        if name == ROOT:
            revisions.append("HEAD")
        source = {"repoURL": summary.repository, "path": f"{summary.path}/{target}/kubernetes/{component}/manifests"}
        yield from _compare(spec["source"], source | {"targetRevision": one_of(*revisions)})
        destination = {"name": IN_CLUSTER, "namespace": NAMESPACE}
        yield from require(spec, {"project": component, "destination": destination, "sources": EMPTY})
    for manifest in env.of("ApplicationSet"):
        yield from _check_set(manifest, summary)
    for description, name, part in _read_descriptions(env):
        wanted = {"component": name, "namespace": part.namespace or "default"}
        yield from require(description, wanted)
        project = name if part.addon else part.namespace
        has_project = env.bundle.find("AppProject", NAMESPACE, f"{_name_environment(summary)}-{project}")
        yield from expect(description["project"], project if has_project else PLATFORM)
        yield from _compare(description["sources"], list(_list_sources(summary, name, part)))


def _check_set(application_set: Node, summary: Summary) -> Iterator[Finding]:
    name, spec = application_set["metadata.name"].text, application_set["spec"]
    revision = summary.revisions.get(name)
    files = [{"path": f"{summary.path}/{name}/kubernetes/*/{DESCRIPTION}"}]
    yield from _compare(
        spec["generators"], [{"git": {"repoURL": summary.repository, "revision": revision, "files": files}}]
    )
    wanted = {
        "project": name + "-{{ .project }}",
        "destination": {"name": IN_CLUSTER if name == summary.hub else name, "namespace": "{{ .namespace }}"},
        "source": EMPTY,
        "sources": EMPTY,
    }
    yield from require(spec["template.spec"], wanted)
    # A patch can change any field of an Application, so only the one that adds the sources is accepted.
    patch = build_patch(revision or "", summary.own_sources.get(name, {}))
    if revision is None or spec["templatePatch"].text.split() != patch.split():
        yield flag(
            spec["templatePatch"], f"does not just add the sources at `{revision}`", "run `sightline eks render`"
        )


def _list_sources(summary: Summary, name: str, part: Part) -> Iterator[dict[str, object]]:
    folder = f"{summary.path}/{summary.name}/kubernetes/{name}"
    git: dict[str, object] = {"repoURL": summary.find_repository(name)}
    if git["repoURL"] != summary.repository:
        git["targetRevision"] = NO_REVISION
    own = {"path": part.source or f"{folder}/manifests"} if part.source or part.manifests else {}
    if part.chart and not part.local:
        helm = {"releaseName": name, "valueFiles": [f"$values/{folder}/values.yaml"]}
        chart = {"repoURL": part.repository.removeprefix("oci://"), "targetRevision": part.chart_version}
        yield {
            **chart,
            "chart": Want("its chart", lambda node: bool(node) and (part.addon or part.chart.startswith(node.text))),
            "helm": helm,
        }
        yield {**git, "ref": "values", **own}
        return
    if part.chart:
        helm = {"releaseName": name, "valueFiles": [f"/{folder}/values.yaml"]}
        yield {**git, "path": f"{summary.path}/{part.chart}", "helm": helm}
    if own:
        yield {**git, **own}


def _compare(node: Node, wanted: object) -> Iterator[Finding]:
    """Report each place where a value has more, less or something else than is wanted."""
    if isinstance(wanted, dict) and isinstance(node.value, dict):
        for key in {**wanted, **node.value}:
            yield from _compare(node.child(key), wanted.get(key))
    elif isinstance(wanted, list) and isinstance(node.value, list):
        for index in range(max(len(wanted), len(node.value))):
            yield from _compare(node.child(index), wanted[index] if index < len(wanted) else None)
    else:
        yield from expect(node, SET if isinstance(wanted, dict | list) and not node else wanted)


@rule(
    "EKS232",
    "Application does not heal itself",
    "Changes in a cluster must be undone: by automatic sync with `selfHeal` and `prune`, which `RollingSync` turns "
    "off, and without ignored fields but for generated certificates, autoscaled replicas and a Rollout's selector. A "
    "mistake in a generator must not empty a cluster.",
    fix="Restore the setting. Promote a change by `revision` in the spec.",
)
def check_healing(env: Rendered) -> Iterator[Finding]:
    """Check sync policies, strategies and ignored differences."""
    wanted = {**fixed_settings.AUTOMATED_SYNC, "enabled": NOT_OFF, "allowEmpty": OFF}
    for spec in _list_applications(env):
        yield from require(spec["syncPolicy.automated"], wanted)
        yield from require(spec, {"ignoreDifferences": EMPTY, "syncPolicy.managedNamespaceMetadata": EMPTY})
        for option in spec["syncPolicy.syncOptions"]:
            if option.text in {"Validate=false", "Replace=true", "Force=true", "CreateNamespace=true", "Prune=false"}:
                yield flag(option, f"is `{option.text}`", "remove it")
    for application_set in env.of("ApplicationSet"):
        yield from require(application_set["spec.syncPolicy"], fixed_settings.APPLICATION_SET_SYNC)
        settings = {"strategy.type": one_of(None, "AllAtOnce"), "ignoreApplicationDifferences": EMPTY}
        yield from require(application_set["spec"], settings)
    for description, _, _ in _read_descriptions(env):
        for ignored in description["ignoreDifferences"]:
            paths = set(ignored["jqPathExpressions"].texts) - {AUTOSCALED_REPLICAS, ROLLOUT_SELECTOR}
            if (
                ignored["jsonPointers"]
                or ignored["managedFieldsManagers"]
                or not all(map(_FILLED_AT_RUN_TIME.fullmatch, paths))
            ):
                yield flag(ignored, "hides changes in the cluster", "remove it")
