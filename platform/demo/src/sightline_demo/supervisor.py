"""Starts, monitors and stops the processes of a run.

Each process has its own process group, so that Ctrl-C reaches only the demo, and child processes end with their parent.
"""

import contextlib
import os
import signal
import subprocess
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, TYPE_CHECKING, Self

from sightline_core import orphan_cleanup
from sightline_core.errors import SightlineError
from sightline_core.guardian import Guardian
from sightline_core.outputs import shell
from sightline_demo.environment import RUN_MARK

if TYPE_CHECKING:
    from sightline_demo.interrupt import Interrupt

TAIL_LINES = 15


@dataclass(frozen=True, slots=True)
class ProcessSpec:
    """A process to start; `healthy` is its health check, None = healthy once started."""

    name: str
    argv: Sequence[str]
    env: Mapping[str, str]
    log: Path
    healthy: Callable[[], bool] | None = None
    grace_s: float = 6.0


@dataclass(slots=True)
class RunningProcess:
    """A process that was started."""

    spec: ProcessSpec
    process: subprocess.Popen[bytes]
    started: float
    healthy_after_s: float | None = None

    @property
    def name(self) -> str:
        """The name of the process."""
        return self.spec.name

    def tail(self) -> str:
        """Return the last lines of its output."""
        return tail(self.spec.log)


@dataclass(frozen=True, slots=True)
class Completed:
    """The result of a command."""

    code: int
    stdout: str
    stderr: str


@dataclass(slots=True)
class Supervisor:
    """The processes of a run; a context manager that ends all of them.

    Args:
        run_id: identifies the processes of the run (`environment.RUN_MARK`).
        interrupt: ends every wait.
    """

    run_id: str
    interrupt: Interrupt
    _running: list[RunningProcess] = field(default_factory=list)
    _guardian: Guardian | None = None

    def __enter__(self) -> Self:
        """Start the guardian, which ends all processes if the demo is killed."""
        self._guardian = Guardian(_mark(self.run_id))
        return self

    def __exit__(self, *_exception: object) -> None:
        """End all processes."""
        self.stop_all()
        if self._guardian:
            self._guardian.close()

    @property
    def running(self) -> tuple[RunningProcess, ...]:
        """The processes that should be running, in the order of their start."""
        return tuple(self._running)

    @property
    def guardian_pid(self) -> int | None:
        """The PID of the guardian."""
        return self._guardian.pid if self._guardian else None

    def start(self, spec: ProcessSpec) -> RunningProcess:
        """Start a process.

        Raises:
            SightlineError: it cannot be started.
        """
        spec.log.parent.mkdir(parents=True, exist_ok=True)
        with spec.log.open("ab") as log:
            process = self._popen(spec.argv, spec.env, stdout=log, stderr=subprocess.STDOUT)
        running = RunningProcess(spec, process, self.interrupt.clock())
        self._running.append(running)
        if self._guardian:
            self._guardian.guard(process.pid)
        return running

    def run(self, argv: Sequence[str], env: Mapping[str, str], *, scratch: Path, timeout: float) -> Completed:
        """Run a command and return its result.

        Raises:
            SightlineError: it cannot be started, or takes longer than `timeout` seconds.
            DemoInterruptedError: the demo was interrupted; the command is ended.
        """
        # Files, not pipes: a full pipe would block the command while we wait.
        scratch.mkdir(parents=True, exist_ok=True)
        out, err = scratch / "stdout", scratch / "stderr"
        with out.open("wb") as stdout, err.open("wb") as stderr:
            process = self._popen(argv, env, stdout=stdout, stderr=stderr)
        if self._guardian:
            self._guardian.guard(process.pid)
        try:
            done = self.interrupt.wait_until(lambda: process.poll() is not None, timeout=timeout)
        finally:
            end_group(process, grace_s=3.0)
            if self._guardian:
                self._guardian.release(process.pid)
        if not done:
            raise SightlineError(
                "command timed out",
                where=shell.command(*argv),
                why=f"no exit after {timeout:.0f} s; last output: {tail(err) or 'none'}",
            )
        return Completed(process.returncode, out.read_text(errors="replace"), err.read_text(errors="replace"))

    def wait_healthy(self, timeout: float, *, on_healthy: Callable[[RunningProcess], None] = lambda _: None) -> None:
        """Wait until all processes are healthy; call `on_healthy` for each.

        Raises:
            SightlineError: a process has died or is not healthy in time; includes its last output.
            DemoInterruptedError: the demo was interrupted.
        """

        def poll() -> bool:
            self.require_alive()
            waiting = False
            for item in self._running:
                if item.healthy_after_s is not None or item.spec.healthy is None:
                    continue
                if item.spec.healthy():
                    item.healthy_after_s = self.interrupt.clock() - item.started
                    on_healthy(item)
                else:
                    waiting = True
            return not waiting

        if self.interrupt.wait_until(poll, timeout=timeout):
            return
        late = [item for item in self._running if item.spec.healthy is not None and item.healthy_after_s is None]
        raise SightlineError(
            f"not healthy after {timeout:.0f} s: {', '.join(item.name for item in late)}",
            where=str(late[0].spec.log),
            why=f"last output of {late[0].name}:\n{late[0].tail() or '(none)'}",
        )

    def require_alive(self) -> None:
        """Check that all processes are still running.

        Raises:
            SightlineError: a process has ended; includes its exit code and last output.
        """
        for item in self._running:
            code = item.process.poll()
            if code is not None:
                raise SightlineError(
                    f"{item.name} exited unexpectedly ({_describe_exit(code)})",
                    where=str(item.spec.log),
                    why=f"last output:\n{item.tail() or '(none)'}",
                )

    def stop(self, running: RunningProcess) -> int:
        """Stop a process and its group; return its exit code."""
        code = end_group(running.process, grace_s=running.spec.grace_s)
        if running in self._running:
            self._running.remove(running)
        if self._guardian:
            self._guardian.release(running.process.pid)
        return code

    def stop_all(self) -> None:
        """Stop all processes in reverse order, then kill left-over processes of the run."""
        while self._running:
            self.stop(self._running[-1])
        ours = {os.getpid(), self.guardian_pid}
        for pid in find_run_processes(self.run_id):
            if pid not in ours:
                with contextlib.suppress(ProcessLookupError, PermissionError):
                    os.kill(pid, signal.SIGKILL)

    def _popen(
        self, argv: Sequence[str], env: Mapping[str, str], *, stdout: IO[bytes], stderr: IO[bytes] | int
    ) -> subprocess.Popen[bytes]:
        try:
            return subprocess.Popen(  # noqa: S603 - only our own commands, no shell
                list(argv),
                env=dict(env),
                stdin=subprocess.DEVNULL,
                stdout=stdout,
                stderr=stderr,
                start_new_session=True,
            )
        except OSError as error:
            raise SightlineError("cannot start a process", where=argv[0], why=str(error)) from error


def find_run_processes(run_id: str) -> list[int]:
    """Return the running processes that have the run's ID in their environment (Linux only)."""
    return orphan_cleanup.find_marked_processes(_mark(run_id))


def _mark(run_id: str) -> str:
    return f"{RUN_MARK}={run_id}"


def end_group(process: subprocess.Popen[bytes], *, grace_s: float) -> int:
    """End a process and its group by SIGTERM, then SIGKILL; return the exit code of the process."""
    if process.poll() is None:
        orphan_cleanup.signal_groups({process.pid}, signal.SIGTERM)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(grace_s)
    # Even if the process has ended: its children may still run.
    orphan_cleanup.signal_groups({process.pid}, signal.SIGKILL)
    return process.wait()


def tail(path: Path, lines: int = TAIL_LINES) -> str:
    """Return the last lines of a file; empty if it cannot be read."""
    try:
        text = path.read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""
    return "\n".join(text.rstrip().splitlines()[-lines:])


def _describe_exit(code: int) -> str:
    if code >= 0:
        return f"exit code {code}"
    return f"killed by {signal.Signals(-code).name}"
