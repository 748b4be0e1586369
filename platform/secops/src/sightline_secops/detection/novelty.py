"""How new an action, network, place or role is, for the actor and for its peers. Asked once for each window."""

import math
from dataclasses import dataclass

from sightline_secops.detection.clock import DAY, Clock
from sightline_secops.detection.event_features import is_page, name_groups, name_habit, weigh_event
from sightline_secops.detection.profile_store import NAME_BYTES, ProfileStore
from sightline_secops.detection.profiles import (
    ACTION,
    FOLDER,
    MIN_RISKY_FACTOR,
    NETWORK,
    PLACE,
    PREFIX,
    RISKY,
    ROLE,
    Edge,
    Habit,
    Meter,
    Moves,
    Profile,
)
from sightline_secops.detection.volume import PAGE_LIMITS, find_limits
from sightline_secops.model.events import Event

_GAINS = {ACTION: 4.0, NETWORK: 48.0, PLACE: 8.0, ROLE: 4.0, FOLDER: 16.0, PREFIX: 16.0}
"""What a first-seen edge adds to the factor 1, if the actor is entirely regular."""

_PERSON_DISCOUNT = 0.35
"""The part of that which is left for a person's new action without a mark: people try things, programs do not."""

_PEERS_GAIN, _NO_PRECEDENT = 1.5, 0.5
_MIN_PEERS, _MIN_COMMON_USERS = 3, 200
_MIN_RARITY = 0.02
_MAX_FOLDERS = 9

MANY_NETWORKS = 4
"""Travel does not explain this many new networks in one window."""

_ACCOUNT, _ROAMING = "account", str(NETWORK)
_MOVE_EXPONENTS = {str(PLACE): 0.25, str(FOLDER): 0.25, _ACCOUNT: 0.5, _ROAMING: 0.5}
_MIN_ODDS, _MAX_ODDS = 3.0, 400.0
"""The range to which a group's stays per move are clamped."""


@dataclass(frozen=True, slots=True)
class Novelty:
    """Opens the windows of an actor's edges, and sets the factors that hold until they close."""

    memory: ProfileStore
    clock: Clock
    knowledge: bool

    def score_visitor(self, event: Event) -> float | None:
        """Return the score of an unknown actor's event if that needs no profile: it is harmless, or hundreds do it."""
        _, knowledge, _ = weigh_event(event, knowledge=self.knowledge)
        everybody = self.memory.groups.get(name_groups(event)[1])
        edge = everybody.actions.get(name_habit(event)) if everybody else None
        common = edge is not None and edge.members + edge.adopters >= _MIN_COMMON_USERS
        if (common or knowledge < MIN_RISKY_FACTOR) and self.memory.receive_visitor(event.actor):
            return knowledge * (_MIN_RARITY if common else 1)
        return None

    def open_habit(self, actor: Profile, key: str, event: Event) -> Habit:
        """Return the habit of an event, which is new or whose window has closed."""
        memory, clock = self.memory, self.clock
        new = key not in actor.actions
        group, everybody = memory.open_groups(event, clock)
        habit = memory.open_habit(actor, key, clock)
        in_group, in_all = (memory.open_habit(peers, key, clock, shared=True) for peers in (group, everybody))
        damping = self._join(in_group, in_all, new=new)
        if not new:
            self._close_habit(habit, in_group)
        risk, habit.knowledge, habit.tactic = weigh_event(event, knowledge=self.knowledge)
        habit.source, in_group.knowledge, in_all.knowledge = event.source, habit.knowledge, habit.knowledge
        facet = RISKY if habit.knowledge >= MIN_RISKY_FACTOR else ACTION
        common = _measure_commonness((group, in_group), (everybody, in_all), new=new)
        rarity = max(_MIN_RARITY, (1 - 0.9 * common) / (1 + habit.weight) ** 2)
        # The riskier an action, the longer it takes to become a habit.
        habit.rarity = rarity ** (max(clock.maturity, actor.surprises[ACTION]) * (1 - risk / 2))
        habit.surprise, habit.peers, habit.debut = 0.0, 1.0, 0.0
        if is_page(event):
            actor.pages += new
            habit.limits = list(map(max, PAGE_LIMITS, find_limits(habit, in_group, denied=False), strict=False))
            return habit
        if not habit.windows:
            habit.rarity *= damping
            gain = _GAINS[ACTION] * (_PERSON_DISCOUNT if event.kind == "person" and not event.marks else 1)
            habit.surprise = gain * actor.surprises[facet] * (1 - common) ** 2 * damping
            habit.debut = min(1.0, 1.5 * actor.surprises[ACTION]) * (1 - common / 2) * damping
            peers = group if group.members >= _MIN_PEERS else everybody
            alone = (
                peers.surprises[facet] * (1 - common) * (_measure_uniqueness(in_group) + _measure_uniqueness(in_all))
            )
            unprecedented = in_all.members + in_all.adopters <= 1 and everybody.members >= _MIN_PEERS
            habit.peers += (_PEERS_GAIN * alone + _NO_PRECEDENT * clock.maturity**2 * unprecedented) * damping
        habit.limits = find_limits(habit, in_group, denied=event.outcome == "denied")
        return habit

    def open_context(self, actor: Profile, key: str, event: Event) -> Edge:
        """Return the edge of a network, place or role, which is new or whose window has closed."""
        memory, clock, facet = self.memory, self.clock, int(key[0])
        new = key not in actor.contexts
        group, everybody = memory.open_groups(event, clock)
        edge = memory.open_context(actor, key, clock)
        in_group, in_all = (memory.open_context(peers, key, clock, shared=True) for peers in (group, everybody))
        damping = self._join(in_group, in_all, new=new)
        if not new:
            edge.reopen(clock)
        else:
            # After a silence the clock jumps only with the third event, which must not make the edge a habit.
            edge.due += clock.age_at(event.time) - clock.age
        actor.networks += new and facet == NETWORK
        surprise = 0.0
        if not edge.windows:
            common = _measure_commonness((group, in_group), (everybody, in_all), new=new)
            surprise = actor.surprises[facet] * (1 - common) ** 2
            # An actor that has always been regular is still likely to do as its peers do, such as to travel.
            if facet != PREFIX and (group.members >= _MIN_PEERS or event.kind == "person"):
                surprise *= 0.6 + 0.4 * (group if group.members >= _MIN_PEERS else everybody).surprises[facet]
            if in_all.windows and facet == NETWORK:
                surprise /= 2 if event.kind == "person" else 1.4
            # Where the actor's own history says little, that of its group or of everybody stands in.
            if not in_group.windows and facet not in {FOLDER, PREFIX}:
                theirs = group.surprises[facet] if group.windows else everybody.surprises[facet] / 2
                unknown = 0.5 * max(0.0, 1 - in_all.members / (everybody.members + 1)) if in_all.windows else 1
                surprise += theirs * unknown / (1 + actor.weight) ** 2
        edge.surprise = _GAINS[facet] * surprise**2 * damping
        edge.surprise += (_follow_move(actor, group, key, event.source, clock) - 1) * (1 + edge.surprise) * damping
        if facet in {FOLDER, PREFIX} and new and actor.surprises[facet]:
            # One new folder may be a new task; several in a day are a search.
            actor.folders += 1
            edge.surprise += (math.sqrt(min(actor.folders, _MAX_FOLDERS)) - 1) * (1 + edge.surprise) * damping
        return edge

    def _close_habit(self, habit: Habit, in_group: Habit) -> None:
        length = habit.length
        learned = habit.reopen(self.clock)
        if learned:
            self.memory.size += 5 * NAME_BYTES * ((not habit.meters) + (not in_group.meters))
            habit.learn_volume(length)
            in_group.meters = in_group.meters or [Meter(), Meter(), Meter()]
            for ours, theirs in zip(habit.meters, in_group.meters, strict=True):
                theirs.peak += (ours.settled - theirs.peak) * (0.2 if theirs.peak else 1)
        else:
            habit.note_volume(length)
        self.memory.dropped["max_targets"] += habit.clear(self.memory.settings.max_targets // 2, learned=learned)

    def _join(self, in_group: Edge, in_all: Edge, *, new: bool) -> float:
        """Count the actor among the users of an edge. Return the discount for a roll-out: many begin at once."""
        surge = 0.0
        for edge in (in_group,) if in_group is in_all else (in_group, in_all):
            if self.clock.age >= edge.due:
                edge.reopen(self.clock)
            edge.adopters += new
            surge = max(surge, edge.adopters - edge.members / 2)
        return 1 / (1 + max(0.0, surge - 1.5) ** 2)


def _measure_uniqueness(edge: Edge) -> float:
    """Return 1 if an actor is the only user of an edge, and much less with each precedent."""
    return 1 / max(1, edge.members + edge.adopters) ** 2


def _measure_commonness(near: tuple[Profile, Edge], far: tuple[Profile, Edge], *, new: bool) -> float:
    """Return how usual an edge is among an actor's peers, from 0 to 1. For a small group, its whole kind stands in."""
    commonness = 0.0
    for (group, edge), trust in ((near, 1.0), (far, 0.6 if near[0].members < _MIN_PEERS else 0.0)):
        others = max(0, edge.members - (not new)) if edge.windows else 0
        commonness = max(commonness, trust * others / (others + 0.5 + group.members / 10))
    return commonness


def describe_moves(group: Profile | None, event: Event, actor: Profile | None) -> str:
    """Return a sentence on how seldom a group's members move as an event does; nothing if they often do."""
    account = actor and event.source == "cloudtrail" and is_new_account(actor, f"{PLACE}{event.place}")
    moves = group.moves.get(_ACCOUNT if account else str(PLACE)) if group else None
    if moves is None or moves.odds < 3 * _MIN_ODDS:
        return ""
    return f"In its group, about 1 visit in {moves.odds:,.0f} is to a new {'account' if account else 'place'}."


def _follow_move(actor: Profile, group: Profile, key: str, source: str, clock: Clock) -> float:
    """Count an actor's window in a network, place or folder, and return the factor for how seldom its peers move.

    That peers work somewhere does not make it usual to go there: each may keep to their own team's account.
    It is 1 for an edge that the actor has learned, and while the actor or the logs are too young to tell.
    Of networks, only the fourth new one in a window is a move, and those after it.
    """
    if key[0] not in _MOVE_EXPONENTS or clock.age < DAY or (actor.windows < 2 and key[0] != _ROAMING):
        return 1.0
    moved = {key[0]: not actor.contexts[key].windows}
    if key[0] == _ROAMING:
        moved[_ROAMING] &= actor.networks >= MANY_NETWORKS
    elif source == "cloudtrail":
        moved[_ACCOUNT] = moved[key[0]] and is_new_account(actor, key)
    factor = 1.0
    for kind, new in moved.items():
        moves = group.moves.setdefault(kind, Moves())
        # An actor counts once in a window, or else one search would teach that everybody moves.
        mark = f"{source} {kind} {new}"
        if mark not in actor.counted:
            actor.counted.append(mark)
            moves.count(new=new)
        if new:
            factor *= (min(max(moves.odds, _MIN_ODDS), _MAX_ODDS) / _MIN_ODDS) ** _MOVE_EXPONENTS[kind]
    return factor


def is_new_account(actor: Profile, place: str) -> bool:
    """Whether an actor has learned no region of the account in the key of a place."""
    account = place.partition("/")[0] + "/"
    return not any(edge.windows for name, edge in actor.contexts.items() if name.startswith(account))
