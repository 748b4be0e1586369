"""Runs locust in a process group of its own, and sees to it that the group ends."""

import json
import math
import os
import select
import signal
import socket
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.shutdown import handle_signals
from sightline_synthetics.load import locust_socket

_POLL_S = 0.1
_SLACK_S = 5.0
"""How long after its own deadline locust is killed, and how long its workers may outlive it."""
_UNANSWERED_SIGNAL_S = 10.0
"""How long locust may take to answer a signal with a deadline."""


@dataclass(slots=True)
class _Watch:
    """What is known of a running locust."""

    ready: bool = False
    deadline: float = math.inf
    signals: list[int] = field(default_factory=list)
    results: list[dict[str, Any]] = field(default_factory=list)
    unread: bytes = b""
    killed: bool = False

    def read(self, data: bytes) -> None:
        *lines, self.unread = (self.unread + data).split(b"\n")
        for message in map(json.loads, lines):
            if "ready" in message:
                self.ready = True
            elif "within" in message:
                self.deadline = time.monotonic() + (message["within"] or math.inf) + _SLACK_S
            else:
                self.results.append(message)
                if "error" in message:
                    self.deadline = 0.0


def supervise(argv: Sequence[str], env: Mapping[str, str], *, stdout: int | None, worker: bool) -> tuple[int, str]:
    """Run locust to its end; return the exit code and the report.

    Args:
        argv: its command line.
        env: its environment.
        stdout: the descriptor for what it prints; None = ours.
        worker: whether it has workers only, each of which needs the signals.

    Raises:
        SightlineError: it refused the test, or ended without a verdict.
        KeyboardInterrupt: a signal ended it without a verdict.
    """
    watch = _Watch()
    ours, theirs = socket.socketpair()
    with ours, theirs, _collect_signals(watch.signals):
        theirs.set_inheritable(True)
        process = subprocess.Popen(  # noqa: S603 - only our own interpreter, no shell
            argv,
            env={**env, locust_socket.VARIABLE: str(theirs.fileno())},
            stdin=subprocess.DEVNULL,
            stdout=stdout,
            close_fds=False,  # the ledger may be /dev/fd/N
            start_new_session=True,
        )
        theirs.close()
        try:
            _follow(process, ours, watch, worker=worker)
        finally:
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
    return _conclude(watch, process.returncode)


def _follow(process: subprocess.Popen[bytes], link: socket.socket, watch: _Watch, *, worker: bool) -> None:
    """Return when all of locust's processes have ended, or must be killed."""
    forwarded, ended_at = 0, math.inf
    while True:
        if select.select([link], [], [], _POLL_S)[0]:
            data = link.recv(1 << 16)
            if not data:
                return
            watch.read(data)
            continue
        now = time.monotonic()
        if watch.signals and not watch.ready:
            return  # no load has been sent
        for number in watch.signals[forwarded:]:
            forwarded += 1
            watch.deadline = min(watch.deadline, now + _UNANSWERED_SIGNAL_S)
            with suppress(ProcessLookupError, PermissionError):  # macOS refuses a group whose processes have ended
                (os.killpg if worker else os.kill)(process.pid, number)
        # Of several workers, the first process only waits for the others, and SIGTERM ends it before them.
        if process.poll() is not None and not (worker and watch.signals):
            ended_at = min(ended_at, now)
        if now > min(watch.deadline, ended_at + _SLACK_S):
            watch.killed = process.poll() is None
            return


def _conclude(watch: _Watch, status: int) -> tuple[int, str]:
    for result in watch.results:
        if "error" in result:
            raise SightlineError(**result["error"])
    if watch.results:
        result = max(watch.results, key=lambda message: message["code"])
        return int(result["code"]), str(result["output"])
    if watch.signals:
        raise KeyboardInterrupt
    if watch.killed:
        raise SightlineError(
            "locust did not end, and was killed",
            why="a task blocks its process",
            help="look for a call in the locustfile that does not return",
        )
    how = f"exit code {status}" if status >= ExitCode.OK else f"signal {-status}"
    raise SightlineError("locust ended without a result", why=how, help="see its messages above")


@contextmanager
def _collect_signals(received: list[int]) -> Iterator[None]:
    def note(number: int) -> None:
        received.append(signal.SIGINT if number == signal.SIGINT else signal.SIGTERM)

    numbers = [signal.SIGINT, signal.SIGTERM]
    if signal.getsignal(signal.SIGHUP) is not signal.SIG_IGN:  # nohup
        numbers.append(signal.SIGHUP)
    with handle_signals(numbers, note):
        yield
