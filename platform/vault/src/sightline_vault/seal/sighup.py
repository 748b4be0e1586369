"""Sends SIGHUP to the server in a pod with a shared process namespace."""

import os
import signal
from pathlib import Path

from sightline_core.errors import SightlineError

PROGRAMS = ("vault", "bao")


def find_servers(proc: Path = Path("/proc")) -> list[int]:
    """Return the process IDs of `vault server` and `bao server`.

    Raises:
        SightlineError: The system has no /proc, as macOS.
    """
    if not proc.is_dir():
        raise SightlineError("cannot find the server's process", why=f"this system has no {proc}", help="use --pid")
    pids = []
    for folder in proc.iterdir():
        if not folder.name.isdigit():
            continue
        try:
            words = (folder / "cmdline").read_bytes().split(b"\0")
        except OSError:
            continue
        if len(words) > 1 and Path(os.fsdecode(words[0])).name in PROGRAMS and words[1] == b"server":
            pids.append(int(folder.name))
    return sorted(pids)


def send_sighup(pid: int) -> bool:
    """Make a server reload its certificates and reopen its audit files. Return False if it cannot be signalled.

    In another container, this requires the same user ID or CAP_KILL.
    """
    try:
        os.kill(pid, signal.SIGHUP)
    except OSError:
        return False
    return True
