"""Journeys and probes: their state now, and their runs counted over time.

A journey is its name in one environment. The number of queries is the same for any number of journeys.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sightline_local.reads.journey_runs import COLUMNS, read_check, run_row
from sightline_local.reads.sql_conditions import Where
from sightline_local.store import Store
from sightline_local.store.journey_runs import CAUSES

LISTED_MS = 7 * 86_400_000
"""How long before the newest run a journey that no longer runs is still listed."""
MISSED_RUNS = 3
_CLOCK_SKEW_MS = 600_000
_BARS = 60
_ANSWERS = ("passed", "flaky", "failed")
_STATES = {"passed": "passing", "flaky": "passing", "failed": "failing"}
_COUNTS = ", ".join(f"count(*) FILTER (cause = '{cause}')" for cause in CAUSES)
_DURATIONS = f"quantile_cont(duration_ms, [0.5, 0.95]) FILTER (cause IN {_ANSWERS})"
Key = tuple[str, str]
"""The name and the environment."""


@dataclass(frozen=True, slots=True)
class Period:
    """A time range in Unix milliseconds, `end` excluded, in bars that begin at multiples of `width`."""

    start: int
    end: int
    width: int

    @classmethod
    def ending(cls, end_s: int, window_s: int) -> Period:
        """Return a period with at most 61 bars of whole minutes."""
        return cls(max(end_s - window_s, 0) * 1000, end_s * 1000, -(-window_s // (_BARS * 60)) * 60_000)

    @property
    def bars(self) -> range:
        """The starts of the bars."""
        return range(self.start // self.width * self.width, self.end, self.width)

    def describe(self) -> dict[str, int]:
        """Return it in the format of the API."""
        return {"from": self.start, "to": self.end, "first_bar": self.bars.start, "bar_ms": self.width}


def find_journeys(store: Store, period: Period, now_ms: int) -> dict[str, Any]:
    """Return `journeys`, by name. Each bar of a `timeline` has the number of runs for each of `causes`."""
    where = _select(period)
    timelines = count_runs(store, period, ("journey", "env"), where)
    rows = store.rows(f"SELECT journey, env, {_DURATIONS} FROM runs WHERE {where} GROUP BY ALL", where.parameters)  # noqa: S608 - only constants
    durations = {(name, env): quantiles for name, env, quantiles in rows}
    journeys = [
        {**journey, **summarise(timelines[key]), **_name_durations(durations.get(key))}
        for key, journey in find_states(store, now_ms, since_ms=period.start).items()
    ]
    return {**period.describe(), "causes": CAUSES, "journeys": journeys}


def find_journey(store: Store, name: str, env: str | None, period: Period, now_ms: int) -> dict[str, Any] | None:
    """Return a journey with a timeline for each location, and `durations`: (second, median, p95) of each bar.

    Without `env`, it is the environment of its newest run. Returns None if the journey has no runs there.
    """
    journeys = find_states(store, now_ms, since_ms=0, name=name)
    newest = sorted(journeys.values(), key=lambda journey: -journey["last"]["at"])
    journey = next((candidate for candidate in newest if env in {None, candidate["env"]}), None)
    if journey is None:
        return None
    where = _select(period)
    where.add("journey = ? AND env = ?", name, journey["env"])
    timelines = count_runs(store, period, ("location",), where)
    rows = store.rows(
        f"SELECT bar, {_DURATIONS} FROM (SELECT at_ms // ? AS bar, cause, duration_ms FROM runs WHERE {where}) "  # noqa: S608 - only constants
        "GROUP BY ROLLUP (bar) ORDER BY bar",
        [period.width, *where.parameters],
    )
    durations = {bar: values for bar, values in rows if values}
    total = [
        [sum(timeline[bar][cause] for timeline in timelines.values()) for cause in range(len(CAUSES))]
        for bar in range(len(period.bars))
    ]
    locations = [{**place, **summarise(timelines[place["name"],])} for place in journey["locations"]]
    return {
        **period.describe(),
        "causes": CAUSES,
        "journey": {
            **journey,
            **summarise(total),
            **_name_durations(durations.pop(None, None)),
            "locations": locations,
        },
        "envs": sorted(env for _, env in journeys),
        "durations": [[bar * period.width // 1000, *values] for bar, values in durations.items()],
    }


def find_states(store: Store, now_ms: int, *, since_ms: int | None = None, name: str = "") -> dict[Key, dict[str, Any]]:
    """Return the journeys that ran within `LISTED_MS` of the newest run or since `since_ms`, sorted.

    Each has its definition, its `last` run, its `locations` and its `state`: `passing`, `degraded` (it fails at some
    locations), `failing`, `no_answer` or `stopped`.
    """
    latest_ms = now_ms + _CLOCK_SKEW_MS
    ((newest_ms,),) = store.rows("SELECT max(at_ms) FROM runs WHERE at_ms <= ?", (latest_ms,))
    if newest_ms is None:
        return {}
    where = Where()
    start = newest_ms - LISTED_MS
    where.add("at_ms BETWEEN ? AND ?", start if since_ms is None else min(start, since_ms), latest_ms)
    if name:
        where.add("journey = ?", name)
    # The last run with an answer and the last one without, of each location.
    rows = store.rows(
        f"SELECT journey, env, definition, {COLUMNS} FROM runs WHERE rowid IN (SELECT arg_max(rowid, at_ms) FROM runs "  # noqa: S608 - only constants
        f"WHERE {where} GROUP BY journey, env, location, cause IN {_ANSWERS}) ORDER BY at_ms DESC",
        where.parameters,
    )
    definitions: dict[Key, str | None] = {}
    runs: dict[Key, list[dict[str, Any]]] = defaultdict(list)
    for journey, env, definition, *run in rows:
        definitions.setdefault((journey, env), definition)
        runs[journey, env].append(run_row(run))
    return {key: _describe(key, read_check(definitions[key]), runs[key], now_ms) for key in sorted(runs)}


def count_runs(
    store: Store, period: Period, by: Sequence[str], where: Where | None = None
) -> dict[tuple[str, ...], list[list[int]]]:
    """Return a timeline for each value of the columns `by`; any other key has one without runs."""
    where = where or _select(period)
    bars = period.bars
    timelines: dict[tuple[str, ...], list[list[int]]] = defaultdict(lambda: [[0] * len(CAUSES) for _ in bars])
    for row in store.rows(
        f"SELECT (at_ms - ?) // ? AS bar, {', '.join(by)}, {_COUNTS} FROM runs WHERE {where} GROUP BY ALL",  # noqa: S608 - only constants
        [bars.start, period.width, *where.parameters],
    ):
        timelines[row[1 : 1 + len(by)]][row[0]] = list(row[1 + len(by) :])
    return timelines


def summarise(timeline: list[list[int]]) -> dict[str, Any]:
    """Return a timeline with its sums: `good`, `bad`, `no_answer`, and `availability` (None without an answer)."""
    passed, flaky, failed, *others = (sum(bar[cause] for bar in timeline) for cause in range(len(CAUSES)))
    good = passed + flaky
    return {
        "timeline": timeline,
        "good": good,
        "flaky": flaky,
        "bad": failed,
        "no_answer": sum(others),
        "availability": good / (good + failed) if good + failed else None,
    }


def _select(period: Period) -> Where:
    where = Where()
    where.add("at_ms >= ? AND at_ms < ?", period.start, period.end)
    return where


def _name_durations(quantiles: Sequence[float] | None) -> dict[str, float | None]:
    return {"p50_ms": quantiles[0] if quantiles else None, "p95_ms": quantiles[1] if quantiles else None}


def _describe(key: Key, check: Mapping[str, Any], runs: Sequence[dict[str, Any]], now_ms: int) -> dict[str, Any]:
    """Return a journey from the last runs of its locations, newest first."""
    # A run is reported when it has ended, which may take two tries.
    recent_ms = now_ms - (MISSED_RUNS * check["every_s"] + 2 * check["budget_s"]) * 1000
    places: dict[str, list[dict[str, Any]]] = {name: [] for name in check["locations"]}
    for run in runs:
        places.setdefault(run["location"], []).append(run)
    locations: list[dict[str, Any]] = [
        {
            "name": name,
            "state": _find_location_state([run["cause"] for run in own if run["at"] >= recent_ms]),
            "last": own[0] if own else None,
        }
        for name, own in sorted(places.items())
    ]
    state = _find_journey_state(location["state"] for location in locations)
    return {**check, "name": key[0], "env": key[1], "state": state, "last": runs[0], "locations": locations}


def _find_location_state(causes: Sequence[str]) -> str:
    """A run without an answer does not end a recent failure."""
    if not causes:
        return "stopped"
    return "failing" if "failed" in causes else _STATES.get(causes[0], "no_answer")


def _find_journey_state(states: Iterable[str]) -> str:
    distinct = set(states)
    if {"failing", "passing"} <= distinct:
        return "degraded"
    return next(state for state in ("failing", "passing", "no_answer", "stopped") if state in distinct)
