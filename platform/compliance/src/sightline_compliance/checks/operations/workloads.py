"""Checks of how pods and nodes are configured."""

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.binding import require_coverage
from sightline_compliance.collectors.operations.access import read_declaration
from sightline_compliance.collectors.operations.clusters import (
    BASELINE_CHECK,
    CheckedCluster,
    list_clusters,
    list_eks_clusters,
    list_environments,
    report_findings,
)
from sightline_compliance.collectors.operations.findings import describe
from sightline_compliance.project.model import Project, require
from sightline_compliance.project.operations_spec import Service
from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of
from sightline_core.spec import Codes, read_spec_text

if TYPE_CHECKING:
    from sightline_eks.model.versions import Versions
    from sightline_kube.manifests import Manifest
    from sightline_kube.pods import PodTemplate

_SERVICE_LABELS = ("tags.datadoghq.com/service", "app.kubernetes.io/name", "app")
_EXPLAIN = "`sightline rule CODE` explains each finding and its fix."


@check(
    "workload-hardening",
    "Configuration: pods meet their Pod Security Standard and have a read-only root file system",
    controls={
        "iso27001:A.8.9": "Every pod is compared with a published hardening baseline.",
        "iso27001:A.8.18": "No container has the privileges or the host access that override a node's safeguards.",
        "ssdf:PW.9.1": "The settings with which the software is deployed are tested against a secure baseline.",
        "ssdf:PW.9.2": "The secure settings are in the manifests, so they apply by default.",
        "samm:O-EM-1-A": "Containers are hardened by public guidance.",
        "samm:O-EM-2-A": "One baseline applies to all pods, and exceptions have reasons.",
    },
    fix=_EXPLAIN,
)
def check_workloads(project: Project) -> Result:
    """Report the findings of the Pod Security Standards."""
    standards = {name: cluster.pod_security for name, cluster in project.operations.clusters.items()}
    clusters = list_clusters(project)
    levels = {cluster.name: dict(cluster.environment.summary.namespaces) for cluster in clusters if cluster.environment}
    return report_findings("workload-hardening", clusters, standards={**standards, **levels})


@check(
    "node-hardening",
    "Configuration: nodes have no SSH key and no public address, and pods cannot reach their metadata",
    controls={
        "iso27001:A.8.9": "Launch templates and node classes are compared with a hardening baseline.",
        "iso27001:A.8.18": "Nobody has an SSH login on a node, which would bypass the cluster's access control.",
        "samm:O-EM-1-A": "Nodes are hardened by AWS's guidance.",
    },
    fix=_EXPLAIN,
)
def check_nodes(project: Project) -> Result:
    """Report the findings about instances."""
    return report_findings("node-hardening", list_eks_clusters(project))


@check(
    BASELINE_CHECK,
    "Configuration: manifests and stacks are consistent, and have no error that another check does not cover",
    controls={
        "iso27001:A.8.9": "The configuration is complete, valid and what its specs declare.",
        "samm:O-EM-2-A": "The remaining rules of the baseline hold.",
    },
    fix=_EXPLAIN,
)
def check_baseline(project: Project) -> Result:
    """Report the errors of all other rules."""
    return report_findings(BASELINE_CHECK, list_clusters(project))


@check(
    "resource-limits",
    "Configuration: every container requests resources and has a memory limit",
    controls={"iso27001:A.8.6": "Each workload states the capacity that it needs, and cannot take that of others."},
    fix="Set `resources.requests` and `resources.limits.memory`.",
)
def check_resources(project: Project) -> Result:
    """Report containers without requests or limits."""
    return report_findings("resource-limits", list_clusters(project))


@check(
    "workload-redundancy",
    "Configuration: critical Deployments have several replicas, which are spread and survive the drain of a node",
    controls={"iso27001:A.8.14": "The loss of one pod or node does not stop a service."},
    fix="Run two or more replicas with a readiness probe, spread them, and let their budget allow an eviction.",
)
def check_redundancy(project: Project) -> Result:
    """Report the findings about availability. In plain manifests no rule reports a single replica, so this does."""
    from sightline_kube.pods import templates

    clusters, services = list_clusters(project), project.operations.services
    single = [
        f"{pod.owner.at()}: {pod.owner} can have fewer than 2 replicas"
        for cluster in clusters
        if cluster.environment is None
        for pod in templates(cluster.bundle)
        if _needs_replicas(pod, services) and _count_replicas(cluster, pod.owner) < 2
    ]
    critical = sum(_needs_replicas(pod, services) for cluster in clusters for pod in templates(cluster.bundle))
    return require_coverage(report_findings("workload-redundancy", clusters, single), critical, "no critical workload")


@check(
    "service-inventory",
    "Configuration: every workload belongs to a service of the inventory, and every service has a workload",
    controls={"iso27001:A.5.9": "The inventory of services, with their owners, agrees with what is deployed."},
    fix="Add the service to `operations.services`, or remove what is no longer used.",
)
def check_inventory(project: Project) -> Result:
    """Compare the inventory with the workloads. Those of the EKS platform itself are listed by its own specs."""
    services = require(project.operations.services, "operations.services")
    pods = [pod for cluster in list_clusters(project) for pod in _list_applications(cluster)]
    problems = [
        f"{pod.owner.at()}: the service `{_name_service(pod)}` of {pod.owner} is not in the inventory"
        for pod in pods
        if _name_service(pod) not in services
    ]
    deployed = set(map(_name_service, pods))
    problems += [f"the service `{name}` has no workload" for name in services if name not in deployed]
    summary = f"{count_of(len(services), 'service')}, {count_of(len(pods), 'workload')}"
    return Result(summary, problems, {"owners": {name: service.owner for name, service in services.items()}})


@check(
    "kubernetes-supported",
    "Configuration: every EKS cluster has a version of Kubernetes that is in standard support",
    controls={
        "iso27001:A.8.8": "The control plane has a version for which security fixes are published.",
        "samm:O-EM-1-B": "The platform is kept on a version that is patched.",
        "samm:O-OM-3-B": "The end of the platform's support is known, and acted on before it comes.",
    },
    fix="Upgrade; `sightline eks readiness --to VERSION` says what is in the way.",
)
def check_versions(project: Project) -> Result:
    """Look the versions of the templates up in the table of `sightline eks`."""
    environments = list_environments(project)
    known, problems, facts = _read_versions(project).kubernetes, [], {}
    for env in environments:
        name, clusters = env.summary.name, env.template.properties("EKS::Cluster") if env.template else []
        version = str(clusters[0]["Version"].value) if clusters else "no version"
        if (minor := known.get(version)) is None:
            problems.append(f"{name}: {version} is not in the table of versions")
            continue
        facts[name] = {"version": version, "supported_until": str(minor.standard_support)}
        if minor.standard_support < project.now.date():
            problems.append(f"{name}: standard support of {version} ended on {minor.standard_support}")
    return Result(count_of(len(environments), "cluster"), problems, facts)


def _read_versions(project: Project) -> Versions:
    """Return the built-in table, with the entries of a `versions.yaml` in the folder or where its specs are."""
    from sightline_eks.model import versions

    table, folder = versions.read_builtin_versions(), project.root / project.operations.eks
    for file in (parent / "versions.yaml" for parent in (folder, folder.parent, folder.parent.parent)):
        text = project.read(file).decode(errors="replace") if file.is_file() else ""
        if versions.VERSION in text:
            name, codes = project.shorten(file), Codes(versions.INVALID)
            own, findings = read_spec_text(versions.Versions, text, name, codes, version=versions.VERSION)
            if own is None:
                raise SightlineError("invalid table of versions", why=describe(findings[0]))
            return table.updated(own.value)
    return table


def _name_service(pod: PodTemplate) -> str:
    return next((pod.labels[key] for key in _SERVICE_LABELS if key in pod.labels), pod.owner.name)


def _list_applications(cluster: CheckedCluster) -> Iterator[PodTemplate]:
    from sightline_kube.pods import templates

    namespaces = read_declaration(cluster.environment).applications if cluster.environment else None
    return (pod for pod in templates(cluster.bundle) if namespaces is None or pod.namespace in namespaces)


def _needs_replicas(pod: PodTemplate, services: Mapping[str, Service]) -> bool:
    """Whether it is the workload of a critical service, or a Deployment of one that is not in the inventory."""
    service = services.get(_name_service(pod))
    return (
        service.critical and pod.owner.kind in {"Deployment", "StatefulSet"}
        if service
        else pod.owner.kind == "Deployment"
    )


def _count_replicas(cluster: CheckedCluster, workload: Manifest) -> int:
    """Return the least number of replicas, which an autoscaler decides if there is one."""
    count = workload.get("spec", "replicas")
    for kind, field in (("HorizontalPodAutoscaler", "minReplicas"), ("ScaledObject", "minReplicaCount")):
        for scaler in cluster.bundle.in_namespace(kind, workload.effective_namespace):
            target = scaler.mapping("spec", "scaleTargetRef")
            if (target.get("kind", "Deployment"), target.get("name")) == (workload.kind, workload.name):
                count = scaler.get("spec", field)
    return count if isinstance(count, int) else 1
