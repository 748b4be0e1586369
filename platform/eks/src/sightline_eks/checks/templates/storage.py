"""Rules for keys, disks, buckets, logs and the queue."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_aws.simulation import Request, Verdict, verdict
from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import (
    EMPTY,
    NOT_OFF,
    SET,
    Want,
    between,
    expect,
    flag,
    one_of,
    require,
    unless_unset,
)
from sightline_eks.checks.readers.template import Template
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.checks.templates.nodes import list_machines
from sightline_eks.model import fixed_settings

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered

_PUBLIC_ACCESS = ("BlockPublicAcls", "BlockPublicPolicy", "IgnorePublicAcls", "RestrictPublicBuckets")
_OUTSIDER = "arn:aws:iam::000000000000:role/outsider"


@rule(
    "EKS150",
    "data is not encrypted",
    "Secrets, logs and buckets are encrypted with keys of the stack, which are enabled, rotated and named by their own "
    "aliases. Disks and the queue are encrypted with AWS's keys.",
    fix="Restore the setting.",
)
def check_encrypted(template: Template, _env: Rendered) -> Iterator[Finding]:
    """Report missing encryption, and keys of other stacks or accounts."""
    own_key = Want("a key of the stack", lambda node: template.follow(node, "KMS::Key") is not None)
    for cluster in template.properties("EKS::Cluster"):
        yield from require(cluster.child("EncryptionConfig", 0), {"Provider.KeyArn": own_key, "Resources": ["secrets"]})
    for group in template.properties("Logs::LogGroup"):
        yield from expect(group["KmsKeyId"], own_key)
    for bucket in template.properties("S3::Bucket"):
        default = bucket["BucketEncryption.ServerSideEncryptionConfiguration"].child(0, "ServerSideEncryptionByDefault")
        yield from require(default, {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": own_key})
    for key in template.properties("KMS::Key"):
        yield from require(key, {"EnableKeyRotation": True, "Enabled": NOT_OFF, "Origin": one_of(None, "AWS_KMS")})
    yield from _check_aliases(template)
    for queue in template.properties("SQS::Queue"):
        yield from expect(queue["SqsManagedSseEnabled"], one_of(True))  # noqa: FBT003 - a value
    for machine in list_machines(template):
        disks = machine["BlockDeviceMappings"]
        if all(disk["DeviceName"].text != fixed_settings.ROOT_DEVICE for disk in disks):
            yield flag(disks, "lacks the root volume", f"add {fixed_settings.ROOT_DEVICE} with `Encrypted: true`")
        for disk in disks:
            yield from require(disk, {"Ebs.Encrypted": True, "Ebs.KmsKeyId": unless_unset(own_key)})


def _check_aliases(template: Template) -> Iterator[Finding]:
    for alias in template.properties("KMS::Alias"):
        # Vault finds the key of its seal by the alias.
        name, key = alias.owner.removesuffix("Alias") + "Key", template.follow(alias["TargetKeyId"], "KMS::Key")
        if key is None or key.owner != name:
            yield flag(alias["TargetKeyId"], f"is not {name}", "restore it: what that key encrypted needs it")


@rule(
    "EKS151",
    "data can be deleted by mistake",
    "The cluster has deletion protection. Keys, buckets, logs and the public zone outlive the stack, keys wait 30 days "
    "before they are deleted, and buckets keep their versions, which in production are locked.",
    fix="Restore the setting. To delete an environment, turn off the protection with the AWS CLI.",
)
def check_retained(template: Template, env: Rendered) -> Iterator[Finding]:
    """Check the protection and the policies for deletion and replacement."""
    for cluster in template.properties("EKS::Cluster"):
        yield from require(cluster, {"DeletionProtection": True})
    for trail in template.properties("CloudTrail::Trail"):
        yield from require(trail, fixed_settings.TRAIL_SETTINGS)
    zones = [
        zone for zone in template.of("Route53::HostedZone") if zone["Properties.Name"].text == env.summary.dns_zone
    ]
    for resource in (*template.of("KMS::Key", "S3::Bucket", "S3::BucketPolicy", "Logs::LogGroup"), *zones):
        kept = {"DeletionPolicy": one_of("Retain", "RetainExceptOnCreate"), "UpdateReplacePolicy": "Retain"}
        yield from require(resource, kept)
    for key in template.properties("KMS::Key"):
        denied = (statement["Condition.NumericLessThan"].entries() for statement in key["KeyPolicy.Statement"])
        # A component may ask for a shorter time, which its policy then names.
        days = max((entry.number or 0 for entries in denied for entry in entries), default=30)
        yield from require(key, {"PendingWindowInDays": unless_unset(between(days))})
    for bucket in template.properties("S3::Bucket"):
        yield from require(bucket, {"VersioningConfiguration.Status": "Enabled"})
        has_logs = bucket["BucketName"].text == f"{env.summary.stack}-audit-{env.summary.account}"
        expiry = one_of(None, env.summary.secops.keep_days) if has_logs and env.summary.secops else EMPTY
        for lifecycle in bucket["LifecycleConfiguration.Rules"]:
            yield from require(lifecycle, {"ExpirationInDays": expiry, "ExpirationDate": EMPTY})
        backups = bucket["BucketName"].text.startswith((f"{env.summary.stack}-velero-", f"{env.summary.stack}-vault-"))
        if bucket["ObjectLockConfiguration"] or (backups and env.summary.production):
            lock = {"ObjectLockEnabled": True, "ObjectLockConfiguration.Rule.DefaultRetention.Mode": "COMPLIANCE"}
            yield from require(bucket, lock)


@rule(
    "EKS152",
    "bucket, key or queue is not sealed off",
    "A bucket blocks public access, and its policy denies plain HTTP, other roles and the deletion of versions. Then "
    "no IAM policy can open it. The same holds for the keys of components, and for plain HTTP to the queue.",
    fix="Restore the setting or the `Deny` statement.",
)
def check_sealed(template: Template, env: Rendered) -> Iterator[Finding]:
    """Evaluate the policies for requests that they must deny."""
    plain = {"aws:SecureTransport": "false"}
    for bucket in template.properties("S3::Bucket"):
        wanted = {f"PublicAccessBlockConfiguration.{setting}": True for setting in _PUBLIC_ACCESS}
        closed = dict.fromkeys(("AccessControl", "WebsiteConfiguration", "CorsConfiguration"), EMPTY)
        yield from require(bucket, {**wanted, **closed, "BucketName": one_of(*env.summary.buckets)})
        yield from expect(bucket["OwnershipControls.Rules"].child(0, "ObjectOwnership"), "BucketOwnerEnforced")
        for replication in bucket["ReplicationConfiguration.Rules"]:
            yield from expect(replication["Destination.Account"], one_of(None, env.summary.account))
        arn = f"${{{bucket.owner}.Arn}}"
        requests = {
            "plain HTTP": Request(_OUTSIDER, "s3:ListBucket", arn, plain),
            "objects to other roles": Request(_OUTSIDER, "s3:GetObject", f"{arn}/object"),
            "the deletion of versions": Request(_OUTSIDER, "s3:DeleteObjectVersion", f"{arn}/object"),
            "settings to other roles": Request(_OUTSIDER, "s3:PutBucketPolicy", arn),
        }
        yield from _check_denied(bucket, template.pointing_at(bucket, "S3::BucketPolicy", "Bucket"), requests)
    for queue in template.properties("SQS::Queue"):
        requests = {"plain HTTP": Request(_OUTSIDER, "sqs:SendMessage", f"${{{queue.owner}.Arn}}", plain)}
        yield from _check_denied(queue, template.pointing_at(queue, "SQS::QueuePolicy", "Queues"), requests)
    # EKS and CloudWatch Logs use their keys through grants and as services.
    users = template.properties("EKS::Cluster", "Logs::LogGroup")
    of_services = {node.text for user in users for node in user.walk()}
    for key in template.properties("KMS::Key"):
        yield from require(key, {"KeyPolicy": SET, "BypassPolicyLockoutSafetyCheck": EMPTY})
        through_s3 = {"kms:ViaService": f"s3.{env.summary.region}.amazonaws.com"}
        use = Request(_OUTSIDER, "kms:Decrypt", context=through_s3)
        if f"${{{key.owner}.Arn}}" not in of_services and verdict(key["KeyPolicy"].value, use) is not Verdict.DENIED:
            yield flag(key["KeyPolicy"], "does not deny its use to other roles", "restore the `Deny` statement")


def _check_denied(resource: Node, policies: list[Node], requests: dict[str, Request]) -> Iterator[Finding]:
    documents = [policy["PolicyDocument"] for policy in policies]
    allowed = [
        what
        for what, request in requests.items()
        if not documents or any(verdict(document.value, request) is not Verdict.DENIED for document in documents)
    ]
    if allowed:
        place = (documents or [resource])[0].span
        yield Finding(
            f"no policy of {resource.owner} denies {', '.join(allowed)}", place, help="restore the `Deny` statements"
        )
