"""Rules for what IAM roles may do."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import flag
from sightline_eks.checks.readers.template import Template, refers_to
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.checks.templates.statements import (
    has_wildcard,
    list_allowing,
    list_grants,
    list_permissions,
    read_bindings,
)
from sightline_eks.model import fixed_settings

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered

# https://docs.aws.amazon.com/service-authorization/latest/reference/reference.html lists the resources of each action.
_WITHOUT_RESOURCE = re.compile(
    r"(ec2|elasticloadbalancing):Describe(?!InstanceAttribute|LaunchTemplateVersions)\w+|acm:ListCertificates"
    r"|arc-zonal-shift:GetManagedResource|ecr:GetAuthorizationToken|iam:ListInstanceProfiles"
    r"|logs:DescribeLogGroups|pricing:GetProducts|route53:ListHostedZones|ssmmessages:(Create|Open)(Control|Data)Channel",
    re.IGNORECASE,
)
"""The actions for which AWS offers nothing narrower than `*`."""
_PULL = r"ecr:(BatchGetImage|GetDownloadUrlForLayer)"
"""One registry serves all accounts, and its own policy must agree."""
_WITHOUT_TAGS = {
    r"acm:DescribeCertificate": r"certificate/\*",
    r"ec2:(CreateFleet|RunInstances)": r"(image|snapshot)/\*",
    _PULL: r"repository/.+",
    r"elasticloadbalancing:\w+": r"listener(-rule)?/\*",
    r"iam:GetInstanceProfile": r"instance-profile/\*",
    r"route53:ListTagsForResources": r"hostedzone/\*",
    r"ssm:GetParameter": r"parameter/aws/service/.+",
    r"ssm:UpdateInstanceInformation": r"instance/\*",
}
"""Actions, with the resources for which they need no condition: these are AWS's, have no tags, or are only read."""
_NARROWING = re.compile(r"aws:(resource|request)tag/.+|\w+:createaction|ec2:acceptervpc|kms:encryptioncontext:.+")
_SAFE_ACTIONS = {
    "acm": r"(Describe|List)\w+",
    "arc-zonal-shift": r"GetManagedResource",
    "ec2": r"Describe\w+|GetSecurityGroupsForVpc|AcceptVpcPeeringConnection|(Create|Delete)(Tags|Snapshot|SecurityGroup"
    r"|LaunchTemplate)|CreateFleet|CreateVolume|(Run|Terminate)Instances|(Authorize|Revoke)SecurityGroupIngress",
    "ecr": r"BatchGetImage|GetAuthorizationToken|GetDownloadUrlForLayer",
    "eks": r"(Describe|List)\w+",
    "elasticloadbalancing": r"\w+",
    "firehose": r"PutRecord(Batch)?",
    "iam": r"(Get|List)\w+|PassRole|CreateServiceLinkedRole",
    "kms": r"Decrypt|Encrypt|ReEncrypt\w+|Generate\w+|DescribeKey|GetPublicKey|Sign|Verify\w*",
    "logs": r"(Create|Describe)Log(Group|Stream)s?|PutLogEvents",
    "pricing": r"GetProducts",
    "route53": r"(Get|List)\w+|ChangeResourceRecordSets",
    "s3": r"(Get|List|Replicate)\w+|(Put|Delete)Object(Tagging)?|PutObjectRetention|AbortMultipartUpload",
    "sqs": r"Get\w+|(Delete|Receive|Send)Message",
    "ssm": r"GetParameter|UpdateInstanceInformation",
    "ssmmessages": r"\w+",
}
"""The actions that give a role no further rights, by service."""


@rule(
    "EKS140",
    "wildcard in actions",
    "A statement allows actions by a pattern or by `NotAction`, and so also those that AWS adds later.",
    fix="List the actions.",
)
def check_actions(template: Template, _env: Rendered) -> Iterator[Finding]:
    """Check the policies of roles and of resources. `Deny` statements may have patterns."""
    for statement in (*list_permissions(template), *list_grants(template)):
        if statement["NotAction"].value is not None:
            yield flag(statement["NotAction"], "allows all other actions", "list the actions")
        for action in statement["Action"]:
            if has_wildcard(action.text):
                yield flag(action, f"is the pattern `{action.text}`", "list the actions")


@rule(
    "EKS141",
    "action on all resources",
    "`*` is only allowed where AWS offers nothing narrower. A pattern for resources needs a condition on their tags, "
    "unless it is for the objects of one of the stack's buckets. No resource is in another account, except images "
    "that are pulled and the key of `secops.trail`.",
    fix="Name the resources, or restore the condition.",
)
def check_resources(template: Template, env: Rendered) -> Iterator[Finding]:
    """Check each pair of an action and a resource."""
    trail = env.summary.secops.trail if env.summary.secops else None
    for statement in list_permissions(template):
        if statement["NotResource"].value is not None:
            yield flag(statement["NotResource"], "allows all other resources", "name the resources")
        narrowed = any(map(_NARROWING.fullmatch, read_bindings(statement)))
        only_pulls = all(re.fullmatch(_PULL, text) for text in statement["Action"].texts)
        for resource in statement["Resource"]:
            wide = [text for text in statement["Action"].texts if _is_wide(text, resource.text, narrowed=narrowed)]
            account = [*resource.text.split(":"), *[""] * 4][4]
            reads_trail = trail and resource.text == trail.kms_key and statement["Action"].texts == ["kms:Decrypt"]
            if wide:
                yield flag(
                    resource, f"is `{resource.text}` for {wide[0]}", "name the resources, or restore the condition"
                )
            elif account not in {"", env.summary.account} and not only_pulls and not reads_trail:
                yield flag(resource, f"is in the account {account}", "name a resource of this account")


def _is_wide(action: str, resource: str, *, narrowed: bool) -> bool:
    if not has_wildcard(resource) or _WITHOUT_RESOURCE.fullmatch(action):
        return False
    # The objects of one bucket, and the streams of one log group.
    if re.match(r"(\$\{\w+\.Arn\}|arn:aws:s3:::[a-z0-9.-]+)[/:]", resource):
        return False
    match = re.fullmatch(r"arn:aws:[a-z0-9]+:[a-z0-9-]*:[0-9]*:([a-z-]+/.*)", resource)
    if match is None or action.lower() == "iam:passrole":
        return True
    return not narrowed and not any(
        re.fullmatch(actions, action, re.IGNORECASE) and re.fullmatch(resources, match[1])
        for actions, resources in _WITHOUT_TAGS.items()
    )


@rule(
    "EKS142",
    "role can gain rights",
    "A role has an action that no component needs, such as one that changes policies, access entries or keys; may pass "
    "a role other than the nodes'; or has a managed policy that is not meant for it. All pods of a node share what the "
    "node's role may do, so it has no policy of its own.",
    fix="Remove the permission. Give pods a role of their own by `addons.needs`.",
)
def check_escalation(template: Template, env: Rendered) -> Iterator[Finding]:
    """Compare actions and managed policies with allow-lists."""
    node_role = f"arn:aws:iam::{env.summary.account}:role/{env.summary.stack}-node"
    for statement in list_permissions(template):
        for action in statement["Action"]:
            service, _, name = action.text.lower().partition(":")
            if not has_wildcard(action.text) and not re.fullmatch(
                _SAFE_ACTIONS.get(service, "(?!)"), name, re.IGNORECASE
            ):
                yield flag(action, f"allows {action.text}", "remove it")
            elif name == "passrole" and (
                statement["Resource"].texts != [node_role]
                or read_bindings(statement).get("iam:passedtoservice") != ["ec2.amazonaws.com"]
            ):
                yield flag(
                    action, "passes more than the nodes' role to EC2", "restore `Resource` and `iam:PassedToService`"
                )
    yield from _check_attached(template, env)


def _check_attached(template: Template, env: Rendered) -> Iterator[Finding]:
    for role in template.properties("IAM::Role"):
        names = fixed_settings.MANAGED_POLICIES.get(_name_user(role), ())
        allowed = {f"arn:aws:iam::aws:policy/{name}" for name in names}
        allowed.update(env.summary.addon_policies.get(_name_user(role), ()))
        for policy in role["ManagedPolicyArns"]:
            if policy.text not in allowed:
                yield flag(policy, f"is {policy.text.rpartition(':')[2]}", "remove it")
        own = [*role["Policies"], *template.pointing_at(role, "IAM::Policy", "Roles")]
        for policy in own if role["ManagedPolicyArns"] else ():
            if list(list_allowing(policy["PolicyDocument"])):
                yield flag(policy, f"adds to the managed policies of {role.owner}", "remove it")
    for policy in template.properties("IAM::Policy"):
        if len(roles := list(policy["Roles"])) != 1 or not refers_to(roles[0]) or policy["Users"] or policy["Groups"]:
            yield flag(
                policy["Roles"], "is not exactly one role of the stack", "attach the policy to its own role only"
            )


def _name_user(role: Node) -> str:
    """Return the service account, or else the service, that may assume a role."""
    statement = next(iter(role["AssumeRolePolicyDocument.Statement"]), role.child("Statement"))
    bound = read_bindings(statement)
    account = [bound.get(f"aws:requesttag/kubernetes-{key}", []) for key in ("namespace", "service-account")]
    return "/".join(name for part in account for name in part) or " ".join(statement["Principal.Service"].texts)
