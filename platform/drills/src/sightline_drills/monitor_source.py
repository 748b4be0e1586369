"""Where a drill gets the states of monitors, and its time."""

from collections.abc import Callable
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_datadog.sync.listing import list_monitors, read_monitor
from sightline_datadog.transport import ClientTransport

if TYPE_CHECKING:
    from sightline_datadog.settings import Target
    from sightline_demo.interrupt import Interrupt
    from sightline_drills.monitors import Monitor

TIMEOUT_S = 15.0
"""Short, because Ctrl-C ends the fault only after the current request."""


class MonitorSource:
    """Reads monitors from Datadog or the local backend, in real time. It never writes.

    Its methods raise `SightlineError` if the API does not answer, and `DemoInterruptedError` after Ctrl-C.
    """

    def __init__(self, target: Target, interrupt: Interrupt) -> None:
        self.interrupt = interrupt
        self.simulated = False
        self._transport = ClientTransport(target, sleep=interrupt.pause, timeout_s=TIMEOUT_S)
        self._interval_s = 1.0 if target.local else 10.0
        self._started = interrupt.clock()

    def list_monitors(self) -> list[Monitor]:
        """Return all monitors, without their groups. IDs are numbers, as in `read`."""
        return [*list_monitors(self._transport)]

    def read(self, monitor_id: int) -> Monitor:
        """Return a monitor with its groups and downtimes."""
        self.interrupt.check()
        monitor = read_monitor(self._transport, monitor_id)
        if monitor is None:
            raise SightlineError(f"monitor {monitor_id} was deleted", help="push it, and run the drill again")
        return monitor

    def reset_clock(self) -> None:
        """Count the time from now."""
        self._started = self.interrupt.clock()

    def elapsed_s(self) -> float:
        """Return the seconds since `reset_clock`."""
        return self.interrupt.clock() - self._started

    def wait(self, deadline_s: float, *, real: bool = False) -> None:  # noqa: ARG002 - for a source that can simulate
        """Wait for the next poll, at most until so many seconds have elapsed; with `real`, on the real clock."""
        self.pause(deadline_s, until=lambda: False)

    def pause(self, deadline_s: float, until: Callable[[], bool]) -> None:
        """Sleep until the next poll, the deadline or the condition, whichever comes first."""
        self.interrupt.wait_until(until, timeout=min(self._interval_s, deadline_s - self.elapsed_s()))
