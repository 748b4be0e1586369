"""All profiles, within a limit of size."""

import math
from dataclasses import dataclass, field
from itertools import islice

from sightline_secops.detection.clock import DAY, Clock
from sightline_secops.detection.event_features import (
    MANY_ACTORS,
    MANY_ADDRESSES,
    find_network,
    is_object,
    name_contexts,
    name_folder,
    name_groups,
    name_habit,
)
from sightline_secops.detection.profiles import (
    ACTION,
    FACETS,
    FOLDER,
    NETWORK,
    PLACE,
    PREFIX,
    RISKY,
    Edge,
    Habit,
    Profile,
)
from sightline_secops.model.events import Event
from sightline_secops.model.settings import LIMITS, Settings

PROFILE_BYTES, HABIT_BYTES, EDGE_BYTES, NAME_BYTES = 1100, 900, 260, 100
"""Estimates of the memory that each record takes."""
_LEARNED_BYTES = 1300
_GROUP_ROOM = 16
_CROWDED = 10_000
"""From `_CROWDED` profiles on, an actor with a single event is only remembered by name."""
_MAX_IDLE_TIME = 90 * DAY


@dataclass(slots=True)
class ProfileStore:
    """The profiles of actors and of groups. Newcomers have their own share of the room, and displace only each other.

    Attributes:
        actors: By name.
        groups: By `event_features.name_groups`.
        visitors: Recent actors without a profile, once there are many with one.
        size: An estimate of the profiles' bytes.
        named: The clock's age at which events first named each cluster, and any object in S3.
        settings: Those of the running detector, for their limits. They are not stored.
        dropped: What each limit has dropped, in all parts of the running detector. It is not stored.
    """

    actors: dict[str, Profile] = field(default_factory=dict)
    groups: dict[str, Profile] = field(default_factory=dict)
    visitors: dict[str, bool] = field(default_factory=dict)
    size: int = 0
    named: dict[str, float] = field(default_factory=dict)
    settings: Settings = field(default_factory=Settings, compare=False)
    dropped: dict[str, int] = field(default_factory=lambda: dict.fromkeys(LIMITS, 0), compare=False)

    def receive_visitor(self, name: str) -> bool:
        """Whether an unknown actor may go without a profile: among many actors, only a second event earns one."""
        if len(self.actors) < _CROWDED or self.visitors.pop(name, False):
            return False
        if len(self.visitors) >= self.settings.max_visitors:
            surplus = len(self.visitors) - self.settings.max_visitors // 2
            self.visitors = dict(islice(self.visitors.items(), surplus, None))
            self.dropped["max_visitors"] += surplus
        self.visitors[name] = True
        return True

    def is_newly_named(self, name: str, now: float, span: float) -> bool:
        """Note that an event names something. Return whether that began within `span`, after over a day without it."""
        since = self.named.setdefault(name, now)
        return since > DAY and now - since < span

    def open_actor(self, name: str, clock: Clock) -> Profile:
        """Return the profile of an actor, with an open window."""
        profile = self.actors.get(name) or self._add_profile(self.actors, name, clock)
        if clock.age >= profile.due:
            length = profile.length
            if profile.reopen(clock):
                if not profile.hours:
                    self.size += _LEARNED_BYTES
                profile.learn_hours(length)
            profile.active = profile.folders = profile.networks = profile.pages = 0
            profile.counted.clear()
            _forget(profile, clock)
            profile.surprises = [_measure_regularity(profile, facet, clock) for facet in FACETS]
        return profile

    def open_groups(self, event: Event, clock: Clock) -> tuple[Profile, Profile]:
        """Return the profiles of an event's peer group, and of all actors of its kind in its source."""
        group, everybody = name_groups(event)
        return self._open_group(group, clock), self._open_group(everybody, clock)

    def open_habit(self, profile: Profile, key: str, clock: Clock, *, shared: bool = False) -> Habit:
        """Return a habit, which is added if it is new. The profile of a group is `shared`."""
        habit = profile.actions.get(key)
        if habit is None:
            window = clock.window
            habit = self._add_edge(profile.actions, key, Habit(clock.age + window, window), shared=shared)
            self.size += HABIT_BYTES + len(key)
        return habit

    def open_context(self, profile: Profile, key: str, clock: Clock, *, shared: bool = False) -> Edge:
        """Return the edge of a network, place or role, which is added if it is new."""
        edge = profile.contexts.get(key)
        if edge is None:
            window = clock.window
            edge = self._add_edge(profile.contexts, key, Edge(clock.age + window, window), shared=shared)
            self.size += EDGE_BYTES + len(key)
        return edge

    def find_network_edge(self, event: Event) -> Edge | None:
        """Return the edge from an event's actor to its network, if there is one."""
        actor = self.actors.get(event.actor)
        return actor.contexts.get(f"{NETWORK}{find_network(event.address)}") if actor else None

    def knows_network(self, event: Event, clock: Clock) -> bool:
        """Whether an event has no network, or one that was learned for its actor. It changes nothing."""
        is_group = event.kind == "anonymous" and event.actor.startswith((MANY_ADDRESSES, MANY_ACTORS))
        if is_group or event.address == event.actor or not find_network(event.address):
            return True
        return _is_learned(self.find_network_edge(event), clock)

    def is_control_plane(self, event: Event, clock: Clock) -> bool:
        """Whether an event comes from a network that was learned for Kubernetes' own services."""
        services = self.groups.get(name_groups(event._replace(kind="service"))[1])
        return _is_learned(
            services.contexts.get(f"{NETWORK}{find_network(event.address)}") if services else None, clock
        )

    def count_namespace_windows(self, place: str, clock: Clock) -> int:
        """Return in how many closed windows a place in Kubernetes was used, by the kind of actor that used it most."""
        groups = filter(None, (self.groups.get(f"kubernetes {kind} ") for kind in ("person", "workload", "service")))
        edges = (group.contexts.get(f"{PLACE}{place}") for group in groups)
        return max((edge.windows + (clock.age >= edge.due) for edge in edges if edge), default=0)

    def withhold(self, event: Event) -> None:
        """Keep the open windows of what an event of an incident used from being learned."""
        actor = self.actors.get(event.actor)
        if actor is None:
            return
        actor.suspect = True
        key, contexts = name_habit(event), name_contexts(event.address, event.place, event.via, event.cluster)
        if is_object(event):
            contexts = (*contexts, name_folder(event))
        for profile in (actor, *filter(None, map(self.groups.get, name_groups(event)))):
            for edge in (profile.actions.get(key), *map(profile.contexts.get, contexts)):
                if edge:
                    edge.suspect = True

    def excuse(self, event: Event) -> None:
        """Let an event's action and place surprise no more in their open windows."""
        actor = self.actors.get(event.actor)
        if actor is None:
            return
        if habit := actor.actions.get(name_habit(event)):
            habit.surprise, habit.peers, habit.debut = 0.0, 1.0, 0.0
        if place := actor.contexts.get(f"{PLACE}{event.place}"):
            place.surprise = 0.0

    def make_room(self) -> None:
        """Measure the profiles again, as `size` only grows, and free a tenth of the room.

        The newcomers that came first are dropped and, only if the established fill their share, the least active.
        """
        limit, tables = self.settings.max_profile_bytes, (self.actors, self.groups)
        everyone = [(table, name, self.trim(table[name]) + len(name)) for table in tables for name in table]
        everyone.sort(key=lambda item: -_rank(item[0][item[1]]))
        reserved = min(0.1 * limit, sum(size for table, name, size in everyone if not table[name].windows))
        taken = min(0.9 * limit - reserved, sum(size for table, name, size in everyone if table[name].windows))
        room, self.size = {True: taken, False: 0.9 * limit - taken}, 0
        for table, name, size in everyone:
            established = table[name].windows > 0
            if size <= room[established]:
                room[established] -= size
                self.size += size
            else:
                del table[name]
                self.dropped["max_profile_bytes"] += 1

    def trim(self, profile: Profile) -> int:
        """Return the size of a profile, after dropping its least established habits beyond a twentieth of the room."""
        size = PROFILE_BYTES + (_LEARNED_BYTES if profile.hours else 0)
        size += EDGE_BYTES * len(profile.contexts) + sum(map(len, profile.contexts))
        for key, habit in sorted(profile.actions.items(), key=lambda item: -_rank(item[1])):
            more = measure_habit(habit) + len(key)
            if size + more > self.settings.max_profile_bytes // 20:
                del profile.actions[key]
                self.dropped["max_profile_bytes"] += 1
            else:
                size += more
        return size

    def _add_edge[E: Edge](self, edges: dict[str, E], key: str, edge: E, *, shared: bool) -> E:
        limit = self.settings.max_habits * (_GROUP_ROOM if shared else 1)
        if len(edges) >= limit:
            surplus = len(edges) - limit // 2
            for name in sorted(edges, key=lambda name: (edges[name].windows > 0, _rank(edges[name])))[:surplus]:
                del edges[name]
            self.dropped["max_habits"] += surplus
        edges[key] = edge
        return edge

    def _open_group(self, key: str, clock: Clock) -> Profile:
        profile = self.groups.get(key) or self._add_profile(self.groups, key, clock)
        if clock.age >= profile.due:
            profile.reopen(clock)
            for moves in profile.moves.values():
                moves.learn()
            _forget(profile, clock)
            profile.members = max((edge.members + edge.adopters for edge in profile.actions.values()), default=0)
            profile.surprises = [_measure_likeness(profile, facet, clock) for facet in FACETS]
        return profile

    def _add_profile(self, table: dict[str, Profile], name: str, clock: Clock) -> Profile:
        window = clock.window
        profile = table[name] = Profile(clock.age + window, window)
        self.size += PROFILE_BYTES + len(name)
        return profile


def _is_learned(edge: Edge | None, clock: Clock) -> bool:
    # A window that has closed is only counted at the edge's next use.
    return edge is not None and (edge.windows > 0 or (clock.age >= edge.due and not edge.suspect))


def _rank(edge: Edge) -> float:
    """Return the eviction priority; the lowest goes first. Each learned window counts as a day of recency."""
    return edge.due + DAY * min(30, edge.weight + edge.members)


def _forget(profile: Profile, clock: Clock) -> None:
    for edges in (profile.actions, profile.contexts):
        for name in [name for name, edge in edges.items() if clock.age - edge.due > _MAX_IDLE_TIME]:
            del edges[name]


def measure_habit(habit: Habit) -> int:
    """Return an estimate of a habit's bytes."""
    names = len(habit.targets) + len(habit.after) + (5 if habit.meters else 0)
    return HABIT_BYTES + NAME_BYTES * names + sum(map(len, habit.targets))


def _measure_regularity(actor: Profile, facet: int, clock: Clock) -> float:
    """Return how surprising a new edge is. As in Good-Turing, those seen once predict how many new ones are to come."""
    if not actor.windows:
        return 0.0
    edges = actor.list_edges(facet)
    # An actor's first folder says no more than its first use of a secret.
    if facet in {FOLDER, PREFIX} and not edges:
        return 0.0
    once = sum(not edge.windows for edge in edges.values())
    expected = once / (actor.weight + 0.01)
    return (
        math.sqrt(clock.maturity)
        * actor.weight
        / (actor.weight + 1.5)
        / (1 + expected * (1 if facet == ACTION else 3 if facet == RISKY else 4))
    )


def _measure_likeness(group: Profile, facet: int, clock: Clock) -> float:
    """Return how surprising an edge is that no member has: little, if many edges belong to one member alone."""
    users = [edge.members + edge.adopters for edge in group.list_edges(ACTION if facet == RISKY else facet).values()]
    shared = sum(count for count in users if count > 1) / (sum(users) + 2)
    own = users.count(1) / 2
    if facet == RISKY:
        own = 1.5 * sum(edge.members + edge.adopters <= 2 for edge in group.list_edges(RISKY).values())
    return clock.maturity * group.weight / (group.weight + 1.5) * shared**2 / (1 + own / (group.members + 1))
