"""Turns the states that are seen during a drill into its result."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Literal

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from sightline_core.errors import SightlineError
    from sightline_drills.monitors import GroupState
    from sightline_drills.spec import Drill, Expectation, Selector

    States = Mapping[Selector, Sequence[GroupState]]


@dataclass(frozen=True, slots=True)
class Alert:
    """A group that was seen to alert, so many seconds after the start of the fault."""

    state: GroupState
    after_s: int
    simulated: bool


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

    def observe(self, states: States, after_s: int, *, simulated: bool = False) -> DrillResult:
        """Return the result with newer states."""
        alerts = dict(self.alerts)
        for selector, groups in states.items():
            before = {(state.monitor_id, state.group): state for state in self.states.get(selector, ())}
            for state in groups:
                # An expected alert must be seen, since the time of the last alert is also that of a warning.
                last = before.get((state.monitor_id, state.group))
                between_polls = (
                    last is not None and state.fired_at > last.fired_at and state.status == last.status == "OK"
                )
                fired = state.firing or (between_polls and selector in self.drill.quiet)
                if fired and (selector not in alerts or (self._is_ignored(alerts[selector]) and not state.muted)):
                    alerts[selector] = Alert(state, after_s, simulated)
        return replace(self, states=states, alerts=alerts, watched_s=after_s, simulated=simulated)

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
        return min((time for time in (*waiting, self.drill.at_least_s) if time > self.watched_s), default=None)

    @property
    def first_alert(self) -> Alert | None:
        """The first expected alert that notified, which gives the time to detect."""
        alerts = [self.alerts[expected] for expected in self.drill.fires if expected in self.alerts]
        return min(
            (alert for alert in alerts if not self._is_ignored(alert)), key=lambda alert: alert.after_s, default=None
        )

    @property
    def status(self) -> Literal["passed", "failed", "incomplete"]:
        """The verdict."""
        if self.errors or self.next_deadline_s is not None:
            return "incomplete"
        quiet = not any(selector in self.alerts for selector in self.drill.quiet)
        return "passed" if quiet and all(map(self.is_met, self.drill.fires)) else "failed"

    def _is_ignored(self, alert: Alert) -> bool:
        return alert.state.muted and not self.allow_muted
