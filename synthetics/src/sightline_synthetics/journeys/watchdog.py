"""Ends what takes too long in the worker's main thread: the journey's code, or a call to a frozen browser.

Playwright's timeouts are not enough: a journey makes many calls, and some calls, such as `close`, have none.

Stalls, in which the runner's processes were stopped or waited for a CPU, extend budgets. Only stops count as the
runner's fault, because a page in an endless loop waits for a CPU, too.
"""

import asyncio
import inspect
import math
import os
import signal
import threading
import time
import traceback
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from itertools import islice
from pathlib import Path
from typing import Any

import greenlet
import psutil

from sightline_synthetics.journeys.failures import OverBudgetError

TICK_S = 0.2
_STOPPED = frozenset({psutil.STATUS_STOPPED, psutil.STATUS_TRACING_STOP})

GRACE_S = 0.6
"""Playwright's own timeout comes first if it can, because its error names what it waited for."""
_REPEAT_TICKS = 5
_GIVE_UP_TICKS = 15
_MAX_CALLS = 200


class StallMeter:
    """Adds up the stalls of this process, its parent and its descendants. Call `sample` every `TICK_S`."""

    def __init__(self) -> None:
        self._family = {os.getpid(): psutil.Process()}
        self._parent = psutil.Process(os.getppid())
        self._known = {os.getpid()}
        self._delays: dict[int, float] = {}
        self._samples: list[tuple[float, float, float]] = []
        self._sampled = time.monotonic()
        self._worked = time.process_time()
        self.total_s = 0.0

    def restart(self) -> None:
        """Forget what was before now."""
        self._find_descendants()
        self._delays = {pid: _read_delay(pid) for pid in (*self._family, self._parent.pid)}
        self._samples, self._sampled, self.total_s = [], time.monotonic(), 0.0
        self._worked = time.process_time()

    def sample(self) -> None:
        """Measure the time since the last sample."""
        now = time.monotonic()
        late = max(self._measure_pause(now) - TICK_S, 0.0)
        passed, self._sampled, self._worked = now - self._sampled, now, time.process_time()
        self._find_descendants()
        delays = [self._measure(process, passed) for process in (*self._family.values(), self._parent)]
        stalled = min(passed, max(late, sum(delays)))
        self._samples.append((now, stalled, passed if math.inf in delays else late))
        self.total_s += stalled

    def sum_since(self, moment: float, *, only_stops: bool = False) -> float:
        """Return the seconds of stalls since a monotonic time, with a pause that has not been sampled yet."""
        now = time.monotonic()
        unsampled = min(self._measure_pause(now), now - moment)
        samples = [(at, stopped if only_stops else stalled) for at, stalled, stopped in self._samples]
        return unsampled + sum(min(seconds, at - moment) for at, seconds in samples if at > moment)

    def _measure_pause(self, now: float) -> float:
        """Return for how long the process or the machine was paused since the last sample; 0 if it is not overdue."""
        # A sample is also late if the journey's code computes and holds the GIL, which is no fault of the runner.
        idle = now - self._sampled - (time.process_time() - self._worked)
        return idle if idle > 2 * TICK_S else 0.0

    def _find_descendants(self) -> None:
        """Look only at new processes; `psutil.Process.children` reads all of the machine's each time."""
        running = set(psutil.pids())
        self._family = {pid: process for pid, process in self._family.items() if pid in running}
        new = []
        for pid in running - self._known:
            with suppress(psutil.Error):
                process = psutil.Process(pid)
                new.append((process.create_time(), pid, process.ppid(), process))
        for _, pid, parent, process in sorted(new):
            if parent in self._family:
                self._family[pid] = process
        self._known = running

    def _measure(self, process: psutil.Process, passed: float) -> float:
        """Return the delay of a process since the last sample; infinite if it is stopped."""
        try:
            status = process.status()
        except psutil.Error:
            return 0.0
        before, self._delays[process.pid] = self._delays.get(process.pid, 0.0), _read_delay(process.pid)
        if status in _STOPPED:
            return math.inf
        return passed if status == psutil.STATUS_DISK_SLEEP else max(self._delays[process.pid] - before, 0.0)


def _read_delay(pid: int) -> float:
    """Return for how many seconds the main thread of a process has waited for a CPU; 0 except on Linux."""
    try:
        return int(Path(f"/proc/{pid}/schedstat").read_bytes().split()[1]) / 1e9
    except OSError, IndexError, ValueError:
        return 0.0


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
