"""Plays scripts: single stories, such as an attack or a rare task, request by request."""

from collections.abc import Callable
from random import Random
from typing import Any, Literal

import numpy as np
from numpy.typing import NDArray

from sightline_secops.bench.company.background import find_region
from sightline_secops.bench.company.requests import ID_BYTES, ROW, Index, round_time
from sightline_secops.bench.company.resources import MAX_POOL, POOLS
from sightline_secops.bench.company.roster import HOUR, REGIONS, TEAMS, Actor, draw_address, draw_pod_address
from sightline_secops.bench.company.steps import Step

_WORKING = 0.15
"""Somebody with this presence is at work."""


class Stage:
    """What a script acts on. Stories begin within `hours`, which count from the time `start`.

    Attributes:
        random: The script's only source of chance.
        now: The time; each request moves it on.
        cast: Who was picked so far. Nobody is picked twice, as long as there is another.
    """

    def __init__(self, index: Index, teams: int, start: float, hours: range, random: Random) -> None:
        self._index, self._teams, self._start, self._hours = index, teams, start, hours
        self._rows: list[tuple[Any, ...]] = []
        self._by_role: dict[str, list[Actor]] = {}
        for actor in index.actors:
            if actor.presence[: max(hours.start, 72)].any():
                self._by_role.setdefault(actor.role, []).append(actor)
        self.random = random
        self.now = start
        self.cast: set[Actor] = set()

    def pick(self, *roles: str, team: str = "") -> Actor:
        """Return somebody of one of the roles who was active early in the run."""
        actors = [actor for role in roles for actor in self._by_role[role] if team in {"", actor.team}]
        actor = self.random.choice([actor for actor in actors if actor not in self.cast] or actors)
        self.cast.add(actor)
        return actor

    def begin(self, actor: Actor, when: Literal["working", "absent", "any"] = "any") -> None:
        """Set the time to one at which the actor is working or absent; to any, if there is none."""
        fitting = [hour for hour in self._hours if (actor.presence[hour] > _WORKING) == (when == "working")]
        hour = self.random.choice(fitting if fitting and when != "any" else self._hours)
        self.now = self._start + HOUR * (hour + self.random.random())

    def wait(self, min_s: float, max_s: float) -> None:
        """Let some seconds pass."""
        self.now += self.random.uniform(min_s, max_s)

    def draw_outsider(self) -> str:
        """Return a new public address, of the providers that employees and customers use."""
        return draw_address(self.random)

    def draw_pod(self) -> str:
        """Return a new address in the cluster."""
        return draw_pod_address(self.random)

    def draw_team(self, actor: Actor) -> str:
        """Return a team that is not the actor's."""
        return self.random.choice([team for team in TEAMS[: self._teams] if team != actor.team])

    def find_address(self, actor: Actor) -> str:
        """Return the address that the actor itself has now."""
        hour = min(int((self.now - self._start) // HOUR), len(actor.whereabouts) - 1)
        return actor.addresses[int(actor.whereabouts[hour])]

    def play(self, actor: Actor, *steps: Step, address: str = "", team: str = "", other_region: bool = False) -> None:
        """Make requests, by default from the actor's own address and for its team; `*` is any team each time."""
        random, index = self.random, self._index
        at, liking = index.add_address(address or self.find_address(actor)), random.randrange(MAX_POOL)
        elsewhere = random.randrange(2, len(REGIONS))
        for step in steps:
            if random.random() >= step.chance:
                continue
            pool, number = POOLS[step.pool], index.number_step(step)
            for repeat in range(max(1, round(step.times * random.uniform(0.6, 1.4)))):
                self.now += random.expovariate(1 / step.gap)
                owner = random.randrange(self._teams) if team == "*" else TEAMS.index(team or actor.team)
                target = random.randrange(MAX_POOL) if team == "*" or (pool.varied and repeat) else liking
                time = float(round_time(self.now, step.source == "cloudtrail"))
                region = elsewhere if other_region else find_region(owner)
                who = index.actor_numbers[actor]
                self._rows.append(
                    (time, random.randbytes(ID_BYTES), at, who, number, owner, target % pool.size, region)
                )

    def take_rows(self) -> NDArray[np.void]:
        """Return the requests that were made since the last call, in order of time."""
        rows: NDArray[np.void] = np.array(self._rows, ROW)
        self._rows = []
        return rows[np.argsort(rows["time"], kind="stable")]


Script = Callable[[Stage], None]
"""An attack. Its name is its kind, and its docstring says what happens."""
