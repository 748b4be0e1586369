"""The monitors of a cluster.

The metrics `kubernetes_state.*` and `kubernetes.*` are the agents' own
(https://docs.datadoghq.com/containers/kubernetes/data_collected/); `checks` collects the others. A series with a state
in its tags ends with that state, so such queries fill their gaps with zeros.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from sightline_core.outputs.urls import remove_login
from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitors import RunbookMonitor
from sightline_eks.components.datadog.pods import AGENTS, NAME
from sightline_eks.model import argocd
from sightline_eks.model.component import Json
from sightline_signing.monitoring.metrics import WEBHOOKS

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_HOUR_S = 3600


def list_monitors(env: Environment) -> list[Document]:
    """Return the monitors of an environment."""
    at = f"kube_cluster_name:{env.name}"
    subjects = (_watch_workloads(env, at), _watch_capacity(env, at), _watch_gitops(env, at), _watch_expiry(env, at))
    monitors = (monitor for subject in (*subjects, _watch_agents(at)) for monitor in subject)
    return [Document(Kind.MONITOR, monitor.key, _build_body(env, monitor)) for monitor in monitors]


def _build_body(env: Environment, monitor: RunbookMonitor) -> Json:
    shared = env.fleet.shared
    return replace(monitor, page=monitor.page and env.spec.production).build_body(
        f"EKS {env.name}",
        runbook_url=link_runbook(shared.repository, monitor.runbook),
        notify=shared.notify,
        tags=[f"env:{env.name}", "service:kubernetes", f"team:{shared.team}"],
        # With `default_zero`, Datadog accepts no other choice.
        defaults={"on_missing_data": "default" if "default_zero" in monitor.query else "resolve"},
    )


def _watch_workloads(env: Environment, at: str) -> Iterator[RunbookMonitor]:
    yield RunbookMonitor(
        "nodes-not-ready",
        "nodes are not ready",
        f"min(last_10m):default_zero(sum:kubernetes_state.node.by_condition{{{at},condition:ready,!status:true}}) > 0",
        "For 10 minutes, {{value}} or more nodes have not been ready.",
        "nodes-not-starting",
        page=True,
    )
    pending = f"sum:kubernetes_state.pod.status_phase{{{at},pod_phase:pending}} by {{kube_namespace}}"
    yield RunbookMonitor(
        "pods-pending",
        "pods do not start",
        f"min(last_15m):default_zero({pending}) > 0",
        "For 15 minutes, pods in {{kube_namespace.name}} have waited for a node, a volume, an image or their secrets.",
        "pods-crashing",
    )
    waiting = f"kubernetes_state.container.status_report.count.waiting{{{at},reason:crashloopbackoff}}"
    yield RunbookMonitor(
        "pods-crashing",
        "pods are crashing",
        # A crashing container runs between its pauses.
        f"avg(last_15m):default_zero(max:{waiting} by {{kube_namespace}}) > 0.3",
        "Containers in {{kube_namespace.name}} end again and again.",
        "pods-crashing",
        page=True,
    )
    # Admission by Kyverno has monitors of its own.
    others = f",!{WEBHOOKS}" if env.spec.signing else ""
    rejected = f"kube_apiserver.apiserver_admission_webhook_request_total.count{{{at},rejected:true{others}}}"
    yield RunbookMonitor(
        "webhook-rejections",
        "a webhook rejects requests",
        f"sum(last_10m):default_zero(sum:{rejected} by {{name}}.as_count()) > 10",
        "The webhook {{name.name}} refused {{value}} requests in 10 minutes, or did not answer them.",
        "webhook-blocks-pods",
        page=True,
    )


def _watch_capacity(env: Environment, at: str) -> Iterator[RunbookMonitor]:
    usage, limit = (
        f"max:karpenter.nodepool_{name}{{{at},resource_type:cpu}} by {{nodepool}}" for name in ("usage", "limit")
    )
    yield RunbookMonitor(
        "karpenter-limit",
        "Karpenter is near its limit",
        f"min(last_15m):100 * {usage} / {limit} > 85",
        "The NodePool {{nodepool.name}} has {{value}} % of `karpenter.cpu_limit`, beyond which it gets no nodes.",
        "nodes-not-starting",
    )
    size = env.spec.network.addresses_per_zone
    others = " Other users of the subnet are not counted." if env.spec.network.vpc_id else ""
    yield RunbookMonitor(
        "addresses",
        "addresses are running out",
        # A prefix needs 16 free addresses in a row, so a subnet is exhausted before it is full.
        f"avg(last_15m):100 * sum:awscni.total_ip_addresses{{{at}}} by {{availability-zone}} / {size} > 70",
        "Nodes have reserved {{value}} % of the subnet in {{availability-zone.name}} for their pods." + others,
        "cidr-exhausted",
    )


def _watch_gitops(env: Environment, at: str) -> Iterator[RunbookMonitor]:
    # An agent is ready only while it is connected with the principal.
    deployment = argocd.PRINCIPAL if env.spec.is_hub else argocd.AGENT
    where = f"{at},kube_namespace:{argocd.NAMESPACE},kube_deployment:{deployment}"
    yield RunbookMonitor(
        "argocd-agent",
        "Argo CD's principal is down" if env.spec.is_hub else "Argo CD's agent is disconnected",
        f"max(last_10m):max:kubernetes_state.deployment.replicas_available{{{where}}} < 1",
        f"For 10 minutes, {deployment} has not been ready: changes to Applications do not arrive.",
        "argocd-agent-down",
    )
    for key, title, state in (
        ("out-of-sync", "out of sync", "!sync_status:synced"),
        ("degraded", "degraded", "health_status:degraded"),
        # A Rollout whose analysis is undecided waits for a person.
        ("paused", "paused", "health_status:suspended"),
    ):
        yield RunbookMonitor(
            f"applications-{key}",
            f"an Application is {title}",
            f"min(last_30m):default_zero(max:argocd.app_controller.app.info{{{at},{state}}} by {{application}}) > 0",
            f"For 30 minutes, {{{{application.name}}}} has been {title}.",
            "promote-and-roll-back",
        )
    if env.spec.is_hub:
        failures = f"argocd.notifications_controller.notifications.deliveries.count{{{at},succeeded:false}}"
        yield RunbookMonitor(
            "sync-reports",
            "syncs are not reported",
            f"sum(last_1h):default_zero(sum:{failures}.as_count()) > 0",
            "Datadog did not take {{value}} reports of Argo CD, so investigations do not know these releases.",
            "syncs-not-reported",
        )


def _watch_expiry(env: Environment, at: str) -> Iterator[RunbookMonitor]:
    overdue = f"max:cert_manager.certificate.renewal_overdue{{{at}}} by {{namespace,certificate}}"
    yield RunbookMonitor(
        "certificates",
        "a certificate will expire",
        # Unlike a number of days, this suits certificates of every lifetime.
        f"min(last_1h):{overdue} > {_HOUR_S}",
        "cert-manager should have issued or renewed {{namespace.name}}/{{certificate.name}} hours ago.",
        "certificate-rotation",
    )
    if not env.spec.is_hub:
        renewal = "Argo CD's owner must renew them, and" if env.fleet.external else "The hub renews them, but"
        yield RunbookMonitor(
            "copied-certificates",
            "the certificates of Argo CD's agent will expire",
            f"max(last_1h):min:tls.days_left{{{at},kube_namespace:{argocd.NAMESPACE}}} < 60",
            f"They are valid for {{{{value}}}} more days. {renewal} they must be copied to this cluster.",
            "certificate-rotation",
        )
    yield RunbookMonitor(
        "backups",
        "the daily backup is missing",
        f"min(last_1h):max:velero.backup.age{{{at},schedule:velero-daily}} > {26 * _HOUR_S}",
        "The last complete backup is older than a day, there is none, or Velero is down.",
        "restore",
        alert_on_no_data=True,
    )


def _watch_agents(at: str) -> Iterator[RunbookMonitor]:
    yield RunbookMonitor(
        "cluster-silent",
        "the cluster does not report",
        f"max(last_10m):sum:kubernetes_state.node.count{{{at}}} < 1",
        "The Cluster Agent and its runners send nothing, so the other monitors of this cluster are blind.",
        "datadog-agent-down",
        page=True,
        alert_on_no_data=True,
    )
    desired, ready = (
        f"max:kubernetes_state.daemonset.{name}{{{at},kube_daemon_set:{AGENTS.name}}}" for name in ("desired", "ready")
    )
    yield RunbookMonitor(
        "agents-silent",
        "nodes have no running agent",
        # An agent is not ready with an invalid API key, either.
        f"min(last_15m):{desired} - {ready} > 0",
        "For 15 minutes, {{value}} or more nodes have sent no metrics, traces or logs.",
        "datadog-agent-down",
    )
    used, limit = (
        f"max:kubernetes.memory.{name}{{{at},kube_namespace:{NAME}}} by {{pod_name,kube_container_name}}"
        for name in ("working_set", "limits")
    )
    yield RunbookMonitor(
        "agent-memory",
        "an agent is near its memory limit",
        f"avg(last_15m):100 * {used} / {limit} > 90",
        "The container {{kube_container_name.name}} of {{pod_name.name}} uses {{value}} % of its limit.",
        "datadog-agent-down",
    )


def link_runbook(repository: str, name: str) -> str:
    """Return the page of a runbook of the clusters."""
    return f"{link_runbooks(repository, 'eks')}/{name}.md"


def link_runbooks(repository: str, folder: str) -> str:
    """Return a folder of runbooks on the default branch, as GitHub and GitLab show it."""
    url = urlsplit(remove_login(repository if "://" in repository else f"ssh://{repository.replace(':', '/', 1)}"))
    host = url.netloc
    if url.scheme == "ssh":
        host = host.partition(":")[0]
    return f"https://{host}{url.path.rstrip('/').removesuffix('.git')}/blob/HEAD/docs/runbooks/{folder}"
