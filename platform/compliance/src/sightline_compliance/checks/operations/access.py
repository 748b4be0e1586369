"""Checks of who may do what in the clusters and their AWS accounts."""

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_compliance.checking import AcceptedRisk, Result, check
from sightline_compliance.collectors.operations.access import list_entries, list_grants, read_declaration, read_review
from sightline_compliance.collectors.operations.clusters import (
    list_clusters,
    list_eks_clusters,
    list_environments,
    report_findings,
)
from sightline_compliance.project.model import Project
from sightline_compliance.project.time_values import DAY
from sightline_core.durations import format_duration
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered
    from sightline_kube.manifests import Bundle

_EVERYBODY = frozenset({"system:authenticated", "system:unauthenticated", "system:anonymous"})
_BYPASSES = frozenset({"workloads", "rbac", "impersonate", "admission", "argo-cd", "tokens", "secrets", "exec"})
"""The escalations by which one person changes production, or reads its secrets, without a review."""


@check(
    "privileged-access",
    "Configuration: only break-glass can gain further rights in a cluster, except by waivers that have not expired",
    controls={
        "iso27001:A.8.2": "Administrator rights, and every path to them, are limited to an emergency role.",
        "iso27001:A.5.15": "The access entries and roles give exactly what the declared personas allow.",
        "iso27001:A.8.18": "Shells in pods and forwarded ports need a waiver with a reason and an end.",
        "ssdf:PO.5.1": "Direct access of people to each environment is kept to the least.",
    },
    fix="`sightline eks access` prints the matrix. Remove the right, or add a waiver to the spec.",
)
def check_privileges(project: Project) -> Result:
    """Report the findings about access; the facts name the administrators and the waivers."""
    from sightline_eks.access.entries import BREAK_GLASS

    declared = {env.summary.name: read_declaration(env) for env in list_environments(project)}
    administrators = {
        name: [grant.role for grant in access.grants if grant.persona == BREAK_GLASS]
        for name, access in declared.items()
    }
    waivers = [
        AcceptedRisk(f"{name}: {waiver.persona} has {', '.join(waiver.escalations)}", waiver.why, str(waiver.until))
        for name, access in declared.items()
        for waiver in access.waivers
    ]
    clusters = list_eks_clusters(project)
    result = report_findings("privileged-access", clusters, administrators=administrators, waivers=[*map(str, waivers)])
    return replace(result, exceptions=[*result.exceptions, *waivers])


@check(
    "separation-of-duties",
    "Configuration: in production, no role for daily work is an administrator or can bypass the review of changes",
    controls={
        "iso27001:A.5.3": "Those who develop, deploy or audit cannot change production or grant rights on their own.",
        "samm:I-SD-1-A": "Developers have no direct access with which to deploy to production.",
        "samm:I-SD-1-B": "Developers cannot read the Secrets of production.",
    },
    fix="Give break-glass to an IAM role that has no other persona, and remove such rights from production's personas.",
)
def check_duties(project: Project) -> Result:
    """Find conflicts in the access matrix of production. A waiver does not excuse one."""
    production = {env.summary.name: env for env in list_environments(project) if env.summary.production}
    problems = [f"{name}: {conflict}" for name, env in production.items() for conflict in _find_conflicts(env)]
    count = sum(len(list_entries(env)) for env in production.values())
    summary = f"{count_of(count, 'IAM role')} of {', '.join(production) or 'no environment'}"
    return Result(summary, problems if count else ["no environment of production has an access entry"])


@check(
    "access-review",
    "Configuration: all access to the clusters was approved in a recent review",
    controls={
        "iso27001:A.5.18": "The rights that are configured are those that a reviewer approved lately.",
        "iso27001:A.8.2": "Every administrator was approved.",
    },
    fix="Remove the access, or have it approved and add its entry to the review.",
    declared="only the project's own file says that a reviewer approved this access",
)
def check_review(project: Project) -> Result:
    """Compare the grants with the approved ones."""
    review, limit = read_review(project), project.operations.limits.access_review
    grants = list(dict.fromkeys(grant for cluster in list_clusters(project) for grant in list_grants(cluster)))
    approved = set(review.approved)
    problems = [f"not approved: {grant}" for grant in grants if grant not in approved]
    if not grants:
        problems.append("the manifests give nobody access: name those with the role bindings")
    age = (project.now.date() - review.date).total_seconds()
    if age > limit:
        problems.append(f"the review of {review.date} is older than {format_duration(limit)}")
    # The reviewer's day may have begun before that of UTC.
    if age < -DAY:
        problems.append(f"the date of the review, {review.date}, is in the future")
    facts = {"grants": list(map(str, grants)), "approved_but_unused": sorted(map(str, approved.difference(grants)))}
    return Result(f"{count_of(len(grants), 'grant')}, reviewed on {review.date} by {review.reviewer}", problems, facts)


@check(
    "workload-permissions",
    "Configuration: no pod has an unneeded API token or is an administrator, and no role is too broad",
    controls={
        "iso27001:A.8.3": "Workloads reach only the objects of the cluster that they need.",
        "iso27001:A.8.2": "No role gives administrator rights by a wildcard.",
    },
    fix="Set `automountServiceAccountToken: false`, and list the resources and verbs of each role.",
)
def check_workloads(project: Project) -> Result:
    """Report the findings about service accounts and roles."""
    clusters = list_clusters(project)
    bound = [
        f"{cluster.name}: {problem}"
        for cluster in clusters
        if not cluster.environment
        for problem in _find_open_bindings(cluster.bundle)
    ]
    return report_findings("workload-permissions", clusters, bound)


@check(
    "cloud-permissions",
    "Configuration: each IAM role of the stacks has one holder and the least rights, and cannot gain further ones",
    controls={
        "iso27001:A.5.23": "The rights in the cloud accounts are limited to what each component needs.",
        "iso27001:A.5.15": "Policies name their actions, resources and principals.",
        "iso27001:A.5.16": "Each cloud identity of a workload belongs to exactly one service account.",
    },
    fix="Name the actions and resources in the spec, and render again.",
)
def check_cloud(project: Project) -> Result:
    """Report the findings about IAM."""
    return report_findings("cloud-permissions", list_eks_clusters(project))


def _find_conflicts(env: Rendered) -> Iterator[str]:
    from sightline_eks.access.entries import BREAK_GLASS, CLUSTER_ADMIN, PREFIX
    from sightline_eks.access.matrix import compute_matrix

    entries, emergency = list_entries(env), PREFIX + BREAK_GLASS
    administrators = {
        entry.principal for entry in entries if emergency in entry.groups or CLUSTER_ADMIN in entry.policies
    }
    for column in compute_matrix(entries, (manifest.get() for manifest in env.bundle.manifests), ()):
        bypasses = sorted(_BYPASSES.intersection(column.escalations))
        for role in column.roles if column.group != emergency else ():
            if role in administrators:
                yield f"{role} is both an administrator and {column.group}"
            elif bypasses:
                yield f"{role} has, as {column.group}, the escalations {', '.join(bypasses)}"


def _find_open_bindings(bundle: Bundle) -> Iterator[str]:
    from sightline_eks.access.evaluator import ADMIN_ROLE, Evaluator

    for binding in Evaluator(manifest.get() for manifest in bundle.manifests).bindings:
        is_workload = binding.kind == "ServiceAccount" or binding.name.startswith("system:serviceaccount")
        if binding.role == ADMIN_ROLE and (is_workload or binding.name in _EVERYBODY):
            yield f"{binding.kind} {binding.name} is {ADMIN_ROLE}"
