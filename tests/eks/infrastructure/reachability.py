"""Computes from templates alone who can connect to whom, as EC2 would: two security groups, and a route each way."""

from dataclasses import dataclass
from functools import cache
from ipaddress import IPv4Address, IPv4Network

from tests.eks.infrastructure.stacks import find_resources, read_tags

ANY_PORT = range(65536)


@dataclass(frozen=True, eq=False)
class Host:
    """A network interface. `role` is the name of its group, or `stranger in SUBNET` without one."""

    env: str
    role: str
    address: IPv4Address
    group: str = ""
    table: str = ""


INTERNET = Host("", "internet", IPv4Address("198.51.100.7"))


def refer(value):
    return value["Ref"] if "Ref" in value else value["Fn::GetAtt"][0]


def list_hosts(name, template):
    """Return a host at both ends of each subnet, with the group that the stack gives its users there, and without."""
    subnets = find_resources(template, "EC2::Subnet")
    routing = find_resources(template, "EC2::SubnetRouteTableAssociation").values()
    tables = {refer(each["SubnetId"]): refer(each["RouteTableId"]) for each in routing}
    hosts = []
    for subnet, properties in subnets.items():
        network, purpose = IPv4Network(properties["CidrBlock"]), subnet.partition("Subnet")[0]
        hosts += [Host(name, f"stranger in {purpose}", network[at], "", tables[subnet]) for at in (10, -2)]
    for role, group, where, offset in _list_users(template):
        for subnet in where:
            address = IPv4Network(subnets[subnet]["CidrBlock"])[offset]
            hosts.append(Host(name, role, address, group, tables[subnet]))
    return hosts


def _list_users(template):
    def one(kind):
        return next(iter(find_resources(template, kind).values()))

    def in_subnets(test):
        return [name for name, resource in find_resources(template, "EC2::Subnet").items() if test(read_tags(resource))]

    plane, host = one("EKS::Cluster")["ResourcesVpcConfig"], one("EC2::Instance")
    endpoint = template["Resources"]["Ec2Endpoint"]["Properties"]
    for role, user, subnets in (
        ("control-plane", plane, plane["SubnetIds"]),
        ("nodes", one("EC2::LaunchTemplate")["LaunchTemplateData"], one("EKS::Nodegroup")["Subnets"]),
        ("endpoints", endpoint, endpoint["SubnetIds"]),
        ("access-host", host, [host["SubnetId"]]),
    ):
        (group,) = user["SecurityGroupIds"]
        yield role, refer(group), list(map(refer, subnets)), 7 if role == "access-host" else 6
    # The controller finds the groups and subnets of load balancers by their tags.
    prefix = read_tags(one("EC2::VPC"))["Name"]
    groups = {read_tags(each)["Name"]: name for name, each in find_resources(template, "EC2::SecurityGroup").items()}
    services = in_subnets(lambda tags: tags["Name"].startswith(f"{prefix}-hub-services-"))
    for role, subnets, offset in (
        ("ingress", in_subnets(lambda tags: "kubernetes.io/role/internal-elb" in tags), 6),
        ("ingress-public", in_subnets(lambda tags: "kubernetes.io/role/elb" in tags), 6),
        ("vault", services, 4),
        ("argocd-agent", services, 5),
    ):
        if f"{prefix}-{role}" in groups:
            yield role, groups[f"{prefix}-{role}"], subnets, offset


def list_rules(template):
    """Return (group, direction, rule) for the rules inside and outside of the groups."""
    rules = []
    for direction in ("Ingress", "Egress"):
        for name, group in find_resources(template, "EC2::SecurityGroup").items():
            default = [{"IpProtocol": "-1", "CidrIp": "0.0.0.0/0"}] if direction == "Egress" else []
            rules += [(name, direction, each) for each in group.get(f"SecurityGroup{direction}") or default]
        separate = find_resources(template, f"EC2::SecurityGroup{direction}").values()
        rules += [(refer(each["GroupId"]), direction, each) for each in separate]
    return rules


@cache
def _find_hosts(cidr, hosts):
    network = IPv4Network(cidr)
    return [host for host in hosts if host.address in network]


def list_allowed(name, rules, hosts, ports):
    """Return what the groups of one environment let pass: (direction, source, target, protocol, port)."""
    allowed = set()
    for group, direction, rule in rules:
        other = rule.get("SourceSecurityGroupId") or rule.get("DestinationSecurityGroupId")
        if other:
            peers = [host for host in hosts if (host.env, host.group) == (name, refer(other))]
        else:
            peers = _find_hosts(rule["CidrIp"], hosts)
        numbers = ANY_PORT if rule["IpProtocol"] == "-1" else range(rule["FromPort"], rule["ToPort"] + 1)
        passing = [each for each in ports if rule["IpProtocol"] in {"-1", each[0]} and each[1] in numbers]
        for own in (host for host in hosts if (host.env, host.group) == (name, group)):
            pairs = [(own, peer) if direction == "Egress" else (peer, own) for peer in peers]
            allowed |= {(direction, *pair, *port) for pair in pairs for port in passing}
    return allowed


def list_routed(name, routes, hosts, peerings):
    """Return the pairs of hosts for which the longest matching route of the first one leads to the second one.

    `peerings` has the environment at the other end of each peering. A peering forwards nothing further.
    """
    chosen = {}
    for route in sorted(routes, key=lambda each: int(each["DestinationCidrBlock"].partition("/")[2])):
        table = refer(route["RouteTableId"])
        chosen |= {(table, target): route for target in _find_hosts(route["DestinationCidrBlock"], hosts)}
    arriving = {
        pair
        for pair, route in chosen.items()
        if pair[1].env
        == (peerings[refer(route["VpcPeeringConnectionId"])] if "VpcPeeringConnectionId" in route else "")
    }
    own = [host for host in hosts if host.env == name]
    return {(one, other) for one in own for other in hosts if other.env == name or (one.table, other) in arriving}


def list_connections(allowed, routed):
    """Return (source, target, protocol, port) for what both groups and both routes let pass."""
    return {
        (source, target, *port)
        for _, source, target, *port in allowed
        if (not source.group or ("Egress", source, target, *port) in allowed)
        and (not target.group or ("Ingress", source, target, *port) in allowed)
        and all(
            first == INTERNET or (first, second) in routed for first, second in ((source, target), (target, source))
        )
    }
