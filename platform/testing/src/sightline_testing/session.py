"""What all tests of a pytest process share: the backend, and the tracers and logs that are connected to it."""

from __future__ import annotations

import atexit
import contextlib
import os
import tempfile
import threading
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.installation import require_extra
from sightline_testing.addresses import Addresses
from sightline_testing.children import Children
from sightline_testing.connection import Connection
from sightline_testing.log_capture import LogCapture
from sightline_testing.tracers import Tracers
from sightline_testing.variables import set_variables

EXPORT_DELAY_S = 2.5
"""Go's tracer, the slowest, exports every two seconds."""
_DISABLED = "OpenTelemetry sends nothing, because OTEL_SDK_DISABLED is true; unset it for the tests"


def pause(seconds: float) -> None:
    """Wait, also in a test that has replaced `time.sleep`."""
    threading.Event().wait(seconds)


class Session:
    """Starts the backend, and points `os.environ` at it. The backend runs until the process exits.

    Attributes:
        env: the tag `env` of all telemetry; empty if the project has none.
        variables: the variables that were set.
        children: the processes that serve several tests.
        has_outsiders: whether a process that the fixture did not start may send telemetry to any test.
        export_delay_s: the time within which another process sends its telemetry.
    """

    def __init__(self) -> None:
        require_extra("testing", "duckdb", "starlette", "uvicorn", what="the fixture `sightline`")
        self.folder = Path(tempfile.mkdtemp(prefix="sightline-pytest-"))
        self.connection = Connection(self.folder)
        # Handlers run in reverse order, so a tracer that is imported later still has a backend for its last flush.
        atexit.register(self._close, os.getpid())
        self.addresses = Addresses(**self.connection.call("get_addresses"))
        self.variables = set_variables(os.environ, self.addresses, None)
        self.env = ""
        self.summary = ""
        self.children = Children(self.folder, self.addresses, self.wait_for_export)
        self.has_outsiders = False
        self.export_delay_s = EXPORT_DELAY_S
        self.keeps_all = False
        self._tracers: Tracers | None = None
        self.logs = LogCapture()

    def choose_project(self, root: Path, file: str, env: str | None) -> None:
        """Read the project, and set its `env`. `file` is relative to `root`; if empty, the project is searched."""
        if self._tracers:  # of an earlier `pytest.main`, whose data must not count for the coverage
            self.flush()
            self._tracers.close()
            self.connection.call("clear", archive=False, begin_test=True)
        self.env, self.summary = self.connection.call("choose_project", root=str(root), file=file, env=env)
        self.variables = set_variables(os.environ, self.addresses, self.env)
        self._tracers = Tracers(self.addresses, self.env)

    @property
    def tracers(self) -> Tracers:
        """The tracers of this process, once the project is chosen."""
        assert self._tracers  # noqa: S101 - for the type checker
        return self._tracers

    def connect(self) -> None:
        """Connect the tracers and loggers that the application has created since the last call.

        Raises:
            SightlineError: one of them sends elsewhere, and cannot be redirected.
        """
        self.tracers.redirect()
        self.logs.install()

    def flush(self, *others: Children) -> bool:
        """Send all finished telemetry of this process, and the children's output. Return whether it has a tracer."""
        self.connect()
        has_tracer = self.tracers.flush()
        self.send_lines(*others)
        return has_tracer

    def send_lines(self, *others: Children, discard: bool = False) -> None:
        """Take the new log lines of this process and its children, and send them to the backend."""
        lines = self.logs.take()
        lines += [line for children in (self.children, *others) for line in children.take_lines()]
        if lines and not discard:
            self.connection.call("add_logs", lines=lines)

    def list_gaps(self) -> list[str]:
        """Say why telemetry of the current test has not reached the backend."""
        is_disabled = os.environ.get("OTEL_SDK_DISABLED", "").strip().lower() == "true"
        return [*self.tracers.list_failures(), *([_DISABLED] if is_disabled else [])]

    def wait_for_export(self) -> None:
        """Wait for the time within which another process sends its telemetry."""
        pause(self.export_delay_s)

    def wait_for_others(self) -> None:
        """Wait until the processes that serve several tests have sent their telemetry, if there are any."""
        if self.children.running or self.has_outsiders:
            self.wait_for_export()

    def _close(self, owner: int) -> None:
        if os.getpid() != owner:
            return
        with contextlib.suppress(SightlineError):
            if self._tracers:
                self.children.stop()
                self._tracers.flush()
                self._tracers.close()
                self.logs.close()
        self.connection.close()
