"""Draws the daily work of everybody, some hours at a time."""

from collections.abc import Iterator, Sequence
from random import Random
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from sightline_secops.bench.company.requests import ID_BYTES, ROW, Index, round_time
from sightline_secops.bench.company.resources import POOLS
from sightline_secops.bench.company.roster import HOUR, PEOPLE, PLATFORM, TEAMS, Actor
from sightline_secops.bench.company.routines import ROUTINES, Routine

_SCHEDULED = ("job", "scanner")
_DRIFT = 0.1
"""The share of habits that begin during a run; half as many end."""


class Habit(NamedTuple):
    """An actor's routine, at its own rate, from the hour `since` to the hour `until`."""

    actor: Actor
    routine: Routine
    rate: float
    since: int
    until: int


def form_habits(actor: Actor, hours: int, random: Random) -> Iterator[Habit]:
    """Yield the habits of an actor. Their rates are heavy-tailed, except those of scheduled jobs."""
    for routine in ROUTINES.get(actor.role) or ROUTINES[actor.name]:
        if random.random() < routine.share:
            spread = 0.0 if actor.role in _SCHEDULED else 0.3 if actor.role in {"node", "controller", "aws"} else 0.9
            drift = random.random() if routine.share < 1 else 1.0
            since = random.randrange(hours) if drift < _DRIFT else 0
            until = random.randrange(hours) if _DRIFT <= drift < 1.5 * _DRIFT else hours
            yield Habit(actor, routine, routine.rate * random.lognormvariate(0, spread), since, until)


class Background:
    """Habits as arrays. Their rates are scaled so that about `events` requests are made, before `load` multiplies them.

    `load` has a factor for each hour of the run.
    """

    def __init__(
        self,
        index: Index,
        habits: Sequence[Habit],
        random: Random,
        *,
        teams: int,
        events: int,
        load: NDArray[np.float64],
    ) -> None:
        self._index, self._teams, self._load = index, teams, load
        self._presence = np.array([actor.presence for actor in index.actors], dtype=np.float32)
        self._whereabouts = np.array([actor.whereabouts for actor in index.actors], dtype=np.int16)
        self._replicas = np.array([actor.replicas for actor in index.actors])
        self._actor = np.array([index.actor_numbers[habit.actor] for habit in habits])
        self._rate, self._since, self._until = np.array([habit[2:] for habit in habits]).T
        self._scheduled = np.array([habit.actor.role in _SCHEDULED for habit in habits])
        self._first_team, self._team_count = np.array([_choose_teams(habit, teams, random) for habit in habits]).T
        # A program uses few resources; a person has favourites, but may use all.
        self._narrow = np.array([habit.actor.role in {"service", "job"} for habit in habits])
        self._favourite = np.array([random.randrange(1000) for _ in habits])

        tasks = list(dict.fromkeys(habit.routine.task for habit in habits))
        numbers = {task: number for number, task in enumerate(tasks)}
        task_of = np.array([numbers[habit.routine.task] for habit in habits])
        bounds = np.cumsum([0, *map(len, tasks)])
        self._first_step, self._step_count = bounds[task_of], np.diff(bounds)[task_of]
        steps = [step for task in tasks for step in task]
        self._step = np.array([index.number_step(step) for step in steps])
        self._times, self._chance, self._gap = np.array([(step.times, step.chance, step.gap) for step in steps]).T
        self._pool_size = np.array([POOLS[step.pool].size for step in steps])
        self._varied = np.array([POOLS[step.pool].varied for step in steps])
        self._in_aws = np.array([step.source == "cloudtrail" for step in steps])

        sizes = np.add.reduceat(self._times * self._chance, bounds[:-1])[task_of]
        expected = sizes * sum(self._find_rates(hour) for hour in range(len(load)))
        fixed = expected[self._scheduled].sum()
        self._rate *= np.where(self._scheduled, 1, max(events - fixed, events / 4) / (expected.sum() - fixed))

    def draw(self, hours: range, start: float, random: np.random.Generator) -> NDArray[np.void]:
        """Return the requests of the sessions that begin in some hours after the time `start`, unsorted."""
        rates = np.array([self._find_rates(hour) * self._load[hour] for hour in hours])
        counts = np.where(self._scheduled, np.round(rates), random.poisson(rates)).astype(np.intp)
        hour, habit = np.divmod(np.repeat(np.arange(counts.size), counts.ravel()), counts.shape[1])
        hour += hours.start
        actor, (minute, replica, away, liking) = self._actor[habit], random.random((4, len(habit)))
        begins = start + HOUR * (hour + np.where(self._scheduled[habit], minute / 12, minute))
        address = (
            self._index.first_addresses[actor]
            + self._whereabouts[actor, hour]
            + (replica**2 * self._replicas[actor]).astype(np.intp)
        )
        team = (self._first_team[habit] + (away**1.5 * self._team_count[habit]).astype(np.intp)) % self._teams

        session, position = _expand(self._step_count[habit])
        step = self._first_step[habit][session] + position
        made = random.random(len(step)) < self._chance[step]
        planned, repeat = _expand(made * random.geometric(1 / self._times[step]))
        session, step = session[planned], step[planned]

        gaps = random.exponential(self._gap[step])
        elapsed = np.cumsum(gaps)
        before = (elapsed - gaps)[np.searchsorted(session, session)]
        liking = np.where(self._varied[step] & (repeat > 0), random.random(len(step)), liking[session])
        size, habit = self._pool_size[step], habit[session]
        choice = (liking**3 * np.where(self._narrow[habit], np.minimum(size, 2), size)).astype(np.intp)

        rows = np.zeros(len(step), ROW)
        rows["time"] = round_time(begins[session] + elapsed - before, self._in_aws[step])
        rows["id"] = np.frombuffer(random.bytes(ID_BYTES * len(rows)), ROW["id"], len(rows))
        rows["actor"], rows["address"], rows["team"] = actor[session], address[session], team[session]
        rows["step"], rows["target"] = self._step[step], (self._favourite[habit] + choice) % size
        rows["region"] = find_region(rows["team"])
        return rows

    def _find_rates(self, hour: int) -> NDArray[np.float64]:
        rates: NDArray[np.float64] = self._rate * self._presence[self._actor, hour]
        return np.where((self._since <= hour) & (hour < self._until), rates, 0)


def find_region(team: int | NDArray[np.intp]) -> int | NDArray[np.intp]:
    """Return the region in which a team has its resources: one of the first two."""
    return team % 2


def _choose_teams(habit: Habit, teams: int, random: Random) -> tuple[int, int]:
    """Return the first team whose resources a habit concerns, and how many there are."""
    if not habit.routine.abroad:
        return TEAMS.index(habit.actor.team), 1
    if habit.actor.team == PLATFORM and habit.actor.role != "service":
        return random.randrange(teams), min(teams, 4) if habit.actor.role == "node" else teams
    return TEAMS.index(habit.actor.team) + random.randrange(1, teams), 3 if habit.actor.role in PEOPLE else 1


def _expand(counts: NDArray[np.intp]) -> tuple[NDArray[np.intp], NDArray[np.intp]]:
    """Return each index as often as its count says, and the number of each such repeat."""
    owners = np.repeat(np.arange(len(counts)), counts)
    return owners, np.arange(len(owners)) - (np.cumsum(counts) - counts)[owners]
