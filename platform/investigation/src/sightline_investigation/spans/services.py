"""Compares whole services: traffic from outside, and the usage of CPU and memory."""

import math
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from sightline_investigation.model import Change
from sightline_investigation.resource_usage import Usage
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.findings import Finding, score_rates
from sightline_investigation.spans.periods import EXPORT_DELAY, MINUTE
from sightline_investigation.spans.sample import Totals, select_period, select_window

_MAX_PAUSE_S = 60  # a longer time without data is a hole in the recording, which would lower the rates
_MAX_PAUSE_GAPS = 10  # times the usual gap: sparse traffic has long gaps without any hole
_SILENT = 0.1  # of the usual rate: not zero, because a window may begin a little before the outage
_SURGE = 3  # times the usual rate: traffic can double in an ordinary hour
_MIN_ROOTS = 0.5  # of a service's requests begin a trace; else its traffic mostly follows its callers
_SLOT_S = 10  # requests this close together may be one burst
_MIN_SLOTS = 5  # with requests in the baseline: fewer bursts give no usual rate
_STEADY = 0.5  # of the baseline's slots: a job that runs now and then is not silent
_MAX_IDLE = MINUTE  # before the window: a service that ended earlier did not fall silent in it
_MIN_WINDOW = 2 * EXPORT_DELAY  # in a shorter window, late spans look like silence
_MAX_SILENCE_SCORE = 5  # silence may only be lost telemetry, so it stays below the clearest errors and delays
_SCORE_PER_DOUBLING = 3  # with many requests every rise is clear, so its size limits the score


class Coverage(NamedTuple):
    """The first and last millisecond with data, and the seconds between them without long pauses."""

    start: int
    end: int
    seconds: float


def measure_coverage(source: Database, table: str, column: str) -> dict[bool, Coverage]:
    """Return the coverage by `during`. A pause is long beyond a minute and ten times the usual gap."""
    rows = source.rows(
        f"SELECT during, min(second) * 1000, max(second) * 1000 + 1000, "
        f"coalesce(sum(gap) FILTER (gap <= greatest({_MAX_PAUSE_S}, {_MAX_PAUSE_GAPS} * usual) "
        "AND NOT is_left_out((2 * second - gap + 1) * 500000000)), 0) + 1 "
        "FROM (SELECT *, median(gap) OVER (PARTITION BY during) AS usual "
        "FROM (SELECT *, second - lag(second) OVER (PARTITION BY during ORDER BY second) AS gap "
        f"FROM (SELECT DISTINCT {select_window(column)} AS during, {column} // 1000000000 AS second FROM {table} "
        f"WHERE {select_period(column)}))) GROUP BY ALL"
    )
    start = source.parameters["start"] // MS
    return {
        during: Coverage(first, start if not during and start < last <= start + 1000 else last, seconds)
        for during, first, last, seconds in rows
    }


def compare_traffic(
    sample: Database,
    totals: Mapping[tuple[str, bool], Totals],
    before_s: float,
    after_s: float,
    start: int,
    *,
    surge_score: float,
) -> Iterator[Finding]:
    """Yield the services at which traces begin that fell silent or have a surge, of at most `surge_score`."""
    rows = sample.rows(
        f"SELECT service, count(DISTINCT start_ns // {_SLOT_S * 1000 * MS}) FILTER (NOT during), "
        f"max(start_ns) FILTER (NOT during AND NOT reference) // {MS} FROM requests "
        f"GROUP BY ALL HAVING avg((parent IS NULL)::INT) FILTER (NOT during) > {_MIN_ROOTS}"
    )
    for service, slots, last in rows:
        before, after = (totals[service, side].requests if (service, side) in totals else 0 for side in (False, True))
        if not before or slots < _MIN_SLOTS or after_s * 1000 < _MIN_WINDOW:
            continue
        usual, now = before / before_s, after / after_s
        score = score_rates(before, before_s, after, after_s)
        steady = slots * _SLOT_S >= _STEADY * before_s and last is not None and last >= start - _MAX_IDLE
        if now <= _SILENT * usual and steady:
            score, title = min(score, _MAX_SILENCE_SCORE), f"{service} is silent: it is down, or no requests reach it"
        elif now >= _SURGE * usual:
            score = min(score, _SCORE_PER_DOUBLING * math.log2(now / usual), surge_score)
            title = f"More traffic at {service}"
        else:
            continue
        yield Finding(Change(service, "traffic", "requests", usual, now, "per_second", score), title=title)


def read_usage(source: Database) -> list[Usage]:
    """Return the gauges that have values in the window or the baseline."""
    during = select_window("at_ns")
    rows = source.rows(
        f"SELECT service, instance, metric, coalesce(list(value) FILTER (NOT {during}), []), "
        f"coalesce(list(value) FILTER ({during}), []) FROM input_usage "
        f"WHERE {select_period('at_ns')} AND isfinite(value) GROUP BY ALL"
    )
    return [Usage(*row) for row in rows]
