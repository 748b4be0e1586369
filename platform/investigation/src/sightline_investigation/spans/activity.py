"""Reads the requests of the recent past from spans, and finds their episodes."""

import math

import numpy as np

from sightline_investigation.degradations import Activity, Grid
from sightline_investigation.episodes import MAX_ROUTES, MAX_SERVICES, find_episodes
from sightline_investigation.history import BASELINE_MS, History
from sightline_investigation.model import Question, Window
from sightline_investigation.spans.duckdb_tables import IN_ENV, MS, Database

MAX_ALERT_AGE = 86_400_000
"""An alert that has fired for days must not hide the newest one."""
_MIN_STEP = 2000  # milliseconds: shorter intervals hold too few requests
_MAX_STEPS = 900  # to bound time and memory
_RANGE = f"""
SELECT min(start_ns) FILTER (NOT reference) // {MS}, bool_or(reference) FROM input_spans
WHERE {IN_ENV} AND (reference OR start_ns >= $start AND start_ns < $end)
"""
_ACTIVITY = f"""
CREATE OR REPLACE TEMP TABLE slots AS
SELECT service, resource, kind IN ('client', 'producer') IS true AS is_call, (start_ns - $start) // $step AS slot,
    count(*) AS hits, count(*) FILTER (error) AS errors,
    count(*) FILTER (status_code BETWEEN 400 AND 499 AND NOT error) AS refusals,
    sum(greatest(duration_ns, 0)::DOUBLE) / {MS} AS ms
FROM input_spans WHERE entry AND {IN_ENV} AND start_ns >= $start AND start_ns < $end GROUP BY ALL;

CREATE OR REPLACE TEMP TABLE watched AS
WITH counted AS (
    SELECT service, resource, is_call, sum(hits) AS total, list_contains($services, service) AS is_asked FROM slots
    GROUP BY service, resource, is_call
    -- A worker's polls are no requests. But ddtrace makes a database's calls the requests of a service of its own.
    QUALIFY NOT is_call OR is_asked AND bool_and(is_call) OVER (PARTITION BY service)),
services AS (
    SELECT service FROM counted GROUP BY service ORDER BY bool_or(is_asked) DESC, sum(total) DESC, service
    LIMIT {MAX_SERVICES}),
named AS (
    SELECT *, row_number() OVER (ORDER BY is_asked DESC, total DESC, service, resource) <= {MAX_ROUTES} AS is_busy
    FROM counted SEMI JOIN services USING (service))
SELECT *, dense_rank() OVER (ORDER BY service, route) - 1 AS number
FROM (SELECT service, resource, is_call, coalesce(if(is_busy, resource, ''), '') AS route FROM named)
"""
_COUNTS = """
SELECT number, slot, hits, errors, refusals, coalesce(ms, 0) AS ms FROM slots s
JOIN watched w ON w.service = s.service AND w.resource IS NOT DISTINCT FROM s.resource AND w.is_call = s.is_call
"""


def find_first_span(source: Database, window: Window) -> tuple[int | None, bool]:
    """Return when the first span of a time range began, and whether a baseline was given apart."""
    ((first, has_reference),) = source.rows(_RANGE, start=window.start * MS, end=window.end * MS)
    return first, bool(has_reference)


def find_anchor(question: Question, end: int) -> int:
    """Return the time that a question is about: its start, else that of its newest alert, else the end."""
    alerts = [event.at for event in question.events if event.kind == "alert" and event.at <= end]
    return question.start or max(max(alerts, default=end), end - MAX_ALERT_AGE)


def read_history(source: Database, question: Question, end: int) -> History:
    """Return the episodes from two hours before the question's start or newest alert.

    A baseline that was given apart is known to be healthy, so there are none then.
    """
    anchor = find_anchor(question, end)
    first, has_reference = find_first_span(source, Window(anchor - 2 * BASELINE_MS, end))
    if first is None or has_reference:
        return History(Window(end, end), _MIN_STEP)
    step = max(_MIN_STEP, math.ceil((end - first) / 1000 / _MAX_STEPS) * 1000)
    # Whole steps, so that an episode keeps its times from one question to the next.
    grid = Grid(first // step * step, step)
    size = math.ceil((end - grid.start) / step)
    source.run(_ACTIVITY, start=grid.start * MS, end=end * MS, step=step * MS, services=[*question.services, ""])
    names = source.rows("SELECT DISTINCT number, service, route FROM watched ORDER BY number")
    # Rows as Python objects would take as long as the scan.
    numbers, slots, *counts = source.connection.execute(_COUNTS).fetchnumpy().values()
    cells = len(names) * size
    tables = [np.bincount(numbers * size + slots, values, cells).reshape(-1, size) for values in counts]
    routes = [Activity(service, route, *(table[number] for table in tables)) for number, service, route in names]
    return History(Window(first, end), step, find_episodes(routes, grid))
