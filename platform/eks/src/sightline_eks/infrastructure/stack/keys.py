"""The KMS keys of the logs and of Kubernetes' API data.

Their policies lack the default statement for the whole account, so that IAM policies alone give no access.
"""

from aws_cdk import aws_kms as kms
from aws_cdk import aws_logs as logs

from sightline_aws import iam
from sightline_eks.infrastructure.names import format_arn, name_key_alias, name_resource
from sightline_eks.infrastructure.needs import describe_host
from sightline_eks.infrastructure.stack.base import Stack, retain
from sightline_eks.model.component import Json

_USE = (
    "kms:Decrypt",
    "kms:DescribeKey",
    "kms:Encrypt",
    "kms:GenerateDataKey",
    "kms:GenerateDataKeyWithoutPlaintext",
    "kms:ReEncryptFrom",
    "kms:ReEncryptTo",
)


def add_logs_key(stack: Stack) -> kms.CfnKey:
    """Add the key of the log groups. It only works through CloudWatch Logs, so IAM decides who reads them.

    https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/encrypt-log-data-kms.html
    """
    env = stack.source
    service = f"logs.{env.spec.region}.amazonaws.com"
    groups = {"ArnLike": {"kms:EncryptionContext:aws:logs:arn": format_arn(env, "logs", "log-group:/aws/*")}}
    through = {"StringEquals": {"kms:ViaService": service}}
    statements = [
        iam.allow("CloudWatchLogs", _USE, "*", condition=groups) | {"Principal": {"Service": service}},
        iam.allow("ThroughCloudWatchLogs", _USE, "*", format_arn(env, "iam", "root"), through),
    ]
    return _add_key(stack, "logs", f"The logs of the control plane and the VPC of {env.name}", statements)


def allow_logging(stack: Stack, key: kms.CfnKey) -> Json:
    """Return the statement for a role that writes to an encrypted log group."""
    through = {"StringEquals": {"kms:ViaService": f"logs.{stack.source.spec.region}.amazonaws.com"}}
    return iam.allow("Encrypt", _USE, key.attr_arn, condition=through)


def add_secrets_key(stack: Stack, cluster_role: str) -> kms.CfnKey:
    """Add the key of the envelope encryption. If it is deleted, the cluster is lost.

    https://docs.aws.amazon.com/eks/latest/userguide/enable-kms.html
    """
    env = stack.source
    statements = [
        # CreateCluster makes a grant as its caller, and does not support the condition kms:GrantIsForAWSResource.
        iam.allow("CreateCluster", ("kms:CreateGrant",), "*", describe_host(env).administrators),
        iam.allow("Cluster", ("kms:Decrypt", "kms:DescribeKey", "kms:Encrypt", "kms:ListGrants"), "*", cluster_role),
    ]
    return _add_key(stack, "secrets", f"The Secrets and other API data of the cluster {env.name}", statements)


def add_log_group(stack: Stack, name: str, path: str, days: int, key: kms.CfnKey) -> logs.CfnLogGroup:
    """Add an encrypted log group that outlives the stack."""
    group = logs.CfnLogGroup(stack, name, log_group_name=path, retention_in_days=days, kms_key_id=key.attr_arn)
    retain(group)
    return group


def _add_key(stack: Stack, name: str, description: str, statements: list[Json]) -> kms.CfnKey:
    host = describe_host(stack.source)
    administration = iam.allow("Administration", host.administration, "*", host.administrators)
    key = kms.CfnKey(
        stack,
        name_resource(name, "key"),
        description=description,
        enable_key_rotation=True,
        pending_window_in_days=30,
        key_policy=iam.document([administration, *statements]),
    )
    retain(key)
    alias = f"alias/{name_key_alias(stack.source, name)}"
    kms.CfnAlias(stack, name_resource(name, "alias"), alias_name=alias, target_key_id=key.ref)
    return key
