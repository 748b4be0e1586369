"""Measures the time in which the runner could not work: its processes were stopped, or waited for a CPU.

Both extend budgets. Only the time in which they were stopped says who is at fault, because a page that computes without
end waits for a CPU, too.
"""

from __future__ import annotations

import math
import os
import time
from contextlib import suppress
from pathlib import Path

import psutil

TICK_S = 0.2
_STOPPED = frozenset({psutil.STATUS_STOPPED, psutil.STATUS_TRACING_STOP})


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
    except (OSError, IndexError, ValueError):
        return 0.0
