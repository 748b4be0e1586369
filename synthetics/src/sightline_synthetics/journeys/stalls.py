"""Measures the time in which the runner could not work: its processes were stopped, or waited for a CPU.

The load of the machine would be the wrong measure. A browser that waits for a slow site is idle, and is not delayed
by other processes, so that the site's fault stays visible on a busy machine.
"""

from __future__ import annotations

import os
import time
from contextlib import suppress
from pathlib import Path

import psutil

TICK_S = 0.2
_STOPPED = frozenset({psutil.STATUS_STOPPED, psutil.STATUS_TRACING_STOP, psutil.STATUS_DISK_SLEEP})


class StallMeter:
    """Adds up the stalls of this process, its parent and its descendants. Call `sample` every `TICK_S`."""

    def __init__(self) -> None:
        self._family = {os.getpid(): psutil.Process()}
        self._parent = psutil.Process(os.getppid())
        self._known = {os.getpid()}
        self._delays: dict[int, float] = {}
        self._samples: list[tuple[float, float]] = []
        self._sampled = time.monotonic()
        self.total_s = 0.0

    def restart(self) -> None:
        """Forget what was before now."""
        self._find_descendants()
        self._delays = {pid: _read_delay(pid) for pid in (*self._family, self._parent.pid)}
        self._samples, self._sampled, self.total_s = [], time.monotonic(), 0.0

    def sample(self) -> None:
        """Measure the time since the last sample."""
        now = time.monotonic()
        passed, self._sampled = now - self._sampled, now
        self._find_descendants()
        # This thread is late if the whole process, or the whole machine, was paused.
        late = passed - TICK_S if passed > 2 * TICK_S else 0.0
        delayed = sum(self._measure(process, passed) for process in (*self._family.values(), self._parent))
        stalled = min(passed, max(late, delayed))
        self._samples.append((now, stalled))
        self.total_s += stalled

    def sum_since(self, moment: float) -> float:
        """Return the seconds of stalls since a monotonic time, with a pause that has not been sampled yet."""
        now = time.monotonic()
        unsampled = now - max(self._sampled, moment) if now - self._sampled > 2 * TICK_S else 0.0
        return unsampled + sum(min(stalled, at - moment) for at, stalled in self._samples if at > moment)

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
        try:
            stopped = process.status() in _STOPPED
        except psutil.Error:
            return 0.0
        before, self._delays[process.pid] = self._delays.get(process.pid, 0.0), _read_delay(process.pid)
        return passed if stopped else max(self._delays[process.pid] - before, 0.0)


def _read_delay(pid: int) -> float:
    """Return for how many seconds the main thread of a process has waited for a CPU; 0 except on Linux."""
    try:
        return int(Path(f"/proc/{pid}/schedstat").read_bytes().split()[1]) / 1e9
    except (OSError, IndexError, ValueError):
        return 0.0
