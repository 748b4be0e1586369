"""Checks clusters as `sightline kube` and `sightline eks check` do, and gives each finding to exactly one check.

The stock tools of `eks check` are not run, and Vault's chart is left to the checks of Vault.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_compliance.checking import NotConfiguredError, Result
from sightline_compliance.collectors.development.binding import require_coverage
from sightline_compliance.collectors.operations.files import Texts, read_files
from sightline_compliance.collectors.operations.findings import describe, find_code, list_suppressions, require_readable
from sightline_compliance.project.model import Project, require
from sightline_core.diagnostics import Diagnostic, ordered
from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered
    from sightline_kube.manifests import Bundle


CODES_BY_CHECK = {
    "workload-hardening": ("PSS", "KUBE013", "EKS207", "EKS212", "EKS213"),
    "node-hardening": ("EKS120", "EKS121", "EKS240"),
    "workload-redundancy": ("KUBE012", "KUBE017", "KUBE018", "EKS122", "EKS218"),
    "resource-limits": ("KUBE011",),
    "network-policies": ("FLOW", "KUBE023", "EKS113"),
    "network-exposure": ("EKS110", "EKS130", "EKS131", "EKS133", "EKS216"),
    "environment-separation": ("EKS012", "EKS132"),
    "encryption-at-rest": ("EKS150", "EKS241"),
    "encryption-in-transit": ("EKS214", "EKS222", "EKS233"),
    "storage-access": ("EKS152",),
    "deletion-protection": ("EKS151",),
    "volume-backups": (),
    "cluster-logging": ("EKS111",),
    "images-pinned": ("KUBE010", "EKS210", "EKS211"),
    "image-admission": ("EKS070", "EKS071", "EKS243"),
    "gitops-deployment": ("EKS202", "EKS208", "EKS230", "EKS231", "EKS232", "EKS234"),
    "manifest-secrets": ("KUBE022", "EKS033", "EKS215"),
    "secret-injection": ("EKS220", "EKS221", "EKS223"),
    "workload-permissions": ("KUBE014", "KUBE020", "EKS308"),
    "cloud-permissions": ("EKS14", "EKS242"),
    "privileged-access": ("EKS020", "EKS021", "EKS023", *(f"EKS30{digit}" for digit in range(8))),
}
"""The codes of each check, or their beginnings. Warnings count, too, because the title of the check denies them."""
_ABOUT_PODS = ("workload-", "resource-limits", "network-policies")
BASELINE_CHECK = "cluster-baseline"
"""The check of all other errors, such as those of new rules."""


@dataclass(frozen=True, slots=True)
class CheckedCluster:
    """The objects of a cluster with their findings; `environment` is None unless `sightline eks` rendered them."""

    name: str
    bundle: Bundle
    findings: Sequence[Diagnostic]
    environment: Rendered | None = None


def list_clusters(project: Project) -> list[CheckedCluster]:
    """Return the clusters of both kinds.

    Raises:
        NotConfiguredError: The project names none.
        SightlineError: One cannot be examined completely.
    """
    operations = project.operations
    if not (operations.clusters or operations.eks):
        raise NotConfiguredError("neither `operations.clusters` nor `operations.eks` is set")
    return [*project.once(_collect_plain), *(list_eks_clusters(project) if operations.eks else ())]


def list_eks_clusters(project: Project) -> list[CheckedCluster]:
    """Return the clusters of `sightline eks`; the errors are those of `list_clusters`."""
    require(project.operations.eks, "operations.eks")
    return project.once(_collect_eks)


def list_environments(project: Project) -> list[Rendered]:
    """Return the environments of `sightline eks`; the errors are those of `list_clusters`."""
    return [cluster.environment for cluster in list_eks_clusters(project) if cluster.environment]


def _collect_plain(project: Project) -> list[CheckedCluster]:
    clusters = []
    for name, cluster in project.operations.clusters.items():
        flows = read_files(project, [cluster.flows])[0] if cluster.flows else None
        texts = tuple(file for file in read_files(project, cluster.manifests) if file != flows)
        clusters.append(_check_plain(name, texts, flows, cluster.pod_security, project.now.date()))
    return clusters


@lru_cache(maxsize=4)
def _check_plain(name: str, texts: Texts, flows: tuple[str, str] | None, profile: str, today: date) -> CheckedCluster:
    from sightline_kube.checker import check_manifests
    from sightline_kube.flows.checker import prove_bundle
    from sightline_kube.pods import templates
    from sightline_kube.podsecurity.control_model import Profile

    checked = check_manifests(dict(texts), today, profile=Profile(profile))
    require_readable(checked.findings, f"the cluster {name}")
    if not any(templates(checked.bundle)):
        raise SightlineError(f"the manifests of the cluster {name} have no workload", help="name all of its manifests")
    proved = prove_bundle(checked.bundle, flows[1], flows[0]).findings if flows else ()
    # A declaration that is not YAML has a code of another family, but concerns the flows alone.
    proved = [item if item.code.startswith("FLOW") else replace(item, code="FLOW003") for item in proved]
    return CheckedCluster(name, checked.bundle, [*checked.findings, *proved])


def _collect_eks(project: Project) -> list[CheckedCluster]:
    from sightline_eks.checks.input_folders import select
    from sightline_eks.checks.programs import find_tool

    folder = project.root / project.operations.eks
    chosen = select(folder, folder / "rendered", ())
    for name, text in chosen.sources.items():
        project.record(project.shorten(name), text.encode())
    of_specs = [
        replace(item, span=replace(item.span, file=project.shorten(item.span.file))) if item.span else item
        for item in chosen.findings
    ]
    require_readable(of_specs, "the specs of EKS")
    clusters = []
    for files in chosen.folders:
        near = replace(files, folder=Path(project.shorten(files.folder)))
        for path, text in near.texts.items():
            project.record(near.locate(path), text.encode())
        texts, unreadable = tuple(near.texts.items()), tuple(near.unreadable.items())
        clusters.append(
            _check_eks(near.folder, near.name, (texts, unreadable), find_tool("kubectl"), project.now.date())
        )
    if not clusters:
        raise SightlineError("no environment found", where=project.operations.eks, help="run `sightline eks render`")
    return [replace(clusters[0], findings=[*of_specs, *clusters[0].findings]), *clusters[1:]]


@lru_cache(maxsize=8)
def _check_eks(folder: Path, name: str, read: tuple[Texts, Texts], kubectl: str | None, today: date) -> CheckedCluster:
    from sightline_eks.checks.manual_edits import check_edits
    from sightline_eks.checks.readers.files import Files
    from sightline_eks.checks.readers.rendered_env import read_rendered
    from sightline_eks.checks.runner import check_by_rules
    from sightline_eks.checks.tools.sightline import check_flows, check_objects

    env, findings = read_rendered(Files(folder, name, dict(read[0]), dict(read[1])), kubectl, None)
    if env:
        findings += [*check_objects(env, today), *check_flows(env), *check_by_rules(env, today), *check_edits(env)]
    require_readable(findings, f"the environment {name}")
    if env is None or env.template is None:
        raise SightlineError(f"cannot examine the environment {name}", help="run `sightline eks check`")
    return CheckedCluster(name, env.bundle, ordered(findings), env)


def _find_check(code: str) -> str:
    """Return the check of a code."""
    return next((name for name, codes in CODES_BY_CHECK.items() if code.startswith(codes)), BASELINE_CHECK)


def report_findings(name: str, clusters: Sequence[CheckedCluster], further: Iterable[str] = (), **facts: Any) -> Result:
    """Return the result of a check from its findings and further problems. The facts name what is suppressed."""
    from sightline_kube.pods import templates

    problems = [describe(finding) for cluster in clusters for finding in cluster.findings if _belongs(finding, name)]
    suppressed = [
        suppression
        for cluster in clusters
        for suppression in list_suppressions(cluster.bundle, lambda code: _find_check(code) == name)
    ]
    workloads = sum(1 for cluster in clusters for _ in templates(cluster.bundle))
    objects = sum(len(cluster.bundle.manifests) for cluster in clusters)
    counts = [count_of(objects, "object"), count_of(workloads, "workload")]
    stacks = [
        cluster.environment.template for cluster in clusters if cluster.environment and cluster.environment.template
    ]
    if stacks:
        counts.append(count_of(sum(len(stack.resources) for stack in stacks), "AWS resource"))
    summary = f"{', '.join(counts)} of {', '.join(cluster.name for cluster in clusters)}"
    if suppressed:
        summary += f"; {count_of(len(suppressed), 'suppression')}"
        facts["suppressed"] = list(map(str, suppressed))
    if CODES_BY_CHECK.get(name):
        facts["rules"] = [code if len(code) > 5 else f"{code}*" for code in CODES_BY_CHECK[name]]
    result = Result(summary, [*problems, *further], facts, exceptions=suppressed)
    return (
        require_coverage(result, workloads, "the clusters have no workload") if name.startswith(_ABOUT_PODS) else result
    )


def _belongs(finding: Diagnostic, name: str) -> bool:
    code = find_code(finding)
    # One rule covers both the storage classes and Velero.
    is_backup = code == "EKS241" and finding.span is not None and "/kubernetes/velero/" in finding.span.file
    check = "volume-backups" if is_backup else _find_check(code)
    return check == name and (finding.is_error or check != BASELINE_CHECK)
