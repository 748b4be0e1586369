"""Starts the backend's process, and sends it requests as JSON lines.

The backend is a process of its own, and is reached through pipes, so that nothing that a test patches can affect it:
a tracer, gevent, the clock, or a library that mocks or blocks HTTP.
"""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import sys
import threading
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError

STOP_TIMEOUT_S = 10
_SHOWN_CHARACTERS = 2000
_INSTRUMENTING = ("DD_", "_DD_", "OTEL_", "COV_CORE_", "COVERAGE_PROCESS_")


class FixtureError(SightlineError):
    """The fixture cannot answer. pytest shows its text, so that has the cause and the help too."""

    def __str__(self) -> str:
        return self.frame().removeprefix("error: ")


class Connection:
    """A running backend. It ends and deletes `folder` when its input is closed, so also if this process is killed."""

    def __init__(self, folder: Path) -> None:
        self._log = folder / "backend.log"
        self._lock = threading.Lock()
        self._number = 0
        with self._log.open("wb") as log:
            self._process = subprocess.Popen(  # noqa: S603 - our own module
                [sys.executable, "-P", "-m", "sightline_testing.server", str(folder)],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                env=_build_environment(),
                start_new_session=True,  # after Ctrl-C, the tests' teardown still needs it
            )

    def call(self, method: str, **arguments: Any) -> Any:
        """Return the result of a method of `server.requests.Requests`.

        Raises:
            FixtureError: it has failed, or the backend has ended.
        """
        __tracebackhide__ = True
        requests, replies = self._process.stdin, self._process.stdout
        assert requests  # noqa: S101 - for the type checker
        assert replies  # noqa: S101 - as above
        with self._lock, contextlib.suppress(BrokenPipeError):
            self._number += 1
            requests.write(json.dumps([self._number, method, arguments], default=repr).encode() + b"\n")
            requests.flush()
            while line := replies.readline():
                # A timeout of a test can interrupt a call, whose reply is then still to be read.
                if line.startswith(b"[%d," % self._number):
                    _, result, error = json.loads(line)
                    if error:
                        raise FixtureError(**error)
                    return result
        output = self._log.read_text(errors="replace")[-_SHOWN_CHARACTERS:] if self._log.exists() else ""
        raise FixtureError("the backend of the fixture `sightline` has ended", why=output)

    def close(self) -> None:
        """Stop the backend."""
        try:
            self._process.communicate(b"\n", timeout=STOP_TIMEOUT_S)  # a forked process may hold the pipe open
        except (subprocess.TimeoutExpired, BrokenPipeError):
            self._process.kill()
            self._process.wait()


def _build_environment() -> dict[str, str]:
    """Return this process's variables without those by which `ddtrace-run` and others instrument each child."""
    environ = {name: value for name, value in os.environ.items() if not name.startswith(_INSTRUMENTING)}
    folders = environ.get("PYTHONPATH", "").split(os.pathsep)
    kept = [folder for folder in folders if not Path(folder, "sitecustomize.py").exists()]
    return environ | {"PYTHONPATH": os.pathsep.join(kept)}
