"""A time without a runner costs one record for each check, and still counts each of its slots."""

import datetime as dt
import json
import zoneinfo
from itertools import groupby

import pytest
from click.testing import CliRunner

from sightline_core.console import Console
from sightline_synthetics.commands.slots import slots
from sightline_synthetics.schedule import slot_table
from sightline_synthetics.schedule.reporter import Reporter
from sightline_synthetics.schedule.windows import Recurrence, Window, find_window, split_at_windows
from tests.support.tables import table
from tests.synthetics.delivery.kit import Clock, serve_intake
from tests.synthetics.schedule.test_scheduler import BUY, FIRST, take
from tests.synthetics.schedule.world import finish

DAY = 86_400
UPGRADE = Window(name="upgrade", start=FIRST + DAY, duration_s=3600)
NIGHTLY = Window(name="nightly", start=Recurrence(dt.time(2, 30), zoneinfo.ZoneInfo("Europe/Berlin")), duration_s=5400)


def pause(world, seconds, windows=(), **options):
    """Run a slot, and another one after so many seconds; return the runner."""
    runner = world.start("a", [BUY], windows, **options)
    finish(runner, take(world, runner, 0))
    finish(runner, take(world, runner, seconds))
    return runner


def count(records):
    return [(record.state, len(record.times)) for record in records]


@table(
    ("days", "windows", "gap"),
    {
        "three days": (3, [], [("missed", 4319)]),
        "months, of which a week is kept": (90, [], [("missed", 10_080)]),
        "a window in between": (3, [UPGRADE], [("missed", 1439), ("maintenance", 60), ("missed", 2820)]),
    },
)
def test_the_records_of_a_gap(world, days, windows, gap):
    pause(world, days * DAY, windows)
    assert count(world.records()) == [("ran", 1), *gap, ("ran", 1)]


@table(
    "windows",
    {
        "across the start of summer time": [NIGHTLY],
        "overlapping": [UPGRADE, Window(name="long", start=FIRST + DAY - 0.5, duration_s=DAY), NIGHTLY],
        "open at both ends": [Window(name="always", start=Recurrence(dt.time(), dt.UTC), duration_s=2 * DAY)],
        "between two slots": [Window(name="brief", start=FIRST + 1, duration_s=60)],
        "for another check": [Window(name="other", start=FIRST, duration_s=DAY, journeys=frozenset({"search"}))],
    },
)
def test_a_gap_is_split_as_if_each_slot_were_looked_at(windows):
    times = range(FIRST, FIRST + 100 * DAY, 1800)
    alike = groupby(times, lambda time: find_window(windows, BUY, "eu", time))
    assert list(map(list, split_at_windows(windows, BUY, "eu", times))) == [list(part) for _, part in alike]


def test_a_clock_that_returns_takes_the_future_out_of_the_gap(world):
    runner = pause(world, 3 * DAY)
    assert take(world, runner, 180) is None
    finish(runner, take(world, runner, 300))
    assert count(world.records()) == [("ran", 1), ("missed", 3), ("missed", 1), ("ran", 1)]


def test_a_gap_that_began_earlier_is_listed_from_the_time_that_was_asked_for(world):
    pause(world, DAY)
    assert count(world.records(since=world.now - 3630)) == [("missed", 60), ("ran", 1)]


def test_a_gap_is_kept_as_long_as_its_last_slot(world):
    runner = pause(world, DAY, keep_s=DAY)
    for seconds, records in ((DAY - 60, [("missed", 1439), ("ran", 1)]), (1, [("ran", 1)])):
        world.now += seconds
        runner.prune()
        assert count(world.records()) == records


def test_old_slots_are_deleted_in_batches(world, monkeypatch):
    monkeypatch.setattr(slot_table, "PRUNED_AT_ONCE", 2)
    runner = world.start("a", [BUY])
    for minute in range(4):
        finish(runner, take(world, runner, minute * 60))
    world.now += 30 * DAY
    for left in (2, 1, 1):
        runner.prune()
        assert len(world.records()) == left


def test_the_command_counts_each_slot(world):
    pause(world, 3 * DAY)
    shown = CliRunner().invoke(slots, ["--database", world.url])
    assert "4319 runs until 2027-01-03T23:58:" in shown.stdout
    assert "scheduled runs: 4319 missed, 2 ran" in shown.stderr
    listed = json.loads(CliRunner().invoke(slots, ["--database", world.url, "--json"]).stdout)
    assert [record["count"] for record in listed["data"]] == [1, 4319, 1]


@pytest.mark.slow
def test_the_metric_counts_each_missed_slot_but_no_old_sign_of_life(world, tmp_path):
    pause(world, 3 * DAY, [UPGRADE])
    with serve_intake(Clock(world.now)) as intake, intake.open(tmp_path / "spool.db") as outbox:
        Reporter(Console.detect(), outbox, None, as_json=False).report_skipped(BUY, world.records()[1:-1])
        outbox.flush()
    assert (intake.total("skipped", "state:missed"), intake.total("skipped", "state:maintenance")) == (4259, 0)
    assert (len(intake.points), intake.too_old) == (2, 0)
