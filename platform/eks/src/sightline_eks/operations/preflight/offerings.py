"""Checks that the region offers the spec's zones, instance types and versions."""

from collections.abc import Iterator

from sightline_core.typed_values import pick_text
from sightline_eks.model import amis
from sightline_eks.operations.live_checks import fail, unknown, warn
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.readiness.model import Reason

# https://docs.aws.amazon.com/eks/latest/userguide/network-reqs.html
_WITHOUT_CONTROL_PLANE = {"use1-az3", "usw1-az2", "cac1-az3"}


def check_zones(account: Account) -> Iterator[Reason]:
    """Yield the zones that the account lacks, or that EKS refuses."""
    spec = account.env.spec
    zones = {zone["ZoneName"]: zone for zone in account.aws.describe("availability_zones")}
    control_plane = [subnet.zone for subnet in spec.network.subnets.by_purpose["control_plane"]] or list(spec.zones)
    for name in (*spec.zones, *control_plane):
        if name not in zones or zones[name]["State"] != "available":
            yield fail(f"{name} is not available to this account")
        elif name in control_plane and zones[name]["ZoneId"] in _WITHOUT_CONTROL_PLANE:
            yield fail(f"{name} is {zones[name]['ZoneId']} in this account, where EKS has no control planes")


def check_instance_types(account: Account) -> Iterator[Reason]:
    """Yield the types that a zone lacks. A group can do without some of its types."""
    spec = account.env.spec
    for group in spec.node_groups:
        offered = {name: _list_zones(account, name) for name in group.instance_types}
        for zone in spec.zones:
            if missing := [name for name in offered if zone not in offered[name]]:
                has_alternative = len(missing) < len(offered) and all(offered.values())
                text = f"{zone} has no {' or '.join(missing)} for the group `{group.name}`"
                yield warn(text) if has_alternative else fail(text)
    for host in account.list_declared(account.env, "EC2::Instance").values():
        if spec.zones[0] not in _list_zones(account, host["InstanceType"]):
            yield fail(f"{spec.zones[0]} has no {host['InstanceType']} for the access host")


def check_addon_versions(account: Account) -> Iterator[Reason]:
    """Yield the add-ons whose version EKS does not have for the cluster's."""
    minor = account.env.spec.cluster.version
    for addon in account.list_declared(account.env, "EKS::Addon").values():
        name, wanted = addon["AddonName"], addon.get("AddonVersion")
        entries = account.aws.list_items(
            "eks", "describe_addon_versions", "addons", addonName=name, kubernetesVersion=minor
        )
        versions = [version["addonVersion"] for entry in entries for version in entry["addonVersions"]]
        if not versions:
            yield fail(f"EKS has no {name} for Kubernetes {minor}")
        elif wanted and wanted not in versions:
            yield fail(f"EKS has no {name} {wanted} for Kubernetes {minor}; it has {', '.join(versions[:3])}")


def check_amis(account: Account) -> Iterator[Reason]:
    """Yield the pinned AMIs that the region lacks for the spec's versions."""
    env = account.env
    minor = env.spec.cluster.version
    alias = amis.find_alias(env.spec, env.fleet.versions)
    family, _, release = alias.partition("@")
    # The paths of Karpenter 1.14.1 (pkg/providers/amifamily) for the images that our NodePool's instances need.
    paths = {
        amis.FAMILY: f"{_locate_al2023(minor, release)}/image_id",
        "bottlerocket": f"/aws/service/bottlerocket/aws-k8s-{minor}/x86_64/{release.lstrip('v')}/image_id",
    }
    if family not in paths:
        yield unknown(f"Karpenter's AMI {alias}, which is not of the family {' or '.join(paths)}")
    elif not _read_parameter(account, paths[family]):
        yield fail(f"Karpenter's AMI {alias} has no image for {minor}: SSM has no {paths[family]}")
    for group in account.list_declared(env, "EKS::Nodegroup").values():
        if wanted := group.get("ReleaseVersion"):
            path = _locate_al2023(group["Version"], f"v{wanted.rpartition('-')[2]}")
            actual = _read_parameter(account, f"{path}/release_version")
            if actual != wanted:
                yield fail(f"EKS has no release {wanted} for node groups" + (f"; it has {actual}" if actual else ""))


def _locate_al2023(minor: str, release: str) -> str:
    name = "recommended" if release == "latest" else f"amazon-eks-node-al2023-x86_64-standard-{minor}-{release}"
    return f"/aws/service/eks/optimized-ami/{minor}/amazon-linux-2023/x86_64/standard/{name}"


def _read_parameter(account: Account, name: str) -> str:
    return pick_text(account.aws.get("ssm", "get_parameter", Name=name), "Parameter", "Value")


def _list_zones(account: Account, instance_type: str) -> set[str]:
    offerings = account.aws.list_items(
        "ec2",
        "describe_instance_type_offerings",
        "InstanceTypeOfferings",
        LocationType="availability-zone",
        Filters=[{"Name": "instance-type", "Values": [instance_type]}],
    )
    return {offering["Location"] for offering in offerings}
