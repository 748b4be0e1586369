"""Simulates rollouts, and counts the verdicts of `sightline canary` and of two simple rules.

Usage: python benchmarks/canary_simulation.py [--rollouts 2000] [--seed 1] [--only TEXT]
The method is in docs/development/canary.md.
"""

import argparse
import math
import zlib
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass, replace

import numpy as np
from numpy.random import Generator

from sightline_core.outputs.markdown import table
from sightline_slo.canary.judge import find_baseline, judge
from sightline_slo.canary.model import DEFAULT_TOLERANCE, HOUR_S, MINUTE_S, Counts, Question, Verdict
from sightline_slo.canary.rollout import NoRolloutError, find_rollout

STEP_S = 10
LATE_S = 60
SHARE = 0.1
MINUTES = 45
COLD_RATIO = 0.2
OUTAGE_RATIO = 0.3
OUTAGE_S = 180
THRESHOLD = 0.01
Z_SCORE = 1.645

Array = np.ndarray
Drawn = dict[str, tuple[Array, Array]]
"""The failures and the requests of each version in each step."""


@dataclass(frozen=True)
class Cell:
    """`release` is `good`, `tolerance` or `tenfold`. The stable version uses exactly its error budget."""

    per_minute: int
    release: str
    budget: float = 0.005
    burst: float = 1
    cold: bool = False
    outage: bool = False
    alone: bool = False
    slos: int = 1

    def __str__(self) -> str:
        conditions = {
            f"bursts of {self.burst:g}": self.burst > 1,
            "cold start": self.cold,
            "shared outage": self.outage,
            "no other version": self.alone,
            f"{self.slos} SLOs": self.slos > 1,
        }
        return ", ".join(name for name, holds in conditions.items() if holds) or "independent"


def draw_failures(random: Generator, requests: Array, ratios: Array, burst: float) -> Array:
    """Return the failures of each step. A burst has a geometric size, and takes the version's next requests."""
    if burst == 1:
        return random.binomial(requests, ratios)
    bursts = random.binomial(requests, ratios / burst)
    sizes = bursts + random.negative_binomial(np.maximum(bursts, 1), 1 / burst) * (bursts > 0)
    failures = np.zeros_like(requests)
    left = 0
    for step, size in enumerate(sizes):
        failures[step] = min(left + size, requests[step])
        left += size - failures[step]
    return failures


def draw_rollout(random: Generator, cell: Cell) -> tuple[Array, Drawn]:
    """Return the time of each step, and the requests and failures of each version. The rollout begins at 0."""
    seconds = np.arange(-HOUR_S, MINUTES * MINUTE_S, STEP_S)
    requests = random.poisson(cell.per_minute * STEP_S / MINUTE_S, len(seconds))
    new = random.binomial(requests, 1 if cell.alone else SHARE) * (seconds >= 0)
    factor = {"good": 1, "tolerance": 1 + DEFAULT_TOLERANCE, "tenfold": 10}[cell.release]
    outage_at = random.integers(0, 10 * MINUTE_S)
    shared = OUTAGE_RATIO * cell.outage * ((seconds >= outage_at) & (seconds < outage_at + OUTAGE_S))
    cold = COLD_RATIO * cell.cold * (seconds < MINUTE_S)
    versions = {}
    for name, total, usual, extra in (
        ("new", new, cell.budget * factor, shared + cold),
        ("stable", requests - new, cell.budget, shared),
    ):
        bad = draw_failures(random, total, np.full(len(seconds), usual), cell.burst)
        versions[name] = (bad + random.binomial(total - bad, extra), total)
    return seconds, versions


def select_points(seconds: Array, versions: Drawn, start: int, end: int) -> dict[str, dict[int, Counts]]:
    """Return the points of a time, as a source does."""
    window = (seconds >= start) & (seconds < end)
    points = {}
    for name, (bad, total) in versions.items():
        steps = zip(seconds[window].tolist(), bad[window].tolist(), total[window].tolist(), strict=True)
        points[name] = {second: Counts(failures, requests) for second, failures, requests in steps if requests}
    return points


def run_canary(cell: Cell, seconds: Array, versions: Drawn) -> tuple[Verdict, int]:
    """Return the first verdict, and the minute of its look. No look sees the last minute, which is late."""
    tolerance = DEFAULT_TOLERANCE * cell.budget
    last_end = MINUTES * MINUTE_S - LATE_S
    # The start of a rollout and its baseline are the same at every look, so they are found once.
    everything = select_points(seconds, versions, -HOUR_S, last_end)
    try:
        rollout = find_rollout([everything], Question("service", "new", since=0), last_end, STEP_S)
    except NoRolloutError:
        return Verdict.TOO_LITTLE_DATA, MINUTES
    baseline = find_baseline(everything, rollout, tolerance)
    points = {name: {} for name in versions}
    for minute in range(2, MINUTES + 1):
        end = minute * MINUTE_S - LATE_S
        for name, new in select_points(seconds, versions, end - MINUTE_S, end).items():
            points[name] |= new
        verdict = judge("slo", points, replace(rollout, end=end), baseline, tolerance, tests=cell.slos).verdict
        if verdict is not Verdict.TOO_LITTLE_DATA:
            return verdict, minute
    return Verdict.TOO_LITTLE_DATA, MINUTES


def run_simple_rules(seconds: Array, versions: Drawn) -> tuple[bool, bool]:
    """Return whether a threshold, and a z-test at each look, stop the release within 15 minutes."""

    def count(name: str, start: int, end: int) -> list[int]:
        window = (seconds >= max(start, 0)) & (seconds < end)
        return [int(values[window].sum()) for values in versions[name]]

    by_threshold = False
    by_test = False
    for end in range(MINUTE_S, 15 * MINUTE_S + 1, MINUTE_S):
        bad, total = count("new", end - 5 * MINUTE_S, end)
        by_threshold |= bad > THRESHOLD * total
        (bad, total), (stable_bad, stable_total) = count("new", 0, end), count("stable", 0, end)
        if total and stable_total and bad:
            pooled = (bad + stable_bad) / (total + stable_total)
            error = math.sqrt(pooled * (1 - pooled) * (1 / total + 1 / stable_total))
            by_test |= bad / total - stable_bad / stable_total > Z_SCORE * error
    return by_threshold, by_test


def simulate(cell: Cell, rollouts: int, seed: int) -> tuple[str, ...]:
    """Return the row of a cell."""
    random = np.random.default_rng([seed, zlib.crc32(repr(cell).encode())])
    verdicts = []
    simple = []
    for _ in range(rollouts):
        seconds, versions = draw_rollout(random, cell)
        verdicts.append(run_canary(cell, seconds, versions))
        simple.append(run_simple_rules(seconds, versions))

    def percent(verdict: Verdict, minutes: int) -> str:
        return f"{100 * sum(found is verdict and at <= minutes for found, at in verdicts) / rollouts:.1f}"

    worse = " / ".join(percent(Verdict.WORSE, minutes) for minutes in (5, 15, MINUTES))
    passed = " / ".join(percent(Verdict.NO_WORSE, minutes) for minutes in (15, MINUTES))
    stopped = " / ".join(f"{share:.0f}" for share in 100 * np.mean(simple, axis=0))
    times = [at for found, at in verdicts if found is not Verdict.TOO_LITTLE_DATA]
    median = f"{np.median(times):g}" if times else ""
    objective = f"{100 - 100 * cell.budget:g}"
    return cell.release, f"{cell.per_minute:,}", objective, str(cell), worse, passed, median, stopped


def list_cells() -> Iterator[Cell]:
    """Yield each release at each traffic, and then further conditions at the highest."""
    variants = {
        "good": ({}, {"burst": 3}, {"cold": True}, {"outage": True}, {"burst": 3, "cold": True, "outage": True}),
        "tolerance": ({}, {"burst": 3}),
        "tenfold": ({}, {"burst": 3}),
    }
    for release, conditions in variants.items():
        for per_minute in (10, 100, 1000):
            yield from (Cell(per_minute, release, **condition) for condition in conditions)
        busy = Cell(1000, release)
        yield from (replace(busy, budget=0.001), replace(busy, alone=True))
    yield from (Cell(1000, "tolerance", outage=True), Cell(1000, "tenfold", slos=3), Cell(1000, "good", burst=10))


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rollouts", type=int, default=2000)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--only", default="", help="only the cells whose repr has this text")
    options = parser.parse_args()
    cells = [cell for cell in list_cells() if options.only in repr(cell)]
    with ProcessPoolExecutor() as pool:
        rows = pool.map(simulate, cells, [options.rollouts] * len(cells), [options.seed] * len(cells))
        header = (
            "release",
            "requests a minute",
            "objective",
            "failures",
            "worse",
            "no worse",
            "minutes",
            "simple rules",
        )
        print("\n".join(table(header, rows)))


if __name__ == "__main__":
    main()
