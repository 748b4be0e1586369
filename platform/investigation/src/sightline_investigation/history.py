"""Frames a window and its healthy baseline, given the episodes of the recent past."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from sightline_investigation.model import Cause, DegradationKind, Episode, Measure, Question, Window

BASELINE_MS = 3_600_000
"""Of healthy time: enough requests to compare with, at much the same time of day."""
_MIN_BASELINE_MS = 60_000
_NEAR_MS = 20_000  # a time that is given by hand is no more exact
_KINDS: dict[str, set[DegradationKind]] = {
    "errors": {"errors", "silence"},
    "latency": {"latency"},
    "": {"errors", "silence", "latency"},
}


@dataclass(frozen=True, slots=True)
class Periods:
    """A window, and its baseline: the time from `since` to the window, without what is `left_out`.

    Attributes:
        onset: when the change began, if the analysis found that itself.
        episodes: those that the window is about.
        earlier: the causes of other episodes that still lasted when it began.
        recoveries: when routes were healthy again.
        is_past: a rise that is too small for an episode has ended with the window.
    """

    since: int
    window: Window
    onset: int | None = None
    left_out: tuple[Window, ...] = ()
    episodes: tuple[Episode, ...] = ()
    earlier: tuple[Cause, ...] = ()
    recoveries: tuple[int, ...] = ()
    is_past: bool = False

    @property
    def healthy(self) -> list[Window]:
        """The parts of the baseline."""
        return subtract(Window(self.since, self.window.start), self.left_out)

    @property
    def ended_at(self) -> int | None:
        """When its episodes ended, if all have."""
        if self.episodes and all(episode.has_ended for episode in self.episodes):
            return max(episode.end for episode in self.episodes)
        return self.window.end if self.is_past else None

    @property
    def healthy_end(self) -> int:
        """The end of the baseline's last part."""
        return max((part.end for part in self.healthy), default=self.window.start)

    def cut(self, start: int, step: int) -> Periods:
        """Return the window from a later time on, with the same baseline. The old start is exact to a `step`."""
        left_out = (*self.left_out, Window(self.window.start - step, start))
        return replace(self, window=Window(start, self.window.end), onset=None, left_out=left_out)

    def find_end(self, measure: Measure | None) -> int | None:
        """Return when one symptom ended. A given window may have several faults, or a small one that goes on."""
        own = tuple(episode for episode in self.episodes if measure in episode.kinds)
        if not own and (measure is None or self.onset is not None):
            return self.ended_at
        return replace(self, episodes=own).ended_at

    @property
    def earliest(self) -> int | None:
        """The time until which all was well, or another fault lasted; None if that is not known."""
        if self.episodes:
            return min(self.window.start, *(episode.earliest for episode in self.episodes))
        return self.left_out[-1].end if self.left_out else None

    @property
    def silent(self) -> set[str]:
        """The services whose requests stopped with its last episode."""
        return {row.service for last in self.episodes[-1:] for row in last.degradations if row.kind == "silence"}

    @property
    def routes(self) -> set[tuple[str, str]]:
        """The services and routes that got worse with its first episode; empty if only whole services did."""
        return {(row.service, row.route) for first in self.episodes[:1] for row in first.degradations if row.route}


@dataclass(frozen=True, slots=True)
class History:
    """The episodes of the time for which there is `data`. Their times are exact to a `step`."""

    data: Window
    step: int
    episodes: tuple[Episode, ...] = ()

    def frame(
        self, question: Question, window: Window, *, onset: int | None = None, since: int | None = None
    ) -> Periods:
        """Return a window with up to an hour of healthy time before it, or with that from `since` on."""
        own = self.list_concerned(question, self.list_during(window))
        left_out = self._choose_left_out(question, window.start)
        if since is None:
            since = _go_back(window.start, left_out)
        left_out = [part for part in left_out if part.end > since]
        recoveries = tuple({row.end for episode in self.episodes for row in episode.degradations if row.has_ended})
        return Periods(since, window, onset, tuple(left_out), tuple(own), recoveries=recoveries)

    def frame_episodes(self, question: Question, episodes: Sequence[Episode], until: int | None = None) -> Periods:
        """Return the window from the first of some episodes to the end of the last, or `until` a time."""
        last = episodes[-1]
        is_followed = any(other.start > last.start and other.start >= last.end - self.step for other in self.episodes)
        if until is None:
            until = last.end if last.has_ended or is_followed else self.data.end
        window = Window(episodes[0].start, min(until, self.data.end))
        return replace(self.frame(question, window, onset=window.start), episodes=tuple(episodes))

    def frame_guess(self, question: Question, window: Window, *, is_onset: bool, since: int | None = None) -> Periods:
        """Return a window that no episode has suggested. It begins after those that have ended, if it can."""
        ends = [row.end + self.step for row in self.list_during(window) if row.has_ended]
        start = max((end for end in ends if end <= window.end - _MIN_BASELINE_MS), default=None)
        if start is not None:
            return self.frame(question, Window(start, window.end))
        periods = self.frame(question, window, onset=window.start if is_onset else None, since=since)
        if since is not None and periods.left_out:
            return self.frame(question, window, onset=periods.onset)
        return periods

    def list_during(self, window: Window) -> list[Episode]:
        """Return the episodes that reach into a window by more than their times are uncertain."""
        return [row for row in self.episodes if row.start < window.end and row.end > window.start + self.step]

    def list_concerned(self, question: Question, episodes: Iterable[Episode]) -> list[Episode]:
        """Return the episodes in which the services in question have the symptom in question."""
        kinds = _KINDS[question.symptom]
        return [episode for episode in episodes if kinds & _list_kinds(episode, question.services)]

    def list_lasting(self, at: int) -> list[Episode]:
        """Return the episodes that began before a time and last beyond it. One of over an hour is the new normal."""
        during = self.list_during(Window(at, at + 1))
        return [episode for episode in during if at - BASELINE_MS <= episode.start < at]

    def _choose_left_out(self, question: Question, start: int) -> list[Window]:
        """Return what is not healthy before a time. If too little would remain, only what is in question counts."""
        lasting = self.list_lasting(start)
        past = [row for row in self.episodes if row.start < start and (row.end <= start + self.step or row in lasting)]
        own = [episode for episode in past if _list_kinds(episode, question.services)]
        # An alert shows a fault that is too small for an episode.
        alerts = [event.at for event in question.events if event.kind == "alert" and event.at < start - _NEAR_MS]
        alerting = [Window(at, start) for at in alerts if not any(row.start <= at + self.step for row in past)]
        before = Window(min(self.data.start, start), start)
        for parts in ([*self._pad(past), *alerting], self._pad(past)):
            healthy = subtract(before, parts)
            if sum(part.end - part.start for part in healthy) >= _MIN_BASELINE_MS:
                return subtract(before, healthy)
        return subtract(before, subtract(before, self._pad(own)))

    def _pad(self, episodes: Iterable[Episode]) -> list[Window]:
        return [Window(episode.start - self.step, episode.end + self.step) for episode in episodes]


def _list_kinds(episode: Episode, services: Sequence[str]) -> set[DegradationKind]:
    return {row.kind for row in episode.degradations if row.service in services or not services}


def subtract(whole: Window, parts: Iterable[Window]) -> list[Window]:
    """Return what is left of a time range without some parts."""
    rest = []
    reached = whole.start
    for part in sorted([*parts, Window(whole.end, whole.end)], key=lambda part: part.start):
        if min(part.start, whole.end) > reached:
            rest.append(Window(reached, min(part.start, whole.end)))
        reached = max(reached, part.end)
    return rest


def _go_back(start: int, left_out: Sequence[Window]) -> int:
    """Return the time from which there is a healthy hour until `start`."""
    since = start - BASELINE_MS
    for part in reversed(left_out):
        if part.end > since:
            since -= part.end - part.start
    return since
