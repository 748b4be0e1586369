"""Warnings about inputs that can be read, but probably not as the user meant."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.durations import format_duration
from sightline_core.outputs.times import format_timestamp
from sightline_secops.events.stream import HOLD_CLOUDTRAIL_S, HOLD_S, EventStream
from sightline_secops.runtime.limits import EFFECTS, ORDINARY, count_dropped, name_option

if TYPE_CHECKING:
    from sightline_secops.runtime.reader.stream import RemoteStream

_WARNING_FACTOR = 10


class InputWarnings:
    """Looks at an unread stream. It warns once of an input without events, and rarely of clocks and limits.

    With `follow`, it also warns of late events: of the first, whenever their number has grown tenfold, and at the end.
    """

    def __init__(
        self,
        stream: EventStream | RemoteStream,
        warn: Callable[[str], None],
        clock: Callable[[], float],
        *,
        follow: bool = False,
    ) -> None:
        self._stream, self._warn, self._clock, self._follow = stream, warn, clock, follow
        self._before = replace(stream.counts)
        self._empty: set[str] = set()
        self._clock_threshold = _WARNING_FACTOR
        self._reported_late = 0
        self._without_events: set[str] = set()
        self._reported_drops: dict[str, int] = {}

    def check(self, dropped: Mapping[str, int] | None = None) -> None:
        """Warn of what is new. `dropped` is as in `Health`; by default, it has the limits of the stream."""
        warn_of_limits(dropped or count_dropped(self._stream.counts), self._reported_drops, self._warn)
        for name in sorted(set(self._stream.without_events) - self._without_events):
            self._without_events.add(name)
            so_far = " so far" if self._follow else ""
            self._warn(f"{name}: no event{so_far}; check that it has audit logs of the period that is read")
        for name in self._stream.list_empty():
            if name not in self._empty:
                self._empty.add(name)
                case = "the prefix, which is case-sensitive" if name.startswith("s3://") else "the path"
                self._warn(f"{name}: no log file, or only empty ones; check {case}")
        wrong = self._stream.counts.wrong_clock - self._before.wrong_clock
        if wrong >= self._clock_threshold:
            self._clock_threshold = wrong * _WARNING_FACTOR
            self._warn(
                f"{wrong:,} records have a time that cannot be true, such as one in the future. They got the time of "
                "records near them, so their incidents show wrong times. Check the clock of this machine, which says "
                f"{format_timestamp(self._clock())}, and that of the log's writer"
            )
        self._warn_of_late_events(self._reported_late * _WARNING_FACTOR)

    def finish(self, dropped: Mapping[str, int] | None = None) -> None:
        """Warn of what is new, and of the total of late events."""
        self.check(dropped)
        self._warn_of_late_events(0)

    def _warn_of_late_events(self, threshold: int) -> None:
        late = self._stream.counts.late - self._before.late
        if self._follow and late > self._reported_late and late >= threshold:
            self._reported_late = late
            was_full = "max_buffer_bytes" in self._reported_drops
            self._warn(explain_lateness(late, follow=True, was_full=was_full))


def warn_of_limits(dropped: Mapping[str, int], reported: dict[str, int], warn: Callable[[str], None]) -> None:
    """Warn of each limit when it is first exceeded, and of unusual ones at ten times the count that was `reported`."""
    for limit, count in dropped.items():
        if count > reported.get(limit, 0) * _WARNING_FACTOR and not (limit in ORDINARY and limit in reported):
            reported[limit] = count
            warn(f"--{name_option(limit)} is reached, so {EFFECTS[limit]} ({count:,} so far); raise it to avoid that")


def explain_widening(cutoff: float) -> str:
    """Return the warning for a run that reaches further back than its state does."""
    return (
        f"this state was read with --since, from {format_timestamp(cutoff)} on, and cannot go back: "
        "older records that it skipped stay unread, and older files are read late, after what followed them. "
        "To learn from older logs, move state.db away and replay them all"
    )


def explain_new_budget(earlier: int, budget: int) -> str:
    """Return the warning for a run that changes the budget of its state."""
    return (
        f"--budget changes from {earlier} to {budget} for new events only; earlier incidents keep their status. To "
        "compare budgets, replay with another --state"
    )


def explain_lateness(late: int, *, follow: bool, was_full: bool = False) -> str:
    """Return the warning for a number of late events: what that means, and what to do."""
    meaning = (
        f"{late:,} {'event' if late == 1 else 'events'} came late, after newer ones were scored. Late events are "
        "compared with the habits of a later time, so incidents can be missing or false."
    )
    if was_full:
        return f"{meaning} The reorder buffer was full: raise --max-buffer-memory"
    if not follow:
        return (
            f"{meaning} To score them in order, give all logs to one `replay` with a new state, each file with its "
            "oldest record first"
        )
    return (
        f"{meaning} `watch` waits {format_duration(HOLD_S)} for an event, or {format_duration(HOLD_CLOUDTRAIL_S)} with "
        "CloudTrail: if this goes on, look for a log that is delivered slowly or whose clock is behind. If you added "
        "older logs, give all logs to one `replay` with a new state"
    )
