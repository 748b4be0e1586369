"""The monitors of a cluster.

The metrics `kubernetes_state.*` and `kubernetes.*` are the agents' own
(https://docs.datadoghq.com/containers/kubernetes/data_collected/); `checks` collects the others. A series with a state
in its tags ends with that state, so such queries fill their gaps with zeros.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_datadog.documents import Document, Kind
from sightline_eks.components.datadog.pods import AGENTS, NAME
from sightline_eks.components.datadog.runbooks import link_runbook
from sightline_eks.model import argocd
from sightline_signing.monitoring.metrics import WEBHOOKS

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment

_HOUR_S = 3600


@dataclass(frozen=True, slots=True)
class Monitor:
    """A monitor whose query ends with its threshold. With `silent`, missing data is an alert, too."""

    key: str
    title: str
    query: str
    says: str
    runbook: str
    urgent: bool = False
    silent: bool = False


def list_monitors(env: Environment) -> list[Document]:
    """Return the monitors of an environment."""
    at = f"kube_cluster_name:{env.name}"
    subjects = (_watch_workloads(env, at), _watch_capacity(env, at), _watch_gitops(env, at), _watch_expiry(env, at))
    monitors = (each for subject in (*subjects, _watch_agents(at)) for each in subject)
    return [Document(Kind.MONITOR, each.key, _build_body(env, each)) for each in monitors]


def _build_body(env: Environment, monitor: Monitor) -> Json:
    shared, urgent = env.fleet.shared, monitor.urgent and env.spec.production
    options: Json = {
        "thresholds": {"critical": json.loads(monitor.query.rpartition(" ")[2])},
        "require_full_window": False,
        "on_missing_data": "show_and_notify_no_data" if monitor.silent else "resolve",
    }
    if "default_zero" in monitor.query:
        options["on_missing_data"] = "default"  # the only choice that Datadog accepts with this function
    if urgent:
        options |= {"renotify_interval": 60, "renotify_statuses": ["alert", "no data"]}
    runbook = f"Runbook: {link_runbook(shared.repository, monitor.runbook)}"
    return {
        "type": "query alert",
        "name": f"EKS {env.name}: {monitor.title}",
        "query": monitor.query,
        "message": "\n\n".join(filter(None, (monitor.says, runbook, " ".join(shared.notify)))),
        "tags": sorted([f"env:{env.name}", "service:kubernetes", f"team:{shared.team}", f"runbook:{monitor.runbook}"]),
        "priority": 1 if urgent else 3,
        "options": options,
    }


def _watch_workloads(env: Environment, at: str) -> Iterator[Monitor]:
    yield Monitor(
        "nodes-not-ready",
        "nodes are not ready",
        f"min(last_10m):default_zero(sum:kubernetes_state.node.by_condition{{{at},condition:ready,!status:true}}) > 0",
        "For 10 minutes, {{value}} or more nodes have not been ready.",
        "nodes-not-starting",
        urgent=True,
    )
    pending = f"sum:kubernetes_state.pod.status_phase{{{at},pod_phase:pending}} by {{kube_namespace}}"
    yield Monitor(
        "pods-pending",
        "pods do not start",
        f"min(last_15m):default_zero({pending}) > 0",
        "For 15 minutes, pods in {{kube_namespace.name}} have waited for a node, a volume, an image or their secrets.",
        "pods-crashing",
    )
    waiting = f"kubernetes_state.container.status_report.count.waiting{{{at},reason:crashloopbackoff}}"
    yield Monitor(
        "pods-crashing",
        "pods are crashing",
        # A crashing container runs between its pauses.
        f"avg(last_15m):default_zero(max:{waiting} by {{kube_namespace}}) > 0.3",
        "Containers in {{kube_namespace.name}} end again and again.",
        "pods-crashing",
        urgent=True,
    )
    # Admission by Kyverno has monitors of its own.
    others = f",!{WEBHOOKS}" if env.spec.signing else ""
    rejected = f"kube_apiserver.apiserver_admission_webhook_request_total.count{{{at},rejected:true{others}}}"
    yield Monitor(
        "webhook-rejections",
        "a webhook rejects requests",
        f"sum(last_10m):default_zero(sum:{rejected} by {{name}}.as_count()) > 10",
        "The webhook {{name.name}} refused {{value}} requests in 10 minutes, or did not answer them.",
        "webhook-blocks-pods",
        urgent=True,
    )


def _watch_capacity(env: Environment, at: str) -> Iterator[Monitor]:
    usage, limit = (
        f"max:karpenter.nodepool_{each}{{{at},resource_type:cpu}} by {{nodepool}}" for each in ("usage", "limit")
    )
    yield Monitor(
        "karpenter-limit",
        "Karpenter is near its limit",
        f"min(last_15m):100 * {usage} / {limit} > 85",
        "The NodePool {{nodepool.name}} has {{value}} % of `karpenter.cpu_limit`, beyond which it gets no nodes.",
        "nodes-not-starting",
    )
    size = env.addresses.nodes[0].num_addresses
    yield Monitor(
        "addresses",
        "addresses are running out",
        # A prefix needs 16 free addresses in a row, so a subnet is exhausted before it is full.
        f"avg(last_15m):100 * sum:awscni.total_ip_addresses{{{at}}} by {{availability-zone}} / {size} > 70",
        "Nodes have reserved {{value}} % of the subnet in {{availability-zone.name}} for their pods.",
        "cidr-exhausted",
    )


def _watch_gitops(env: Environment, at: str) -> Iterator[Monitor]:
    # An agent is ready only while it is connected with the principal.
    deployment = argocd.PRINCIPAL if env.spec.is_hub else argocd.AGENT
    where = f"{at},kube_namespace:{argocd.NAMESPACE},kube_deployment:{deployment}"
    yield Monitor(
        "argocd-agent",
        "Argo CD's principal is down" if env.spec.is_hub else "Argo CD's agent is disconnected",
        f"max(last_10m):max:kubernetes_state.deployment.replicas_available{{{where}}} < 1",
        f"For 10 minutes, {deployment} has not been ready: changes to Applications do not arrive.",
        "argocd-agent-down",
    )
    for key, title, state in (
        ("out-of-sync", "out of sync", "!sync_status:synced"),
        ("degraded", "degraded", "health_status:degraded"),
    ):
        yield Monitor(
            f"applications-{key}",
            f"an Application is {title}",
            f"min(last_30m):default_zero(max:argocd.app_controller.app.info{{{at},{state}}} by {{application}}) > 0",
            f"For 30 minutes, {{{{application.name}}}} has been {title}.",
            "promote-and-roll-back",
        )


def _watch_expiry(env: Environment, at: str) -> Iterator[Monitor]:
    overdue = f"max:cert_manager.certificate.renewal_overdue{{{at}}} by {{namespace,certificate}}"
    yield Monitor(
        "certificates",
        "a certificate will expire",
        # Unlike a number of days, this suits certificates of every lifetime.
        f"min(last_1h):{overdue} > {_HOUR_S}",
        "cert-manager should have issued or renewed {{namespace.name}}/{{certificate.name}} hours ago.",
        "certificate-rotation",
    )
    if not env.spec.is_hub:
        yield Monitor(
            "copied-certificates",
            "the certificates of Argo CD's agent will expire",
            f"max(last_1h):min:tls.days_left{{{at},kube_namespace:{argocd.NAMESPACE}}} < 60",
            "They are valid for {{value}} more days. The hub renews them, but they must be copied to this cluster.",
            "certificate-rotation",
        )
    yield Monitor(
        "backups",
        "the daily backup is missing",
        f"min(last_1h):max:velero.backup.age{{{at},schedule:velero-daily}} > {26 * _HOUR_S}",
        "The last complete backup is older than a day, there is none, or Velero is down.",
        "restore",
        silent=True,
    )


def _watch_agents(at: str) -> Iterator[Monitor]:
    yield Monitor(
        "cluster-silent",
        "the cluster does not report",
        f"max(last_10m):sum:kubernetes_state.node.count{{{at}}} < 1",
        "The Cluster Agent and its runners send nothing, so the other monitors of this cluster are blind.",
        "datadog-agent-down",
        urgent=True,
        silent=True,
    )
    desired, ready = (
        f"max:kubernetes_state.daemonset.{each}{{{at},kube_daemon_set:{AGENTS.name}}}" for each in ("desired", "ready")
    )
    yield Monitor(
        "agents-silent",
        "nodes have no running agent",
        # An agent is not ready with an invalid API key, either.
        f"min(last_15m):{desired} - {ready} > 0",
        "For 15 minutes, {{value}} or more nodes have sent no metrics, traces or logs.",
        "datadog-agent-down",
    )
    used, limit = (
        f"max:kubernetes.memory.{each}{{{at},kube_namespace:{NAME}}} by {{pod_name,kube_container_name}}"
        for each in ("working_set", "limits")
    )
    yield Monitor(
        "agent-memory",
        "an agent is near its memory limit",
        f"avg(last_15m):100 * {used} / {limit} > 90",
        "The container {{kube_container_name.name}} of {{pod_name.name}} uses {{value}} % of its limit.",
        "datadog-agent-down",
    )
