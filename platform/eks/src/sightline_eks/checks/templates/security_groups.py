"""Rules for security groups: their rules are exactly the declared ones, and each resource has its own group."""

from collections.abc import Iterator
from dataclasses import dataclass
from ipaddress import ip_network
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import EMPTY, expect, flag
from sightline_eks.checks.readers.template import Template, refers_to
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.infrastructure.names import DISCOVERY
from sightline_eks.infrastructure.ports import is_existing_group

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered

_PEERS = ("CidrIp", "CidrIpv6", "SourceSecurityGroupId", "DestinationSecurityGroupId")
_PROTOCOLS = {"6": "tcp", "17": "udp", "all": "-1"}
_NOWHERE = "255.255.255.255/32"
"""The target of the rule that replaces the default one, which allows all egress."""


@dataclass(frozen=True, slots=True)
class GroupRule:
    """A rule, inline or a resource. `peer` is a group or a network; `ports` is a number, a range or `all`."""

    group: str
    direction: str
    peer: str
    protocol: str
    ports: str
    node: Node

    def __str__(self) -> str:
        """Return it as in `environment.json`."""
        return f"{self.group} {self.direction} {self.peer} {self.protocol} {self.ports}"

    def allows(self, group: str, direction: str, peer: str, port: int) -> bool:
        """Whether it allows a TCP port between two groups."""
        first, _, last = self.ports.partition("-")
        within = self.ports == "all" or (
            first.isdecimal() and (last or first).isdecimal() and int(first) <= port <= int(last or first)
        )
        return (
            (self.group, self.direction, self.peer) == (group, direction, peer)
            and self.protocol in {"tcp", "-1"}
            and within
        )


def name_groups(template: Template, env: Rendered) -> dict[str, str]:
    """Return the name of each group by its logical ID: its tag `Name` without the stack's."""
    return {
        group.owner: next(
            (tag["Value"].text for tag in group["Tags"] if tag["Key"].text == "Name"), group.owner
        ).removeprefix(f"{env.summary.stack}-")
        for group in template.properties("EC2::SecurityGroup")
    }


def list_group_rules(template: Template, env: Rendered) -> Iterator[GroupRule]:
    """Yield all rules of a template."""
    names = name_groups(template, env)
    for direction in ("ingress", "egress"):
        key = f"SecurityGroup{direction.title()}"
        inline = [
            (names[group.owner], node) for group in template.properties("EC2::SecurityGroup") for node in group[key]
        ]
        apart = [(_name(node["GroupId"], names), node) for node in template.properties(f"EC2::{key}")]
        for group, node in (*inline, *apart):
            peer = (
                " and ".join(_name(node[field], names) for field in _PEERS if node[field])
                or "a prefix list or group name"
            )
            protocol = _PROTOCOLS.get(node["IpProtocol"].text.lower(), node["IpProtocol"].text.lower())
            first, last = node["FromPort"].text, node["ToPort"].text
            ports = "all" if protocol == "-1" else first if first == last else f"{first}-{last}"
            yield GroupRule(group, direction, peer, protocol, ports, node)


def _name(node: Node, names: dict[str, str]) -> str:
    """Return the name of a group of the stack, the ID of another, or a network; in quotes whatever else it is."""
    if is_existing_group(node.text):
        return node.text
    try:
        return names.get(refers_to(node)) or str(ip_network(node.text))
    except ValueError:
        return f'"{node.text}"'


@rule(
    "EKS130",
    "security groups differ from the declared flows",
    "The rules of the security groups must be exactly those that follow from the components' flows and webhooks, which "
    "`environment.json` lists. A group without an egress rule allows all egress.",
    fix="Declare the flow in its component, and run `sightline eks render`.",
)
def check_rules(template: Template, env: Rendered) -> Iterator[Finding]:
    """Report added, widened and dropped rules."""
    rules, declared = list(list_group_rules(template, env)), env.summary.security_group_rules
    for entry in rules:
        if str(entry) not in declared and (entry.direction, entry.peer) != ("egress", _NOWHERE):
            way = "from" if entry.direction == "ingress" else "to"
            ports = "all traffic" if entry.ports == "all" else f"{entry.protocol} {entry.ports}"
            message = f"the security group `{entry.group}` allows {ports} {way} {entry.peer}, which is not declared"
            yield Finding(message, entry.node.span, help="remove the rule")
    present = set(map(str, rules))
    for index, text in enumerate(declared):
        if text not in present:
            place = env.declared.child("security_group_rules", index).span
            yield Finding(f"the stack lacks the rule `{text}`", place, help="run `sightline eks render`")
    names = name_groups(template, env)
    for group in template.properties("EC2::SecurityGroup"):
        if not group["SecurityGroupEgress"]:
            yield flag(group["SecurityGroupEgress"], "is missing, so all egress is allowed", "restore it")
        if list(names.values()).count(names[group.owner]) > 1:
            yield flag(group["Tags"], "has the name of another group", "remove one of them")


@rule(
    "EKS131",
    "wrong security group",
    "The control plane, the nodes, the endpoints and the access host each have exactly their own security group. With "
    "another or none, the declared rules do not apply to them.",
    fix="Restore the group.",
)
def check_members(template: Template, env: Rendered) -> Iterator[Finding]:
    """Check who has which group, also Karpenter's nodes, which find theirs by a tag."""
    names = name_groups(template, env)
    interfaces = [
        node for node in template.properties("EC2::VPCEndpoint") if node["VpcEndpointType"].text == "Interface"
    ]
    members = {
        "control-plane": [cluster["ResourcesVpcConfig"] for cluster in template.properties("EKS::Cluster")],
        "nodes": [launch["LaunchTemplateData"] for launch in template.properties("EC2::LaunchTemplate")],
        "endpoints": interfaces,
        "access-host": template.properties("EC2::Instance"),
    }
    for name, resources in members.items():
        for resource in resources:
            if [names.get(refers_to(node)) for node in resource["SecurityGroupIds"]] != [name]:
                yield flag(resource["SecurityGroupIds"], f"is not just the group `{name}`", "restore it")
            yield from expect(resource["SecurityGroups"], EMPTY)
    for group in template.properties("EC2::SecurityGroup"):
        if any(tag["Key"].text == DISCOVERY for tag in group["Tags"]) != (names[group.owner] == "nodes"):
            yield flag(
                group["Tags"], "gives Karpenter's nodes the wrong groups", "tag only the group `nodes` for discovery"
            )
