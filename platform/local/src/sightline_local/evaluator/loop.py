"""Evaluates all monitors every few seconds, on a snapshot of the objects, states and telemetry."""

import threading
import time
from collections.abc import Callable, Iterable, Mapping
from contextlib import nullcontext
from dataclasses import dataclass, field, replace
from functools import cache, partial
from typing import Any

from sightline_datadog.evaluate.interface import CheckSource, EventSource, Group, MonitorResult, Sources
from sightline_datadog.evaluate.monitor import evaluate
from sightline_datadog.evaluate.monitor_options import MonitorOptions, read_options
from sightline_datadog.evaluate.source import MetricSource
from sightline_datadog.evaluate.state_machine import StateUpdate, advance, worst_group
from sightline_datadog.evaluate.states import Evaluation, GroupState, State, Transition
from sightline_local.config.group_states import Event, GroupStates
from sightline_local.config.objects import Objects
from sightline_local.corrections import find_corrections
from sightline_local.evaluator.downtimes import ActiveDowntimes
from sightline_local.evaluator.parts import name_parts, read_part_values
from sightline_local.evaluator.webhook_payload import Notification, render_notification
from sightline_local.store.events import StoreEvents
from sightline_local.store.metric_source import StoreSource
from sightline_local.store.query_batches import batch_queries
from sightline_local.store.service_checks import StoreChecks

DATADOG_INTERVAL_S = 60


class _Snapshot:
    """Objects and states at the start of a run; the run updates `group_states`."""

    def __init__(
        self,
        objects: Objects,
        group_states: GroupStates,
        source: MetricSource,
        checks: CheckSource | None = None,
        events: EventSource | None = None,
    ) -> None:
        self.monitors: dict[str, dict[str, Any]] = {str(body["id"]): body for body in objects.all("monitor")}
        self.group_states: dict[str, dict[Group, GroupState]] = group_states.every()
        slos = {str(body["id"]): body for body in objects.all("slo")}
        self.sources = Sources(
            source,
            slos.get,
            checks,
            events,
            find_monitor=self.monitors.get,
            find_standing=self.states,
            find_corrections=cache(partial(find_corrections, objects)),
            find_history=group_states.history,
        )

    def states(self, monitor_id: str) -> Mapping[Group, State]:
        """Return the state of each group of a monitor."""
        return {group: current.state for group, current in self.group_states.get(monitor_id, {}).items()}


def _sort_by_dependency(monitors: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Return the monitors, composite monitors last, since they depend on the others."""
    return sorted(monitors, key=lambda monitor: monitor["type"] == "composite")


@dataclass(slots=True)
class Runs:
    """Statistics of the evaluator: `last_ms` is the duration of the last run, `failed` the number of crashed runs."""

    every_s: float
    runs: int = 0
    failed: int = 0
    last_ms: float = 0.0
    last_error: str = ""

    def as_data(self) -> dict[str, Any]:
        """Return the statistics as JSON values."""
        return {
            "runs": self.runs,
            "failed": self.failed,
            "last_ms": round(self.last_ms, 1),
            "every_s": self.every_s,
            "last_error": self.last_error,
        }


@dataclass(slots=True)
class Evaluator:
    """Evaluates monitors in a thread. `notify` is called for each notification and must not block.

    A run corresponds to one minute at Datadog: a monitor that Datadog evaluates every 10 or 30 minutes is evaluated in
    every 10th or 30th run.
    """

    objects: Objects
    group_states: GroupStates
    source: MetricSource
    notify: Callable[[Notification], None]
    clock: Callable[[], float]
    runs: Runs
    checks: StoreChecks | None = None
    events: StoreEvents | None = None
    _stop: threading.Event = field(default_factory=threading.Event)
    _thread: threading.Thread | None = None
    _rules: dict[str, tuple[object, MonitorOptions]] = field(default_factory=dict)

    def start(self) -> None:
        """Run every `runs.every_s` seconds until stopped."""
        self._thread = threading.Thread(target=self._loop, name="evaluator", daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """Stop after the current run."""
        self._stop.set()
        if self._thread is not None:
            self._thread.join()

    def _loop(self) -> None:
        while not self._stop.wait(self.runs.every_s):
            began = time.perf_counter()
            try:
                self.run_once()
            except Exception as error:  # noqa: BLE001 - the loop must go on after any error
                self.runs.failed += 1
                self.runs.last_error = f"{type(error).__name__}: {error}"
            self.runs.last_ms = (time.perf_counter() - began) * 1000

    def run_once(self) -> list[Transition]:
        """Evaluate every monitor that is due, all on the same data. Return the transitions."""
        with self.source.transaction() if isinstance(self.source, StoreSource) else nullcontext():
            return self._run(int(self.clock()))

    def _run(self, now: int) -> list[Transition]:
        checks, records = self.checks and self.checks.cached(), self.events and self.events.cached()
        snapshot = _Snapshot(self.objects, self.group_states, self.source, checks, records)
        due = _sort_by_dependency(
            monitor
            for key, monitor in snapshot.monitors.items()
            if self._is_due(snapshot.group_states.get(key, {}), self._rules_of(key, monitor), now)
        )
        sources = replace(snapshot.sources, metrics=batch_queries(snapshot.sources, due, partial(evaluate, now=now)))
        updates: dict[str, StateUpdate] = {}
        events: list[Event] = []
        notifications = []
        downtimes = ActiveDowntimes(self.objects.all("downtime"), now)
        notification_rules = [rule["attributes"] for rule in self.objects.all("notification_rule")]
        for monitor in due:
            key = str(monitor["id"])
            before, rules = snapshot.group_states.get(key, {}), self._rules_of(key, monitor)
            result = self._evaluate(monitor, sources, now)
            update = updates[key] = advance(before, result, rules, downtimes.match(monitor))
            part_values = read_part_values(monitor, snapshot.group_states) if update.notifications else {}
            snapshot.group_states[key] = dict(update.group_states)
            for notification in update.notifications:
                if notification.muted:
                    continue
                reason = name_parts(monitor, notification.group_state.reason, snapshot.monitors.get)
                named = replace(notification, group_state=replace(notification.group_state, reason=reason))
                payload = render_notification(monitor, named, part_values, notification_rules)
                notifications.append(payload)
                tags = (*monitor["tags"], *notification.group)
                events.append(Event(now * 1000, payload.title, payload.text, "monitor", key, notification.after, tags))
        self.group_states.record(updates, events)
        self.runs.runs += 1
        for payload in notifications:
            self.notify(payload)
        return [transition for update in updates.values() for transition in update.transitions]

    def _rules_of(self, key: str, monitor: Mapping[str, Any]) -> MonitorOptions:
        known, body = self._rules.get(key), (monitor["type"], monitor["query"], repr(monitor.get("options")))
        if known is None or known[0] != body:
            known = self._rules[key] = (body, read_options(monitor))
        return known[1]

    def _is_due(self, before: Mapping[Group, GroupState], rules: MonitorOptions, now: int) -> bool:
        runs, last = rules.cadence_s // DATADOG_INTERVAL_S, worst_group(before)
        return runs <= 1 or last is None or now - last.at >= runs * self.runs.every_s

    def _evaluate(self, monitor: Mapping[str, Any], sources: Sources, now: int) -> MonitorResult:
        try:
            return evaluate(monitor, sources, now)
        except Exception as error:  # noqa: BLE001 - an unexpected error must not stop the evaluation of other monitors
            reason = f"evaluation failed: {type(error).__name__}: {error}"
            return MonitorResult({(): Evaluation(State.NOT_EVALUATED, reason)}, now)
