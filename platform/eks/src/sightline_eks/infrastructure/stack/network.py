"""The VPC with its subnets, gateways, endpoints and flow logs. Nothing uses its default security group."""

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, get_args

from aws_cdk import CfnResource, Fn
from aws_cdk import aws_ec2 as ec2

from sightline_aws import iam
from sightline_eks.infrastructure.names import DISCOVERY, format_arn, name_resource
from sightline_eks.infrastructure.needs import list_endpoints
from sightline_eks.infrastructure.ports import ANYWHERE
from sightline_eks.infrastructure.stack.base import Stack, make_tags, name_role, wait_for
from sightline_eks.infrastructure.stack.keys import add_log_group, allow_logging
from sightline_eks.model.subnets import Purpose

if TYPE_CHECKING:
    from aws_cdk.aws_kms import CfnKey


# `pkt-srcaddr` and `pkt-dstaddr` are the pods' addresses; the others can be those of their nodes or of a NAT gateway.
_FLOW_FIELDS = (
    *("version", "account-id", "interface-id", "srcaddr", "dstaddr", "srcport", "dstport", "protocol", "packets"),
    *("bytes", "start", "end", "action", "log-status", "pkt-srcaddr", "pkt-dstaddr", "flow-direction", "az-id"),
)


@dataclass(frozen=True, slots=True)
class Network:
    """A VPC.

    Args:
        vpc: its ID.
        subnets: their IDs, in the order of the zones.
        tables: the IDs of the route tables by the letter of their zone; by an empty string if the zones share one.
        paths: the routes and associations without which nodes reach nothing outside.
    """

    vpc: str
    subnets: dict[Purpose, list[str]] = field(default_factory=dict)
    tables: dict[Purpose, dict[str, str]] = field(default_factory=dict)
    paths: list[CfnResource] = field(default_factory=list)


def refer_to_network(stack: Stack, vpc_id: str) -> Network:
    """Return an existing VPC, and add nothing to it."""
    subnets = stack.source.spec.network.subnets
    stack.add_output("VpcId", vpc_id, "The VPC")
    return Network(vpc_id, {purpose: subnets.list_ids(purpose) for purpose in subnets.by_purpose})


def add_network(stack: Stack) -> Network:
    """Add the VPC. Only the subnets `public` and `nodes` have a default route."""
    spec = stack.source.spec
    vpc = ec2.CfnVPC(
        stack,
        "Vpc",
        cidr_block=str(spec.network.cidr),
        enable_dns_hostnames=True,
        enable_dns_support=True,
        tags=stack.tag_name(),
    )
    network = Network(vpc.ref)
    for purpose in get_args(Purpose):
        if purpose != "hub_services" or spec.is_hub:
            _add_subnets(stack, network, purpose)
    _add_gateways(stack, network)
    stack.add_output("VpcId", network.vpc, "The VPC")
    return network


def add_endpoints(stack: Stack, network: Network, group: str) -> list[CfnResource]:
    """Add the gateway to S3, and the interface endpoints."""
    prefix = f"com.amazonaws.{stack.source.spec.region}"
    gateway = ec2.CfnVPCEndpoint(
        stack,
        "S3Gateway",
        vpc_id=network.vpc,
        vpc_endpoint_type="Gateway",
        service_name=f"{prefix}.s3",
        route_table_ids=list(network.tables["nodes"].values()),
        tags=stack.tag_name("s3-gateway"),
    )
    # By default, S3's names resolve to public addresses inside the VPC, which network policies cannot tell apart.
    s3 = ec2.CfnVPCEndpoint.DnsOptionsSpecificationProperty(
        private_dns_only_for_inbound_resolver_endpoint="AllResolvers"
    )
    interfaces = [
        ec2.CfnVPCEndpoint(
            stack,
            name_resource(service, "endpoint"),
            vpc_id=network.vpc,
            vpc_endpoint_type="Interface",
            service_name=f"{prefix}.{service}",
            subnet_ids=network.subnets["endpoints"],
            security_group_ids=[group],
            private_dns_enabled=service != "dynamodb",  # It has none.
            dns_options=s3 if service == "s3" else None,
            tags=stack.tag_name(service),
        )
        for service in list_endpoints(stack.source)
    ]
    return [gateway, *interfaces]


def add_flow_logs(stack: Stack, network: Network, key: CfnKey) -> None:
    """Log all accepted and rejected traffic."""
    env = stack.source
    group = add_log_group(
        stack, "FlowLogGroup", f"/aws/vpc/{env.prefix}/flow-logs", env.spec.network.flow_log_days, key
    )
    ours = {
        "StringEquals": {"aws:SourceAccount": env.spec.account},
        "ArnLike": {"aws:SourceArn": format_arn(env, "ec2", "vpc-flow-log/*")},
    }
    write = ("logs:CreateLogGroup", "logs:CreateLogStream", "logs:DescribeLogStreams", "logs:PutLogEvents")
    role = stack.add_role(
        name_role("flow-logs"),
        "Writes the flow logs",
        iam.trust_service("vpc-flow-logs", ours),
        statements=[
            iam.allow("Write", write, group.attr_arn),
            iam.allow("Find", ("logs:DescribeLogGroups",), "*"),
            allow_logging(stack, key),
        ],
    )
    ec2.CfnFlowLog(
        stack,
        "FlowLog",
        resource_id=network.vpc,
        resource_type="VPC",
        traffic_type="ALL",
        log_destination_type="cloud-watch-logs",
        log_group_name=group.ref,
        deliver_logs_permission_arn=role.attr_arn,
        log_format=" ".join(f"${{{name}}}" for name in _FLOW_FIELDS),
        tags=stack.tag_name(),
    )


def _add_subnets(stack: Stack, network: Network, purpose: Purpose) -> None:
    env = stack.source
    roles = {
        "nodes": {DISCOVERY: env.name},
        "public": {"kubernetes.io/role/elb": "1"},
        "load_balancers": {"kubernetes.io/role/internal-elb": "1"},
    }
    subnets, tables = network.subnets.setdefault(purpose, []), network.tables.setdefault(purpose, {})
    for zone, cidr in zip(env.spec.zones, getattr(env.addresses, purpose), strict=True):
        name = name_resource(purpose, "subnet", zone[-1])
        subnet = ec2.CfnSubnet(
            stack,
            name,
            vpc_id=network.vpc,
            # Not by Fn::GetAZs, whose list can change, which would replace the subnets.
            availability_zone=Fn.sub(f"${{AWS::Region}}{zone[-1]}"),
            cidr_block=str(cidr),
            map_public_ip_on_launch=False,
            tags=make_tags({"Name": env.subnet_name(purpose, zone), **roles.get(purpose, {})}),
        )
        subnets.append(subnet.ref)
        # Nodes have a table in each zone even with one NAT gateway, so that adding the others only changes routes.
        letter = zone[-1] if purpose == "nodes" else ""
        if letter not in tables:
            table = name_resource(purpose, "route-table") + letter.upper()
            tags = [purpose, zone] if letter else [purpose]
            tables[letter] = ec2.CfnRouteTable(stack, table, vpc_id=network.vpc, tags=stack.tag_name(*tags)).ref
        association = ec2.CfnSubnetRouteTableAssociation(
            stack, f"{name}Routing", subnet_id=subnet.ref, route_table_id=tables[letter]
        )
        if purpose in {"nodes", "public"}:
            network.paths.append(association)


def _add_gateways(stack: Stack, network: Network) -> None:
    spec, anywhere = stack.source.spec, str(ANYWHERE)
    internet = ec2.CfnInternetGateway(stack, "InternetGateway", tags=stack.tag_name())
    attached = ec2.CfnVPCGatewayAttachment(
        stack, "InternetGatewayAttachment", vpc_id=network.vpc, internet_gateway_id=internet.ref
    )
    public = ec2.CfnRoute(
        stack,
        "PublicDefaultRoute",
        route_table_id=network.tables["public"][""],
        destination_cidr_block=anywhere,
        gateway_id=internet.ref,
    )
    wait_for(public, [attached])
    network.paths.append(public)
    gateways = []
    for index, zone in enumerate(spec.zones):
        letter = zone[-1].upper()
        if index < spec.network.nat_gateways:
            tags = stack.tag_name("nat", zone)
            address = ec2.CfnEIP(stack, f"NatAddress{letter}", domain="vpc", tags=tags)
            wait_for(address, [attached])
            gateway = ec2.CfnNatGateway(
                stack,
                f"NatGateway{letter}",
                subnet_id=network.subnets["public"][index],
                allocation_id=address.attr_allocation_id,
                tags=tags,
            )
            gateways.append(gateway.ref)
        route = ec2.CfnRoute(
            stack,
            f"NodesDefaultRoute{letter}",
            route_table_id=network.tables["nodes"][zone[-1]],
            destination_cidr_block=anywhere,
            nat_gateway_id=gateways[-1],
        )
        network.paths.append(route)
