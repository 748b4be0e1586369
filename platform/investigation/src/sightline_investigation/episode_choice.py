"""Chooses the episode that a question is about, and keeps its causes apart from those of overlapping ones."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace

from sightline_investigation.actions import add_action
from sightline_investigation.history import History, Periods
from sightline_investigation.model import Cause, DegradationKind, Episode, Event, Gap, Question, Report
from sightline_investigation.output.phrases import describe_episode, format_time
from sightline_investigation.ranking import MAX_CAUSES, MIN_SCORE

type FindCauses = Callable[[Periods, Question], Sequence[Cause]]

NO_HEALTHY_TIME = Gap("baseline", "no healthy time was found before the window")
ALERT_DELAY_MS = 120_000
"""For this long after its last bad request, a monitor may still begin to fire."""
_RECENT_MS = 900_000  # without an alert, nobody asks about what ended earlier
_MIN_ALONE_MS = 30_000  # less time before the next episode is too little to compare
_MAX_CANDIDATES = 2  # each takes up to four comparisons
_MIN_OTHER_SHARE = 0.25
_MAX_LISTED = 20


def list_candidates(history: History, question: Question) -> list[Episode]:
    """Return the episodes that a question without a start may be about, the most probable first.

    An alert is about the episode in which it began. If that has ended, one that still fires is about a later one.
    """
    concerned = history.list_concerned(question, history.episodes)
    alerts = [event.at for event in question.events if event.kind == "alert"]
    if not alerts:
        return _sort(row for row in concerned if row.end >= history.data.end - _RECENT_MS)[:_MAX_CANDIDATES]
    alerted = max(alerts)
    near = [row for row in reversed(history.episodes) if row.start <= alerted <= row.end + ALERT_DELAY_MS]
    current = [row for row in near if not row.has_ended or row.end >= alerted - history.step]
    own = [row for row in (*current, *near) if row in concerned]
    # A small fault of these requests may be a large one of others, or of another measure.
    found = list(dict.fromkeys([*own, *current]))
    if found and found[0].has_ended and question.still_fires:
        # An alert on failures does not go on because of slowness, or because all traffic has stopped.
        later = (row for row in concerned if row.start > alerted and row.kinds & found[0].kinds)
        found = [*_sort(later), *found]
    return found[:_MAX_CANDIDATES]


def _sort(episodes: Iterable[Episode]) -> list[Episode]:
    return sorted(episodes, key=lambda episode: (episode.has_ended, -episode.start))


@dataclass(frozen=True, slots=True)
class EpisodeChooser:
    """Tries windows for a question. `find_causes` ranks them quickly, and `write_causes` adds examples and actions."""

    history: History
    question: Question
    find_causes: FindCauses
    write_causes: FindCauses

    def choose(self, candidates: Iterable[Episode]) -> Periods | None:
        """Return the periods of the first episode that has a cause."""
        for episode in candidates:
            periods = self._frame([episode])
            if causes := self.find_causes(periods, self.question):
                return self._cut_to_recent(periods, causes[0])
        return None

    def _cut_to_recent(self, periods: Periods, cause: Cause) -> Periods:
        """Return the last minutes of a long episode, if another cause has taken over unnoticed."""
        window = periods.window
        start = window.end - _RECENT_MS
        is_about_start = any(event.kind == "alert" and event.at < start for event in self.question.events)
        if start < window.start + _RECENT_MS or periods.ended_at is not None or is_about_start:
            return periods
        recent = periods.cut(start, self.history.step)
        names = [row.service for row in self.find_causes(recent, self.question)]
        return recent if names and cause.service not in names else periods

    def _frame(self, episodes: Sequence[Episode]) -> Periods:
        """Return episodes with the causes that they have inherited; without a cause of their own, from their start."""
        first = episodes[0]
        lasting = self.history.list_lasting(first.start)
        if not lasting:
            return self._frame_until_next(episodes, ())
        periods = self._frame_until_next(episodes, self._find_earlier(lasting, first.start))
        causes = self.find_causes(periods, self.question)
        if not periods.earlier or (causes and _is_news(causes[0])):
            return periods
        alike = [episode for episode in lasting if episode.kinds & first.kinds]
        return self._frame([*(alike or lasting), *episodes])

    def _find_earlier(self, lasting: Sequence[Episode], until: int) -> tuple[Cause, ...]:
        services = self.question.services
        if services:
            services = tuple(dict.fromkeys([*services, *(row.service for e in lasting for row in e.degradations)]))
        question = replace(self.question, services=services, symptom="", route="", percentile=None, slow_ms=None)
        periods = self.history.frame_episodes(question, lasting, until)
        own = _collect_kinds(lasting)
        # Their time may include a fault with another symptom, which has ended since.
        ended = _collect_kinds(self.history.list_during(periods.window)) - own
        if "errors" in ended and own == {"latency"}:
            question = replace(question, symptom="latency")
        causes = [cause for cause in self.write_causes(periods, question) if cause.measure not in ended]
        return (*causes[:1], *(cause for cause in causes[1:] if (cause.share or 0) >= _MIN_OTHER_SHARE))

    def _frame_until_next(self, episodes: Sequence[Episode], earlier: tuple[Cause, ...]) -> Periods:
        """Return all of the episodes, or their part before the next one if that brings another cause."""
        whole = replace(self.history.frame_episodes(self.question, episodes), earlier=earlier)
        after = episodes[-1].start + _MIN_ALONE_MS
        following = [row.start for row in self.history.episodes if after <= row.start < whole.window.end]
        if not following:
            return whole
        alone = replace(self.history.frame_episodes(self.question, episodes, following[0]), earlier=earlier)
        own = self.find_causes(alone, self.question)
        if not own:
            # If they are only an effect of the earlier causes, the next episode's cause is not theirs either.
            return alone if earlier else whole
        return alone if _has_another(self.find_causes(whole, self.question), own[0]) else whole


def _collect_kinds(episodes: Iterable[Episode]) -> set[DegradationKind]:
    return {kind for episode in episodes for kind in episode.kinds}


def _is_news(cause: Cause) -> bool:
    """Return whether a cause stands by itself. An ongoing fault has many effects, and makes noise."""
    change = cause.changes[0]
    if cause.share is None:
        return change.signal in {"no_answer", "traffic"}  # a silence has no share
    return cause.confidence == "likely" or (change.score >= MIN_SCORE and cause.share >= _MIN_OTHER_SHARE)


def _has_another(causes: Sequence[Cause], known: Cause) -> bool:
    """Return whether a longer window blurs a cause."""
    if not causes or (causes[0].title, causes[0].trigger) != (known.title, known.trigger):
        return True
    return any((cause.share or 0) >= _MIN_OTHER_SHARE for cause in causes[1:])


def add_episodes(report: Report, history: History, periods: Periods) -> Report:
    """Return a report that says when its fault ended, and which other faults there were."""
    causes = [add_action(replace(cause, ended_at=periods.find_end(cause.measure))) for cause in report.causes]
    if causes:
        named = {cause.service for cause in causes}
        going_on = (cause for cause in periods.earlier if cause.ended_at is None and cause.service not in named)
        causes[1:1] = [replace(cause, share=None, began_earlier=True) for cause in going_on]
    recent = [episode for episode in history.episodes if episode.end > periods.since][-_MAX_LISTED:]
    missing = list(report.missing)
    if periods.left_out and report.baseline is None:
        missing.insert(0, NO_HEALTHY_TIME)
    later = [episode for episode in recent if episode.start >= periods.window.end and not episode.has_ended]
    if later and periods.onset is not None:
        began = format_time(later[-1].start, beside=periods.window.end)
        missing.append(Gap("a later fault", f"{describe_episode(later[-1])} since {began} UTC; ask with --from"))
    timeline = list(report.timeline)
    if causes and periods.ended_at is not None:
        timeline.append(Event(periods.ended_at, "recovery", "The requests are healthy again"))
    return replace(
        report,
        causes=tuple(causes[:MAX_CAUSES]),
        missing=tuple(missing),
        timeline=tuple(sorted(timeline, key=lambda event: event.at)),
        episodes=tuple(recent),
        left_out=periods.left_out if report.baseline else (),
    )
