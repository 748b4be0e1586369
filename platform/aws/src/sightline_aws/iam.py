"""Makes IAM and KMS policies that allow only the declared actions.

https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements.html,
https://docs.aws.amazon.com/eks/latest/userguide/pod-id-role.html,
https://docs.aws.amazon.com/kms/latest/developerguide/key-policy-default.html
"""

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any, Protocol

from sightline_aws.names import identifier

if TYPE_CHECKING:
    from sightline_aws.needs import AwsNeeds, Role

Statement = dict[str, Any]
Text = str | dict[str, Any]
"""A string, or a function of CloudFormation that gives one."""

ADMINISTRATION = (
    *("kms:CreateAlias", "kms:DeleteAlias", "kms:UpdateAlias", "kms:UpdateKeyDescription"),
    *("kms:Describe*", "kms:Enable*", "kms:Disable*", "kms:Get*", "kms:List*", "kms:Put*", "kms:Revoke*"),
    *("kms:TagResource", "kms:UntagResource"),
    *("kms:ScheduleKeyDeletion", "kms:CancelKeyDeletion", "kms:RotateKeyOnDemand"),
)
"""The administrators' actions of AWS's default policy, except kms:CreateGrant, which would let them use the key."""
NAMED_ADMINISTRATION = (
    *(action for action in ADMINISTRATION if not action.endswith("*")),
    *("kms:DescribeKey", "kms:EnableKey", "kms:EnableKeyRotation", "kms:DisableKey", "kms:DisableKeyRotation"),
    *("kms:GetKeyPolicy", "kms:GetKeyRotationStatus", "kms:PutKeyPolicy", "kms:RevokeGrant"),
    *("kms:ListGrants", "kms:ListKeyPolicies", "kms:ListKeyRotations", "kms:ListResourceTags"),
)
"""The same for a symmetric key, without wildcards."""


class Pods(Protocol):
    """The pods that have a role."""

    @property
    def name(self) -> str:
        """The name of the role."""

    @property
    def namespace(self) -> str:
        """Their namespace."""

    @property
    def service_account(self) -> str:
        """Their service account."""


def document(statements: list[Statement]) -> dict[str, Any]:
    """Return a policy."""
    return {"Version": "2012-10-17", "Statement": statements}


def allow(
    sid: str,
    actions: Iterable[str],
    on: Text | list[str],
    principal: Any = None,
    condition: Mapping[str, Any] | None = None,
) -> Statement:
    """Return a statement that allows actions; `principal` is an ARN or several, and absent in a role's policy."""
    statement: Statement = {"Sid": sid, "Effect": "Allow"}
    if principal is not None:
        statement["Principal"] = {"AWS": principal}
    return statement | {"Action": sorted(actions), "Resource": on} | ({"Condition": condition} if condition else {})


def below(bucket: Text, pattern: str) -> Text:
    """Return the ARN of objects in a bucket."""
    return f"{bucket}/{pattern}" if isinstance(bucket, str) else {"Fn::Join": ["/", [bucket, pattern]]}


def role_policy(role: Role, arns: Mapping[str, Text]) -> dict[str, Any]:
    """Return the permission policy of a role.

    Args:
        role: the role.
        arns: the ARN of each `key/NAME` and `bucket/NAME` in its grants.

    Raises:
        KeyError: an ARN is missing.
    """
    statements = []
    for number, grant in enumerate(role.grants, 1):
        arn = arns[grant.resource]
        statements.append(allow(f"Grant{number}", grant.actions, below(arn, grant.objects) if grant.objects else arn))
    return document(statements)


def trust_service(service: str, condition: dict[str, Any] | None = None) -> dict[str, Any]:
    """Return a trust policy for a service of AWS, such as `ec2`."""
    statement = {"Effect": "Allow", "Principal": {"Service": f"{service}.amazonaws.com"}, "Action": "sts:AssumeRole"}
    return document([statement | ({"Condition": condition} if condition else {})])


def trust_policy(role: Pods, account: Text, cluster_arn: Text) -> dict[str, Any]:
    """Return the trust policy of a role: only EKS Pod Identity can assume it, for its service account and cluster."""
    statement = {
        "Sid": "PodIdentity",
        "Effect": "Allow",
        "Principal": {"Service": "pods.eks.amazonaws.com"},
        "Action": ["sts:AssumeRole", "sts:TagSession"],
        "Condition": {
            "StringEquals": {
                "aws:SourceAccount": account,
                "aws:RequestTag/kubernetes-namespace": role.namespace,
                "aws:RequestTag/kubernetes-service-account": role.service_account,
            },
            "ArnEquals": {"aws:SourceArn": cluster_arn},
        },
    }
    return document([statement])


def key_policy(
    needs: AwsNeeds,
    key: str,
    role_arns: Mapping[str, Text],
    administrators: Iterable[str] | dict[str, Any],
    administration: Iterable[str] = ADMINISTRATION,
) -> dict[str, Any]:
    """Return the key policy: administrators manage the key but cannot use it, and roles have their grants.

    It lacks the default statement for the whole account, so that IAM policies alone cannot give access to the key.

    Raises:
        KeyError: a role's ARN is missing.
    """
    managers = administrators if isinstance(administrators, dict) else sorted(administrators)
    statements = [allow("Administration", administration, "*", managers)]
    for role in needs.roles:
        actions = {action for grant in role.grants if grant.on == f"key/{key}" for action in grant.actions}
        if actions:
            statements.append(allow(f"Use{identifier(role.name)}", actions, "*", role_arns[role.name]))
    return document(statements)
