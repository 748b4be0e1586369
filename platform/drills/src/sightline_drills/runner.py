"""Runs one drill: starts the fault, watches the monitors, and always ends the fault."""

from __future__ import annotations

import time
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_demo.interrupt import DemoInterruptedError, Interrupt
from sightline_drills.monitors import list_ids, list_states
from sightline_drills.report import describe_duration
from sightline_drills.verdicts import DrillResult

if TYPE_CHECKING:
    from collections.abc import Callable

    from sightline_drills.actions import ActionRunner
    from sightline_drills.monitor_source import MonitorSource
    from sightline_drills.monitors import Selection
    from sightline_drills.spec import Action, Drill
    from sightline_drills.verdicts import States

STOP_PAUSES_S = (0.0, 1.0, 4.0)
"""The pause before each attempt of an action that ends a fault."""


@dataclass(frozen=True, slots=True)
class Runner:
    """Runs drills. `note` prints progress; `clock` returns Unix seconds."""

    source: MonitorSource
    actions: ActionRunner
    note: Callable[[str], None]
    allow_muted: bool = False
    clock: Callable[[], float] = time.time
    sleep: Callable[[float], None] = time.sleep

    def run(self, drill: Drill, selection: Selection, recovery_s: float = 0.0) -> DrillResult:
        """Run a drill once its monitors are quiet, for which it waits `recovery_s`. Errors are in the result."""
        result = DrillResult(drill, self.allow_muted)
        try:
            states = self._wait_until_quiet(selection, recovery_s)
            self.source.interrupt.check()
            self.source.reset_clock()
            result = replace(result, states=states, started_at=self.clock())
            for action in drill.start_actions:
                self.source.interrupt.check()
                self.note(f"  start: {self.actions.describe(action)}")
                self.actions.run(action, self.source.interrupt)
            self.note(f"  watching for up to {describe_duration(drill.longest_s)}")
            while (deadline_s := result.next_deadline_s) is not None:
                self.source.wait(deadline_s)
                result = self._poll(result, selection)
        except SightlineError as error:
            result = result.with_error(error)
        except DemoInterruptedError:
            result = result.with_error(SightlineError("interrupted"))
        finally:
            # Also if `start` has failed: it may have done half of its work.
            if result.started_at is not None:
                result = self._stop(result)
        return result

    def _read_states(self, selection: Selection) -> States:
        current = {monitor_id: self.source.read(monitor_id) for monitor_id in list_ids(selection)}
        return {
            selector: [state for monitor in monitors for state in list_states(current[monitor["id"]], selector.group)]
            for selector, monitors in selection.items()
        }

    def _wait_until_quiet(self, selection: Selection, timeout_s: float) -> States:
        self.source.reset_clock()
        announced = ""
        while True:
            states = self._read_states(selection)
            firing = next((state.title for groups in states.values() for state in groups if state.firing), None)
            if firing is None:
                return states
            if self.source.elapsed_s() >= timeout_s:
                raise SightlineError(
                    f"`{firing}` is already alerting",
                    why="the fault was not started: an alert would prove nothing, and there may be a real incident",
                    help="wait until it has recovered, or leave it out by `tags` or `group`",
                )
            if firing != announced:
                self.note(f"  waiting for the recovery of {firing}")
                announced = firing
            self.source.wait(timeout_s)

    def _poll(self, before: DrillResult, selection: Selection) -> DrillResult:
        states = self._read_states(selection)
        result = before.observe(states, int(self.source.elapsed_s()), simulated=self.source.simulated)
        for selector, alert in result.alerts.items():
            if alert != before.alerts.get(selector):
                self.note(
                    f"  alert after {describe_duration(alert.after_s, simulated=alert.simulated)}: {alert.state.title}"
                )
                firing = {state.monitor_id for state in states[selector] if state.firing}
                for monitor in selection[selector] if selector in result.drill.fires else ():
                    if monitor["id"] not in firing:
                        self.note(f"  also matches, and is not alerting: {monitor['name']}")
        return result

    def _stop(self, result: DrillResult) -> DrillResult:
        # Nothing is printed before all have run: the terminal may be gone.
        errors = [error for action in result.drill.stop_actions if (error := self._retry(action))]
        for error in errors:
            message = f"THE FAULT MAY STILL BE ACTIVE: {error.message}"
            result = result.with_error(SightlineError(message, why=error.why, help="end the fault by hand"))
        if errors:
            return result
        if result.drill.stop:
            self.note("  stop has succeeded; whether the service recovers is not checked")
        return replace(result, stopped_at=self.clock())

    def _retry(self, action: Action) -> SightlineError | None:
        """Run an action, whatever signals arrive; return the last error if every attempt fails."""
        failure = None
        for pause_s in STOP_PAUSES_S:
            self.sleep(pause_s)
            try:
                self.actions.run(action, Interrupt())
            except SightlineError as error:
                failure = error
            else:
                return None
        return failure
