"""The component `argocd-agent` of a spoke: the agent, which connects to the principal."""

from typing import TYPE_CHECKING

from sightline_eks.components.argocd.common import REDIS_PORT, Workload, build_roles, build_workload, select
from sightline_eks.components.argocd.installation import SHOWN
from sightline_eks.model import fixed_settings
from sightline_eks.model.argocd import AGENT, ARGOCD_AGENT, CLIENT_TLS, NAMESPACE, REDIS, REDIS_TLS
from sightline_eks.model.component import Component, Flow, Namespace
from sightline_eks.model.flow_peers import HTTPS, Peers

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_PORTS = {"metrics": 8181, "healthz": 8002}


def build_agent(spoke: Environment) -> Component:
    """Return the agent."""
    image, peers, pods = spoke.fleet.image("argocd-agent"), Peers(spoke), select(AGENT)
    # It is ready while it is connected. As a liveness probe, this would restart it for as long as the hub is down.
    ready = {"httpGet": {"path": "/healthz", "port": "healthz"}}
    port = spoke.fleet.port("argocd-agent")
    certificates = {"client": CLIENT_TLS} | ({"redis": REDIS_TLS} if spoke.fleet.external else {})
    workload = Workload(AGENT, image, _build_command(spoke), _PORTS, ready, certificates, "512Mi")
    return Component(
        ARGOCD_AGENT,
        Namespace(NAMESPACE),
        manifests={"agent.yaml": (*build_workload(workload), *build_roles(AGENT, SHOWN))},
        images=(image,),
        flows=(
            Flow(pods, peers.hub_service("argocd-agent"), (port,), "Applications from the hub"),
            Flow(pods, select(REDIS), (REDIS_PORT,), "cache"),
            Flow(pods, peers.api_server, (HTTPS,), "Kubernetes API"),
        ),
    )


def _build_command(spoke: Environment) -> list[str]:
    options = {
        "namespace": NAMESPACE,
        "agent-mode": "managed",
        **fixed_settings.AGENT_ROUTING,
        # A restored hub has the same Applications with new UIDs. By default the agent would delete its copies.
        "source-uid-mismatch-policy": "upsert",
        "server-address": spoke.fleet.host("argocd-agent"),
        "server-port": spoke.fleet.port("argocd-agent"),
        **fixed_settings.AGENT_TLS,
        "tls-client-cert": "/tls/client/tls.crt",
        "tls-client-key": "/tls/client/tls.key",
        "root-ca-path": "/tls/client/ca.crt",
        # The load balancer drops idle connections without notice.
        "keep-alive-ping-interval": "50s",
        "heartbeat-interval": "30s",
        "redis-addr": f"{REDIS}:{REDIS_PORT}",
        "redis-tls-enabled": "true",
        "redis-tls-ca-path": "/tls/redis/ca.crt" if spoke.fleet.external else "/tls/client/ca.crt",
        "metrics-port": _PORTS["metrics"],
        "healthz-port": _PORTS["healthz"],
        "log-format": "json",
    }
    return ["argocd-agent", "agent", *(f"--{name}={value}" for name, value in options.items())]
