"""Follows the routes of the subnets to the edge of the VPC."""

from collections.abc import Iterator
from ipaddress import IPv4Network

from sightline_core.errors import SightlineError
from sightline_eks.infrastructure.ports import ANYWHERE
from sightline_eks.model.component import Json
from sightline_eks.model.fleet import Environment
from sightline_eks.model.spec import list_connection_owners
from sightline_eks.model.subnets import is_public
from sightline_eks.operations.live_checks import fail, unknown, warn
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.preflight.route_table import Route, select_routes
from sightline_eks.operations.preflight.vpc import list_cidrs
from sightline_eks.operations.readiness.model import Reason

_WORKING = {"available", "modifying"}
_TARGETS = (
    *("NatGatewayId", "TransitGatewayId", "VpcPeeringConnectionId", "GatewayId"),
    *("NetworkInterfaceId", "InstanceId", "CoreNetworkArn", "LocalGatewayId"),
)


def check_transit_gateways(account: Account) -> Iterator[Reason]:
    """Yield the gateways to which the stack cannot attach its VPC."""
    pending = account.list_pending(account.env, "EC2::TransitGatewayVpcAttachment")
    for name in (route.transit_gateway for route in account.env.spec.network.routes):
        gateways = account.aws.describe("transit_gateways", transit_gateway_id=[name])
        if not gateways or gateways[0]["State"] not in _WORKING:
            yield fail(f"{name} does not exist, or is not shared with this account")
            continue
        owner, accepts = gateways[0]["OwnerId"], gateways[0]["Options"].get("AutoAcceptSharedAttachments") == "enable"
        if pending and owner != account.env.spec.account and not accepts:
            yield fail(f"{name} of account {owner} does not accept attachments automatically")
        yield from _check_overlap(account, name)


def check_planned_routes(account: Account) -> Iterator[Reason]:
    """Yield the private networks to which a VPC that does not exist yet will have no route."""
    if account.find_vpc_id():
        return
    for cidr, name in _list_destinations(account.env):
        if not is_public(cidr) and not account.env.spec.network.has_route_to(cidr):
            yield warn(f"the stack creates no route to {name} at {cidr}, so it will be routed to the internet")


def check_routes(account: Account) -> Iterator[Reason]:
    """Yield what the subnets cannot reach. Routes that the stack has yet to create are taken for granted."""
    env = account.env
    pending = [IPv4Network(route["DestinationCidrBlock"]) for route in account.list_pending(env, "EC2::Route")]
    for subnet_id, cidr, label in _list_paths(account):
        if not any(map(cidr.subnet_of, pending)):
            yield from _trace(account, subnet_id, cidr, f"{subnet_id} cannot reach {label}")
    for route in env.spec.network.routes:
        if route.cidr not in pending:
            for subnet in (*account.list_subnets("nodes"), *account.list_subnets("load_balancers")):
                yield from _check_declared(account, subnet["SubnetId"], Route(route.cidr, route.transit_gateway))
    for subnet in account.list_subnets("public") if ANYWHERE not in pending else ():
        table, routes = _find_routes(account, subnet["SubnetId"], ANYWHERE)
        # A firewall's endpoint may stand before the internet gateway.
        if not any(route.active and route.target.startswith(("igw-", "vpce-")) for route in routes):
            yield fail(f"{subnet['SubnetId']} is not public: {table} has no default route to an internet gateway")


def check_stack_routes(account: Account) -> Iterator[Reason]:
    """Yield the routes that the stack has created, such as those of peerings, and that no longer work."""
    created = account.list_created(account.env)
    active = {
        (table["RouteTableId"], route.get("DestinationCidrBlock"))
        for table in account.list_in_vpc("route_tables")
        for route in table["Routes"]
        if route["State"] == "active"
    }
    for name, route in account.list_declared(account.env, "EC2::Route").items():
        table, cidr = created.get(route["RouteTableId"]["Ref"]), route["DestinationCidrBlock"]
        if name in created and (table, cidr) not in active:
            yield fail(f"the stack's route to {cidr} in {table} is missing or a blackhole")


def _check_overlap(account: Account, gateway: str) -> Iterator[Reason]:
    """Yield this account's VPCs on a gateway whose traffic the new VPC could draw away."""
    cidr = account.env.spec.network.cidr
    attachments = account.aws.describe("transit_gateway_vpc_attachments", transit_gateway_id=[gateway])
    attached = {entry["VpcId"] for entry in attachments if entry["State"] in _WORKING} - {account.find_vpc_id()}
    for vpc in account.aws.describe("vpcs"):
        if vpc["VpcId"] in attached and any(map(cidr.overlaps, list_cidrs(vpc))):
            yield fail(f"{cidr} overlaps {vpc['VpcId']}, which is attached to {gateway}")


def _list_paths(account: Account) -> Iterator[tuple[str, IPv4Network, str]]:
    """Yield each subnet with a network that it must reach, and the name of that."""
    spec = account.env.spec
    for subnet in account.list_subnets("nodes"):
        yield subnet["SubnetId"], ANYWHERE, "the internet"
        for cidr, name in _list_destinations(account.env):
            yield subnet["SubnetId"], cidr, f"{name} at {cidr}"
    clients = [cidr for site in (*spec.applications, spec.shop) if site and not site.public for cidr in site.allow_from]
    for subnet in account.list_subnets("load_balancers"):
        yield from ((subnet["SubnetId"], cidr, f"its clients at {cidr}") for cidr in clients)
    for subnet in account.list_subnets("control_plane"):
        yield from ((subnet["SubnetId"], cidr, f"the API's clients at {cidr}") for cidr in spec.cluster.allow_from)


def _list_destinations(env: Environment) -> Iterator[tuple[IPv4Network, str]]:
    if hub := env.fleet.external:
        yield from ((cidr, "Vault") for cidr in hub.vault.networks)
        yield from ((cidr, "Argo CD") for cidr in hub.argocd.networks)
    yield from ((cidr, "DNS") for cidr in env.spec.network.resolvers)
    yield from ((cidr, "the endpoints") for cidr in env.spec.network.endpoint_networks)
    for owner in list_connection_owners(env.spec).values():
        for connection in owner.connections:
            if connection.network:
                yield connection.network, f"`{connection.name}` of {owner.name}"


def _trace(account: Account, subnet_id: str, cidr: IPv4Network, lead: str, nat: Json | None = None) -> Iterator[Reason]:
    """Yield why traffic is lost. `nat` is the gateway that it has passed, and `lead` begins each message."""
    table, routes = _find_routes(account, subnet_id, cidr)
    if not routes:
        yield fail(f"{lead}: {table} has no route")
    for route in routes:
        if not route.active:
            yield fail(f"{lead}: the route to {route.cidr} in {table} is a blackhole")
        elif route.target.startswith("tgw-"):
            yield from _check_attachment(account, subnet_id, route.target)
        elif route.target.startswith("nat-") and nat:
            yield fail(f"{lead}: {nat['NatGatewayId']} is not in a public subnet")
        elif route.target.startswith("nat-"):
            yield from _pass_nat(account, route.target, cidr, lead)
        elif route.target.startswith("igw-") and not is_public(cidr):
            yield fail(f"{lead}: this private network is routed to the internet")
        elif route.target.startswith("igw-") and (not nat or nat.get("ConnectivityType") == "private"):
            yield fail(f"{lead}: {table} leads to {route.target} without a public NAT gateway")


def _pass_nat(account: Account, name: str, cidr: IPv4Network, lead: str) -> Iterator[Reason]:
    gateway = next((item for item in account.aws.describe("nat_gateways") if item["NatGatewayId"] == name), None)
    if gateway and gateway["State"] != "available":
        yield fail(f"{lead}: {name} is {gateway['State']}")
    elif gateway and gateway.get("SubnetId"):
        yield from _trace(account, gateway["SubnetId"], cidr, lead, gateway)
    else:
        yield unknown(f"the way behind {name}, which is regional or belongs to another account")


def _check_declared(account: Account, subnet_id: str, declared: Route) -> Iterator[Reason]:
    table, routes = _read_table(account, subnet_id)
    # Parts of a wide network may go elsewhere, as the VPC's own does.
    relevant = [route for route in routes if declared.cidr.subnet_of(route.cidr) or route.target == declared.target]
    selected = select_routes(relevant, declared.cidr)
    if {route.target for route in selected} != {declared.target}:
        yield fail(f"{table} does not route {declared.cidr} to {declared.target}")
    elif not all(route.active for route in selected):
        yield fail(f"the route to {declared.cidr} in {table} is a blackhole")
    else:
        yield from _check_attachment(account, subnet_id, declared.target)


def _check_attachment(account: Account, subnet_id: str, gateway: str) -> Iterator[Reason]:
    """A transit gateway drops the traffic of zones in which its attachment has no subnet."""
    if account.is_shared():
        yield unknown(f"the attachment to {gateway}, which belongs to the owner of the VPC")
        return
    zones = {name: subnet["AvailabilityZone"] for name, subnet in account.index_subnets().items()}
    attached = {
        zones.get(name)
        for attachment in account.list_in_vpc("transit_gateway_vpc_attachments")
        if attachment["TransitGatewayId"] == gateway and attachment["State"] in _WORKING
        for name in attachment["SubnetIds"]
    }
    if zones[subnet_id] not in attached:
        yield fail(f"{gateway} is not attached to the VPC in {zones[subnet_id]}")


def _find_routes(account: Account, subnet_id: str, cidr: IPv4Network) -> tuple[str, list[Route]]:
    table, routes = _read_table(account, subnet_id)
    if cidr == ANYWHERE:
        # The default route, which some split into halves.
        routes = [route for route in routes if route.cidr.prefixlen <= 1]
    return table, select_routes(routes, cidr)


def _read_table(account: Account, subnet_id: str) -> tuple[str, list[Route]]:
    """Return the ID and the IPv4 routes of a subnet's table, which without an association is the main one."""
    tables = {
        "main" if association.get("Main") else association.get("SubnetId"): table
        for table in account.list_in_vpc("route_tables")
        for association in table["Associations"]
        if association["AssociationState"]["State"] == "associated"
    }
    table = tables.get(subnet_id) or tables.get("main")
    if table is None:
        raise SightlineError(f"the route table of {subnet_id} is not visible to this account")
    routes = []
    for entry in sorted(table["Routes"], key=_rank):
        target, active = next((entry[key] for key in _TARGETS if entry.get(key)), ""), entry["State"] == "active"
        if cidr := entry.get("DestinationCidrBlock"):
            routes.append(Route(IPv4Network(cidr), target, active))
        elif (name := entry.get("DestinationPrefixListId")) and not target.startswith("vpce-"):
            routes += [Route(network, target, active) for network in account.expand_prefix_list(name)]
    return table["RouteTableId"], routes


def _rank(entry: Json) -> tuple[bool, bool]:
    """Order routes as AWS prefers them: static ones, those of prefix lists, propagated ones."""
    return entry.get("Origin") == "EnableVgwRoutePropagation", "DestinationPrefixListId" in entry
