"""Monitors for the availability of the servers: their health, Raft, the seal and the certificates."""

import math
from collections.abc import Iterator

from sightline_core.durations import VAULT, parse_seconds
from sightline_datadog.monitors import RunbookMonitor, build_check_query
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import Naming
from sightline_vault.observability.metric_map import CERTIFICATE_STALE, datadog_name
from sightline_vault.observability.metrics_collector import CAN_CONNECT, CERTIFICATE, IN_CLUSTER, IS_LEADER, UNSEALED
from sightline_vault.seal.probe import OK

RESTARTS = "kubernetes.containers.restarts"
"""A metric of the Agent's kubelet check: https://docs.datadoghq.com/containers/kubernetes/data_collected/"""
_UNKNOWN_TO_AGENT = " Or it cannot reach the leader (474), or was removed (530): see the message of the check."
_MAX_ELECTIONS_PER_HOUR = 3
_DAY_S = 86400


def watch_servers(spec: VaultClusterSpec, at: str) -> Iterator[RunbookMonitor]:
    """Yield the monitors for servers that are sealed, do not respond, or restart repeatedly."""
    yield RunbookMonitor(
        "sealed",
        "a server is sealed",
        build_check_query(UNSEALED, at, 2),
        "{{pod_name.name}} is sealed: it cannot serve requests until KMS unseals it.",
        "sealed-after-restart",
        page=True,
    )
    yield RunbookMonitor(
        "silent",
        "a server does not respond",
        build_check_query(CAN_CONNECT, at, 3),
        "{{pod_name.name}} does not respond on its API port."
        + (_UNKNOWN_TO_AGENT if Naming(spec).agent_scrapes else ""),
        "node-replacement",
        page=True,
        options={"notify_no_data": True, "no_data_timeframe": 10},
    )
    yield RunbookMonitor(
        "detached",
        "a server is cut off from the cluster",
        build_check_query(IN_CLUSTER, at, 3),
        "{{pod_name.name}} responds, but cannot reach the leader (474) or was removed from the cluster (530).",
        "node-replacement",
        page=True,
    )
    where = f"kube_namespace:{spec.namespace},kube_container_name:server"
    yield RunbookMonitor(
        "restarts",
        "a server restarted",
        f"change(max(last_5m),last_5m):max:{RESTARTS}{{{at},{where}}} by {{pod_name}} > 0",
        "{{pod_name.name}} crashed and restarted. This repeats if KMS is unreachable or denies access.",
        "kms-key-unusable",
        page=True,
    )


def watch_raft(spec: VaultClusterSpec, at: str) -> Iterator[RunbookMonitor]:
    """Yield the monitors for Raft: leader, health, failure tolerance and commit time."""
    # Only the leader has current autopilot metrics. A new one first reports no healthy servers, hence `max`.
    leader = f"{at},is_leader:true"
    yield RunbookMonitor(
        "no-leader",
        "no leader",
        f"max(last_1m):sum:{IS_LEADER}{{{at}}} < 1",
        "The cluster has had no leader for 1 minute, so all requests fail.",
        "no-leader",
        page=True,
        alert_on_no_data=True,
    )
    yield RunbookMonitor(
        "leader-changes",
        "the leader changes often",
        f"sum(last_1h):{count_elections(at)} > {_MAX_ELECTIONS_PER_HOUR}",
        "The leader has changed {{value}} times in 1 hour.",
        "no-leader",
    )
    yield RunbookMonitor(
        "autopilot",
        "autopilot reports an unhealthy cluster",
        f"max(last_2m):max:{datadog_name('vault_autopilot_healthy')}{{{leader}}} < 1",
        "A server is unhealthy: see `sightline vault status`.",
        "node-replacement",
        page=True,
    )
    spare = (spec.nodes - 1) // 2
    yield RunbookMonitor(
        "tolerance",
        "the failure tolerance is too low",
        f"max(last_15m):max:{datadog_name('vault_autopilot_failure_tolerance')}{{{leader}}} < {spare}",
        f"The cluster can lose {{{{value}}}} servers without losing its quorum, but it should be {spare}.",
        "node-replacement",
    )
    yield RunbookMonitor(
        "slow-commits",
        "Raft commits are slow",
        f"avg(last_5m):max:{datadog_name('vault_raft_commitTime')}.quantile{{{at},quantile:0.99}}"
        f" > {spec.alerts.commit_ms}",
        "The slowest commits take {{value}} ms: the disk or the network between servers is slow.",
        "slow-commits",
    )


def count_elections(at: str) -> str:
    """Return the query for the servers that have become the leader.

    Vault counts lost leaderships only on the former leader, which as a standby returns no metrics.
    """
    return f"count_nonzero(clamp_min(diff(max:{IS_LEADER}{{{at}}} by {{pod_name}}.fill(null)), 0))"


def watch_keys(spec: VaultClusterSpec, at: str) -> Iterator[RunbookMonitor]:
    """Yield the monitors for the seal's KMS key and the servers' certificates."""
    # Two checks fit in the window, as a window without one is an alert.
    minutes = math.ceil(spec.seal.probe_every_s / 30)
    yield RunbookMonitor(
        "kms",
        "the KMS key of the seal does not work",
        f"min(last_{minutes}m):min:{OK}{{{at}}} < 1",
        "KMS cannot encrypt or decrypt with the seal's key. Running servers still work, restarted ones stay sealed.",
        "kms-key-unusable",
        page=True,
        alert_on_no_data=True,
    )
    if spec.software.product == "vault":
        yield RunbookMonitor(
            "seal-unreachable",
            "a server cannot reach KMS",
            f"min(last_5m):max:{datadog_name('vault_seal_unreachable_time')}{{{at}}} > 0",
            "A server has not reached KMS for {{value}} ms.",
            "kms-key-unusable",
            page=True,
        )
    renewal = (parse_seconds(spec.certificates.renew_before, VAULT) or 0) / _DAY_S
    yield RunbookMonitor(
        "certificate",
        "a certificate was not renewed",
        f"min(last_15m):min:{CERTIFICATE}{{{at}}} by {{pod_name}} < {renewal / 2:g}",
        "The certificate of {{pod_name.name}} expires in {{value}} days, and its renewal is overdue.",
        "certificate-expired",
        page=True,
        warning=renewal * 0.75,
    )
    yield RunbookMonitor(
        "certificate-stale",
        "a server does not use the renewed certificate",
        f"min(last_15m):max:{CERTIFICATE_STALE}{{{at}}} > 0",
        "A server has not loaded its mounted certificate for 15 minutes.",
        "certificate-expired",
    )
