"""Handles Ctrl-C, SIGTERM, SIGHUP and SIGQUIT by a flag that every wait checks.

A signal handler that raises could interrupt the demo between starting a process and registering it, and the process
would keep running.
"""

import signal
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT)


class DemoInterruptedError(Exception):
    """The demo was interrupted."""


class Interrupt:
    """The flag, and waits that end if it is set; `clock` returns monotonic seconds."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self.clock = clock
        self._event = threading.Event()

    def install(self) -> None:
        """Install the signal handlers; must be called in the main thread."""
        for number in SIGNALS:
            if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:  # as by nohup
                signal.signal(number, lambda *_: self.set())

    @contextmanager
    def installed(self) -> Iterator[None]:
        """Install the signal handlers for a `with` block."""
        previous = {number: signal.getsignal(number) for number in SIGNALS}
        self.install()
        try:
            yield
        finally:
            for number, handler in previous.items():
                signal.signal(number, handler)

    @property
    def is_set(self) -> bool:
        """Whether the flag is set."""
        return self._event.is_set()

    def set(self) -> None:
        """Set the flag."""
        self._event.set()

    def check(self) -> None:
        """Raise if the flag is set.

        Raises:
            DemoInterruptedError: the flag is set.
        """
        if self._event.is_set():
            raise DemoInterruptedError

    def pause(self, seconds: float) -> None:
        """Sleep, at most until the flag is set.

        Raises:
            DemoInterruptedError: the flag is set.
        """
        self._event.wait(seconds)
        self.check()

    def wait_until(self, condition: Callable[[], bool], *, timeout: float, every: float = 0.05) -> bool:
        """Wait until `condition` is true; return False after `timeout` seconds.

        Raises:
            DemoInterruptedError: the flag is set.
        """
        deadline = self.clock() + timeout
        while True:
            self.check()
            if condition():
                return True
            if self.clock() >= deadline:
                return False
            self.pause(every)
