"""The attachments of a new VPC to existing transit gateways, and the routes to them."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from aws_cdk import aws_ec2 as ec2

from sightline_core.lookup_indexes import group_by
from sightline_eks.infrastructure.names import name_resource
from sightline_eks.infrastructure.stack.base import Stack, wait_for

if TYPE_CHECKING:
    from sightline_eks.infrastructure.stack.network import Network
    from sightline_eks.model.network_spec import TransitRoute


def add_transit_gateways(stack: Stack, network: Network) -> None:
    """Add one attachment for each gateway of `network.routes`. The gateway's route tables are up to its owner."""
    for gateway, routes in group_by(stack.source.spec.network.routes, lambda route: route.transit_gateway).items():
        name = f"TransitAttachment{gateway.removeprefix('tgw-')}"
        attachment = ec2.CfnTransitGatewayVpcAttachment(
            stack,
            name,
            transit_gateway_id=gateway,
            vpc_id=network.vpc,
            # These subnets have only the local route, so what arrives cannot go on to NAT or to a peering.
            subnet_ids=network.subnets["endpoints"],
            tags=stack.tag_name(),
        )
        stack.add_output(f"{name}Id", attachment.ref, f"For the route tables of {gateway}")
        for route in routes:
            for resource in _add_routes(stack, network, route):
                # EC2 refuses a route to a gateway that is not attached yet.
                wait_for(resource, [attachment])


def _add_routes(stack: Stack, network: Network, route: TransitRoute) -> Iterator[ec2.CfnRoute]:
    # Named by the destination: with a position, a reordered list would create routes that still exist.
    destination = str(route.cidr).replace(".", "x").replace("/", "p")
    spec = stack.source.spec
    for purpose, tables in network.tables.items():
        if route not in spec.network.list_routes(purpose, spec.cluster.allow_from):
            continue
        for letter, table in tables.items():
            yield ec2.CfnRoute(
                stack,
                f"{name_resource(purpose)}{letter.upper()}TransitRoute{destination}",
                route_table_id=table,
                destination_cidr_block=str(route.cidr),
                transit_gateway_id=route.transit_gateway,
            )
