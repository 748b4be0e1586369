"""Derives Fulcio's issuers from the signers of a policy.

https://github.com/sigstore/fulcio/blob/v1.8.8/docs/oidc.md
"""

import re

from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_signing.instance import codes
from sightline_signing.policy.model import GITHUB_ISSUER, IdentitySigner, Policy

Issuers = dict[str, dict[str, str]]

_REACHABLE = re.compile(r"https://[A-Za-z0-9.-]+(:443)?(/[!-~]*)?")
_WORKFLOWS = {
    GITHUB_ISSUER: ("https://github.com/", "github-workflow"),
    "https://gitlab.com": ("https://gitlab.com/", "gitlab-pipeline"),
}


def derive_issuers(policy: Policy) -> tuple[Issuers, list[Diagnostic]]:
    """Return `oidc-issuers` of Fulcio's configuration, and an error for each signer that it cannot certify."""
    issuers: Issuers = {}
    findings = []
    signers = [signer for signer in policy.signers.values() if isinstance(signer, IdentitySigner)]
    for signer in signers:
        kind = _find_kind(signer)
        entry = {"issuer-url": signer.issuer, "client-id": "sigstore", **kind}
        if not _REACHABLE.fullmatch(signer.issuer):
            why = "its issuer does not use HTTPS on port 443"
        elif not kind:
            why = "Fulcio does not derive such an identity from a token"
        elif issuers.setdefault(signer.issuer, entry) != entry:
            why = "another signer has the same issuer and another kind of identity"
        else:
            continue
        code, span = codes.UNKNOWN_ISSUER, policy.document.key_span(("signers", signer.name))
        findings.append(
            Diagnostic(
                code, Severity.ERROR, f"Fulcio cannot certify `{signer.name}`", span, why, code.help, url=page(code)
            )
        )
    if not signers:
        code, span = codes.NO_IDENTITY, policy.document.key_span(("instance",))
        findings.append(
            Diagnostic(code, Severity.ERROR, code.summary, span, "all signers have keys", code.help, url=page(code))
        )
    return issuers, findings


def _find_kind(signer: IdentitySigner) -> dict[str, str]:
    if signer.issuer in _WORKFLOWS:
        prefix, kind = _WORKFLOWS[signer.issuer]
        return {"type": kind} if signer.identity.startswith(prefix) else {}
    if signer.identity.startswith("https://kubernetes.io/namespaces/"):
        return {"type": "kubernetes"}
    if match := re.fullmatch(r"spiffe://([a-z0-9._-]+)/.+", signer.identity):
        return {"type": "spiffe", "spiffe-trust-domain": match[1]}
    return {"type": "email"} if re.fullmatch(r"[^/:]+@[^/:@]+", signer.identity) else {}
