"""Turns the states that are seen during a drill into its result."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Literal

from sightline_core.errors import SightlineError
from sightline_datadog.monitor_groups import UNKNOWN, GroupState
from sightline_datadog.names import normalize_service
from sightline_drills.monitors import PAGING
from sightline_drills.spec import Drill, Expectation, Selector

type States = Mapping[Selector, Sequence[GroupState]]


@dataclass(frozen=True, slots=True)
class Alert:
    """A group that was seen to alert, so many seconds after the start of the fault."""

    state: GroupState
    after_s: int
    simulated: bool


@dataclass(frozen=True, slots=True)
class NamedCause:
    """A message of the watcher, so many seconds after the start of the fault. `service` is None if it names none."""

    service: str | None
    title: str
    after_s: int


@dataclass(frozen=True, slots=True)
class DrillResult:
    """What is known of a drill so far.

    Args:
        drill: the drill.
        allow_muted: whether the alert of a muted monitor counts.
        states: the latest states.
        alerts: the first alert of each selector; one that notifies replaces a muted one.
        watched_s: the time from the start of the fault to the latest states.
        simulated: whether a part of that time was simulated.
        started_at: the Unix time of the start of the fault; None if it was not started.
        stopped_at: the Unix time of its end; None if it was not ended.
        errors: why the drill was not completed.
        pages: each time that a paging monitor began to alert.
        causes: the watcher's messages that opened or changed an incident.
        unevaluated: the groups that were in the state Unknown at some poll, although their silence is judged.
    """

    drill: Drill
    allow_muted: bool = False
    states: States = field(default_factory=dict)
    alerts: Mapping[Selector, Alert] = field(default_factory=dict)
    watched_s: int = 0
    simulated: bool = False
    started_at: float | None = None
    stopped_at: float | None = None
    errors: tuple[SightlineError, ...] = ()
    pages: tuple[Alert, ...] = ()
    causes: tuple[NamedCause, ...] = ()
    unevaluated: frozenset[str] = frozenset()

    def observe(self, states: States, after_s: int, *, simulated: bool = False) -> DrillResult:
        """Return the result with newer states."""
        alerts = dict(self.alerts)
        for selector, groups in states.items():
            if selector == PAGING:
                continue
            for state in self._list_alerts(selector, groups):
                if selector not in alerts or (self._is_ignored(alerts[selector]) and not state.muted):
                    alerts[selector] = Alert(state, after_s, simulated)
        pages = [Alert(state, after_s, simulated) for state in self._list_new_pages(states.get(PAGING, ()))]
        judged = [*self.drill.quiet, *([PAGING] if self.drill.max_pages is not None else [])]
        unknown = {state.title for selector in judged for state in states.get(selector, ()) if state.status == UNKNOWN}
        return replace(
            self,
            states=states,
            alerts=alerts,
            pages=(*self.pages, *pages),
            watched_s=after_s,
            simulated=simulated,
            unevaluated=self.unevaluated | unknown,
        )

    def with_error(self, error: SightlineError) -> DrillResult:
        """Return the result with one more error."""
        return replace(self, errors=(*self.errors, error))

    def is_met(self, expected: Expectation) -> bool:
        """Whether an expected alert has notified in time."""
        alert = self.alerts.get(expected)
        return alert is not None and alert.after_s <= expected.within and not self._is_ignored(alert)

    @property
    def next_deadline_s(self) -> int | None:
        """The next time at which something is decided; None if the drill is over."""
        waiting = [expected.within for expected in self.drill.fires if not self.is_met(expected)]
        if self.drill.max_pages is not None or (self.drill.cause and not self.pages):
            waiting.append(self.drill.limit_s)
        if self.pages:
            waiting.append(self.pages[0].after_s + self.drill.later_pages_s)
        if self.awaits_cause:
            waiting.append(self._cause_deadline_s)
        return min((time for time in (*waiting, self.drill.at_least_s) if time > self.watched_s), default=None)

    @property
    def first_alert(self) -> Alert | None:
        """The first expected alert that notified, which gives the time to detect."""
        alerts = [self.alerts[expected] for expected in self.drill.fires if expected in self.alerts]
        return min(
            (alert for alert in alerts if not self._is_ignored(alert)), key=lambda alert: alert.after_s, default=None
        )

    @property
    def page_count(self) -> int | None:
        """The number of pages so far; None if they are not counted."""
        return len(self.pages) if PAGING in self.states else None

    @property
    def has_too_many_pages(self) -> bool:
        """Whether there were more pages than `max_pages`."""
        return self.drill.max_pages is not None and len(self.pages) > self.drill.max_pages

    @property
    def is_blind(self) -> bool:
        """Whether it expects no alert, and no monitor has data in the end. Its silence then proves nothing."""
        judged = [groups for selector, groups in self.states.items() if selector != PAGING or self.drill.judges_pages]
        return not self.drill.fires and all(state.is_blind for groups in judged for state in groups)

    @property
    def right_cause(self) -> NamedCause | None:
        """The first message that named the expected cause, in time or not."""
        return next(filter(self.is_right, self.causes), None)

    def is_right(self, named: NamedCause) -> bool:
        """Whether a message names the expected cause."""
        expected = self.drill.expected_cause
        if expected is None or named.service is None:
            return False
        return normalize_service(named.service) == normalize_service(expected.service)

    @property
    def awaits_cause(self) -> bool:
        """Whether a page has come on the real clock, and there is still time to name its cause."""
        return bool(self.pages) and self.cause_status == "unchecked" and not self.simulated

    @property
    def cause_status(self) -> Literal["right", "missed", "unchecked"] | None:
        """The verdict on `cause`; None without that field."""
        if self.drill.cause is None:
            return None
        if self.pages and self.right_cause and self.right_cause.after_s <= self._cause_deadline_s:
            return "right"
        # The simulated clock has no traces.
        simulated = self.pages[0].simulated if self.pages else self.simulated
        return "unchecked" if simulated or self.watched_s < self._cause_deadline_s else "missed"

    @property
    def status(self) -> Literal["passed", "failed", "incomplete"]:
        """The verdict."""
        if self.errors or self.next_deadline_s is not None:
            return "incomplete"
        quiet = not any(selector in self.alerts for selector in self.drill.quiet)
        met = all(map(self.is_met, self.drill.fires))
        if not quiet or not met or self.has_too_many_pages or self.cause_status == "missed":
            return "failed"
        if self.cause_status == "unchecked" or self.unevaluated or self.is_blind:
            return "incomplete"
        return "passed"

    @property
    def _cause_deadline_s(self) -> int:
        if self.pages and self.drill.expected_cause:
            return self.pages[0].after_s + self.drill.expected_cause.within
        return self.drill.limit_s

    def _list_alerts(self, selector: Selector, groups: Sequence[GroupState]) -> list[GroupState]:
        """Return the groups that alert. For a silenced monitor, these are its pages, and only while it alerts too."""
        # An expected alert must be seen, since the time of the last alert is also that of a warning.
        fired = list(self._list_fired(selector, groups, between_polls=selector in self.drill.quiet))
        if not any(selector.is_substitute(state.monitor_id) for state in groups):
            return fired
        if not any(state.monitor_id == selector.id for state in fired):
            return []
        return [state for state in fired if selector.is_substitute(state.monitor_id)]

    def _list_fired(
        self, selector: Selector, groups: Sequence[GroupState], *, between_polls: bool
    ) -> Iterator[GroupState]:
        """Yield the groups that alert; with `between_polls`, also those that did since the last states."""
        before = {(state.monitor_id, state.group): state for state in self.states.get(selector, ())}
        for state in groups:
            last = before.get((state.monitor_id, state.group))
            recovered = last is not None and state.fired_at > last.fired_at and state.status == last.status == "OK"
            if state.firing or (between_polls and recovered):
                yield state

    def _list_new_pages(self, groups: Sequence[GroupState]) -> Iterator[GroupState]:
        notified = {
            (state.monitor_id, state.notified_as)
            for state in self.states.get(PAGING, ())
            if state.firing and (self.allow_muted or not state.muted)
        }
        for state in self._list_fired(PAGING, groups, between_polls=True):
            if (state.monitor_id, state.notified_as) not in notified and (self.allow_muted or not state.muted):
                notified.add((state.monitor_id, state.notified_as))
                yield state

    def _is_ignored(self, alert: Alert) -> bool:
        return alert.state.muted and not self.allow_muted
