"""Rules for roles, Secrets and network policies."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import items, mapping
from sightline_kube.flows.policies import directions
from sightline_kube.label_selectors import PodIndex
from sightline_kube.pods import templates

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle


ESCALATIONS = ("escalate", "bind", "impersonate")
WRITE = frozenset({"create", "*"})


@rule(
    "KUBE020",
    "role too broad",
    "The role has wildcards, or verbs such as `escalate`, `bind`, `impersonate` and `pods/exec` that "
    "lead to further rights.",
    fix=("List the API groups, resources and verbs that are required. Use `resourceNames` for single objects."),
    severity=Severity.WARNING,
)
def check_wide_rights(bundle: Bundle) -> Iterator[Finding]:
    """Report wildcards, escalation verbs, access to all secrets, and `exec` into pods.

    https://kubernetes.io/docs/concepts/security/rbac-good-practices/
    """
    for role in bundle.of("Role", "ClusterRole"):
        for index, entry in enumerate(role.items("rules")):
            for field in ("apiGroups", "resources", "verbs"):
                for place, word in enumerate(items(mapping(entry).get(field))):
                    right = _describe(role.kind, mapping(entry), field, str(word))
                    if right:
                        yield Finding(
                            f"{role} grants {right}",
                            role.at("rules", index, field, place),
                            help="list only what is required",
                            subject=role,
                        )


def _describe(kind: str, entry: object, field: str, word: str) -> str:
    verbs = set(map(str, items(mapping(entry).get("verbs"))))
    named = bool(items(mapping(entry).get("resourceNames")))
    if word == "*":
        return {"apiGroups": "every API group", "resources": "every resource", "verbs": "every verb"}[field]
    if field == "verbs" and word in ESCALATIONS:
        return f"`{word}`, which allows privilege escalation"
    if (
        field == "resources"
        and word == "secrets"
        and kind == "ClusterRole"
        and not named
        and verbs & {"get", "list", "*"}
    ):
        return "the secrets of every namespace"
    if field == "resources" and word in {"pods/exec", "pods/attach"} and verbs & WRITE:
        return f"`{word}`, which gives access to running pods"
    return ""


@rule(
    "KUBE022",
    "secret in clear text",
    "The manifest has the value of a Secret in clear text or base64. It ends up in Git, in Helm releases and in logs.",
    fix="Create the Secret in the cluster, by Vault or external-secrets, and rotate the exposed value.",
)
def check_secret_in_clear(bundle: Bundle) -> Iterator[Finding]:
    """Report all values that are not empty. The value itself is not printed."""
    for secret in bundle.of("Secret"):
        for field in ("data", "stringData"):
            for key, value in secret.mapping(field).items():
                if value:
                    span = secret.document.key_span((*secret.root, field, key))
                    yield Finding(
                        f"{secret} has the value of `{key}` in clear text",
                        span,
                        "base64 is not encryption" if field == "data" else "",
                        "create it in the cluster, by Vault or external-secrets, and rotate the exposed value",
                        subject=secret,
                    )


@rule(
    "KUBE023",
    "no network policy for a pod",
    "No network policy restricts the pod's ingress or egress, so all traffic is allowed.",
    fix=(
        "Add a default-deny policy for the namespace, then one policy per required flow. `sightline kube "
        "flows` checks them."
    ),
    severity=Severity.WARNING,
)
def check_denied_by_default(bundle: Bundle) -> Iterator[Finding]:
    """Report workloads whose ingress or egress no policy restricts."""
    pods = PodIndex(templates(bundle))
    # Many policies have the same selector, such as the empty one.
    selections = {
        (policy.effective_namespace, direction, repr(selector := policy.get("spec", "podSelector"))): selector
        for policy in bundle.of("NetworkPolicy")
        for direction in directions(policy)
    }
    restricted = {
        (id(pod.owner), direction)
        for (namespace, direction, _), selector in selections.items()
        for pod in pods.select(namespace, selector)
    }
    for pod in templates(bundle):
        missing = [direction for direction in ("Ingress", "Egress") if (id(pod.owner), direction) not in restricted]
        if missing:
            yield Finding(
                f"no NetworkPolicy restricts the {' and '.join(missing).lower()} of {pod.owner}",
                pod.owner.head,
                "all traffic is allowed",
                "add a default-deny policy, and one for each required flow",
                subject=pod.owner,
            )
