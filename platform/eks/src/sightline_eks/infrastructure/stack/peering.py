"""The peering of each spoke with the hub. The spoke's stack creates it, with a role that the hub's stack has for it.

https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/peer-with-vpc-in-another-account.html
"""

from collections import Counter
from typing import TYPE_CHECKING

import aws_cdk as cdk
from aws_cdk import aws_ec2 as ec2

from sightline_aws import iam
from sightline_eks.infrastructure.hub_links import list_routes
from sightline_eks.infrastructure.names import format_arn, name_acceptor, name_resource
from sightline_eks.infrastructure.parameters import HUB_VPC, name_peering_parameter

if TYPE_CHECKING:
    from sightline_eks.infrastructure.stack.base import Stack
    from sightline_eks.infrastructure.stack.network import Network
    from sightline_eks.model.fleet import Environment


def add_peerings(stack: Stack, network: Network) -> None:
    """Add this side of each peering, with its routes."""
    env = stack.source
    if env.fleet.external:
        return
    if not env.spec.is_hub:
        _add_routes(stack, network, env, _add_connection(stack, network))
        return
    for spoke in env.fleet.spokes:
        # Within one account, CloudFormation accepts a peering without a role.
        if spoke.spec.account != env.spec.account:
            _add_acceptor(stack, network, spoke)
        peering = cdk.CfnParameter(
            stack,
            name_peering_parameter(spoke),
            description=f"The output PeeringId of the stack {spoke.prefix}; empty until that is deployed.",
            default="",
            allowed_pattern="(pcx-[0-9a-f]+)?",
            constraint_description="must be the ID of a peering connection, which begins with pcx-",
        ).value_as_string
        known = cdk.Fn.condition_not(cdk.Fn.condition_equals(peering, ""))
        condition = cdk.CfnCondition(stack, name_resource(spoke.name, "is-peered"), expression=known)
        for route in _add_routes(stack, network, spoke, peering):
            route.cfn_options.condition = condition


def _add_connection(stack: Stack, network: Network) -> str:
    env, hub = stack.source, stack.source.fleet.hub
    # Not of the type AWS::EC2::VPC::Id, which CloudFormation would look for in this account.
    hub_vpc = cdk.CfnParameter(
        stack,
        HUB_VPC,
        description=f"The output VpcId of the stack {hub.prefix}.",
        allowed_pattern="vpc-[0-9a-f]+",
        constraint_description=f"must be the output VpcId of the stack {hub.prefix}, which is deployed first",
    )
    acceptor = format_arn(hub, "iam", f"role/{name_acceptor(env)}")
    connection = ec2.CfnVPCPeeringConnection(
        stack,
        "HubPeering",
        vpc_id=network.vpc,
        peer_vpc_id=hub_vpc.value_as_string,
        peer_owner_id=hub.spec.account,
        peer_region=hub.spec.region,
        peer_role_arn=None if hub.spec.account == env.spec.account else acceptor,
        tags=stack.tag_name("to", hub.name),
    )
    stack.add_output("PeeringId", connection.ref, f"The parameter {name_peering_parameter(env)} of the hub's stack")
    return connection.ref


def _add_acceptor(stack: Stack, network: Network, spoke: Environment) -> None:
    hub, accept = stack.source, ("ec2:AcceptVpcPeeringConnection",)
    # As principals, the roles would have to exist already, and would lose their access if they are created again.
    trust = {
        "Effect": "Allow",
        "Principal": {"AWS": format_arn(spoke, "iam", "root")},
        "Action": "sts:AssumeRole",
        "Condition": {"ArnEquals": {"aws:PrincipalArn": sorted(set(spoke.spec.access.key_administrators))}},
    }
    vpc = format_arn(hub, "ec2", f"vpc/{network.vpc}")
    between = {
        "ArnEquals": {"ec2:AccepterVpc": vpc},
        "ArnLike": {"ec2:RequesterVpc": f"arn:aws:ec2:*:{spoke.spec.account}:vpc/*"},
    }
    statements = [
        iam.allow("Vpc", accept, vpc),
        iam.allow("Connection", accept, format_arn(hub, "ec2", "vpc-peering-connection/*"), condition=between),
    ]
    name, description = name_resource(spoke.name, "acceptor"), f"Accepts the peering of {spoke.name}"
    stack.add_role(name, description, iam.document([trust]), statements=statements).role_name = name_acceptor(spoke)


def _add_routes(stack: Stack, network: Network, spoke: Environment, peering: str) -> list[ec2.CfnRoute]:
    other = spoke.name if stack.source.spec.is_hub else "hub"
    made, numbers = [], Counter[str]()
    for route in (route for route in list_routes(stack.source) if route.spoke is spoke):
        for letter, table in network.tables[route.source].items():
            name = name_resource(route.source) + letter.upper() + name_resource("to", other, route.target, "route")
            numbers[name] += 1
            made.append(
                ec2.CfnRoute(
                    stack,
                    f"{name}{numbers[name]}",
                    route_table_id=table,
                    destination_cidr_block=str(route.destination),
                    vpc_peering_connection_id=peering,
                )
            )
    return made
