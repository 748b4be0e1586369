"""Finds mistakes in the description of an existing VPC, in routes and in the range of Services, without asking AWS."""

import re
from collections.abc import Collection, Iterator, Sequence
from ipaddress import IPv4Network
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.rules import Finding, rule
from sightline_eks.model.frontends import list_frontends
from sightline_eks.model.subnets import PRIVATE_NETWORKS, SERVICE_CIDR
from sightline_eks.model.validation import Problem, apply_rules

if TYPE_CHECKING:
    from sightline_core.spec import Spec
    from sightline_core.yaml_document import Path
    from sightline_eks.model.network_spec import Network, Subnet
    from sightline_eks.model.spec import EnvironmentSpec

# Limits of AWS
_VPC_PREFIXES = range(16, 29)
_SERVICE_PREFIXES = range(12, 25)
_MIN_ZONES = 2
_MAX_LOAD_BALANCER_PREFIX = 27
_MAX_DELEGATION_PREFIX = 26  # The first and the last /28 of a subnet have reserved addresses.
_MAX_TRANSIT_GATEWAYS = 5

_MIN_ADDRESSES_IN_ZONE = 256
_SUBNETS = ("network", "subnets")
_FIELDS_OF_NEW_VPC = {
    "zones": "the zones are those of `subnets.nodes`",
    "nat_gateways": "the nodes use the default route of their subnets",
    "flow_log_days": "flow logs are up to the owner of the VPC",
    "endpoints": "an endpoint changes DNS for the whole VPC, so its owner must create it",
}
_FIELDS_OF_EXISTING_VPC = ("secondary_cidrs", "endpoint_networks", "resolvers")


def validate_networks(specs: Sequence[Spec[EnvironmentSpec]]) -> None:
    """Add the mistakes in each section `network`, and those between them, to the findings of the specs."""
    for spec in specs:
        spec.findings.extend(_check_spec(spec, [other.value for other in specs if other is not spec]))


def _check_spec(spec: Spec[EnvironmentSpec], others: Sequence[EnvironmentSpec]) -> Iterator[Diagnostic]:
    document = spec.document
    yield from apply_rules((check_existing_vpc, check_ranges, check_risks), document, spec.value, others)
    for path, message, fix in check_unused_fields.check(spec.value.network, document.value["network"]):
        yield check_unused_fields.report(Finding(message, document.key_span(path), help=fix))


@rule(
    "EKS080",
    "existing VPC that cannot be used",
    "The description of an existing VPC is incomplete or contradicts itself, or EKS or a load balancer would refuse "
    "its subnets. It also needs a hub elsewhere: a hub in these specs would add a peering, routes and a private zone.",
    fix="Follow the help of the finding. `aws ec2 describe-subnets` prints the ID, zone and network of each subnet.",
)
def check_existing_vpc(spec: EnvironmentSpec, others: Sequence[EnvironmentSpec]) -> Iterator[Problem]:
    """Report what is missing, and what cannot be true of any VPC."""
    network = spec.network
    if not network.vpc_id:
        if _list_subnets(network):
            yield _SUBNETS, "existing subnets need the ID of their VPC", "set `network.vpc_id`"
        return
    if hub := next((env for env in (spec, *others) if env.is_hub), None):
        message = f"the hub `{hub.name}` needs a peering, routes and a private zone, which would change this VPC"
        fix = "use a hub elsewhere (sightline eks init --external-hub), or a new VPC with `network.routes` to this one"
        yield ("network", "vpc_id"), message, fix
    for index, cidr in enumerate(network.cidrs):
        if cidr.prefixlen not in _VPC_PREFIXES:
            at: Path = ("network", "secondary_cidrs", index - 1) if index else ("network", "cidr")
            yield at, f"no VPC has a network of the size of {cidr}", "write the VPC's own block, from /16 to /28"
    if not network.subnets.nodes:
        fix = "add `subnets: {nodes: [{id, zone, cidr}, …]}` with private subnets in two or more zones; list them: "
        fix += f"aws ec2 describe-subnets --filters Name=vpc-id,Values={network.vpc_id}"
        yield ("network", "vpc_id"), "an existing VPC needs `network.subnets.nodes`", fix
        return
    neighbours = [other for other in others if other.network.vpc_id == network.vpc_id]
    for other in neighbours:
        if (other.region, other.network.cidr) != (spec.region, network.cidr):
            message = f"in `{other.name}`, this VPC is {other.network.cidr} in {other.region}"
            yield ("network", "vpc_id"), message, "correct one of the two specs"
    yield from _check_subnets(spec, neighbours)
    yield from _check_zones(spec)
    yield from _check_sizes(network)
    yield from _check_public(spec)


def _list_subnets(network: Network) -> list[tuple[Path, Subnet]]:
    """Return the subnets as they are written, without the defaults, each with its place."""
    return [
        ((*_SUBNETS, purpose, index), subnet)
        for purpose in network.subnets.by_purpose
        for index, subnet in enumerate(getattr(network.subnets, purpose))
    ]


def _check_subnets(spec: EnvironmentSpec, neighbours: Sequence[EnvironmentSpec]) -> Iterator[Problem]:
    # Accounts that share a VPC can have different names for a zone.
    in_account = [other for other in neighbours if other.account == spec.account]
    known = [subnet for other in in_account for _, subnet in _list_subnets(other.network)]
    for at, subnet in _list_subnets(spec.network):
        if not re.fullmatch(f"{spec.region}[a-z]", subnet.zone):
            yield (*at, "zone"), f"`{subnet.zone}` is no zone of {spec.region}", f"write a name: {spec.region}a"
        if not any(map(subnet.cidr.subnet_of, spec.network.cidrs)):
            fix = "correct it, or add the VPC's further networks to `network.secondary_cidrs`"
            yield (*at, "cidr"), f"{subnet.cidr} is not in the VPC", fix
        elif subnet.cidr.prefixlen not in _VPC_PREFIXES:
            yield (*at, "cidr"), f"no subnet has the size of {subnet.cidr}", "write its block, from /16 to /28"
        for other in known:
            if other != subnet and (other.id == subnet.id or other.cidr.overlaps(subnet.cidr)):
                message = f"this contradicts another entry, by which {other.id} is {other.cidr} in {other.zone}"
                yield at, message, "correct one of the two"
                break
        known.append(subnet)


def _check_zones(spec: EnvironmentSpec) -> Iterator[Problem]:
    for purpose in spec.network.subnets.by_purpose:
        subnets: tuple[Subnet, ...] = getattr(spec.network.subnets, purpose)
        if not subnets:
            continue
        at, zones = (*_SUBNETS, purpose), {subnet.zone for subnet in subnets}
        if len(set(subnets)) < len(subnets):
            yield at, "a subnet is listed twice", "remove one entry"
        elif len(zones) < _MIN_ZONES:
            yield at, f"all subnets for `{purpose}` are in one zone", "add a subnet of another zone"
        elif purpose in {"public", "load_balancers"}:
            if len(zones) < len(subnets):
                yield at, "a load balancer takes only one subnet in each zone", "remove the others"
            if missing := sorted(set(spec.zones) - zones):
                message = f"these load balancers would send no requests to pods in {', '.join(missing)}"
                yield at, message, "add a subnet in each zone of `nodes`"


def _check_sizes(network: Network) -> Iterator[Problem]:
    used = network.subnets.by_purpose
    for at, subnet in _list_subnets(network):
        prefix = subnet.cidr.prefixlen
        if subnet in used["nodes"] and network.prefix_delegation and prefix > _MAX_DELEGATION_PREFIX:
            fix = "use a larger subnet, or set `network.prefix_delegation: false`"
            yield (*at, "cidr"), f"{subnet.cidr} has no free /28 for the pods of a node", fix
        elif subnet in (*used["public"], *used["load_balancers"]) and prefix > _MAX_LOAD_BALANCER_PREFIX:
            yield (*at, "cidr"), f"{subnet.cidr} is too small for a load balancer", "use a subnet of /27 or larger"


def _check_public(spec: EnvironmentSpec) -> Iterator[Problem]:
    subnets = spec.network.subnets
    for index, subnet in enumerate(subnets.nodes):
        if subnet in subnets.public:
            fix = "use a private subnet: nodes have no public address, so an internet gateway is of no use to them"
            yield (*_SUBNETS, "nodes", index), f"{subnet.id} is also listed as public", fix
    if subnets.public:
        return
    message, fix = "a public load balancer needs public subnets", "set `network.subnets.public`, or remove `public`"
    for frontend in list_frontends(spec):
        if frontend.settings.public:
            yield (*frontend.at, "public"), message, fix


@rule(
    "EKS081",
    "route or range of Services that cannot work",
    "EKS refuses the range of Services, or it hides a network that the pods need; or a route collides with the VPC, "
    "another route or another environment.",
    fix="Follow the help of the finding. Choose `network.service_cidr` before the first deployment: it cannot change.",
)
def check_ranges(spec: EnvironmentSpec, others: Sequence[EnvironmentSpec]) -> Iterator[Problem]:
    """Report the range of Services and the routes."""
    network, services = spec.network, spec.network.service_cidr
    at = ("network", "service_cidr")
    if services.prefixlen not in _SERVICE_PREFIXES or not any(map(services.subnet_of, PRIVATE_NETWORKS)):
        yield at, f"EKS refuses {services} for Services", f"use /12 to /24 of {', '.join(map(str, PRIVATE_NETWORKS))}"
    peers = [other.network for other in others if spec.is_hub or other.is_hub]
    # A new VPC that overlaps its own Services has a finding at its `cidr`.
    vpcs = [peer.cidr for peer in peers if peer.service_cidr != services]
    vpcs += network.cidrs if network.vpc_id else ()
    remote = (*network.resolvers, *network.endpoint_networks, *(route.cidr for route in network.routes))
    hidden = [*filter(services.overlaps, vpcs), *filter(services.supernet_of, remote)]
    if hidden:
        fix = "set `network.service_cidr` to a private range that your company does not use"
        if services == SERVICE_CIDR:
            at = ("network", "cidr")  # The default is rarely written.
        yield at, f"the range of Services, {services}, overlaps {hidden[0]}", fix
    yield from _check_routes(network, [peer.cidr for peer in peers])
    if not network.vpc_id:
        yield from _check_attachments(network, others)


def _check_routes(network: Network, peered: Sequence[IPv4Network]) -> Iterator[Problem]:
    for index, route in enumerate(network.routes):
        at = ("network", "routes", index, "cidr")
        if any(map(route.cidr.subnet_of, (*network.cidrs, *peered))):
            yield at, f"{route.cidr} is in this VPC, or in one that it is peered with", "remove the route"
        elif any(earlier.cidr == route.cidr for earlier in network.routes[:index]):
            yield at, f"duplicate route to {route.cidr}", "remove one"
        elif route.cidr.prefixlen == 0 and not network.vpc_id:
            yield at, "the default route of a new VPC leads to its NAT gateways", "name your networks: 10.0.0.0/8"


def _check_attachments(network: Network, others: Sequence[EnvironmentSpec]) -> Iterator[Problem]:
    gateways = {route.transit_gateway for route in network.routes}
    if len(gateways) > _MAX_TRANSIT_GATEWAYS:
        yield ("network", "routes"), f"a VPC has at most {_MAX_TRANSIT_GATEWAYS} transit gateways", "remove some"
    for other in others:
        shares_gateway = any(route.transit_gateway in gateways for route in other.network.routes)
        if shares_gateway and any(map(network.cidr.overlaps, other.network.cidrs)):
            message = f"{network.cidr} overlaps the VPC of `{other.name}`, which has the same transit gateway"
            yield ("network", "cidr"), message, "choose another network"


@rule(
    "EKS082",
    "network field without effect",
    "Some fields of `network` shape a VPC that the stack creates, and others describe an existing one.",
    fix="Remove the field.",
    severity=Severity.WARNING,
)
def check_unused_fields(network: Network, written: Collection[str]) -> Iterator[Problem]:
    """Report the written fields of the other kind of VPC, even if they have their default."""
    for name in written:
        if network.vpc_id and name in _FIELDS_OF_NEW_VPC:
            fix = f"remove it: {_FIELDS_OF_NEW_VPC[name]}"
            yield ("network", name), f"`{name}` has no effect in an existing VPC", fix
        elif not network.vpc_id and name in _FIELDS_OF_EXISTING_VPC:
            yield ("network", name), f"`{name}` has no effect in a new VPC", "remove it, or set `network.vpc_id`"


@rule(
    "EKS083",
    "addresses may run out or collide",
    "Each pod takes an address of its node's subnet, so a cluster can fill a subnet that other machines need. And a "
    "Service hides the machine that has the same address.",
    fix="Give the nodes large subnets of their own, and the Services a range that is not routed.",
    severity=Severity.WARNING,
)
def check_risks(spec: EnvironmentSpec, others: Sequence[EnvironmentSpec]) -> Iterator[Problem]:
    """Report small or shared subnets of nodes, and routes that include the range of Services."""
    network, at = spec.network, (*_SUBNETS, "nodes")
    for index, route in enumerate(network.routes):
        if 0 < route.cidr.prefixlen < network.service_cidr.prefixlen and route.cidr.overlaps(network.service_cidr):
            message = f"the Services hide {network.service_cidr}, which is a part of {route.cidr}"
            fix = "if your company uses that part, set `network.service_cidr` before the first deployment"
            yield ("network", "routes", index, "cidr"), message, fix
    if network.vpc_id and network.subnets.nodes and network.addresses_per_zone < _MIN_ADDRESSES_IN_ZONE:
        message = f"nodes and pods have only {network.addresses_per_zone} addresses in a zone"
        yield at, message, "use /24 or more in each zone, if need be from a secondary network such as 100.64.0.0/16"
    for other in others:
        if spec.production and set(network.subnets.nodes) & set(other.network.subnets.nodes):
            message = f"`{other.name}` has nodes in the same subnets, and can use up their addresses"
            yield at, message, "give production its own subnets; until then, tell the two apart by security group"
