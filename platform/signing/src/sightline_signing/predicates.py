"""The predicate types of in-toto statements, and their short names in policies and on the command line."""

import re

from sightline_core.spec import ParseError
from sightline_core.suggestions import suggestion

SIGNATURE = "https://sigstore.dev/cosign/sign/v1"
"""The statement by which cosign 3 signs an image. It is a signature, and never counts as an attestation."""
PROVENANCE = "https://slsa.dev/provenance/v1"
PROVENANCE_TYPES = (PROVENANCE, "https://slsa.dev/provenance/v0.2")
"""The generic and the Go builder of slsa-github-generator write version 0.2."""
TYPES_WITH_SOURCE = (*PROVENANCE_TYPES, "https://slsa.dev/provenance/v0.1")
"""Google Cloud Build also writes version 0.1, which a rule has to name by its URI."""
VULNERABILITIES = "https://cosign.sigstore.dev/attestation/vuln/v1"
SBOM = "https://cyclonedx.org/bom"
VEX = "https://openvex.dev/ns"
SUMMARY = "https://slsa.dev/verification_summary/v1"
SEVERITIES = ("critical", "high", "medium", "low", "negligible", "unknown")
"""Those of a vulnerability scan."""

NAMES = {
    "provenance": PROVENANCE,
    "sbom": SBOM,
    "spdx": "https://spdx.dev/Document",
    "vex": VEX,
    "vulnerabilities": VULNERABILITIES,
    "vsa": SUMMARY,
}


def parse_predicate_type(text: str) -> str:
    """Return the URI of a short name, or the URI itself.

    Raises:
        ParseError: It is neither, or it is the type of signatures.
    """
    if text == SIGNATURE:
        raise ParseError("this is the type of signatures", help="remove it; a signature is required by default")
    if text in NAMES or re.fullmatch(r"https?://[\w.~:/#@%+=-]+", text, re.ASCII):
        return NAMES.get(text, text)
    fix = suggestion(text, NAMES, f"use a URI, or one of: {', '.join(NAMES)}")
    raise ParseError("unknown type of attestation", help=fix)


def name_predicate_type(uri: str) -> str:
    """Return the short name of a predicate type, or its URI if it has none."""
    return "signature" if uri == SIGNATURE else next((name for name, known in NAMES.items() if known == uri), uri)


def list_result_fields(uri: str) -> tuple[str, ...]:
    """Return the fields that can have the result of a verification summary of any version; none for other types."""
    if not re.match(r"(?i)https?://slsa\.dev/.*verification_summary", uri):
        return ()
    # Before v1 the field is in snake case, but tools write both.
    return ("verification_result", "verificationResult") if "/v0." in uri else ("verificationResult",)
