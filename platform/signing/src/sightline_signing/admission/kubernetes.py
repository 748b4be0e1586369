"""Kubernetes' part: what needs no registry is checked by the API server itself, also while Kyverno is away."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from sightline_signing.admission.image_patterns import list_in_cel, match_in_cel, name_repository_in_cel
from sightline_signing.admission.kyverno import VERDICTS

if TYPE_CHECKING:
    from sightline_signing.policy.spec import PolicySpec

_API = "admissionregistration.k8s.io/v1"
_LABEL = "[a-z0-9]([a-z0-9-]*[a-z0-9])?"
_PART = "[a-z0-9]+(([.]|__?|-+)[a-z0-9]+)*"
_TAG = "[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}"
_REFERENCE = f"^({_LABEL}([.]{_LABEL})*(:[0-9]+)?/)?{_PART}(/{_PART})*(:{_TAG})?(@sha256:[0-9a-f]{{64}})?$"


def build_coverage(name: str, spec: PolicySpec) -> dict[str, Any]:
    """Return the policy that refuses revoked images, and those that are neither in a rule nor exempt."""
    known = match_in_cel(name_repository_in_cel("i"), [*_list_patterns(spec), *spec.admission.exempt])
    checks = {
        # One name that Kyverno cannot parse keeps it from checking the pod, and upper case would escape a rule.
        "invalid": (f"!i.matches('{_REFERENCE}') || size(i.find('^[^@]*')) > 240", "{} is no image name in lower case"),
        "unknown": (f"!{known}", "no rule of the signing policy matches {}: add one, or add it to admission.exempt"),
    }
    if spec.revoked:
        checks["revoked"] = (f"i.find('sha256:[0-9a-f]*$') in {list(spec.revoked)}", "the signing policy revokes {}")
    return _build_policy(name, checks)


def build_verdicts(name: str, spec: PolicySpec) -> dict[str, Any]:
    """Return the policy that refuses images of a rule which Kyverno has not pinned and passed."""
    covered = match_in_cel(name_repository_in_cel("i"), _list_patterns(spec))
    verdicts = f"object.metadata.?annotations[?'{VERDICTS}'].orValue('')"
    # An ephemeral container cannot change annotations; the webhook that verifies it fails closed.
    passed = f"request.?subResource.orValue('') != '' || {verdicts}.contains(i.find('@.*') + '\":\"pass\"')"
    message = "Kyverno has not verified {}: check that it is running and can reach the registry"
    return _build_policy(name, {"unverified": (f"{covered} && !(i.contains('@') && ({passed}))", message)})


def require_webhook(name: str, spec: PolicySpec, webhook: str, namespaces: Sequence[str]) -> list[dict[str, Any]]:
    """Return a policy and its binding, which refuse images of a rule unless an ImageValidatingPolicy has its webhook.

    A webhook fails closed only while it exists: not before Kyverno has registered it, nor after Kyverno is scaled to 0.
    """
    covered = match_in_cel(name_repository_in_cel("i"), _list_patterns(spec))
    registered = f"params.?webhooks.orValue([]).exists(w, w.name.endsWith('{webhook}') && w.failurePolicy == 'Fail')"
    message = f"Kyverno has not verified {{}}: check that it is running and has loaded {webhook}"
    policy = _build_policy(name, {"unverified": (f"{covered} && !{registered}", message)})
    policy["spec"]["paramKind"] = {"apiVersion": _API, "kind": "ValidatingWebhookConfiguration"}
    binding = bind(name, "enforce", namespaces)
    binding["spec"]["paramRef"] = {"name": "kyverno-resource-validating-webhook-cfg", "parameterNotFoundAction": "Deny"}
    return [policy, binding]


def select_namespaces(namespaces: Sequence[str]) -> dict[str, Any]:
    """Return the field that limits a policy to namespaces."""
    selector = {"key": "kubernetes.io/metadata.name", "operator": "In", "values": list(namespaces)}
    return {"namespaceSelector": {"matchExpressions": [selector]}}


def match_pods() -> dict[str, Any]:
    """Return the field that matches each request which can give a pod an image."""
    pods = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods", "pods/ephemeralcontainers"]}
    return {"resourceRules": [pods | {"operations": ["CREATE", "UPDATE"]}]}


def bind(policy: str, mode: str, namespaces: Sequence[str]) -> dict[str, Any]:
    """Return the binding of a policy to the namespaces of a mode."""
    return {
        "apiVersion": _API,
        "kind": "ValidatingAdmissionPolicyBinding",
        "metadata": {"name": f"{policy}-{mode}"},
        "spec": {
            "policyName": policy,
            "validationActions": ["Deny" if mode == "enforce" else "Warn", "Audit"],
            "matchResources": select_namespaces(namespaces),
        },
    }


def _list_patterns(spec: PolicySpec) -> list[str]:
    return list(dict.fromkeys(pattern for rule in spec.rules for pattern in rule.images))


def _build_policy(name: str, checks: dict[str, tuple[str, str]]) -> dict[str, Any]:
    """Return a policy that refuses a new image `i` for which a check is true, with the check's message."""
    variables = {
        "old": f"oldObject == null ? [] : {list_in_cel('oldObject')}",
        "new": f"({list_in_cel('object')}).filter(i, !(i in variables.old))",
    }
    variables |= {check: f"variables.new.filter(i, {refused})" for check, (refused, _) in checks.items()}
    validations = [
        {
            "expression": f"size(variables.{check}) == 0",
            "messageExpression": "'" + message.format(f"' + variables.{check}[0] + '") + "'",
            "reason": "Forbidden",
        }
        for check, (_, message) in checks.items()
    ]
    return {
        "apiVersion": _API,
        "kind": "ValidatingAdmissionPolicy",
        "metadata": {"name": name},
        "spec": {
            "failurePolicy": "Fail",
            "matchConstraints": match_pods(),
            "variables": [{"name": key, "expression": value} for key, value in variables.items()],
            "validations": validations,
        },
    }
