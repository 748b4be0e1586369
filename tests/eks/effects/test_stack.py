"""What the update of a stack does, resource by resource."""

import pytest

from sightline_eks.model.component import SYSTEM_NODES
from sightline_eks.operations.changes.effects.stack import list_stack_effects
from tests.eks.effects.builders import assert_effects, build_env, resource, template
from tests.support.tables import table

pytestmark = pytest.mark.usefixtures("few_schemas")

ZONES = {"a1": "a", "a2": "a", "b1": "b", "c1": "c"}
UPDATED = "in place: changes 1 resource of the stack"
REPLACED = "replaces nodes: replaces all nodes of the group `workers`"
COMBINED = "refused: EKS cannot replace the nodes of the group `workers` and change its "
OLDER, NEWER = "1.36.9-20260601", "1.36.11-20260801"


def list_effects(before, after, env="prod"):
    return list_stack_effects(build_env(env), before, after, ZONES)


def change(old, new, env="prod"):
    """Return the effects of changing the resource `It`; None is its absence."""
    kept = resource("EC2::VPC")
    return list_effects(*(template(Vpc=kept, **({"It": side} if side else {})) for side in (old, new)), env)


def group(size=3, **properties):
    defaults = {"LaunchTemplate": {"Version": 1}, "Version": "1.36", "ReleaseVersion": "1.36.10-20260714"}
    defaults |= {"Labels": dict.fromkeys(SYSTEM_NODES, "workers"), "ScalingConfig": {"DesiredSize": size}}
    return resource("EKS::Nodegroup", **{key: value for key, value in (defaults | properties).items() if value})


@table(
    ("new", "expected"),
    {
        "more nodes": (group(10), []),
        "another limit": (group(ScalingConfig={"DesiredSize": 3, "MaxSize": 9}), []),
        "fewer nodes": (group(2), ["replaces nodes: removes nodes of the group `workers` without waiting"]),
        "removed": (None, ["replaces nodes: drains and removes all nodes of the group `workers`"]),
        "another disk": (group(LaunchTemplate={"Version": 2}), [REPLACED]),
        "another version": (group(Version="1.37"), [REPLACED]),
        "a newer AMI": (group(ReleaseVersion=NEWER), [REPLACED]),
        "no pinned AMI": (group(ReleaseVersion=None), [REPLACED]),
        "an older AMI": (
            group(ReleaseVersion=OLDER),
            ["refused: the group `workers` cannot go back from the AMI 1.36.10"],
        ),
        "an older AMI of another version": (group(Version="1.35", ReleaseVersion="1.35.1-20260601"), [REPLACED]),
        "an older AMI in a new group": (group(ReleaseVersion=OLDER, InstanceTypes=["m7i.xlarge"]), [REPLACED]),
        "sizes and disk": (group(4, LaunchTemplate={"Version": 2}), [COMBINED + "ScalingConfig in one"]),
        "sizes, tags and AMI": (group(4, Tags={"a": "b"}, ReleaseVersion=NEWER), [COMBINED + "ScalingConfig and Tags"]),
        "sizes in a new group": (group(4, InstanceTypes=["m7i.xlarge"]), [REPLACED]),
        "an attribute and the AMI": (group(ReleaseVersion=NEWER) | {"Metadata": {"a": "b"}}, [REPLACED]),
    },
)
def test_a_node_group(new, expected):
    assert_effects(change(group(), new), [*expected, UPDATED])


def logs(days=None):
    return resource("Logs::LogGroup", **({"RetentionInDays": days} if days else {}))


def bucket(lock=None, **rules):
    expiry = {"Rules": [{"Id": name, "ExpirationInDays": days} for name, days in rules.items()]}
    locking = {"Rule": {"DefaultRetention": {"Days": lock}}} if lock else {}
    return resource("S3::Bucket", LifecycleConfiguration=expiry, ObjectLockConfiguration=locking)


def key(administrators):
    statements = [{"Sid": "Use", "Principal": {"AWS": ["user"]}}]
    statements += [{"Sid": "Administration", "Principal": {"AWS": administrators}}] if administrators else []
    return resource("KMS::Key", KeyPolicy={"Statement": statements})


def addon(name="coredns", **properties):
    return resource("EKS::Addon", AddonName=name, **properties)


def identity(account="cart", namespace="shop", role="cart"):
    return resource("EKS::PodIdentityAssociation", Namespace=namespace, ServiceAccount=account, RoleArn=role)


def firewall(text):
    return resource("EC2::SecurityGroup", GroupName="nodes", GroupDescription=text)


EXPIRES = "cannot be undone: deletes what is older than 30 days in It"
LOCKED = "cannot be undone: nobody can delete a new object of It for 30 days"
LOST = "cannot be undone: takes It out of the stack"
LOCKED_OUT = "refused: no role administers the keys both before and after"
RELEASED = "cannot be undone: releases the public addresses It"


@table(
    ("old", "new", "expected"),
    {
        "a new node group": (None, group(), []),
        "a group without our label": (
            group(Labels=None),
            None,
            ["replaces nodes: drains and removes all nodes of the group `It`"],
        ),
        "a version of something else": (addon(Version="1"), addon(Version="2"), ["restarts pods"]),
        "logs are kept for less time": (logs(120), logs(30), [EXPIRES]),
        "logs are kept longer": (logs(30), logs(120), []),
        "logs were kept for ever": (logs(), logs(30), [EXPIRES]),
        "logs are now kept for ever": (logs(30), logs(), []),
        "new logs": (None, logs(30), []),
        "removed logs": (logs(30), None, [LOST]),
        "one rule of a bucket is shorter": (bucket(a=90, b=7), bucket(a=30, b=7), [EXPIRES]),
        "a further rule": (bucket(a=7), bucket(a=7, b=30), [EXPIRES]),
        "a first lock": (bucket(), bucket(30), [LOCKED]),
        "a longer lock": (bucket(7), bucket(30), [LOCKED]),
        "a shorter lock": (bucket(30), bucket(7), []),
        "the same lock": (bucket(30, a=60), bucket(30, a=90), []),
        "a renamed bucket": (resource("S3::Bucket", BucketName="a"), resource("S3::Bucket", BucketName="b"), [LOST]),
        "a removed DNS zone": (resource("Route53::HostedZone"), None, [LOST]),
        "all administrators are new": (key(["role/a", "role/b"]), key(["role/c"]), [LOCKED_OUT]),
        "the only administrator is new": (key("role/a"), key("role/b"), [LOCKED_OUT]),
        "one administrator stays": (key(["role/a", "role/b"]), key(["role/b", "role/c"]), []),
        "a first administrator": (key(None), key("role/a"), []),
        "no administrator is named any more": (key("role/a"), key(None), []),
        "a removed address": (resource("EC2::EIP"), None, [RELEASED]),
        "a replaced address": (resource("EC2::EIP"), resource("EC2::EIP", Address="192.0.2.1"), [RELEASED]),
        "a tagged address": (resource("EC2::EIP"), resource("EC2::EIP", Tags=["a"]), []),
        "a new add-on": (None, addon(), []),
        "a tagged add-on": (addon(), addon(Tags=["a"]), []),
        "an add-on's version": (addon(), addon(AddonVersion="v2"), ["restarts pods: restarts the pods of coredns"]),
        "a removed add-on": (addon(), None, ["cannot be undone: uninstalls coredns"]),
        "another add-on": (addon(), addon("efs"), ["cannot be undone: uninstalls coredns"]),
        "pods get a role": (None, identity(), ["needs an order: pods of shop/cart get an IAM role"]),
        "other pods get it": (identity(), identity("till"), ["needs an order: pods of shop/till get an IAM role"]),
        "another namespace gets it": (identity(), identity(namespace="bar"), ["needs an order: pods of bar/cart"]),
        "pods get another role": (identity(), identity(role="other"), []),
        "a replacement with the same name": (firewall("a"), firewall("b"), ["refused: CloudFormation cannot update"]),
        "another type": (resource("EC2::EIP"), firewall("a"), ["refused: CloudFormation cannot update"]),
    },
)
def test_a_resource(old, new, expected):
    assert_effects(change(old, new), [*expected, UPDATED])


def test_pods_cannot_have_two_roles_for_a_moment():
    effects = list_effects(template(Old=identity()), template(New=identity()), "nonprod")
    assert_effects(effects, ["refused: EKS allows one role for shop/cart", "in place: changes 2 resources"])


@pytest.mark.parametrize(
    "kind", ["EKS::PodIdentityAssociation", "EC2::SecurityGroupIngress", "EC2::SecurityGroupEgress"]
)
def test_only_a_pinned_revision_may_still_need_removed_access(kind):
    assert_effects(change(resource(kind), None, "prod"), ["needs an order: deletes It with the deployment", UPDATED])
    assert_effects(change(resource(kind), None, "nonprod"), [UPDATED])
    assert_effects(change(resource(kind), resource(kind, Description="new"), "prod"), [UPDATED])


def cluster(subnets="a1 b1", vpc="vpc-1", version="1.36", services="172.20.0.0/16", **others):
    """Return a template with a cluster in an existing VPC."""
    network = {"ResourcesVpcConfig": {"SubnetIds": subnets.split()}}
    network["KubernetesNetworkConfig"] = {"ServiceIpv4Cidr": services}
    return template(
        Cluster=resource("EKS::Cluster", Version=version, **network),
        ControlPlaneSecurityGroup=resource("EC2::SecurityGroup", VpcId=vpc),
        **others,
    )


def own_vpc(zone="a", cidr="10.0.0.0/16"):
    return template(
        Vpc=resource("EC2::VPC", CidrBlock=cidr),
        Subnet=resource("EC2::Subnet", AvailabilityZone=zone),
        Cluster=resource("EKS::Cluster", ResourcesVpcConfig={"SubnetIds": [{"Ref": "Subnet"}]}),
        ControlPlaneSecurityGroup=resource("EC2::SecurityGroup", VpcId={"Ref": "Vpc"}),
    )


MOVED = "refused: the control plane cannot change its zones, from "
UNKNOWN = "needs an order: the control plane gets other subnets"
UPGRADED = ["cannot be undone: upgrades the control plane to 1.36", "replaces nodes: replaces all nodes of Karpenter"]


@table(
    ("before", "after", "expected"),
    {
        "no change": (cluster(), cluster(), []),
        "a new stack": ({}, cluster(), []),
        "the creation of the cluster has failed": (template(Logs=logs()), cluster(Logs=logs()), ["in place"]),
        "a change beside the cluster in a new VPC": (own_vpc(), own_vpc() | {"Description": "new"}, [UPDATED]),
        "another subnet in the same zone": (cluster(), cluster("a2 b1"), [UPDATED]),
        "another zone": (cluster(), cluster("a1 c1"), [MOVED + "a, b to a, c"]),
        "a further zone": (cluster(), cluster("a1 b1 c1"), [MOVED + "a, b to a, b, c"]),
        "a zone less": (cluster("a1 b1 c1"), cluster(), [MOVED + "a, b, c to a, b"]),
        "an unknown subnet may be in the new zone": (cluster("a1 x"), cluster(), [UNKNOWN, UPDATED]),
        "or is replaced by one in a known zone": (cluster("a1 x"), cluster("a1 a2"), [UNKNOWN, UPDATED]),
        "all are unknown": (cluster("x y"), cluster(), [UNKNOWN, UPDATED]),
        "an unknown subnet and a lost zone": (cluster("c1 x"), cluster(), [MOVED + "c, x to a, b"]),
        "more zones than there were subnets": (cluster("x y"), cluster("a1 b1 c1"), [MOVED]),
        "an upgrade": (cluster(version="1.35"), cluster(), [*UPGRADED, UPDATED]),
        "a skipped version": (cluster(version="1.34"), cluster(), ["refused: 1.34 to 1.36 skips", *UPGRADED, UPDATED]),
        "a rollback": (cluster(), cluster(version="1.35"), ["needs an order: 1.36 to 1.35 is a downgrade", UPDATED]),
    },
)
def test_the_control_plane(before, after, expected):
    assert_effects(list_effects(before, after), expected)


@table(
    ("before", "after", "text", "field"),
    {
        "the range of Services": (cluster(), cluster(services="172.21.0.0/16"), "replace Cluster", "service_cidr"),
        "the range of a new VPC": (own_vpc(), own_vpc(cidr="10.1.0.0/16"), "replace Vpc", "cidr"),
        "another existing VPC": (cluster(), cluster("c1", vpc="vpc-2"), "replace the cluster's VPC", "vpc_id"),
        "the zones of a new VPC": (own_vpc(), own_vpc("b"), "from a to b", "zones"),
        "the zones of an existing VPC": (cluster(Logs=logs()), cluster("a1 c1"), "from a, b to a, c", "subnets"),
    },
)
def test_a_refused_move_stands_alone_at_its_field(before, after, text, field):
    (effect,) = list_effects(before, after)
    assert (effect.impact, effect.field) == ("refused", ("network", field))
    assert effect.text.endswith(text)
    assert ("the old subnets, a1, b1" if field == "subnets" else "add a new environment") in effect.steps[0]
