"""The pods of Datadog, and their connections."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.model.component import Flow, Pods
from sightline_eks.model.flow_peers import DNS, HTTPS, KUBELET, Peers

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

NAME = "datadog"
"""The namespace and the DatadogAgent. The operator calls its workloads and their accounts as the peers below."""
AGENTS, CLUSTER_AGENTS, RUNNERS = (
    Pods(f"{NAME}-{kind}", NAME, {"agent.datadoghq.com/component": kind})
    for kind in ("agent", "cluster-agent", "cluster-checks-runner")
)
ALL_AGENTS = (AGENTS, CLUSTER_AGENTS, RUNNERS)
OTLP_PORTS = {"grpc": 4317, "http": 4318}
WEBHOOK_PORT = 8000
_COMMANDS, _CLUSTER_AGENT_METRICS, _DNS_METRICS = 5005, 5000, 9153


def list_flows(env: Environment) -> Iterator[Flow]:
    """Yield the connections of the agents, except those of the checks that we configure."""
    peers = Peers(env)
    for pods in ALL_AGENTS:
        yield Flow(pods, peers.internet, (HTTPS,), "Datadog's intake")
        yield _addon.reach_api_server(env, pods, "the objects of the cluster, and the API server's metrics")
    yield Flow(AGENTS, peers.nodes, (KUBELET,), "the pods and metrics of its kubelet")
    yield Flow(AGENTS, DNS, (_DNS_METRICS,), "metrics of CoreDNS")
    yield Flow(AGENTS, CLUSTER_AGENTS, (_COMMANDS, _CLUSTER_AGENT_METRICS), "tags, checks and metrics")
    yield Flow(RUNNERS, CLUSTER_AGENTS, (_COMMANDS,), "cluster checks")
    yield Flow(CLUSTER_AGENTS, CLUSTER_AGENTS, (_COMMANDS,), "a follower forwards requests to the leader")
    yield Flow(CLUSTER_AGENTS, RUNNERS, (_COMMANDS,), "the load of the runners")
    for application in env.spec.applications:
        yield Flow(Pods(application.name, application.name), AGENTS, tuple(OTLP_PORTS.values()), "OTLP")
