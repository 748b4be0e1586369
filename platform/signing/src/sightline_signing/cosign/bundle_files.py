"""Stores the bundle of a file beside it, without replacing that of another signer."""

from __future__ import annotations

import base64
import json
import re
from contextlib import suppress
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.files import read_bytes
from sightline_signing.files import write_file
from sightline_signing.predicates import SIGNATURE, name_predicate_type
from sightline_signing.verification.files import verify_file

if TYPE_CHECKING:
    from datetime import datetime
    from pathlib import Path

    from sightline_signing.cosign.jobs import Job
    from sightline_signing.policy.model import Policy


def name_bundle(file: Path, kind: str, signer: str = "") -> Path:
    """Return `FILE[.TYPE][.SIGNER].sigstore.json`. A type without a short name is its URI in letters and digits."""
    short = re.sub(r"[^A-Za-z0-9]+", "-", name_predicate_type(kind).rpartition("://")[2]).strip("-")
    parts = (file.name, "" if kind == SIGNATURE else short, signer, "sigstore.json")
    return file.with_name(".".join(filter(None, parts)))


def store_bundle(content: bytes, file: Path, job: Job, policy: Policy, now: datetime) -> Path:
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
