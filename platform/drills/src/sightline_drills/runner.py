"""Runs one drill: starts the fault, watches the monitors, and always ends the fault."""

import math
import time
from collections.abc import Callable, Collection
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, replace
from functools import cache
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_datadog.monitor_groups import GroupState, list_states
from sightline_demo.interrupt import DemoInterruptedError, Interrupt
from sightline_drills.monitors import PAGING, Selection
from sightline_drills.report import describe_duration
from sightline_drills.spec import Action, Drill, Selector
from sightline_drills.verdicts import DrillResult, NamedCause, States

if TYPE_CHECKING:
    from sightline_drills.actions import ActionRunner
    from sightline_drills.cause_watch import CauseWatch
    from sightline_drills.monitor_source import MonitorSource

STOP_PAUSES_S = (1.0, 4.0)
"""The pauses between the attempts that every action of `stop` gets. The last one is repeated until its `timeout`."""
CANCEL_S = 5.0
"""The time in which a command of `start` is ended."""


@dataclass(frozen=True, slots=True)
class Runner:
    """Runs drills. `watch_causes` starts a watcher, `note` prints progress, and `clock` returns Unix seconds."""

    source: MonitorSource
    actions: ActionRunner
    watch_causes: Callable[[Collection[int]], CauseWatch]
    note: Callable[[str], None]
    allow_muted: bool = False
    clock: Callable[[], float] = time.time
    sleep: Callable[[float], None] = time.sleep

    def run(self, drill: Drill, selection: Selection, recovery_s: float = 0.0) -> DrillResult:
        """Run a drill once its monitors are quiet, for which it waits `recovery_s`. Errors are in the result."""
        result = DrillResult(drill, self.allow_muted)
        watch = None
        starting = None
        cancel = Interrupt()
        thread = ThreadPoolExecutor(1)
        try:
            states = self._wait_until_quiet(drill, selection, recovery_s)
            if drill.cause:
                watch = self.watch_causes({monitor["id"] for monitor in selection[PAGING]})
            self.source.interrupt.check()
            self.note(f"  watching for up to {describe_duration(drill.longest_s)}")
            self.source.reset_clock()
            result = replace(result, states=states, started_at=self.clock())
            starting = thread.submit(self._start, drill, cancel)
            while self._wait_for_poll(result, starting):
                result = self._poll(result, selection, watch)
        except SightlineError as error:
            result = result.with_error(error)
        except DemoInterruptedError:
            result = result.with_error(SightlineError("interrupted"))
        finally:
            cancel.set()
            if watch:
                watch.close()
            if starting and wait([starting], CANCEL_S).not_done:
                # A request cannot be taken back. It may still start the fault, so `stop` runs again after its answer.
                self._stop(result)
                self.note("  waiting for the end of `start`, to run `stop` again")
            thread.shutdown()
            # Also if `start` has failed: it may have done half of its work.
            if result.started_at is not None:
                result = self._stop(result)
        return result

    def _start(self, drill: Drill, cancel: Interrupt) -> None:
        for action in drill.start_actions:
            self.source.interrupt.check()
            cancel.check()
            self.note(f"  start: {self.actions.describe(action)}")
            self.actions.run(action, cancel)

    def _wait_for_poll(self, result: DrillResult, starting: Future[None]) -> bool:
        """Wait for the next poll; return False if the drill is decided and `start` has ended. Raise its error."""
        deadline_s = result.next_deadline_s
        if not starting.done():
            self.source.pause(deadline_s or math.inf, until=starting.done)
            if not (starting.done() and starting.exception()):
                return True
        starting.result()
        if deadline_s is not None:
            self.source.wait(deadline_s, real=result.awaits_cause)
        return deadline_s is not None

    def _read_states(self, drill: Drill, selection: Selection) -> tuple[States, int]:
        """Return the states, and the elapsed seconds before reading those that only count pages."""
        read = cache(self.source.read)
        # Reading the parts costs requests, and only a drill that expects no alert could pass without any data.
        find_part = (lambda _id: None) if drill.fires else read
        states: dict[Selector, list[GroupState]] = {}
        after_s = 0
        for selector, monitors in selection.items():
            states[selector] = []
            for monitor in monitors:
                # A combined page does not have the groups of its parts.
                group = () if selector.is_substitute(monitor["id"]) else selector.group
                states[selector] += list_states(read(monitor["id"]), group, find_part)
            if selector != PAGING:
                after_s = int(self.source.elapsed_s())
        return states, after_s

    def _wait_until_quiet(self, drill: Drill, selection: Selection, timeout_s: float) -> States:
        self.source.reset_clock()
        announced = ""
        while True:
            states, _ = self._read_states(drill, selection)
            groups = [state for selector, found in states.items() if selector != PAGING for state in found]
            if drill.judges_pages:
                # A monitor that alerts already could not page again.
                groups += [state for state in states[PAGING] if self.allow_muted or not state.muted]
            firing = next((state.title for state in groups if state.firing), None)
            if firing is None:
                return states
            if self.source.elapsed_s() >= timeout_s:
                raise SightlineError(
                    f"`{firing}` is already alerting",
                    why="the fault was not started: an alert would prove nothing, and there may be a real incident",
                    help="wait until it has recovered, or leave it out by `tags`, `group` or `monitor_tags`",
                )
            if firing != announced:
                self.note(f"  waiting for the recovery of {firing}")
                announced = firing
            self.source.wait(timeout_s)

    def _poll(self, before: DrillResult, selection: Selection, watch: CauseWatch | None) -> DrillResult:
        states, after_s = self._read_states(before.drill, selection)
        result = before.observe(states, after_s, simulated=self.source.simulated)
        for page in result.pages[len(before.pages) :]:
            self.note(f"  page after {describe_duration(after_s, simulated=page.simulated)}: {page.state.title}")
        if watch and not result.simulated:
            for message in watch.take_messages():
                self.note(f"  message after {describe_duration(after_s)}: {message.title}")
                named = NamedCause(message.cause.service if message.cause else None, message.title, after_s)
                result = replace(result, causes=(*result.causes, named))
        for selector, alert in result.alerts.items():
            if alert != before.alerts.get(selector):
                after = describe_duration(after_s, simulated=alert.simulated)
                if alert not in result.pages:
                    self.note(f"  alert after {after}: {alert.state.title}")
                firing = {state.monitor_id for state in states[selector] if state.firing}
                for monitor in selection[selector] if selector in result.drill.fires else ():
                    if monitor["id"] not in firing and not selector.id:
                        self.note(f"  also matches, and is not alerting: {monitor['name']}")
        return result

    def _stop(self, result: DrillResult) -> DrillResult:
        errors: list[SightlineError] = []
        for action in result.drill.stop_actions:
            # After a failure, nobody should wait for a recovery before learning of it.
            if failure := self._retry(action, 0 if errors else action.timeout):
                errors.append(failure)
        for error in errors:
            message = f"THE FAULT MAY STILL BE ACTIVE: {error.message}"
            result = result.with_error(SightlineError(message, why=error.why, help="end the fault by hand"))
        if errors:
            return result
        if result.drill.stop:
            self.note("  stop has succeeded; whether the service recovers is not checked")
        return replace(result, stopped_at=self.clock())

    def _retry(self, action: Action, patience_s: float) -> SightlineError | None:
        """Run an action, whatever signals arrive; return the last error if it still fails after `patience_s`."""
        deadline = self.clock() + patience_s
        pauses = iter(STOP_PAUSES_S)
        announced = False
        while True:
            try:
                self.actions.run(action, Interrupt())
            except SightlineError as error:
                left_s = deadline - self.clock()
                pause_s = next(pauses, min(STOP_PAUSES_S[-1], left_s))
                if pause_s <= 0:
                    return error
                if not announced and left_s > 0:
                    self.note(f"  {error.message}; trying again for up to {describe_duration(math.ceil(left_s))}")
                    announced = True
                self.sleep(pause_s)
            else:
                return None
