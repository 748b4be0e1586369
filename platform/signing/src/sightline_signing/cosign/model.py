"""A signing job: the artifact with its rules, the signer, the predicate of an attestation, and the result."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

import rfc8785

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_signing.cosign import codes
from sightline_signing.cosign.codes import RefusalError
from sightline_signing.dsse import VerificationError, strict_json
from sightline_signing.files import hash_file
from sightline_signing.policy.model import KeySigner, Policy, TrustedSigner
from sightline_signing.predicates import NAMES, PROVENANCE, SBOM, SIGNATURE, SUMMARY, VEX, name_predicate_type
from sightline_signing.registry.evidence import resolve_digest
from sightline_signing.registry.references import parse_image
from sightline_signing.verification.payloads import MAX_LEGACY_BYTES, is_signed_payload
from sightline_signing.verification.signed_bytes import open_regular

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Rule
    from sightline_signing.verification.results import Claim

_MARKS = {
    PROVENANCE: ("buildDefinition", "write it with `sightline slsa provenance`"),
    SBOM: ("bomFormat", "write CycloneDX with `sightline sbom`, or use --type spdx for SPDX"),
    NAMES["spdx"]: ("spdxVersion", "use SPDX 2 in JSON, or --type sbom for CycloneDX"),
    VEX: ("statements", "use an OpenVEX document"),
    SUMMARY: ("verificationResult", "use a verification summary of SLSA v1"),
}
"""A field that each document of a type has. It catches a wrong file, whose signature could not be taken back."""


@dataclass(frozen=True, slots=True)
class Predicate:
    """What an attestation claims."""

    type: str
    content: Mapping[str, Any] = field(repr=False)


@dataclass(frozen=True, slots=True)
class Artifact:
    """A file, or an image in a registry."""

    name: str
    """The name of a file without its folder, or the repository of an image with its registry."""
    digest: str
    """With `sha256:`."""
    rules: tuple[Rule, ...]
    file: Path | None = None
    tag: str = ""

    def __str__(self) -> str:
        """Return the path, or `REPOSITORY@DIGEST`."""
        return str(self.file) if self.file else f"{self.name}@{self.digest}"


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


def read_predicate(file: Path, kind: str) -> Predicate:
    """Read a predicate of a type.

    Raises:
        SightlineError: It cannot be read, or is not a JSON object of this type.
    """
    text, where = read_text(file, help="check the path given to --predicate"), str(file)
    try:
        content = strict_json(text.encode(), where)
        rfc8785.dumps(content)
    except VerificationError as error:
        raise SightlineError("invalid predicate", where=where, why=error.why, help="use a JSON object") from None
    except (ValueError, RecursionError) as error:
        raise SightlineError("invalid predicate", where=where, why=str(error), help="correct the value") from None
    if not isinstance(content, dict):
        raise SightlineError("invalid predicate", where=where, why="it is not a JSON object")
    if {"_type", "predicate"} <= content.keys():
        raise SightlineError("this is a whole statement", where=where, help="give only its `predicate`")
    if kind in _MARKS and _MARKS[kind][0] not in content:
        mark, fix = _MARKS[kind]
        message = f"this is no predicate of the type {name_predicate_type(kind)}"
        raise SightlineError(message, where=where, why=f"it has no `{mark}`", help=fix)
    return Predicate(kind, content)


def drop_bundles(names: Sequence[str]) -> Sequence[str]:
    """Leave out the bundles that a shell's pattern also matches, unless all names are bundles."""
    return [name for name in names if not name.endswith((".sigstore.json", ".sigstore.jsonl"))] or names


def find_file(file: Path, policy: Policy) -> Artifact:
    """Return a file with its digest.

    Raises:
        RefusalError: The policy would refuse it, whoever signed it.
        SightlineError: It cannot be read.
    """
    if not file.is_file():
        raise SightlineError("cannot sign this", where=str(file), why="there is no such regular file")
    rules = policy.find_file_rules(file.name)
    if not rules:
        why = _list_patterns("files", (pattern for rule in policy.spec.rules for pattern in rule.files))
        fix = f"add it to `files` of a rule in {policy.file}"
        raise RefusalError(codes.NOT_COVERED, f"no rule matches {file.name}", why=why, help=fix)
    return _require_unrevoked(Artifact(file.name, hash_file(file), rules, file), policy)


def find_image(name: str, policy: Policy, environ: Mapping[str, str]) -> Artifact:
    """Return an image with its digest, which is what is signed: a tag can move.

    Raises:
        RefusalError: The policy would refuse it, whoever signed it. Without a rule, its registry is not asked.
        SightlineError: The name is invalid, or the registry does not have the image.
    """
    image = parse_image(name)
    rules = policy.find_image_rules(image.repository)
    if not rules:
        why = _list_patterns("images", (pattern for rule in policy.spec.rules for pattern in rule.images))
        fix = f"add it to `images` of a rule in {policy.file}"
        raise RefusalError(codes.NOT_COVERED, f"no rule matches {image.repository}", why=why, help=fix)
    digest = resolve_digest(image, environ)
    return _require_unrevoked(Artifact(image.repository, digest, rules, tag=image.tag), policy)


def find_file_or_image(name: str, policy: Policy, environ: Mapping[str, str]) -> Artifact:
    """Return the file of this name. If there is none, and no rule expects one, return the image."""
    path = Path(name)
    # A rule such as `files: ["*"]` also matches the last part of an image's name.
    tagged = ":" in path.name
    is_file = path.is_file() or name.startswith(("/", ".")) or (not tagged and policy.find_file_rules(path.name))
    return find_file(path, policy) if is_file else find_image(name, policy, environ)


def require_plain_file(file: Path) -> None:
    """Raise a `RefusalError` if the signature of this file would be that of an image, or an attestation."""
    with open_regular(file) as content:
        start = content.read(MAX_LEGACY_BYTES + 1)
    if is_signed_payload(start):
        why = "its signature would count for whatever image or attestation it describes"
        fix = "find out who put it among the artifacts; for an image, use `sightline sign image`"
        raise RefusalError(codes.NOT_COVERED, f"{file} is the payload of another signature", why=why, help=fix)


def _list_patterns(kind: str, patterns: Iterable[str]) -> str:
    listed = ", ".join(dict.fromkeys(patterns))
    return f"the rules have these {kind}: {listed}" if listed else f"the policy has no rule for {kind}"


def _require_unrevoked(artifact: Artifact, policy: Policy) -> Artifact:
    if artifact.digest in policy.spec.revoked:
        why = f"{policy.file} lists {artifact.digest} in `revoked`"
        raise RefusalError(codes.NOT_COVERED, f"{artifact} is revoked", why=why, help="build a new one")
    return artifact
