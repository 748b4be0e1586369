"""Checks that the company's security groups admit the nodes."""

from collections.abc import Iterator
from ipaddress import IPv4Network

from sightline_eks.infrastructure.names import name_resource
from sightline_eks.infrastructure.needs import list_needs
from sightline_eks.model.addon_spec import Connection
from sightline_eks.model.component import Json
from sightline_eks.model.flow_peers import HTTPS
from sightline_eks.model.subnets import covers
from sightline_eks.operations.live_checks import fail, unknown, warn
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.readiness.model import Reason

_NODES = name_resource("nodes", "security-group")
_CALLED_SERVICES = (
    *("acm", "ec2", "ecr.api", "ecr.dkr", "eks", "eks-auth", "elasticloadbalancing"),
    *("s3", "sqs", "ssm", "ssmmessages", "sts"),
)
"""What the nodes, the add-ons and the access host call."""


def check_connection(account: Account, connection: Connection) -> Iterator[Reason]:
    """Yield why the nodes cannot reach the security group of a connection."""
    name = connection.security_group or ""
    label, groups = f"{name} of `{connection.name}`", account.aws.describe("security_groups", group_id=[name])
    if not groups:
        yield fail(f"{label} does not exist in this account and region")
        return
    if groups[0]["VpcId"] != account.find_vpc_id():
        yield fail(f"{label} is in {groups[0]['VpcId']}, not in the cluster's VPC")
        return
    if not _will_admit(account, connection) and not _admits(account, groups, connection.protocol, connection.port):
        problem = f"{label} does not admit the nodes on {connection.protocol} {connection.port}"
        if nodes := account.list_created(account.env).get(_NODES):
            yield fail(f"{problem}; their group is {nodes}")
        else:
            yield warn(f"{problem}; its owner must add their group once the stack has created it")
    allowed = connection.list_networks(account.env.spec.network)
    for interface in account.aws.describe("network_interfaces", group_id=[name]):
        if (address := interface.get("PrivateIpAddress")) and not covers(allowed, IPv4Network(address)):
            yield warn(f"{label} has a member at {address}, outside the connection's network")


def check_endpoints(account: Account) -> Iterator[Reason]:
    """Yield the existing endpoints that take over the name of a service, and that the nodes cannot reach."""
    env = account.env
    if account.is_shared():
        yield unknown("the interface endpoints, which belong to the owner of the VPC")
    declared = [endpoint.service for needs in list_needs(env) for endpoint in needs.endpoints]
    services = {f"com.amazonaws.{env.spec.region}.{name}" for name in (*declared, *_CALLED_SERVICES)}
    for endpoint in account.list_in_vpc("vpc_endpoints"):
        is_used = endpoint["ServiceName"] in services and endpoint["State"].lower() == "available"
        inbound_only = endpoint.get("DnsOptions", {}).get("PrivateDnsOnlyForInboundResolverEndpoint")
        if is_used and endpoint.get("PrivateDnsEnabled") and not inbound_only:
            yield from _check_endpoint(account, endpoint)


def _check_endpoint(account: Account, endpoint: Json) -> Iterator[Reason]:
    label = f"{endpoint['VpcEndpointId']} for {endpoint['ServiceName']}"
    names = {group["GroupId"] for group in endpoint["Groups"]}
    groups = [group for group in account.list_in_vpc("security_groups") if group["GroupId"] in names]
    if not _admits(account, groups, "TCP", HTTPS):
        yield fail(f"{label} does not admit the nodes' subnets on TCP {HTTPS}")
    for name in endpoint["NetworkInterfaceIds"]:
        for interface in account.aws.describe("network_interfaces", network_interface_id=[name]):
            if not covers(account.env.addresses.endpoints, IPv4Network(interface["PrivateIpAddress"])):
                yield fail(f"{label} is at {interface['PrivateIpAddress']}, outside `network.endpoint_networks`")


def _will_admit(account: Account, connection: Connection) -> bool:
    wanted = (connection.security_group, connection.protocol.lower(), connection.port)
    rules = account.list_pending(account.env, "EC2::SecurityGroupIngress")
    return any((rule["GroupId"], rule["IpProtocol"], rule.get("FromPort")) == wanted for rule in rules)


def _admits(account: Account, groups: list[Json], protocol: str, port: int) -> bool:
    """Return whether groups admit the nodes' group, or all of their subnets."""
    rules = [rule for group in groups for rule in group["IpPermissions"] if _matches(rule, protocol, port)]
    sources = {pair["GroupId"] for rule in rules for pair in rule.get("UserIdGroupPairs", ())}
    if account.list_created(account.env).get(_NODES) in sources:
        return True
    networks = [IPv4Network(entry["CidrIp"], strict=False) for rule in rules for entry in rule.get("IpRanges", ())]
    for rule in rules:
        for entry in rule.get("PrefixListIds", ()):
            networks += account.expand_prefix_list(entry["PrefixListId"])
    return all(covers(networks, subnet) for subnet in account.env.addresses.nodes)


def _matches(rule: Json, protocol: str, port: int) -> bool:
    if rule["IpProtocol"] == "-1":
        return True
    return bool(rule["IpProtocol"] == protocol.lower() and rule["FromPort"] <= port <= rule["ToPort"])
