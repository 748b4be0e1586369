"""The checks that collect the metrics of the platform. Datadog's integrations are free, `openmetrics` is billed.

https://docs.datadoghq.com/containers/guide/ad_identifiers/
"""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_eks.components.datadog.pods import AGENTS
from sightline_eks.components.kyverno import values as kyverno
from sightline_eks.model import argocd
from sightline_eks.model.component import Flow, Json, Pods
from sightline_eks.model.flow_peers import Peers
from sightline_signing.monitoring.metrics import API_SERVER_OPTIONS, build_kyverno_options

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_METRICS = "http://%%host%%:{port}/metrics"
_NAME = "app.kubernetes.io/name"


@dataclass(frozen=True, slots=True)
class Check:
    """A check that the agent of a node runs for each container `container` of `pods`.

    Args:
        name: the name of the integration.
        pods: the pods of the container.
        container: its name.
        port: the port that the check connects to.
        instance: the options of the check.
        endpoint: the option for the URL of the metrics; empty if the check has none.
        host_network: whether the pods have the address of their node.
    """

    name: str
    pods: Pods
    container: str
    port: int
    instance: Json = field(default_factory=dict)
    endpoint: str = "openmetrics_endpoint"
    host_network: bool = False


def _select(name: str, namespace: str = "") -> Pods:
    return Pods(name, namespace or name, {_NAME: name})


def _count_seconds_since(raw: str, name: str) -> Json:
    # A query of Datadog cannot compare a timestamp with the present.
    return {raw: {"name": name, "type": "time_elapsed"}}


_EVERYWHERE = (
    Check(
        "karpenter",
        _select("karpenter"),
        "controller",
        8080,
        # Karpenter 1.0 renamed these.
        {"extra_metrics": [{f"karpenter_nodepools_{name}": f"nodepool_{name}"} for name in ("usage", "limit")]},
    ),
    Check(
        "cert_manager",
        _select(argocd.CERT_MANAGER),
        "cert-manager-controller",
        9402,
        {
            "extra_metrics": [
                _count_seconds_since("certmanager_certificate_renewal_timestamp_seconds", "certificate.renewal_overdue")
            ],
            # Hosts have a tag `name` if the AWS integration is on.
            "rename_labels": {"name": "certificate"},
        },
    ),
    Check(
        "velero",
        _select("velero"),
        "velero",
        8085,
        {"extra_metrics": [_count_seconds_since("velero_backup_last_successful_timestamp", "backup.age")]},
    ),
    Check(
        "argocd",
        _select("argocd-application-controller", argocd.NAMESPACE),
        "application-controller",
        8082,
        {"rename_labels": {"name": "application"}},
        endpoint="app_controller_endpoint",
    ),
    Check(
        "openmetrics",
        Pods("aws-node", "kube-system", {"k8s-app": "aws-node"}),
        "aws-node",
        61678,
        {"namespace": "awscni", "metrics": [{"awscni_total_ip_addresses": "total_ip_addresses"}]},
        host_network=True,
    ),
)
# A spoke has copies of the hub's certificates, which no cert-manager sees. This one is copied with the agent's.
_COPIED_CERTIFICATE = Check(
    "tls",
    _select(argocd.REDIS, argocd.NAMESPACE),
    argocd.REDIS,
    6379,
    {"server": "%%host%%", "port": 6379, "tls_verify": False, "tls_validate_hostname": False},
    endpoint="",
)
_KYVERNO = Check("kyverno", kyverno.ADMISSION, "kyverno", kyverno.METRICS_PORT)


def list_checks(env: Environment) -> tuple[Check, ...]:
    """Return the checks of the nodes' agents."""
    checks = _EVERYWHERE if env.spec.is_hub else (*_EVERYWHERE, _COPIED_CERTIFICATE)
    if (policy := env.admission) is None:
        return checks
    return (*checks, replace(_KYVERNO, instance=build_kyverno_options(policy.spec.admission)))


def list_flows(env: Environment) -> Iterator[Flow]:
    """Yield the connection of each check."""
    for check in list_checks(env):
        target = Peers(env).nodes if check.host_network else check.pods
        yield Flow(AGENTS, target, (check.port,), f"the check {check.name} of {check.pods.name}")


def render_node_checks(env: Environment) -> dict[str, str]:
    """Return the files for the folder conf.d of the nodes' agents."""
    return {f"{check.name}.yaml": yaml_writer.dump(_configure(env, check)) for check in list_checks(env)}


def render_cluster_checks(env: Environment) -> dict[str, str]:
    """Return the files for the Cluster Agent, which gives the check of each API server to a runner."""
    instance = {
        "prometheus_url": "https://%%host%%:%%port%%/metrics",
        "bearer_token_auth": True,
        # By default, the check sends its token to any server. It connects to an address, so it needs a name to verify.
        "ssl_verify": True,
        "ssl_ca_cert": "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt",
        "extra_headers": {"Host": "kubernetes.default.svc"},
        "tls_use_host_header": True,
        # By default, buckets are gauges with the sum since the server's start, of which no SLO can be made.
        "send_distribution_counts_as_monotonic": True,
        **(API_SERVER_OPTIONS if env.spec.signing else {}),
    }
    config = {
        "advanced_ad_identifiers": [{"kube_endpoints": {"name": "kubernetes", "namespace": "default"}}],
        "cluster_check": True,
        "init_config": {},
        "instances": [instance],
    }
    return {"kube_apiserver_metrics.yaml": yaml_writer.dump(config)}


def _configure(env: Environment, check: Check) -> Json:
    # The agent ignores a rule that says nothing about the image.
    rule = (
        f'container.pod.namespace == "{check.pods.namespace}" && container.name == "{check.container}"'
        ' && container.image.reference != ""'
    )
    endpoint = {check.endpoint: _METRICS.format(port=check.port)} if check.endpoint else {}
    # The tags of a new host reach its metrics only after some minutes.
    instance = {**endpoint, **check.instance, "tags": [f"kube_cluster_name:{env.name}"]}
    return {"cel_selector": {"containers": [rule]}, "init_config": {}, "instances": [instance]}
