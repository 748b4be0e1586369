"""Rules about the snapshot job, its schedule and the bucket."""

from collections.abc import Iterator

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_kube import cron
from sightline_vault.lint.lint_input import Accepted, LintInput
from sightline_vault.model.derived_names import Naming


@rule(
    "VLT122",
    "snapshots can be deleted",
    "The bucket has no object lock, or a role may delete versions. An attacker could delete all snapshots.",
    fix="Set `lock_days`, and use a lifecycle rule to delete old snapshots.",
)
def check_snapshots_locked(inputs: LintInput) -> Iterator[Finding]:
    """Check that each bucket has an object lock, and that no role may delete versions or bypass the lock."""
    for required in inputs.asked:
        for index, bucket in enumerate(required.needs.buckets):
            if not bucket.lock_days:
                span = required.document.span_of(("buckets", index))
                yield Finding(f"{bucket.name} has no object lock", span, help="set `lock_days: 30`")
        for index, role in enumerate(required.needs.roles):
            for place, grant in enumerate(role.grants):
                actions = [action for action in grant.actions if _is_destructive(action)]
                if actions:
                    span = required.document.span_of(("roles", index, "grants", place, "actions"))
                    text = f"{role.name} has {', '.join(actions)} on {grant.on}"
                    yield Finding(text, span, help="use a lifecycle rule of the bucket to delete old snapshots")


def _is_destructive(action: str) -> bool:
    # `s3:DeleteObject` only adds a delete marker, as a bucket with object lock has versioning.
    return "Bypass" in action or (action.startswith("s3:Delete") and action != "s3:DeleteObject")


@rule(
    "VLT123",
    "snapshots not replicated",
    "The bucket has no replica in another region, so a regional outage affects the cluster and its backups. It is "
    "accepted if the cluster spec has no `replica_region`.",
    fix="Set `replica_region`.",
    severity=Severity.WARNING,
)
def check_snapshots_copied(inputs: LintInput) -> Iterator[Finding]:
    """Check that each bucket has a replica in another region."""
    single = {model.spec.snapshots.bucket for model in inputs.models if not model.spec.snapshots.replica_region}
    for required in inputs.asked:
        for index, bucket in enumerate(required.needs.buckets):
            if not bucket.replica_region:
                span = required.document.span_of(("buckets", index))
                kind = Accepted if bucket.name in single else Finding
                yield kind(f"{bucket.name} is not replicated", span, help="set `replica_region`")


@rule(
    "VLT149",
    "snapshot job suspended or overlapping",
    "The snapshot job is suspended, or several runs can overlap.",
    fix="Remove `suspend`, and set `concurrencyPolicy: Forbid`.",
)
def check_schedules(inputs: LintInput) -> Iterator[Finding]:
    """Find CronJobs in the servers' namespace that are suspended, or whose runs can overlap."""
    spaces = {servers.namespace for servers in inputs.selected()}
    names = [Naming(model.spec) for model in inputs.models]
    on_demand = {(naming.spec.namespace, name) for naming in names for name in (naming.kms_check, naming.toolbox)}
    for job in inputs.bundle.of("CronJob"):
        if job.effective_namespace not in spaces:
            continue
        if job.get("spec", "suspend") is True and (job.effective_namespace, job.name) not in on_demand:
            yield Finding(f"{job} is suspended", job.at("spec", "suspend"), help="remove `suspend`", subject=job)
        if job.get("spec", "concurrencyPolicy") in (None, "Allow"):
            text = f"several runs of {job} can overlap"
            yield Finding(
                text, job.key_at("spec", "concurrencyPolicy"), help="set `concurrencyPolicy: Forbid`", subject=job
            )


@rule(
    "VLT150",
    "snapshots too rare",
    "The time between two snapshots is longer than the recovery point objective.",
    fix="Use a shorter schedule, or increase `recovery_point_minutes`.",
)
def check_recovery_point(inputs: LintInput) -> Iterator[Finding]:
    """Compare the longest time between two snapshots with the recovery point objective."""
    for model in inputs.models:
        snapshots = model.spec.snapshots
        gap = cron.find_longest_gap(snapshots.schedule)
        if gap is not None and gap > snapshots.recovery_point_minutes:
            span = model.document.span_of(("snapshots", "schedule"))
            text = (
                f"up to {gap} minutes between snapshots, but the recovery point "
                f"objective is {snapshots.recovery_point_minutes}"
            )
            yield Finding(text, span, help="use a shorter schedule, such as */15 * * * *")
