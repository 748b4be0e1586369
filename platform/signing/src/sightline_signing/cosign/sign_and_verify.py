"""Signs an artifact, verifies the new bundle against the policy, and only then stores it.

The bundle of a file is stored beside it, and never replaces that of another signer.
"""

import base64
import json
import re
import tempfile
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError
from sightline_core.files import read_bytes
from sightline_signing.cosign import codes
from sightline_signing.cosign.arguments import BUNDLE, NO_LOG, plan_bundle, plan_legacy
from sightline_signing.cosign.codes import RefusalError
from sightline_signing.cosign.keys import AskPassword, export_public_key, require_name, unlock_key
from sightline_signing.cosign.model import Artifact, Job, Predicate, Signed, require_plain_file
from sightline_signing.cosign.program import Cosign, Credentials
from sightline_signing.cosign.self_check import find_upload, list_missing, verify_bundle
from sightline_signing.cosign.signer_selection import choose_signer, list_signers
from sightline_signing.files import write_file
from sightline_signing.policy.model import KeySigner, Policy, TrustedSigner
from sightline_signing.policy.public_keys import read_public_key
from sightline_signing.predicates import SIGNATURE, name_predicate_type
from sightline_signing.registry.evidence import list_platforms
from sightline_signing.registry.references import parse_image
from sightline_signing.verification.files import verify_file
from sightline_signing.verification.images import verify_evidence

if TYPE_CHECKING:
    from sightline_signing.cosign.tokens import TokenSource


@dataclass(frozen=True, slots=True)
class Signing:
    """What the jobs of one command share. `ask` is None without a terminal."""

    policy: Policy
    cosign: Cosign
    tokens: TokenSource
    clock: Callable[[], datetime]
    note: Callable[[str], None]
    ask: AskPassword | None = None
    _unlocked: dict[str, Credentials] = field(default_factory=dict, repr=False)

    def plan(
        self, artifact: Artifact, predicate: Predicate | None, *, name: str, legacy: bool, dry_run: bool
    ) -> list[Job]:
        """Return the jobs for an artifact. `name` is the signer that the user chose, if any.

        Raises:
            RefusalError: This job cannot be a signer that the policy accepts for it.
            SightlineError: There is no token or key, or the registry cannot be asked.
        """
        now, kind = self.clock(), predicate.type if predicate else SIGNATURE
        signers = list_signers(self.policy, artifact, kind, name=name, now=now)
        job = Job(artifact, choose_signer(signers, self.tokens, now=now, dry_run=dry_run), predicate, legacy)
        if isinstance(job.signer, KeySigner):
            require_name(job.signer.private)
            if not dry_run:
                self._unlock(job.signer)
        if artifact.file and not predicate:
            require_plain_file(artifact.file)
        if artifact.file or predicate:
            return [job]
        # Kyverno verifies the index, and podman the image of its own platform.
        platforms = list_platforms(parse_image(str(artifact)), self.cosign.environ)
        return [*(replace(job, artifact=replace(artifact, digest=digest), platform=True) for digest in platforms), job]

    def list_commands(self, job: Job, folder: Path) -> list[tuple[str, ...]]:
        """Return the command lines that `perform` runs, with their temporary files in `folder`."""
        steps = plan_bundle(job, self.policy.trust, folder, self.clock())
        return [
            (self.cosign.path, *arguments)
            for arguments in (steps.sign, steps.upload, self._plan_legacy(job, folder))
            if arguments
        ]

    def perform(self, job: Job) -> Signed:
        """Sign, verify and store.

        Raises:
            RefusalError: The new bundle does not verify; it is discarded.
            SightlineError: cosign failed, or the bundle cannot be stored.
        """
        artifact, policy, where = job.artifact, self.policy, str(job.artifact)
        with tempfile.TemporaryDirectory(prefix="sightline-sign-") as name:
            folder = Path(name)
            steps, legacy = plan_bundle(job, policy.trust, folder, self.clock()), self._plan_legacy(job, folder)
            for file, content in steps.inputs.items():
                write_file(folder / file, content)
            bundle = self._sign(job, steps.sign, folder / BUNDLE)
            if _is_first_entry(bundle):
                self.note("signing again: this was entry 0 of the log, whose bundle sigstore-python cannot read")
                bundle = self._sign(job, steps.sign, folder / BUNDLE)
            claim = verify_bundle(job, folder / BUNDLE, policy, self.clock())
            if artifact.file:
                stored = _store_bundle(bundle, artifact.file, job, policy, self.clock())
                verdict = verify_file(artifact.file, policy, now=self.clock(), offline=job.offline)
                return Signed(job, claim.identity, str(stored), list_missing(job, verdict))
            self.cosign.run(steps.upload, where=where)
            if legacy:
                self.cosign.run(legacy, self._get_credentials(job.signer), where=where)
        place, evidence = find_upload(job, bundle, self.cosign.environ)
        verdict = verify_evidence(artifact.name, evidence, policy, now=self.clock(), offline=job.offline)
        if legacy and not any(claim.legacy and job.is_done_by(claim) for claim in verdict.claims):
            if job.offline or NO_LOG not in legacy:
                message, why = f"the new .sig of {artifact} does not verify", "the bundle does, and was uploaded"
                raise RefusalError(codes.NOT_ACCEPTED, message, why=why, help="sign without --legacy")
            self.note("the .sig cannot hold a proof of Rekor v2: cosign 2.5 needs --insecure-ignore-tlog for it")
        return Signed(job, claim.identity, place, list_missing(job, verdict))

    def _plan_legacy(self, job: Job, folder: Path) -> tuple[str, ...]:
        return plan_legacy(job, self.policy.trust, folder, self.clock()) if job.legacy else ()

    def _sign(self, job: Job, arguments: tuple[str, ...], bundle: Path) -> bytes:
        self.cosign.run(arguments, self._get_credentials(job.signer), where=str(job.artifact))
        try:
            return bundle.read_bytes()
        except OSError:
            raise SightlineError("cosign wrote no bundle", where=self.cosign.path, help="use cosign 3") from None

    def _get_credentials(self, signer: TrustedSigner) -> Credentials:
        if isinstance(signer, KeySigner):
            return self._unlock(signer)
        token = self.tokens.get(self.clock())
        if token is None:
            raise SightlineError("no identity token for keyless signing", help=self.tokens.advise())
        return Credentials(token.text)

    def _unlock(self, signer: KeySigner) -> Credentials:
        """Return the credentials of a key, once it is known to be the other half of the policy's public key."""
        if signer.name not in self._unlocked:
            credentials = unlock_key(signer.private, self.cosign.environ, self.ask)
            with tempfile.TemporaryDirectory(prefix="sightline-sign-") as folder:
                public = Path(folder, "key.pub")
                write_file(public, export_public_key(self.cosign, signer.private, credentials).encode())
                _, fingerprint = read_public_key(public)
            if fingerprint != signer.fingerprint:
                why = f"its fingerprint is {fingerprint[:16]}, and that of `public` is {signer.fingerprint[:16]}"
                fix = (
                    "if the key was rotated, export its public key with `sightline signing key` and add a signer for it"
                )
                message = f"{signer.private} is not the key of `{signer.name}`"
                raise RefusalError(codes.WRONG_SIGNER, message, why=why, help=fix)
            self._unlocked[signer.name] = credentials
        return self._unlocked[signer.name]


def _is_first_entry(bundle: bytes) -> bool:
    """Whether a log entry lacks its index: protobuf's JSON leaves out a zero."""
    try:
        entries: Any = json.loads(bundle)["verificationMaterial"].get("tlogEntries", [])
        return any("logIndex" not in entry for entry in entries)
    except ValueError, KeyError, TypeError, AttributeError:
        return False


def name_bundle(file: Path, kind: str, signer: str = "") -> Path:
    """Return `FILE[.TYPE][.SIGNER].sigstore.json`. A type without a short name is its URI in letters and digits."""
    short = re.sub(r"[^A-Za-z0-9]+", "-", name_predicate_type(kind).rpartition("://")[2]).strip("-")
    parts = (file.name, "" if kind == SIGNATURE else short, signer, "sigstore.json")
    return file.with_name(".".join(filter(None, parts)))


def _store_bundle(content: bytes, file: Path, job: Job, policy: Policy, now: datetime) -> Path:
    """Write the bundle, and return its path. It replaces the signer's own, or one of the file's earlier content.

    Raises:
        SightlineError: It cannot be written; an older bundle is unchanged.
    """
    target = name_bundle(file, job.kind)
    # The signers of a threshold work on different machines, and their bundles are then copied into one folder.
    shared = job.kind == SIGNATURE and any(rule.threshold > 1 for rule in job.artifact.rules)
    if not shared and target.is_file():
        claims = verify_file(file, policy, now=now, bundles=[target], offline=True).claims
        shared = not any(map(job.is_done_by, claims)) and (bool(claims) or _names_digest(target, job.artifact.digest))
    target = name_bundle(file, job.kind, job.signer.name) if shared else target
    write_file(target, content)
    return target


def _names_digest(bundle: Path, digest: str) -> bool:
    """Whether a bundle is about this content, even if it is by somebody whom the policy does not know."""
    value = digest.removeprefix("sha256:")
    with suppress(SightlineError, OSError, ValueError, KeyError, TypeError, RecursionError):
        content = json.loads(read_bytes(bundle))
        if "dsseEnvelope" in content:
            return value.encode() in base64.b64decode(content["dsseEnvelope"]["payload"])
        return base64.b64decode(content["messageSignature"]["messageDigest"]["digest"]).hex() == value
    return False
