"""Generates the audit events of an invented company, with attacks among them, and writes them as log files.

A seed always gives the same run.
"""

import datetime as dt
import gzip
import inspect
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path
from random import Random
from typing import Any

import msgspec
import numpy as np
from numpy.typing import NDArray

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_core.garbage_collector import pause_collection
from sightline_secops.bench.attacks import SCRIPTS, slow_poisoning
from sightline_secops.bench.company.background import Background, Habit, form_habits
from sightline_secops.bench.company.console_sessions import EVENTS_PER_SESSION, visit_console
from sightline_secops.bench.company.rare_tasks import PREPARE_ROLL_OUT, RARE_TASKS
from sightline_secops.bench.company.requests import ROW, Index
from sightline_secops.bench.company.roster import DAY, HOUR, PEOPLE, PLATFORM, TEAMS, Actor, ActorFactory
from sightline_secops.bench.company.routines import NEW_VERSION
from sightline_secops.bench.company.script_player import Script, Stage
from sightline_secops.bench.ground_truth import LOGS, TRUTH, Episode, format_truth
from sightline_secops.model.events import Event, Source
from sightline_secops.model.settings import Settings

EPISODES_PER_RUN = 10
MIN_DAYS = 5
POISONING = "slow-poisoning"

_FIRST_MONDAY = dt.datetime(2026, 3, 2, tzinfo=dt.UTC).timestamp()
_SHADOW_HOURS = int(Settings().shadow_s // HOUR)
_HOURS_AT_ONCE = 6
_BATCH = 4000
_DAILY_EVENTS_PER_TEAM = 5900


@dataclass(frozen=True, slots=True)
class RollOut:
    """A harmless change from the time `start` on, and the actors whose behaviour it changes."""

    start: float
    actors: frozenset[str]


@dataclass(frozen=True, slots=True)
class Run:
    """A generated company from the time `start` on. Its events are drawn whenever they are asked for."""

    start: float
    days: int
    episodes: tuple[Episode, ...]
    roll_out: RollOut | None
    _seed: int
    _index: Index
    _background: Background
    _scripted: NDArray[np.void]
    sessions: tuple[Episode, ...] = ()
    """The harmless visits to AWS's console after the shadow period."""

    def batches(self) -> Iterator[list[Event]]:
        """Yield the events in order of time."""
        for rows in self._draw():
            with pause_collection():
                events = self._index.build_events(rows)
            for first in range(0, len(events), _BATCH):
                yield events[first : first + _BATCH]

    def records(self) -> Iterator[tuple[float, Source, dict[str, Any]]]:
        """Yield the time, the source and the raw record of the same events."""
        for rows in self._draw():
            for time, (source, record) in zip(rows["time"].tolist(), self._index.build_records(rows), strict=True):
                yield time, source, record

    def _draw(self) -> Iterator[NDArray[np.void]]:
        random, later = np.random.default_rng(self._seed), self._scripted
        for hour in range(0, self.days * 24, _HOURS_AT_ONCE):
            rows = np.concatenate(
                [later, self._background.draw(range(hour, hour + _HOURS_AT_ONCE), self.start, random)]
            )
            rows = rows[np.argsort(rows["time"], kind="stable")]
            due = np.searchsorted(rows["time"], self.start + (hour + _HOURS_AT_ONCE) * HOUR)
            later = rows[due:]
            yield rows[:due]


def generate(
    seed: int,
    *,
    events: int = 1_000_000,
    days: int = 14,
    attacks: Sequence[Script] = SCRIPTS,
    threefold: bool = False,
    roll_out: bool = False,
    poisoning: bool = False,
    console: bool = True,
) -> Run:
    """Plan a run of about `events` harmless events over at least `MIN_DAYS`; the company's size follows from both.

    Args:
        seed: Decides everything; not negative.
        events: Their number under normal load.
        days: The length of the run.
        attacks: The attacks of which ten are played after the shadow period.
        threefold: In the second half of the run, everybody does three times as much, also of the rare work.
        roll_out: On a working day after the middle, all services change at once, and each team starts a new one.
        poisoning: Adds an attack that grows slowly over the ten days after the shadow period.
        console: Adds harmless visits to AWS's console, on top of `events` and at the same rate under any load.
    """
    # Each part has its own generator, so that the company is the same with any attacks.
    hiring, drifting, working, attacking, browsing = (Random(f"{seed} {part}") for part in range(5))  # noqa: S311 - no secrets
    start, hours = _FIRST_MONDAY + seed % 7 * DAY, days * 24
    teams = min(max(events // days // _DAILY_EVENTS_PER_TEAM, 3), len(TEAMS))
    factory = ActorFactory(hiring, start, days)
    actors = factory.create_all(TEAMS[:teams], customers=330 * teams)
    changes_at = next(day for day in range(days // 2, days) if (seed + day) % 7 < 5 or day == days - 1) * 24 + 14
    if roll_out:
        actors += [factory.start_program(f"{team}-flags", "service", team, changes_at) for team in TEAMS[:teams]]
    habits = [habit for actor in actors for habit in form_habits(actor, hours, drifting)]
    changed = [actor for actor in actors if roll_out and actor.role in {"service", "ci"}]
    habits += [
        Habit(actor, NEW_VERSION, NEW_VERSION.rate, changes_at, hours) for actor in changed if actor.role != "ci"
    ]
    load = np.where(threefold & (np.arange(hours) >= days // 2 * 24), 3.0, 1.0)
    index = Index(actors)
    background = Background(index, habits, drifting, teams=teams, events=events, load=load)

    stage = Stage(index, teams, start, range(_SHADOW_HOURS + 1, hours - 12), attacking)
    played = [_play(script, stage) for script in _choose_scripts(attacks, seed)]
    if poisoning:
        stage.now = start + _SHADOW_HOURS * HOUR
        played.append(_play(slow_poisoning, stage))
    played = [(script, rows[rows["time"] < start + days * DAY]) for script, rows in played]
    truth = [_build_episode(script, rows, index) for script, rows in played]

    stage = Stage(index, teams, start, range(hours), working)
    _play_rare_tasks(stage, load * teams / len(TEAMS), start)
    rare_rows, deployment = stage.take_rows(), _deploy(stage, changed, start + changes_at * HOUR)
    names = frozenset(event.actor for event in index.parse(deployment))
    announced = RollOut(start + changes_at * HOUR, names) if roll_out else None
    stage = Stage(index, teams, start, range(hours - 1), browsing)
    visits = [_play(visit_console, stage) for _ in range(events // EVENTS_PER_SESSION if console else 0)]
    sessions = [_build_episode(script, rows, index) for script, rows in visits]
    scripted = np.concatenate([rare_rows, deployment, *(rows for _, rows in played + visits)], dtype=ROW)
    return Run(
        start,
        days,
        tuple(sorted(truth, key=lambda episode: episode.start)),
        announced,
        seed,
        index,
        background,
        scripted,
        tuple(session for session in sessions if session.start > start + _SHADOW_HOURS * HOUR),
    )


def _choose_scripts(scripts: Sequence[Script], seed: int) -> list[Script]:
    """Take turns, so that consecutive seeds play every script equally often."""
    return [scripts[(seed * EPISODES_PER_RUN + turn) % len(scripts)] for turn in range(EPISODES_PER_RUN) if scripts]


def _play(script: Script, stage: Stage) -> tuple[Script, NDArray[np.void]]:
    script(stage)
    return script, stage.take_rows()


def _build_episode(script: Script, rows: NDArray[np.void], index: Index) -> Episode:
    """Return the truth about an attack. Its rows get the IDs that the parser derives for records without one."""
    events = index.parse(rows)
    rows["id"] = [bytes.fromhex(event.id) for event in events]
    kind, story = script.__name__.strip("_").replace("_", "-"), " ".join((inspect.getdoc(script) or "").split())
    actors = tuple(dict.fromkeys(event.actor for event in events))
    return Episode(kind, kind, tuple(event.id for event in events), story, actors, events[0].time, events[-1].time)


def _play_rare_tasks(stage: Stage, load: NDArray[np.float64], start: float) -> None:
    """Play the rare tasks; `load` has a factor for their rates in each hour."""
    random, peak = stage.random, load.max()
    for rare in RARE_TASKS:
        for _ in range(int(rare.rate * peak * len(load) / 24 * 5 / 7 + random.random())):
            stage.cast.clear()
            actor = stage.pick(*rare.roles)
            stage.begin(actor, "working")
            if random.random() * peak < load[int((stage.now - start) // HOUR)]:
                helps = actor.team == PLATFORM and actor.role in PEOPLE and random.random() < 0.7
                stage.play(
                    actor, *rare.task, team=stage.draw_team(actor) if helps else "", other_region=rare.other_region
                )


def _deploy(stage: Stage, changed: list[Actor], start: float) -> NDArray[np.void]:
    """Return the requests with which pipelines and services begin the roll-out."""
    for actor in changed:
        stage.now = start
        stage.wait(0, HOUR / 2)
        stage.play(actor, *(PREPARE_ROLL_OUT if actor.role == "ci" else NEW_VERSION.task))
    return stage.take_rows()


def write_run(run: Run, folder: Path) -> int:
    """Write a gzip file for each source and hour, and last the truth. Return the number of events.

    CloudTrail's files have a list of `Records`, the others have JSON lines.

    Raises:
        SightlineError: the folder is not empty, or cannot be written.
    """
    count = 0
    try:
        if folder.exists() and any(folder.iterdir()):
            raise SightlineError("the folder is not empty", where=str(folder), help="name a new folder")
        for hour, entries in groupby(run.records(), key=lambda entry: int(entry[0] // HOUR)):
            by_source: dict[str, list[dict[str, Any]]] = {}
            for _, source, record in entries:
                by_source.setdefault(source, []).append(record)
                count += 1
            began = dt.datetime.fromtimestamp(hour * HOUR, dt.UTC)
            for name, records in by_source.items():
                _write_file(folder / LOGS / name / f"{began:%Y/%m/%d}" / f"{began:%Y%m%dT%H%MZ}", name, records)
        atomic_files.write_bytes(folder / TRUTH, format_truth(run.episodes))
    except OSError as error:
        raise SightlineError("cannot write the logs", where=str(folder), why=error.strerror or "") from error
    return count


def _write_file(stem: Path, source: str, records: list[dict[str, Any]]) -> None:
    if source == "cloudtrail":
        suffix, content = ".json.gz", msgspec.json.encode({"Records": records})
    else:
        suffix, content = ".jsonl.gz", b"".join(msgspec.json.encode(record) + b"\n" for record in records)
    stem.parent.mkdir(parents=True, exist_ok=True)
    stem.with_suffix(suffix).write_bytes(gzip.compress(content, compresslevel=4, mtime=0))
