"""Kyverno's part as an ImageValidatingPolicy, which pins images in one webhook and verifies them in another.

https://github.com/kyverno/kyverno/tree/v1.19.1/pkg/image/verification/evaluator
"""

import json
import re
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Any

from sightline_signing.admission import strict_conditions
from sightline_signing.admission.image_patterns import (
    CONTAINERS,
    list_in_cel,
    match_in_cel,
    name_repository_in_cel,
    to_inert_regex,
)
from sightline_signing.admission.kubernetes import match_pods, select_namespaces
from sightline_signing.admission.kyverno import LAST_SOURCE, SOURCES, TIMEOUT_S, UNUSED_LOG, build_credentials
from sightline_signing.admission.requirements import Requirement
from sightline_signing.admission.strict_conditions import SOURCE_URI
from sightline_signing.admission.versions import IMAGE_POLICY
from sightline_signing.policy.model import KeySigner, TrustedSigner
from sightline_signing.predicates import PROVENANCE, list_result_fields

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Admission

# For Kyverno, `oldObject` is never null.
_ADDED = f"({list_in_cel('object')}).filter(i, request.operation != 'UPDATE' || !(i in {list_in_cel('oldObject')}))"


def build_policy(
    name: str, requirements: Sequence[Requirement], admission: Admission, namespaces: Sequence[str], tuf_root: str
) -> dict[str, Any]:
    """Return the policy for namespaces of one mode. `tuf_root` is the file `admission.tuf.root` in base64."""
    enforce = admission.namespaces[namespaces[0]] == "enforce"
    patterns = list(dict.fromkeys(pattern for item in requirements for pattern in item.rule.images))
    signers = {signer.name: signer for item in requirements for signer in item.signers}
    types = list(dict.fromkeys(uri for item in requirements for uri in (item.type, *item.older_types)))
    # This kind ignores the TUF repository in Kyverno's options.
    trust = {"tuf": {"mirror": admission.tuf.mirror, "root": {"data": tuf_root}}} if admission.tuf else {}
    spec = {
        "validationActions": ["Deny"] if enforce else ["Audit", "Warn"],
        "failurePolicy": "Fail" if enforce and admission.on_failure == "deny" else "Ignore",
        "webhookConfiguration": {"timeoutSeconds": TIMEOUT_S},
        "evaluation": {"background": {"enabled": not enforce}},
        # With a subresource among the resources, Kyverno generates no rules for Deployments.
        "matchConstraints": match_pods() | select_namespaces(namespaces),
        "matchConditions": [{"name": "new-images", "expression": f"size({_ADDED}) > 0"}],
        "matchImageReferences": [{"expression": match_in_cel(name_repository_in_cel("ref"), patterns)}],
        # One list replaces Kyverno's own, which lack volumes. 1.19.1 deadlocks if an image follows a repeated one.
        "images": [
            *({"name": container, "expression": "[]"} for container in CONTAINERS),
            {"name": "added", "expression": f"{_ADDED}.distinct()"},
        ],
        "validationConfigurations": {"mutateDigest": enforce, "verifyDigest": enforce, "required": True},
        "credentials": build_credentials(admission),
        "attestors": [{"name": key, "cosign": _describe(signer) | trust} for key, signer in signers.items()],
        "attestations": [{"name": f"type{number}", "intoto": {"type": uri}} for number, uri in enumerate(types)],
        "variables": [
            {"name": f"refused{number}", "expression": _list_refused(item, types)}
            for number, item in enumerate(requirements)
        ],
        "validations": [
            {
                "expression": f"size(variables.refused{number}) == 0",
                "messageExpression": f"'{item.name}: ' + variables.refused{number}[0] + ' {_explain(item)}'",
            }
            for number, item in enumerate(requirements)
        ],
    }
    return {"apiVersion": "policies.kyverno.io/v1", "kind": IMAGE_POLICY, "metadata": {"name": name}, "spec": spec}


def _list_refused(requirement: Requirement, types: list[str]) -> str:
    """Return the CEL for the new images of a rule that do not meet a requirement."""
    checks = []
    for uri in (requirement.type, *requirement.older_types):
        evidence = f"i, attestations.type{types.index(uri)}"
        # `verifyImageSignatures` accepts any bundle, even an attestation. So a signature is asked for by its type.
        check = f"verifyAttestationSignatures({evidence}, [attestors[s]]) > 0"
        if conditions := " && ".join(_list_conditions(requirement, uri)):
            # The payload is the one that was verified last, so it is read after each signer.
            check += f" && [extractPayload({evidence})].all(p, {conditions})"
        checks.append(check)
    names, signed = [signer.name for signer in requirement.signers], " || ".join(checks)
    met = f"{names}.exists(s, {signed})"
    if requirement.threshold > 1:
        met = f"(size({names}.filter(s, {signed})) >= {requirement.threshold})"
    return f"images.added.filter(i, {match_in_cel(name_repository_in_cel('i'), requirement.rule.images)} && !{met})"


def _list_conditions(requirement: Requirement, uri: str) -> Iterator[str]:
    """Yield the CEL for what `sightline verify` asks of the statement `p`."""
    if fields := list_result_fields(uri):
        yield f"{_list_values(fields)}.distinct() == ['PASSED']"
    checkouts = ["invocation.configSource", "materials[0]"]
    if uri == PROVENANCE:
        checkouts = ["buildDefinition.resolvedDependencies[0]"]
    if requirement.source:
        paths = [f"buildDefinition.{path}" for path in (*SOURCES, LAST_SOURCE)]
        if uri != PROVENANCE:
            paths = [f"{checkout}.uri" for checkout in checkouts]
        first = f"({_list_values(paths)}.filter(v, type(v) == string) + [''])[0]"
        named = match_in_cel("u", [re.sub(SOURCE_URI, r"\1", requirement.source)])
        trimmed = f"regex.replace({first}, {json.dumps(SOURCE_URI)}, r'\\1')"
        yield f"[{trimmed}].all(u, u != '' && {named} && !('..' in u.split('/')))"
    if requirement.source or (requirement.strict and requirement.source_ref):
        yield _list_values([f"{checkout}.annotations.dirty" for checkout in checkouts]) + ".all(v, v == false)"
    if not requirement.strict:
        return
    if requirement.source_ref:
        yield strict_conditions.check_ref_in_cel(requirement.source_ref, uri)
    if requirement.fail_on:
        yield strict_conditions.check_scan_in_cel(requirement.fail_on)
    if requirement.binds_repository:
        yield strict_conditions.check_repository_in_cel(requirement.rule)


def _list_values(paths: Sequence[str]) -> str:
    """Return the CEL for the values that are set at paths of the predicate."""
    optional = (f"p.predicate.{path}".replace(".", ".?").replace("[", "[?") for path in paths)
    return "[" + ", ".join(f"dyn({path}.orValue(''))" for path in optional) + "].filter(v, v != '')"


def _explain(requirement: Requirement) -> str:
    names = ", ".join(signer.name for signer in requirement.signers)
    why = f"lacks it by {requirement.threshold} of {names}" if len(requirement.signers) > 1 else f"lacks it by {names}"
    if requirement.strict and requirement.binds_repository:
        why += ", or it was signed for another repository"
    if requirement.strict and requirement.source_ref:
        return f"{why}, or the provenance names another source, another ref, no ref or a dirty tree"
    if requirement.strict and requirement.fail_on:
        return f"{why}, or the scan found vulnerabilities or has no result"
    if requirement.source:
        return f"{why}, or the provenance names another source or a dirty tree"
    return f"{why}, or the verification summary did not pass" if list_result_fields(requirement.type) else why


def _describe(signer: TrustedSigner) -> dict[str, Any]:
    if isinstance(signer, KeySigner):
        log = {"url": UNUSED_LOG, "insecureIgnoreTlog": not signer.log, "insecureIgnoreSCT": True}
        return {"key": {"data": signer.pem}, "ctlog": log}
    identity = {"issuerRegExp": to_inert_regex(signer.issuer), "subjectRegExp": to_inert_regex(signer.identity)}
    return {"keyless": {"identities": [identity]}, "ctlog": {"url": UNUSED_LOG}}
