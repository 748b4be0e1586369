"""What CloudFormation's handlers do for the resource types of our templates, by the public API of moto.

A handler takes each property that it passes on out of `given`; `cloudformation` fails on what is left. `old` is the
resource of an earlier deployment. boto3 checks the parameters, and moto what they name.
"""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable

Json = dict[str, Any]


@dataclass
class Made:
    """A resource of a stack, with the attributes that moto reads. `remove` deletes it."""

    physical_resource_id: str
    arn: str = ""
    remove: Callable[[], object] | None = None
    logical_resource_id: str = ""
    cf_resource_type: str = ""
    resolved: Json = field(default_factory=dict)

    def get_cfn_attribute(self, name: str) -> str:
        assert name == "Arn", name
        assert self.arn, f"{self.cf_resource_type} has no Arn"
        return self.arn


@dataclass(frozen=True)
class Call:
    """One creation or update; `name` is for a resource that has none."""

    client: Callable[..., Any]
    region: str
    name: str
    given: Json
    old: Made | None


def _key(call: Call) -> Made:
    kms, given = call.client("kms"), call.given
    multi_region = given.pop("MultiRegion", False)
    key = kms.describe_key(KeyId=call.old.arn) if call.old else kms.create_key(MultiRegion=multi_region)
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
            rule["Filter"] = {"Prefix": ""}
            if "ExpiredObjectDeleteMarker" in rule:
                rule["Expiration"] = {"ExpiredObjectDeleteMarker": rule.pop("ExpiredObjectDeleteMarker")}
        s3.put_bucket_lifecycle_configuration(Bucket=name, LifecycleConfiguration=lifecycle)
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
    name = call.old.physical_resource_id if call.old else call.name
    if call.old:
        iam.update_assume_role_policy(RoleName=name, PolicyDocument=trust)
    else:
        iam.create_role(RoleName=name, Path=path, AssumeRolePolicyDocument=trust)
    role = iam.update_role_description(RoleName=name, Description=given.pop("Description", ""))["Role"]
    return Made(name, role["Arn"], lambda: iam.delete_role(RoleName=name))


def _policy(call: Call) -> Made:
    iam, given = call.client("iam"), call.given
    (role,), name = given.pop("Roles"), given.pop("PolicyName")
    iam.put_role_policy(RoleName=role, PolicyName=name, PolicyDocument=json.dumps(given.pop("PolicyDocument")))
    return Made(f"{name}|{role}", remove=lambda: iam.delete_role_policy(RoleName=role, PolicyName=name))


def _association(call: Call) -> Made:
    eks, given = call.client("eks"), call.given
    if call.old and call.old.remove:
        call.old.remove()
    cluster = given.pop("ClusterName")
    made = eks.create_pod_identity_association(
        clusterName=cluster,
        namespace=given.pop("Namespace"),
        serviceAccount=given.pop("ServiceAccount"),
        roleArn=given.pop("RoleArn"),
    )["association"]
    where = {"clusterName": cluster, "associationId": made["associationId"]}
    return Made(made["associationArn"], remove=lambda: eks.delete_pod_identity_association(**where))


HANDLERS: dict[str, Callable[[Call], Made]] = {
    "AWS::KMS::Key": _key,
    "AWS::KMS::ReplicaKey": _replica_key,
    "AWS::KMS::Alias": _alias,
    "AWS::S3::Bucket": _bucket,
    "AWS::S3::BucketPolicy": _bucket_policy,
    "AWS::IAM::Role": _role,
    "AWS::IAM::Policy": _policy,
    "AWS::EKS::PodIdentityAssociation": _association,
}
FIXED = ("MultiRegion", "PrimaryKeyArn", "AliasName", "BucketName", "Bucket", "Path")
"""The properties whose change replaces a resource, or fails. Here it fails."""
