"""Rules for who may assume roles, and use keys, buckets and the queue."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by
from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import EMPTY, OFF, flag, require
from sightline_eks.checks.readers.template import Template, refers_to
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.checks.templates.statements import has_wildcard, list_allowing, list_grants, read_bindings

if TYPE_CHECKING:
    from sightline_eks.checks.readers.environment_json import Summary
    from sightline_eks.checks.readers.rendered_env import Rendered

_PODS = "pods.eks.amazonaws.com"
_OWN_SERVICES = {"ec2.amazonaws.com", "eks.amazonaws.com", "firehose.amazonaws.com", "s3.amazonaws.com"}
"""They only assume a role that was passed to them in its account."""
_SOURCES = ("aws:sourceaccount", "aws:sourcearn", "kms:encryptioncontext:aws:logs:arn")
_KEY_USE = re.compile(
    r"kms:(Decrypt|Encrypt|ReEncrypt\w+|Generate\w+|DescribeKey|ListGrants|GetPublicKey|Sign|Verify\w*)"
)


@rule(
    "EKS143",
    "principal is too wide or foreign",
    "Roles are assumed by AWS's services for this account; only the hub's roles for the peering trust named roles of "
    "a spoke. Keys, buckets and the queue admit the stack's roles and the key administrators. A service needs a "
    "condition on its source, or other accounts can use it as a confused deputy.",
    fix="Remove the principal, or restore the condition.",
)
def check_principals(template: Template, env: Rendered) -> Iterator[Finding]:
    """Check trust policies and the policies of resources."""
    trusts = [
        (statement, role)
        for role in template.properties("IAM::Role")
        for statement in list_allowing(role["AssumeRolePolicyDocument"])
    ]
    for statement, role in (*trusts, *((grant, None) for grant in list_grants(template))):
        principal = statement["Principal"]
        if statement["NotPrincipal"].value is not None or not list(principal.entries()):
            yield flag(principal, "admits everyone", "name the principals")
        for member in (item for kind in principal.entries() for item in kind):
            if member.key == "Service":
                if not (role and member.text in _OWN_SERVICES) and not _has_own_source(statement, env.summary):
                    yield flag(
                        member, f"admits {member.text} for any account", "restore the condition on `aws:SourceArn`"
                    )
            elif member.key != "AWS" or not (
                _may_accept_peering(member, statement, role, env.summary)
                if role
                else _may_use(member, statement, template, env.summary)
            ):
                yield flag(member, f"admits {member.text}", "remove it")


def _has_own_source(statement: Node, summary: Summary) -> bool:
    def is_own(text: str) -> bool:
        parts = text.split(":")
        return text == summary.account or parts[4:5] == [summary.account] or text.startswith("${")

    bound = read_bindings(statement)
    return any(bound.get(key) and all(map(is_own, bound[key])) for key in _SOURCES)


def _may_accept_peering(principal: Node, statement: Node, role: Node, summary: Summary) -> bool:
    actions = {
        node.text for policy in role["Policies"] for one in policy["PolicyDocument.Statement"] for node in one["Action"]
    }
    roles = read_bindings(statement).get("aws:principalarn", [])
    return (
        summary.is_hub
        and principal.text in {f"arn:aws:iam::{summary.accounts.get(name)}:root" for name in summary.peers}
        and bool(roles)
        and not any(map(has_wildcard, roles))
        and actions == {"ec2:AcceptVpcPeeringConnection"}
    )


def _may_use(principal: Node, statement: Node, template: Template, summary: Summary) -> bool:
    """Administrators manage a key and do not use it; roles use it and do not manage it."""
    actions = statement["Action"].texts
    uses = [action for action in actions if _KEY_USE.fullmatch(action)]
    if principal.text in summary.administrators:
        return all(name.startswith("kms:") for name in actions) and set(uses) <= {"kms:DescribeKey", "kms:ListGrants"}
    if principal.text == f"arn:aws:iam::{summary.account}:root":
        return uses == actions and bool(read_bindings(statement).get("kms:viaservice"))
    role = template.follow(principal, "IAM::Role")
    trusted = (
        {service.text for one in role["AssumeRolePolicyDocument.Statement"] for service in one["Principal.Service"]}
        if role
        else set()
    )
    return uses == actions and bool(trusted) and "ec2.amazonaws.com" not in trusted


@rule(
    "EKS144",
    "role is not for one service account",
    "Each role of pods belongs to exactly one declared service account of this cluster: by one association, and by the "
    "conditions of its trust policy. Instances have roles of their own.",
    fix="Restore the association or the condition. Declare further roles in `addons.needs`.",
)
def check_pod_roles(template: Template, env: Rendered) -> Iterator[Finding]:
    """Match associations, also those of add-ons, with trust policies and with the declared accounts."""
    summary = env.summary
    own = template.properties("EKS::PodIdentityAssociation")
    addons = template.properties("EKS::Addon")
    of_addons = [node for addon in addons for node in addon["PodIdentityAssociations"]]
    homes = {addon.owner: summary.eks_addons.get(addon["AddonName"].text, "kube-system") for addon in addons}
    cluster = f"arn:aws:eks:{summary.region}:{summary.account}:cluster/{summary.name}"
    for node in own:
        yield from require(node, {"TargetRoleArn": EMPTY, "DisableSessionTags": OFF})
        if (account := f"{node['Namespace'].text}/{node['ServiceAccount'].text}") not in summary.pod_identities:
            yield flag(node["ServiceAccount"], f"gives a role to {account}", "declare it in `addons.needs`")
    users = group_by([*own, *of_addons], lambda node: refers_to(node["RoleArn"]))
    roles = {role.owner: role for role in template.properties("IAM::Role")}
    for name, associations in users.items():
        for node in associations[name in roles :]:
            what = "is also the role of another account" if name in roles else "is no role of the stack"
            yield flag(node["RoleArn"], what, "give each service account a role of its own")
    for name, role in roles.items():
        association = next(iter(users.get(name, ())), None)
        for statement in list_allowing(role["AssumeRolePolicyDocument"]):
            services, bound = statement["Principal.Service"].texts, read_bindings(statement)
            wanted = association and {
                "aws:requesttag/kubernetes-namespace": [association["Namespace"].text or homes.get(association.owner)],
                "aws:requesttag/kubernetes-service-account": [association["ServiceAccount"].text],
                "aws:sourcearn": [cluster],
            }
            if (wanted or _PODS in services) and not (
                wanted and services == [_PODS] and wanted.items() <= bound.items()
            ):
                yield flag(statement, "does not trust just the associated service account", "restore its conditions")
    profiles = template.properties("IAM::InstanceProfile")
    instances = [group["NodeRole"] for group in template.properties("EKS::Nodegroup")]
    for node in (*instances, *(one for profile in profiles for one in profile["Roles"])):
        if refers_to(node) not in roles.keys() - users.keys():
            yield flag(node, "is no role of the stack for instances", "restore it")
