"""The codes of mistakes in a policy file."""

from sightline_core.codes import Code

INVALID = Code(
    "SIG001",
    "invalid field of a signing policy",
    "A field is unknown or missing, or its value has the wrong type or form. A policy with a mistake verifies nothing.",
    fix="Correct the field; docs/signing/policy.md lists all fields.",
)
UNKNOWN_SIGNER = Code(
    "SIG002",
    "unknown signer",
    "A rule, an attestation or a builder names a signer that `signers` does not define.",
    fix="Correct the name, or define the signer.",
)
THRESHOLD = Code(
    "SIG003",
    "the threshold cannot be reached",
    "A threshold counts different signers. One key or identity under two names is one signer.",
    fix="Lower the threshold, or add different signers.",
)
UNUSABLE_FILE = Code(
    "SIG004",
    "unusable key or trust file",
    "A file that the policy names is missing or has the wrong content. Paths are relative to the policy file.",
    fix="Correct the path, or replace the file.",
)
ANYBODY = Code(
    "SIG005",
    "anybody can be this signer",
    "Everybody can get a certificate from a public issuer, so an identity must name at least its owner or domain.",
    fix="Write the owner or the domain without a wildcard.",
)
