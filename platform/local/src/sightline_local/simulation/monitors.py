"""The backend's evaluator on a simulated clock."""

from typing import TYPE_CHECKING

from sightline_local.config.group_states import GroupStates
from sightline_local.config.objects import Objects
from sightline_local.evaluator.loop import DATADOG_INTERVAL_S, Evaluator, Runs

if TYPE_CHECKING:
    from sightline_local.config.database import Database
    from sightline_local.simulation.timeline import Timeline


class Simulation:
    """Evaluates the monitors among `objects` on a timeline. Nobody is notified.

    Attributes:
        now: the simulated Unix time.
        states: the states of the monitors, which are kept in `scratch`.
    """

    def __init__(self, timeline: Timeline, objects: Objects, scratch: Database, now: int) -> None:
        self.now = now
        self.states = GroupStates(scratch)
        self._evaluator = Evaluator(
            objects,
            self.states,
            timeline.metrics,
            notify=lambda _: None,
            clock=lambda: self.now,
            runs=Runs(DATADOG_INTERVAL_S),
            checks=timeline.checks,
            events=timeline.events,
        )

    def advance(self, until: int) -> None:
        """Go to a later time, and evaluate the monitors that are due."""
        self.now = until
        self._evaluator.run_once()
