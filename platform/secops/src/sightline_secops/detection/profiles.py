"""What is remembered of an actor or a group. Each record learns from a window only after that has closed."""

import math
from dataclasses import dataclass, field

from sightline_secops.detection.clock import DAY, MAX_WINDOW, Clock

ACTION, NETWORK, PLACE, ROLE, RISKY, FOLDER, PREFIX = FACETS = range(7)
"""The facets of a profile. `RISKY` is a part of `ACTION`: an actor with many new reads may have few new writes.

A `FOLDER` is in Vault, and a `PREFIX` is a folder in S3.
"""

MIN_RISKY_FACTOR = 3.0

HALF_LIFE = 30 * DAY
_MAX_WITHHELD_WINDOWS = 2


@dataclass(slots=True)
class Edge:
    """Somebody used something: an action, a network, a place, a role or a folder.

    Attributes:
        due: The clock's age at which the open window closes.
        length: The length of that window.
        windows: How many windows were learned.
        weight: The same, with old and short windows counting less.
        suspect: Whether the open window is part of an incident.
        withheld: How many windows in a row were not learned for that reason.
        surprise: What using it adds to the factor of its signal, during the open window.
        members: In a group: how many actors had used it before the open window.
        adopters: In a group: how many more began in the open window.
    """

    due: float
    length: float
    windows: int = 0
    weight: float = 0.0
    suspect: bool = False
    withheld: int = 0
    surprise: float = 0.0
    members: int = 0
    adopters: int = 0

    def reopen(self, clock: Clock) -> bool:
        """Close the window and open the next. Return whether it was learned.

        A window of an incident is not, except for the third in a row: it was reported twice, and the change lasts.
        What several members of a group use is always learned.
        """
        learned = not self.suspect or self.withheld >= _MAX_WITHHELD_WINDOWS or self.members + self.adopters > 2
        if learned:
            self.windows += 1
            self.weight += 1
        self.members, self.adopters = self.members + self.adopters, 0
        self.withheld = self.withheld + 1 if self.suspect else 0
        length = clock.window
        elapsed = clock.age - self.due + self.length
        self.weight *= math.sqrt(self.length / length) * 0.5 ** (elapsed / HALF_LIFE)
        self.due, self.length, self.suspect = clock.age + length, length, False
        return learned


@dataclass(slots=True)
class Meter:
    """How high a count gets in a window.

    Attributes:
        peak: The highest count, slowly forgotten.
        settled: What `peak` was when the count last stood still. A count that keeps rising is compared with this.
        rises: How many records it has set since then.
        rests: How many windows have passed since the last record.
    """

    peak: float = 0.0
    settled: float = 0.0
    rises: int = 0
    rests: int = 0

    def learn(self, count: int, length: float) -> None:
        """Learn the count of a closed window."""
        if self.note(count, length):
            self.peak = float(count)
            return
        self.rests += 1
        self.peak = max(float(count), self.peak * (1 if self.rises else 0.97))
        if self.rests >= 4 or not self.rises:
            self.settled, self.rises = self.peak, 0

    def note(self, count: int, length: float) -> bool:
        """Count a record, and return whether the count is one. Records mean nothing while windows still grow."""
        if length < MAX_WINDOW or not 0 < 1.05 * self.peak < count:
            return False
        self.rises, self.rests = self.rises + 1, 0
        return True

    @property
    def creeps(self) -> bool:
        """Whether the count has risen too often for chance."""
        return self.rises >= 4

    @property
    def usual(self) -> float:
        """The count to compare with."""
        return self.settled if self.creeps else self.peak


@dataclass(slots=True)
class Habit(Edge):
    """An actor uses an action.

    Attributes:
        source: The log that has it.
        knowledge: The factor of the action's risk.
        tactic: The tactic of its technique.
        rarity: The discount for the actor's and its peers' habit.
        peers: The factor for an action that the peers do not use.
        count: The events of the open window.
        spread: Their different targets.
        fresh: How many of those were new.
        burst: The most events in one slot of five minutes.
        slot: When the current slot began.
        run: Its events.
        limits: Up to which `count`, `spread` and `burst` the volume is normal.
        meters: What was learned of these three; in a group, of its members. Empty before the first window closes.
        fresh_rate: The usual `fresh`.
        turn: The number of the open window, from 1.
        targets: The `turn` in which each was last used; negative while it is not learned.
        after: The same for the actions that came directly before.
        debut: How unusual its first calls are: 0 once it is learned or if many begin it, up to 1 for a regular actor.
        strays: The calls of the open window on objects in new folders.
    """

    source: str = ""
    knowledge: float = 1.0
    tactic: str = ""
    rarity: float = 1.0
    peers: float = 1.0
    count: int = 0
    spread: int = 0
    fresh: int = 0
    burst: int = 0
    slot: float = 0.0
    run: int = 0
    limits: list[float] = field(default_factory=list)
    meters: list[Meter] = field(default_factory=list)
    fresh_rate: float = 0.0
    turn: int = 1
    targets: dict[str, int] = field(default_factory=dict)
    after: dict[str, int] = field(default_factory=dict)
    debut: float = 0.0
    strays: int = 0

    def learn_volume(self, length: float) -> None:
        """Learn the counts of the window that has just closed."""
        self.meters = self.meters or [Meter(), Meter(), Meter()]
        for meter, count in zip(self.meters, (self.count, self.spread, self.burst), strict=True):
            meter.learn(count, length)
        self.fresh_rate += (self.fresh - self.fresh_rate) / min(self.windows, 2)

    def note_volume(self, length: float) -> None:
        """Count the records of a window that is not learned, or else an incident would hide part of a climb."""
        for meter, count in zip(self.meters, (self.count, self.spread, self.burst), strict=False):
            meter.note(count, length)

    def clear(self, max_targets: int, *, learned: bool) -> int:
        """Start the counts again, and keep or drop what was new. Return for how many targets there was no room."""
        self.count = self.spread = self.fresh = self.burst = self.run = self.strays = 0
        self.turn += 1
        self.targets, surplus = _settle(self.targets, max_targets, learned=learned)
        self.after, _ = _settle(self.after, 16, learned=learned)
        return surplus


def _settle(turns: dict[str, int], most: int, *, learned: bool) -> tuple[dict[str, int], int]:
    kept = {name: abs(turn) for name, turn in turns.items() if learned or turn > 0}
    surplus = max(0, len(kept) - most)
    return dict(sorted(kept.items(), key=lambda item: -item[1])[:most]) if surplus else kept, surplus


@dataclass(slots=True)
class Moves:
    """In how many of their windows a group's members stayed where they were known, and went somewhere new.

    `staying` and `moving` are those of the group's open window.
    """

    stayed: float = 0.0
    moved: float = 0.0
    staying: int = 0
    moving: int = 0

    def count(self, *, new: bool) -> None:
        """Count a member's window."""
        self.moving += new
        self.staying += not new

    def learn(self) -> None:
        """Learn the window that has closed."""
        self.stayed, self.moved = 0.97 * self.stayed + self.staying, 0.97 * self.moved + self.moving
        self.staying = self.moving = 0

    @property
    def odds(self) -> float:
        """How many stays come to one move."""
        return (self.stayed + 1) / (self.moved + 1)


@dataclass(slots=True)
class Profile(Edge):
    """An actor, a peer group, or all actors of one kind in one source. As an edge, it is its own activity.

    Attributes:
        actions: By `event_features.name_habit`.
        contexts: The edges of the other facets, each by its facet's digit and its name.
        surprises: For each facet, how surprising a new edge is, from 0 to 1.
        hours: For each hour of the day in UTC, the weight of the windows with events in it.
        active: A bit for each hour with events in the open window.
        odd: A bit for each hour in which events are surprising.
        previous: The last action.
        refused: How many events in a row were denied.
        sweep: How many actions were new, with less than ten minutes between them.
        swept: The clock's age at the last of them.
        folders: How many folders were new in the open window.
        networks: The same for networks.
        moves: Of a group, by the kind of move.
        counted: Of an actor, the kinds of stays and moves that its groups have counted in its open window.
        session: The `Event.session` of its last call from AWS's console.
        pages: How many services' pages were new in the open window.
    """

    actions: dict[str, Habit] = field(default_factory=dict)
    contexts: dict[str, Edge] = field(default_factory=dict)
    surprises: list[float] = field(default_factory=lambda: [0.0] * len(FACETS))
    hours: list[float] = field(default_factory=list)
    active: int = 0
    odd: int = 0
    previous: str = ""
    refused: int = 0
    sweep: int = 0
    swept: float = 0.0
    folders: int = 0
    networks: int = 0
    moves: dict[str, Moves] = field(default_factory=dict)
    counted: list[str] = field(default_factory=list)
    session: str = ""
    pages: int = 0

    def __post_init__(self) -> None:
        # An earlier release's snapshot lacks the facets that were added since.
        self.surprises += [0.0] * (len(FACETS) - len(self.surprises))

    def list_edges(self, facet: int) -> dict[str, Edge]:
        """Return the edges of a facet by their names."""
        if facet == ACTION:
            return dict(self.actions)
        if facet == RISKY:
            return {key: habit for key, habit in self.actions.items() if habit.knowledge >= MIN_RISKY_FACTOR}
        digit = str(facet)
        return {key[1:]: edge for key, edge in self.contexts.items() if key[0] == digit}

    def learn_hours(self, length: float) -> None:
        """Learn the hours of a closed window. An hour is odd if it and its neighbours were idle for three days."""
        share = length / MAX_WINDOW
        old = self.hours or [0.0] * 24
        self.hours = [weight * (1 - 0.03 * share) + share * (self.active >> at & 1) for at, weight in enumerate(old)]
        most = max(self.hours)
        used = [weight > most / 100 for weight in self.hours]
        idle = (at for at in range(24) if not (used[at - 1] or used[at] or used[(at + 1) % 24]))
        self.odd = sum(1 << at for at in idle) if most >= 2 else 0
