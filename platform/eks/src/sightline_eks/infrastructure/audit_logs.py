"""The delivery of audit logs to the bucket of `secops`: by CloudTrail, by Firehose from EKS, and by Vault's servers.

https://docs.aws.amazon.com/awscloudtrail/latest/userguide/create-kms-key-policy-for-cloudtrail.html
https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/SubscriptionFilters.html
https://docs.aws.amazon.com/firehose/latest/dev/controlling-access.html
"""

from dataclasses import replace

from sightline_aws import iam
from sightline_aws.names import identifier
from sightline_aws.needs import Grant, Role
from sightline_aws.resources import Host, Stack, arn_of
from sightline_eks.components.secops import EKS_PREFIX, LOG_PREFIXES, TRAIL_PREFIX, declare_needs
from sightline_eks.infrastructure.names import format_arn
from sightline_eks.model.component import Json
from sightline_eks.model.fixed_settings import TRAIL_SETTINGS
from sightline_eks.model.fleet import Environment
from sightline_eks.model.secret_injection import VAULT
from sightline_eks.model.spec import Secops
from sightline_vault.model.derived_names import AUDIT_PREFIX, HASH_KEY_OBJECT, STREAM_FOLDER

_DENIALS_OF_USE = {"DenyObjectsToOthers", "DenyOtherKeys", "DenyUseByOthers", "DenyUseWithoutS3"}


def make_delivery(env: Environment, settings: Secops, host: Host) -> Json:
    """Return the resources of the delivery, and the component's bucket and key with policies that admit the writers."""
    needs = declare_needs(env)
    key, bucket = f"{identifier(needs.keys[0].name)}Key", f"{identifier(env.audit_bucket)}Bucket"
    roles = (*needs.roles, *_list_writers(env, needs.keys[0].name))
    made = Stack(replace(needs, roles=roles), env.spec.region, host=host).resources()
    # Of the writers, only the policies are needed: Vault has its role, and Firehose is no pod.
    resources = {name: made[name] for name in (key, bucket, f"{bucket}Policy", "SecopsFirehoseRolePolicy")}
    if env.spec.is_hub:
        resources["SecopsVaultPolicy"] = made["VaultRolePolicy"]
        resources["SecopsVaultPolicy"]["Properties"]["PolicyName"] = "audit-logs"
    # An overwritten log can be recovered for 30 days. The key of Vault's hashes never expires.
    expiry = {"ExpirationInDays": settings.keep_days, "NoncurrentVersionExpiration": {"NoncurrentDays": 30}}
    resources[bucket]["Properties"]["LifecycleConfiguration"]["Rules"] += [
        {"Id": prefix.rstrip("/"), "Status": "Enabled", "Prefix": prefix, **expiry} for prefix in LOG_PREFIXES
    ]
    if settings.trail is None:
        _add_trail(env, resources, bucket, key)
    return resources | _make_subscription(env, bucket, key)


def _list_writers(env: Environment, key: str) -> list[Role]:
    bucket, use_key = f"bucket/{env.audit_bucket}", Grant(f"key/{key}", ("kms:Decrypt", "kms:GenerateDataKey"))
    grants = {
        "secops-firehose": (
            Grant(bucket, ("s3:GetBucketLocation", "s3:ListBucket", "s3:ListBucketMultipartUploads")),
            Grant(f"{bucket}/{EKS_PREFIX}*", ("s3:AbortMultipartUpload", "s3:GetObject", "s3:PutObject")),
        )
    }
    if env.spec.is_hub:
        grants[VAULT] = (
            Grant(f"{bucket}/{AUDIT_PREFIX}*", ("s3:PutObject",)),
            Grant(f"{bucket}/{HASH_KEY_OBJECT}", ("s3:GetObject", "s3:PutObject")),
        )
    return [Role(name, "", "", "", (*own, use_key)) for name, own in grants.items()]


def _add_trail(env: Environment, resources: Json, bucket: str, key: str) -> None:
    """Add a trail of all regions' management events, and admit it to the bucket and the key."""
    name = f"{env.prefix}-audit"
    source = {"StringEquals": {"aws:SourceArn": format_arn(env, "cloudtrail", f"trail/{name}")}}
    trail = {"Principal": {"Service": "cloudtrail.amazonaws.com"}, "Condition": source}
    of_key = resources[key]["Properties"]["KeyPolicy"]["Statement"]
    of_bucket = resources[f"{bucket}Policy"]["Properties"]["PolicyDocument"]["Statement"]
    for statement in (*of_key, *of_bucket):
        if statement["Sid"] in _DENIALS_OF_USE:
            # A service has no IAM policy, so it gets only what the statements below allow.
            statement["Condition"]["BoolIfExists"] = {"aws:PrincipalIsAWSService": "false"}
    encrypt = ("kms:DescribeKey", "kms:GenerateDataKey", "kms:GenerateDataKeyWithoutPlaintext")
    objects = iam.below(arn_of(bucket), f"{TRAIL_PREFIX}{env.spec.account}/*")
    of_key.append(iam.allow("Trail", encrypt, "*") | trail)
    of_bucket.append(iam.allow("TrailCheck", ("s3:GetBucketAcl",), arn_of(bucket)) | trail)
    of_bucket.append(iam.allow("TrailWrite", ("s3:PutObject",), objects) | trail)
    properties = {"TrailName": name, "S3BucketName": {"Ref": bucket}, "KMSKeyId": arn_of(key), **TRAIL_SETTINGS}
    resources["SecopsTrail"] = _make("CloudTrail::Trail", properties, f"{bucket}Policy")


def _make_subscription(env: Environment, bucket: str, key: str) -> Json:
    destination = {
        "BucketARN": arn_of(bucket),
        "RoleARN": arn_of("SecopsFirehoseRole"),
        "Prefix": EKS_PREFIX + STREAM_FOLDER,
        "BufferingHints": {"IntervalInSeconds": 60, "SizeInMBs": 5},
        "CompressionFormat": "UNCOMPRESSED",  # CloudWatch Logs has compressed the records.
        "EncryptionConfiguration": {"KMSEncryptionConfig": {"AWSKMSKeyARN": arn_of(key)}},
    }
    stream = {
        "DeliveryStreamEncryptionConfigurationInput": {"KeyType": "AWS_OWNED_CMK"},
        "ExtendedS3DestinationConfiguration": destination,
    }
    subscription = {
        "LogGroupName": {"Ref": "ClusterLogGroup"},
        # The group has all logs of the control plane. A pattern for JSON would miss the events that EKS truncates.
        "FilterPattern": '"audit.k8s.io/v1" auditID',
        "DestinationArn": arn_of("SecopsStream"),
        "RoleArn": arn_of("SecopsLogsRole"),
    }
    own_logs = {"StringLike": {"aws:SourceArn": format_arn(env, "logs", "*")}}
    put = iam.document([iam.allow("Put", ("firehose:PutRecord", "firehose:PutRecordBatch"), arn_of("SecopsStream"))])
    policies = [{"PolicyName": "sightline", "PolicyDocument": put}]
    return {
        "SecopsFirehoseRole": _make("IAM::Role", {"AssumeRolePolicyDocument": iam.trust_service("firehose")}),
        "SecopsStream": _make("KinesisFirehose::DeliveryStream", stream, "SecopsFirehoseRolePolicy"),
        "SecopsLogsRole": _make(
            "IAM::Role", {"AssumeRolePolicyDocument": iam.trust_service("logs", own_logs), "Policies": policies}
        ),
        "SecopsSubscription": _make("Logs::SubscriptionFilter", subscription),
    }


def _make(kind: str, properties: Json, *after: str) -> Json:
    return {"Type": f"AWS::{kind}", **({"DependsOn": list(after)} if after else {}), "Properties": properties}
