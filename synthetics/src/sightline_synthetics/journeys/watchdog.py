"""Ends what takes too long in the worker's main thread: the journey's code, or a call to a frozen browser.

Playwright's timeouts are not enough: a journey makes many calls, and some calls, such as `close`, have none.
"""

from __future__ import annotations

import asyncio
import inspect
import signal
import threading
import time
import traceback
from collections import deque
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from itertools import islice
from typing import TYPE_CHECKING, Any

import greenlet

from sightline_synthetics.journeys.failures import OverBudgetError
from sightline_synthetics.journeys.stalls import TICK_S, StallMeter

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

GRACE_S = 0.6
"""Playwright's own timeout comes first if it can, because its error names what it waited for."""
_REPEAT_TICKS = 5
_GIVE_UP_TICKS = 15
_MAX_CALLS = 200


@dataclass(frozen=True, slots=True)
class Limit:
    """A time limit. Stalls of the runner do not count against it, up to `seconds` again."""

    seconds: float
    message: str
    started: float
    stalled_before_s: float


class Watchdog:
    """Enforces limits from a thread of its own. Create it in the main thread.

    `on_tick` is called in that thread a few times a second, and `on_stuck` if the code cannot be interrupted.
    """

    def __init__(self) -> None:
        self.stalls = StallMeter()
        self.on_tick: Callable[[], None] = lambda: None
        self.on_stuck: Callable[[Limit], None] = lambda _: None
        self.interrupted = False
        """Whether a call was ever abandoned, after which Playwright's state is unknown."""
        self.cancelled_at = 0.0
        """The limits that began before this time are used up."""
        self.last_call = 0.0
        """When the main thread last asked the browser for something other than to wait."""
        self._limits: list[Limit] = []
        self._main = greenlet.getcurrent()
        self.calls: deque[asyncio.Task[Any]] = deque(maxlen=_MAX_CALLS)
        """The latest calls of the try."""
        self._pending: Limit | None = None
        self._working = threading.Event()
        self._ticking = threading.Lock()
        self._overdue_ticks = 0
        signal.signal(signal.SIGUSR1, self._on_signal)
        threading.Thread(target=self._watch, name="watchdog", daemon=True).start()

    def follow_calls(self) -> None:
        """Note the calls of the Playwright that has been started."""
        asyncio.get_running_loop().set_task_factory(self._create_task)

    @contextmanager
    def watching(self) -> Iterator[None]:
        """Measure stalls and enforce limits within the block."""
        self.stalls.restart()
        self._working.set()
        try:
            yield
        finally:
            with self._ticking:
                self._working.clear()

    @contextmanager
    def limit(self, seconds: float, message: str = "the browser did not respond") -> Iterator[Limit]:
        """Raise `OverBudgetError(message)` in the block if it takes too long."""
        limit = Limit(seconds, message, time.monotonic(), self.stalls.total_s)
        self._limits = [*self._limits, limit]
        try:
            yield limit
        finally:
            self._limits = [other for other in self._limits if other is not limit]

    def compute_left(self, limit: Limit) -> float:
        """Return the seconds that are left of a limit."""
        if limit.started < self.cancelled_at:
            return -GRACE_S
        stalled = min(self.stalls.total_s - limit.stalled_before_s, limit.seconds)
        return limit.seconds + stalled - (time.monotonic() - limit.started)

    def find_nearest(self) -> Limit | None:
        """Return the limit that ends first."""
        return min(self._limits, key=self.compute_left, default=None)

    def is_in_main(self) -> bool:
        """Whether the caller is the journey's own code, not another thread or a handler of an event."""
        return greenlet.getcurrent() is self._main

    def _watch(self) -> None:
        while self._working.wait():
            threading.Event().wait(TICK_S)
            with self._ticking:
                if self._working.is_set():
                    self._tick()

    def _tick(self) -> None:
        self.stalls.sample()
        self.on_tick()
        limit = self.find_nearest()
        if limit is None or self.compute_left(limit) > -GRACE_S:
            return
        if limit is not self._pending:
            self._pending, self._overdue_ticks = limit, 0
        # Ticks, not seconds, so that a pause of the machine does not count.
        if self._overdue_ticks >= _GIVE_UP_TICKS:
            self.on_stuck(limit)
        elif self._overdue_ticks % _REPEAT_TICKS == 0:
            signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGUSR1)
        self._overdue_ticks += 1

    def _on_signal(self, *_: object) -> None:
        if self.is_in_main():
            self._interrupt()
        else:
            # Playwright's event loop runs in a greenlet of its own, which an exception would end.
            with suppress(RuntimeError):
                asyncio.get_running_loop().call_soon_threadsafe(self._interrupt)

    def _interrupt(self) -> None:
        limit = self._pending
        if limit is None or not any(limit is other for other in self._limits):
            return
        self.interrupted = True
        if self.is_in_main():
            raise OverBudgetError(limit.message)
        self._main.throw(OverBudgetError(limit.message))

    def _create_task(self, loop: asyncio.AbstractEventLoop, code: Any, /, **options: Any) -> asyncio.Task[Any]:
        # Each call of Playwright's synchronous API is one task.
        task = asyncio.Task(code, loop=loop, **options)
        if self.is_in_main():
            callers = {frame.f_code.co_name for frame, _ in islice(traceback.walk_stack(inspect.currentframe()), 6)}
            if callers.isdisjoint({"wait_for_timeout", "ping", "_launch"}):
                self.calls.append(task)
                self.last_call = time.monotonic()
        return task
