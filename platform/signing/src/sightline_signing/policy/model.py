"""A policy with the content of the files that it names."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_core.yaml_document import Located
from sightline_signing.policy.patterns import matches
from sightline_signing.predicates import PROVENANCE_TYPES

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Attestation, PolicySpec, Rule

GITHUB_ISSUER = "https://token.actions.githubusercontent.com"
GITHUB_EXTENSIONS = {
    "source_repository_ref": "source_ref",
    "source_repository_identifier": "repository_id",
    "source_repository_owner_identifier": "owner_id",
    "runner_environment": "runner",
}
"""Extensions of a certificate, each with the field of a `github` signer that restricts it."""


@dataclass(frozen=True, slots=True)
class IdentitySigner:
    """A signer without a key of its own: Fulcio certifies its token for ten minutes."""

    name: str
    issuer: str
    identity: str
    """A pattern for the subject alternative name of the certificate."""
    repository: str = ""
    """For GitHub, a pattern for the OWNER/NAME in which the job ran: any repository can call a reusable workflow."""
    not_after: datetime | None = None
    extensions: tuple[tuple[str, str], ...] = ()
    """Further extensions that the certificate must have: Fulcio's name of each, and a pattern."""

    @property
    def is_called(self) -> bool:
        """Whether it is a reusable workflow of another repository than the one in which it must run."""
        return bool(self.repository) and not self.identity.startswith(f"https://github.com/{self.repository}/")

    def accepts(self, extensions: Mapping[str, str]) -> bool:
        """Whether a certificate's extensions have all that this signer requires."""
        return all(name in extensions and matches(pattern, extensions[name]) for name, pattern in self.extensions)


@dataclass(frozen=True, slots=True)
class KeySigner:
    """A signer with a key pair."""

    name: str
    pem: str = field(repr=False)
    fingerprint: str
    """The SHA-256 of the public key's DER encoding."""
    private: str = ""
    """A URI for cosign, or the path of a file; empty if the policy only verifies."""
    log: bool = False
    not_after: datetime | None = None
    bare_payloads: bool = False


TrustedSigner = IdentitySigner | KeySigner


def describe_extensions(extensions: Iterable[tuple[str, str]]) -> str:
    """Return `, FIELD VALUE` for each extension, to follow an identity in a message."""
    return "".join(f", {GITHUB_EXTENSIONS[name]} {value}" for name, value in extensions)


def identify_signer(signer: TrustedSigner) -> str:
    """Return a text that is equal for one key or identity under two names."""
    return signer.fingerprint if isinstance(signer, KeySigner) else f"{signer.issuer} {signer.identity}"


@dataclass(frozen=True, slots=True)
class Trust:
    """A Sigstore instance, as the two parts of a `ClientTrustConfig`."""

    file: Path
    trusted_root: Mapping[str, Any] = field(repr=False)
    signing_config: Mapping[str, Any] | None = field(repr=False)
    """None if the file is only a trusted root, which is enough to verify."""


@dataclass(frozen=True, slots=True)
class Policy:
    """A valid policy. `document` has the positions of its fields, for findings."""

    spec: PolicySpec
    file: Path
    document: Located = field(repr=False)
    signers: Mapping[str, TrustedSigner]
    trust: Trust | None
    """None for public Sigstore, whose trusted root comes by TUF."""

    def find_image_rules(self, repository: str) -> tuple[Rule, ...]:
        """Return the rules for a repository with its registry, such as `docker.io/library/nginx`.

        `HOST.` and `HOST:443` are `HOST`, so that no other spelling of it escapes a rule.
        """
        host, _, path = repository.partition("/")
        plain = re.sub(r"\.?(:0*443)?$", "", re.sub(r"\.?:0*(?=[0-9])", ":", host), count=1)
        return self._match_images(repository) and self._match_images(repository, f"{plain}/{path}")

    def _match_images(self, *names: str) -> tuple[Rule, ...]:
        return tuple(
            rule for rule in self.spec.rules if any(matches(image, name) for image in rule.images for name in names)
        )

    def list_types(self, need: Attestation) -> tuple[str, ...]:
        """Return the predicate types that meet a rule's attestation: a URI is exact, `provenance` is any version."""
        for rule, written in zip(self.spec.rules, self.document.value["rules"], strict=False):
            for attestation, fields in zip(rule.attestations, written.get("attestations") or (), strict=False):
                if attestation is need and fields["type"] == "provenance":
                    return PROVENANCE_TYPES
        return (need.type,)

    def find_file_rules(self, name: str) -> tuple[Rule, ...]:
        """Return the rules for the name of a file."""
        return tuple(rule for rule in self.spec.rules if any(matches(file, name) for file in rule.files))
