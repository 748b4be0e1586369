"""Verifies what was just signed, as its users will."""

import json
import time
from collections.abc import Callable, Mapping
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_signing.cosign import codes
from sightline_signing.cosign.codes import RefusalError
from sightline_signing.policy.model import Policy
from sightline_signing.registry.evidence import Evidence, StoredBundle, fetch_evidence
from sightline_signing.registry.references import parse_image
from sightline_signing.verification.files import read_claims, verify_file
from sightline_signing.verification.images import verify_evidence
from sightline_signing.verification.results import Claim, Verdict

if TYPE_CHECKING:
    from sightline_signing.cosign.model import Job

_LISTING_WAITS_S = (0, 1, 2, 4)
"""A registry may list a new referrer a moment after it has accepted it."""


def verify_bundle(job: Job, bundle: Path, policy: Policy, now: datetime) -> Claim:
    """Return the claim of a new bundle.

    Raises:
        RefusalError: It does not verify, or is not by the job's signer.
    """
    artifact = job.artifact
    if artifact.file:
        verdict = verify_file(artifact.file, policy, now=now, bundles=[bundle], offline=job.offline)
    else:
        evidence = Evidence(artifact.digest, (StoredBundle("", bundle.read_bytes()),), (), ())
        verdict = verify_evidence(artifact.name, evidence, policy, now=now, offline=job.offline)
    if claim := next(filter(job.is_done_by, verdict.claims), None):
        return claim
    # The verdict says what the rules lack; this says what is wrong with the bundle.
    claims, findings = read_claims(verdict.digest, [bundle], policy, now=now, offline=job.offline)
    reasons = [f"{item.message}: {item.note}" for item in findings] + [f"it is by {item.identity}" for item in claims]
    why = "; ".join(reasons).replace(f"found in {bundle}", "").strip(":; ")
    message = f"the new bundle of {artifact} does not verify as `{job.signer.name}`"
    fix = "check that the signer and the trust file are those that signed; nothing was stored"
    raise RefusalError(codes.NOT_ACCEPTED, message, why=why, help=fix)


def find_upload(
    job: Job, bundle: bytes, environ: Mapping[str, str], sleep: Callable[[float], None] = time.sleep
) -> tuple[str, Evidence]:
    """Return where a verifier finds an uploaded bundle, and all evidence of the image.

    Raises:
        SightlineError: The registry does not list it.
    """
    # cosign writes the JSON anew when it uploads, so the signature identifies the bundle.
    signature = json.loads(bundle)["dsseEnvelope"]["signatures"][0]["sig"].encode()
    for wait in _LISTING_WAITS_S:
        sleep(wait)
        evidence = fetch_evidence(parse_image(str(job.artifact)), environ)
        uploaded = next((stored for stored in evidence.bundles if signature in stored.content), None)
        if uploaded and (evidence.legacy or not job.legacy):
            return uploaded.where, evidence
    why = "; ".join(evidence.problems) or "without a referrers API, jobs that sign at once overwrite each other"
    message = "the registry does not list the new signature"
    raise SightlineError(message, where=str(job.artifact), why=why, help="sign again, one job at a time")


def list_missing(job: Job, verdict: Verdict) -> tuple[str, ...]:
    """Return why the artifact is still refused. Attestations belong to an index, and not to each of its images."""
    return () if job.platform else tuple(finding.message for finding in verdict.findings if finding.is_error)
