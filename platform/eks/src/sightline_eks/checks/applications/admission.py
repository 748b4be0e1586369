"""Rules for what Argo CD's project and the API server refuse."""

from collections.abc import Iterator

from sightline_core.rules import Finding, rule
from sightline_eks.access.api_resources import is_built_in
from sightline_eks.checks.applications.folder import Folder
from sightline_eks.checks.applications.reader import list_api_versions
from sightline_eks.checks.applications.workloads import find_workload
from sightline_eks.checks.expectations import expect, flag, one_of
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.gitops.argocd_projects import APPLICATION_KINDS
from sightline_eks.network.namespace_policies import DEFAULT_CPU_REQUEST
from sightline_eks.validation.own_addons import explain_refusal
from sightline_kube.pods import PodTemplate, templates
from sightline_kube.quantities import parse_quantity
from sightline_kube.replicas import count_replicas


def _suggest_declaration(folder: Folder, kind: str) -> str:
    if reason := explain_refusal(kind, application=False):
        return f"remove it: {reason}"
    if reason := explain_refusal(kind, application=True):
        return f"move it to the folder of an entry of `addons.own`: {reason}"
    fix = f"add `{kind}` to the `kinds` of `{folder.app.name}` in {folder.env.name}"
    return f"{fix}; an Ingress gets its certificate from `host`" if kind.endswith("/Certificate") else fix


@rule(
    "EKS251",
    "object that Argo CD cannot apply",
    "An application's project allows the default kinds and those in its `kinds`, in its own namespace. An object of "
    "another kind or namespace, of a removed API, or with the name of a policy of the platform fails the whole sync.",
    fix="Add the kind to `kinds` in the spec, or change the object. `docs/eks/applications.md` lists the defaults.",
)
def check_project(folder: Folder) -> Iterator[Finding]:
    """Check the kind, the API and the namespace of each object."""
    name = folder.app.name
    for manifest in folder.bundle.manifests:
        node = Node.of_object(manifest)
        kind = f"{manifest.group}/{manifest.kind}"
        if kind not in {*APPLICATION_KINDS, *folder.app.further_kinds}:
            message = f"the project of `{name}` does not allow {manifest} of {manifest.api_version}"
            yield Finding(message, manifest.at("kind"), help=_suggest_declaration(folder, kind))
            continue
        if is_built_in(manifest.group):
            yield from expect(node["apiVersion"], one_of(*list_api_versions(manifest.group)))
        if manifest.namespace != name:
            message = f"the project of `{name}` does not allow the namespace `{manifest.namespace}`"
            yield Finding(message, node["metadata.namespace"].span, help=f"remove it, or write `{name}`")
        if manifest.kind == "NetworkPolicy" and manifest.name in {"default-deny", f"allow-{name}"}:
            yield flag(node["metadata.name"], "is that of a policy of the platform", "rename or remove it")


@rule(
    "EKS252",
    "application exceeds its quota",
    "The namespace's quota allows no Service of type LoadBalancer or NodePort, and no more CPU requests than "
    "`karpenter.cpu_limit`. The sum is a lower bound: it leaves out rollouts, autoscaling and injected containers.",
    fix="Use a ClusterIP Service with an Ingress. Lower the requests, or raise `karpenter.cpu_limit`.",
)
def check_quota(folder: Folder) -> Iterator[Finding]:
    """Check the types of Services, and the CPU of all lasting pods together with the largest pod of a job."""
    for service in folder.of("Service"):
        if (kind := service["spec.type"]).text in {"LoadBalancer", "NodePort"}:
            yield flag(kind, f"is {kind.text}, which the quota forbids", "use ClusterIP and an Ingress")
    counts = ((pod, count_replicas(folder.bundle, find_workload(folder, pod))) for pod in templates(folder.bundle))
    requests = [(pod, count * _count_millicpus(pod)) for pod, count in counts]
    jobs = [amount for pod, amount in requests if pod.owner.kind.endswith("Job")]
    total = sum(amount for _, amount in requests) - sum(jobs) + max(jobs, default=0)
    limit = folder.env.spec.karpenter.cpu_limit
    if total > limit * 1000:
        largest = max(requests, key=lambda request: request[1])[0].owner
        message = f"`{folder.app.name}` requests {total / 1000:g} CPUs, but its quota in {folder.env.name} is {limit}"
        yield Finding(message, largest.head, "requests the most", "lower the requests, or raise `karpenter.cpu_limit`")


def _count_millicpus(pod: PodTemplate) -> int:
    running = peak = 0
    for container in pod.containers():
        # The API server takes the limit for a missing request, and only then the namespace's default.
        choices = (container.get("resources", kind, "cpu") for kind in ("requests", "limits"))
        request = next((choice for choice in choices if choice is not None), DEFAULT_CPU_REQUEST)
        amount = round((parse_quantity(request) or 0) * 1000)
        peak = max(peak, running + amount)
        running += amount if container.runs_on else 0
    return peak
