"""The directory of a runner's state: slots, spool, evidence and logins."""

import socket
import uuid
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_core.folder_lock import lock_folder
from sightline_core.git import query_git
from sightline_core.outputs import shell
from sightline_core.state_folders import is_exposed_to_git, keep_out_of_git

SPOOL = "spool.db"
EVIDENCE = "evidence"
LOGINS = "logins"


@contextmanager
def own_state(directory: Path) -> Iterator[str]:
    """Create and lock the directory, and return the name of its runner.

    The name outlasts a restart, so the runs that it finds under its name are certainly those of a dead process.

    Raises:
        SightlineError: it cannot be created, or another runner has it.
    """
    fix = "give each runner its own --state; they share a schedule by --database"
    with lock_folder(directory, title="the state directory", help=fix):
        keep_out_of_git(directory / LOGINS)  # earlier releases did not
        # With the host's name, because a disk may be cloned.
        yield f"{socket.gethostname()}-{_read_token(directory / 'runner')}"


def explain_exposure(directory: Path, *, logs_in: bool) -> str:
    """Return a warning if Git has logins of this directory, or would stage what a journey that `logs_in` leaves."""
    if query_git(directory, "ls-files", "--", f"{LOGINS}/*.json"):
        remove = shell.command("git", "rm", "-r", "--cached", str(directory / LOGINS))
        return f"Git tracks stored logins: run `{remove}`, and end those sessions on your site"
    if logs_in and is_exposed_to_git(directory):
        return f"Git does not ignore {directory}, which holds logins and pages seen after them: add it to .gitignore"
    return ""


def _read_token(file: Path) -> str:
    with suppress(OSError, ValueError):
        return bytes.fromhex(file.read_text(encoding="ascii"))[:4].hex() or _write_token(file)
    return _write_token(file)


def _write_token(file: Path) -> str:
    token = uuid.uuid4().hex[:8]
    # Without the file, the leases of a killed runner only take longer to end.
    with suppress(OSError, SightlineError):
        atomic_files.write_text(file, token)
    return token
