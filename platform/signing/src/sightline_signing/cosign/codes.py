"""The reasons for refusing to sign."""

from sightline_core.codes import Code
from sightline_signing.verification.refusals import make_finding

NOT_COVERED = Code(
    "SIG060",
    "the policy would refuse this artifact",
    "No rule matches the artifact, its digest is revoked, or the file is the payload of another signature. No "
    "signature would make it pass, and nothing was signed.",
    fix="Correct the name of the artifact, or add it to a rule.",
)
WRONG_SIGNER = Code(
    "SIG061",
    "the token or key is not that of a signer",
    "The token of this job, or the private key, does not belong to a signer that the artifact's rules accept. "
    "Nothing was signed.",
    fix="Sign from the workflow, service account or key that the policy names, or change the signer in the policy.",
)
NOT_ACCEPTED = Code(
    "SIG062",
    "the new signature does not verify",
    "Each new bundle is verified against the policy before it is stored. This one failed, and was discarded.",
    fix="Follow the reason; most often the trust file is not that of the instance that signed.",
)


class RefusalError(Exception):
    """The policy would not accept the signature. Unlike an error of the environment, the exit code is 1."""

    def __init__(self, code: Code, message: str, *, why: str, help: str) -> None:  # noqa: A002 - as in `Diagnostic`
        super().__init__(message)
        self.finding = make_finding(code, message, why, help)
