"""Rotates the audit log, and deletes rotated logs only after their delivery.

The log is renamed, and SIGHUP makes Vault open a new one. Until then, Vault writes to the renamed file.
https://developer.hashicorp.com/vault/docs/audit/file
"""

import shutil
from collections.abc import Iterable
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_vault.seal.sighup import PROGRAMS, send_sighup


def rotate(path: Path, max_bytes: int, stamp: str) -> Path | None:
    """Rename a log that is larger than `max_bytes` bytes, and return the new path. Call `reopen` afterwards."""
    try:
        if path.stat().st_size <= max_bytes:
            return None
    except FileNotFoundError:
        return None
    rotated = path.with_name(f"{path.name}.{stamp}")
    path.rename(rotated)
    return rotated


def needs_reopen(path: Path) -> bool:
    """Return whether a log was renamed, but the server has not opened a new one yet."""
    return not path.exists() and any(path.parent.glob(f"{path.name}.*"))


def reopen(pids: Iterable[int]) -> None:
    """Make the servers reopen their logs.

    Raises:
        SightlineError: No server can be signalled, so it would continue to write to the renamed log.
    """
    if not [pid for pid in pids if send_sighup(pid)]:
        raise SightlineError(
            "no Vault process found to rotate the audit log",
            why=f"no process of this machine or pod is called {' or '.join(PROGRAMS)}",
            help="share the process namespace with the server, or use --pid",
        )


def prune(delivered: Iterable[Path], keep: int) -> list[Path]:
    """Delete all but the newest `keep` of the delivered logs, and return the deleted ones."""
    logs = [*delivered]
    old = logs[: max(0, len(logs) - keep)]
    for path in old:
        path.unlink(missing_ok=True)
    return old


def used_percent(path: Path) -> float:
    """Return the used percentage of the volume that has a path."""
    volume = shutil.disk_usage(path if path.exists() else path.parent)
    return 100 * volume.used / volume.total
