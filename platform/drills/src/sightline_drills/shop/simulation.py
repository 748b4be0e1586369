"""Watches the shop in real time at first, then on a simulated clock."""

from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_datadog.settings import resolve
from sightline_drills.monitor_source import MonitorSource
from sightline_drills.shop.metric_backfill import measure
from sightline_local.api.monitor_groups import shown_groups
from sightline_local.evaluator.loop import DATADOG_INTERVAL_S
from sightline_local.simulation.monitors import Simulation
from sightline_local.simulation.timeline import Phase, Timeline
from sightline_local.store.metric_buffer import SLICE_S, floor_to_slice

if TYPE_CHECKING:
    from sightline_demo.context import RunContext
    from sightline_drills.monitors import Monitor
    from sightline_local.backend import Backend
    from sightline_local.config.database import Database

EXPORT_DELAY_S = 12
"""The time in which all services have exported their metrics."""


class ShopSource(MonitorSource):
    """The monitors of a running shop. After `real_s` seconds, the later half of that time is extrapolated."""

    def __init__(self, context: RunContext, backend: Backend, scratch: Database, real_s: float) -> None:
        super().__init__(resolve({"DD_HOST": context.ports.url("api")}), context.interrupt)
        self._context, self._backend, self._scratch, self._real_s = context, backend, scratch, real_s
        self._interval_s = 2.0
        self._simulation: Simulation | None = None
        self._started_at = 0.0

    def read(self, monitor_id: int) -> Monitor:
        """Return a monitor with its real or simulated groups."""
        monitor = super().read(monitor_id)
        if self._simulation is None:
            return monitor
        return {**monitor, "state": shown_groups(self._simulation.states.groups(str(monitor_id)))}

    def elapsed_s(self) -> float:
        """Return the real or simulated seconds since `reset_clock`."""
        return self._simulation.now - self._started_at if self._simulation else super().elapsed_s()

    def wait(self, deadline_s: float, *, real: bool = False) -> None:
        """Wait for the next poll, or simulate the time until Datadog's next evaluation."""
        # Otherwise a dead load generator would pass for a detected outage, and a dead evaluator for quiet.
        self._context.supervisor.require_alive()
        if self._backend.runs.failed:
            raise SightlineError("the evaluation of monitors has failed", why=self._backend.runs.last_error)
        elapsed_s = self.elapsed_s()
        if self._simulation is None and (real or elapsed_s < self._real_s):
            super().wait(deadline_s)
            return
        if self._simulation is None:
            self._context.console.note("  the clock is simulated from here")
            self._started_at = self._context.wall() - elapsed_s
            end = floor_to_slice(self._context.wall() - EXPORT_DELAY_S)
            start = floor_to_slice((self._started_at + end) / 2)
            store = self._backend.store
            timeline = Timeline(store, [Phase(measure(store, start, end), 1 / (end - start), end)], keep_until=end)
            self._simulation = Simulation(timeline, self._backend.objects, self._scratch, end)
            self.simulated = True
        next_s = max(min(elapsed_s + DATADOG_INTERVAL_S, deadline_s), elapsed_s + SLICE_S)
        self._simulation.advance(floor_to_slice(round(self._started_at + next_s, 3)))
