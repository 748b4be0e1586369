"""The CloudFormation template of an instance: signing keys, the buckets of the logs and of TUF, and roles."""

from typing import TYPE_CHECKING, Any

from sightline_aws import cloudformation, iam
from sightline_aws.names import identifier
from sightline_aws.needs import AwsNeeds, Bucket, Endpoint, Grant, Key, Role
from sightline_aws.resources import arn_of
from sightline_signing.instance.servers import AUTHORITIES, BACKUP, FULCIO, RESTORE, Json

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Instance

TUF_ROOT_KEY, TUF_ONLINE_KEY = "sigstore-tuf-root", "sigstore-tuf-online"
SIGN = ("kms:DescribeKey", "kms:GetPublicKey", "kms:Sign")

_LOGS_KEY = "sigstore-logs"
_ADMINISTRATORS, _PUBLISHER = {"Ref": "KeyAdministrators"}, {"Ref": "TufPublisher"}


def name_log_bucket(instance: Instance) -> str:
    """Return the name of the bucket with the copies of the logs."""
    return f"{instance.bucket}-logs"


def declare_needs(instance: Instance) -> AwsNeeds:
    """Return the keys, the bucket of the logs, and the roles of the pods."""
    keys = [
        Key(_LOGS_KEY, "encrypts the copies of the logs"),
        Key(TUF_ROOT_KEY, "signs the root and the targets of TUF", rotation=False),
        Key(TUF_ONLINE_KEY, "signs the snapshot and the timestamp of TUF", rotation=False),
    ]
    roles = []
    for generation in instance.generations:
        for server in AUTHORITIES:
            name, key = server.name(generation), server.key(generation)
            why = f"signs the {'certificates' if server == FULCIO else 'timestamps'} of generation {generation}"
            keys.append(Key(key, why, rotation=False))
            roles.append(Role(name, why, instance.namespace, name, (Grant(f"key/{key}", SIGN),)))
    bucket = name_log_bucket(instance)
    for name, why, objects, key_actions in (
        (BACKUP, "copies the logs", ("s3:GetObject", "s3:PutObject"), ("kms:Decrypt", "kms:GenerateDataKey")),
        (RESTORE, "reads the copies of the logs", ("s3:GetObject",), ("kms:Decrypt",)),
    ):
        grants = (
            Grant(f"bucket/{bucket}", ("s3:ListBucket",)),
            Grant(f"bucket/{bucket}/*", objects),
            Grant(f"key/{_LOGS_KEY}", key_actions),
        )
        roles.append(Role(name, why, instance.namespace, name, grants))
    buckets = (Bucket(bucket, "copies of the logs", _LOGS_KEY),)
    endpoints = (Endpoint("kms", "signing"), Endpoint("s3", "the copies of the logs, and TUF"))
    return AwsNeeds("sigstore", tuple(keys), buckets, tuple(roles), endpoints)


def make_template(instance: Instance) -> Json:
    """Return the template. Keys and buckets stay when their generation or the stack is deleted."""
    needs = declare_needs(instance)
    template = cloudformation.template(needs, instance.region)
    resources = template["Resources"]
    people = {TUF_ROOT_KEY: [_ADMINISTRATORS], TUF_ONLINE_KEY: [_ADMINISTRATORS, _PUBLISHER]}
    for key in needs.keys:
        if key.name != _LOGS_KEY:
            properties = resources[f"{identifier(key.name)}Key"]["Properties"]
            del properties["EnableKeyRotation"]
            properties |= {"KeySpec": "ECC_NIST_P256", "KeyUsage": "SIGN_VERIFY"}
            for number, who in enumerate(people.get(key.name, ()), 1):
                properties["KeyPolicy"]["Statement"].append(iam.allow(f"Tuf{number}", SIGN, "*", who))
    resources |= _make_tuf_bucket(instance, resources[f"{identifier(name_log_bucket(instance))}Bucket"])
    template["Parameters"] |= {
        "VpcId": {
            "Type": "String",
            "Description": "The VPC that may read the TUF repository, through its endpoint of S3.",
            "AllowedPattern": "vpc-[0-9a-f]+",
        },
        "TufPublisher": {
            "Type": "String",
            "Description": "The ARN of the IAM role that renews the timestamp of the TUF repository.",
            "AllowedPattern": template["Parameters"]["KeyAdministrators"]["AllowedPattern"],
        },
    }
    return template


def _make_tuf_bucket(instance: Instance, logs: Json) -> Json:
    """Return a bucket like that of the logs, which TUF clients read without credentials, and therefore without KMS."""
    encryption = {"ServerSideEncryptionConfiguration": [{"ServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]}
    properties = logs["Properties"] | {"BucketName": f"{instance.bucket}-tuf", "BucketEncryption": encryption}
    both: Any = [arn_of("TufBucket"), iam.below(arn_of("TufBucket"), "*")]
    # Without s3:ListBucket a missing file is 403, and clients find the newest root by a 404.
    read = ("s3:GetObject", "s3:ListBucket")
    plaintext = iam.allow("DenyPlaintext", ("s3:*",), both, "*", {"Bool": {"aws:SecureTransport": "false"}})
    statements = [
        # A policy for one VPC is not public, so Block Public Access accepts it.
        iam.allow("ReadFromVpc", read, both, "*", {"StringEquals": {"aws:SourceVpc": {"Ref": "VpcId"}}}),
        iam.allow("Publish", (*read, "s3:PutObject"), both, _PUBLISHER),
        iam.allow("Administer", (*read, "s3:PutObject"), both, _ADMINISTRATORS),
        plaintext | {"Effect": "Deny"},
    ]
    policy = {"Bucket": {"Ref": "TufBucket"}, "PolicyDocument": iam.document(statements)}
    return {
        "TufBucket": logs | {"Properties": properties},
        "TufBucketPolicy": {"Type": "AWS::S3::BucketPolicy", "Properties": policy},
    }
