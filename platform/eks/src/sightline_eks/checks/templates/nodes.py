"""Rules for node groups, launch templates and the access host."""

import re
from collections.abc import Iterator
from functools import cache
from importlib.util import find_spec
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import (
    EMPTY,
    OFF,
    SET,
    Want,
    between,
    expect,
    flag,
    one_of,
    require,
    unless_unset,
)
from sightline_eks.checks.readers.template import Template, refers_to
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.infrastructure.instance_types import find_ami_type
from sightline_eks.infrastructure.names import DISCOVERY
from sightline_eks.model import fixed_settings
from sightline_eks.model.component import SYSTEM_NODES

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered

_ZONES = 3


def list_machines(template: Template) -> list[Node]:
    """Return the settings of instances: those of launch templates, and of single instances."""
    launched = [launch["LaunchTemplateData"] for launch in template.properties("EC2::LaunchTemplate")]
    return [*launched, *template.properties("EC2::Instance")]


@rule(
    "EKS120",
    "instance metadata reachable",
    "With IMDSv1, or a hop limit above 1, a pod or a forged request can take the credentials of the node. A node group "
    "without a launch template has a hop limit of 2.",
    fix="Set `HttpTokens: required` and `HttpPutResponseHopLimit: 1` in a launch template of the stack.",
)
def check_metadata(template: Template, _env: Rendered) -> Iterator[Finding]:
    """Check all instances, and that node groups use the current version of their template."""
    for machine in list_machines(template):
        yield from require(machine["MetadataOptions"], fixed_settings.INSTANCE_METADATA)
    for group in template.properties("EKS::Nodegroup"):
        used = group["LaunchTemplate"]
        if template.follow(used["Id"], "EC2::LaunchTemplate") is None:
            yield flag(used, "is no launch template of the stack", "refer to one by `Id`")
        else:
            yield from expect(used["Version"], f"${{{refers_to(used['Id'])}.LatestVersionNumber}}")


@rule(
    "EKS121",
    "way into an instance",
    "Nodes and the access host are in private subnets, without a public address, an SSH key or a script of their own. "
    "Nodes run the AMI that EKS gives them.",
    fix="Remove the setting. Use Session Manager for the access host, and `kubectl debug` for nodes.",
)
def check_closed(template: Template, env: Rendered) -> Iterator[Finding]:
    """Report public addresses, SSH, user data, and subnets that are not for nodes."""
    private = {str(subnet) for subnet in env.summary.addresses.nodes}
    for_nodes = Want("among the subnets for nodes", lambda node: _are_for_nodes(node, template, env))
    for machine in list_machines(template):
        yield from require(
            machine, dict.fromkeys(("KeyName", "UserData", "NetworkInterfaces", "Ipv6AddressCount"), EMPTY)
        )
    for launch in template.properties("EC2::LaunchTemplate"):
        yield from require(launch, {"LaunchTemplateData.ImageId": EMPTY})
    for instance in template.properties("EC2::Instance"):
        yield from require(instance, {"SubnetId": for_nodes, "LaunchTemplate": EMPTY})
    for group in template.properties("EKS::Nodegroup"):
        yield from require(group, {"RemoteAccess": EMPTY, "Subnets": for_nodes})
    for subnet in template.properties("EC2::Subnet"):
        yield from require(subnet, {"MapPublicIpOnLaunch": OFF, "AssignIpv6AddressOnCreation": OFF})
        # Karpenter launches nodes in the subnets with this tag.
        for tag in subnet["Tags"]:
            if tag["Key"].text == DISCOVERY and subnet["CidrBlock"].text not in private:
                yield flag(tag, "lets Karpenter start nodes in this subnet", "remove the tag")
    for address in template.properties("EC2::EIP"):
        yield from require(address, {"InstanceId": EMPTY})


def _are_for_nodes(references: Node, template: Template, env: Rendered) -> bool:
    if existing := env.summary.vpc.subnets.list_ids("nodes"):
        return bool(references) and all(item.text in existing for item in references)
    private = {str(subnet) for subnet in env.summary.addresses.nodes}
    subnets = [template.follow(item, "EC2::Subnet") for item in references]
    return bool(subnets) and all(subnet and subnet["CidrBlock"].text in private for subnet in subnets)


@rule(
    "EKS122",
    "node group loses capacity",
    "A forced update ignores disruption budgets, and a group in one zone, on Spot instances or with impossible sizes "
    "does not keep the platform running. EKS refuses some of these settings only during the deployment.",
    fix="Restore the setting. Sizes and instance types are `node_groups` in the spec.",
)
def check_capacity(template: Template, env: Rendered) -> Iterator[Finding]:
    """Check sizes, updates, zones, instance types and AMI types; and the zones of the control plane."""

    def has_all_zones(node: Node) -> bool:
        subnets = filter(None, (template.follow(item, "EC2::Subnet") for item in node))
        return len({subnet["AvailabilityZone"].text for subnet in subnets}) >= _ZONES

    spread = Want("subnets of three zones", has_all_zones)
    existing = env.summary.vpc.subnets
    for cluster in template.properties("EKS::Cluster"):
        yield from expect(cluster["ResourcesVpcConfig.SubnetIds"], existing.list_ids("control_plane") or spread)
    for group in template.properties("EKS::Nodegroup"):
        name, sizes = group.child("Labels", *SYSTEM_NODES), group["ScalingConfig"]
        least = env.summary.node_groups.get(name.text, 0)
        yield from expect(name, one_of(*env.summary.node_groups))
        wanted = {
            "ScalingConfig.MinSize": between(least),
            "ScalingConfig.DesiredSize": between(sizes["MinSize"].number or 0),
            "ScalingConfig.MaxSize": between(max(sizes["DesiredSize"].number or 0, 1)),
            "ForceUpdateEnabled": OFF,
            "UpdateConfig.MaxUnavailable": unless_unset(between(1, max(least // _ZONES, 1))),
            "UpdateConfig.MaxUnavailablePercentage": unless_unset(between(1, 100 // _ZONES)),
            "CapacityType": one_of(None, "ON_DEMAND"),
            "DiskSize": EMPTY,
            "Subnets": existing.list_ids("nodes") or spread,
            "InstanceTypes": SET,
        }
        yield from require(group, wanted)
        if name.text in SYSTEM_NODES.values():
            yield from expect(group["Taints"], SET)
        for instance_type in group["InstanceTypes"]:
            if not _is_instance_type(instance_type.text):
                yield flag(
                    instance_type, f"is `{instance_type.text}`, which EC2 does not have", "fix it, or update botocore"
                )
            else:
                yield from expect(group["AmiType"], find_ami_type(instance_type.text))


def _is_instance_type(name: str) -> bool:
    known = _list_instance_types()
    return name in known if known else re.fullmatch(r"[a-z][\w-]*\.[\w-]+", name) is not None


@cache
def _list_instance_types() -> frozenset[str]:
    """Return the types in the model of EC2's API, which is a file of botocore; none if that is not installed."""
    if find_spec("botocore") is None:
        return frozenset()
    from botocore.loaders import Loader  # type: ignore[import-untyped]  # botocore ships none

    return frozenset(Loader().load_service_model("ec2", "service-2")["shapes"]["InstanceType"]["enum"])
