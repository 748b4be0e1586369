"""Rules for the ways into the cluster that the CloudFormation template opens."""

import json
from collections.abc import Iterator, Mapping
from typing import Any

from sightline_core.rules import Finding, rule
from sightline_core.typed_values import dig, items, mapping
from sightline_core.yaml_document import Located, Path
from sightline_eks.access.entries import POLICY_ARN, Entry
from sightline_eks.access.rules.rule_input import AccessInput

_ENTRY = "AWS::EKS::AccessEntry"
_FIX = "change `access.grants` in the spec, and render again"


@rule(
    "EKS301",
    "access entry that differs from the grants",
    "An access entry is for a principal without a grant, has other groups than its grants or a user name, or is "
    "missing. An identity provider would bring users that no grant names. cfn-lint and checkov accept all of these.",
    fix="Change `access.grants` in the spec, and render again.",
)
def check_entries(rendered: AccessInput) -> Iterator[Finding]:
    """Compare the entries with the grants. Only a node role of the same template needs no grant."""
    template = rendered.template
    if template is None:
        return
    seen = set()
    for at, properties in _list_resources(template, _ENTRY):
        principal = _show(properties.get("PrincipalArn"))
        seen.add(principal)
        entry = rendered.entries.get(principal)
        if entry or _is_for_nodes(template, properties):
            for path, message in _compare(properties, entry):
                yield Finding(f"the access entry of {principal} {message}", template.span_of((*at, *path)), help=_FIX)
        else:
            message = f"{principal} has an access entry, but no grant"
            yield Finding(message, template.span_of((*at, "PrincipalArn")), help=_FIX)
    for index, grant in enumerate(rendered.declared.grants):
        if grant.role not in seen:
            span = rendered.document.span_of(("grants", index, "role"))
            yield Finding(f"{grant.role} has a grant, but no access entry", span, help=_FIX)
    for at, _ in _list_resources(template, "AWS::EKS::IdentityProviderConfig"):
        message = "an identity provider lets users in without a grant"
        yield Finding(message, template.key_span(at[:-1]), help="remove it, and let them assume an IAM role")


@rule(
    "EKS302",
    "access policy that differs from the grants",
    "EKS evaluates access policies beside RBAC, so neither the matrix nor `kubectl auth can-i --list` shows their "
    "rights. Only break-glass has one, AmazonEKSClusterAdminPolicy, which it needs while RBAC is empty or broken. "
    "cfn-lint and checkov accept any policy.",
    fix="Grant a persona in the spec instead, and render again.",
)
def check_policies(rendered: AccessInput) -> Iterator[Finding]:
    """Report policies that no grant gives, and a missing one of break-glass."""
    template = rendered.template
    if template is None:
        return
    for at, properties in _list_resources(template, _ENTRY):
        principal = _show(properties.get("PrincipalArn"))
        wanted = rendered.entries[principal].policies if principal in rendered.entries else ()
        granted = set()
        for index, policy in enumerate(_read_list(properties.get("AccessPolicies"))):
            name = _show(mapping(policy).get("PolicyArn", policy)).removeprefix(POLICY_ARN)
            if name not in wanted:
                span = template.span_of((*at, "AccessPolicies", index, "PolicyArn"))
                yield Finding(f"{principal} has the access policy {name}", span, help=_FIX)
            elif dig(policy, ("AccessScope", "Type")) == "cluster":
                granted.add(name)
        for name in sorted(set(wanted) - granted):
            message = f"{principal} lacks {name} for the whole cluster"
            yield Finding(message, template.span_of((*at, "PrincipalArn")), help="run `sightline eks render`")


def _list_resources(template: Located, kind: str) -> Iterator[tuple[Path, Mapping[str, Any]]]:
    for name, resource in mapping(dig(template.value, ("Resources",))).items():
        if mapping(resource).get("Type") == kind:
            yield ("Resources", name, "Properties"), mapping(resource.get("Properties"))


def _compare(properties: Mapping[str, Any], entry: Entry | None) -> Iterator[tuple[Path, str]]:
    """Yield the differences between an entry and the declared one, which is None for nodes."""
    groups, wanted = list(map(_show, _read_list(properties.get("KubernetesGroups")))), entry.groups if entry else ()
    for index, group in enumerate(groups):
        if group not in wanted:
            yield ("KubernetesGroups", index), f"has the group {group}, which no grant gives it"
    for group in wanted:
        if group not in groups:
            yield ("KubernetesGroups",), f"lacks the group {group}"
    if "Username" in properties:
        yield ("Username",), "sets a user name, which has that user's rights and hides the session in the audit log"
    if entry and properties.get("Type", "STANDARD") != "STANDARD":
        yield ("Type",), f"has the type {_show(properties['Type'])}, which makes it a node"


def _is_for_nodes(template: Located, properties: Mapping[str, Any]) -> bool:
    """Whether an entry is that of Linux nodes, for a role of the template that only EC2 can assume."""
    name = dig(properties, ("PrincipalArn", "Fn::GetAtt", 0))
    role = mapping(dig(template.value, ("Resources", str(name), "Properties")))
    trusted = [mapping(item).get("Principal") for item in items(dig(role, ("AssumeRolePolicyDocument", "Statement")))]
    return (
        properties.get("Type") == "EC2_LINUX"
        and trusted == [{"Service": "ec2.amazonaws.com"}]
        and "AmazonEKSWorkerNode" in _show(role.get("ManagedPolicyArns"))
    )


def _read_list(value: Any) -> list[Any]:
    """Return a list; a function of CloudFormation in its place counts as one unknown item."""
    return value if isinstance(value, list) else [] if value is None else [value]


def _show(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value)
