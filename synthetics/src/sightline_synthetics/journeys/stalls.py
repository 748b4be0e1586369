"""Measures the time in which the runner could not work: its processes were stopped, or waited for a CPU.

The load of the machine would be the wrong measure. A browser that waits for a slow site is idle, and is not delayed
by other processes, so that the site's fault stays visible on a busy machine.
"""

from __future__ import annotations

import time
from pathlib import Path

import psutil

TICK_S = 0.2
_LIST_EVERY_S = 1.0
_STOPPED = frozenset({psutil.STATUS_STOPPED, psutil.STATUS_TRACING_STOP, psutil.STATUS_DISK_SLEEP})


class StallMeter:
    """Adds up the stalls of this process, its parent and its descendants. Call `sample` every `TICK_S`."""

    def __init__(self) -> None:
        self._samples: list[tuple[float, float]] = []
        self._delays: dict[psutil.Process, float] = {}
        self._sampled = time.monotonic()
        self._listed = 0.0
        self.total_s = 0.0

    def sample(self) -> None:
        """Measure the time since the last sample."""
        now = time.monotonic()
        passed, self._sampled = now - self._sampled, now
        if now - self._listed >= _LIST_EVERY_S:
            self._listed = now
            self._list_processes()
        # This thread is late if the whole process, or the whole machine, was paused.
        late = passed - TICK_S if passed > 2 * TICK_S else 0.0
        delayed = sum(self._measure(process, passed) for process in list(self._delays))
        stalled = min(passed, max(late, delayed))
        self._samples.append((now, stalled))
        self.total_s += stalled

    def sum_since(self, moment: float) -> float:
        """Return the seconds of stalls since a monotonic time, with a pause that has not been sampled yet."""
        now = time.monotonic()
        unsampled = now - max(self._sampled, moment) if now - self._sampled > 2 * TICK_S else 0.0
        return unsampled + sum(min(stalled, at - moment) for at, stalled in self._samples if at > moment)

    def _list_processes(self) -> None:
        this = psutil.Process()
        for process in (this, *filter(None, [this.parent()]), *this.children(recursive=True)):
            if process not in self._delays:
                self._delays[process] = _read_delay(process.pid)

    def _measure(self, process: psutil.Process, passed: float) -> float:
        try:
            stopped = process.status() in _STOPPED
        except psutil.Error:
            del self._delays[process]
            return 0.0
        before, self._delays[process] = self._delays[process], _read_delay(process.pid)
        return passed if stopped else max(self._delays[process] - before, 0.0)


def _read_delay(pid: int) -> float:
    """Return for how many seconds the main thread of a process has waited for a CPU; 0 except on Linux."""
    try:
        return int(Path(f"/proc/{pid}/schedstat").read_bytes().split()[1]) / 1e9
    except (OSError, IndexError, ValueError):
        return 0.0
