"""What becomes of slots, case by case."""

import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from sightline_core.errors import SightlineError
from sightline_synthetics.check_model import Check
from sightline_synthetics.results import Cause
from sightline_synthetics.schedule.database import VERSIONS
from sightline_synthetics.schedule.heartbeats import StoredHeartbeats
from sightline_synthetics.schedule.scheduler import Job, Lane, Scheduler
from sightline_synthetics.schedule.slots import find_slot
from sightline_synthetics.schedule.windows import Window
from tests.synthetics.schedule.world import MIDNIGHT, World, finish

BUY = Check(name="buy")
FIRST = find_slot("buy", "eu", 60, MIDNIGHT)


def take(world: World, scheduler: Scheduler, second: float) -> Job | None:
    world.now = FIRST + second
    scheduler.tick()
    return scheduler.take(Lane.BROWSER)


def maintain(*schedulers: Scheduler) -> None:
    for _ in range(3):
        for scheduler in schedulers:
            scheduler.maintain()


def test_phases_are_stable_and_spread() -> None:
    """Runners of all releases must agree on the slots."""
    assert [find_slot(name, place, 3600, MIDNIGHT) % 3600 for name, place in (("buy", "eu"), ("buy", "us"))] == [
        3478,
        754,
    ]
    assert len({find_slot(f"check-{number}", "eu", 60, MIDNIGHT) for number in range(600)}) == 60


def test_one_of_many_runners_gets_a_slot(world: World) -> None:
    """They ask in the same moment, each by its own connection."""
    runners = [world.start(f"r{number}", [BUY]) for number in range(4)]
    barrier = threading.Barrier(len(runners))

    def race(runner: Scheduler) -> Job | None:
        runner.tick()
        barrier.wait()
        return runner.take(Lane.BROWSER)

    with ThreadPoolExecutor(len(runners)) as pool:
        for _ in range(10):
            (winner,) = [(runner, job) for runner, job in zip(runners, pool.map(race, runners), strict=True) if job]
            finish(*winner)
            world.now += 60
    assert (world.states(), world.news) == (["ran"] * 10, [])


def test_no_overlap_across_hosts_but_across_locations(world: World) -> None:
    one, other, far = world.start("a", [BUY]), world.start("b", [BUY]), world.start("c", [BUY], location="us")
    job = take(world, one, 0)
    assert take(world, other, 60) is None
    assert take(world, far, 60) is not None
    run_id = finish(one, job, Cause.FAILED)
    assert take(world, other, 120) is not None
    found = [(slot.state, slot.cause, slot.run_id) for slot in world.slots() if slot.location == "eu"]
    assert found == [("ran", "failed", run_id), ("overlap", None, None), ("running", None, None)]
    assert other.list_causes("buy", "eu") == [Cause.FAILED]


def test_a_restart_interrupts_its_run_and_does_not_repeat_it(world: World) -> None:
    take(world, world.start("a", [BUY]), 0)
    again = world.start("a", [BUY])
    assert take(world, again, 5) is None
    assert take(world, again, 185) is not None
    assert world.states() == ["interrupted", "missed", "missed", "running"]
    assert world.skipped == world.slots()[:3]


def test_a_lease_lasts_for_two_tries_and_while_it_is_renewed(world: World) -> None:
    one, other = world.start("a", [BUY]), world.start("b", [BUY])
    job = take(world, one, 0)
    for second, living, state in ((89, [], "running"), (500, [one], "running"), (531, [], "interrupted")):
        world.now = FIRST + second
        maintain(other, *living)
        assert world.states() == [state]
    finish(one, job)
    maintain(one)
    assert world.states() == ["interrupted"]


def test_journeys_wait_for_a_browser_in_turn_and_probes_do_not(world: World) -> None:
    """Three journeys share a browser that manages one a minute."""
    checks = [*(Check(name=name) for name in "abc"), Check(name="ping", kind="http")]
    runner, ran = world.start("a", checks), []
    for _ in range(6):
        runner.tick()
        finish(runner, runner.take(Lane.PROBE))
        job = runner.take(Lane.BROWSER)
        assert job is not None
        ran.append(job.check.name)
        finish(runner, job)
        world.now += 60
    assert sorted(ran) == list("aabbcc")
    assert {(slot.state, slot.note) for slot in world.skipped} == {
        ("missed", "no browser was free within the interval")
    }


def test_a_first_failure_goes_first_but_a_lasting_one_takes_its_turn(world: World) -> None:
    runner = world.start("a", [Check(name=name) for name in "abcd"])
    ran = ""
    for _ in range(9):
        runner.tick()
        job = runner.take(Lane.BROWSER)
        assert job is not None
        ran += job.check.name
        finish(runner, job, Cause.FAILED if job.check.name == "b" else Cause.PASSED)
        world.now += 60
    assert ran.startswith("abb")
    assert (ran.count("b"), set(ran[3:])) == (3, set("abcd"))


@pytest.mark.parametrize(("cause", "states"), [(Cause.FAILED, ["ran"]), (Cause.PASSED, []), (Cause.RUNNER_FAULT, [])])
def test_only_a_failure_makes_up_for_its_overlap(world: World, cause: Cause, states: list[str]) -> None:
    """And only once; the slots after the repeat are counted as usual."""
    runner = world.start("a", [BUY])
    job = take(world, runner, 0)
    assert take(world, runner, 75) is None
    finish(runner, job, cause)
    while job := runner.take(Lane.BROWSER):
        finish(runner, job, cause)
    take(world, runner, 180)
    assert world.states() == ["ran", "overlap", *states, "missed", "running"]


def test_no_repeat_starts_during_maintenance(world: World) -> None:
    runner = world.start("a", [BUY], [Window(name="upgrade", start=FIRST + 60, duration_s=180)])
    job = take(world, runner, 0)
    take(world, runner, 75)
    finish(runner, job, Cause.FAILED)
    assert runner.take(Lane.BROWSER) is None


def test_a_slot_does_not_start_after_its_interval(world: World) -> None:
    runner = world.start("a", [BUY])
    finish(runner, take(world, runner, 0))
    world.now += 60
    runner.tick()
    world.now += 60
    assert runner.take(Lane.BROWSER) is None
    take(world, runner, 120)
    assert world.states() == ["ran", "missed", "running"]


def test_maintenance_is_recorded_also_without_a_runner(world: World) -> None:
    windows = [Window(name="upgrade", start=FIRST + 60, duration_s=180)]
    runner = world.start("a", [BUY], windows)
    finish(runner, take(world, runner, 0))
    assert take(world, runner, 60) is None
    take(world, world.start("a", [BUY], windows), 300)
    assert world.states() == ["ran", *["maintenance"] * 3, "missed", "running"]
    assert [slot.note for slot in world.skipped[:3]] == ["upgrade"] * 3


@pytest.mark.slow
@pytest.mark.parametrize(("before", "after"), [(60, 3600), (3600, 60), (60, 70)])
def test_a_changed_interval_misses_nothing(world: World, before: int, after: int) -> None:
    runner = world.start("a", [replace(BUY, every_s=before)])
    for second in range(0, 7200, 10):
        if second == 2000:
            runner.configure([replace(BUY, every_s=after)], ())
        if job := take(world, runner, second):
            finish(runner, job)
    assert set(world.states()) == {"ran"}
    assert world.slots()[-1].every_s == after
    assert world.slots()[-1].time > world.now - after


def test_a_clock_that_jumps_forward_interrupts_nobody(world: World) -> None:
    """Of the ten years, only what is kept is recorded."""
    one, other = world.start("a", [BUY]), world.start("b", [BUY], keep_s=3600)
    job = take(world, one, 0)
    maintain(other, one)
    assert take(world, other, 3650 * 86_400) is None
    maintain(other, one)
    finish(one, job)
    assert world.states() == ["ran", *["missed"] * 60, "overlap"]


def test_a_clock_that_goes_back_a_little_repeats_nothing(world: World) -> None:
    runner = world.start("a", [BUY])
    finish(runner, take(world, runner, 0))
    finish(runner, take(world, runner, 60))
    assert [take(world, each, second) for each in (runner, world.start("b", [BUY])) for second in (1, 61)] == [None] * 4


@pytest.mark.slow
def test_a_clock_that_goes_far_back_does_not_stop_the_check(world: World) -> None:
    """Not even if a runner was lost with a lease that now lies a day ahead."""
    runner = world.start("a", [BUY])
    finish(runner, take(world, runner, 0))
    take(world, world.start("lost", [BUY]), 86_400)
    assert take(world, runner, 60) is None
    maintain(runner)
    world.now += 91
    maintain(runner)
    assert take(world, runner, 180) is not None
    assert world.states() == ["ran", "missed", "missed", "running"]


def test_nothing_starts_while_a_shared_database_is_away(world: World) -> None:
    runner = world.start("a", [BUY])
    job = take(world, runner, 0)
    world.links["a"].cut = True
    finish(runner, job)
    assert [take(world, runner, 60), take(world, runner, 120)] == [None, None]
    maintain(runner)
    world.links["a"].cut = False
    maintain(runner)
    assert take(world, runner, 150) is not None
    assert (world.states(), world.news) == (["ran", "missed", "running"], ["away", "back"])


def test_a_single_runner_goes_on_without_its_disk(world: World) -> None:
    runner = world.start("a", [BUY], alone=True)
    world.links["a"].cut = True
    finish(runner, take(world, runner, 0), Cause.FAILED)
    runner.configure([BUY], ())
    assert take(world, runner, 1) is None
    job = take(world, runner, 60)
    assert take(world, runner, 120) is None
    world.links["a"].cut = False
    maintain(runner)
    finish(runner, job)
    assert (world.states(), len(world.skipped)) == (["ran", "ran", "overlap"], 1)


def test_pruning_keeps_the_last_slot_of_each_check(world: World) -> None:
    runner = world.start("a", [BUY], keep_s=120)
    for minute in range(5):
        finish(runner, take(world, runner, minute * 60))
    runner.prune()
    assert [slot.time - FIRST for slot in world.slots()] == [120, 180, 240]
    world.now += 86_400
    runner.prune()
    assert [slot.time - FIRST for slot in world.slots()] == [240]


def test_beats_are_shared_and_kept(world: World) -> None:
    one, other = (StoredHeartbeats(world.connect(name), lambda: world.now) for name in "ab")
    assert (one.watched_since("backup"), one.last_beat("backup")) == (MIDNIGHT, None)
    world.now += 7.5
    other.record_beat("backup")
    assert (other.watched_since("backup"), one.last_beat("backup")) == (MIDNIGHT, MIDNIGHT + 7.5)


def test_tables_of_a_later_release_are_refused(world: World) -> None:
    with world.connect().write("test") as connection:
        connection.execute(VERSIONS.update().values(version=2))
    with pytest.raises(SightlineError, match="later release"):
        world.connect("new")
