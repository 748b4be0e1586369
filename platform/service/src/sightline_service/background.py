"""Background threads of a service, started in its worker process and stopped at its exit."""

import atexit
import threading
from collections.abc import Callable
from typing import TYPE_CHECKING

from sightline_telemetry import _uwsgi, get_logger

if TYPE_CHECKING:
    from flask import Flask

RETRY_S = 1.0
_log = get_logger(__name__)


class Background:
    """Runs functions in threads, and restarts those that fail. Stored as `app.extensions["background"]`."""

    def __init__(self, app: Flask) -> None:
        self._stop = threading.Event()
        self._threads: list[threading.Thread] = []
        self._last: list[Callable[[], None]] = []
        app.extensions["background"] = self
        atexit.register(self.stop)

    def run(self, name: str, work: Callable[[threading.Event], None]) -> None:
        """Run `work` in a thread; it must return soon after the event is set."""

        def keep_running() -> None:
            while not self._stop.is_set():
                try:
                    work(self._stop)
                except Exception:  # noqa: BLE001 - an ended thread would go unnoticed
                    _log.exception("background work failed", work=name)
                    self._stop.wait(RETRY_S)

        def start() -> None:
            thread = threading.Thread(target=keep_running, name=name, daemon=True)
            self._threads.append(thread)
            thread.start()

        _uwsgi.run_in_worker(start)

    def every(self, name: str, seconds: float, work: Callable[[], object]) -> None:
        """Call `work` at this interval."""

        def loop(stop: threading.Event) -> None:
            while not stop.wait(seconds):
                work()

        self.run(name, loop)

    def at_end(self, work: Callable[[], None]) -> None:
        """Call `work` after all threads have ended."""
        self._last.append(work)

    def stop(self) -> None:
        """Stop all threads; a second call does nothing."""
        if self._stop.is_set():
            return
        self._stop.set()
        atexit.unregister(self.stop)
        for thread in self._threads:
            thread.join(timeout=3.0)
        for work in self._last:
            work()
