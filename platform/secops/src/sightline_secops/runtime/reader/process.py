"""Starts the second process where it is of use, and ends it."""

import os
import signal
import socket
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from itertools import accumulate
from typing import Any

from sightline_core.errors import SightlineError
from sightline_secops.events.inputs.files import is_pipe, list_path
from sightline_secops.runtime.reader.messages import receive, send

SMALL_BYTES = 1 << 20
"""Even with gzip, so much rarely fills the reorder buffer, and until that is full the detector has nothing to do."""
_WORKER = "sightline_secops.runtime.reader.worker"


class ReadingProcess:
    """A new interpreter, so it has none of this one's threads, locks or databases.

    Raises:
        OSError: It cannot be started.
    """

    def __init__(self) -> None:
        ours, theirs = socket.socketpair()
        with ours, theirs:
            theirs.set_inheritable(True)
            command = [sys.executable, "-P", "-m", _WORKER, str(theirs.fileno())]
            # It inherits the mask, which protects it until it has its own handlers.
            mask = signal.pthread_sigmask(signal.SIG_BLOCK, (signal.SIGINT, signal.SIGTERM))
            try:
                # It needs what the shell opened, as for `<(command)`. What Python and SQLite open is never inherited.
                self._process = subprocess.Popen(command, stdout=subprocess.DEVNULL, close_fds=False)  # noqa: S603 - our own module
            finally:
                signal.pthread_sigmask(signal.SIG_SETMASK, mask)
            self._requests, self._replies = ours.makefile("wb"), ours.makefile("rb")

    def ask(self, request: object) -> None:
        """Send a request. If the process has ended, `wait` says so."""
        with suppress(OSError):
            send(self._requests, request)

    def wait(self) -> Any:
        """Return the reply to the request, or raise the exception that the process met.

        Raises:
            SightlineError: Also if the process has ended.
        """
        try:
            reply = receive(self._replies)
        except EOFError:
            self.close()
            raise _explain_end(self._process.returncode) from None
        if isinstance(reply, Exception):
            raise reply
        return reply

    def close(self) -> None:
        """End the process, which has nothing to save."""
        self._process.kill()
        self._process.wait()
        self._replies.close()
        with suppress(OSError):
            self._requests.close()


@contextmanager
def start_reading(inputs: Sequence[str], *, follow: bool, has_rules: bool) -> Iterator[ReadingProcess | None]:
    """Yield a second process; None if it would not help, or cannot be started.

    Sigma rules run on whole records, which would take longer to pass on than to read.
    """
    process = None
    if not has_rules and _count_cores() > 1 and _can_pass_on(inputs) and (follow or _may_be_large(inputs)):
        with suppress(OSError):
            process = ReadingProcess()
    if process is None:
        yield None
        return
    with closing(process):
        yield process


def _count_cores() -> int:
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


def _can_pass_on(inputs: Sequence[str]) -> bool:
    """Return False if standard input is needed, and is closed or was replaced within this process."""
    return "-" not in inputs or (sys.stdin is not None and sys.stdin is sys.__stdin__)


def _may_be_large(inputs: Sequence[str]) -> bool:
    if any(name == "-" or name.startswith("s3://") or is_pipe(name) for name in inputs):
        return True
    sizes = (file.size for name in inputs for file in list_path(name, must_exist=False))
    try:
        return any(total > SMALL_BYTES for total in accumulate(sizes))
    except SightlineError:
        return False  # reading reports it


def _explain_end(code: int) -> SightlineError:
    why = f"it exited with code {code}"
    if code < 0:
        why = f"it was ended by signal {-code}" + (", perhaps for lack of memory" if code == -signal.SIGKILL else "")
    help_text = "run the command again; with a state folder, it continues from the last checkpoint"
    return SightlineError("the process that reads the logs has ended", why=why, help=help_text)
