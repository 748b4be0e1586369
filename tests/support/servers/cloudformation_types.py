"""What CloudFormation's handlers do for the resource types of our templates, by the public API of moto.

A handler takes each property that it passes on out of `given`; `cloudformation` fails on what is left. `old` is the
resource of an earlier deployment. boto3 checks the parameters, and moto what they name.
"""

import json
from collections.abc import Callable
from functools import cache
from typing import Any

from tests.support.servers import cloudformation_ec2, cloudformation_eks, cloudformation_services
from tests.support.servers.cloudformation_calls import Call, Json, Made


def _key(call: Call) -> Made:
    kms, given = call.client("kms"), call.given
    fixed = {name: given.pop(name) for name in ("KeySpec", "KeyUsage") if name in given}
    fixed["MultiRegion"] = given.pop("MultiRegion", False)
    key = kms.describe_key(KeyId=call.old.arn) if call.old else kms.create_key(**fixed)
    if given.pop("EnableKeyRotation", False):
        kms.enable_key_rotation(KeyId=key["KeyMetadata"]["KeyId"])
    return _configure_key(call, key["KeyMetadata"])


def _replica_key(call: Call) -> Made:
    from moto.kms.models import kms_backends

    _, _, _, region, account, name = call.given.pop("PrimaryKeyArn").split(":")
    key = name.removeprefix("key/")
    if not call.old:
        primary = call.client("kms", region)
        assert primary.describe_key(KeyId=key)["KeyMetadata"]["MultiRegion"], f"{key} is not a multi-Region key"
        primary.replicate_key(KeyId=key, ReplicaRegion=call.region)
        # moto's replica shares the aliases of its primary key; KMS gives it none.
        kms_backends[account][call.region].keys[key].aliases = {}
    return _configure_key(call, call.client("kms").describe_key(KeyId=key)["KeyMetadata"])


def _configure_key(call: Call, metadata: Json) -> Made:
    kms, given, key = call.client("kms"), call.given, metadata["KeyId"]
    kms.put_key_policy(KeyId=key, PolicyName="default", Policy=json.dumps(given.pop("KeyPolicy")))
    kms.update_key_description(KeyId=key, Description=given.pop("Description", ""))
    if tags := given.pop("Tags", None):
        kms.tag_resource(KeyId=key, Tags=[{"TagKey": tag["Key"], "TagValue": tag["Value"]} for tag in tags])
    days = given.pop("PendingWindowInDays", 30)
    return Made(key, metadata["Arn"], lambda: kms.schedule_key_deletion(KeyId=key, PendingWindowInDays=days))


def _alias(call: Call) -> Made:
    kms, name = call.client("kms"), call.given.pop("AliasName")
    (kms.update_alias if call.old else kms.create_alias)(AliasName=name, TargetKeyId=call.given.pop("TargetKeyId"))
    return Made(name, remove=lambda: kms.delete_alias(AliasName=name))


def _bucket(call: Call) -> Made:
    s3, given = call.client("s3"), call.given
    name, locked = given.pop("BucketName"), given.pop("ObjectLockEnabled", False)
    if not call.old:
        where = {} if call.region == "us-east-1" else {"CreateBucketConfiguration": {"LocationConstraint": call.region}}
        s3.create_bucket(Bucket=name, ObjectLockEnabledForBucket=locked, **where)
    for setting, put in (
        ("VersioningConfiguration", s3.put_bucket_versioning),
        ("PublicAccessBlockConfiguration", s3.put_public_access_block),
        ("OwnershipControls", s3.put_bucket_ownership_controls),
        ("ObjectLockConfiguration", s3.put_object_lock_configuration),
    ):
        if setting in given:
            put(Bucket=name, **{setting: given.pop(setting)})
    if encryption := given.pop("BucketEncryption", None):
        rules = {"Rules": _in_api_terms(encryption["ServerSideEncryptionConfiguration"])}
        s3.put_bucket_encryption(Bucket=name, ServerSideEncryptionConfiguration=rules)
    if lifecycle := _in_api_terms(given.pop("LifecycleConfiguration", None)):
        for rule in lifecycle["Rules"]:
            rule["Filter"] = {"Prefix": rule.pop("Prefix", "")}
            if "ExpirationInDays" in rule:
                rule["Expiration"] = {"Days": rule.pop("ExpirationInDays")}
            if "ExpiredObjectDeleteMarker" in rule:
                rule["Expiration"] = {"ExpiredObjectDeleteMarker": rule.pop("ExpiredObjectDeleteMarker")}
        s3.put_bucket_lifecycle_configuration(Bucket=name, LifecycleConfiguration=lifecycle)
    if tags := given.pop("Tags", None):
        s3.put_bucket_tagging(Bucket=name, Tagging={"TagSet": tags})
    _replicate(call, name)
    return Made(name, f"arn:{s3.meta.partition}:s3:::{name}", lambda: s3.delete_bucket(Bucket=name))


def _replicate(call: Call, name: str) -> None:
    s3, given = call.client("s3"), call.given
    if replication := _in_api_terms(given.pop("ReplicationConfiguration", None)):
        for rule in replication["Rules"]:
            # S3 requires this of the destination; moto does not.
            replica = rule["Destination"]["Bucket"].rpartition(":")[2]
            assert s3.get_bucket_versioning(Bucket=replica).get("Status") == "Enabled", f"{replica} is not versioned"
        s3.put_bucket_replication(Bucket=name, ReplicationConfiguration=replication)
    elif call.old:
        s3.delete_bucket_replication(Bucket=name)


def _in_api_terms(value: Any) -> Any:
    names = {"Id": "ID", "ServerSideEncryptionByDefault": "ApplyServerSideEncryptionByDefault"}
    if isinstance(value, dict):
        return {names.get(key, key): _in_api_terms(each) for key, each in value.items()}
    return [_in_api_terms(each) for each in value] if isinstance(value, list) else value


def _bucket_policy(call: Call) -> Made:
    s3, name = call.client("s3"), call.given.pop("Bucket")
    s3.put_bucket_policy(Bucket=name, Policy=json.dumps(call.given.pop("PolicyDocument")))
    return Made(name, remove=lambda: s3.delete_bucket_policy(Bucket=name))


def _role(call: Call) -> Made:
    iam, given = call.client("iam"), call.given
    trust, path = json.dumps(given.pop("AssumeRolePolicyDocument")), given.pop("Path", "/")
    name = given.pop("RoleName", call.old.physical_resource_id if call.old else call.name)
    if call.old:
        _empty_role(iam, name, call.old.resolved["Properties"])
        iam.update_assume_role_policy(RoleName=name, PolicyDocument=trust)
    else:
        iam.create_role(RoleName=name, Path=path, AssumeRolePolicyDocument=trust)
    role = iam.update_role_description(RoleName=name, Description=given.pop("Description", ""))["Role"]
    if tags := given.pop("Tags", None):
        iam.tag_role(RoleName=name, Tags=tags)
    if boundary := given.pop("PermissionsBoundary", None):
        # IAM refuses a boundary that does not exist, and moto checks only its form.
        iam.get_policy(PolicyArn=boundary)
        iam.put_role_permissions_boundary(RoleName=name, PermissionsBoundary=boundary)
    elif call.old and "PermissionsBoundary" in call.old.resolved["Properties"]:
        iam.delete_role_permissions_boundary(RoleName=name)
    policies = call.take("Policies", "ManagedPolicyArns")
    for each in policies.get("Policies", ()):
        iam.put_role_policy(RoleName=name, **each | {"PolicyDocument": json.dumps(each["PolicyDocument"])})
    for arn in policies.get("ManagedPolicyArns", ()):
        _load_managed_policy(call, arn)
        iam.attach_role_policy(RoleName=name, PolicyArn=arn)

    def remove() -> None:
        _empty_role(iam, name, policies)
        iam.delete_role(RoleName=name)

    return Made(name, role["Arn"], remove)


def _empty_role(iam: Any, name: str, properties: Json) -> None:
    for each in properties.get("Policies", ()):
        iam.delete_role_policy(RoleName=name, PolicyName=each["PolicyName"])
    for arn in properties.get("ManagedPolicyArns", ()):
        iam.detach_role_policy(RoleName=name, PolicyArn=arn)


def _load_managed_policy(call: Call, arn: str) -> None:
    """Give the account one of AWS's policies, if moto's list has it. Loading all takes seconds for each account."""
    from moto.iam.models import AWSManagedPolicy, iam_backends

    name = arn.rpartition("/")[2]
    assert name in _read_managed_policies(), f"AWS has no policy {name}"
    policy = AWSManagedPolicy.from_data(name, call.account, call.region, _read_managed_policies()[name])
    iam_backends[call.account]["aws"].managed_policies.setdefault(policy.arn, policy)


@cache
def _read_managed_policies() -> Json:
    from moto.iam.aws_managed_policies import aws_managed_policies_data

    return dict(json.loads(aws_managed_policies_data))


def _policy(call: Call) -> Made:
    iam, given = call.client("iam"), call.given
    (role,), name = given.pop("Roles"), given.pop("PolicyName")
    iam.put_role_policy(RoleName=role, PolicyName=name, PolicyDocument=json.dumps(given.pop("PolicyDocument")))
    return Made(f"{name}|{role}", remove=lambda: iam.delete_role_policy(RoleName=role, PolicyName=name))


HANDLERS: dict[str, Callable[[Call], Made]] = {
    "AWS::KMS::Key": _key,
    "AWS::KMS::ReplicaKey": _replica_key,
    "AWS::KMS::Alias": _alias,
    "AWS::S3::Bucket": _bucket,
    "AWS::S3::BucketPolicy": _bucket_policy,
    "AWS::IAM::Role": _role,
    "AWS::IAM::Policy": _policy,
    **cloudformation_ec2.HANDLERS,
    **cloudformation_eks.HANDLERS,
    **cloudformation_services.HANDLERS,
}
FIXED = ("MultiRegion", "PrimaryKeyArn", "AliasName", "BucketName", "Bucket", "Path", "RoleName")
"""The properties whose change replaces a resource, or fails. Here it fails."""
