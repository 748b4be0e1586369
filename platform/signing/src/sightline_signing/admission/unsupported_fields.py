"""Reports the fields of a policy that a cluster cannot check as `sightline verify` does."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import combinations

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_signing.admission.requirements import Requirement, read_table
from sightline_signing.policy.model import IdentitySigner, KeySigner, Policy, TrustedSigner
from sightline_signing.policy.patterns import matches
from sightline_signing.predicates import SIGNATURE, list_result_fields

UNMEASURED = Code(
    "SIG020",
    "this version of Kyverno was not measured",
    "What Kyverno verifies changes from version to version, and it ignores some fields without a word.",
    fix="Install a version of the table in docs/signing/admission.md, and name it in `admission.kyverno`.",
)
UNSUPPORTED = Code(
    "SIG021",
    "Kyverno cannot verify this evidence",
    "No kind of policy of this version both pins digests and verifies this evidence by these signers.",
    fix="Sign keyless, or in a form that the table in docs/signing/admission.md lists for this version.",
)
TIME = Code(
    "SIG022",
    "Kyverno cannot check when something was signed",
    "Its policies do not see the verified time, so the cluster would admit what `max_age` and `not_after` refuse.",
    fix="Render from a policy without the field, and keep the field for `sightline verify` before the deployment.",
)
CALLER = Code(
    "SIG023",
    "Kyverno cannot check which repository called a workflow",
    "A certificate names the reusable workflow, whoever called it. Kyverno does not read the caller from a bundle.",
    fix="Name the workflow as a `keyless` signer, and require its provenance with a `source`.",
)
OVERLAP = Code(
    "SIG024",
    "one signature could count twice",
    "Kyverno counts the signers that match, so one identity that matches two of them reaches a threshold of two.",
    fix="Narrow the patterns until no identity matches two signers of the rule.",
)
NAMESPACE = Code(
    "SIG025",
    "this namespace cannot be checked",
    "The name is invalid, or Kyverno's chart leaves the namespace out so that a cluster can start without Kyverno.",
    fix="Correct the name, or remove it from `admission.namespaces`.",
)
TRUST = Code(
    "SIG026",
    "Kyverno needs the TUF repository of a private Sigstore",
    "It reads the trusted root for bundles by TUF only. Without `admission.tuf` it trusts public Sigstore instead.",
    fix="Set `admission.tuf.mirror` and `admission.tuf.root`, and install Kyverno with the rendered values.",
)
LEGACY = Code(
    "SIG027",
    "the cluster needs the legacy signature",
    "With this version of Kyverno, a key's signature counts only in the `.sig` tag: an image without one is refused.",
    fix="Sign with `sightline sign image --legacy`, or use Kyverno 1.19.1 and name it in `admission.kyverno`.",
)
WEAKER = Code(
    "SIG028",
    "the cluster checks less than `sightline verify`",
    "Kyverno reads neither the repository that a signature names, nor the repository that called a GitHub workflow. "
    "So it admits a signed image that was copied to another repository with the same signers. "
    "It also ignores a failed verification summary if those of another signer passed.",
    fix="Give repositories that must not share images different signers, and no signing workflow `workflow_call`.",
)


_NAMESPACE = re.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
_LEFT_OUT = frozenset({"kube-system", "kube-public", "kube-node-lease", "kyverno"})
_SEVERITIES = {LEGACY: Severity.WARNING, WEAKER: Severity.INFO}


def find_unsupported_fields(policy: Policy, requirements: Sequence[Requirement]) -> Iterator[Diagnostic]:
    """Yield an error for each field that the cluster would ignore, and what its users must know."""
    admission = policy.spec.admission
    for name in admission.namespaces:
        if name in _LEFT_OUT or not _NAMESPACE.fullmatch(name):
            why = "Kyverno's chart leaves it out" if name in _LEFT_OUT else "not the name of a namespace"
            yield _report(policy, NAMESPACE, ("admission", "namespaces", name), why)
    if admission.kyverno not in read_table():
        yield _report(policy, UNMEASURED, ("admission", "kyverno"), f"measured: {', '.join(read_table())}")
        return
    for requirement in requirements:
        yield from _check_requirement(policy, requirement)
    signers = {signer.name: signer for requirement in requirements for signer in requirement.signers}.values()
    for signer in signers:
        if signer.not_after:
            fix = "remove the signer from the rules for images, once they are signed by its successor"
            yield _report(policy, TIME, ("signers", signer.name, "not_after"), "it would sign for ever", fix)
        if isinstance(signer, IdentitySigner) and signer.is_called:
            yield _report(policy, CALLER, ("signers", signer.name, "github"), "every caller would be admitted")
    if (
        policy.trust
        and not admission.tuf
        and any(not isinstance(signer, KeySigner) or signer.log for signer in signers)
    ):
        yield _report(policy, TRUST, ("sigstore",), "the cluster would trust public Sigstore")
    if requirements:
        why = "not checked: the repository in a signature, and the caller of a GitHub workflow"
        yield _report(policy, WEAKER, ("admission",), why)


def _check_requirement(policy: Policy, requirement: Requirement) -> Iterator[Diagnostic]:
    version, place = policy.spec.admission.kyverno, requirement.place
    form = requirement.choose_format(version)
    why = f"Kyverno {version} cannot both pin digests and verify the bundle of a key"
    if form is None:
        fix = "sign keyless" + (
            ", or let the rule have only keys without `log`, and `legacy: true`"
            if requirement.type == SIGNATURE
            else ", or leave this attestation to `sightline verify`"
        )
        newer = [measured for measured in read_table() if requirement.choose_format(measured)]
        fix = f"use Kyverno {newer[-1]} and name it in `admission.kyverno`, or {fix}" if newer else fix
        yield _report(policy, UNSUPPORTED, place, why, fix)
    elif form == "legacy":
        yield _report(policy, LEGACY, (*place, "signers"), why)
    if requirement.type == SIGNATURE and requirement.rule.require_repository:
        why, fix = "it does not read the repository in a signature", "leave this field to `sightline verify`"
        yield _report(policy, UNSUPPORTED, (*place, "require_repository"), why, fix)
    if requirement.max_age is not None:
        yield _report(policy, TIME, (*place, "max_age"), "older evidence would be admitted")
    if list_result_fields(requirement.type) and len(requirement.signers) > 1:
        why = "a summary that did not pass is ignored if those of another signer passed"
        yield _report(policy, WEAKER, place, why, "name one signer in `signers` of the attestation")
    if requirement.threshold > 1:
        for one, other in combinations(requirement.signers, 2):
            if _may_overlap(one, other):
                why = f"one signer could match both `{one.name}` and `{other.name}`"
                yield _report(policy, OVERLAP, (*place, "threshold"), why)


def _may_overlap(one: TrustedSigner, other: TrustedSigner) -> bool:
    if isinstance(one, KeySigner) or isinstance(other, KeySigner):
        return isinstance(one, KeySigner) and isinstance(other, KeySigner) and one.fingerprint == other.fingerprint
    if one.issuer != other.issuer:
        return False
    if "*" not in one.identity or "*" not in other.identity:
        return matches(one.identity, other.identity) or matches(other.identity, one.identity)
    # Two patterns are told apart by their fixed beginnings or ends only.
    first, second = one.identity.split("*"), other.identity.split("*")
    begin_alike = first[0].startswith(second[0]) or second[0].startswith(first[0])
    return begin_alike and (first[-1].endswith(second[-1]) or second[-1].endswith(first[-1]))


def _report(policy: Policy, code: Code, place: tuple[str | int, ...], why: str, fix: str = "") -> Diagnostic:
    severity = _SEVERITIES.get(code, Severity.ERROR)
    return Diagnostic(
        code, severity, code.summary, policy.document.key_span(place), why, fix or code.help, url=page(code)
    )
