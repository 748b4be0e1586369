"""Simulates releases of a service with ten pods and twenty routes, and counts the first verdicts of `sightline canary`.

Usage: python benchmarks/canary_fleet.py [--releases 200] [--seed 1] [--only TEXT]
The method is in docs/development/canary.md.
"""

import argparse
import zlib
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass, replace

import numpy as np
from numpy.random import Generator

from sightline_core.outputs.markdown import table
from sightline_slo.canary import durations
from sightline_slo.canary.indicators import Indicator
from sightline_slo.canary.model import (
    CLIENT_ERRORS,
    MINUTE_S,
    REDIRECTS,
    STATUSES,
    Counts,
    Group,
    Process,
    Question,
    Verdict,
    list_versions,
)
from sightline_slo.canary.reading import Reading
from sightline_slo.canary.release import Measured, Release
from sightline_slo.canary.rollout import Rollout
from sightline_slo.canary.verdict import decide

PODS = 10
ROUTES = 20
MINUTES = 30
STEP_S = 30
LATE_S = 30
CANARY, SICK, THIRD = range(3)
"""The pods with a part to play."""
EXPORT, RARE = 5, 11
"""The routes with a part to play, which have 3.1 % and 1.1 % of the requests."""
STARTS = np.array([*range(-3600, 0, MINUTE_S), *range(0, MINUTES * MINUTE_S, STEP_S)])
"""The rollout begins at 0. The hour before is only read by the minute."""
LENGTHS = np.where(STARTS < 0, MINUTE_S, STEP_S)
WEIGHTS = np.arange(1, ROUTES + 1) ** -1.5
USUAL_4XX = np.where(np.arange(ROUTES) == 3, 0.2, 0.01)
USUAL_3XX = np.where(np.arange(ROUTES) == 7, 0.5, 0)
MEDIAN_S = 0.02 * (1 + np.arange(ROUTES) % 7) ** 1.5
STALL_S = 30
EPISODE_RATIO = 0.3
EPISODE_S = 30

Array = np.ndarray


@dataclass(frozen=True)
class Cell:
    """A kind of release. The shares are of failing requests, and are added to the usual one.

    Attributes:
        usual: the part of its error budget that the stable version uses.
        new, route, rejected: of the new version, of its route `RARE`, and of its answers with 4xx.
        redirected, stalled: of its answers with 3xx, and of its requests on `EXPORT` that take `STALL_S`.
        silent: whether it never answers `EXPORT`.
        deviation: that of the lognormal durations of a route.
        sick, third: of one stable pod, and of a third version on one pod.
        cold: of the new version at its start; it halves every 83 seconds.
        export: of the route `EXPORT` in both versions; the new version then gets ten times as much of it.
        spread: pods differ by a lognormal factor with this deviation.
        bursts: three quarters of the failures come in episodes on one pod, whose lengths have a Pareto distribution.
        day: the traffic grows or falls by half in an hour, and the share of failures follows its square.
        restarts: of each pod in a day.
        crash_s: the time after which the new version dies, again and again.
    """

    release: str
    situation: str = ""
    per_minute: int = 1000
    objective: float = 99.5
    usual: float = 1
    new: float = 0
    route: float = 0
    rejected: float = 0
    redirected: float = 0
    stalled: float = 0
    silent: bool = False
    deviation: float = 1
    sick: float = 0
    third: float = 0
    cold: float = 0
    export: float = 0
    spread: float = 0
    bursts: bool = False
    day: bool = False
    restarts: float = 1
    crash_s: int = 0
    pass_on_timeout: bool = False

    @property
    def budget(self) -> float:
        """The share of requests that may fail."""
        return 1 - self.objective / 100


@dataclass(frozen=True)
class Timings:
    """For each pod, route and step, the sum of the durations and the requests that take longer than `limit_s`."""

    seconds: Array
    slow: Array
    limit_s: float


def draw_requests(random: Generator, cell: Cell, load: Array) -> Array:
    """Return the requests of each pod, route and step."""
    pods = np.ones((PODS, 1, len(STARTS)))
    pods[CANARY, :, STARTS < 0] = 0
    routes = np.tile(WEIGHTS, (PODS, 1))
    if cell.export:
        routes[CANARY, EXPORT] *= 10
    routes /= routes.sum(axis=1, keepdims=True)
    routes[CANARY, EXPORT] *= not cell.silent
    return random.poisson(cell.per_minute * LENGTHS / MINUTE_S * load * pods / pods.sum(axis=0) * routes[:, :, None])


def draw_ratios(random: Generator, cell: Cell, load: Array) -> Array:
    """Return the chance of a failure for each pod, route and step."""
    pods = cell.usual * cell.budget * load**2 * random.lognormal(-(cell.spread**2) / 2, cell.spread, (PODS, 1))
    if cell.bursts:
        episodes = random.poisson(0.75 * (pods * LENGTHS).sum() / (EPISODE_RATIO * EPISODE_S))
        pods /= 4
        for start in random.uniform(STARTS[0], STARTS[-1], episodes):
            end = start + EPISODE_S / 3 * (1 + random.pareto(1.5))
            shared_s = np.minimum(STARTS + LENGTHS, end) - np.maximum(STARTS, start)
            pods[random.integers(PODS)] += EPISODE_RATIO * shared_s.clip(0) / LENGTHS
    pods[CANARY] += cell.new + cell.cold * np.exp(-STARTS.clip(0) / 120)
    pods[SICK] += cell.sick
    pods[THIRD] += cell.third
    ratios = np.repeat(pods[:, None, :], ROUTES, axis=1)
    ratios[:, EXPORT] += cell.export
    ratios[CANARY, RARE] += cell.route
    return ratios.clip(0, 1)


def draw_answers(random: Generator, requests: Array, usual: Array, more: float) -> Array:
    """Return the answers with a class of status, from its usual share on each route and what the canary adds."""
    chances = np.tile(usual[None, :, None], (PODS, 1, 1))
    chances[CANARY] += more
    return random.binomial(requests, chances.clip(0, 1))


def draw_timings(random: Generator, cell: Cell, requests: Array) -> Timings:
    """Return the durations of the requests."""
    places = np.repeat(np.arange(requests.size), requests.ravel())
    pods, routes, steps = np.unravel_index(places, requests.shape)
    seconds = random.lognormal(np.log(MEDIAN_S[routes]), cell.deviation)
    seconds[(pods == CANARY) & (routes == EXPORT) & (random.random(len(places)) < cell.stalled)] = STALL_S
    limit_s = durations.find_slow_limit(np.quantile(seconds[STARTS[steps] < 0], 0.99))
    sums = (np.bincount(places, own, requests.size).reshape(requests.shape) for own in (seconds, seconds > limit_s))
    return Timings(*sums, limit_s)


def is_slow(timings: Timings, versions: list[str], requests: Array, rollout: Rollout) -> bool:
    """Return whether the signal `duration` makes a pass wait."""
    rollout = replace(rollout, start=max(rollout.start, rollout.end - durations.WINDOW_S))
    steps = (rollout.start <= STARTS) & (rollout.end > STARTS)
    seconds: dict = {}
    slow: dict = {}
    add_points(seconds, versions, timings.seconds, requests, steps)
    add_points(slow, versions, timings.slow, requests, steps)
    longer = durations.find_longer_mean(seconds, rollout)
    return bool(longer or durations.find_more_slow_requests(slow, rollout, timings.limit_s))


def draw_restarts(random: Generator, cell: Cell, pod: int) -> list[int]:
    """Return the times at which a pod restarts."""
    if pod == CANARY and cell.crash_s:
        return list(range(cell.crash_s, STARTS[-1], cell.crash_s))
    count = random.poisson(cell.restarts * LENGTHS.sum() / 86_400)
    return sorted(random.integers(STARTS[0], STARTS[-1], count).tolist())


def add_points(events: dict, versions: list[str], bad: Array, requests: Array, steps: Array) -> None:
    """Add the points of some steps to the events, as a source returns them."""
    pods, routes, numbers = np.nonzero(requests * steps)
    values = (pods, routes, STARTS[numbers], bad[pods, routes, numbers], requests[pods, routes, numbers])
    for pod, route, second, failures, total in zip(*(array.tolist() for array in values), strict=True):
        events.setdefault(Group(versions[pod], f"/{route}", f"pod-{pod}"), {})[second] = Counts(failures, total)


def run_release(random: Generator, cell: Cell) -> tuple[Verdict, int]:
    """Return the first verdict, and the minute of its look."""
    load = np.exp(cell.day * random.choice([-0.4, 0.4]) * STARTS / 3600)
    requests = draw_requests(random, cell, load)
    bad = random.binomial(requests, draw_ratios(random, cell, load))
    answered_4xx = draw_answers(random, requests - bad, USUAL_4XX, cell.rejected)
    answered_3xx = draw_answers(random, requests - bad - answered_4xx, USUAL_3XX, cell.redirected)
    timings = draw_timings(random, cell, requests)
    restarts = [draw_restarts(random, cell, pod) for pod in range(PODS)]
    versions = ["new", "stable", "third" if cell.third else "stable", *["stable"] * (PODS - 3)]
    indicator = Indicator("slo", "", frozenset(), None, cell.budget)
    question = Question("service", "new", 0, deadline=MINUTES * MINUTE_S, pass_on_timeout=cell.pass_on_timeout)
    events: dict = {}
    statuses: dict = {status: {} for status in STATUSES}
    read_until = STARTS[0]
    for minute in range(2, MINUTES + 1):
        end = minute * MINUTE_S - LATE_S
        steps = (read_until <= STARTS) & (end > STARTS)
        read_until = end
        add_points(events, versions, bad, requests, steps)
        add_points(statuses[CLIENT_ERRORS], versions, answered_4xx, requests, steps)
        add_points(statuses[REDIRECTS], versions, answered_3xx, requests, steps)
        processes = []
        for pod, version in enumerate(versions):
            first = 0 if pod == CANARY else int(STARTS[0])
            processes.append(Process(version, "", first, end, tuple(at for at in restarts[pod] if first < at < end)))
        slo = Measured(indicator, Reading(events), list_versions(events))
        release = Release([slo], [], statuses, processes, end, STEP_S)
        report, rollout = decide(release, question, is_last=minute == MINUTES)
        may_pass = report.verdict in {Verdict.NO_WORSE, Verdict.NO_HARM_FOUND}
        if may_pass and is_slow(timings, versions, requests, rollout):
            continue
        if report.verdict is not Verdict.TOO_LITTLE_DATA:
            return report.verdict, minute
    return Verdict.TOO_LITTLE_DATA, MINUTES


def simulate(cell: Cell, releases: int, seed: int) -> tuple[str, ...]:
    """Return the row of a cell."""
    random = np.random.default_rng([seed, zlib.crc32(repr(cell).encode())])
    found = [run_release(random, cell) for _ in range(releases)]
    counts = Counter(verdict for verdict, _ in found)
    verdicts = (Verdict.WORSE, Verdict.NO_WORSE, Verdict.NO_HARM_FOUND)
    shares = [f"{100 * counts[verdict] / releases:.1f}" for verdict in verdicts]
    if not cell.pass_on_timeout:
        shares[-1] = ""
    times = [minute for verdict, minute in found if verdict is not Verdict.TOO_LITTLE_DATA]
    median = f"{np.median(times):g}" if times else ""
    return cell.release, cell.situation, f"{cell.per_minute:,}", f"{cell.objective:g}", *shares, median


def list_cells() -> Iterator[Cell]:
    """Yield the good releases, the bad ones, those of small services, and two that have no right verdict."""
    good = Cell("good")
    tenfold = Cell("tenfold", new=0.045)
    yield good
    yield from (Cell("good", "no failures", per_minute, 99.9, usual=0) for per_minute in (200, 1000, 1500))
    yield from (Cell("good", "few failures", per_minute, 99.9, usual=0.2) for per_minute in (10, 100, 1000, 3000))
    yield from (Cell("good", "few failures", per_minute, usual=0.2) for per_minute in (100, 300, 1000))
    situations = {
        "daily curve": {"day": True},
        "a stable pod fails 5 %": {"sick": 0.05},
        "a stable pod fails 50 %": {"sick": 0.5},
        "a third version fails 20 %": {"third": 0.2},
        "another mix": {"export": 0.05},
    }
    for cell in (good, tenfold):
        yield from (replace(cell, situation=name, **fields) for name, fields in situations.items())
    yield Cell("good", "another mix", export=0.3, objective=99.9)
    yield Cell("good", "durations vary widely", deviation=2)
    yield Cell("good", "pods differ", spread=1)
    yield Cell("good", "every pod restarts twice an hour", restarts=48)
    yield from (Cell("good", "long bursts", per_minute, bursts=True) for per_minute in (1000, 10_000))
    yield Cell("good", "long bursts", 10_000, 99.9, bursts=True)
    yield Cell("twice the tolerance", "long bursts", new=0.03, bursts=True)
    for per_minute in (10, 100):
        yield from (Cell(f"fails {part} %", "", per_minute, 99.9, 0.2, part / 100) for part in (5, 30, 100))
    yield from (Cell(f"a rare route fails {part} %", "", 3000, route=part / 100) for part in (30, 100))
    yield Cell("answers 30 % with 4xx", rejected=0.3)
    yield Cell("answers 5 % with 3xx", redirected=0.05)
    yield Cell("never answers a route", silent=True)
    yield Cell("a fifth of a route stalls", stalled=0.2)
    yield Cell("dies every 3 minutes", crash_s=180)
    for objective in (99.5, 99.9):
        for situation, usual in (("few failures", 0.2), ("", 1)):
            small = Cell("good", situation, 100, objective, usual, pass_on_timeout=True)
            yield from (small, replace(small, release="fails 5 %", new=0.05))
    yield Cell("unclear", "the canary's pod is sick, and fails 5 %", new=0.05, usual=0.2)
    yield Cell("unclear", "a cold start fails 10 %, and fades for minutes", objective=99, usual=0.2, cold=0.1)


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--releases", type=int, default=200)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--only", default="", help="only the cells whose repr has this text")
    options = parser.parse_args()
    cells = [cell for cell in list_cells() if options.only in repr(cell)]
    with ProcessPoolExecutor() as pool:
        rows = pool.map(simulate, cells, [options.releases] * len(cells), [options.seed] * len(cells))
        header = ("release", "situation", "requests a minute", "objective", "worse", "no worse", "no harm", "minutes")
        print("\n".join(table(header, rows)))


if __name__ == "__main__":
    main()
