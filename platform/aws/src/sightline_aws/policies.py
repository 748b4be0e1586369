"""Makes the resource policies of keys and buckets, and the permissions for replication.

They allow what the roles need, and deny everything else explicitly, so that no other policy can allow it. Conditions:
https://docs.aws.amazon.com/kms/latest/developerguide/conditions-kms.html and
https://docs.aws.amazon.com/AmazonS3/latest/userguide/amazon-s3-policy-keys.html. Replication:
https://docs.aws.amazon.com/AmazonS3/latest/userguide/replication-config-for-kms-objects.html
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from sightline_aws import iam
from sightline_aws.iam import Statement, Text, allow, below, document

if TYPE_CHECKING:
    from sightline_aws.needs import AwsNeeds, Bucket, Key

USE = ("kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*")
_WRITE_REPLICA = ("kms:Encrypt", "kms:GenerateDataKey")
_OBJECTS = ("s3:GetObject", "s3:GetObjectVersion", "s3:PutObject*", "s3:DeleteObject", "s3:Replicate*")
_SETTINGS = (
    "s3:DeleteBucketPolicy",
    "s3:PutBucket*",
    "s3:PutEncryptionConfiguration",
    "s3:PutLifecycleConfiguration",
    "s3:PutReplicationConfiguration",
)


@dataclass(frozen=True, slots=True)
class Arns:
    """The ARNs in one region: of the resources (`key/NAME`, `bucket/NAME`), the roles and the administrators.

    `replication` has the role that S3 copies a bucket with, by the name of the bucket. In the region of the replicas,
    which is set up before these roles exist, `replication` has patterns, and `account` is the ARN of their account.
    `administration` has the actions of the administrators on a key.
    """

    region: str
    resources: Mapping[str, Text]
    roles: Mapping[str, Text]
    administrators: list[str] | dict[str, Any]
    replication: Mapping[str, Text] = field(default_factory=dict)
    account: Text | None = None
    administration: tuple[str, ...] = iam.ADMINISTRATION

    @classmethod
    def unknown(cls, needs: AwsNeeds, region: str) -> Arns:
        """Return placeholders (`${key/NAME}`, `${role/NAME}`), for another tool than CloudFormation to replace."""
        names = [*(f"key/{key.name}" for key in needs.keys), *(f"bucket/{bucket.name}" for bucket in needs.buckets)]
        return cls(
            region,
            {name: f"${{{name}}}" for name in names},
            {role.name: f"${{role/{role.name}}}" for role in needs.roles},
            ["${administrators}"],
            {bucket.name: "${role/replication}" for bucket in needs.buckets if bucket.replica_region},
        )


def key_policy(needs: AwsNeeds, key: Key, arns: Arns) -> dict[str, Any]:
    """Return the policy of a key. The key of a bucket only works through S3."""
    statements = iam.key_policy(needs, key.name, arns.roles, arns.administrators, arns.administration)["Statement"]
    buckets = [bucket.name for bucket in needs.buckets if bucket.key == key.name]
    copiers = [arns.replication[bucket] for bucket in buckets if bucket in arns.replication]
    via = _through_s3(arns.region)
    if key.multi_region and needs.replica_region:
        there = {"StringEquals": {"kms:ReplicaRegion": needs.replica_region}}
        statements.append(allow("Replica", ("kms:ReplicateKey",), "*", arns.administrators, there))
    if copiers and arns.account:
        # A principal cannot be a pattern, but a condition can.
        only = {"StringEquals": via, "ArnLike": {"aws:PrincipalArn": copiers}}
        statements.append(allow("Replication", _WRITE_REPLICA, "*", arns.account, only))
    elif copiers:
        statements.append(allow("Replication", ("kms:Decrypt",), "*", copiers, {"StringEquals": via}))
    early = {"NumericLessThan": {"kms:ScheduleKeyDeletionPendingWindowInDays": str(key.deletion_window_days)}}
    statements += [
        _deny("UseByOthers", USE, "*", _other_than([*_users(needs, f"key/{key.name}", arns), *copiers])),
        # A grant would allow the use of the key without a policy.
        _deny("Grants", ("kms:CreateGrant",), "*"),
        _deny("EarlyDeletion", ("kms:ScheduleKeyDeletion",), "*", early),
        _deny("Lockout", ("kms:PutKeyPolicy",), "*", {"Bool": {"kms:BypassPolicyLockoutSafetyCheck": "true"}}),
    ]
    if key.rotation:
        statements.append(_deny("RotationOff", ("kms:DisableKeyRotation",), "*"))
    if buckets:
        statements.append(_deny("UseWithoutS3", USE, "*", {"StringNotEquals": via}))
    return document(statements)


def bucket_policy(needs: AwsNeeds, bucket: Bucket, arns: Arns, alias: str = "") -> dict[str, Any]:
    """Return the policy of a bucket; `alias` is that of its key, if it differs from the key's name.

    It requires TLS and the bucket's key. Only the roles reach objects, only the administrators change settings, and
    nobody deletes a version.
    """
    arn = arns.resources[f"bucket/{bucket.name}"]
    objects = below(arn, "*")
    copiers = [arns.replication[bucket.name]] if bucket.name in arns.replication else []
    users = [*_users(needs, f"bucket/{bucket.name}", arns), *copiers]
    header = "s3:x-amz-server-side-encryption-aws-kms-key-id"
    # Without the header, S3 uses the bucket's default, which is this key. `IfExists` would deny that, too.
    # The header is compared as sent, and clients send the alias. Replication names its key in its own rule.
    keys = [arns.resources[f"key/{bucket.key}"], f"alias/{alias or bucket.key}"]
    other_key = {"StringNotEquals": {header: keys}, "Null": {header: "false"}, **_other_than(copiers)}
    return document(
        [
            _deny("Plaintext", ("s3:*",), [arn, objects], {"Bool": {"aws:SecureTransport": "false"}}),
            _deny("OtherKeys", ("s3:PutObject",), objects, other_key),
            _deny("ObjectsToOthers", _OBJECTS, objects, _other_than(users)),
            _deny("Deletion", ("s3:DeleteObjectVersion", "s3:BypassGovernanceRetention"), objects),
            _deny("BucketDeletion", ("s3:DeleteBucket",), arn),
            # CloudFormation updates the bucket with the rights of who deploys. No setting unlocks a locked version.
            _deny("SettingsToOthers", _SETTINGS, arn, _other_than(arns.administrators)),
        ]
    )


def replication_policy(bucket: Bucket, region: str, *, source: Text, key: Text, replica: Text, keys: Text) -> Any:
    """Return the permission policy of the role that copies a bucket.

    Args:
        bucket: the bucket.
        region: its region.
        source: its ARN.
        key: the ARN of its key.
        replica: the ARN of its replica.
        keys: a pattern for the ARN of the replica's key, which is in another stack.
    """
    read = ("s3:GetObjectVersionForReplication", "s3:GetObjectVersionAcl", "s3:GetObjectVersionTagging")
    locks = ("s3:GetObjectRetention", "s3:GetObjectLegalHold")
    write = ("s3:ReplicateObject", "s3:ReplicateDelete", "s3:ReplicateTags")
    for_replica = {
        "StringEquals": _through_s3(bucket.replica_region),
        "StringLike": {"kms:EncryptionContext:aws:s3:arn": below(replica, "*")},
    }
    return document(
        [
            allow("List", ("s3:GetReplicationConfiguration", "s3:ListBucket"), source),
            allow("Read", (*read, *locks), below(source, "*")),
            allow("Write", write, below(replica, "*")),
            allow("Decrypt", ("kms:Decrypt",), key, condition={"StringEquals": _through_s3(region)}),
            allow("Encrypt", _WRITE_REPLICA, keys, condition=for_replica),
        ]
    )


def _users(needs: AwsNeeds, resource: str, arns: Arns) -> list[Text]:
    return [arns.roles[role.name] for role in needs.roles if any(grant.resource == resource for grant in role.grants)]


def _through_s3(region: str) -> dict[str, str]:
    # The suffix is the same in all partitions.
    return {"kms:ViaService": f"s3.{region}.amazonaws.com"}


def _other_than(principals: Any) -> dict[str, Any]:
    return {"ArnNotEquals": {"aws:PrincipalArn": principals}} if principals else {}


def _deny(sid: str, actions: tuple[str, ...], on: Any, condition: Mapping[str, Any] | None = None) -> Statement:
    statement = {"Sid": f"Deny{sid}", "Effect": "Deny", "Principal": "*", "Action": list(actions), "Resource": on}
    return statement | ({"Condition": condition} if condition else {})
