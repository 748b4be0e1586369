"""Makes the policy of the controller's role: it changes load balancers and security groups with the cluster's tag.

https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/deploy/installation/#configure-iam
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.components._addon import allow, allow_in_region, list_arns

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment

_ELB = "elasticloadbalancing"
_REQUEST_TAG, _RESOURCE_TAG = "aws:RequestTag/elbv2.k8s.aws/cluster", "aws:ResourceTag/elbv2.k8s.aws/cluster"
_READ_EC2 = """
    DescribeAccountAttributes DescribeAddresses DescribeAvailabilityZones DescribeInstances DescribeInternetGateways
    DescribeNetworkInterfaces DescribeRouteTables DescribeSecurityGroups DescribeSubnets DescribeTags
    DescribeVpcPeeringConnections DescribeVpcs
"""
_READ_ELB = """
    DescribeCapacityReservation DescribeListenerAttributes DescribeListenerCertificates DescribeListeners
    DescribeLoadBalancerAttributes DescribeLoadBalancers DescribeRules DescribeSSLPolicies DescribeTags
    DescribeTargetGroupAttributes DescribeTargetGroups DescribeTargetHealth DescribeTrustStores
"""
_CHANGE = """
    CreateListener DeleteLoadBalancer DeleteTargetGroup DeregisterTargets ModifyCapacityReservation
    ModifyLoadBalancerAttributes ModifyTargetGroup ModifyTargetGroupAttributes RegisterTargets SetIpAddressType
    SetSecurityGroups SetSubnets
"""
_CHANGE_LISTENERS = """
    AddListenerCertificates AddTags CreateRule DeleteListener DeleteRule ModifyListener ModifyListenerAttributes
    ModifyRule RemoveListenerCertificates RemoveTags SetRulePriorities
"""


def list_statements(env: Environment) -> Iterator[Json]:
    """Yield the statements."""
    service = f"{_ELB}.amazonaws.com"
    role = f"arn:aws:iam::{env.spec.account}:role/aws-service-role/{service}/AWSServiceRoleForElasticLoadBalancing"
    yield allow("CreateElbRole", "iam", "CreateServiceLinkedRole", role, StringEquals={"iam:AWSServiceName": service})
    yield allow_in_region(env, "ReadEc2", "ec2", _READ_EC2)
    yield allow_in_region(env, "ReadLoadBalancers", _ELB, _READ_ELB)
    yield allow_in_region(env, "ListCertificates", "acm", "ListCertificates")
    yield allow("ReadCertificates", "acm", "DescribeCertificate", list_arns(env, "acm", "certificate/*"))
    yield from _allow_load_balancers(env)
    yield from _allow_security_groups(env)


def _allow_load_balancers(env: Environment) -> Iterator[Json]:
    as_own, own = {_REQUEST_TAG: env.name}, {_RESOURCE_TAG: env.name}
    tagged = list_arns(env, _ELB, "loadbalancer/app/*/*", "loadbalancer/net/*/*", "targetgroup/*/*")
    creating = as_own | {f"{_ELB}:CreateAction": ["CreateLoadBalancer", "CreateTargetGroup"]}
    yield allow("CreateWithTag", _ELB, "CreateLoadBalancer CreateTargetGroup", tagged, StringEquals=as_own)
    yield allow("TagAtCreation", _ELB, "AddTags", tagged, StringEquals=creating)
    yield allow("TagOwn", _ELB, "AddTags RemoveTags", tagged, StringEquals=own, Null={_REQUEST_TAG: "true"})
    yield allow("ChangeOwn", _ELB, _CHANGE, tagged, StringEquals=own)
    # As in the makers' policy, these have no condition: tags on listeners and rules depend on a feature gate.
    listeners = list_arns(env, _ELB, "listener/*", "listener-rule/*")
    yield allow("ChangeListeners", _ELB, _CHANGE_LISTENERS, listeners)


def _allow_security_groups(env: Environment) -> Iterator[Json]:
    as_own, own = {_REQUEST_TAG: env.name}, {_RESOURCE_TAG: env.name}
    groups, vpcs = list_arns(env, "ec2", "security-group/*"), list_arns(env, "ec2", "vpc/*")
    in_vpc = {"aws:ResourceTag/Name": env.prefix}
    yield allow("UseVpc", "ec2", "CreateSecurityGroup GetSecurityGroupsForVpc", vpcs, StringEquals=in_vpc)
    yield allow("CreateGroupWithTag", "ec2", "CreateSecurityGroup", groups, StringEquals=as_own)
    creating = as_own | {"ec2:CreateAction": "CreateSecurityGroup"}
    yield allow("TagGroupAtCreation", "ec2", "CreateTags", groups, StringEquals=creating)
    yield allow("TagOwnGroups", "ec2", "CreateTags DeleteTags", groups, StringEquals=own, Null={_REQUEST_TAG: "true"})
    change = "AuthorizeSecurityGroupIngress DeleteSecurityGroup RevokeSecurityGroupIngress"
    yield allow("ChangeOwnGroups", "ec2", change, groups, StringEquals=own)
