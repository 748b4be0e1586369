"""Rules for which objects there are, and in which namespaces."""

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import Want, expect, flag, one_of
from sightline_eks.checks.readers.environment_json import name_object
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.checks.tools.input_copies import CHECKOV_ANNOTATIONS
from sightline_eks.model.component import INJECTION
from sightline_kube.pods import TEMPLATES
from sightline_kube.suppressions import PREFIX

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered
    from sightline_kube.manifests import Manifest

_NAMESPACED = {
    "": "ConfigMap LimitRange PersistentVolumeClaim Pod ResourceQuota Secret Service ServiceAccount",
    "apps": "DaemonSet Deployment StatefulSet",
    "argoproj.io": "AppProject Application ApplicationSet",
    "autoscaling": "HorizontalPodAutoscaler",
    "batch": "CronJob Job",
    "cert-manager.io": "Certificate Issuer",
    "datadoghq.com": "DatadogAgent",
    "networking.k8s.io": "Ingress NetworkPolicy",
    "policy": "PodDisruptionBudget",
    "rbac.authorization.k8s.io": "Role RoleBinding",
}
_OF_CLUSTER = {
    "": "Namespace",
    "rbac.authorization.k8s.io": "ClusterRole ClusterRoleBinding",
    "karpenter.k8s.aws": "EC2NodeClass",
    "karpenter.sh": "NodePool",
    "storage.k8s.io": "StorageClass",
}
"""The kinds that rules check. Others, such as a webhook or a ClusterIssuer, must be declared by a component."""
_SUPPRESSIBLE = {"KUBE012", "KUBE015", "KUBE017", "KUBE018", "KUBE020"}
"""Findings about availability; and KUBE020, as the rules for access check roles whatever their annotations say."""
_SECURITY = "pod-security.kubernetes.io"


@rule(
    "EKS205",
    "inline suppression",
    "A rendered file suppresses findings of a stock tool. Whoever can make a dangerous change could also hide it, so "
    "the tools are run without these suppressions.",
    fix="Remove it. `docs/eks/checks.md` lists the findings that are accepted.",
)
def check_suppressions(env: Rendered) -> Iterator[Finding]:
    """Report those of cfn-lint, checkov and `sightline kube`."""
    fix = "remove it, and fix what it hides"
    for owner in (env.template.root, *env.template.resources) if env.template else ():
        for entry in owner["Metadata"].entries():
            if entry.key.lower() in {"cfn-lint", "checkov", "bridgecrew", "cortex"}:
                yield flag(entry, "suppresses findings", fix)
    for manifest in env.bundle.manifests:
        for entry in Node.of_object(manifest)["metadata.annotations"].entries():
            ours = entry.key.startswith(PREFIX) and entry.key.removeprefix(PREFIX) not in _SUPPRESSIBLE
            if ours or any(name in entry.key for name in CHECKOV_ANNOTATIONS):
                yield flag(entry, "suppresses findings", fix)


@rule(
    "EKS206",
    "missing or unexpected object",
    "An object of a component is gone, so Argo CD would delete it. Or an added object has a kind that no rule judges, "
    "such as a webhook or a PersistentVolume, or is in a namespace without the platform's policies.",
    fix="Run `sightline eks render`. Put your own manifests into the folder of an entry of `applications`.",
)
def check_objects(env: Rendered) -> Iterator[Finding]:
    """Compare the objects with those in `environment.json`."""
    parts = env.summary.components
    for name, part in parts.items():
        present = {name_object(manifest) for manifest in env.objects.get(name, ())}
        for index, declared in enumerate(part.objects if present else ()):
            if declared not in present:
                place = env.declared.child("components", name, "objects", index).span
                yield Finding(f"{name} lacks {declared.replace('//', '/')}", place, help="run `sightline eks render`")
    for name, objects in env.objects.items():
        declared_objects = parts[name].objects if name in parts else ()
        for manifest in objects:
            if name_object(manifest) not in declared_objects:
                yield from _check_added(manifest, env.summary.namespaces)


def _check_added(manifest: Manifest, namespaces: Mapping[str, str]) -> Iterator[Finding]:
    level, fix = namespaces.get(manifest.namespace), "use the namespace of its component"
    if manifest.kind not in _NAMESPACED.get(manifest.group, "").split():
        if manifest.kind not in _OF_CLUSTER.get(manifest.group, "").split():
            yield Finding(f"no rule judges the kind of {manifest}", manifest.at("kind"), help="remove it")
    elif level is None:
        where = f"the undeclared namespace `{manifest.namespace}`" if manifest.namespace else "no namespace"
        yield Finding(f"{manifest} is in {where}", manifest.head, help=fix)
    elif level != "restricted" and manifest.kind in TEMPLATES:
        yield Finding(f"{manifest} was added to the {level} namespace `{manifest.namespace}`", manifest.head, help=fix)


@rule(
    "EKS207",
    "namespace is less protected than declared",
    "The API server enforces the Pod Security Standard in a namespace's labels, so they must have the declared level "
    "and the cluster's version. Only declared namespaces are served by the injector, and Argo CD deletes none.",
    fix="Restore the label or the annotation.",
)
def check_namespaces(env: Rendered) -> Iterator[Finding]:
    """Compare each Namespace with its declaration, and check the quotas of applications."""
    summary = env.summary
    kept = Want("`Prune=false,Delete=false`", lambda node: {"Prune=false", "Delete=false"} <= set(node.text.split(",")))
    for namespace in env.of("Namespace"):
        name, labels = namespace["metadata.name"], namespace["metadata.labels"]
        if name.text not in {*summary.namespaces, "default"}:
            yield flag(name, "is not declared", "add an entry to `applications`")
            continue
        for mode in ("enforce", "audit", "warn"):
            yield from expect(labels.child(f"{_SECURITY}/{mode}"), summary.namespaces.get(name.text, "restricted"))
        yield from expect(
            labels.child(f"{_SECURITY}/enforce-version"), one_of(f"v{summary.kubernetes}", "latest", None)
        )
        for key, value in INJECTION.items():
            yield from expect(labels.child(key), value if name.text in summary.injected else None)
        yield from expect(namespace["metadata.annotations"].child("argocd.argoproj.io/sync-options"), kept)
    for quota in env.of("ResourceQuota"):
        for key in ("services.loadbalancers", "services.nodeports"):
            yield from expect(quota["spec.hard"].child(key), 0)
