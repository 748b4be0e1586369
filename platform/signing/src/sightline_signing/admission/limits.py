"""Finds what a cluster cannot check as `sightline verify` does."""

from __future__ import annotations

import re
from itertools import combinations
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_signing.admission import codes
from sightline_signing.admission.support import read_table
from sightline_signing.policy.model import IdentitySigner, KeySigner
from sightline_signing.policy.patterns import matches
from sightline_signing.predicates import SIGNATURE, list_result_fields

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from sightline_core.codes import Code
    from sightline_signing.admission.requirements import Requirement
    from sightline_signing.policy.model import Policy, TrustedSigner

_NAMESPACE = re.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
_LEFT_OUT = frozenset({"kube-system", "kube-public", "kube-node-lease", "kyverno"})
_SEVERITIES = {codes.LEGACY: Severity.WARNING, codes.WEAKER: Severity.INFO}


def find_limits(policy: Policy, requirements: Sequence[Requirement]) -> Iterator[Diagnostic]:
    """Yield an error for each field that the cluster would ignore, and what its users must know."""
    admission = policy.spec.admission
    for name in admission.namespaces:
        if name in _LEFT_OUT or not _NAMESPACE.fullmatch(name):
            why = "Kyverno's chart leaves it out" if name in _LEFT_OUT else "not the name of a namespace"
            yield _report(policy, codes.NAMESPACE, ("admission", "namespaces", name), why)
    if admission.kyverno not in read_table():
        yield _report(policy, codes.UNMEASURED, ("admission", "kyverno"), f"measured: {', '.join(read_table())}")
        return
    for requirement in requirements:
        yield from _check_requirement(policy, requirement)
    signers = {signer.name: signer for each in requirements for signer in each.signers}.values()
    for signer in signers:
        if signer.not_after:
            fix = "remove the signer from the rules for images, once they are signed by its successor"
            yield _report(policy, codes.TIME, ("signers", signer.name, "not_after"), "it would sign for ever", fix)
        if isinstance(signer, IdentitySigner) and signer.is_called:
            yield _report(policy, codes.CALLER, ("signers", signer.name, "github"), "every caller would be admitted")
    if policy.trust and not admission.tuf and any(not isinstance(each, KeySigner) or each.log for each in signers):
        yield _report(policy, codes.TRUST, ("sigstore",), "the cluster would trust public Sigstore")
    if requirements:
        why = "not checked: the repository in a signature, and the caller of a GitHub workflow"
        yield _report(policy, codes.WEAKER, ("admission",), why)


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
        newer = [each for each in read_table() if requirement.choose_format(each)]
        fix = f"use Kyverno {newer[-1]} and name it in `admission.kyverno`, or {fix}" if newer else fix
        yield _report(policy, codes.UNSUPPORTED, place, why, fix)
    elif form == "legacy":
        yield _report(policy, codes.LEGACY, (*place, "signers"), why)
    if requirement.type == SIGNATURE and requirement.rule.require_repository:
        why, fix = "it does not read the repository in a signature", "leave this field to `sightline verify`"
        yield _report(policy, codes.UNSUPPORTED, (*place, "require_repository"), why, fix)
    if requirement.max_age is not None:
        yield _report(policy, codes.TIME, (*place, "max_age"), "older evidence would be admitted")
    if list_result_fields(requirement.type) and len(requirement.signers) > 1:
        why = "a summary that did not pass is ignored if those of another signer passed"
        yield _report(policy, codes.WEAKER, place, why, "name one signer in `signers` of the attestation")
    if requirement.threshold > 1:
        for one, other in combinations(requirement.signers, 2):
            if _may_overlap(one, other):
                why = f"one signer could match both `{one.name}` and `{other.name}`"
                yield _report(policy, codes.OVERLAP, (*place, "threshold"), why)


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
