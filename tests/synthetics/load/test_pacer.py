"""Shapes say when visits are due, and pacers start them or count them as missed."""

import math

import pytest

from sightline_synthetics.load.pacer import Pacer
from sightline_synthetics.load.shapes import SHAPES, Shape

STEADY = Shape.of("steady", 4, 0)


def follow(pacer: Pacer, now: float = 0.0, until: float = math.inf) -> list[tuple[float, int]]:
    """Return the time and number of each visit, with users that are always free."""
    made = []
    while (wait := pacer.wait(now)) is not None and now + wait < until:
        if wait > 1e-9:
            now += wait
        else:
            made.append((now, pacer.take()))
    return made


@pytest.mark.parametrize(
    ("name", "tenths"),
    [
        ("steady", [160] * 10),
        ("ramp", [10, 30, 50, 70, 90, 110, 130, 150, 160, 160]),
        ("spike", [32, 32, 32, 32, 160, 160, 32, 32, 32, 32]),
        ("soak", [120, *[160] * 8, 120]),
    ],
)
def test_a_shape_has_its_visits_in_each_tenth(name: str, tenths: list[int]) -> None:
    """At a peak of 16 per second for 100 seconds."""
    times = [time + 1e-6 for time, _ in follow(Pacer(Shape.of(name, 16, 100), 100))]
    assert [sum(start <= time < start + 10 for time in times) for start in range(0, 100, 10)] == tenths


@pytest.mark.parametrize("name", SHAPES)
def test_workers_together_make_the_visits_of_one(name: str) -> None:
    """The same numbers at the same times, none twice."""
    shape = Shape.of(name, 7, 13)
    shared = sorted(each for index in range(3) for each in follow(Pacer(shape, 13, index=index, workers=3)))
    alone = follow(Pacer(shape, 13))
    assert [number for _, number in shared] == list(range(len(alone)))
    assert [time for time, _ in shared] == pytest.approx([time for time, _ in alone])


def test_a_worker_that_joins_changes_neither_rate_nor_sum() -> None:
    """Ten seconds at four per second are forty visits, and the newcomer has missed none."""
    shape = Shape.of("steady", 4, 10)
    first, second = Pacer(shape, 10), Pacer(shape, 10, index=1, workers=2)
    made = follow(first, until=5.1)
    for pacer in (first, second):
        pacer.share(2, 5.1)
        made += follow(pacer, 5.1)
    assert sorted(time for time, _ in made) == pytest.approx([slot / 4 for slot in range(40)])
    assert first.missed == second.missed == 0


def test_late_visits_are_missed_and_not_a_burst() -> None:
    """After ten seconds without a free user, only those of the last second are made up for."""
    pacer = Pacer(STEADY)
    pacer.take()
    assert len(follow(pacer, 10.0, until=10.1)) == 5
    assert pacer.missed == 35


def test_every_visit_of_a_run_is_started_or_missed() -> None:
    """Also those that were due just before the end."""
    pacer = Pacer(Shape.of("steady", 50, 12), 12)
    pacer.take()
    assert pacer.wait(30.0) is None
    assert pacer.missed == 599


def test_without_a_rate_visits_start_at_once_until_the_end() -> None:
    pacer = Pacer(None, 6)
    assert (pacer.wait(5.0), pacer.wait(6.0), pacer.missed) == (0.0, None, 0)


def test_the_number_of_visits_is_shared_exactly() -> None:
    pacers = [Pacer(None, limit=5, index=index, workers=3) for index in range(3)]
    assert [[number for _, number in follow(pacer)] for pacer in pacers] == [[0, 3], [1, 4], [2]]


@pytest.mark.parametrize(
    ("pacer", "missed"),
    [
        (Pacer(Shape.of("steady", 4, 10), 10), 39),
        (Pacer(Shape.of("steady", 4, 10), 10, limit=7), 6),
        (Pacer(None, limit=7), 6),
        (Pacer(STEADY), 1),
        (Pacer(None, 10), 0),
    ],
)
def test_a_run_without_users_misses_the_rest(pacer: Pacer, missed: int) -> None:
    """Unless neither a rate nor a number was asked for."""
    pacer.take()
    pacer.abandon(0.1)
    assert pacer.missed == missed


@pytest.mark.parametrize("name", SHAPES)
def test_missed_visits_are_collected_with_their_due_times(name: str) -> None:
    free, busy = (Pacer(Shape.of(name, 7, 13), 13, index=1, workers=3) for _ in range(2))
    busy.wait(5)
    busy.wait(9)
    assert [due for due, _ in busy.collect_missed()] == pytest.approx([time for time, _ in follow(free, until=8)])
    assert not busy.collect_missed()


def test_a_billion_missed_visits_are_collected_in_groups() -> None:
    pacer = Pacer(Shape.of("steady", 10**9, 0))
    pacer.wait(2)
    counts = [count for _, count in pacer.collect_missed()]
    assert (len(counts), sum(counts)) == (200, 10**9)
