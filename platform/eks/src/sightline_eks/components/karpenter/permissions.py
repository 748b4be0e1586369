"""Makes the policy of Karpenter's role. The stack has the instance profile, so the role cannot create or change one.

https://karpenter.sh/docs/reference/cloudformation/
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.components._addon import allow, allow_in_region, list_arns

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment

_LAUNCH = "CreateFleet RunInstances"
_CREATE = f"{_LAUNCH} CreateLaunchTemplate"
_DESCRIBE = """
    DescribeCapacityReservations DescribeImages DescribeInstances DescribeInstanceStatus DescribeInstanceTypeOfferings
    DescribeInstanceTypes DescribeLaunchTemplates DescribePlacementGroups DescribeSecurityGroups
    DescribeSpotPriceHistory DescribeSubnets
"""
_CREATED = ("fleet/*", "instance/*", "launch-template/*", "network-interface/*", "spot-instances-request/*", "volume/*")


def list_statements(env: Environment) -> Iterator[Json]:
    """Yield the statements."""
    iam, region = f"arn:aws:iam::{env.spec.account}", env.spec.region
    yield from _allow_instances(env)
    yield allow(
        "PassNodeRole",
        "iam",
        "PassRole",
        f"{iam}:role/{env.node_role}",
        StringEquals={"iam:PassedToService": "ec2.amazonaws.com"},
    )
    if env.spec.karpenter.spot:
        # The first Spot request of an account fails without this role.
        yield allow(
            "CreateSpotRole",
            "iam",
            "CreateServiceLinkedRole",
            f"{iam}:role/aws-service-role/spot.amazonaws.com/AWSServiceRoleForEC2Spot",
            StringEquals={"iam:AWSServiceName": "spot.amazonaws.com"},
        )
    queue = list_arns(env, "sqs", env.interruption_queue)
    yield allow("ReadInterruptions", "sqs", "DeleteMessage GetQueueUrl ReceiveMessage", queue)
    (cluster,) = list_arns(env, "eks", f"cluster/{env.name}")
    yield allow("ReadCluster", "eks", "DescribeCluster", cluster)
    shifted = {"arc-zonal-shift:ResourceIdentifier": cluster}
    yield allow("ReadZonalShift", "arc-zonal-shift", "GetManagedResource", "*", StringEquals=shifted)
    yield allow("ReadAmis", "ssm", "GetParameter", f"arn:aws:ssm:{region}::parameter/aws/service/eks/optimized-ami/*")
    yield allow_in_region(env, "ReadEc2", "ec2", _DESCRIBE)
    yield allow("ReadPrices", "pricing", "GetProducts", "*")
    # Karpenter looks for profiles of its own even if it creates none, and cannot delete an EC2NodeClass otherwise.
    yield allow("ListProfiles", "iam", "ListInstanceProfiles", "*")
    yield allow("ReadProfiles", "iam", "GetInstanceProfile", f"{iam}:instance-profile/*")


def _allow_instances(env: Environment) -> Iterator[Json]:
    """Yield the rights to start instances in the nodes' subnets and security group, and to end only those."""
    created = list_arns(env, "ec2", *_CREATED)
    owner, cluster = f"kubernetes.io/cluster/{env.name}", "aws:RequestTag/eks:eks-cluster-name"
    owned, of_pool = {f"aws:ResourceTag/{owner}": "owned"}, {"aws:ResourceTag/karpenter.sh/nodepool": "false"}
    as_owned = {f"aws:RequestTag/{owner}": "owned", cluster: env.name}
    for_pool = {"aws:RequestTag/karpenter.sh/nodepool": "false"}
    images = [f"arn:aws:ec2:{env.spec.region}::{kind}/*" for kind in ("image", "snapshot")]
    yield allow("UseImages", "ec2", _LAUNCH, images)
    yield allow(
        "UseNetwork",
        "ec2",
        _LAUNCH,
        list_arns(env, "ec2", "security-group/*", "subnet/*"),
        StringEquals={"aws:ResourceTag/karpenter.sh/discovery": env.name},
    )
    templates = list_arns(env, "ec2", "launch-template/*")
    yield allow("UseOwnTemplates", "ec2", _LAUNCH, templates, StringEquals=owned, Null=of_pool)
    yield allow("CreateWithTags", "ec2", _CREATE, created, StringEquals=as_owned, Null=for_pool)
    creating = as_owned | {"ec2:CreateAction": sorted(_CREATE.split())}
    yield allow("TagAtCreation", "ec2", "CreateTags", created, StringEquals=creating, Null=for_pool)
    yield allow(
        "NameOwnInstances",
        "ec2",
        "CreateTags",
        list_arns(env, "ec2", "instance/*"),
        StringEquals=owned,
        StringEqualsIfExists={cluster: env.name},
        Null=of_pool,
        **{"ForAllValues:StringEquals": {"aws:TagKeys": ["Name", "eks:eks-cluster-name", "karpenter.sh/nodeclaim"]}},
    )
    yield allow(
        "DeleteOwn",
        "ec2",
        "DeleteLaunchTemplate TerminateInstances",
        list_arns(env, "ec2", "instance/*", "launch-template/*"),
        StringEquals=owned,
        Null=of_pool,
    )
