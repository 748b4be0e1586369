"""The arguments of the `sightline` containers in the chart."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_vault.model.naming import API_PORT, METRICS_ROLE, SNAPSHOT_ROLE, SPEC_FILE, TLS_FOLDER, Naming

if TYPE_CHECKING:
    from sightline_vault.model.cluster import VaultClusterSpec

ALIVE_FILE = "/tmp/alive"  # noqa: S108 - in a pod, whose /tmp is its own
"""The file that the KMS probe touches after each check."""


def arguments(spec: VaultClusterSpec) -> dict[str, list[str]]:
    """Return the arguments by container: reload, metrics, probe, check, snapshot and drill."""
    names = Naming(spec)
    login = [
        *(f"--address={address}" for address in names.apis),
        f"--ca-file={TLS_FOLDER}/ca.crt",
        f"--login-mount={names.auth_path(spec.local.name)}",
        f"--login={SNAPSHOT_ROLE}",
    ]
    own = [f"--address=https://localhost:{API_PORT}", f"--ca-file={TLS_FOLDER}/ca.crt", f"--login={METRICS_ROLE}"]
    return {
        "reload": ["vault", "reload", SPEC_FILE],
        **(
            {}
            if names.agent_scrapes
            else {"metrics": ["vault", "metrics", SPEC_FILE, *own, f"--statsd={names.statsd}"]}
        ),
        "probe": ["vault", "kms-probe", SPEC_FILE, f"--alive={ALIVE_FILE}"],
        "check": ["vault", "kms-probe", SPEC_FILE, "--once", "--statsd="],
        "snapshot": ["vault", "snapshot", "take", SPEC_FILE, "--prune", *login],
        "drill": ["vault", "snapshot", "drill", SPEC_FILE],
    }


def audit_shippers(spec: VaultClusterSpec) -> list[dict[str, object]]:
    """Return the name and the arguments of a container for each audit log on the volume.

    A log is rotated at an eighth of the volume and two old ones are kept, so each log uses less than half of it.
    """
    mib = max(1, spec.storage.audit_gib * 1024 // 8)
    return [
        {
            "name": f"audit-{device.name}",
            "arguments": ["vault", "audit-ship", SPEC_FILE, device.path, f"--rotate-mib={mib}"],
        }
        for device in spec.audit
        if device.kind == "file"
    ]
