"""What is to be signed, and the rules of the policy for it."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_signing.cosign import codes
from sightline_signing.cosign.codes import RefusalError
from sightline_signing.files import hash_file
from sightline_signing.registry.evidence import resolve_digest
from sightline_signing.registry.references import parse_image
from sightline_signing.verification.messages import open_regular
from sightline_signing.verification.payloads import LARGEST_LEGACY, is_signed_payload

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from sightline_signing.policy.model import Policy
    from sightline_signing.policy.spec import Rule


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
        start = content.read(LARGEST_LEGACY + 1)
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
