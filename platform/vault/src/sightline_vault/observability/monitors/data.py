"""Monitors for the data of a cluster: audit logs, leases and tokens, snapshots and restore drills."""

from collections.abc import Iterator

from sightline_datadog.monitors import RunbookMonitor, build_check_query
from sightline_kube import cron
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.observability.audit.shipper import BEHIND, DENIED, RAW, USED
from sightline_vault.observability.metric_map import (
    DRILL_FAILED,
    DRILL_PASSED,
    DRILL_SECONDS,
    SNAPSHOT_FAILED,
    SNAPSHOT_TAKEN,
    datadog_name,
)
from sightline_vault.observability.metrics_collector import METRICS

_MAX_UNSHIPPED_BYTES = 64 << 20


def watch_audit(spec: VaultClusterSpec, at: str) -> Iterator[RunbookMonitor]:
    """Yield the monitors for audit devices: Vault refuses all requests if it cannot write to any of them."""
    used = spec.alerts.audit_used_percent
    request, response = (datadog_name(f"vault_audit_log_{kind}_failure") for kind in ("request", "response"))
    yield RunbookMonitor(
        "audit-blocked",
        "no audit device can write",
        f"sum(last_5m):sum:{request}.count{{{at}}}.as_count() + sum:{response}.count{{{at}}}.as_count() > 0",
        "{{value}} requests were refused because no audit device could write them.",
        "audit-blocked",
        page=True,
    )
    # If no audit device can write, Vault also refuses the request for the metric above.
    yield RunbookMonitor(
        "metrics-refused",
        "a server refuses to return metrics",
        build_check_query(METRICS, at, 3),
        "{{pod_name.name}} refuses to return metrics: no audit device can write, or the login or token is refused.",
        "audit-blocked",
        page=True,
    )
    if spec.software.product == "vault":
        yield RunbookMonitor(
            "audit-device",
            "an audit device failed",
            f"sum(last_5m):sum:{datadog_name('vault_audit_sink_failure')}.count{{{at}}}.as_count() > 0",
            "An audit device failed {{value}} times. If the other one fails, too, Vault refuses all requests.",
            "audit-blocked",
            page=True,
        )
    yield RunbookMonitor(
        "audit-volume",
        "the audit volume is almost full",
        f"max(last_5m):max:{USED}{{{at}}} > {used}",
        "The audit volume is {{value}} % full.",
        "audit-blocked",
        page=True,
        warning=used * 0.8,
        # Without a file, no shipper runs.
        alert_on_no_data=any(device.kind == "file" for device in spec.audit),
    )
    yield RunbookMonitor(
        "audit-behind",
        "audit events are not shipped",
        f"min(last_10m):max:{BEHIND}{{{at}}} > {_MAX_UNSHIPPED_BYTES}",
        "{{value}} bytes of audit events have not been shipped for 10 minutes.",
        "audit-blocked",
    )
    yield RunbookMonitor(
        "audit-raw",
        "an audit device writes unhashed tokens",
        f"sum(last_5m):sum:{RAW}{{{at}}}.as_count() > 0",
        "{{value}} audit events have an unhashed token: a device has `log_raw`. The tokens were not shipped.",
        "denied-requests",
        page=True,
    )
    yield RunbookMonitor(
        "denied",
        "many requests are denied",
        f"sum(last_5m):sum:{DENIED}{{{at}}}.as_count() > {spec.alerts.denied_in_5m}",
        "{{value}} requests were denied in 5 minutes.",
        "denied-requests",
        page=True,
        warning=spec.alerts.denied_in_5m / 2,
    )


def watch_leases(spec: VaultClusterSpec, at: str) -> Iterator[RunbookMonitor]:
    """Yield the monitors for leases and tokens: too many of them cause an outage."""
    limits = spec.alerts
    leases = f"max:{datadog_name('vault_expire_num_leases')}{{{at},is_leader:true}}"
    yield RunbookMonitor(
        "leases",
        "too many leases",
        f"avg(last_15m):{leases} > {limits.leases}",
        "There are {{value}} leases.",
        "lease-explosion",
        page=True,
        warning=limits.leases * 0.7,
    )
    yield RunbookMonitor(
        "lease-growth",
        "the number of leases grows fast",
        f"change(avg(last_15m),last_4h):{leases} > {limits.leases_in_4h}",
        "The number of leases has grown by {{value}} in 4 hours.",
        "lease-explosion",
    )
    yield RunbookMonitor(
        "token-growth",
        "many tokens are created",
        f"sum(last_4h):sum:{datadog_name('vault_token_creation')}.count{{{at}}}.as_count() > {limits.tokens_in_4h}",
        "{{value}} tokens were created in 4 hours.",
        "lease-explosion",
    )
    yield RunbookMonitor(
        "irrevocable-leases",
        "leases cannot be revoked",
        f"min(last_30m):max:{datadog_name('vault_expire_num_irrevocable_leases')}{{{at},is_leader:true}} > 0",
        "{{value}} leases cannot be revoked: their credentials are still valid.",
        "lease-explosion",
    )
    yield RunbookMonitor(
        "root-token",
        "a root token was created",
        f"sum(last_15m):sum:{datadog_name('vault_token_create_root')}.count{{{at}}}.as_count() > 0",
        "{{value}} root tokens were created. If this was not planned, it may be an attack.",
        "new-root-token",
        page=True,
    )


def watch_snapshots(spec: VaultClusterSpec, at: str) -> Iterator[RunbookMonitor]:
    """Yield the monitors for failed and missing snapshots and restore drills."""
    # Two missed intervals. For a count, missing data is zero.
    window = 2 * spec.snapshots.recovery_point_minutes
    yield RunbookMonitor(
        "snapshot-missing",
        "no snapshot was taken",
        f"sum(last_{window}m):sum:{SNAPSHOT_TAKEN}{{{at}}}.as_count() < 1",
        f"No valid snapshot has been stored for {window} minutes.",
        "snapshot-missing",
        page=True,
    )
    yield RunbookMonitor(
        "snapshot-failed",
        "a snapshot failed",
        f"sum(last_30m):sum:{SNAPSHOT_FAILED}{{{at}}}.as_count() > 0",
        "{{value}} snapshots could not be taken, verified or stored.",
        "snapshot-missing",
    )
    yield RunbookMonitor(
        "drill-failed",
        "a restore drill failed",
        f"sum(last_1h):sum:{DRILL_FAILED}{{{at}}}.as_count() > 0",
        "The newest snapshot cannot be restored, or its data is incomplete.",
        "drill-failed",
        page=True,
    )
    period, period_text = _choose_drill_period(spec.snapshots.drill_schedule)
    yield RunbookMonitor(
        "drill-missing",
        "no successful restore drill",
        f"sum(last_{period}):sum:{DRILL_PASSED}{{{at}}}.as_count() < 1",
        f"No restore drill has passed for {period_text}.",
        "drill-failed",
    )
    yield RunbookMonitor(
        "restore-slow",
        "a restore takes too long",
        f"max(last_1h):max:{DRILL_SECONDS}{{{at}}} > {spec.snapshots.recovery_time_s}",
        f"The last restore drill took {{{{value}}}} s, but the objective is {spec.snapshots.recovery_time_s}.",
        "drill-failed",
    )


def _choose_drill_period(schedule: str) -> tuple[str, str]:
    """Return a monitor's window that holds at least one drill, for the query and in words."""
    days = (cron.find_longest_gap(schedule) or 0) / cron.MINUTES_PER_DAY
    if days <= 1:
        return "2d", "2 days"
    if days <= 7:
        return "8d", "8 days"
    return "1mo", "a month"
