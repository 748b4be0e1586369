"""The runner's side of the workers: starts them, keeps them warm, and kills them."""

import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from multiprocessing.connection import Connection
from pathlib import Path

import psutil

from sightline_synthetics.journeys.browser import kill_processes, make_scratch
from sightline_synthetics.journeys.model import Suite
from sightline_synthetics.journeys.worker_messages import Done, Launched
from sightline_synthetics.results import STOPPED

MAX_TRIES = 200
MAX_AGE_S = 3600
"""A worker is replaced after this many tries or seconds, since its processes grow and its fixtures get stale."""
TEARDOWN_S = 20
SILENCE_S = 10
"""A worker reports every second. If it does not for this long, it is frozen."""
START_SILENCE_S = 60


class WorkerLostError(Exception):
    """A worker has ended, does not answer, or cannot be started."""


@dataclass(frozen=True, slots=True)
class Setup:
    """What a worker cannot change once it runs. Only that of a suite has a `target`."""

    ca_file: Path | None = None
    suite: Suite | None = None
    target: str = ""


class WorkerProcess:
    """A process with a browser. It is used again only if `reusable` is set after a try."""

    def __init__(self, environ: Mapping[str, str], setup: Setup, expires: float = 0.0) -> None:
        self.setup, self.expires = setup, expires
        self.tries = 0
        self.reusable = False
        self._heard = self._waiting = False
        try:
            self._start(environ, setup.ca_file)
        except (OSError, psutil.Error) as error:
            raise WorkerLostError(f"cannot start a process for the browser: {error}") from error

    def _start(self, environ: Mapping[str, str], ca_file: Path | None) -> None:
        self._scratch = make_scratch(environ)
        ours, theirs = socket.socketpair()
        # The driver makes the requests of `page.request`, and those with client certificates.
        trust = {"NODE_EXTRA_CA_CERTS": str(ca_file)} if ca_file else {}
        module = f"sightline_synthetics.{'suites' if self.setup.suite else 'journeys'}.worker"
        with ours, theirs:
            # -P keeps files of the working directory, such as a journey `queue.py`, from replacing libraries.
            command = [sys.executable, "-uP", "-m", module, str(theirs.fileno()), str(self._scratch)]
            self._process = subprocess.Popen(  # noqa: S603 - our own module
                command,
                env={**environ, **trust, "TMPDIR": str(self._scratch)},
                stdin=subprocess.DEVNULL,
                stdout=2,  # standard output is for the result
                pass_fds=[theirs.fileno()],
                start_new_session=True,
            )
            self._connection = Connection(ours.detach())
        self._family = [psutil.Process(self._process.pid)]

    def send(self, message: object) -> None:
        """Send a message.

        Raises:
            WorkerLostError: the process has ended.
        """
        self._waiting = False
        try:
            self._connection.send(message)
        except OSError as error:
            raise WorkerLostError("the browser's process has ended") from error

    def receive(self) -> object:
        """Return the next message.

        Raises:
            WorkerLostError: the process has ended, or is silent.
        """
        try:
            # In single seconds, so that a pause of the whole machine counts as one.
            if not any(self._connection.poll(1) for _ in range(SILENCE_S if self._heard else START_SILENCE_S)):
                raise WorkerLostError("the browser's process did not respond and was stopped")
            message = self._connection.recv()
        except (EOFError, OSError) as error:
            raise WorkerLostError("the browser's process has ended") from error
        self._heard, self._waiting = True, isinstance(message, Done)
        if isinstance(message, Launched):
            # The browser is no descendant any more if its driver is killed.
            with suppress(psutil.Error):
                self._family.append(psutil.Process(message.pid))
        return message

    def stop(self) -> None:
        """End a try that another thread follows. A test is interrupted first, so that its fixtures are torn down."""
        if self.setup.suite:
            self._process.send_signal(signal.SIGUSR2)
            with suppress(subprocess.TimeoutExpired):
                self._process.wait(TEARDOWN_S)
        self.kill()

    def kill(self) -> None:
        """Kill the process with its browser, and delete their files; from any thread, any number of times."""
        kill_processes(self._family)
        with suppress(subprocess.TimeoutExpired):
            self._process.wait(5)
        shutil.rmtree(self._scratch, ignore_errors=True)

    def close(self) -> None:
        """Let a suite tear its fixtures down; then kill the process and close the connection."""
        try:
            if self.setup.suite and self._waiting:
                with suppress(WorkerLostError, subprocess.TimeoutExpired):
                    self.send(None)
                    self._process.wait(TEARDOWN_S)
        finally:
            self.kill()
            self._connection.close()


class WorkerPool:
    """At most `size` workers for functions and as many for tests, which are started when they are needed."""

    def __init__(self, environ: Mapping[str, str], size: int, clock: Callable[[], float] = time.monotonic) -> None:
        self._environ, self._clock = environ, clock
        self._size = size
        self.capacity = threading.Semaphore(size)
        self._lock = threading.RLock()
        self._idle: list[WorkerProcess] = []
        self._busy: set[WorkerProcess] = set()
        self.closed = False

    @contextmanager
    def borrow(self, setup: Setup, *, fresh: bool) -> Iterator[WorkerProcess]:
        """Lend a worker for a try, while the caller holds `capacity`.

        Raises:
            WorkerLostError: the pool is closed, or no process can be started.
        """
        worker = self._take(setup, fresh=fresh)
        worker.reusable = False
        try:
            yield worker
        finally:
            worker.tries += 1
            with self._lock:
                self._busy.discard(worker)
                kept = worker.reusable and worker.tries < MAX_TRIES and not self.closed
                if kept:
                    self._idle.append(worker)
            if not kept:
                worker.close()

    def close(self) -> None:
        """End all workers, at the same time."""
        with self._lock:
            self.closed = True
            idle, self._idle, busy = self._idle, [], list(self._busy)
        threads = [threading.Thread(target=worker.stop if worker in busy else worker.close) for worker in busy + idle]
        try:
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()
        finally:  # after a second Ctrl-C
            for worker in busy + idle:
                worker.kill()

    def _take(self, setup: Setup, *, fresh: bool) -> WorkerProcess:
        with self._lock:
            # Functions and tests do not take each other's workers, since each new session may have to log in.
            peers = [other for other in (*self._idle, *self._busy) if bool(other.setup.suite) == bool(setup.suite)]
            idle = [other for other in peers if other in self._idle]
            stale = [other for other in idle if other.setup.suite != setup.suite or self._clock() >= other.expires]
            fitting = [other for other in idle if other.setup == setup and other not in stale and not fresh][-1:]
            if not (fitting or stale) and len(peers) >= self._size:
                stale = idle[-1:]
            self._idle = [other for other in self._idle if other not in (*stale, *fitting)]
            self._busy.update(fitting)
        for other in stale:
            other.close()
        if fitting:
            return fitting[0]
        with self._lock:
            if self.closed:
                raise WorkerLostError(STOPPED)
            worker = WorkerProcess(self._environ, setup, self._clock() + MAX_AGE_S)
            self._busy.add(worker)
            return worker
