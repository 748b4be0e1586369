"""Reads a policy file, and the keys and the trusted root that it names."""

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from sightline_core.diagnostics import Diagnostic, has_errors, ordered
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.spec import Codes, Spec, read_spec_text
from sightline_signing.policy import validation
from sightline_signing.policy.model import (
    GITHUB_EXTENSIONS,
    GITHUB_ISSUER,
    IdentitySigner,
    KeySigner,
    Policy,
    Trust,
    TrustedSigner,
)
from sightline_signing.policy.public_keys import read_public_key
from sightline_signing.policy.spec import VERSION, PolicySpec, SignerSpec
from sightline_signing.policy.validation import validate

_URI = re.compile(r"[a-z0-9]+://")


@dataclass(frozen=True, slots=True)
class LoadResult:
    """The policy, which is None if there are errors, with the findings and the text that they refer to."""

    policy: Policy | None
    findings: list[Diagnostic]
    sources: Mapping[str, str]


def load_policy(file: Path, *, without_trust: bool = False) -> LoadResult:
    """Read a policy file.

    `without_trust` ignores `sigstore`, for an instance that does not exist yet. Never verify with such a policy.

    Raises:
        SightlineError: It cannot be read.
    """
    if not file.exists():
        fix = "name the file with --policy, or create one with `sightline signing init`"
        raise SightlineError("no policy", where=str(file), why="nothing is trusted without a policy", help=fix)
    return read_policy(read_text(file), file, without_trust=without_trust)


def read_policy(text: str, file: Path, *, without_trust: bool = False) -> LoadResult:
    """Read the text of a policy; the files that it names are relative to `file`."""
    spec, findings = read_spec_text(PolicySpec, text, str(file), Codes(validation.INVALID), version=VERSION)
    policy = None
    if spec:
        resolved = {name: _resolve_signer(name, item, spec, file.parent) for name, item in spec.value.signers.items()}
        signers = {name: signer for name, signer in resolved.items() if signer}
        trust = None if without_trust else _read_trust(spec, file.parent)
        policy = Policy(spec.value, file, spec.document, signers, trust)
        validate(spec, signers)
    return LoadResult(None if has_errors(findings) else policy, ordered(findings), {str(file): text})


def _resolve_signer(name: str, signer: SignerSpec, spec: Spec[PolicySpec], folder: Path) -> TrustedSigner | None:
    if github := signer.github:
        path = github.workflow if "/" in github.workflow else f"{github.repository}/.github/workflows/{github.workflow}"
        identity = f"https://github.com/{path}@{github.ref}"
        values = {extension: getattr(github, field) for extension, field in GITHUB_EXTENSIONS.items()}
        extensions = tuple((extension, str(value)) for extension, value in values.items() if value)
        return IdentitySigner(name, GITHUB_ISSUER, identity, github.repository, signer.not_after, extensions)
    if account := signer.kubernetes:
        identity = f"https://kubernetes.io/namespaces/{account.namespace}/serviceaccounts/{account.service_account}"
        return IdentitySigner(name, account.issuer, identity, not_after=signer.not_after)
    if signer.keyless:
        return IdentitySigner(name, signer.keyless.issuer, signer.keyless.identity, not_after=signer.not_after)
    if (key := signer.key) is None:
        return None
    try:
        pem, fingerprint = read_public_key(folder / key.public)
    except SightlineError as error:
        spec.report(validation.UNUSABLE_FILE, error.message, spec.span(key, "public"), label=error.why, help=error.help)
        return None
    private = key.private if not key.private or _URI.match(key.private) else str(folder / key.private)
    return KeySigner(name, pem, fingerprint, private, key.log, signer.not_after, key.bare_payloads)


def _read_trust(spec: Spec[PolicySpec], folder: Path) -> Trust | None:
    if spec.value.sigstore == "public":
        return None
    file = folder / spec.value.sigstore
    try:
        return _split_trust(file, json.loads(read_text(file)))
    except SightlineError as error:
        why = error.why or error.message
    except (ValueError, RecursionError) as error:
        why = str(error)
    fix = "write `public`, or create the file with `sightline signing trust`"
    spec.report(
        validation.UNUSABLE_FILE, "cannot use the trust file", spec.span(spec.value, "sigstore"), label=why, help=fix
    )
    return None


def _split_trust(file: Path, content: Any) -> Trust:
    root = content.get("trustedRoot", content) if isinstance(content, dict) else None
    if not isinstance(root, dict) or "sigstore.trustedroot" not in str(root.get("mediaType")):
        raise ValueError("it is neither a client trust configuration nor a trusted root of Sigstore")
    signing = content.get("signingConfig")
    return Trust(file, root, signing if isinstance(signing, dict) else None)
