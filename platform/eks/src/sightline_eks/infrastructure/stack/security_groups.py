"""The security groups, with the rules of the registry of ports."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from aws_cdk import CfnResource
from aws_cdk import aws_ec2 as ec2

from sightline_eks.infrastructure.names import DISCOVERY, name_resource
from sightline_eks.infrastructure.ports import ALL, GROUPS, Group, Rule, is_existing_group, list_rules
from sightline_eks.infrastructure.stack.base import Stack, make_tags

if TYPE_CHECKING:
    from sightline_eks.infrastructure.stack.network import Network

# A group without an egress rule of its own gets one that allows everything. This one matches no packet.
_NO_EGRESS = ec2.CfnSecurityGroup.EgressProperty(
    ip_protocol="icmp", from_port=252, to_port=86, cidr_ip="255.255.255.255/32", description="replaces the default rule"
)


@dataclass(frozen=True, slots=True)
class SecurityGroups:
    """The IDs of the groups, and the rules between them, which are resources because groups refer to each other."""

    ids: dict[Group, str]
    rules: list[CfnResource]


def add_security_groups(stack: Stack, network: Network) -> SecurityGroups:
    """Add all groups and rules, and the outputs that the owner of a database needs to admit the nodes."""
    rules = list_rules(stack.source)
    by_address = [rule for rule in rules if not isinstance(rule.peer, str)]
    ids = {
        group: _add_group(stack, network, group, [rule for rule in by_address if rule.group == group])
        for group in dict.fromkeys(rule.group for rule in rules)
        if not is_existing_group(group)
    }
    stack.add_output("NodeSecurityGroupId", ids["nodes"], "The security group of all nodes and their pods")
    stack.add_output("NodeSubnetIds", ",".join(network.subnets["nodes"]), "The subnets of the nodes and their pods")
    balancers = ",".join(network.subnets["load_balancers"])
    stack.add_output("LoadBalancerSubnetIds", balancers, "The subnets of internal load balancers")
    ids |= {rule.peer: rule.peer for rule in rules if isinstance(rule.peer, str) and is_existing_group(rule.peer)}
    return SecurityGroups(ids, [_add_rule(stack, rule, ids, rule.peer) for rule in rules if isinstance(rule.peer, str)])


def _add_group(stack: Stack, network: Network, group: Group, rules: list[Rule]) -> str:
    cluster, kind = stack.source.name, ec2.CfnSecurityGroup
    ingress = [kind.IngressProperty(cidr_ip=str(r.peer), **_describe(r)) for r in rules if r.direction == "ingress"]
    egress = [kind.EgressProperty(cidr_ip=str(r.peer), **_describe(r)) for r in rules if r.direction == "egress"]
    # The load balancer controller fails if a node has two groups with the cluster's tag. So nodes have only this
    # group, and not the one that EKS creates.
    found_by = {f"kubernetes.io/cluster/{cluster}": "owned", DISCOVERY: cluster} if group == "nodes" else {}
    return kind(
        stack,
        name_resource(group, "security-group"),
        vpc_id=network.vpc,
        group_description=GROUPS.get(group, "The load balancer of one application"),
        security_group_ingress=ingress or None,
        security_group_egress=egress or [_NO_EGRESS],
        tags=[*stack.tag_name(group), *make_tags(found_by)],
    ).attr_group_id


def _add_rule(stack: Stack, rule: Rule, ids: dict[Group, str], peer: Group) -> CfnResource:
    port = "all" if rule.port == ALL else f"{rule.port.protocol}{rule.port.number}"
    properties = {"group_id": ids[rule.group], **_describe(rule)}
    if rule.direction == "ingress":
        name = name_resource(rule.group, "from", peer, port)
        return ec2.CfnSecurityGroupIngress(stack, name, source_security_group_id=ids[peer], **properties)
    name = name_resource(rule.group, "to", peer, port)
    return ec2.CfnSecurityGroupEgress(stack, name, destination_security_group_id=ids[peer], **properties)


def _describe(rule: Rule) -> dict[str, Any]:
    port = rule.port
    return {
        "ip_protocol": port.protocol,
        "from_port": port.number,
        "to_port": port.number,
        "description": rule.description,
    }
