"""The messages between the runner and a worker, the process that holds a browser.

The runner sends a `TryRequest`. The worker answers with any number of `Observation`, `StepBegan` (to which the runner
replies with headers) and `StepResult`, and then `Done`. It answers `Collect` with `Collected`, and ends after `None`.
"""

import os
import shutil
import threading
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any, NoReturn

import psutil

from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_synthetics.journeys.browser import kill_processes

if TYPE_CHECKING:
    from multiprocessing.connection import Connection

    from sightline_synthetics.journeys.model import Journey, Suite


NOT_RECORDED = "the busy worker did not record the first try; it does with pytest's `--tracing=retain-on-failure`"


@dataclass(frozen=True, slots=True)
class Collect:
    """Asks for the tests of a suite. `taken` has the names of the other checks."""

    suite: Suite
    target: str
    taken: frozenset[str]


@dataclass(frozen=True, slots=True)
class Collected:
    """The tests of a suite. `imported` has the files that its session has read, other than those of libraries."""

    journeys: tuple[Journey, ...] = ()
    findings: tuple[Diagnostic, ...] = ()
    sources: Mapping[str, str] = field(default_factory=dict)
    imported: tuple[Path, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class TryRequest:
    """One try of a journey.

    Args:
        headers: for requests outside of steps.
        evidence: the directory for the evidence of this try.
        logins: the directory for the state of logins.
        keep_login: whether the state of an earlier login may be used.
        observer: `module:Class` of a context manager around the journey, whose `data()` is returned.
        collected: the journey, if it is a test; the worker reads others from `file`.
    """

    file: Path
    name: str
    target: str
    headers: Mapping[str, str]
    evidence: Path
    logins: Path
    location: str
    keep_login: bool = True
    observer: str = ""
    collected: Journey | None = None


@dataclass(frozen=True, slots=True)
class Launched:
    """The worker has started a browser with this process ID."""

    pid: int


@dataclass(frozen=True, slots=True)
class StepBegan:
    """A step needs its headers."""

    name: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Done:
    """The end of a try; `error` is one that prevents all runs, such as a missing browser."""

    evidence: Mapping[str, str] = field(default_factory=dict)
    evidence_error: str | None = None
    observed: object = None
    reusable: bool = False
    error: SightlineError | None = None


class Channel:
    """The worker's thread-safe connection. If the runner is gone, it ends the worker and deletes `scratch`."""

    def __init__(self, connection: Connection, scratch: Path) -> None:
        self.scratch = scratch
        self._connection = connection
        self.lock = threading.RLock()

    def send(self, message: object) -> None:
        """Send a message."""
        try:
            with self.lock:
                self._connection.send(message)
        except OSError:
            self.exit()

    def receive(self) -> Any:
        """Wait for the runner's next message."""
        try:
            return self._connection.recv()
        except EOFError, OSError:
            self.exit()

    def ask(self, message: object) -> Any:
        """Send a message and return the reply."""
        self.send(message)
        return self.receive()

    def exit(self) -> NoReturn:
        """End the worker."""
        kill_processes(psutil.Process().children(recursive=True))
        shutil.rmtree(self.scratch, ignore_errors=True)
        os._exit(0)  # the journey's code may still run in the main thread
