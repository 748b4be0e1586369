"""The findings about snapshots, and the exception that is raised for them within this package."""

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, page

CORRUPT = Code(
    "VLT300",
    "corrupt snapshot",
    "The file is truncated, has changed or missing parts, or extra data at its end. This happens if "
    "the server loses leadership while it writes.",
    fix="Take a new snapshot. For a restore, use an older one.",
)
SEALED_CHECKSUM = Code(
    "VLT301",
    "invalid sealed checksum",
    "The sealed checksum cannot be decrypted with the cluster's KMS key, was modified, or is from "
    "another snapshot. Vault would refuse to restore it.",
    fix="Use another snapshot. After a migration of the key, the old key is required for old snapshots.",
)
MANIFEST_MISMATCH = Code(
    "VLT302",
    "snapshot does not match its manifest",
    "The size or the checksum of the file does not match its signed manifest.",
    fix="Download the file again. If it still differs, use an older snapshot or the replica.",
)
UNTRUSTED_MANIFEST = Code(
    "VLT303",
    "untrusted manifest",
    "The manifest is not signed by a trusted key, was modified, or is for another file.",
    fix="Use the public key of the signer. If it is unknown, do not restore the snapshot.",
)
OTHER_CLUSTER = Code(
    "VLT304",
    "wrong target cluster",
    "The name of the target cluster is wrong, or the snapshot is from another cluster. A restore "
    "replaces all data of the target.",
    fix=("Use the name of the target. To restore into a new cluster, use `--from-cluster` with the old cluster ID."),
)
NOT_RESTORED = Code(
    "VLT305",
    "restored data differs",
    "After the test restore, data is missing: the canary, a policy or a mount.",
    fix=(
        "See the end of the temporary server's log. Check with `sightline vault plan` that the cluster "
        "has the data, and that the snapshot job may write the canary."
    ),
)
OBJECTIVE_MISSED = Code(
    "VLT306",
    "recovery objective missed",
    "The newest snapshot is older than `recovery_point_minutes`, or the restore took longer than `recovery_time_s`.",
    fix=(
        "Check the snapshot job (`sightline vault snapshot list`), the size of the data and the "
        "connection to the bucket."
    ),
)

_HELP: dict[str, str] = {
    CORRUPT: "use another one from `sightline vault snapshot list`",
    SEALED_CHECKSUM: "take a new one, and check that the KMS key is the seal's",
    MANIFEST_MISMATCH: "download the file again, or use an older snapshot",
    UNTRUSTED_MANIFEST: "use the public key of the signer, or an older snapshot",
    OTHER_CLUSTER: "check the name of the cluster",
    NOT_RESTORED: "check the log of the temporary server, and take a new snapshot",
    OBJECTIVE_MISSED: "check the snapshot job and its duration",
}


class SnapshotError(Exception):
    """An invalid snapshot, with one of the codes of this module."""

    def __init__(self, code: str, message: str, note: str = "") -> None:
        super().__init__(message)
        self.code = code
        self.message = message
        self.note = note

    def finding(self, where: str) -> Diagnostic:
        """Return the error as a finding about a file or an object."""
        return finding(self.code, self.message, where, self.note)


def finding(code: str, message: str, where: str, note: str = "") -> Diagnostic:
    """Return a finding without a line number."""
    return Diagnostic(code, Severity.ERROR, message, label=where, help=_HELP[code], note=note, url=page(code))


def corrupt_error(message: str, note: str = "") -> SnapshotError:
    """Return the error for a corrupt file."""
    return SnapshotError(CORRUPT, message, note)
