"""Rules for whom bindings name, and for the roles that they refer to."""

from __future__ import annotations

from collections.abc import Iterator

from sightline_core.rules import Finding, rule
from sightline_eks.access.evaluator import ADMIN_ROLE, RBAC
from sightline_eks.access.rules.rule_input import ADMINISTRATORS, Rendered

_FOR_SERVERS = ("system:auth-delegator", "extension-apiserver-authentication-reader")
"""The API server's roles by which another server checks the tokens and certificates of its clients."""
_BUILT_IN = (ADMIN_ROLE, "admin", "edit", "view")


@rule(
    "EKS303",
    "binding to a subject without a grant",
    "A binding names a user, or a group that no grant gives. Groups such as system:authenticated and "
    "system:serviceaccounts contain every person or every pod. checkov and `sightline kube check` accept that.",
    fix="Remove the subject. Give people a persona in `access.grants`, and name service accounts one by one.",
)
def check_subjects(rendered: Rendered) -> Iterator[Finding]:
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
def check_roles(rendered: Rendered) -> Iterator[Finding]:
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
def check_aggregation(rendered: Rendered) -> Iterator[Finding]:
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
