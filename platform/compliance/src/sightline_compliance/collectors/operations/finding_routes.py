"""Gives each finding about a cluster to exactly one check."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_compliance.checking import Result
from sightline_compliance.collectors.operations.findings import describe, find_code, list_suppressions
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from sightline_compliance.collectors.operations.clusters import JudgedCluster
    from sightline_core.diagnostics import Diagnostic

SUBJECTS = {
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
OTHERS = "cluster-baseline"
"""The check of all other errors, such as those of new rules."""


def find_subject(code: str) -> str:
    """Return the check of a code."""
    return next((name for name, codes in SUBJECTS.items() if code.startswith(codes)), OTHERS)


def report_subject(name: str, clusters: Sequence[JudgedCluster], further: Iterable[str] = (), **facts: Any) -> Result:
    """Return the result of a check from its findings and further problems. The facts name what is suppressed."""
    from sightline_kube.pods import templates

    problems = [describe(finding) for cluster in clusters for finding in cluster.findings if _belongs(finding, name)]
    suppressed = [
        suppression
        for cluster in clusters
        for suppression in list_suppressions(cluster.bundle, lambda code: find_subject(code) == name)
    ]
    counts = [
        count_of(sum(len(each.bundle.manifests) for each in clusters), "object"),
        count_of(sum(1 for each in clusters for _ in templates(each.bundle)), "workload"),
    ]
    stacks = [each.environment.template for each in clusters if each.environment and each.environment.template]
    if stacks:
        counts.append(count_of(sum(len(stack.resources) for stack in stacks), "AWS resource"))
    summary = f"{', '.join(counts)} of {', '.join(each.name for each in clusters)}"
    if suppressed:
        summary += f"; {count_of(len(suppressed), 'suppression')}"
        facts["suppressed"] = suppressed
    if SUBJECTS.get(name):
        facts["rules"] = [code if len(code) > 5 else f"{code}*" for code in SUBJECTS[name]]
    return Result(summary, [*problems, *further], facts)


def _belongs(finding: Diagnostic, name: str) -> bool:
    code = find_code(finding)
    # One rule judges both the storage classes and Velero.
    is_backup = code == "EKS241" and finding.span is not None and "/kubernetes/velero/" in finding.span.file
    subject = "volume-backups" if is_backup else find_subject(code)
    return subject == name and (finding.is_error or subject != OTHERS)
