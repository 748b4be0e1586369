"""The program of a `Guardian`, which ends the children of a process if that is killed.

It reads process groups from its standard input (`+1234` started, `-1234` ended). `bye` means that its parent has
cleaned up itself; the end of the input without it means that the parent was killed.

Runs as a script (`python -I -S orphan_cleanup.py [MARK]`) with the standard library only, to start fast and need
little memory.
"""

import os
import signal
import sys
import time
from pathlib import Path

GRACE_S = 3.0


def find_marked_processes(mark: str, proc: Path = Path("/proc")) -> list[int]:
    """Return the running processes that have `NAME=value` in their environment (Linux only)."""
    wanted = mark.encode()
    pids = []
    for entry in proc.glob("[0-9]*"):
        try:
            if wanted in (entry / "environ").read_bytes().split(b"\0") and int(entry.name) != os.getpid():
                pids.append(int(entry.name))
        except OSError:
            continue  # it has ended, or belongs to another user
    return pids


def signal_groups(groups: set[int], number: int) -> set[int]:
    """Send a signal to every group; return the groups that still exist."""
    alive = set()
    for group in groups:
        try:
            os.killpg(group, number)
        except ProcessLookupError, PermissionError:
            continue
        alive.add(group)
    return alive


def end(groups: set[int], marks: list[str]) -> None:
    """End all groups by SIGTERM, then SIGKILL, and kill the left-over processes that have a mark."""
    alive = signal_groups(groups, signal.SIGTERM)
    deadline = time.monotonic() + GRACE_S
    while alive and time.monotonic() < deadline:
        time.sleep(0.05)
        alive = signal_groups(alive, 0)
    signal_groups(alive, signal.SIGKILL)
    for pid in [pid for mark in marks for pid in find_marked_processes(mark)]:
        try:
            os.kill(pid, signal.SIGKILL)
        except ProcessLookupError, PermissionError:
            continue


def main() -> None:
    """Read standard input to its end, then end the groups unless the parent has done so."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.SIG_IGN)
    groups: set[int] = set()
    for line in sys.stdin:
        word = line.strip()
        if word == "bye":
            return
        if word.startswith("+"):
            groups.add(int(word[1:]))
        elif word.startswith("-"):
            groups.discard(int(word[1:]))
    end(groups, sys.argv[1:])


if __name__ == "__main__":
    main()
