"""Sends requests as JSON lines to the process that has the backend: `sightline run`, or else a child of pytest.

That process is reached through plain file descriptors, so that nothing that a test patches can affect it: a tracer,
gevent, the clock, or a library that mocks or blocks HTTP.
"""

from __future__ import annotations

import _socket
import contextlib
import os
import subprocess
import sys
import threading
from json import dumps, loads
from pathlib import Path
from typing import Any

from sightline_testing.errors import FixtureError

RUN_SOCKET = "SIGHTLINE_RUN_SOCKET"
"""The variable in which `sightline run` names its Unix socket."""
STOP_TIMEOUT_S = 10
_SHOWN_CHARACTERS = 2000
_INSTRUMENTING = ("DD_", "_DD_", "OTEL_", "COV_CORE_", "COVERAGE_PROCESS_")


class Connection:
    """When it is closed, so also if this process is killed, the other end stops the backend and deletes `folder`."""

    def __init__(self, folder: Path) -> None:
        self.is_under_run = bool(os.environ.get(RUN_SOCKET))
        self._log = folder / "backend.log"
        self._lock = threading.Lock()
        self._number = 0
        self._process: subprocess.Popen[bytes] | None = None
        own_end = _connect_to_run() if self.is_under_run else self._start_server()
        own_end.settimeout(None)
        self._requests = os.fdopen(os.dup(own_end.fileno()), "wb")
        self._replies = os.fdopen(own_end.detach(), "rb")

    def call(self, method: str, **arguments: Any) -> Any:
        """Return the result of a method of `server.host.Host` or `server.requests.Requests`.

        Raises:
            FixtureError: it has failed, or the backend has ended.
        """
        __tracebackhide__ = True
        with self._lock, contextlib.suppress(ConnectionError):
            self._number += 1
            self._requests.write(dumps([self._number, method, arguments], default=repr).encode() + b"\n")
            self._requests.flush()
            while line := self._replies.readline():
                # A timeout of a test can interrupt a call, whose reply is then still to be read.
                if line.startswith(b"[%d," % self._number):
                    _, result, error = loads(line)
                    if error:
                        raise FixtureError(**error)
                    return result
        output = self._log.read_text(errors="replace")[-_SHOWN_CHARACTERS:] if self._log.exists() else ""
        raise FixtureError("the backend of the fixture `sightline` has ended", why=output)

    def close(self) -> None:
        """Stop the backend."""
        with contextlib.suppress(ConnectionError), self._replies, self._requests:
            self._requests.write(b"\n")  # a forked process may hold the connection open
        if self._process is None:
            return
        try:
            self._process.wait(STOP_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()

    def _start_server(self) -> _socket.socket:
        own_end, other_end = _socket.socketpair()
        other_end.settimeout(None)
        with self._log.open("wb") as log, contextlib.closing(other_end):
            self._process = subprocess.Popen(
                [sys.executable, "-P", "-m", "sightline_testing.server"],
                stdin=other_end.fileno(),
                stdout=log,
                stderr=log,
                env=_build_environment(),
                start_new_session=True,  # after Ctrl-C, the tests' teardown still needs it
            )
        return own_end


def _connect_to_run() -> _socket.socket:
    connection = _socket.socket(_socket.AF_UNIX)
    try:
        connection.connect(os.environ[RUN_SOCKET])
    except OSError as error:
        connection.close()
        fix = f"pytest must run on the same machine, while `run` lasts; otherwise unset {RUN_SOCKET}"
        raise FixtureError("cannot reach `sightline run`", why=str(error), help=fix) from None
    return connection


def _build_environment() -> dict[str, str]:
    """Return this process's variables without those by which `ddtrace-run` and others instrument each child."""
    environ = {name: value for name, value in os.environ.items() if not name.startswith(_INSTRUMENTING)}
    folders = environ.get("PYTHONPATH", "").split(os.pathsep)
    kept = [folder for folder in folders if not Path(folder, "sitecustomize.py").exists()]
    return environ | {"PYTHONPATH": os.pathsep.join(kept)}
