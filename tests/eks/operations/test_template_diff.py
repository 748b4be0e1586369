"""Templates are compared by resource, with cfn-lint's schemas."""

import copy

import pytest

from sightline_eks.operations.changes.deployment import resolve
from sightline_eks.operations.changes.template_diff import compare_templates

pytestmark = pytest.mark.slow

RESOURCES = {
    "Vpc": {"Type": "AWS::EC2::VPC", "Properties": {"CidrBlock": "10.0.0.0/16"}},
    "Subnet": {"Type": "AWS::EC2::Subnet", "Properties": {"VpcId": {"Ref": "Vpc"}}},
    "Cluster": {
        "Type": "AWS::EKS::Cluster",
        "Properties": {
            "Name": "prod",
            "Version": "1.35",
            "ResourcesVpcConfig": {"SubnetIds": [{"Fn::GetAtt": ["Subnet", "SubnetId"]}]},
            "KubernetesNetworkConfig": {"ServiceIpv4Cidr": "172.20.0.0/16"},
        },
    },
    "Bucket": {"Type": "AWS::S3::Bucket", "UpdateReplacePolicy": "Retain", "Properties": {"BucketName": "a"}},
    "Logs": {"Type": "AWS::Logs::LogGroup", "Properties": {"RetentionInDays": 30}},
    "Host": {"Type": "AWS::EC2::Instance", "Properties": {"InstanceType": "t4g.micro"}},
    "Other": {"Type": "Acme::Shop::Till", "Properties": {"Size": 1}},
}


def compare(**changed):
    after = copy.deepcopy(RESOURCES)
    for name, properties in changed.items():
        if properties is None:
            del after[name]
        else:
            merged = after[name]["Properties"] | properties
            after[name]["Properties"] = {key: value for key, value in merged.items() if value is not None}
    changes = compare_templates({"Resources": RESOURCES}, {"Resources": after})
    return {each.key: (str(each.action), each.reason, each.stateful) for each in changes if each.action.modifies}


@pytest.mark.parametrize(
    ("name", "properties", "expected"),
    [
        ("Cluster", {"Version": "1.36"}, ("update", "", False)),
        ("Logs", {"RetentionInDays": None}, ("update", "", False)),
        ("Logs", None, ("delete", "STATEFUL: its data is lost", True)),
        ("Host", None, ("delete", "", False)),
        ("Host", {"InstanceType": "t4g.small"}, ("update", "may be replaced: InstanceType", False)),
        ("Other", {"Size": 2}, ("update", "unknown type: it may be replaced", False)),
        (
            "Bucket",
            {"BucketName": "b"},
            (
                "replace",
                "replaced because of BucketName; STATEFUL: the old resource is retained, outside of the stack",
                True,
            ),
        ),
        (
            "Cluster",
            {"KubernetesNetworkConfig": None},
            (
                "replace",
                (
                    "replaced because of KubernetesNetworkConfig.ServiceIpv4Cidr; STATEFUL: its data is lost; "
                    "will fail unless Name changes too"
                ),
                True,
            ),
        ),
    ],
)
def test_a_change_is_named_with_its_consequence(name, properties, expected):
    """Only the changed resource is in the plan."""
    assert compare(**{name: properties}) == {name: expected}


def test_a_replacement_reaches_what_refers_to_it():
    """A new VPC needs new subnets, which the cluster must be told about."""
    found = compare(Vpc={"CidrBlock": "10.1.0.0/16"})
    assert {name: each[0] for name, each in found.items()} == {
        "Vpc": "replace",
        "Subnet": "replace",
        "Cluster": "update",
    }


def test_parameters_decide_conditions():
    """A route exists only with its peering, and a required parameter without a value stays a reference."""
    peering = {"Ref": "Peering"}
    template = {
        "Parameters": {"Peering": {"Default": ""}, "Hub": {}},
        "Conditions": {"Peered": {"Fn::Not": [{"Fn::Equals": [peering, ""]}]}},
        "Resources": {
            "Route": {"Condition": "Peered", "Properties": {"To": peering}},
            "Link": {"Properties": {"Hub": {"Ref": "Hub"}, "Via": {"Fn::If": ["Peered", 1, {"Ref": "AWS::NoValue"}]}}},
        },
    }
    assert resolve(template, {})["Resources"] == {"Link": {"Properties": {"Hub": {"Ref": "Hub"}}}}
    assert resolve(template, {"Peering": "pcx-1", "Hub": "vpc-1"})["Resources"] == {
        "Route": {"Properties": {"To": "pcx-1"}},
        "Link": {"Properties": {"Hub": "vpc-1", "Via": 1}},
    }
