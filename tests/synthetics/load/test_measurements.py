"""Measurements are exact, add up across workers, and do not grow with the length of a run."""

import math
import random

import msgpack  # type: ignore[import-untyped] # ships no types
import pytest

from sightline_synthetics.load.measurements import MAX_ENDPOINTS, MAX_ERRORS, MAX_GROUPS, OTHER, Tally, Timings
from sightline_synthetics.load.timeline import MAX_INTERVALS


def send(worker: Tally, master: Tally) -> None:
    """Pass a tally as locust's messages do."""
    master.merge_packed(msgpack.loads(msgpack.dumps(worker.pack())))


@pytest.mark.parametrize("permille", [1, 500, 950, 990, 999, 1000])
def test_percentiles_of_workers_are_those_of_all_raw_times(permille: int) -> None:
    """Never lower, and within the same whole millisecond, although the workers saw very different times."""
    rng, master, times = random.Random(permille), Tally(), []
    for mean in (0.5, 4, 7.5):
        worker = Tally()
        for _ in range(1000):
            times.append(rng.lognormvariate(mean, 0.8))
            worker.add_request(0, "GET", "/", times[-1])
        send(worker, master)
    exact = sorted(times)[3 * permille - 1]
    found = master.sum_all().percentile(permille / 10)
    assert exact <= found <= min(math.ceil(exact), exact * 1.001 + 0.1)


def test_a_time_on_the_grid_stays() -> None:
    """1.1 ms are not 1.11 ms, as floating point would have it."""
    timings = Timings()
    for ms in (1.1, 1549, 5000):
        timings.add(ms)
    assert [timings.percentile(percent) for percent in (1, 50)] == [1.1, 1549]


@pytest.mark.slow
def test_a_long_run_needs_no_more_memory() -> None:
    """A day with ever new names and errors; nothing is lost from the sums, nor from an endpoint with a threshold."""
    rng, tally = random.Random(1), Tally(frozenset({"GET /late"}))
    for number in range(10_000):
        tally.add_request(number * 8.64, "GET", f"page {number}", rng.uniform(100, 110), error=f"error {number}")
    tally.add_request(86_399, "GET", "/late", 7)
    assert len(tally.endpoints) == MAX_ENDPOINTS + MAX_GROUPS + 2
    assert len(tally.endpoints["", OTHER].counts) <= 101
    assert len(tally.failures.found) == MAX_ERRORS + 1
    assert len(tally.timeline.intervals) <= MAX_INTERVALS
    assert tally.sum_by({"/late"})["/late"].max_ms == 7
    assert tally.sum_all().requests == sum(each.requests for _, each in tally.timeline.list_intervals(86_400)) == 10_001
    assert sum(count for _, _, count, _ in tally.failures.rank()) == 10_000


def test_odd_requests_are_counted_without_a_time() -> None:
    """A custom client can report anything, and the report must still be JSON."""
    worker, master = Tally(), Tally()
    for ms in (None, math.nan, math.inf, -1, 5):
        worker.add_request(0, "grpc", "half \ud800", ms)
    send(worker, master)
    assert (master.sum_all().requests, master.sum_all().mean_ms) == (5, 5)


def test_the_timeline_shows_a_time_without_answers() -> None:
    tally = Tally()
    tally.add_request(0.5, "GET", "/", 5)
    tally.add_request(3.5, "GET", "/", 5)
    assert [each.requests for _, each in tally.timeline.list_intervals(5)] == [1, 0, 0, 1, 0]
