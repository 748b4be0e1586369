"""Cases: the notable events of one actor, close in time. A case whose score is high enough is an incident."""

import hashlib
import math
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_secops.detection.clock import DAY, HOUR, MINUTE
from sightline_secops.detection.event_features import name_groups, name_habit
from sightline_secops.detection.password_spraying import restore_event
from sightline_secops.detection.profile_store import ProfileStore
from sightline_secops.detection.score_model import Evidence, is_grave, score_event
from sightline_secops.detection.signals import Assessment
from sightline_secops.detection.volume import Excess
from sightline_secops.model.events import Event

if TYPE_CHECKING:
    from sightline_secops.model.incidents import Status

_MAX_PAUSE = 4 * HOUR
_GRAVE_PAUSE = HOUR
_MAX_TARGETS = 200
_ENTRY_LOAD, _BYTES_PER_LOAD = 12, 200

ROLL_OUT_SPAN, ROLL_OUT_WAIT = 60 * MINUTE, 15 * MINUTE
"""For this span after an incident about a change, further changes wait before they are raised.

In a roll-out, several programs begin the same action, and the first cannot be distinguished from an attack.
"""

MIN_HARVEST = 4
"""From so many targets on, reading others' data counts more, and denials are no slips."""

_MAX_CHANGE_KNOWLEDGE = 10.0
_MIN_ADOPTERS = 3
_BULK_CALLS, _BULK_GAP = 30, 5.0
"""More calls than this, with fewer seconds between them on average, are bulk use."""


@dataclass(slots=True)
class Entry:
    """The events of a case that have one action and outcome; those from new networks or namespaces are kept apart.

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
            self.finding = Assessment._make((Evidence(*evidence), Excess._make(excess), *rest))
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
        grave: Its grave actions, as in `Incident`.
        grave_at: When each of them last occurred.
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
    grave: list[str] = field(default_factory=list)
    grave_at: dict[str, float] = field(default_factory=dict)

    def is_over(self, now: float, *, shadow: bool) -> bool:
        """Whether later events belong to a new case."""
        return abs(now - self.fed) > _MAX_PAUSE or now - self.opened > DAY or (self.shadow and not shadow)

    def add(self, event: Event, finding: Assessment, feedback: str, now: float, memory: ProfileStore) -> int:
        """Add an event. Return by how much the load has grown."""
        score, load = score_event(finding.evidence), 0
        self.count += 1
        if score >= self.top / 10:
            self.top, self.fed = max(self.top, score), now
        key = f"{name_habit(event)} {event.outcome} {finding.evidence.network > 1.5} {feedback}"
        if event.source == "kubernetes" and finding.evidence.place > 1.5:
            key += event.place
        entry = self.entries.get(key)
        if entry is None:
            entry = Entry(event, event, finding, score, event.time, event.time, feedback)
            if len(self.entries) >= memory.settings.max_steps:
                memory.dropped["max_steps"] += 1
                weakest = min(self.entries, key=lambda key: _rank(self.entries[key]))
                if _rank(self.entries[weakest]) >= _rank(entry):
                    return 0
                del self.entries[weakest]
            self.entries[key] = entry
            load, self.grown = _ENTRY_LOAD, True
        elif score > entry.score:
            entry.worst, entry.finding, entry.score, self.grown = event, finding, score, True
        entry.count += 1
        entry.start, entry.end = min(entry.start, event.time), max(entry.end, event.time)
        if event.target and event.target not in entry.targets:
            if len(entry.targets) < _MAX_TARGETS:
                entry.targets[event.target] = True
                load += 1
                self.grown |= len(entry.targets) == MIN_HARVEST
            else:
                entry.more_targets += 1
        return load

    def add_grave(self, actions: Sequence[str], now: float) -> None:
        """Add an event's grave actions. One that is new, or comes again after a pause, makes the next review report."""
        self.fed = max(self.fed, now)
        for action in actions:
            if now - self.grave_at.get(action, -math.inf) > _GRAVE_PAUSE:
                self.grave.append(action)
                self.grown = True
                self.told = 0.0
            self.grave_at[action] = now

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

    def is_full(self, max_bytes: int) -> bool:
        """Whether room must be made."""
        return self.load * _BYTES_PER_LOAD > max_bytes

    def list_surplus(self, now: float, max_bytes: int) -> list[str]:
        """Return the actors whose cases must go: those that are over, and the weakest beyond half of the room."""
        surplus, self.load = [], 0
        for actor, case in sorted(self.cases.items(), key=lambda item: (not item[1].status, -item[1].top)):
            load = sum(_ENTRY_LOAD + len(entry.targets) for entry in case.entries.values())
            if case.is_over(now, shadow=True) or (self.load + load) * _BYTES_PER_LOAD > max_bytes / 2:
                surplus.append(actor)
            else:
                self.load += load
        return surplus


def _rank(entry: Entry) -> tuple[bool, bool, float]:
    """Return an entry's claim to a place in a full case. An incident needs the steps that count, the grave first."""
    return entry.score > 0 and not entry.feedback, is_grave(entry.finding.evidence), entry.score


def is_change(entry: Entry) -> bool:
    """Whether a deployment could explain an entry: a program's new, low-risk action from its own network."""
    evidence = entry.finding.evidence
    usual = entry.worst.kind == "workload" and evidence.network <= 1.5
    return usual and evidence.first_seen > 1 and evidence.knowledge < _MAX_CHANGE_KNOWLEDGE


def excuse_changes(case: Case, memory: ProfileStore) -> None:
    """Take the novelty from the changes in a case that other programs have made since, too."""
    excused = [entry for entry in case.entries.values() if is_change(entry) and _is_rolled_out(entry, memory)]
    for entry in excused:
        volume = entry.finding.evidence.volume if _is_bulk(entry.finding.excess) else 1.0
        evidence = entry.finding.evidence._replace(first_seen=1.0, peers=1.0, place=1.0, hour=1.0, volume=volume)
        entry.finding, entry.score = entry.finding._replace(evidence=evidence), score_event(evidence)
        memory.excuse(entry.worst)
    if excused:
        case.top = max(entry.score for entry in case.entries.values())


def _is_bulk(excess: Excess) -> bool:
    """Whether a roll-out does not explain an excess: many targets, or many calls at once."""
    return excess.kind == "spread" or (excess.count > _BULK_CALLS and excess.span < _BULK_GAP * excess.count)


def _is_rolled_out(entry: Entry, memory: ProfileStore) -> bool:
    everybody = memory.groups.get(name_groups(entry.worst)[1])
    edge = everybody.actions.get(name_habit(entry.worst)) if everybody else None
    if edge is None:
        return False
    # The window in which the first began may have closed since.
    return edge.adopters + (edge.members if edge.windows <= 1 else -edge.members / 2) >= _MIN_ADOPTERS
