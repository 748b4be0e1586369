"""Reports snapshots and drills as metrics and events, and a drill also as a signed statement about its snapshot.

A monitor for missing data finds a job that never runs.
"""

from __future__ import annotations

import hashlib
from typing import TYPE_CHECKING, Any

from sightline_signing import intoto
from sightline_vault.observability.metric_map import (
    DRILL_AGE,
    DRILL_FAILED,
    DRILL_PASSED,
    DRILL_SECONDS,
    SNAPSHOT_BYTES,
    SNAPSHOT_FAILED,
    SNAPSHOT_TAKEN,
)

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_signing.signer import Signer
    from sightline_vault.dogstatsd import Dogstatsd
    from sightline_vault.snapshots.drill import Outcome
    from sightline_vault.snapshots.manifest import Manifest

PREDICATE = "https://sightline.dev/vault-restore-drill/v1"


def report_taken(manifest: Manifest, to: Dogstatsd) -> None:
    """Report a stored snapshot."""
    to.count(SNAPSHOT_TAKEN)
    to.gauge(SNAPSHOT_BYTES, manifest.size)


def report_failure(why: str, to: Dogstatsd) -> None:
    """Report a failed snapshot."""
    to.count(SNAPSHOT_FAILED)
    to.event("Snapshot failed", why, alert="error")


def plain(outcome: Outcome) -> dict[str, Any]:
    """Return the report as JSON values."""
    restored = outcome.restored
    return {
        "ok": outcome.ok,
        "began_at": outcome.began_at.isoformat(),
        "snapshot": {"key": outcome.key, **outcome.manifest.plain()},
        "rpo_s": round(outcome.rpo_s, 1),
        "rto_s": None if outcome.rto_s is None else round(outcome.rto_s, 1),
        "restored": None
        if restored is None
        else {
            "cluster_id": restored.cluster_id,
            "cluster_name": restored.cluster_name,
            "policies": len(restored.policies),
            "mounts": len(restored.mounts),
        },
        "findings": [{"code": each.code, "message": each.message, "note": each.note} for each in outcome.findings],
    }


def sign(outcome: Outcome, signers: Sequence[Signer]) -> bytes:
    """Return the signed report as an in-toto statement about the snapshot file.

    Raises:
        SightlineError: A key cannot be used.
    """
    manifest = outcome.manifest
    subject = intoto.Subject(manifest.name, {"sha256": manifest.sha256})
    return intoto.attest(intoto.Statement((subject,), PREDICATE, plain(outcome)), signers).dump()


def report_drill(outcome: Outcome, report: bytes, to: Dogstatsd) -> None:
    """Send the metrics, and an event with the digest of the report."""
    to.count(DRILL_PASSED if outcome.ok else DRILL_FAILED)
    to.gauge(DRILL_AGE, outcome.rpo_s)
    if outcome.rto_s is not None:
        to.gauge(DRILL_SECONDS, outcome.rto_s)
    text = "\n".join([*describe(outcome), f"report sha256:{hashlib.sha256(report).hexdigest()}"])
    title = "Restore drill passed" if outcome.ok else "Restore drill FAILED"
    to.event(title, text, alert="success" if outcome.ok else "error")


def report_drill_failure(why: str, to: Dogstatsd) -> None:
    """Report that the drill could not run, which counts as a failure."""
    to.count(DRILL_FAILED)
    to.event("Restore drill could not run", why, alert="error")


def describe(outcome: Outcome) -> list[str]:
    """Return the outcome as lines of text."""
    lines = [f"snapshot {outcome.key}", f"age {outcome.rpo_s:.0f} s"]
    if outcome.rto_s is not None:
        lines.append(f"restored in {outcome.rto_s:.1f} s")
    if outcome.restored is not None:
        lines.append(f"{len(outcome.restored.policies)} policies, {len(outcome.restored.mounts)} mounts")
    return [*lines, *(f"{finding.code} {finding.message}" for finding in outcome.findings)]
