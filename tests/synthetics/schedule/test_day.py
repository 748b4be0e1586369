"""A simulated day: three runners that are killed, frozen and cut off, with runs that are too long, and maintenance."""

import datetime as dt
import random
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import pairwise

import pytest

from sightline_synthetics.check_model import Check
from sightline_synthetics.schedule.scheduler import Job, Lane, Scheduler
from sightline_synthetics.schedule.slots import State, find_slot
from sightline_synthetics.schedule.windows import Recurrence, Window
from tests.synthetics.schedule.world import MIDNIGHT, World, finish

WINDOWS = (
    Window(name="once", start=MIDNIGHT + 1000, duration_s=900),
    Window(name="nightly", start=Recurrence(dt.time(1), dt.UTC), duration_s=600, tags=frozenset({"payments"})),
)


@dataclass
class Run:
    job: Job
    start: float
    end: float
    run_id: str | None = None


@dataclass
class Host:
    name: str
    checks: Sequence[Check]
    step_s: int
    scheduler: Scheduler | None = None
    runs: dict[Lane, Run] = field(default_factory=dict)
    absent_until: float = 0
    cut_until: float = 0


def disturb(world: World, host: Host, chance: random.Random, seen: Counter[str], *, outage: bool) -> None:
    dice = chance.random() * 30 / host.step_s
    if outage or dice < 0.004:
        for run in host.runs.values():
            run.end = world.now
        host.scheduler, host.runs = None, {}
        host.absent_until = world.now + (3600 if outage else chance.choice([0, 30, 900]))
        seen["kills"] += 1
    elif dice < 0.008:
        host.absent_until = world.now + chance.uniform(1, 12) * host.step_s
        seen["pauses"] += 1
    elif dice < 0.012:
        host.cut_until = world.now + chance.uniform(1, 12) * host.step_s
        seen["cuts"] += 1


def work(world: World, host: Host, chance: random.Random, runs: list[Run], *, starting: bool) -> None:
    world.connect(host.name).cut = world.now < host.cut_until
    host.scheduler = scheduler = host.scheduler or world.start(host.name, host.checks, WINDOWS)
    for lane, run in list(host.runs.items()):
        if run.end <= world.now:
            run.run_id = finish(scheduler, host.runs.pop(lane).job)
    if not starting or chance.random() < 0.25:
        scheduler.maintain()
    scheduler.tick()
    for lane in Lane:
        if starting and lane not in host.runs and (job := scheduler.take(lane)):
            duration = 2 * job.check.budget_s * (chance.random() if chance.random() < 0.2 else 0.05)
            host.runs[lane] = Run(job, world.now, world.now + duration)
            runs.append(host.runs[lane])


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("every_s", [600, pytest.param(60, marks=[pytest.mark.long, pytest.mark.timeout(600)])])
def test_each_slot_of_a_day_has_one_state(world: World, every_s: int) -> None:
    """The table is compared with what the hosts really did."""
    checks = (
        Check(name="buy", every_s=every_s, budget_s=0.75 * every_s, tags=("payments",)),
        Check(name="search", every_s=3 * every_s, budget_s=2 * every_s),
        Check(name="report", every_s=3600, budget_s=600),
        Check(name="ping", kind="http", every_s=2 * every_s, budget_s=10),
    )
    chance, hosts = random.Random(13), [Host(name, checks, every_s // 2) for name in "abc"]
    runs: list[Run] = []
    seen: Counter[str] = Counter()
    end = MIDNIGHT + 86_400
    # In two more hours without trouble, every slot of the day gets its final state.
    for world.now in range(MIDNIGHT, end + 7200, every_s // 2):
        for host in chance.sample(hosts, len(hosts)):
            outage = world.now == MIDNIGHT + 43_200
            if outage or (MIDNIGHT < world.now < end and world.now >= host.absent_until):
                disturb(world, host, chance, seen, outage=outage)
            if world.now >= host.absent_until:
                work(world, host, chance, runs, starting=world.now < end + 1800)

    table = {(slot.journey, slot.time): slot for slot in world.slots() if slot.time < end}
    due = {
        (check.name, time)
        for check in checks
        for time in range(find_slot(check.name, "eu", check.every_s, MIDNIGHT), end, check.every_s)
    }
    assert table.keys() == due
    started = {(run.job.check.name, run.job.slot.time): run for run in runs}
    assert len(started) == len(runs)
    for (name, time), slot in table.items():
        run = started.get((name, time))
        closed = 1000 <= time - MIDNIGHT < 1900 or (name == "buy" and 3600 <= time - MIDNIGHT < 4200)
        assert (slot.state is State.MAINTENANCE) == closed
        assert (slot.state in {State.RAN, State.INTERRUPTED}) == (run is not None)
        assert run is None or time <= run.start < time + slot.every_s
        assert slot.state is not State.RAN or (run is not None and slot.run_id == run.run_id)
    for check in checks:
        assert all(one.end <= other.start for one, other in pairwise(run for run in runs if run.job.check is check))
    reported = sorted((slot.journey, slot.time, slot.state) for slot in world.skipped if slot.time < end)
    assert reported == sorted((*key, slot.state) for key, slot in table.items() if slot.state is not State.RAN)
    states = Counter(slot.state.value for slot in table.values())
    assert states.keys() == {"ran", "overlap", "maintenance", "missed", "interrupted"}
    assert states["ran"] > len(due) / 2
    print(f"{len(due)} slots: {dict(states)}; {dict(seen)}")  # noqa: T201 - the figures of the manual, with -s
