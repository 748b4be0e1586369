"""Tests of alerts: traffic and errors, and the alerts that are expected."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_core.durations import format_duration

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from sightline_core.diagnostics import Span
    from sightline_slo.evaluate.history import History
    from sightline_slo.model import Backend, Severity, TrafficAlert
    from sightline_slo.testing.notation import Series

SERIES_HELP = "use steps of VALUExDURATION, such as 0x6h 20%x30m 0x2h"
"""The help for an invalid series. It is here, because `notation` loads numpy."""


@dataclass(frozen=True, slots=True)
class TimeRange:
    """An allowed range of a duration in seconds; both ends are included."""

    earliest_s: int
    latest_s: int

    def __contains__(self, value: int) -> bool:
        return self.earliest_s <= value <= self.latest_s

    def __str__(self) -> str:
        earliest = format_duration(self.earliest_s, "hm") if self.earliest_s else "0m"
        return f"{earliest}..{format_duration(self.latest_s, 'hm')}"


@dataclass(frozen=True, slots=True)
class Expectation:
    """The expected alerts of one severity.

    Args:
        fires: the time from the start of the errors to the first alert; None if there must be no alert.
        resets: the time from the end of the errors until all alerts have recovered; None for any time.
    """

    fires: TimeRange | None = None
    resets: TimeRange | None = None


@dataclass(frozen=True, slots=True)
class Scenario:
    """The history of a test.

    The errors are in the steps from `began` up to, but not including, `ended`. The first `lead` steps are added before
    the test, with traffic and without errors, so that all alert windows are full when the test begins.
    """

    history: History
    lead: int
    began: int
    ended: int


@dataclass(frozen=True, slots=True)
class TestCase:
    """A test in a spec. Severities that are not in `expect` must not alert.

    `on` limits the test to one backend; None means all that measure the SLO.
    """

    __test__ = False  # otherwise pytest would collect it because of its name

    name: str
    traffic: Series
    errors: Series
    expect: Mapping[Severity, Expectation] = field(hash=False)
    span: Span = field(compare=False)
    on: Backend | None = None

    def scenario(self, lead_s: int) -> Scenario:
        """Return its history, with `lead_s` seconds of traffic before it."""
        import numpy as np

        from sightline_slo.evaluate.history import STEP_S, History
        from sightline_slo.testing.notation import events, lead_traffic

        lead = lead_s // STEP_S
        bad, total, (began, ended) = events(self.traffic, self.errors)
        all_events = np.concatenate([lead_traffic(self.traffic, lead), total])
        history = History(0, np.concatenate([np.zeros(lead), bad]), all_events)
        return Scenario(history, lead, lead + began, lead + ended)


def lead_time(windows_s: Iterable[int], traffic: TrafficAlert | None = None) -> int:
    """Return the seconds of traffic before a test: whole hours, longer than any window, even in mutation tests."""
    longest_s = max([*windows_s, traffic.within_s + traffic.delay_s if traffic else 0])
    return -(-longest_s * 5 // 4 // 3600) * 3600
