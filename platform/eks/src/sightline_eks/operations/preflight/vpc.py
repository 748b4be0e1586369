"""Checks that the VPC and its subnets are as the spec says, and have room."""

import math
from collections.abc import Iterable, Iterator
from ipaddress import IPv4Network

from sightline_eks.infrastructure.names import DISCOVERY
from sightline_eks.model.component import Json
from sightline_eks.model.subnets import RESERVED_ADDRESSES, Purpose
from sightline_eks.operations.aws_reader import read_tags
from sightline_eks.operations.live_checks import fail, passed, unknown, warn
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.readiness.model import Reason

# EKS needs six in each subnet of the control plane, and a load balancer eight.
MIN_FREE_ADDRESSES: dict[Purpose, int] = {"control_plane": 6, "load_balancers": 8, "public": 8}
MIN_PREFIXES_PER_NODE = 2  # One in use, and WARM_PREFIX_TARGET.
MIN_ADDRESSES_PER_NODE = 16  # Without prefixes: an estimate for its interfaces, the add-ons' pods and two spares.
_PREFIX_SIZE = 16


def list_cidrs(vpc: Json) -> list[IPv4Network]:
    """Return the networks of a VPC."""
    blocks = vpc["CidrBlockAssociationSet"]
    return [IPv4Network(block["CidrBlock"]) for block in blocks if block["CidrBlockState"]["State"] == "associated"]


def check_vpc(account: Account) -> Iterator[Reason]:
    """Yield the problems of the VPC's networks and DNS attributes."""
    name, network = account.find_vpc_id(), account.env.spec.network
    if not account.list_in_vpc("vpcs"):
        yield fail(f"{name} does not exist in {account.env.spec.region}")
        return
    cidrs = list_cidrs(account.read_vpc())
    for cidr in network.cidrs:
        if cidr not in cidrs:
            yield fail(f"{name} has {', '.join(map(str, cidrs))}, and the spec says {cidr}")
    for cidr in cidrs:
        if cidr.overlaps(network.service_cidr):
            yield fail(f"{cidr} of {name} overlaps `network.service_cidr`, {network.service_cidr}")
    for attribute in ("DnsSupport", "DnsHostnames"):
        answer = account.aws.get("ec2", "describe_vpc_attribute", VpcId=name, Attribute=f"enable{attribute}")
        if not answer[f"Enable{attribute}"]["Value"]:
            yield fail(f"{name} has enable{attribute} turned off")


def check_resolvers(account: Account) -> Iterator[Reason]:
    """Yield the DNS servers of the VPC that the nodes' security group would block."""
    name, network = account.read_vpc()["DhcpOptionsId"], account.env.spec.network
    if name == "default":
        return
    option_sets = account.aws.describe("dhcp_options", dhcp_options_id=[name])
    if not option_sets:
        yield unknown(f"the DHCP options {name} are not visible to this account")
        return
    options = {option["Key"]: option["Values"] for option in option_sets[0]["DhcpConfigurations"]}
    amazon = {"AmazonProvidedDNS", "169.254.169.253", str(network.cidr[2])}
    servers = [word.strip() for entry in options.get("domain-name-servers", ()) for word in entry["Value"].split(",")]
    for server in servers:
        if (
            server not in amazon
            and ":" not in server
            and not any(map(IPv4Network(server).subnet_of, network.resolvers))
        ):
            yield fail(f"the DNS server {server} of {name} is not in `network.resolvers`")


def check_subnets(account: Account) -> Iterator[Reason]:
    """Yield the subnets that are missing, or differ from the spec."""
    subnets = account.index_subnets()
    declared = {item.id: item for group in account.env.spec.network.subnets.by_purpose.values() for item in group}
    for name in (name for names in account.list_subnet_ids().values() for name in names):
        if name not in subnets:
            yield fail(f"{name} is not in {account.find_vpc_id()}")
        elif name in declared:
            actual = f"{subnets[name].get('CidrBlock', 'IPv6 only')} in {subnets[name]['AvailabilityZone']}"
            if actual != (wanted := f"{declared[name].cidr} in {declared[name].zone}"):
                yield fail(f"{name} is {actual}, and the spec says {wanted}")
    for subnet in account.list_subnets("nodes"):
        if subnet["MapPublicIpOnLaunch"]:
            yield fail(f"{subnet['SubnetId']} would give the nodes public addresses")


def check_acls(account: Account) -> Iterator[Reason]:
    """Yield the network ACLs that do not allow everything."""
    used = {name for names in account.list_subnet_ids().values() for name in names}
    for acl in account.list_in_vpc("network_acls"):
        if not (subnets := sorted(used & {entry["SubnetId"] for entry in acl["Associations"]})):
            continue
        label = f"{acl['NetworkAclId']} of {', '.join(subnets)}"
        for direction, egress in (("inbound", False), ("outbound", True)):
            rules = [rule for rule in acl["Entries"] if rule["Egress"] == egress and "CidrBlock" in rule]
            if all(rule["RuleAction"] == "deny" for rule in rules):
                yield fail(f"{label} allows no {direction} traffic")
                continue
            first = min(rules, key=lambda rule: rule["RuleNumber"])
            if (first["RuleAction"], first["Protocol"], first["CidrBlock"]) != ("allow", "-1", "0.0.0.0/0"):
                yield unknown(f"{label} filters traffic; compare its rules with the rendered flows.yaml")


def check_tags(account: Account) -> Iterator[Reason]:
    """Yield the tags by which controllers would miss a subnet of the stack."""
    if account.env.spec.network.vpc_id:
        yield passed("existing subnets need no tags, as they are selected by ID")
        return
    created, subnets = account.list_created(account.env), account.index_subnets()
    for name, properties in account.list_declared(account.env, "EC2::Subnet").items():
        subnet = subnets.get(created.get(name, ""))
        for key, value in read_tags(properties).items():
            selects = key in {DISCOVERY, "Name"} or key.startswith("kubernetes.io/")
            if subnet and selects and read_tags(subnet).get(key) != value:
                yield fail(f"{subnet['SubnetId']} lacks the tag {key}={value}")


def check_foreign_tags(account: Account) -> Iterator[Reason]:
    """Yield what Karpenter would take for the cluster's own. It searches the whole region."""
    env = account.env
    kinds = {"security_groups": "GroupId"} | ({} if env.spec.network.vpc_id else {"subnets": "SubnetId"})
    for noun, key in kinds.items():
        for item in account.aws.describe(noun, **{f"tag:{DISCOVERY}": [env.name]}):
            if item[key] in account.list_created(env).values():
                continue
            # A subnet that was added to the cluster's own VPC gives it more addresses.
            report = warn if noun == "subnets" and item["VpcId"] == account.find_vpc_id() else fail
            yield report(f"{item[key]} is not the stack's, but has the tag {DISCOVERY}={env.name}")


def check_addresses(account: Account) -> Iterator[Reason]:
    """Yield the subnets that are too full, or too fragmented for the prefixes of the VPC CNI."""
    for purpose, needed in MIN_FREE_ADDRESSES.items():
        for subnet in account.list_subnets(purpose):
            if (free := subnet["AvailableIpAddressCount"]) < needed:
                yield fail(f"{subnet['SubnetId']} has {free} free addresses, and `{purpose}` needs {needed}")
    for subnet in account.list_subnets("nodes"):
        needed = MIN_ADDRESSES_PER_NODE * _count_new_nodes(account, subnet["SubnetId"])
        if (free := subnet["AvailableIpAddressCount"]) < needed:
            yield fail(f"{subnet['SubnetId']} has {free} free addresses, and new nodes need at least {needed}")
        elif account.env.spec.network.prefix_delegation:
            yield from _check_prefixes(account, subnet)


def _count_free_prefixes(subnet: IPv4Network, used: Iterable[IPv4Network]) -> int:
    """Return the number of /28 blocks without a used address or prefix. AWS reserves a part of the first and last."""
    addresses = [subnet[0], subnet[-1], *(network[0] for network in used)]
    return subnet.num_addresses // _PREFIX_SIZE - len({int(address) // _PREFIX_SIZE for address in addresses})


def _check_prefixes(account: Account, subnet: Json) -> Iterator[Reason]:
    name, cidr, free = subnet["SubnetId"], IPv4Network(subnet["CidrBlock"]), subnet["AvailableIpAddressCount"]
    used: set[IPv4Network] = set()
    for interface in account.aws.describe("network_interfaces", subnet_id=[name]):
        used |= {IPv4Network(entry["PrivateIpAddress"]) for entry in interface.get("PrivateIpAddresses", ())}
        used |= {IPv4Network(entry["Ipv4Prefix"]) for entry in interface.get("Ipv4Prefixes", ())}
    hidden = cidr.num_addresses - RESERVED_ADDRESSES - free - sum(network.num_addresses for network in used)
    blocks, needed = _count_free_prefixes(cidr, used), MIN_PREFIXES_PER_NODE * _count_new_nodes(account, name)
    if (usable := min(blocks, free // _PREFIX_SIZE)) < needed:
        yield fail(f"{name} has {usable} free /28 blocks among {free} free addresses, and new nodes need {needed}")
    elif blocks - hidden < needed:
        yield unknown(f"the free /28 blocks of {name}, as {hidden} of its addresses are used by other accounts")


def _count_new_nodes(account: Account, subnet_id: str) -> int:
    """Return a subnet's share of the groups that do not exist yet, plus one node of Karpenter for each cluster."""
    count = 0
    for env in account.tenants:
        ids = account.list_subnet_ids()["nodes"] if env is account.env else env.spec.network.subnets.list_ids("nodes")
        if subnet_id in ids:
            groups = account.list_pending(env, "EKS::Nodegroup")
            count += 1 + sum(math.ceil(group["ScalingConfig"]["MinSize"] / len(ids)) for group in groups)
    return count
