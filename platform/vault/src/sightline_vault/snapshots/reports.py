"""Reports snapshots and drills as metrics and events, and a drill also as a signed statement about its snapshot.

A monitor for missing data finds a job that never runs.
"""

import hashlib
from collections.abc import Sequence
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
    from sightline_signing.signer import Signer
    from sightline_vault.dogstatsd import Dogstatsd
    from sightline_vault.snapshots.drill import DrillResult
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


def plain(result: DrillResult) -> dict[str, Any]:
    """Return the report as JSON values."""
    restored = result.restored
    return {
        "ok": result.ok,
        "began_at": result.began_at.isoformat(),
        "snapshot": {"key": result.key, **result.manifest.plain()},
        "rpo_s": round(result.rpo_s, 1),
        "rto_s": None if result.rto_s is None else round(result.rto_s, 1),
        "restored": None
        if restored is None
        else {
            "cluster_id": restored.cluster_id,
            "cluster_name": restored.cluster_name,
            "policies": len(restored.policies),
            "mounts": len(restored.mounts),
        },
        "findings": [{"code": item.code, "message": item.message, "note": item.note} for item in result.findings],
    }


def sign(result: DrillResult, signers: Sequence[Signer]) -> bytes:
    """Return the signed report as an in-toto statement about the snapshot file.

    Raises:
        SightlineError: A key cannot be used.
    """
    manifest = result.manifest
    subject = intoto.Subject(manifest.name, {"sha256": manifest.sha256})
    return intoto.attest(intoto.Statement((subject,), PREDICATE, plain(result)), signers).dump()


def report_drill(result: DrillResult, report: bytes, to: Dogstatsd) -> None:
    """Send the metrics, and an event with the digest of the report."""
    to.count(DRILL_PASSED if result.ok else DRILL_FAILED)
    to.gauge(DRILL_AGE, result.rpo_s)
    if result.rto_s is not None:
        to.gauge(DRILL_SECONDS, result.rto_s)
    text = "\n".join([*describe(result), f"report sha256:{hashlib.sha256(report).hexdigest()}"])
    title = "Restore drill passed" if result.ok else "Restore drill FAILED"
    to.event(title, text, alert="success" if result.ok else "error")


def report_drill_failure(why: str, to: Dogstatsd) -> None:
    """Report that the drill could not run, which counts as a failure."""
    to.count(DRILL_FAILED)
    to.event("Restore drill could not run", why, alert="error")


def describe(result: DrillResult) -> list[str]:
    """Return the result as lines of text."""
    lines = [f"snapshot {result.key}", f"age {result.rpo_s:.0f} s"]
    if result.rto_s is not None:
        lines.append(f"restored in {result.rto_s:.1f} s")
    if result.restored is not None:
        lines.append(f"{len(result.restored.policies)} policies, {len(result.restored.mounts)} mounts")
    return [*lines, *(f"{finding.code} {finding.message}" for finding in result.findings)]
