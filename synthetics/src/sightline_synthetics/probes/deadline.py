"""The budget of a try, which holds against a server that sends a byte now and then."""

import socket
import threading
import time
from contextlib import suppress
from typing import Self

_TICK_S = 0.05
_MIN_STALL_S = 0.1
"""A thread on a busy machine wakes up to some tens of milliseconds late, which delays no probe by much."""


class Deadline:
    """Shuts the sockets of a try down when its time is over, and measures how long this process could not run.

    The timeout of a socket is not enough, because it starts anew with each byte.
    """

    def __init__(self, budget_s: float) -> None:
        self.budget_s = budget_s
        self.stalled_s = 0.0
        self._start: float | None = None
        self._tick = 0.0
        self._end: float | None = None
        self._cut = False
        self._sockets: list[socket.socket] = []
        self._lock = threading.Lock()
        self._done = threading.Event()
        self._thread = threading.Thread(target=self._watch, name="probe-deadline", daemon=True)

    def __enter__(self) -> Self:
        self._start = self._tick = time.monotonic()
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._end = time.monotonic()
        self._done.set()
        self._thread.join()
        with self._lock:
            while self._sockets:
                self._sockets.pop().close()

    @property
    def elapsed_s(self) -> float:
        """The time since the start; before the block 0, and after it, its duration."""
        return 0.0 if self._start is None else (self._end or time.monotonic()) - self._start

    @property
    def expired(self) -> bool:
        """Whether the time is over. The end of a connection then says nothing about the server."""
        return self._cut or self.elapsed_s >= self.budget_s

    def was_paused(self) -> bool:
        """Whether this process could not run for most of the time."""
        self._measure_stall()
        return self.stalled_s > self.elapsed_s / 2

    def require_time(self) -> float:
        """Return the seconds that are left.

        Raises:
            TimeoutError: there are none.
        """
        left = self.budget_s - self.elapsed_s
        if self._cut or left <= 0:
            raise TimeoutError
        return left

    def watch(self, connection: socket.socket) -> None:
        """Shut this connection down when the time is over."""
        # A copy, because TLS takes the descriptor from the original.
        with self._lock:
            self._sockets.append(connection.dup())

    def cut(self) -> None:
        """End the time now, from any thread."""
        with self._lock:
            self._cut = True
            for connection in self._sockets:
                with suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)

    def _watch(self) -> None:
        while not self._done.wait(_TICK_S):
            self._measure_stall()
            if self.expired:
                self.cut()
        self._measure_stall()

    def _measure_stall(self) -> None:
        with self._lock:
            now = self._end or time.monotonic()
            if self._start is not None and (late := now - self._tick - _TICK_S) > _MIN_STALL_S:
                self.stalled_s += late
            self._tick = now
