"""Compares whole services: traffic from outside, versions, and the usage of CPU and memory."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from sightline_investigation.model import Change, Event, Window
from sightline_investigation.resource_usage import Usage
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.findings import Finding, score_rates
from sightline_investigation.spans.periods import EXPORT_DELAY, MINUTE
from sightline_investigation.spans.sample import Totals, select_period, select_window

RECENT = 10 * MINUTE
"""A deployment may come this long before the onset."""
DEPLOYMENT_SCORE = 0.9
"""A deployment that changes nothing is no cause."""
_MAX_PAUSE_S = 60
_SILENT, _SURGE = 0.1, 3  # multiples of the usual rate


class Coverage(NamedTuple):
    """The first and last millisecond with data, and the seconds between them without long pauses."""

    start: int
    end: int
    seconds: float


def measure_coverage(source: Database, table: str, column: str) -> dict[bool, Coverage]:
    """Return the coverage by `during`. A pause is long beyond a minute and ten times the usual gap."""
    rows = source.rows(
        f"SELECT during, min(second) * 1000, max(second) * 1000 + 1000, "
        f"coalesce(sum(gap) FILTER (gap <= greatest({_MAX_PAUSE_S}, 10 * usual)), 0) + 1 "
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
        "SELECT service, count(DISTINCT start_ns // 10000000000) FILTER (NOT during), "
        f"max(start_ns) FILTER (NOT during AND NOT reference) // {MS} FROM requests "
        "GROUP BY ALL HAVING avg((parent IS NULL)::INT) FILTER (NOT during) > 0.5"
    )
    for service, slots, last in rows:
        before, after = (totals[service, side].requests if (service, side) in totals else 0 for side in (False, True))
        if not before or slots < 5 or after_s * 1000 < 2 * EXPORT_DELAY:
            continue
        usual, now = before / before_s, after / after_s
        score = score_rates(before, before_s, after, after_s)
        # A job that runs now and then, or has ended long ago, is not silent.
        steady = slots * 10 >= before_s / 2 and last is not None and last >= start - MINUTE
        if now <= _SILENT * usual and steady:
            score, title = min(score, 5), f"{service} is silent: it is down, or no requests reach it"
        elif now >= _SURGE * usual:
            score, title = min(score, 3 * math.log2(now / usual), surge_score), f"More traffic at {service}"
        else:
            continue
        yield Finding(Change(service, "traffic", "requests", usual, now, "per_second", score), title=title)


def compare_versions(sample: Database, window: Window) -> Iterator[tuple[Finding, Event]]:
    """Yield the versions that appeared in the window or shortly before it."""
    rows = sample.rows(
        f"SELECT service, version, min(start_ns) // {MS} AS first, "
        "count_if(NOT during) / greatest(sum(count_if(NOT during)) OVER own, 1) AS before, "
        "count_if(during) / greatest(sum(count_if(during)) OVER own, 1) AS after "
        "FROM spans WHERE entry AND counted AND version <> '' GROUP BY service, version "
        "WINDOW own AS (PARTITION BY service) QUALIFY count_if(during) > 0 AND sum(count_if(NOT during)) OVER own > 0 "
        f"AND (before = 0 OR first >= $recent AND first > min(min(start_ns)) OVER own // {MS} + {MINUTE})",
        recent=window.start - RECENT,
    )
    for service, version, first, before, after in rows:
        text = f"requests served by the new version {version}"
        change = Change(service, "version", text, before, after, "ratio", DEPLOYMENT_SCORE)
        yield Finding(change), Event(first, "deployment", f"First request of {service} {version}", service)


def read_usage(source: Database) -> list[Usage]:
    """Return the gauges that have values in the window or the baseline."""
    during = select_window("at_ns")
    rows = source.rows(
        f"SELECT service, instance, metric, coalesce(list(value) FILTER (NOT {during}), []), "
        f"coalesce(list(value) FILTER ({during}), []) FROM input_usage "
        f"WHERE {select_period('at_ns')} AND isfinite(value) GROUP BY ALL"
    )
    return [Usage(*row) for row in rows]
