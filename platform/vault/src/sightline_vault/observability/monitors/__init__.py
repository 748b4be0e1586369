"""The monitors of a cluster. The functions that define them take the scope of the queries: `env:prod,service:vault`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_datadog.documents import Document, Kind
from sightline_vault.model.naming import Naming
from sightline_vault.observability.monitors.data import watch_audit, watch_leases, watch_snapshots
from sightline_vault.observability.monitors.servers import watch_keys, watch_raft, watch_servers

if TYPE_CHECKING:
    from sightline_vault.model.cluster import VaultClusterSpec
    from sightline_vault.observability.monitors.watch import Watch


def watches(spec: VaultClusterSpec) -> list[Watch]:
    """Return all monitors of a cluster, sorted by key."""
    subjects = (watch_servers, watch_raft, watch_keys, watch_audit, watch_leases, watch_snapshots)
    scope = ",".join(Naming(spec).tags[:2])
    return sorted((each for subject in subjects for each in subject(spec, scope)), key=lambda each: each.key)


def documents(spec: VaultClusterSpec) -> list[Document]:
    """Return the monitors as Datadog documents. Their keys start with the cluster's name."""
    return [Document(Kind.MONITOR, f"{spec.name}-{each.key}", each.body(spec)) for each in watches(spec)]
