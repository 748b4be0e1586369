"""Rules for what the subjects of bindings may do."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.diagnostics import Related
from sightline_core.rules import Finding, rule
from sightline_eks.access.entries import PREFIX, find_persona, name_groups
from sightline_eks.access.escalations import ESCALATIONS, find_escalations
from sightline_eks.access.evaluator import Evaluator
from sightline_eks.access.rbac_objects import build_objects
from sightline_eks.access.waivers import list_waived
from sightline_eks.model.argocd import AGENT, NAMESPACE, PRINCIPAL

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from sightline_eks.access.evaluator import Binding
    from sightline_eks.access.personas import Right
    from sightline_eks.access.rules.rule_input import Rendered

_SHOWN = 3
_NEEDED = {f"{NAMESPACE}/{name}": ("secrets", "configuration", "argo-cd") for name in (PRINCIPAL, AGENT)}
"""What service accounts need in their own namespace: argocd-agent copies Applications and their repositories."""


@rule(
    "EKS306",
    "rights that differ from the persona",
    "The rendered roles and bindings let a group do more, or less, than its persona and grants declare. So the matrix "
    "in access.md is not true. No stock tool knows the personas.",
    fix="Change the persona or the grant in the spec, and render again.",
)
def check_personas(rendered: Rendered) -> Iterator[Finding]:
    """Compare the rights of each group with those that rendering the declaration gives."""
    declared, fix = Evaluator(build_objects(rendered.declared)), "change the persona in the spec, and render again"
    for binding in rendered.list_limited():
        for role_rule, span in rendered.list_rules(binding):
            if added := _list_denied(declared, binding.name, role_rule.rights, binding.namespace):
                message = f"{binding.name} may {_describe(added, binding.namespace)}, but its persona may not"
                yield Finding(message, span, help=fix, related=_relate(rendered, binding))
    first = {group: index for index, grant in enumerate(rendered.declared.grants) for group in name_groups(grant)}
    for group, index in first.items():
        for namespace, rights in declared.list_rights(group).items():
            if lost := _list_denied(rendered.evaluator, group, rights, namespace):
                message = f"{group} may not {_describe(lost, namespace)}, but its persona may"
                yield Finding(message, rendered.document.span_of(("grants", index, "persona")), help=fix)


@rule(
    "EKS307",
    "rendered escalation without a waiver",
    "A rendered role lets a group other than break-glass gain further rights, and access.yaml has no waiver for that. "
    "`sightline kube check` warns of a few such rights, but not of workloads, tokens, webhooks or custom resources.",
    fix="Remove the right, or declare it in the spec with a waiver and render again.",
)
def check_escalations(rendered: Rendered) -> Iterator[Finding]:
    """Report each rule that gives a group escalations without a waiver, even if only for named objects."""
    for binding in rendered.list_limited():
        waived = list_waived(rendered.declared.waivers, find_persona(binding.name))
        for role_rule, span in rendered.list_rules(binding):
            if names := [name for name in find_escalations(role_rule.rights) if name not in waived]:
                yield Finding(
                    f"{binding.name} has escalations without a waiver: {', '.join(names)}",
                    span,
                    help="remove the right, or add a waiver to the spec",
                    note=ESCALATIONS[names[0]].why,
                    related=_relate(rendered, binding),
                )


@rule(
    "EKS308",
    "service account with too many rights",
    "A service account has the role of a persona, or can gain further rights other than by named objects of its own "
    "namespace. One of an application, or a `default` account, has any escalation or rights outside its namespace. "
    "Whoever takes over one of its pods has the same. checkov finds a few of these rights, but not creating pods.",
    fix="Bind a Role of the account's namespace, and limit it by `resourceNames`.",
)
def check_accounts(rendered: Rendered) -> Iterator[Finding]:
    """Report the bindings of service accounts that give too much."""
    for binding in rendered.evaluator.bindings:
        if binding.kind == "ServiceAccount" and (problem := _judge_account(rendered, binding)):
            source = rendered.find(binding)
            yield Finding(
                f"the service account {binding.name} {problem}",
                source.at("subjects", binding.index, "name"),
                help="bind a Role of its namespace that lists only the required objects",
                subject=source,
            )


def _judge_account(rendered: Rendered, binding: Binding) -> str:
    namespace, _, name = binding.name.partition("/")
    at_home = binding.namespace == namespace
    of_platform = namespace not in {"default", *rendered.declared.applications} and name != "default"
    if binding.role.startswith(PREFIX):
        return f"has {binding.role}, the role of a persona"
    rules = [entry for entry, _ in rendered.list_rules(binding) if not (of_platform and at_home and entry.names)]
    escalations = find_escalations({right for entry in rules for right in entry.rights})
    if names := [name for name in escalations if not (at_home and name in _NEEDED.get(binding.name, ()))]:
        return f"has escalations by {binding.role}: {', '.join(names)}"
    return f"has {binding.role} outside its namespace" if rules and not of_platform and not at_home else ""


def _list_denied(evaluator: Evaluator, group: str, rights: Collection[Right], namespace: str) -> list[Right]:
    return sorted((name, verb) for name, verb in rights if not evaluator.allows(group, verb, name, namespace))


def _describe(rights: list[Right], namespace: str) -> str:
    if ("*.*", "*") in rights:
        return f"do everything in {namespace or 'the whole cluster'}"
    rest = f" and {len(rights) - _SHOWN} more" if len(rights) > _SHOWN else ""
    return (
        f"{', '.join(f'{verb} {name}' for name, verb in rights[:_SHOWN])}{rest} in {namespace or 'the whole cluster'}"
    )


def _relate(rendered: Rendered, binding: Binding) -> tuple[Related, ...]:
    return (Related(rendered.find(binding).at("subjects", binding.index, "name"), "bound here"),)
