"""Slots: the times at which a check is due at a location, and what became of each."""

import hashlib
import math
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import lru_cache


class State(StrEnum):
    """The state of a slot. All but `running` are final."""

    RUNNING = "running"
    RAN = "ran"
    OVERLAP = "overlap"
    """Skipped, because the previous run had not ended."""
    MAINTENANCE = "maintenance"
    MISSED = "missed"
    """No runner started it within its interval."""
    INTERRUPTED = "interrupted"
    """Its runner was stopped or lost during the run."""


GAP_STATES = frozenset({State.MISSED, State.MAINTENANCE})
"""The states in which one record can stand for consecutive slots."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Slot:
    """The record of a slot, or of consecutive slots for which no runner was there. Times are Unix seconds.

    Args:
        journey: the name of the journey or probe.
        time: when it is due. It may start until the next slot, `every_s` later.
        runner: who claimed it, or recorded that it did not run.
        ended_at: when its run ended; for several slots, the time up to which they were due.
        cause: that of its run.
        note: why it did not run; for maintenance, the name of the window.
    """

    journey: str
    location: str
    time: int
    every_s: int
    state: State
    runner: str = ""
    started_at: float | None = None
    ended_at: float | None = None
    cause: str | None = None
    run_id: str | None = None
    note: str = ""

    @property
    def times(self) -> range:
        """When each of its slots is due."""
        last = self.time
        if self.state in GAP_STATES and self.ended_at is not None:
            last = int(self.ended_at)
        return range(self.time, last + 1, self.every_s)

    def cover(self, times: range) -> Slot:
        """Return the same record for the slots at these times, of which there is at least one."""
        return replace(self, time=times[0], every_s=times.step, ended_at=times[-1] if len(times) > 1 else None)


def find_slot(journey: str, location: str, every_s: int, now: float) -> int:
    """Return the time of the latest slot that is due. It is the same on every host, and after every restart."""
    second = math.floor(now)
    return second - (second - _hash(journey, location)) % every_s


def list_gap(last: Slot, following: Slot, *, since: float) -> range:
    """Return the times of the slots between two recorded ones, without those before `since`.

    If the interval was changed, nobody knows when; then only the slots of the longer one were certainly due.
    """
    every_s = max(last.every_s, following.every_s)
    regular = find_slot(last.journey, last.location, last.every_s, last.times[-1])  # `last` may be a repeat
    earliest = max(regular + every_s, math.ceil(since))
    return range(find_slot(last.journey, last.location, every_s, earliest + every_s - 1), following.time, every_s)


@lru_cache(maxsize=65_536)
def _hash(journey: str, location: str) -> int:
    # Spreads the checks over their interval. Changing it would move every slot, and runners of two releases would
    # both run.
    return int.from_bytes(hashlib.sha256(f"{journey}@{location}".encode()).digest()[:8])
