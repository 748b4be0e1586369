"""Runs a test: evaluates every monitor of a file on the test's series, as often as Datadog would."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from sightline_core.suggestions import KnownNames
from sightline_datadog.documents import Document
from sightline_datadog.evaluate.cadence import evaluation_times
from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.evaluate.corrections import matches_slo
from sightline_datadog.evaluate.downtimes import Downtime, list_query_tags, muting, silenced
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.group_state import Muting
from sightline_datadog.evaluate.interface import Group, History, Sources
from sightline_datadog.evaluate.message import Message, message
from sightline_datadog.evaluate.monitor import prepare, slo_id_of
from sightline_datadog.evaluate.monitor_options import read_options
from sightline_datadog.evaluate.replay import Segment, replay_monitor, walk
from sightline_datadog.evaluate.state_machine import Muted, StateUpdate
from sightline_datadog.evaluate.states import Notification, State, worst
from sightline_datadog.testing.data_sources import Checks, Events, Subjects, metrics
from sightline_datadog.testing.model import Case, CheckSeries, EventSeries, Fixture, MetricSeries

_REFERENCE = re.compile(r"\$\{(?:monitor|slo):([^}]+)\}")


@dataclass(frozen=True, slots=True)
class SentNotification:
    """A notification with its message; it may be muted."""

    notification: Notification
    message: Message


@dataclass(frozen=True, slots=True)
class Change:
    """A group's new state at a Unix second; None: the group was removed."""

    at: int
    state: State | None
    reason: str


@dataclass(slots=True)
class MonitorRun:
    """The states and notifications of a monitor in a test; `unevaluated` says why it was not evaluated, if so."""

    key: str
    body: Mapping[str, Any]
    changes: dict[Group, list[Change]] = field(default_factory=dict)
    notifications: list[SentNotification] = field(default_factory=list)
    unevaluated: str = ""

    def state(self, group: Group | None, at: int) -> State:
        """Return the state of a group at a second; without a group, that of the worst one."""
        wanted = self.changes.values() if group is None else [self.changes.get(group, [])]
        states = [next((change.state for change in reversed(changes) if change.at <= at), None) for changes in wanted]
        return worst(state for state in states if state is not None)

    def moments(self, group: Group | None) -> list[int]:
        """Return when a group changed its state; without a group, when any did."""
        wanted = self.changes.values() if group is None else [self.changes.get(group, [])]
        return sorted({change.at for changes in wanted for change in changes})

    @property
    def fired(self) -> bool:
        """Whether any group was in ALERT."""
        return any(change.state is State.ALERT for changes in self.changes.values() for change in changes)


@dataclass(frozen=True, slots=True)
class SimulationResult:
    """The result of a test: a run for each monitor, the series that no monitor uses, and the metrics that they use."""

    case: Case
    runs: Mapping[str, MonitorRun]
    unused: tuple[Fixture, ...]
    asked: KnownNames
    new_runs: tuple[MonitorRun, ...]
    """The runs that are not shared with an earlier test."""


def run_cases(cases: Iterable[Case], documents: Sequence[Document]) -> Iterator[SimulationResult]:
    """Run each test with all monitors of its file.

    Most metric monitors have no data in most tests. Tests of the same period share these runs.
    """
    subjects = Subjects(documents)
    idle_runs: dict[tuple[int, int], dict[str, MonitorRun]] = {}
    for case in cases:
        simulation = _Simulation(case, subjects)
        runs, idle = simulation.runs, idle_runs.setdefault((case.begins, case.lasts_s), {})
        affected = subjects.find_affected(case, simulation.metrics)
        runs.update(idle)
        for key in affected:
            runs.pop(key, None)
        pending = [key for key in subjects.monitors if key not in runs]
        for key in pending:
            simulation.run(key, ())
        idle.update((key, runs[key]) for key in pending if key in subjects.queries and key not in affected)
        simulation.metrics.asked |= subjects.metrics
        in_order, asked = {key: runs[key] for key in subjects.monitors}, KnownNames(simulation.metrics.asked)
        yield SimulationResult(case, in_order, simulation.unused_fixtures(), asked, tuple(runs[key] for key in pending))


class _Simulation:
    """The state of a test run. Monitors that depend on others, such as composites, run after them."""

    def __init__(self, case: Case, subjects: Subjects) -> None:
        self.case = case
        self.monitors, self.slos = subjects.monitors, subjects.slos
        self.corrections, self.ids = subjects.corrections, subjects.ids
        self.runs: dict[str, MonitorRun] = {}
        self.metrics, self.checks, self.events = metrics(case), Checks(case), Events(case)
        self.now = case.begins
        self.sources = Sources(
            self.metrics,
            lambda name: self.slos.get(self.resolve(name)),
            self.checks,
            self.events,
            find_monitor=lambda name: self.monitors.get(self.resolve(name)),
            find_standing=self.states_of,
            find_corrections=self.corrections_of,
            find_history=self.history,
        )

    def resolve(self, name: str) -> str:
        """Return the key for a reference `${kind:key}` or an ID."""
        match = _REFERENCE.fullmatch(name)
        return match[1] if match else self.ids.get(name, name)

    def states_of(self, name: str) -> Mapping[Group, State]:
        run = self.runs.get(self.resolve(name))
        if run is None:
            return {}
        return {group: run.state(group, self.now) for group in run.changes}

    def history(self, name: str, start: int, end: int) -> History | None:
        run = self.runs.get(self.resolve(name))
        if run is None:
            return None
        states = {
            group: [
                (start, run.state(group, start)),
                *(
                    (change.at, change.state)
                    for change in changes
                    if start < change.at < end and change.state is not None
                ),
            ]
            for group, changes in run.changes.items()
        }
        return History(states, self.case.begins)

    def corrections_of(self, name: str) -> Sequence[Mapping[str, Any]]:
        key = self.resolve(name)
        slo = self.slos.get(key, {})
        return [
            correction
            for correction in self.corrections
            if self.resolve(str(correction.get("slo_id"))) == key
            or matches_slo(str(correction.get("slo_query") or ""), slo)
        ]

    def unused_fixtures(self) -> tuple[Fixture, ...]:
        unused = []
        for fixture in self.case.fixtures:
            match fixture:
                case MetricSeries(metric=name):
                    used = name in self.metrics.asked
                case CheckSeries(check=name):
                    used = name in self.checks.asked
                case EventSeries(source=name):
                    used = name in self.events.asked
            # A monitor that is not evaluated asks for nothing, although it uses the series.
            used = used or any(run.unevaluated and name in str(run.body.get("query")) for run in self.runs.values())
            if not used:
                unused.append(fixture)
        return tuple(unused)

    def run(self, key: str, dependants: tuple[str, ...]) -> None:
        """Run a monitor, after those that it depends on."""
        if key in self.runs or key in dependants or key not in self.monitors:
            return
        body = self.monitors[key]
        for other in self.dependencies(body):
            self.run(other, (*dependants, key))
        run = self.runs[key] = MonitorRun(key, body)
        parts = self.parts(body)
        try:
            for at, update in self.steps(body, key):
                _record(run, at, update)
                for notification in update.notifications:
                    values = {letter: self.value_at(part, at) for letter, part in parts.items()}
                    run.notifications.append(SentNotification(notification, message(body, notification, values)))
        except NotEvaluatedError as error:
            # Its schedule is invalid.
            run.unevaluated = str(error)
            run.changes[()] = [Change(self.case.begins, State.NOT_EVALUATED, str(error))]

    def dependencies(self, body: Mapping[str, Any]) -> list[str]:
        slo = self.slos.get(self.resolve(slo_id_of(body) or ""), {})
        return [*self.parts(body).values(), *(self.resolve(str(part)) for part in slo.get("monitor_ids") or ())]

    def parts(self, body: Mapping[str, Any]) -> dict[str, str]:
        """Return the monitors of a composite by the letters that its message uses for them."""
        names = dict.fromkeys(map(self.resolve, list_part_ids(body)))
        return dict(zip("abcdefghij", names, strict=False))

    def value_at(self, key: str, at: int) -> Any:
        """Return the value of a monitor at a second; with groups, that of the worst one."""
        body = self.monitors.get(key)
        if body is None:
            return None
        evaluations = list(prepare(body).evaluate(self.sources, at).groups.values())
        state = worst(evaluation.state for evaluation in evaluations if evaluation.state is not None)
        return next((evaluation.values.get("value") for evaluation in evaluations if evaluation.state is state), None)

    def steps(self, body: Mapping[str, Any], key: str) -> Iterator[tuple[int, StateUpdate]]:
        # An evaluation sees the data before its second, so one more second includes the last value.
        start, end = self.case.begins, self.case.begins + self.case.lasts_s + 1
        mutes = self.downtimes(body, key)
        muted: Muted | None = None
        if mutes:
            tags = list_query_tags(body)
            muted = lambda group: muting(mutes, (*group, *tags), self.now)  # noqa: E731 - shorter than a function
        if not mutes and not self.parts(body):
            yield from replay_monitor(body, self.sources, start, end)
            return
        monitor, rules = prepare(body), read_options(body)
        yield from walk(self.evaluate_each_time(monitor.evaluate, body, start, end), rules, body, self.sources, muted)

    def evaluate_each_time(self, evaluate: Any, body: Mapping[str, Any], start: int, end: int) -> Iterator[Segment]:
        """Evaluate at every moment, for monitors whose result depends on other monitors or on downtimes."""
        for at in evaluation_times(body, start, end):
            self.now = at
            yield Segment(evaluate(self.sources, at), [at])

    def downtimes(self, body: Mapping[str, Any], key: str) -> tuple[Downtime, ...]:
        begins = self.case.begins
        planned = [downtime for downtime in self.case.downtimes if downtime.monitor in {None, key}]
        return silenced(body.get("options") or {}, begins) + tuple(
            Downtime(
                downtime.scope,
                begins + downtime.start,
                begins + downtime.end,
                Muting(begins + downtime.end, first_recovery=downtime.first_recovery),
            )
            for downtime in planned
        )


def _record(run: MonitorRun, at: int, update: StateUpdate) -> None:
    for transition in update.transitions:
        run.changes.setdefault(transition.group, []).append(Change(at, transition.after, transition.reason))
        if transition.after is State.NOT_EVALUATED and not run.unevaluated:
            run.unevaluated = transition.reason
    for group, group_state in update.group_states.items():
        if group not in run.changes:
            run.changes[group] = [Change(at, group_state.state, group_state.reason)]
    if () not in update.group_states:
        # It was a placeholder until the first group reported.
        run.changes.pop((), None)
    for group in run.changes.keys() - update.group_states.keys():
        if run.changes[group][-1].state is not None:
            run.changes[group].append(Change(at, None, "no data for longer than `group_retention_duration`"))
