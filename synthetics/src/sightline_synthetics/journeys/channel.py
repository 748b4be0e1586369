"""The worker's end of its connection to the runner."""

from __future__ import annotations

import os
import shutil
import threading
from typing import TYPE_CHECKING, Any, NoReturn

import psutil

from sightline_synthetics.journeys.browser import kill_processes

if TYPE_CHECKING:
    from multiprocessing.connection import Connection
    from pathlib import Path


class Channel:
    """Sends from any thread. If the runner is gone, the worker ends with its browser and its `scratch` directory."""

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
        except (EOFError, OSError):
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
