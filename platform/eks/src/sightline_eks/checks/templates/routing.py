"""Rules for routes, the peering, endpoints and private DNS."""

from collections.abc import Iterator
from ipaddress import IPv4Network, collapse_addresses
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import EMPTY, Want, expect, flag, one_of, require
from sightline_eks.checks.readers.template import Template, refers_to
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model.subnets import HUB_PORTS, plan_addresses

if TYPE_CHECKING:
    from sightline_eks.checks.readers.environment_json import Summary
    from sightline_eks.checks.readers.rendered_env import Rendered

_ANYWHERE = "0.0.0.0/0"
_PEERING = "VpcPeeringConnectionId"
_LINKS = (("hub_services", "nodes"), ("nodes", "control_plane"))
"""The subnets of the hub, and those of a spoke, that reach each other."""
_PURPOSES = ("nodes", "public", "load_balancers", "endpoints", "control_plane", "hub_services")


def _list_routes(summary: Summary, purpose: str) -> set[tuple[str, str]]:
    """Return the destination and the kind of target of each route that the subnets of a purpose have."""
    routes = {"nodes": {(_ANYWHERE, "NatGatewayId")}, "public": {(_ANYWHERE, "GatewayId")}}.get(purpose, set())
    for near, far in (link if summary.is_hub else link[::-1] for link in _LINKS):
        for peer in summary.peers if near == purpose else ():
            subnets: tuple[IPv4Network, ...] = getattr(plan_addresses(summary.networks[peer]), far)
            routes |= {(str(network), _PEERING) for network in collapse_addresses(subnets)}
    transit = summary.vpc.list_routes(purpose, summary.allow_from)
    return routes | {(str(route.cidr), "TransitGatewayId") for route in transit}


def _describe(route: Node) -> tuple[str, str]:
    keys = [entry for entry in route.entries() if entry.value is not None and entry.key != "RouteTableId"]
    destination = " and ".join(key.text for key in keys if key.key.startswith("Destination"))
    return destination, " and ".join(key.key for key in keys if not key.key.startswith("Destination"))


@rule(
    "EKS132",
    "wrong route or peering",
    "Only public subnets have a route to the internet gateway, and only those of nodes one to NAT. A spoke is peered "
    "with the hub alone, and routes through the peering reach only Vault, the Argo CD principal and the API servers.",
    fix="Restore the route. Declare further ones in `network.routes`.",
)
def check_routes(template: Template, env: Rendered) -> Iterator[Finding]:
    """Compare the routes of each subnet with those of its purpose, which follows from its addresses."""
    summary = env.summary
    purposes = {str(subnet): purpose for purpose in _PURPOSES for subnet in getattr(summary.addresses, purpose)}
    used = set()
    for subnet in template.properties("EC2::Subnet"):
        links = template.pointing_at(subnet, "EC2::SubnetRouteTableAssociation", "SubnetId")
        table = template.follow(links[0]["RouteTableId"], "EC2::RouteTable") if len(links) == 1 else None
        purpose = purposes.get(subnet["CidrBlock"].text)
        if purpose is None or table is None:
            what = "has no route table of its own" if purpose else "is not in the plan of addresses"
            yield flag(subnet["CidrBlock"], what, "run `sightline eks render`")
            continue
        used.add(table.owner)
        routes, wanted = template.pointing_at(table, "EC2::Route", "RouteTableId"), _list_routes(summary, purpose)
        for route in routes:
            if (actual := _describe(route)) not in wanted:
                message = f"{route.owner} routes from the subnets for {purpose} to {actual[0]} by `{actual[1]}`"
                yield Finding(message, route.span, help="remove the route")
        for destination, target in sorted(wanted - set(map(_describe, routes))):
            yield Finding(f"{table.owner} has no route to {destination} by `{target}`", table.span, help="restore it")
    for route in template.properties("EC2::Route"):
        if refers_to(route["RouteTableId"]) not in used:
            yield flag(route["RouteTableId"], "is no table of the stack's subnets", "remove the route")
    yield from _check_gateways(template, summary, purposes)


def _check_gateways(template: Template, summary: Summary, purposes: dict[str, str]) -> Iterator[Finding]:
    for gateway in template.properties("EC2::NatGateway"):
        subnet = template.follow(gateway["SubnetId"], "EC2::Subnet")
        if subnet is None or purposes.get(subnet["CidrBlock"].text) != "public":
            yield flag(gateway["SubnetId"], "is not a public subnet", "restore it")
    for index, peering in enumerate(template.properties("EC2::VPCPeeringConnection")):
        if summary.is_hub or not summary.hub or index:
            yield Finding(f"{peering.owner} is a further peering", peering.span, help="a spoke has one, with the hub")
        yield from require(peering, {"PeerOwnerId": summary.accounts.get(summary.hub), "PeerVpcId.Ref": "HubVpcId"})


@rule(
    "EKS133",
    "traffic is sent elsewhere",
    "Endpoints lead to AWS's own services and have private DNS, the names of Vault and of the Argo CD principal lead "
    "to the hub's load balancers in a private zone, and the events for Karpenter go to its queue.",
    fix="Restore the setting. Add endpoints by `network.endpoints` in the spec.",
)
def check_targets(template: Template, env: Rendered) -> Iterator[Finding]:
    """Check endpoints, DNS records and event rules."""
    summary = env.summary
    services = {f"com.amazonaws.{summary.region}.{service}" for service in (*summary.endpoints, "s3")}
    for endpoint in template.properties("EC2::VPCEndpoint"):
        yield from expect(endpoint["ServiceName"], Want("a declared service", lambda node: node.text in services))
        # DynamoDB's interface endpoint has no private DNS.
        if endpoint["VpcEndpointType"].text == "Interface" and not endpoint["ServiceName"].text.endswith(".dynamodb"):
            yield from require(endpoint, {"PrivateDnsEnabled": True})
    hosts: dict[str | None, list[str]] = {}
    if summary.hub:
        hub = plan_addresses(summary.networks[summary.hub])
        hosts = {summary.hosts.get(port): [str(one[0]) for one in hub.addresses_of(port)] for port in HUB_PORTS}
    for record in template.properties("Route53::RecordSet"):
        yield from expect(record["Name"], one_of(*hosts))
        yield from require(record, {"ResourceRecords": hosts.get(record["Name"].text), "AliasTarget": EMPTY})
    for zone in template.properties("Route53::HostedZone"):
        vpcs = [template.follow(vpc["VPCId"], "EC2::VPC") for vpc in zone["VPCs"]]
        if zone["Name"].text != summary.dns_zone and not (vpcs and all(vpcs)):
            yield flag(zone["VPCs"], "is not just the stack's VPC", "restore it")
    queue = Want("the stack's queue", lambda node: template.follow(node, "SQS::Queue") is not None)
    for event in template.properties("Events::Rule"):
        yield from expect(event["State"], one_of(None, "ENABLED"))
        for target in list(event["Targets"]) or [event.child("Targets", 0)]:
            yield from expect(target["Arn"], queue)
