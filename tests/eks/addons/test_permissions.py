"""The add-ons' roles can do their work, and cannot touch what belongs to the stack or to others."""

import json

import pytest

from sightline_aws import iam, needs
from sightline_aws.reader import read_needs
from sightline_aws.simulation import Request, Verdict, verdict
from tests.eks.fleets import component, environment

KARPENTER, LBC, VELERO = "karpenter", "aws-load-balancer-controller", "velero"
EC2, ELB = (f"arn:aws:{service}:eu-central-1:111111111111:" for service in ("ec2", "elasticloadbalancing"))
IAM, SNAPSHOT = "arn:aws:iam::111111111111:", "arn:aws:ec2:eu-central-1::snapshot/1"
OF_CLUSTER = {"kubernetes.io/cluster/hub": "owned", "eks:eks-cluster-name": "hub"}
OF_POOL = OF_CLUSTER | {"karpenter.sh/nodepool": "default"}
OF_CONTROLLER, OF_OTHER = ({"elbv2.k8s.aws/cluster": name} for name in ("hub", "other"))
OF_BACKUP = {"velero.io/backup": "daily"}
IN_FLEET = {"ec2:CreateAction": "CreateFleet"}
TO_EC2 = {"iam:PassedToService": "ec2.amazonaws.com"}


def has(tags):
    return {f"aws:ResourceTag/{key}": value for key, value in tags.items()}


def asks(tags):
    return {f"aws:RequestTag/{key}": value for key, value in tags.items()}


def claimed_in(namespace):
    return has({"ebs.csi.aws.com/cluster": "true", "kubernetes.io/created-for/pvc/namespace": namespace})


def allows(env, name, action, resource, context):
    (role,) = component(environment(env), name).pod_roles
    return verdict(iam.document(list(role.statements)), Request("", action, resource, context)) == Verdict.ALLOWED


@pytest.mark.parametrize(
    ("name", "action", "resource", "own", "foreign"),
    [
        (KARPENTER, "ec2:TerminateInstances", f"{EC2}instance/1", has(OF_POOL), has(OF_CLUSTER)),
        (KARPENTER, "ec2:CreateFleet", f"{EC2}instance/1", asks(OF_POOL), {}),
        (KARPENTER, "ec2:CreateFleet", f"{EC2}subnet/1", has({"karpenter.sh/discovery": "hub"}), has(OF_CLUSTER)),
        (KARPENTER, "ec2:RunInstances", f"{EC2}launch-template/1", has(OF_POOL), {}),
        (KARPENTER, "ec2:CreateTags", f"{EC2}instance/1", asks(OF_POOL) | IN_FLEET, asks(OF_POOL)),
        (KARPENTER, "iam:PassRole", f"{IAM}role/sightline-hub-node", TO_EC2, {}),
        (LBC, "ec2:AuthorizeSecurityGroupIngress", f"{EC2}security-group/1", has(OF_CONTROLLER), has(OF_CLUSTER)),
        (LBC, "ec2:CreateTags", f"{EC2}security-group/1", has(OF_CONTROLLER), asks(OF_CONTROLLER)),
        (LBC, "elasticloadbalancing:CreateLoadBalancer", f"{ELB}loadbalancer/net/a/1", asks(OF_CONTROLLER), {}),
        (LBC, "elasticloadbalancing:RegisterTargets", f"{ELB}targetgroup/a/1", has(OF_CONTROLLER), has(OF_OTHER)),
        (VELERO, "ec2:CreateSnapshot", f"{EC2}volume/1", claimed_in("argocd"), claimed_in("vault")),
        (VELERO, "ec2:CreateSnapshot", SNAPSHOT, asks(OF_BACKUP), {}),
        (VELERO, "ec2:CreateVolume", SNAPSHOT, has(OF_BACKUP), asks(OF_BACKUP)),
        (VELERO, "ec2:DeleteSnapshot", SNAPSHOT, has(OF_BACKUP), {}),
        (VELERO, "ec2:CreateTags", SNAPSHOT, {"ec2:CreateAction": "CreateSnapshot"}, asks(OF_BACKUP)),
    ],
)
def test_an_action_is_allowed_on_own_resources_only(name, action, resource, own, foreign):
    """A role can also not make a resource its own by tagging it."""
    assert [allows("hub", name, action, resource, each) for each in (own, foreign)] == [True, False]


def test_karpenter_passes_no_other_role():
    """It could otherwise start an instance with an administrator's rights."""
    assert not allows("hub", KARPENTER, "iam:PassRole", f"{IAM}role/break-glass", TO_EC2)


@pytest.mark.parametrize(("env", "allowed"), [("nonprod", True), ("prod", False)])
def test_the_role_for_spot_is_created_only_where_spot_is_used(env, allowed):
    """A new account lacks it."""
    service = "spot.amazonaws.com"
    role = f"arn:aws:iam::{environment(env).spec.account}:role/aws-service-role/{service}/AWSServiceRoleForEC2Spot"
    assert allows(env, KARPENTER, "iam:CreateServiceLinkedRole", role, {"iam:AWSServiceName": service}) == allowed


@pytest.mark.parametrize("name", [KARPENTER, LBC, VELERO, "external-dns"])
def test_only_reading_is_allowed_on_all_resources(name):
    """Each action is named, and the policy fits the 10,240 characters of a role's inline policies."""
    (role,) = component(environment("nonprod"), name).pod_roles
    assert [action for statement in role.statements for action in statement["Action"] if "*" in action] == []
    anywhere = [
        action.partition(":")[2] for each in role.statements if each["Resource"] == "*" for action in each["Action"]
    ]
    assert [
        each for each in anywhere if not each.startswith(("Describe", "List", "GetProducts", "GetManagedResource"))
    ] == []
    assert len(json.dumps(role.statements, separators=(",", ":"))) < 9000


@pytest.mark.parametrize("env", ["nonprod", "prod"])
def test_velero_has_valid_needs(env):
    """Its bucket is the one in its values, and no backup expires while it is locked."""
    part = component(environment(env), VELERO)
    findings = read_needs(needs.render(part.needs), "needs.json")[1]
    assert [finding.message for finding in findings if not finding.message.startswith("no endpoint")] == []
    (bucket,), values = part.needs.buckets, part.release.values
    assert [each["bucket"] for each in values["configuration"]["backupStorageLocation"]] == [bucket.name]
    hours = [int(schedule["template"]["ttl"].partition("h")[0]) for schedule in values["schedules"].values()]
    assert min(hours) >= bucket.lock_days * 24
