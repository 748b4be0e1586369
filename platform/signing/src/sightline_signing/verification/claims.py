"""Turns a bundle into a claim: who of the policy's signers provably said what about an artifact, and when."""

import base64
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import cached_property
from typing import TYPE_CHECKING, Literal

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from cryptography.hazmat.primitives.serialization import load_pem_public_key

from sightline_core.outputs.times import format_timestamp
from sightline_core.quantities import format_size
from sightline_signing import dsse
from sightline_signing.policy.model import IdentitySigner, KeySigner, Policy, TrustedSigner
from sightline_signing.predicates import SIGNATURE
from sightline_signing.verification import codes, payloads
from sightline_signing.verification.bundles import Bundle
from sightline_signing.verification.certificates import Certificate, read_certificate
from sightline_signing.verification.keys import verify_certified, verify_signature
from sightline_signing.verification.log_entries import check_entry
from sightline_signing.verification.refusals import EvidenceProblem, RefusalError
from sightline_signing.verification.results import Claim
from sightline_signing.verification.signed_bytes import MAX_IN_MEMORY_BYTES, Content, Message

if TYPE_CHECKING:
    from sightline_signing.verification.trusted_root import Root

Kind = Literal["image", "file", "payload", "any"]
"""What an artifact is. A `payload` is a file with what gets signed for an image; `any` is only a digest."""

_CLOCK_SKEW = timedelta(minutes=5)
_INVALID = "does not match what was signed"


@dataclass(frozen=True, slots=True)
class _Witnesses:
    """The verified times of a signature, and why it lacks a log entry or a time if it does."""

    times: Sequence[datetime]
    not_logged: RefusalError | None
    no_time: str


@dataclass
class ClaimCollector:
    """Collects the claims about one artifact, and the reasons why other evidence does not count.

    The root of public Sigstore is only updated for a signature that needs it by one of the signers in `update_for`.
    """

    digest: str
    """With its algorithm, as in `sha256:…`."""
    artifact: Message | None
    """What the signature of a file must be over; None if the artifact has none, as an image."""
    kind: Kind
    policy: Policy
    now: datetime
    update_for: Collection[str]
    claims: list[Claim] = field(default_factory=list)
    problems: list[EvidenceProblem] = field(default_factory=list)
    _payloads: dict[bytes, payloads.Payload] = field(default_factory=dict)

    def add(self, where: str, read: Callable[[], Bundle]) -> None:
        """Read and verify a piece of evidence.

        Raises:
            SightlineError: The trusted root or the artifact cannot be read.
        """
        predicate_type = ""
        try:
            bundle = read()
            predicate_type = bundle.guess_type()
            self.claims.append(self._verify(where, bundle))
        except RefusalError as error:
            self.problems.append(error.to_problem(where, predicate_type))

    def _verify(self, where: str, bundle: Bundle) -> Claim:
        message = self._find_message(bundle)
        certificate = read_certificate(bundle.certificate) if bundle.certificate else None
        signers: Sequence[TrustedSigner]
        if certificate and not (self._find_keys(certificate.key) and not self._find_identities(certificate)):
            signers, witnesses = self._verify_keyless(bundle, message, certificate)
            key, identity, fields = certificate.key, certificate.identity, certificate.fields
        else:
            key = self._find_key(bundle, message, certificate)
            signers, witnesses = self._verify_key(bundle, message, key)
            identity, fields = key, {}
        _refuse_foreign_timestamps(bundle)
        payload = self._read_payload(bundle, message)
        # The earliest, because anybody can add a later timestamp to a signature.
        time = min(witnesses.times, default=None)
        if time and time > self.now + _CLOCK_SKEW:
            why = f"its time is {format_timestamp(time)}, and the clock says {format_timestamp(self.now)}"
            raise RefusalError(codes.FUTURE, "was made in the future", why)
        names = _drop_retired(signers, time, witnesses.no_time)
        legacy = bundle.legacy_payload is not None or (self.kind == "image" and bundle.legacy_envelope is not None)
        return Claim(
            where, names, identity, time, payload.statement, fields, key, payload.names, payload.stated_time, legacy
        )

    def _find_message(self, bundle: Bundle) -> Message:
        if bundle.envelope:
            keys = [load_pem_public_key(key.pem.encode()) for key in self._find_keys() if key.bare_payloads]
            payload = bundle.envelope.payload
            if not bundle.certificate and any(
                verify_signature(key, bundle.signature, Content(payload)) for key in keys
            ):
                return Content(payload)
            return Content(dsse.pae(bundle.envelope.payload_type, payload))
        if bundle.legacy_payload is not None:
            return Content(bundle.legacy_payload)
        if self.artifact is None:
            raise RefusalError(codes.OTHER_KIND, "is that of a file", "it was made by signing a blob")
        if self.kind == "payload":
            why = "the file is the payload of an image's signature or of an attestation"
            raise RefusalError(codes.OTHER_KIND, "may have been made for something else than a file", why)
        if bundle.digest:
            algorithm, stated = bundle.digest
            actual = self.artifact.hash(algorithm)
            if actual is None:
                raise RefusalError(codes.UNREADABLE, "cannot be verified without the file", f"it is over {algorithm}")
            if actual != stated:
                raise payloads.refuse_other_digest(f"{algorithm}:{stated.hex()}", f"{algorithm}:{actual.hex()}")
        return self.artifact

    def _read_payload(self, bundle: Bundle, message: Message) -> payloads.Payload:
        if bundle.legacy_payload is not None:
            return payloads.read_legacy_payload(bundle.legacy_payload, self.digest)
        if bundle.envelope is None:
            return payloads.Payload()
        # Copies of a large attestation share one statement in memory.
        if message.sha256 not in self._payloads:
            self._payloads[message.sha256] = payloads.read_statement(bundle.envelope, self.digest, self.artifact)
        payload = self._payloads[message.sha256]
        if self.kind in {"file", "payload"} and payload.statement and payload.statement.predicate_type == SIGNATURE:
            raise RefusalError(codes.OTHER_KIND, "is that of an image, not of a file")
        return payload

    def _find_identities(self, certificate: Certificate) -> list[IdentitySigner]:
        return [
            signer
            for signer in self.policy.signers.values()
            if isinstance(signer, IdentitySigner) and certificate.is_of(signer)
        ]

    def _find_keys(self, fingerprint: str = "") -> list[KeySigner]:
        keys = [signer for signer in self.policy.signers.values() if isinstance(signer, KeySigner)]
        return [key for key in keys if fingerprint in {"", key.fingerprint}]

    def _verify_keyless(
        self, bundle: Bundle, message: Message, certificate: Certificate
    ) -> tuple[list[IdentitySigner], _Witnesses]:
        signers = self._find_identities(certificate)
        if not signers:
            why = f"its certificate names {certificate.describe(self.policy.signers.values())}"
            raise RefusalError(codes.OTHER_SIGNER, "is by an identity that the policy does not name", why)
        if not verify_certified(certificate.parsed.public_key(), bundle.signature, message):
            raise RefusalError(codes.ALTERED, _INVALID, f"its certificate names {certificate.describe()}")
        root = self._load_root(signers)
        witnesses = _verify_witnesses(root, bundle, message, certificate.key)
        if witnesses.not_logged and root.has_log:
            raise witnesses.not_logged
        if not witnesses.times:
            raise RefusalError(codes.NO_TIME, "has no verified time, which its certificate needs", witnesses.no_time)
        root.verify_certificate(certificate.parsed, witnesses.times)
        return signers, witnesses

    def _find_key(self, bundle: Bundle, message: Message, certificate: Certificate | None) -> str:
        keys = self._find_keys(certificate.key if certificate else "")
        named = [key for key in keys if bundle.hint == base64.b64encode(bytes.fromhex(key.fingerprint)).decode()]
        # The hint is not signed, so it decides only the order and the words.
        for signer in dict.fromkeys((*named, *keys)):
            if verify_signature(load_pem_public_key(signer.pem.encode()), bundle.signature, message):
                return signer.fingerprint
        if named:
            raise RefusalError(codes.ALTERED, _INVALID, _describe_key(named[0]))
        why = "" if bundle.hint else "it does not name its key, so it may also have been changed"
        raise RefusalError(codes.OTHER_SIGNER, "is by a key that the policy does not name", why)

    def _verify_key(self, bundle: Bundle, message: Message, key: str) -> tuple[list[KeySigner], _Witnesses]:
        signers = self._find_keys(key)
        logged = [signer for signer in signers if signer.log]
        root = self._load_root(logged) if bundle.entries or bundle.timestamps else None
        witnesses = _verify_witnesses(root, bundle, message, key)
        if witnesses.not_logged:
            signers = [signer for signer in signers if not signer.log]
            if not signers:
                raise witnesses.not_logged
        return signers, witnesses

    def _load_root(self, signers: Sequence[TrustedSigner]) -> Root:
        # Imported here, because sigstore-python takes long to import, and plain keys do without it.
        from sightline_signing.verification.trusted_root import load_public_root

        return self._pinned_root or load_public_root(offline=not any(item.name in self.update_for for item in signers))

    @cached_property
    def _pinned_root(self) -> Root | None:
        from sightline_signing.verification.trusted_root import Root

        trust = self.policy.trust
        return Root(trust.trusted_root, str(trust.file)) if trust else None


def _verify_witnesses(root: Root | None, bundle: Bundle, message: Message, key: str) -> _Witnesses:
    stamped, no_time = [], "it has no timestamp"
    why = "the legacy format has no place for an entry of Rekor v2" if bundle.legacy_payload is not None else ""
    not_logged = RefusalError(codes.NOT_LOGGED, "is not in the transparency log", why)
    if bundle.legacy_envelope:
        why = "the log is not searched; for files by slsa-github-generator before 2.1, use slsa-verifier, which does"
        not_logged = RefusalError(codes.NOT_LOGGED, "comes without its entry of the transparency log", why)
    if root is None:
        return _Witnesses((), not_logged, no_time)
    for timestamp in bundle.timestamps:
        try:
            stamped.append(root.verify_timestamp(timestamp, bundle.legacy_envelope or bundle.signature))
        except RefusalError as error:
            no_time = error.why
    logged = []
    for entry in bundle.entries:
        try:
            time = root.verify_entry(entry, stamped)
            check_entry(entry, bundle, message, key)
            logged.append(time)
        except RefusalError as error:
            not_logged = error
    return _Witnesses([*stamped, *filter(None, logged)], None if logged else not_logged, no_time)


def _refuse_foreign_timestamps(bundle: Bundle) -> None:
    """Refuse the timestamp of another signature, as Sigstore's conformance suite does. It omits the legacy formats."""
    if not bundle.timestamps or bundle.legacy_envelope is not None or bundle.legacy_payload is not None:
        return
    from sightline_signing.verification.trusted_root import is_for_other_signature

    if any(is_for_other_signature(timestamp, bundle.signature) for timestamp in bundle.timestamps):
        raise RefusalError(codes.NO_TIME, "has the timestamp of another signature")


def _drop_retired(signers: Sequence[TrustedSigner], time: datetime | None, no_time: str) -> tuple[str, ...]:
    names = tuple(signer.name for signer in signers if not signer.not_after or (time and time < signer.not_after))
    if names:
        return names
    name, end = signers[0].name, max(signer.not_after for signer in signers if signer.not_after)
    if time is None:
        raise RefusalError(codes.NO_TIME, f"has no verified time, which `not_after` of `{name}` needs", no_time)
    why = f"its time is {format_timestamp(time)}, and `not_after` is {format_timestamp(end)}"
    raise RefusalError(codes.RETIRED, f"was made after `{name}` was retired", why)


def _describe_key(signer: KeySigner) -> str:
    why = f"it names the key of `{signer.name}`"
    if isinstance(load_pem_public_key(signer.pem.encode()), Ed25519PublicKey):
        limit = f"files above {format_size(MAX_IN_MEMORY_BYTES)}"
        return f"{why}; Ed25519ph, and Ed25519 for {limit}, cannot be verified: use a P-256 key for those"
    return why
