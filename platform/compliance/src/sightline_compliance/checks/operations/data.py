"""Checks of how the clusters protect data and logs."""

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.binding import require_coverage
from sightline_compliance.collectors.operations.clusters import list_eks_clusters, list_environments, report_findings
from sightline_compliance.project.model import Project
from sightline_compliance.project.time_values import DAY
from sightline_core.quantities import count_of

_RENDER = "Change the spec instead of the rendered files, and render again."


@check(
    "encryption-at-rest",
    "Configuration: Secrets, disks, volumes, logs and buckets are encrypted, with keys that rotate",
    controls={
        "iso27001:A.8.24": "Stored data is encrypted with managed keys.",
        "samm:O-OM-1-A": "All stored data gets the basic protection of encryption.",
    },
    fix=_RENDER,
)
def check_rest(project: Project) -> Result:
    """Report unencrypted storage."""
    return report_findings("encryption-at-rest", list_eks_clusters(project))


@check(
    "encryption-in-transit",
    "Configuration: the platform's components verify TLS, and its certificates are strong and short-lived",
    controls={
        "iso27001:A.5.14": "Data that the platform's components exchange is protected on its way.",
        "iso27001:A.8.24": "Certificates have strong keys and are valid for a year at most.",
    },
    fix=_RENDER,
)
def check_transit(project: Project) -> Result:
    """Report TLS that is off, unverified or weak."""
    return report_findings("encryption-in-transit", list_eks_clusters(project))


@check(
    "storage-access",
    "Configuration: buckets, keys and queues are not public, and admit only their own roles",
    controls={
        "iso27001:A.8.3": "Only named roles reach stored data.",
        "iso27001:A.8.12": "Buckets cannot be made public, so backups cannot leak that way.",
        "samm:O-OM-1-A": "Backups are as protected as the data that they hold.",
    },
    fix=_RENDER,
)
def check_storage(project: Project) -> Result:
    """Report storage that is not sealed off."""
    buckets = sum(len(env.template.properties("S3::Bucket")) for env in list_environments(project) if env.template)
    return require_coverage(report_findings("storage-access", list_eks_clusters(project)), buckets, "no bucket")


@check(
    "deletion-protection",
    "Configuration: clusters, keys, buckets and logs are not deleted with their stack",
    controls={"iso27001:A.5.33": "Logs and backups, and the keys to read them, are protected from loss by mistake."},
    fix=_RENDER,
)
def check_deletion(project: Project) -> Result:
    """Report what a mistake could delete."""
    return report_findings("deletion-protection", list_eks_clusters(project))


@check(
    "volume-backups",
    "Configuration: Velero backs up all applications with their volumes daily, and keeps backups for a week or more",
    controls={"iso27001:A.8.13": "Backups of the applications are scheduled and retained."},
    fix=_RENDER,
)
def check_backups(project: Project) -> Result:
    """Report the findings about Velero, and production without it."""
    environments = list_environments(project)
    covered = [environment.summary.name for environment in environments if "velero" in environment.values]
    missing = [env.summary.name for env in environments if env.summary.production and "velero" not in env.values]
    problems = [f"{name} has no Velero" for name in missing]
    if not missing and not covered:
        problems.append("no environment has Velero")
    return report_findings("volume-backups", list_eks_clusters(project), problems, backed_up=covered)


@check(
    "cluster-logging",
    "Configuration: all logs of the control plane, and flow logs of all traffic, are switched on",
    controls={
        "iso27001:A.8.15": "Requests to the API server, sign-ins and connections are recorded.",
        "ssdf:PO.5.1": "Operations in each environment are logged.",
    },
    fix=_RENDER,
)
def check_logging(project: Project) -> Result:
    """Report missing logs."""
    return report_findings("cluster-logging", list_eks_clusters(project))


@check(
    "log-retention",
    "Configuration: the clusters' log groups keep logs for as long as the policy asks, and then delete them",
    controls={
        "iso27001:A.5.33": "Logs are kept for the required time.",
        "iso27001:A.8.10": "Logs, which hold names and addresses, are erased when their time is over.",
    },
    fix="Set `cluster.log_days` and `network.flow_log_days` within `operations.limits.logs_least` and `logs_most`.",
)
def check_retention(project: Project) -> Result:
    """Compare the retention of each log group with the limits."""
    limits = project.operations.limits
    least, most = limits.logs_least / DAY, limits.logs_most / DAY
    days = {
        f"{env.summary.name}: {group.owner}": group["RetentionInDays"].value
        for env in list_environments(project)
        if env.template
        for group in env.template.properties("Logs::LogGroup")
    }
    problems = [
        f"{name} keeps logs {f'for {value} days' if value else 'forever'}, not for {least:g} to {most:g} days"
        for name, value in days.items()
        if not (str(value).isdecimal() and least <= int(value) <= most)
    ]
    summary = f"{count_of(len(days), 'log group')}, against {least:g} to {most:g} days"
    return Result(summary, problems if days else ["no log group found"], {"days": days})
