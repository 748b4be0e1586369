"""A stand-in for cfn-lint, whose import takes seconds. `test_template_diff.py` compares it with the real one."""

import pytest

from sightline_eks.operations.changes import template_diff

REPLACING = {
    "AWS::EC2::EIP": ["Address"],
    "AWS::EC2::Instance": [],
    "AWS::EC2::LaunchTemplate": ["LaunchTemplateName"],
    "AWS::EC2::SecurityGroup": ["GroupDescription", "GroupName", "VpcId"],
    "AWS::EC2::SecurityGroupEgress": ["FromPort"],
    "AWS::EC2::SecurityGroupIngress": ["FromPort"],
    "AWS::EC2::Subnet": ["AvailabilityZone", "VpcId"],
    "AWS::EC2::VPC": ["CidrBlock"],
    "AWS::EKS::Addon": ["AddonName"],
    "AWS::EKS::Cluster": ["Name", "KubernetesNetworkConfig.ServiceIpv4Cidr"],
    "AWS::EKS::Nodegroup": ["InstanceTypes", "NodegroupName"],
    "AWS::EKS::PodIdentityAssociation": ["Namespace", "ServiceAccount"],
    "AWS::KMS::Key": [],
    "AWS::Logs::LogGroup": ["LogGroupName"],
    "AWS::Route53::HostedZone": ["Name"],
    "AWS::S3::Bucket": ["BucketName"],
}
"""Some of the properties whose change replaces a resource."""
MAY_REPLACE = {"AWS::EC2::Instance": ["InstanceType"]}
STATEFUL = {"AWS::KMS::Key", "AWS::Logs::LogGroup", "AWS::S3::Bucket", *template_diff._ALSO_STATEFUL}


def find_schema(kind):
    if kind not in REPLACING:
        return None
    pointers = (tuple(tuple(name.split(".")) for name in names.get(kind, ())) for names in (REPLACING, MAY_REPLACE))
    return template_diff.Schema(*pointers)


@pytest.fixture
def few_schemas(monkeypatch):
    monkeypatch.setattr(template_diff, "_find_schema", find_schema)
    monkeypatch.setattr(template_diff, "_is_stateful", STATEFUL.__contains__)
