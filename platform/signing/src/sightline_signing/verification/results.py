"""What a verification found."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Diagnostic
from sightline_signing.predicates import SIGNATURE

if TYPE_CHECKING:
    from sightline_signing.intoto import Statement


@dataclass(frozen=True, slots=True)
class Claim:
    """A signature or an attestation of an artifact, cryptographically verified, by a signer of the policy."""

    where: str
    """The file, or the place in the registry."""
    signers: tuple[str, ...]
    """The names of the policy's signers that it matches. It still counts as one signer."""
    identity: str
    """The name in the certificate, or the fingerprint of the key."""
    time: datetime | None
    """When it was signed, according to a timestamp authority or a log; None if neither says so."""
    statement: Statement | None = None
    """None for the signature of a file, and for the legacy signature of an image."""
    certificate: Mapping[str, str] = field(default_factory=dict)
    """What Fulcio certified, in snake case: `issuer`, `source_repository_uri`, `runner_environment` and so on."""
    key: str = ""
    """The SHA-256 of the public key that signed, also if it is that of a certificate."""
    repositories: tuple[str, ...] = ()
    """What the signed content calls the artifact; empty if it has only the digest."""
    stated_time: datetime | None = None
    """The signed annotation `signed-at`. It can only make a signature older than `time` says."""
    legacy: bool = False
    """Whether it is from the `.sig` or `.att` tag of an image."""

    @property
    def predicate_type(self) -> str:
        """The type of the attestation, or `SIGNATURE`."""
        return self.statement.predicate_type if self.statement else SIGNATURE

    @property
    def predicate(self) -> Mapping[str, Any]:
        """What an attestation says; empty for a signature."""
        return self.statement.predicate if self.statement else {}


@dataclass(frozen=True, slots=True)
class Verdict:
    """The result for one artifact."""

    artifact: str
    """The path of a file, or `REPOSITORY@DIGEST`."""
    digest: str
    """With `sha256:`. Empty for a tag that no rule matches, because its registry is not asked."""
    rules: tuple[str, ...]
    claims: tuple[Claim, ...]
    findings: tuple[Diagnostic, ...]
    """Each error is a reason for the refusal, with the next step as its help; the most useful is the first."""

    @property
    def verified(self) -> bool:
        """Whether a rule matched, and nothing was refused."""
        return bool(self.rules) and not any(finding.is_error for finding in self.findings)
