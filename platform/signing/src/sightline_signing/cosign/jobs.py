"""What is to be signed by whom, and the result."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_signing.policy.model import KeySigner
from sightline_signing.predicates import SIGNATURE

if TYPE_CHECKING:
    from sightline_signing.cosign.artifacts import Artifact
    from sightline_signing.cosign.predicate_files import Predicate
    from sightline_signing.policy.model import TrustedSigner
    from sightline_signing.verification.results import Claim


@dataclass(frozen=True, slots=True)
class Job:
    """One signature or attestation that the policy will accept."""

    artifact: Artifact
    signer: TrustedSigner
    predicate: Predicate | None = None
    legacy: bool = False
    platform: bool = False
    """Whether it is one image of an index, which is signed after it."""

    @property
    def kind(self) -> str:
        """The type of the attestation, or `SIGNATURE`."""
        return self.predicate.type if self.predicate else SIGNATURE

    @property
    def offline(self) -> bool:
        """Whether no server of Sigstore is asked, neither to sign nor to verify."""
        return isinstance(self.signer, KeySigner) and not self.signer.log

    def is_done_by(self, claim: Claim) -> bool:
        """Whether a claim is of this signer and this type."""
        return self.signer.name in claim.signers and claim.predicate_type == self.kind


@dataclass(frozen=True, slots=True)
class Signed:
    """A job that is done."""

    job: Job
    identity: str
    """The name in the certificate, or the fingerprint of the key."""
    where: str
    """The file, or the place in the registry, that has the bundle."""
    missing: tuple[str, ...]
    """Why the policy would still refuse the artifact, such as a missing attestation."""
