"""Makes one CloudFormation template of a component's resources, for its region and that of its replicas.

A stack only creates resources in its own region. So the template has the resources of both, with conditions where they
differ. docs/eks/aws-policies.md has the order of the deployments.
"""

import json
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from sightline_aws.names import identifier
from sightline_aws.resources import PARAMETERS, Json, Stack, arn_of

if TYPE_CHECKING:
    from sightline_aws.needs import AwsNeeds

_MAX_LINE_LENGTH = 200
_NO_KEY = "none"
_RECOVERING = {"Fn::Equals": [{"Ref": "Recovery"}, "true"]}
_WITH_ARN = {"AWS::KMS::Key", "AWS::KMS::ReplicaKey", "AWS::S3::Bucket", "AWS::IAM::Role"}
_PARAMETERS = {
    "ClusterName": {
        "Type": "String",
        "Description": "The name of the EKS cluster, which needs the add-on eks-pod-identity-agent.",
        "AllowedPattern": "[0-9A-Za-z][A-Za-z0-9_-]{0,99}",
        "ConstraintDescription": "must be the name of an EKS cluster, not its ARN",
    },
    "KeyAdministrators": {
        "Type": "CommaDelimitedList",
        "Description": "The ARNs of the IAM roles or users that manage the keys and buckets. Include who deploys.",
        # `root` would make administrators of all who have an IAM policy, and a session never equals aws:PrincipalArn.
        "AllowedPattern": r"arn:aws[a-z-]*:iam::[0-9]{12}:(role|user)/[\w+=.@/-]+",
        "ConstraintDescription": "must be ARNs of IAM roles or users, as aws iam get-role prints them",
    },
}


def template(needs: AwsNeeds, region: str) -> Json:
    """Return the template for a component in a region. The needs must have no findings of `reader.read_needs`."""
    regions = [name for name in (region, needs.replica_region) if name]
    made = _begin(f"Keys, buckets and roles of {needs.component}", regions)
    resources = Stack(needs, region).resources()
    outputs: Json = {}
    if needs.replica_region:
        keys = [identifier(key.name) for key in needs.keys if key.multi_region]
        made["Parameters"] |= _replica_parameters(needs)
        made["Conditions"] = _conditions(needs.replica_region, keys)
        resources = _merge(resources, Stack(_replicated(needs), needs.replica_region, region).resources())
        if keys:
            outputs["ReplicaParameters"] = {"Condition": "InPrimaryRegion", **make_replica_output(needs)}
    return made | {"Resources": resources, "Outputs": outputs | _list_arns(resources)}


def replica_template(needs: AwsNeeds, region: str, administration: tuple[str, ...]) -> Json:
    """Return a template for only the region of the replicas, if the resources in `region` have a `Host`."""
    keys = [identifier(key.name) for key in needs.keys if key.multi_region]
    host = replace(PARAMETERS, administration=administration)
    resources = Stack(_replicated(needs), needs.replica_region, region, host).resources()
    conditions = {f"{key}Replicated": _is_known(key) for key in keys}
    parameters = _replica_parameters(needs)
    if any(resource.get("Condition") == "HasCluster" for resource in resources.values()):
        conditions["HasCluster"] = _RECOVERING
    else:
        del parameters["Recovery"]
    made = _begin(f"Replicas of the keys and buckets of {needs.component}", [needs.replica_region])
    made["Parameters"] |= parameters
    return made | {"Conditions": conditions, "Resources": resources, "Outputs": _list_arns(resources)}


def make_replica_output(needs: AwsNeeds) -> Json:
    """Return the output with the IDs of the multi-Region keys, as parameters for the region of the replicas."""
    keys = [identifier(key.name) for key in needs.keys if key.multi_region]
    return {
        "Description": f"Deploy to {needs.replica_region} again with these parameters, to replicate the keys.",
        "Value": {"Fn::Sub": " ".join(f"{key}KeyId=${{{key}Key}}" for key in keys)},
    }


def render(needs: AwsNeeds, region: str) -> str:
    """Return the template as JSON."""
    return format_template(template(needs, region))


def format_template(made: Json) -> str:
    """Return a template as JSON, with short values on one line.

    `aws cloudformation deploy` needs a bucket for more than 51,200 bytes, which the usual indentation would exceed.
    """
    return _format(made, "") + "\n"


def _begin(what: str, regions: list[str]) -> Json:
    assertion = {
        "Assert": {"Fn::Contains": [regions, {"Ref": "AWS::Region"}]},
        "AssertDescription": f"Deploy this template with --region {' or '.join(regions)}",
    }
    return {
        "AWSTemplateFormatVersion": "2010-09-09",
        "Description": f"{what}, written by Sightline",
        "Parameters": dict(_PARAMETERS),
        "Rules": {"Region": {"Assertions": [assertion]}},
    }


def _list_arns(resources: Json) -> Json:
    return {
        f"{name}Arn": ({"Condition": resource["Condition"]} if "Condition" in resource else {})
        | {"Value": arn_of(name)}
        for name, resource in resources.items()
        if resource["Type"] in _WITH_ARN
    }


def _replicated(needs: AwsNeeds) -> AwsNeeds:
    """Return what the second region has: replicated buckets, their keys, multi-Region keys, and their users."""
    buckets = tuple(bucket for bucket in needs.buckets if bucket.replica_region)
    keys = tuple(key for key in needs.keys if key.multi_region or any(one.key == key.name for one in buckets))
    there = {f"bucket/{bucket.name}" for bucket in buckets} | {f"key/{key.name}" for key in keys}
    roles = (replace(role, grants=tuple(one for one in role.grants if one.resource in there)) for role in needs.roles)
    return replace(needs, keys=keys, buckets=buckets, roles=tuple(role for role in roles if role.grants))


def _replica_parameters(needs: AwsNeeds) -> Json:
    where = f"Only in {needs.replica_region}:"
    recovery = {
        "Type": "String",
        "Description": f"{where} true gives the roles to the pods of the cluster ClusterName in that region.",
        "AllowedValues": ["true", "false"],
        "Default": "false",
    }
    keys = {
        f"{identifier(key.name)}KeyId": {
            "Type": "String",
            "Description": f"{where} the ID of the key alias/{key.name}, from the output ReplicaParameters.",
            "AllowedPattern": f"{_NO_KEY}|mrk-[0-9a-f-]+",
            "ConstraintDescription": "must be the ID of a multi-Region key, which begins with mrk-",
            "Default": _NO_KEY,
        }
        for key in needs.keys
        if key.multi_region
    }
    return {"Recovery": recovery, **keys}


def _conditions(replica_region: str, keys: list[str]) -> Json:
    there = {"Fn::Equals": [{"Ref": "AWS::Region"}, replica_region]}
    return {
        "InPrimaryRegion": {"Fn::Not": [there]},
        "HasCluster": {"Fn::Or": [{"Condition": "InPrimaryRegion"}, _RECOVERING]},
        **{f"{key}Replicated": {"Fn::And": [there, _is_known(key)]} for key in keys},
    }


def _is_known(key: str) -> Json:
    return {"Fn::Not": [{"Fn::Equals": [{"Ref": f"{key}KeyId"}, _NO_KEY]}]}


def _merge(primary: Json, replica: Json) -> Json:
    """Return the resources of both regions. Those that only the replica has bring their own conditions."""
    both = {
        name: _either(resource, replica[name]) if name in replica else resource | {"Condition": "InPrimaryRegion"}
        for name, resource in primary.items()
    }
    return both | {name: resource for name, resource in replica.items() if name not in primary}


def _either(primary: Any, replica: Any) -> Any:
    """Return a value that is `primary` in the first region and `replica` in the other, with few `Fn::If`."""
    if primary == replica:
        return primary
    if _is_structure(primary) and _is_structure(replica):
        nothing = {"Ref": "AWS::NoValue"}
        return {key: _either(primary.get(key, nothing), replica.get(key, nothing)) for key in primary | replica}
    if isinstance(primary, list) and isinstance(replica, list) and len(primary) == len(replica):
        return [_either(*pair) for pair in zip(primary, replica, strict=True)]
    return {"Fn::If": ["InPrimaryRegion", primary, replica]}


def _is_structure(value: Any) -> bool:
    return isinstance(value, dict) and not any(key == "Ref" or key.startswith("Fn::") for key in value)


def _format(value: Any, indent: str) -> str:
    line, inner = json.dumps(value), f"{indent} "
    if len(line) <= _MAX_LINE_LENGTH or not isinstance(value, dict | list):
        return line
    if isinstance(value, list):
        return "[\n" + ",\n".join(inner + _format(item, inner) for item in value) + f"\n{indent}]"
    lines = (f"{inner}{json.dumps(key)}: {_format(item, inner)}" for key, item in value.items())
    return "{\n" + ",\n".join(lines) + f"\n{indent}}}"
