"""Cases: the notable events of one actor, close in time. A case whose score is high enough is an incident."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_secops.detection.clock import DAY, HOUR
from sightline_secops.detection.event_features import name_habit
from sightline_secops.detection.evidence import Evidence, score_event
from sightline_secops.detection.password_spraying import restore_event
from sightline_secops.detection.signals import Assessment
from sightline_secops.detection.volume import Excess

if TYPE_CHECKING:
    from sightline_secops.model.events import Event
    from sightline_secops.model.incidents import Status

_MAX_PAUSE = 4 * HOUR
_MAX_ENTRIES, _MAX_TARGETS = 150, 200
_MAX_LOAD = 200_000
_ENTRY_LOAD = 12


@dataclass(slots=True)
class Entry:
    """The events of a case that have one action and outcome; those from new networks are kept apart.

    Attributes:
        first: The first of them.
        worst: The one with the highest score.
        finding: Its assessment.
        score: Its score.
        start: The earliest time.
        end: The latest time.
        feedback: The ID of the feedback that covers them, if any.
        count: How many they are.
        targets: Their first different targets.
        more_targets: How many events had other targets, once there was no more room.
    """

    first: Event
    worst: Event
    finding: Assessment
    score: float
    start: float
    end: float
    feedback: str = ""
    count: int = 0
    targets: dict[str, bool] = field(default_factory=dict)
    more_targets: int = 0

    def __post_init__(self) -> None:
        if type(self.finding) is not Assessment:  # from a snapshot
            evidence, excess, *rest = self.finding
            self.finding = Assessment._make((Evidence._make(evidence), Excess._make(excess), *rest))
            self.first, self.worst = restore_event(self.first), restore_event(self.worst)


@dataclass(slots=True)
class Case:
    """What one actor did. Times are ages of the clock.

    Attributes:
        opened: When it began; it lasts a day at most.
        fed: When the last event joined that mattered to it; it ends four hours later.
        shadow: Whether it began in the shadow period, with which it also ends.
        entries: In order of arrival.
        top: The highest score of an entry.
        count: The number of its events.
        id: Of the incident, from the first review that emits it.
        status: Of the last revision.
        revision: The number of the last revision.
        told: The score of the last revision.
        told_at: When that was.
        refused: The score with which the budget last refused it.
        grown: Whether an entry was added or got a higher score since the last review.
    """

    opened: float
    fed: float
    shadow: bool
    entries: dict[str, Entry] = field(default_factory=dict)
    top: float = 0.0
    count: int = 0
    id: str = ""
    status: Status | None = None
    revision: int = 0
    told: float = 0.0
    told_at: float = 0.0
    refused: float = 0.0
    grown: bool = False

    def is_over(self, now: float, *, shadow: bool) -> bool:
        """Whether later events belong to a new case."""
        return abs(now - self.fed) > _MAX_PAUSE or now - self.opened > DAY or (self.shadow and not shadow)

    def add(self, event: Event, finding: Assessment, feedback: str, now: float) -> int:
        """Add an event. Return by how much the load has grown."""
        score, load = score_event(finding.evidence), 0
        self.count += 1
        if score >= self.top / 10:
            self.top, self.fed = max(self.top, score), now
        key = f"{name_habit(event)} {event.outcome} {finding.evidence.network > 1.5} {feedback}"
        entry = self.entries.get(key)
        if entry is None:
            if len(self.entries) >= _MAX_ENTRIES:
                weakest = min(self.entries, key=lambda each: self.entries[each].score)
                if self.entries[weakest].score >= score:
                    return 0
                del self.entries[weakest]
            entry = self.entries[key] = Entry(event, event, finding, score, event.time, event.time, feedback)
            load, self.grown = _ENTRY_LOAD, True
        elif score > entry.score:
            entry.worst, entry.finding, entry.score, self.grown = event, finding, score, True
        entry.count += 1
        entry.start, entry.end = min(entry.start, event.time), max(entry.end, event.time)
        if event.target and event.target not in entry.targets:
            if len(entry.targets) < _MAX_TARGETS:
                entry.targets[event.target] = True
                load += 1
            else:
                entry.more_targets += 1
        return load

    def name(self) -> str:
        """Return an ID that depends only on the first event."""
        event = next(iter(self.entries.values())).first
        return hashlib.sha256(ascii((event.time, event.source, event.id, event.actor)).encode()).hexdigest()[:12]


@dataclass(slots=True)
class OpenCases:
    """The open cases, within a limit of size.

    Attributes:
        cases: By actor.
        reviews: When each changed case is to be reviewed, the earliest first.
        load: The size of the cases, in units of one remembered target.
    """

    cases: dict[str, Case] = field(default_factory=dict)
    reviews: dict[str, float] = field(default_factory=dict)
    load: int = 0

    @property
    def is_full(self) -> bool:
        """Whether room must be made."""
        return self.load > _MAX_LOAD

    def list_surplus(self, now: float) -> list[str]:
        """Return the actors whose cases must go: those that are over, and the weakest beyond half of the room."""
        surplus, self.load = [], 0
        for actor, case in sorted(self.cases.items(), key=lambda item: (not item[1].status, -item[1].top)):
            load = sum(_ENTRY_LOAD + len(entry.targets) for entry in case.entries.values())
            if case.is_over(now, shadow=True) or self.load + load > _MAX_LOAD / 2:
                surplus.append(actor)
            else:
                self.load += load
        return surplus
