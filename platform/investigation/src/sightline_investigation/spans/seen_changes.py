"""Finds the changes that spans show: new versions, new variants of feature flags, and a rise of traffic."""

import math
from collections.abc import Iterator, Mapping
from dataclasses import replace
from itertools import groupby

import numpy as np
from numpy.typing import NDArray

from sightline_investigation.change_events import LOOK_BACK_MS
from sightline_investigation.history import Periods
from sightline_investigation.model import ChangeEvent
from sightline_investigation.ranking import MIN_SCORE
from sightline_investigation.spans.duckdb_tables import IN_ENV, MS, Database
from sightline_investigation.spans.findings import score_rates
from sightline_investigation.spans.sample import Totals
from sightline_investigation.triggers import MIN_SURGE, describe_surge, locate_rise
from sightline_investigation.value_runs import list_runs

SEARCHED = ("versions", "flags on spans", "traffic")
_MAX_NEW_VALUES = 3
"""A flag with more has a value for each user or request."""
_MIN_EVALUATIONS = 10  # with fewer, a variant is more often that of a single tester than a change
_MIN_LAG_MS = 60_000  # after the first value of the data: one that was seen earlier may have been there all along
_MAX_VALUES = 20
_MIN_STEP = 5000  # milliseconds
_MAX_STEPS = 1000
_IN_RANGE = f"{IN_ENV} AND (reference OR start_ns >= $since AND start_ns < $until)"
_VERSIONS = f"""
SELECT service, '' AS name, version AS value, start_ns, reference FROM input_spans
-- A library that has a service name of its own is released with its user.
WHERE {_IN_RANGE} AND entry AND version <> '' AND (kind <> 'client' OR parent_id = 0)
"""
# OpenTelemetry's conventions put an evaluation into an event of the span; some hooks use its attributes.
# A long value may be a secret, and one with the reason `error` is only the default.
_FLAGS = f"""
SELECT service, fields ->> '/feature_flag.key' AS name,
    CASE WHEN lower(fields ->> '/feature_flag.result.reason') IS DISTINCT FROM 'error' THEN coalesce(
        fields ->> '/feature_flag.result.variant', fields ->> '/feature_flag.variant',
        nullif(regexp_extract(fields ->> '/feature_flag.result.value', '^[[:word:].-]{{1,12}}$'), '')) END AS value,
    start_ns, reference
FROM (SELECT *, unnest(list_append(try(json_extract(tags ->> '/events', '$[*].attributes')), tags::JSON)) AS fields
    FROM input_spans WHERE {_IN_RANGE} AND contains(tags, 'feature_flag.key'))
"""
_USES = f"""
WITH slots AS (
    -- A baseline that was given apart comes first.
    SELECT service, name, value, if(reference, 0, (start_ns - $since) // $step + 1) AS slot, count(*) AS uses,
        min(start_ns) // {MS} AS first, max(start_ns) // {MS} AS last
    FROM ({_VERSIONS} UNION ALL {_FLAGS}) WHERE name IS NOT NULL AND value IS NOT NULL GROUP BY ALL)
SELECT service, name, value, list([slot, uses, first, last]) FROM slots GROUP BY service, name, value
WINDOW subject AS (PARTITION BY service, name)
QUALIFY count(*) OVER subject > 1 AND (name = '' OR count(*) OVER subject <= {_MAX_VALUES})
ORDER BY service, name, value
"""
_ARRIVALS = f"""
SELECT list(start_ns // {MS} ORDER BY id), list(weight ORDER BY id) FROM requests
WHERE service = $service AND during IS NOT NULL AND NOT reference
"""


def find_new_values(source: Database, periods: Periods, until: int) -> Iterator[ChangeEvent]:
    """Yield the versions and variants that came into use, or came back, from shortly before the window `until` a time.

    All spans are read, since a sample would blur the times.
    """
    step = max(_MIN_STEP, math.ceil((until - periods.since) / _MAX_STEPS))
    size = (until - periods.since) // step + 2
    rows = source.rows(_USES, until=until * MS, step=step * MS)
    for (service, name), own in groupby(rows, key=lambda row: row[:2]):
        tables = {}
        for *_, value, slots in own:
            found = np.array(slots, dtype=np.int64)
            tables[value] = np.zeros((size, 3), dtype=np.int64)
            tables[value][found[:, 0]] = found[:, 1:]
        changes = list(
            _list_changes(ChangeEvent("flag" if name else "release", 0, service, name), tables, step, periods)
        )
        if not name or len({change.value for change in changes}) <= _MAX_NEW_VALUES:
            yield from changes


def _list_changes(
    subject: ChangeEvent, tables: Mapping[str, NDArray[np.int64]], step: int, periods: Periods
) -> Iterator[ChangeEvent]:
    """Yield the changes of one subject. A table has each interval's uses of a value, and their first and last time."""
    runs = list_runs({value: table[:, 0].astype(float) for value, table in tables.items()}, step)
    start = periods.window.start
    began = int(tables[runs[0].value][runs[0].first, 1]) if runs[0].first else periods.since - _MIN_LAG_MS
    for run in runs:
        table = tables[run.value]
        at = int(table[run.first, 1])
        is_new = began < start and (at >= start or at > began + _MIN_LAG_MS)
        if run.previous is None or not run.first or not is_new or at < start - LOOK_BACK_MS:
            continue
        change = replace(subject, at=at, value=run.value, previous=run.previous, seen=True)
        if run.successor is not None:
            change = replace(change, replaced_at=int(table[run.last, 2]), replaced_by=run.successor)
        if subject.kind == "release":
            last = int(tables[run.previous][run.previous_last, 2]) if run.previous_last else None
            yield replace(change, finished_at=last)
        # The variants of a flag run side by side for good, so it has no rollout.
        elif table[run.first : run.last + 1, 0].sum() >= _MIN_EVALUATIONS:
            yield change


def find_surges(
    sample: Database, totals: Mapping[tuple[str, bool], Totals], before_s: float, after_s: float
) -> Iterator[ChangeEvent]:
    """Yield the rises of traffic at the services where most requests begin a trace."""
    rows = sample.rows("SELECT service FROM requests GROUP BY ALL HAVING avg((parent IS NULL)::INT) > 0.5 ORDER BY ALL")
    for (service,) in rows:
        before, after = (totals[service, side].requests if (service, side) in totals else 0 for side in (False, True))
        usual = before / before_s
        now = after / after_s
        if before and now >= MIN_SURGE * usual and score_rates(before, before_s, after, after_s) >= MIN_SCORE:
            ((times, weights),) = sample.rows(_ARRIVALS, service=service)
            yield describe_surge(service, locate_rise(times, weights, usual, now), usual, now)
