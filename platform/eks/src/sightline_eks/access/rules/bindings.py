"""Rules for bindings: whom they name, which roles they refer to, and what their subjects may do."""

from collections.abc import Collection, Iterator

from sightline_core.diagnostics import Related
from sightline_core.rules import Finding, rule
from sightline_eks.access.api_resources import Right
from sightline_eks.access.entries import PREFIX, find_persona, name_groups
from sightline_eks.access.escalations import ESCALATIONS, find_escalations
from sightline_eks.access.evaluator import ADMIN_ROLE, RBAC, Binding, Evaluator
from sightline_eks.access.rbac_objects import build_objects
from sightline_eks.access.rules.rule_input import ADMINISTRATORS, AccessInput
from sightline_eks.access.waivers import list_waived
from sightline_eks.model.argocd import AGENT, NAMESPACE, NOTIFICATIONS, PRINCIPAL

_FOR_SERVERS = ("system:auth-delegator", "extension-apiserver-authentication-reader")
"""The API server's roles by which another server checks the tokens and certificates of its clients."""
_BUILT_IN = (ADMIN_ROLE, "admin", "edit", "view")

_MAX_LISTED = 3
_NEEDED: dict[str, tuple[str, ...]] = {
    f"{NAMESPACE}/{name}": ("secrets", "configuration", "argo-cd") for name in (PRINCIPAL, AGENT)
}
"""What service accounts need in their own namespace: argocd-agent copies Applications and their repositories."""
_NEEDED[f"{NAMESPACE}/{NOTIFICATIONS}"] = ("argo-cd",)


@rule(
    "EKS303",
    "binding to a subject without a grant",
    "A binding names a user, or a group that no grant gives. Groups such as system:authenticated and "
    "system:serviceaccounts contain every person or every pod. checkov and `sightline kube check` accept that.",
    fix="Remove the subject. Give people a persona in `access.grants`, and name service accounts one by one.",
)
def check_subjects(rendered: AccessInput) -> Iterator[Finding]:
    """Report subjects other than declared groups and service accounts."""
    for binding in rendered.evaluator.bindings:
        if binding.kind != "ServiceAccount" and (binding.kind != "Group" or binding.name not in rendered.groups):
            source = rendered.find(binding)
            yield Finding(
                f"{source} gives {binding.role} to the {binding.kind.lower()} {binding.name}, which has no grant",
                source.at("subjects", binding.index, "name"),
                help="remove the subject, or grant a persona in the spec",
                subject=source,
            )


@rule(
    "EKS304",
    "binding to a role that is not rendered",
    "A binding refers to cluster-admin, admin, edit, view, or another role whose rules are not in the rendered files, "
    "so its rights cannot be reviewed. Only break-glass may have cluster-admin, and service accounts "
    "system:auth-delegator. checkov and `sightline kube check` only judge roles that they see.",
    fix="Bind a role that lists the required rights. For people, add a persona to the spec.",
)
def check_roles(rendered: AccessInput) -> Iterator[Finding]:
    """Report bindings to the API server's roles and to unknown ones."""
    for binding in rendered.evaluator.bindings:
        is_account = binding.kind == "ServiceAccount"
        if (binding.kind, binding.name) == ("Group", ADMINISTRATORS) or (is_account and binding.role in _FOR_SERVERS):
            continue
        if binding.rules is None or binding.role == ADMIN_ROLE:
            source, known = rendered.find(binding), binding.role in _BUILT_IN
            yield Finding(
                f"{source} gives {binding.name} the {'built-in' if known else 'unknown'} role {binding.role}",
                source.at("roleRef", "name"),
                help="bind a role that lists the required rights",
                subject=source,
            )


@rule(
    "EKS305",
    "role that changes other roles",
    "A role aggregates others, is aggregated into others, or replaces one of Kubernetes or EKS. Then subjects get "
    "rights that no rendered binding shows. checkov and `sightline kube check` accept that.",
    fix="List the rules in a role with a name of its own, and bind that.",
)
def check_aggregation(rendered: AccessInput) -> Iterator[Finding]:
    """Report aggregation rules, aggregation labels and reserved names."""
    for role in rendered.bundle.of("ClusterRole", "Role"):
        if role.group != RBAC:
            continue
        problems = [
            (f"is aggregated into other roles by the label {label}", role.key_at("metadata", "labels", label))
            for label in role.labels
            if "aggregate" in label
        ]
        if role.get("aggregationRule") is not None:
            problems.append(("gets the rules of other roles", role.key_at("aggregationRule")))
        reserved = role.name in _FOR_SERVERS or role.name.startswith(("system:", "eks:"))
        if reserved or (role.kind == "ClusterRole" and role.name in _BUILT_IN):
            problems.append(("replaces a role of the cluster", role.head))
        for message, span in problems:
            yield Finding(f"{role} {message}", span, help="list the rules in a role of its own", subject=role)


@rule(
    "EKS306",
    "rights that differ from the persona",
    "The rendered roles and bindings let a group do more, or less, than its persona and grants declare. So the matrix "
    "in access.md is not true. No stock tool knows the personas.",
    fix="Change the persona or the grant in the spec, and render again.",
)
def check_personas(rendered: AccessInput) -> Iterator[Finding]:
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
def check_escalations(rendered: AccessInput) -> Iterator[Finding]:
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
def check_accounts(rendered: AccessInput) -> Iterator[Finding]:
    """Report the bindings of service accounts that give too much."""
    for binding in rendered.evaluator.bindings:
        if binding.kind == "ServiceAccount" and (problem := _find_account_problem(rendered, binding)):
            source = rendered.find(binding)
            yield Finding(
                f"the service account {binding.name} {problem}",
                source.at("subjects", binding.index, "name"),
                help="bind a Role of its namespace that lists only the required objects",
                subject=source,
            )


def _find_account_problem(rendered: AccessInput, binding: Binding) -> str:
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
    rest = f" and {len(rights) - _MAX_LISTED} more" if len(rights) > _MAX_LISTED else ""
    listed = ", ".join(f"{verb} {name}" for name, verb in rights[:_MAX_LISTED])
    return f"{listed}{rest} in {namespace or 'the whole cluster'}"


def _relate(rendered: AccessInput, binding: Binding) -> tuple[Related, ...]:
    return (Related(rendered.find(binding).at("subjects", binding.index, "name"), "bound here"),)
