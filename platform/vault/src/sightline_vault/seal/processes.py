"""Signals in a pod with a shared process namespace: SIGHUP for the server, and those that end a sidecar."""

from __future__ import annotations

import os
import signal
import threading
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterator

PROGRAMS = ("vault", "bao")


def find_servers(proc: Path = Path("/proc")) -> list[int]:
    """Return the process IDs of `vault server` and `bao server`."""
    found = []
    for folder in proc.iterdir():
        if not folder.name.isdigit():
            continue
        try:
            words = (folder / "cmdline").read_bytes().split(b"\0")
        except OSError:
            continue
        if len(words) > 1 and Path(os.fsdecode(words[0])).name in PROGRAMS and words[1] == b"server":
            found.append(int(folder.name))
    return sorted(found)


def send_sighup(pid: int) -> bool:
    """Make a server reload its certificates and reopen its audit files. Return False if it cannot be signalled.

    In another container, this requires the same user ID or CAP_KILL.
    """
    try:
        os.kill(pid, signal.SIGHUP)
    except OSError:
        return False
    return True


@contextmanager
def catch_stop() -> Iterator[threading.Event]:
    """Yield an event that SIGTERM and SIGINT set, so that a wait ends early and the current work is completed.

    The previous handlers are restored after the `with` block.
    """
    stop = threading.Event()
    previous = {number: signal.signal(number, lambda *_: stop.set()) for number in (signal.SIGTERM, signal.SIGINT)}
    try:
        yield stop
    finally:
        for number, handler in previous.items():
            signal.signal(number, handler)
