"""Finds mistakes in the hosts and connections of the shop and the applications."""

from collections.abc import Iterator
from ipaddress import IPv4Network

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.rules import rule
from sightline_core.yaml_document import Path
from sightline_eks.infrastructure.names import format_arn, name_resource
from sightline_eks.infrastructure.ports import ANYWHERE
from sightline_eks.model.addon_spec import Connection
from sightline_eks.model.fleet import Environment, Fleet
from sightline_eks.model.frontends import Frontend, list_frontends, list_published_hosts
from sightline_eks.model.spec import list_connection_owners
from sightline_eks.model.subnets import is_public
from sightline_eks.model.validation import Problem, apply_rules
from sightline_eks.validation.name_collisions import list_earlier
from sightline_kube.flows.ports import MAX_PORT

_MAX_COMMON_NAME_LENGTH = 64  # of the first name in a certificate of ACM


def validate_applications(fleet: Fleet) -> Iterator[Diagnostic]:
    """Yield the findings of all environments. This needs no components."""
    for env in fleet.environments:
        yield from apply_rules((check_connections, check_hosts, check_routes), env.document, env)


@rule(
    "EKS090",
    "invalid connection",
    "A connection has no target, a duplicate name or an invalid port, or its addresses never leave the node.",
    fix="Give each connection its own name, a port, and a `network` or a `security_group`.",
)
def check_connections(env: Environment) -> Iterator[Problem]:
    """Report the ports and connections that cannot become rules."""
    for index, app in enumerate(env.spec.applications):
        yield from _check_port(app.port, ("applications", index))
    for path, owner in list_connection_owners(env.spec).items():
        for number, connection in enumerate(owner.connections):
            at = (*path, "connections", number)
            yield from _check_port(connection.port, at)
            yield from _check_target(env, connection, at)
            if any(connection.name == earlier.name for earlier in owner.connections[:number]):
                yield (*at, "name"), f"duplicate connection `{connection.name}`", "rename or remove one"


def _check_port(port: int, at: Path) -> Iterator[Problem]:
    if port > MAX_PORT:
        yield (*at, "port"), f"invalid port {port}", f"use 1 to {MAX_PORT}"


def _check_target(env: Environment, connection: Connection, at: Path) -> Iterator[Problem]:
    target = connection.network
    if not target and not connection.security_group:
        yield (*at, "name"), f"the connection `{connection.name}` has no target", "set `network` or `security_group`"
    elif connection.add_ingress_rule and not connection.security_group:
        yield (*at, "add_ingress_rule"), "there is no group to add the rule to", "set `security_group`"
    elif target == ANYWHERE and connection.security_group:
        yield (*at, "network"), "a security group is not on the internet", "name the server's subnets, or remove it"
    elif target and (target.is_link_local or target.is_loopback):
        yield (*at, "network"), f"{target} is on the node itself", "name the server's network"
    elif target and target.subnet_of(env.spec.network.service_cidr):
        fix = "for a Service, write a NetworkPolicy; for a server, a new cluster needs another `network.service_cidr`"
        yield (*at, "network"), f"{target} belongs to the cluster's Services", fix


@rule(
    "EKS091",
    "host that cannot be served",
    "A host is missing, is used twice, or can get no certificate: the stack requests one only in `network.dns_zone`, "
    "and a load balancer uses only those of its own account and region.",
    fix="Put the host into `network.dns_zone`, or set `certificate`.",
)
def check_hosts(env: Environment) -> Iterator[Problem]:
    """Report the zone, the hosts and the certificates."""
    spec = env.spec
    if spec.network.dns_zone_id and not spec.network.dns_zone:
        yield ("network", "dns_zone_id"), "the zone has no name", "set `network.dns_zone`"
    if spec.shop and spec.shop.allow_from and not spec.shop.host:
        yield ("shop", "allow_from"), "the shop has no Ingress", "set `shop.host`"
    owners = {host: other.name for other in list_earlier(env) for host in list_published_hosts(other.spec)}
    names: dict[str, str] = {}
    for frontend in list_frontends(spec):
        yield from _check_certificate(env, frontend)
        host = frontend.settings.host
        if host and host in owners:
            yield (*frontend.at, "host"), f"`{owners[host]}` has the host {host}, too", "give each its own host"
        elif host:
            owners[host] = frontend.name
        if host or frontend.settings.allow_from:
            first = names.setdefault(name_resource(frontend.name), frontend.name)
            if first != frontend.name:
                yield (*frontend.at, "name"), f"`{first}` has the same logical ID in the stack", "rename one"


def _check_certificate(env: Environment, frontend: Frontend) -> Iterator[Problem]:
    at, host, certificate = frontend.at, frontend.settings.host, frontend.settings.certificate
    if not host:
        if certificate or frontend.settings.public:
            field = "certificate" if certificate else "public"
            yield (*at, field), f"`{field}` needs a host", "set `host`"
    elif certificate:
        if not certificate.startswith(format_arn(env, "acm", "")):
            message = f"the certificate is not in the account {env.spec.account} and the region {env.spec.region}"
            yield (*at, "certificate"), message, "request or import it there"
    elif host not in list_published_hosts(env.spec):
        fix = "set `network.dns_zone` to its zone, or `certificate` to one that you have"
        yield (*at, "host"), f"{host} is not in `network.dns_zone`", fix
    elif len(host) > _MAX_COMMON_NAME_LENGTH:
        message = f"ACM issues no certificate for a name of more than {_MAX_COMMON_NAME_LENGTH} characters"
        yield (*at, "host"), message, "shorten it, or set `certificate` to a wildcard certificate"


@rule(
    "EKS092",
    "network without a route",
    "A connection or `allow_from` names a network or a security group that the VPC does not reach, as far as the spec "
    "says. The rules are created, but no packet arrives. The route tables of an existing VPC are not known offline.",
    fix="Add the network to `network.routes`, or put the cluster into the server's VPC with `network.vpc_id`.",
    severity=Severity.WARNING,
)
def check_routes(env: Environment) -> Iterator[Problem]:
    """Report the clients and servers that are out of reach."""
    network, fix = env.spec.network, "add it to `network.routes`"
    for frontend in list_frontends(env.spec):
        for number, clients in enumerate(frontend.settings.allow_from):
            at, public = (*frontend.at, "allow_from", number), frontend.settings.public
            if public and not is_public(clients):
                yield at, f"a public load balancer sees no client from {clients}", "name the clients' public addresses"
            elif not public and not _may_have_route(env, clients):
                yield at, f"the internal load balancer has no route to {clients}", fix
    for path, owner in list_connection_owners(env.spec).items():
        for number, connection in enumerate(owner.connections):
            at, target = (*path, "connections", number), connection.network
            if target and not is_public(target) and not _may_have_route(env, target):
                yield (*at, "network"), f"the VPC has no route to {target}", fix
            elif connection.security_group and not network.vpc_id and "VpcId" not in env.outputs:
                message = "the deployment fails unless the group is in the stack's VPC, which has no outputs yet"
                yield (*at, "security_group"), message, "set `network.vpc_id`, or name the server's `network` instead"
            elif connection.security_group and target and not any(map(target.overlaps, network.cidrs)):
                message = f"{target} is outside the VPC, and no egress rule matches a group behind a transit gateway"
                yield (*at, "security_group"), message, "remove it, unless the VPCs are peered"


def _may_have_route(env: Environment, destination: IPv4Network) -> bool:
    network = env.spec.network
    return bool(network.vpc_id) or destination == ANYWHERE or network.has_route_to(destination)
