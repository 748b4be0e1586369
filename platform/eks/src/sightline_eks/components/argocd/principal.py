"""The component `argocd-agent` of the hub: the principal, and the identity of each spoke."""

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from sightline_eks.components.argocd.common import (
    AGENTS_UNIT,
    REDIS_PORT,
    Workload,
    build_certificate,
    build_roles,
    build_server_certificate,
    build_service,
    build_workload,
    select,
)
from sightline_eks.components.argocd.installation import SERVER
from sightline_eks.model import argocd, fixed_settings
from sightline_eks.model.argocd import NAMESPACE, PRINCIPAL, REDIS, REDIS_PROXY, RESOURCE_PROXY
from sightline_eks.model.component import Component, Flow, Json, Namespace
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_eks.model.subnets import HUB_PORTS

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, Fleet, ImageRef

PORTS = {
    "grpc": HUB_PORTS["argocd-agent"],
    "resource-proxy": fixed_settings.RESOURCE_PROXY_PORT,
    "redis-proxy": REDIS_PORT,
    "metrics": 8000,
    "healthz": 8003,
}
AGENT_LABEL = "argocd-agent.argoproj-labs.io/agent-name"
_REDIS_OPTIONS = {
    "redis-server-address": f"{REDIS}:{REDIS_PORT}",
    "redis-tls-enabled": "true",
    "redis-ca-path": "/tls/redis-proxy/ca.crt",
    "redis-proxy-server-tls-cert": "/tls/redis-proxy/tls.crt",
    "redis-proxy-server-tls-key": "/tls/redis-proxy/tls.key",
}
_SECRETS = {
    "grpc": "argocd-agent-principal-tls",
    "resource-proxy": "argocd-agent-resource-proxy-tls",
    "redis-proxy": "argocd-redis-proxy-tls",
    "jwt": "argocd-agent-jwt",
}


def build_principal(hub: Environment) -> Component:
    """Return the principal."""
    image, peers, pods = choose_image(hub.fleet), Peers(hub), select(PRINCIPAL)
    ready = {"httpGet": {"path": "/healthz", "port": "healthz"}}
    command = build_command(hub.fleet, NAMESPACE, _REDIS_OPTIONS)
    workload = Workload(PRINCIPAL, image, command, PORTS, ready, _SECRETS, "512Mi")
    services = (
        _build_load_balancer(hub),
        build_service(RESOURCE_PROXY, PRINCIPAL, "resource-proxy", PORTS["resource-proxy"]),
        build_service(REDIS_PROXY, PRINCIPAL, "redis-proxy", REDIS_PORT),
    )
    certificates = (
        build_server_certificate(_SECRETS["grpc"], hub.fleet.host("argocd-agent")),
        build_server_certificate(_SECRETS["resource-proxy"], RESOURCE_PROXY),
        build_server_certificate(_SECRETS["redis-proxy"], REDIS_PROXY),
        # Only its key is used, to sign the agents' tokens.
        build_server_certificate(_SECRETS["jwt"], "jwt.argocd-agent.invalid"),
    )
    return Component(
        argocd.ARGOCD_AGENT,
        Namespace(NAMESPACE),
        manifests={
            "certificates.yaml": certificates,
            "principal.yaml": (*build_workload(workload), *build_roles(PRINCIPAL, ()), *services),
            **{f"spoke-{spoke.name}.yaml": tuple(_build_identity(spoke)) for spoke in hub.fleet.spokes},
        },
        images=(image,),
        flows=(
            Flow(peers.hub_service("argocd-agent"), pods, (PORTS["grpc"],), "the agents"),
            Flow(SERVER, pods, (REDIS_PORT, PORTS["resource-proxy"]), "the state and live objects of all clusters"),
            Flow(pods, select(REDIS), (REDIS_PORT,), "cache"),
            Flow(pods, peers.api_server, (HTTPS,), "Kubernetes API"),
        ),
    )


def choose_image(fleet: Fleet) -> ImageRef:
    """Return the agents' image, unless the table of versions holds the principal back while they are upgraded."""
    return fleet.image("argocd-principal" if "argocd-principal" in fleet.versions.images else "argocd-agent")


def build_command(fleet: Fleet, namespace: str, redis: Mapping[str, str]) -> list[str]:
    """Return the principal's command line; `redis` are its options for Redis."""
    spokes = "|".join(map(argocd.name_environment, fleet.spokes))
    options = {
        "namespace": namespace,
        "allowed-namespaces": namespace,
        **fixed_settings.AGENT_ROUTING,
        "listen-host": "0.0.0.0",
        "listen-port": PORTS["grpc"],
        # The CA has no revocation list: an environment is locked out when its spec is removed.
        "auth": f"mtls:subject:^CN=({spokes}),OU={AGENTS_UNIT}$",
        **fixed_settings.PRINCIPAL_TLS,
        "tls-cert": "/tls/grpc/tls.crt",
        "tls-key": "/tls/grpc/tls.key",
        "root-ca-path": "/tls/grpc/ca.crt",
        "jwt-key": "/tls/jwt/tls.key",
        "keepalive-min-interval": "20s",
        "resource-proxy-cert-path": "/tls/resource-proxy/tls.crt",
        "resource-proxy-key-path": "/tls/resource-proxy/tls.key",
        "resource-proxy-ca-path": "/tls/resource-proxy/ca.crt",
        **redis,
        "metrics-port": PORTS["metrics"],
        "healthz-port": PORTS["healthz"],
        "log-format": "json",
    }
    return ["argocd-agent", "principal", *(f"--{name}={value}" for name, value in options.items())]


def _build_load_balancer(hub: Environment) -> Json:
    addresses = hub.addresses.addresses_of("argocd-agent")
    settings = {
        "scheme": "internal",
        "nlb-target-type": "ip",
        "subnets": ",".join(hub.subnet_name("hub_services", zone) for zone in hub.spec.zones),
        "private-ipv4-addresses": ",".join(str(address.network_address) for address in addresses),
        # The one pod is in one zone.
        "attributes": "load_balancing.cross_zone.enabled=true",
        "target-group-attributes": "preserve_client_ip.enabled=false",
        "security-groups": f"{hub.prefix}-argocd-agent",
        "manage-backend-security-group-rules": "false",
    }
    # The stack's security group has the same ranges. These apply if its annotation is ever lost.
    clients = [node for env in hub.fleet.spokes or (hub,) for node in env.addresses.nodes]
    service = build_service(PRINCIPAL, PRINCIPAL, "grpc", PORTS["grpc"])
    service["metadata"]["annotations"] = {
        f"service.beta.kubernetes.io/aws-load-balancer-{name}": value for name, value in settings.items()
    }
    service["spec"] |= {
        "type": "LoadBalancer",
        "loadBalancerClass": fixed_settings.LOAD_BALANCER_CLASS,
        "allocateLoadBalancerNodePorts": False,
        "loadBalancerSourceRanges": list(map(str, clients)),
    }
    return service


def _build_identity(spoke: Environment) -> Iterator[Json]:
    """Yield a spoke's certificates and cluster secret. `sightline eks bootstrap` adds the latter's key `config`."""
    for secret, unit in ((argocd.CLIENT_TLS, AGENTS_UNIT), (argocd.PROXY_CLIENT_TLS, "argocd-server")):
        subject = {"commonName": spoke.name, "subject": {"organizationalUnits": [unit]}}
        yield build_certificate(argocd.name_issued(spoke, secret), subject, "client auth")
    yield build_server_certificate(argocd.name_issued(spoke, argocd.REDIS_TLS), REDIS)
    yield build_cluster_secret(spoke, RESOURCE_PROXY)


def build_cluster_secret(spoke: Environment, resource_proxy: str) -> Json:
    """Return the Secret that makes a spoke known to Argo CD, without its key `config`."""
    name = argocd.name_environment(spoke)
    labels = {"argocd.argoproj.io/secret-type": "cluster", AGENT_LABEL: name}
    address = {"name": name, "server": f"https://{resource_proxy}:{PORTS['resource-proxy']}?agentName={name}"}
    cluster = argocd.build_object("v1", "Secret", argocd.name_cluster_secret(spoke), labels, stringData=address)
    # The hub's application controller leaves this cluster to the spoke's.
    cluster["metadata"]["annotations"] = {"argocd.argoproj.io/skip-reconcile": "true"}
    return cluster
