"""Runs an application, in any language, as a child process that sends to the tests' backend."""

from __future__ import annotations

import os
import shlex
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import quote

from sightline_testing import sockets, variables
from sightline_testing.addresses import Addresses
from sightline_testing.errors import FixtureError
from sightline_testing.sockets import HOST

PORT_MARK = "{port}"
START_TIMEOUT_S = 60.0
STOP_TIMEOUT_S = 5.0
_ATTRIBUTES = "OTEL_RESOURCE_ATTRIBUTES"
_POLL_S = 0.02
_SHOWN_CHARACTERS = 4000
_GUARD = ("/bin/sh", "-c", "trap '' TERM INT HUP QUIT USR1 USR2; read line; kill -KILL 0")


def start_guard() -> subprocess.Popen[bytes]:
    """Start the leader of a new process group. It kills the group when its input ends, so also if we are killed."""
    return subprocess.Popen(_GUARD, stdin=subprocess.PIPE, **_join_group(0))  # noqa: S603 - a constant


class Child:
    """A running program. `port` is a free one, which the program gets as `PORT`, and `url` is its URL."""

    def __init__(
        self,
        command: list[str],
        service: str,
        port: int,
        environ: Mapping[str, str],
        *,
        cwd: str | Path | None,
        folder: Path,
        wait_for_export: Callable[[], None],
    ) -> None:
        self.service = service
        self.port = port
        self.url = f"http://{HOST}:{port}"
        self._command = shlex.join(command)
        self._wait_for_export = wait_for_export
        self._taken = 0
        descriptor, path = tempfile.mkstemp(".log", dir=folder)
        self._path = Path(path)
        self._guard = start_guard()
        try:
            self._process = subprocess.Popen(  # noqa: S603 - the test's own command, without a shell
                command,
                env=environ,
                cwd=cwd,
                stdin=subprocess.DEVNULL,
                stdout=descriptor,
                stderr=descriptor,
                **_join_group(self._guard.pid),
            )
        except OSError as error:
            self._guard.communicate()
            raise FixtureError(
                "cannot start the program", where=self._command, why=str(error), help="check its path, and `cwd`"
            ) from None
        finally:
            os.close(descriptor)

    @property
    def output(self) -> str:
        """Its standard output and standard error so far."""
        return self._path.read_text(encoding="utf-8", errors="replace")

    @property
    def running(self) -> bool:
        """Whether the program has not ended yet."""
        return self._process.poll() is None

    def wait(self, timeout: float = START_TIMEOUT_S) -> int:
        """Wait until the program ends by itself, and return its exit code.

        Raises:
            FixtureError: It still runs after `timeout` seconds; it is stopped.
        """
        try:
            return self._process.wait(timeout)
        except subprocess.TimeoutExpired:
            raise self._fail(
                f"did not end in {timeout:g} s", "raise `timeout`, or end a server with `stop()`"
            ) from None

    def wait_until_listening(self, timeout: float = START_TIMEOUT_S) -> None:
        """Wait until the program accepts connections on its port.

        Raises:
            FixtureError: It has ended, or does not listen after `timeout` seconds; it is stopped.
        """
        fix = f"a server must listen on {HOST} at $PORT, or at `{PORT_MARK}` in its command; else pass `listens=False`"
        for _ in range(int(timeout / _POLL_S) + 1):  # no deadline, since the test may have replaced `time`
            with suppress(OSError):
                sockets.connect(self.url).close()
                return
            if not self.running:
                raise self._fail(f"ended with exit code {self._process.returncode} before it listened", fix)
            threading.Event().wait(_POLL_S)
        raise self._fail(f"did not listen on port {self.port} in {timeout:g} s", fix)

    def stop(self, *, wait: bool = True) -> None:
        """Send SIGTERM, then kill the program and all that it has started.

        With `wait`, it first gets the time to send its telemetry, which Go and Node would lose at SIGTERM.
        """
        if wait and self.running:
            self._wait_for_export()
        if self._guard.returncode is not None:
            return
        with suppress(ProcessLookupError, PermissionError, subprocess.TimeoutExpired):
            os.killpg(self._guard.pid, signal.SIGTERM)
            self._process.wait(STOP_TIMEOUT_S)
        with suppress(ProcessLookupError, PermissionError):
            os.killpg(self._guard.pid, signal.SIGKILL)
        self._process.kill()  # it may have left the group
        self._process.wait()
        self._guard.communicate()

    def take_lines(self) -> list[str]:
        """Return the complete lines since the last call."""
        has_ended = not self.running
        with self._path.open("rb") as file:
            file.seek(self._taken)
            data = file.read()
        if not has_ended:
            data = data[: data.rfind(b"\n") + 1]
        self._taken += len(data)
        return [line for line in data.decode(errors="replace").split("\n") if line.strip()]

    def _fail(self, what: str, fix: str) -> FixtureError:
        self.stop(wait=False)
        output = self.output[-_SHOWN_CHARACTERS:].strip()
        why = f"its output ends with:\n{output}" if output else "it printed nothing"
        return FixtureError(f"the program {what}", where=self._command, why=why, help=fix)


class Children:
    """The programs of a test, or of the session. Their output is kept in `folder`, and `env` is their tag."""

    def __init__(self, folder: Path, addresses: Addresses, wait_for_export: Callable[[], None], env: str = "") -> None:
        self.env = env
        self._wait_for_export = wait_for_export
        self._folder = folder
        self._addresses = addresses
        self._children: list[Child] = []
        self._logging: list[Child] = []

    @property
    def running(self) -> bool:
        """Whether any program still runs."""
        return any(child.running for child in self._children)

    @property
    def has_started(self) -> bool:
        """Whether any program was started."""
        return bool(self._children)

    @property
    def has_logs(self) -> bool:
        """Whether the output of any program counts as logs."""
        return bool(self._logging)

    def start(
        self,
        command: Sequence[str | Path],
        *,
        service: str | None = None,
        env: Mapping[str, str] | None = None,
        cwd: str | Path | None = None,
        listens: bool = True,
        logs: bool = True,
        timeout: float = START_TIMEOUT_S,
    ) -> Child:
        """Start a program with the variables of this process and `env`, and wait until it listens, if it `listens`.

        It gets a free port as `PORT`, and in place of `{port}` in `command` and `env`. `service` is the name for its
        tracer, and for log lines that have none. Its output counts as logs unless `logs` is false.

        Raises:
            FixtureError: It could send elsewhere, cannot be started, ends, or does not listen in `timeout` seconds.
        """
        if isinstance(command, str) or not command:
            raise FixtureError("the command must be a list of words", help='write it as `["node", "app.js"]`')
        given = {name: str(value) for name, value in (env or {}).items()}
        port = int(given.get("PORT", "").replace(PORT_MARK, "") or sockets.find_free_port())
        words = [str(word).replace(PORT_MARK, str(port)) for word in command]
        given = {name: value.replace(PORT_MARK, str(port)) for name, value in given.items()}
        environ = {**os.environ, **given, "PORT": str(port), "PYTHONUNBUFFERED": "1"}
        environ[_ATTRIBUTES] = os.environ.get(_ATTRIBUTES, "")
        variables.set_variables(environ, self._addresses, self.env)  # the application may have changed them
        _refuse_destinations(words, given, environ)
        if service:
            environ["DD_SERVICE"] = service
            environ.pop("OTEL_SERVICE_NAME", None)  # Go's tracer warns if both are set
        own_attributes = environ.get(_ATTRIBUTES)
        environ |= given
        attributes = [own_attributes, service and f"service.name={quote(service)}", given.get(_ATTRIBUTES)]
        environ[_ATTRIBUTES] = ",".join(filter(None, attributes))  # the last value of a key counts
        service = environ.get("DD_SERVICE") or environ.get("OTEL_SERVICE_NAME") or Path(words[0]).name
        self._folder.mkdir(parents=True, exist_ok=True)
        child = Child(
            words, service, port, environ, cwd=cwd, folder=self._folder, wait_for_export=self._wait_for_export
        )
        self._children.append(child)
        if logs:
            self._logging.append(child)
        if listens:
            child.wait_until_listening(timeout)
        return child

    def take_lines(self) -> list[tuple[str, str]]:
        """Return the default service and the text of each line since the last call."""
        return [(child.service, line) for child in self._logging for line in child.take_lines()]

    def stop(self, *, wait: bool = False) -> None:
        """Stop all programs as `Child.stop` does, the last one first. Their lines can still be taken."""
        if wait and self.running:
            self._wait_for_export()
        for child in reversed(self._children):
            child.stop(wait=False)


def _refuse_destinations(words: list[str], given: Mapping[str, str], safe: Mapping[str, str]) -> None:
    assigned = dict(word.split("=", 1) for word in words if "=" in word)  # as after `env`
    settings = [*given.items(), *assigned.items()]
    found = [name for name, value in settings if variables.DESTINATION.fullmatch(name) and value != safe.get(name)]
    found += variables.find_java_destinations(" ".join([*words, *given.values()]))
    if found:
        raise FixtureError(
            "the program could send its telemetry elsewhere than to the tests' backend",
            where=", ".join(found),
            help="leave it out: `start` gives the program the backend's addresses and keys",
        )


def _join_group(leader: int) -> dict[str, Any]:
    """Return the arguments of `Popen` for a process group."""
    if sys.hexversion < 0x030B0000:  # Python 3.10
        return {"preexec_fn": lambda: os.setpgid(0, leader)}
    return {"process_group": leader}
