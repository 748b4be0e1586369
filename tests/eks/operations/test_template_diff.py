"""Templates are compared by resource, with an excerpt of cfn-lint's schemas."""

import copy

import pytest

from sightline_eks.operations.changes import template_diff
from sightline_eks.operations.changes.deployment import resolve
from sightline_eks.operations.changes.template_diff import compare_templates
from tests.eks.effects.builders import resource, template
from tests.eks.operations import schemas
from tests.support.tables import table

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


@pytest.mark.slow
def test_the_excerpt_agrees_with_cfn_lint():
    for kind in schemas.REPLACING:
        ours, real = schemas.find_schema(kind), template_diff._find_schema(kind)
        assert set(ours.replacing) <= set(real.replacing), kind
        assert set(ours.may_replace) <= set(real.may_replace), kind
        assert (kind in schemas.STATEFUL) == template_diff._is_stateful(kind), kind
    assert template_diff._find_schema("Acme::Shop::Till") is None


@pytest.mark.usefixtures("few_schemas")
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


@pytest.mark.usefixtures("few_schemas")
def test_a_replacement_reaches_what_refers_to_it():
    """A new VPC needs new subnets, which the cluster must be told about."""
    found = compare(Vpc={"CidrBlock": "10.1.0.0/16"})
    assert {name: each[0] for name, each in found.items()} == {
        "Vpc": "replace",
        "Subnet": "replace",
        "Cluster": "update",
    }


def launch(disk, version="LatestVersionNumber"):
    data = {"LaunchTemplateData": {"Disk": disk}} if disk else {}
    group = resource("EKS::Nodegroup", LaunchTemplate={"Version": {"Fn::GetAtt": ["Launch", version]}})
    return template(Launch=resource("EC2::LaunchTemplate", **data), It=group)


def beside_vpc(number, reference):
    vpcs = {"Vpc": resource("EC2::VPC", CidrBlock=f"10.{number}.0.0/16"), "Vpc2": resource("EC2::VPC")}
    return template(It=resource("EC2::Subnet", VpcId=reference), **vpcs)


def one(kind="EC2::VPC", attributes=None, **properties):
    return template(It=resource(kind, **properties) | (attributes or {}))


RETAINED = "the old resource is retained, outside of the stack"


@pytest.mark.usefixtures("few_schemas")
@table(
    ("before", "after", "action", "reason"),
    {
        "the latest version of a changed launch template": (launch(20), launch(40), "update", ""),
        "of the same one": (launch(20), launch(20), "keep", ""),
        "its default version": (launch(20, "DefaultVersionNumber"), launch(40, "DefaultVersionNumber"), "keep", ""),
        "a text that names a replaced resource": (
            *(beside_vpc(n, {"Fn::Sub": "${Vpc.Id}"}) for n in (1, 2)),
            "replace",
            "replaced because of VpcId",
        ),
        "one that names another": (*(beside_vpc(n, {"Fn::Sub": "${Vpc2}"}) for n in (1, 2)), "keep", ""),
        "only the order": (one(), one(attributes={"DependsOn": ["Other"]}), "keep", ""),
        "an attribute": (one(), one(attributes={"DeletionPolicy": "Retain"}), "update", ""),
        "another type": (one(), one("EC2::EIP"), "update", "will fail: a type cannot be changed"),
        "it is retained": (one(attributes={"DeletionPolicy": "RetainExceptOnCreate"}), {}, "delete", RETAINED),
        "it is not": (one(attributes={"DeletionPolicy": "Delete"}), {}, "delete", ""),
        "a name that stays": (
            one("EKS::Nodegroup", NodegroupName="a"),
            one("EKS::Nodegroup", NodegroupName="a", InstanceTypes=["m"]),
            "replace",
            "replaced because of InstanceTypes; will fail unless NodegroupName changes too",
        ),
        "a name that AWS chooses": (
            one("EKS::Nodegroup"),
            one("EKS::Nodegroup", InstanceTypes=["m"]),
            "replace",
            "replaced because of InstanceTypes",
        ),
    },
)
def test_the_action_and_its_reason(before, after, action, reason):
    (change,) = (change for change in compare_templates(before, after) if change.key == "It")
    assert (change.action, change.reason, change.fails) == (action, reason, "will fail" in reason)
    assert not change.stateful


@pytest.mark.usefixtures("few_schemas")
def test_other_sections_count_only_for_a_stack_that_stays():
    described = one() | {"Description": "new"}
    for before, after, keys in (
        (one(), described, ["It", "settings"]),
        ({}, described, ["It"]),
        (described, {}, ["It"]),
    ):
        assert [change.key for change in compare_templates(before, after)] == keys


@pytest.mark.parametrize(
    ("operator", "parts", "holds"),
    [("And", "Yes Yes", True), ("And", "Yes No", False), ("Or", "No Yes", True), ("Or", "No No", False)],
)
def test_conditions_are_combined(operator, parts, holds):
    conditions = {"Yes": {"Fn::Equals": [1, 1]}, "No": {"Fn::Equals": [1, 2]}}
    conditions["Both"] = {f"Fn::{operator}": [{"Condition": name} for name in parts.split()]}
    names = [{"Fn::If": ["Both", {"Fn::Sub": "${Size}-${Other}"}, {"Ref": "AWS::NoValue"}]}]
    declared = {"Parameters": {"Size": {"Default": 3}}, "Conditions": conditions, "Outputs": {"It": {"Value": names}}}
    resolved = resolve(declared, {"Other": "not declared"})
    assert resolved["Outputs"]["It"]["Value"] == [{"Fn::Sub": "3-${Other}"}] * holds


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
