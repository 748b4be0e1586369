"""The monitors of a cluster. The functions that define them take the scope of the queries: `env:prod,service:vault`."""

from typing import Any

from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitors import RunbookMonitor
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import Naming
from sightline_vault.observability.monitors.data import watch_audit, watch_leases, watch_snapshots
from sightline_vault.observability.monitors.servers import watch_keys, watch_raft, watch_servers


def list_monitors(spec: VaultClusterSpec) -> list[RunbookMonitor]:
    """Return all monitors of a cluster, sorted by key."""
    subjects = (watch_servers, watch_raft, watch_keys, watch_audit, watch_leases, watch_snapshots)
    scope = ",".join(Naming(spec).tags[:2])
    return sorted(
        (monitor for subject in subjects for monitor in subject(spec, scope)), key=lambda monitor: monitor.key
    )


def documents(spec: VaultClusterSpec) -> list[Document]:
    """Return the monitors as Datadog documents. Their keys start with the cluster's name."""
    return [
        Document(Kind.MONITOR, f"{spec.name}-{monitor.key}", _build_body(spec, monitor))
        for monitor in list_monitors(spec)
    ]


def _build_body(spec: VaultClusterSpec, monitor: RunbookMonitor) -> dict[str, Any]:
    names = Naming(spec)
    return monitor.build_body(
        f"{spec.name} ({spec.env})",
        runbook_url=names.runbook(monitor.runbook),
        notify=spec.alerts.page if monitor.page else spec.alerts.ticket,
        tags=names.tags,
        defaults={"include_tags": False},
    )
