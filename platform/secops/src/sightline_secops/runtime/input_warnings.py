"""Warnings about inputs that can be read, but probably not as the user meant."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.durations import format_duration
from sightline_core.outputs.times import format_timestamp
from sightline_secops.events.stream import HOLD_CLOUDTRAIL_S, HOLD_S, EventStream

if TYPE_CHECKING:
    from collections.abc import Callable

    from sightline_secops.runtime.reader.stream import RemoteStream

_WARNING_FACTOR = 10


class InputWarnings:
    """Looks at a stream that has not been read yet. It warns once of an empty input, and rarely of wrong clocks.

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

    def check(self) -> None:
        """Warn of what is new."""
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

    def finish(self) -> None:
        """Warn of what is new, and of the total of late events."""
        self.check()
        self._warn_of_late_events(0)

    def _warn_of_late_events(self, threshold: int) -> None:
        late = self._stream.counts.late - self._before.late
        if self._follow and late > self._reported_late and late >= threshold:
            self._reported_late = late
            self._warn(explain_lateness(late, follow=True))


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


def explain_lateness(late: int, *, follow: bool) -> str:
    """Return the warning for a number of late events: what that means, and what to do."""
    meaning = (
        f"{late:,} {'event' if late == 1 else 'events'} came late, after newer ones were scored. Late events are "
        "compared with the habits of a later time, so incidents can be missing or false."
    )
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
