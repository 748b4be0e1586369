"""Kyverno's part as ClusterPolicies, which pin images to their digests, and verify signatures and attestations."""

import re
from collections.abc import Iterator, Sequence
from itertools import permutations
from typing import TYPE_CHECKING, Any

from sightline_signing.admission import strict_conditions
from sightline_signing.admission.image_patterns import (
    CONTAINERS,
    build_extractors,
    list_in_cel,
    to_globs,
    to_inert_regex,
)
from sightline_signing.admission.requirements import Format, Requirement
from sightline_signing.admission.strict_conditions import SOURCE_URI
from sightline_signing.admission.versions import CLUSTER_POLICY
from sightline_signing.policy.model import KeySigner, TrustedSigner
from sightline_signing.predicates import list_result_fields

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Admission

TIMEOUT_S = 15
VERDICTS = "kyverno.io/verify-images"
"""The annotation in which Kyverno notes the images that passed."""
UNUSED_LOG = "https://unused.invalid"
"""Kyverno insists on the URL of a log, but verifies the proof in a bundle without asking it."""
_PROVIDERS = ("default", "amazon", "azure", "github", "google")
SOURCES = (
    "externalParameters.workflow.repository",
    "externalParameters.source.uri",
    "externalParameters.source",
    "externalParameters.repository",
    "resolvedDependencies[0].uri",
)
LAST_SOURCE = "externalParameters.source.repository"


def build_policy(name: str, rules: Sequence[dict[str, Any]], *, fail: bool = False, **spec: Any) -> dict[str, Any]:
    """Return a policy for pods. With `fail`, the API server refuses what its webhook does not answer."""
    webhook = {"failurePolicy": "Fail" if fail else "Ignore", "timeoutSeconds": TIMEOUT_S}
    webhook |= spec.pop("webhookConfiguration", {})
    return {
        "apiVersion": "kyverno.io/v1",
        "kind": CLUSTER_POLICY,
        # A digest in the template of a Deployment would be drift for Argo CD and Helm.
        "metadata": {"name": name, "annotations": {"pod-policies.kyverno.io/autogen-controllers": "none"}},
        "spec": {"background": False, **spec, "webhookConfiguration": webhook, "rules": list(rules)},
    }


def build_rules(
    requirements: Sequence[Requirement], admission: Admission, namespaces: Sequence[str], kind: str = "Pod"
) -> list[dict[str, Any]]:
    """Return the rules for namespaces of one mode.

    Where they enforce, the first rule pins, so that the others see digests: Kyverno's cache would remember a tag.
    """
    enforce = admission.namespaces[namespaces[0]] == "enforce"

    def build_rule(name: str, extractors: dict[str, Any], patterns: Sequence[str], **check: Any) -> dict[str, Any]:
        verification = {
            "imageReferences": to_globs(patterns),
            "failureAction": "Enforce" if enforce else "Audit",
            "mutateDigest": False,
            "useCache": enforce,
            # These two would also refuse to remove a finalizer from an old pod. Kubernetes checks both instead.
            "verifyDigest": False,
            "required": False,
            "imageRegistryCredentials": build_credentials(admission),
        }
        return {
            "name": name,
            "match": _match(kind, namespaces),
            "preconditions": {"all": [_require_changed_images()]},
            "imageExtractors": extractors,
            "verifyImages": [verification | check],
        }

    patterns = [pattern for requirement in requirements for pattern in requirement.rule.images]
    rules = [build_rule("pin", build_extractors(), patterns, mutateDigest=True)] if enforce else []
    lenient = enforce and admission.on_failure == "allow"
    for item in requirements:
        check = build_check(item, item.choose_format(admission.kyverno) or "bundle", lenient=lenient)
        rules.append(build_rule(item.name, build_extractors(item.rule.images), item.rule.images, **check))
    return rules


def build_credentials(admission: Admission) -> dict[str, Any]:
    """Return how Kyverno logs in to registries."""
    secrets = {"secrets": list(admission.pull_secrets)} if admission.pull_secrets else {}
    return {"providers": list(_PROVIDERS), **secrets}


def build_check(requirement: Requirement, form: Format, *, lenient: bool = False) -> dict[str, Any]:
    """Return the fields of `verifyImages` for a requirement. If `lenient`, an unreachable registry is no violation."""

    def list_attestors() -> list[dict[str, Any]]:
        return [{"count": requirement.threshold, "entries": [_describe(signer) for signer in requirement.signers]}]

    if form == "legacy":
        return {"type": "Cosign", "attestors": list_attestors()}
    # `attestors` alone accepts any bundle, even an attestation. So a signature is asked for by its predicate type.
    attestation: dict[str, Any] = {"type": requirement.type, "attestors": list_attestors()}
    if conditions := list(_list_conditions(requirement)):
        attestation["conditions"] = [{"all": conditions}]
    # Only for `attestors` does Kyverno tell a network error from a missing signature.
    return {"type": "SigstoreBundle", "attestations": [attestation]} | (
        {"attestors": list_attestors()} if lenient else {}
    )


def build_gate(name: str, namespaces: Sequence[str]) -> dict[str, Any]:
    """Return the policy that refuses new images in these namespaces, and no others, while Kyverno is away.

    Only a policy with match conditions gets a webhook of its own, and in such a webhook Kyverno verifies no images. So
    verification stays in the shared webhook, which fails open, and Kubernetes requires its verdict. This webhook fails
    closed, runs first by its name, and removes any verdict that the pod came with.
    """
    # Kyverno evaluates the conditions again, with an `oldObject` that is never null.
    new = f"request.operation == 'CREATE' || ({list_in_cel('object')}) != ({list_in_cel('oldObject')})"
    conditions = [
        {"name": "enforced", "expression": f"request.namespace in {list(namespaces)}"},
        {"name": "new-images", "expression": new},
    ]
    patch = f"- op: remove\n  path: /metadata/annotations/{VERDICTS.replace('/', '~1')}\n"
    rule = {"name": "remove-verdicts", "match": _match("Pod", namespaces), "mutate": {"patchesJson6902": patch}}
    return build_policy(name, [rule], fail=True, webhookConfiguration={"matchConditions": conditions})


def _match(kind: str, namespaces: Sequence[str]) -> dict[str, Any]:
    return {
        "any": [{"resources": {"kinds": [kind], "namespaces": list(namespaces), "operations": ["CREATE", "UPDATE"]}}]
    }


def _require_changed_images() -> dict[str, Any]:
    new, old = (
        "[" + ", ".join(f"request.{pod}.spec.{name} || `[]`" for name in CONTAINERS) + "][].image"
        for pod in ("object", "oldObject")
    )
    return {"key": f"{{{{ {new} == {old} }}}}", "operator": "Equals", "value": False}


def _list_conditions(requirement: Requirement) -> Iterator[dict[str, Any]]:
    if requirement.source:
        yield _require_source(requirement.source, (*SOURCES, LAST_SOURCE) if requirement.strict else SOURCES)
    if fields := list_result_fields(requirement.type):
        yield _require_passed(fields)
    if not requirement.strict:
        return
    if requirement.source_ref:
        check = strict_conditions.check_ref_in_jmespath(requirement.source_ref, requirement.type)
        yield _require(check, "the provenance names another ref, or none")
    if requirement.source or requirement.source_ref:
        check = strict_conditions.check_clean_in_jmespath(requirement.type)
        yield _require(check, "the provenance is of a dirty tree")
    if requirement.fail_on:
        check = strict_conditions.check_scan_in_jmespath(requirement.fail_on)
        yield _require(check, "the scan found vulnerabilities, or has no result")


def _require(expression: str, message: str) -> dict[str, Any]:
    return {"key": f"{{{{ {expression} }}}}", "operator": "Equals", "value": True, "message": message}


def _require_source(pattern: str, paths: Sequence[str]) -> dict[str, Any]:
    """Return the condition that finds and trims the source of a provenance as `sightline verify` does."""
    stated = ", ".join(f"buildDefinition.{path} || ''" for path in paths)
    regex = to_inert_regex(re.sub(SOURCE_URI, r"\1", pattern))
    steps = [
        f"[{stated}][?type(@) == 'string' && @ != '']",
        f"regex_replace_all('{SOURCE_URI}', [0] || '', '$1')",
        f"@ != '' && regex_match('{regex}', @) && !contains(split(@, '/'), '..')",
    ]
    return _require(" | ".join(steps), "the provenance names another source")


def _require_passed(fields: Sequence[str]) -> dict[str, Any]:
    """Return the condition that one of the fields is set, and that all which are set are `PASSED`."""
    # Compared in JMESPath, where a missing field gives false. As the key itself, it would be an error without a reason.
    passed = " && ".join(f"({' || '.join(order)}) == 'PASSED'" for order in permutations(fields))
    return _require(passed, "the verification summary did not pass")


def _describe(signer: TrustedSigner) -> dict[str, Any]:
    logged = {"rekor": {"url": UNUSED_LOG}}
    if isinstance(signer, KeySigner):
        log = logged if signer.log else {"rekor": {"ignoreTlog": True}, "ctlog": {"ignoreSCT": True}}
        return {"keys": {"publicKeys": signer.pem, **log}}
    identity = {"issuerRegExp": to_inert_regex(signer.issuer), "subjectRegExp": to_inert_regex(signer.identity)}
    return {"keyless": identity | logged}
