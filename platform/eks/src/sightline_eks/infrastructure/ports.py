"""The registry of ports: all connections that the security groups of an environment allow.

Pods share the group of their node, so network policies tell them apart. An Ingress or a Service names the group of its
load balancer, `PREFIX-GROUP`, in the annotation `security-groups`. Security groups do not filter the resolver, the time
service and the Pod Identity agent.
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from ipaddress import IPv4Network, collapse_addresses
from typing import Literal

from sightline_eks.component_registry import components_of
from sightline_eks.components.shop.topology import ENTRANCE
from sightline_eks.infrastructure.hub_links import list_links, list_spokes
from sightline_eks.model.component import Addresses, Pods
from sightline_eks.model.fleet import Environment
from sightline_eks.model.flow_peers import HTTPS, KUBELET, Peers
from sightline_eks.model.frontends import Frontend, list_frontends, name_shared_group
from sightline_eks.model.remote_hosts import list_ports
from sightline_eks.model.spec import Application, list_connection_owners
from sightline_eks.model.subnets import HUB_PORTS, Subnets

Group = str
"""A key of `GROUPS`, the group of a frontend with `allow_from`, or the ID of a group outside the stack."""
Peer = Group | IPv4Network
Direction = Literal["ingress", "egress"]

GROUPS: dict[Group, str] = {
    "control-plane": "The network interfaces of the API server",
    "nodes": "All nodes and their pods",
    "endpoints": "The interface endpoints",
    "access-host": "The host for Session Manager",
    "ingress": "The internal load balancers of Ingresses",
    "ingress-public": "The load balancers of Ingresses that face the internet",
    "vault": "The load balancer of Vault",
    "argocd-agent": "The load balancer of the Argo CD principal",
}
"""The security groups; a stack has those with a rule. AWS replaces a group whose description changes."""
_HTTP = 80
ANYWHERE = IPv4Network("0.0.0.0/0")
_LINK_LOCAL = IPv4Network("169.254.0.0/16")
_NOT_IN_DESCRIPTIONS = re.compile(r"[^A-Za-z0-9. _:/()#,@\[\]+=&;!*-]")
_MAX_DESCRIPTION_LENGTH = 255


@dataclass(frozen=True, slots=True)
class Port:
    """A port of `tcp` or `udp`, or `ALL`."""

    protocol: str
    number: int | None

    @classmethod
    def parse(cls, port: int | str) -> Port:
        """Return a port of a flow: `8200`, `"53/UDP"`."""
        number, _, protocol = str(port).partition("/")
        return cls(protocol.lower() or "tcp", int(number))


ALL = Port("-1", None)


@dataclass(frozen=True, slots=True)
class Connection:
    """What a source may open. Security groups let the responses through.

    With `egress_only`, the target is an existing group that the stack must not change.
    """

    source: Peer
    target: Peer
    port: Port
    why: str
    egress_only: bool = False


@dataclass(frozen=True, slots=True)
class Rule:
    """A rule of a security group."""

    group: Group
    direction: Direction
    peer: Peer
    port: Port
    description: str


_FIXED = (
    Connection("nodes", "nodes", ALL, "pods and nodes of the cluster"),
    Connection("nodes", "control-plane", Port.parse(HTTPS), "the Kubernetes API"),
    Connection("control-plane", "nodes", Port.parse(KUBELET), "the kubelet: logs, exec and port-forward"),
    Connection("nodes", "endpoints", Port.parse(HTTPS), "services of AWS"),
    Connection("nodes", ANYWHERE, Port.parse(HTTPS), "registries, Git, Datadog and services of AWS, through NAT"),
    Connection("access-host", "control-plane", Port.parse(HTTPS), "the Kubernetes API through Session Manager"),
    Connection("access-host", "endpoints", Port.parse(HTTPS), "Session Manager"),
)


def is_existing_group(group: Group) -> bool:
    """Return whether a group is given by its ID, and so belongs to someone else."""
    return group.startswith("sg-")


def list_connections(env: Environment) -> tuple[Connection, ...]:
    """Return the fixed connections, those of the links with the hub, and those that components declare."""
    own = [
        *_FIXED,
        *_connect_hub(env),
        *_connect([*env.spec.cluster.allow_from], ["control-plane"], (HTTPS,), "clients of the Kubernetes API"),
        *_connect_registries(env),
        *_connect_components(env),
        *_connect_applications(env),
    ]
    if env.spec.network.vpc_id:
        own = list(_fit_to_existing_vpc(env, own))
    return (*own, *_connect_clients({connection.source for connection in own}))


def _fit_to_existing_vpc(env: Environment, connections: Iterable[Connection]) -> Iterator[Connection]:
    network = env.spec.network
    for connection in connections:
        if connection.target == "endpoints":
            # A service is behind an endpoint of the VPC's owner, or else on the internet.
            yield replace(connection, target=ANYWHERE)
        elif connection.source != "ingress-public" or network.subnets.public:
            yield connection
    yield from _connect(["nodes", "access-host"], [*network.resolvers], ("53/UDP", 53), "the DNS servers of the VPC")


def _connect_hub(env: Environment) -> Iterator[Connection]:
    if env.fleet.external:
        for service in HUB_PORTS:
            targets = _find_peers(env, Peers(env).hub_service(service))
            yield from _connect(["nodes"], targets, (env.fleet.port(service),), f"{service} of the hub elsewhere")
    for link in (link for spoke in list_spokes(env) for link in list_links(spoke)):
        sources, targets = _find_owners(env, link.source.cidrs), _find_owners(env, link.target.cidrs)
        yield from _connect(sources, targets, (link.port,), link.why)
    if env.spec.is_hub:
        for service, port in HUB_PORTS.items():
            yield Connection(service, "nodes", Port.parse(port), f"the load balancer of {service} calls its pods")


def _connect_registries(env: Environment) -> list[Connection]:
    """Open the ports other than 443 from which nodes pull. The signing policy names the registries of applications."""
    registries = [
        env.fleet.shared.registry,
        *(image.repository for part in components_of(env) for image in part.images),
    ]
    if env.policy:
        registries += env.policy.spec.admission.exempt
        registries += [image for rule in env.policy.spec.rules for image in rule.images]
    ports = [port for port in list_ports(registries) if port != HTTPS]
    return _connect(["nodes"], [ANYWHERE], ports, "a registry")


def _connect_components(env: Environment) -> Iterator[Connection]:
    for part in components_of(env):
        for webhook in part.webhooks:
            yield Connection("control-plane", "nodes", Port.parse(webhook.port), f"webhook {webhook.name}")
        for flow in part.flows:
            if isinstance(flow.source, Addresses) or isinstance(flow.target, Addresses):
                sources, targets = _find_peers(env, flow.source), _find_peers(env, flow.target)
                yield from _connect(sources, targets, flow.ports, f"{part.name}: {flow.why}")


def _connect_applications(env: Environment) -> Iterator[Connection]:
    for frontend in list_frontends(env.spec):
        yield from _connect_frontend(frontend)
    for app in list_connection_owners(env.spec).values():
        for declared in app.connections:
            # Not by `_find_owners`: a database may be in the nodes' subnets without having their group.
            if target := declared.security_group or declared.network:
                port, why = Port(declared.protocol.lower(), declared.port), f"{env.prefix}/{app.name}: {declared.name}"
                yield Connection("nodes", target, port, why, egress_only=not declared.add_ingress_rule)


def _connect_frontend(frontend: Frontend) -> Iterator[Connection]:
    settings, port = frontend.settings, ENTRANCE.port
    if isinstance(settings, Application):
        port = settings.port
        # Also with `allow_from`: the load balancer keeps the shared group until Argo CD has changed the Ingress.
        shared: list[Peer] = [name_shared_group(public=public) for public in frontend.public_choices]
        yield from _connect(shared, ["nodes"], (port,), "Ingresses of applications")
    if settings.allow_from:
        group = frontend.name_group(public=settings.public)
        inside: list[Peer] = [] if settings.public else ["nodes", "access-host"]
        yield from _connect([*inside, *settings.allow_from], [group], (_HTTP, HTTPS), f"clients of {frontend.name}")
        yield Connection(group, "nodes", Port.parse(port), f"the Ingress of {frontend.name}")


def _connect_clients(used: set[Peer]) -> Iterator[Connection]:
    """Open the load balancers of Ingresses, if they have targets."""
    why = "HTTPS, and the redirection to it"
    if "ingress-public" in used:
        yield from _connect([ANYWHERE], ["ingress-public"], (_HTTP, HTTPS), why)
    if "ingress" in used:
        yield from _connect(["nodes", "access-host"], ["ingress"], (_HTTP, HTTPS), why)


def list_rules(env: Environment) -> tuple[Rule, ...]:
    """Return an egress rule at the source and an ingress rule at the target of each connection, if they are groups.

    Equal rules are merged, and have the reason of the first.
    """
    reasons: dict[tuple[Group, Direction, Peer, Port], str] = {}
    for connection in list_connections(env):
        if connection.source == connection.target and connection.port != ALL:
            continue
        if isinstance(connection.source, str):
            reasons.setdefault((connection.source, "egress", connection.target, connection.port), connection.why)
        if isinstance(connection.target, str) and not connection.egress_only:
            reasons.setdefault((connection.target, "ingress", connection.source, connection.port), connection.why)
    return tuple(Rule(*key, _describe(why)) for key, why in reasons.items())


def _connect(sources: list[Peer], targets: list[Peer], ports: Iterable[int | str], why: str) -> list[Connection]:
    return [
        Connection(source, target, Port.parse(port), why) for port in ports for source in sources for target in targets
    ]


def _find_peers(env: Environment, peer: Pods | Addresses) -> list[Peer]:
    if not isinstance(peer, Addresses):
        return ["nodes"]
    if peer == Peers(env).internet:
        # Its exact networks would fill most of a group's quota. Network policies leave out the private ones.
        return [ANYWHERE]
    return _find_in_existing_vpc(env, peer) if env.spec.network.vpc_id else _find_owners(env, peer.cidrs)


def _find_in_existing_vpc(env: Environment, peer: Addresses) -> list[Peer]:
    """Return the group of one of the cluster's own peers, or else networks: here an address tells no owner."""
    peers = Peers(env)
    groups = {
        peers.api_server: "control-plane",
        peers.control_plane: "control-plane",
        peers.nodes: "nodes",
        peers.endpoints: "endpoints",
        peers.load_balancers(public=False): "ingress",
        peers.load_balancers(public=True): "ingress-public",
    }
    if peer in groups:
        return [groups[peer]]
    return [cidr for cidr in collapse_addresses(peer.cidrs) if not cidr.subnet_of(_LINK_LOCAL)]


def _find_owners(env: Environment, cidrs: Subnets) -> list[Peer]:
    """Return the groups that have some of the addresses, and the networks that no group has."""
    plan = env.addresses
    places: dict[Group, Subnets] = {
        "control-plane": plan.control_plane,
        "nodes": plan.nodes,
        "endpoints": plan.endpoints,
        "ingress": plan.load_balancers,
        "ingress-public": plan.public,
        **{service: plan.addresses_of(service) for service in HUB_PORTS},
    }
    owners = {subnet: group for group, subnets in places.items() for subnet in subnets}
    groups: dict[Peer, None] = {}
    networks = []
    for cidr in cidrs:
        if group := next((group for subnet, group in owners.items() if cidr.subnet_of(subnet)), None):
            groups[group] = None
        elif not any(cidr.subnet_of(network) for network in (env.spec.network.service_cidr, _LINK_LOCAL)):
            networks.append(cidr)
    return [*groups, *collapse_addresses(networks)]


def _describe(why: str) -> str:
    """Return a text with only the characters that EC2 accepts."""
    return _NOT_IN_DESCRIPTIONS.sub("", why)[:_MAX_DESCRIPTION_LENGTH]
