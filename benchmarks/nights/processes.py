"""Starts and ends the processes of a night, and gives each server its address."""

import contextlib
import os
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

START_SECONDS = 180
STOP_SECONDS = 40
SERVERS = (
    "api", "agent", "otlp", "otlp-grpc", "dogstatsd", "chat", "web",
    "database", "cache", "broker", "mail", "fraud", "tax", "crm", "reviews",
)  # fmt: skip


@dataclass(frozen=True)
class Address:
    """Where a server listens."""

    host: str
    port: int

    def __str__(self) -> str:
        return f"{self.host}:{self.port}"

    @property
    def url(self) -> str:
        """The address for HTTP."""
        return f"http://{self}"


def assign_addresses(first_port: int) -> dict[str, Address]:
    """Give each server a port, and each dependency of the shop a loopback host of its own, as in production."""
    addresses = {}
    for number, name in enumerate(SERVERS):
        host_number = 1 + max(0, number - SERVERS.index("web"))
        addresses[name] = Address(f"127.0.0.{host_number}", first_port + number)
    return addresses


def require_free(address: Address) -> None:
    """Raise `OSError` if another program listens there, so that a night never acts on a stranger's server."""
    socket.create_server((address.host, address.port)).close()


def accepts(address: Address) -> bool:
    try:
        socket.create_connection((address.host, address.port), timeout=1).close()
    except OSError:
        return False
    return True


def make_environment(variables: Mapping[str, str]) -> dict[str, str]:
    """Return `variables` and little else, so that no setting of the user sends data to another machine."""
    return {"PATH": os.environ["PATH"], "LANG": "C.UTF-8", **variables}


class Process:
    """A program in a process group of its own, whose output is appended to `log`."""

    def __init__(
        self,
        command: Sequence[object],
        log: Path,
        variables: Mapping[str, str] | None = None,
        *,
        user: str | None = None,
        descriptors: Sequence[int] = (),
    ) -> None:
        self.log = log
        with log.open("ab") as output:
            self.child = subprocess.Popen(
                [str(word) for word in command],
                env=make_environment(variables or {}),
                cwd=log.parent,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                user=user,
                pass_fds=descriptors,
                start_new_session=True,
            )

    @property
    def alive(self) -> bool:
        """Whether the first process of the group has not ended."""
        return self.child.poll() is None

    def wait_until(self, ready: Callable[[], bool]) -> None:
        """Raise `ChildProcessError`, with the process ended, if it does not become ready."""
        deadline = time.monotonic() + START_SECONDS
        while not ready():
            if not self.alive or time.monotonic() > deadline:
                self.stop(signal.SIGKILL)
                raise ChildProcessError(f"a process did not start: see {self.log}")
            time.sleep(0.1)

    def signal_group(self, number: signal.Signals) -> None:
        """Send a signal to the process and its children."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.child.pid, number)

    def stop(self, number: signal.Signals = signal.SIGTERM) -> bool:
        """End the process and its children, by force if need be. Return whether the signal was enough."""
        if not self.alive:
            return False
        self.signal_group(signal.SIGCONT)
        self.child.send_signal(number)
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.child.wait(STOP_SECONDS)
        obeyed = not self.alive
        self.signal_group(signal.SIGKILL)
        self.child.wait()
        return obeyed
