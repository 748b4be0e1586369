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
WITH slots AS MATERIALIZED (
    SELECT service, resource, (start_ns - $start) // $step AS slot, count(*) AS hits, count_if(error) AS errors,
        count(*) FILTER (status_code BETWEEN 400 AND 499 AND NOT error) AS refusals,
        sum(greatest(duration_ns, 0)) / {MS} AS ms, kind IN ('client', 'producer') AS is_call
    FROM input_spans WHERE entry AND {IN_ENV} AND start_ns >= $start AND start_ns < $end
    GROUP BY service, resource, slot, is_call
    -- A worker's polls are no requests. But ddtrace makes a database's calls the requests of a service of its own.
    QUALIFY is_call IS NOT true OR list_contains($services, service) AND bool_and(is_call) OVER (PARTITION BY service)),
services AS (
    SELECT service FROM slots GROUP BY service
    ORDER BY list_contains($services, service) DESC, sum(hits) DESC, service LIMIT {MAX_SERVICES}),
routes AS (
    SELECT service, resource, resource AS route FROM slots SEMI JOIN services USING (service)
    GROUP BY service, resource
    ORDER BY list_contains($services, service) DESC, sum(hits) DESC, service, resource LIMIT {MAX_ROUTES})
SELECT service, coalesce(route, ''), list([slot, hits, errors, refusals, ms])
FROM slots SEMI JOIN services USING (service) LEFT JOIN routes USING (service, resource) GROUP BY ALL ORDER BY 1, 2
"""


def find_first_span(source: Database, window: Window) -> tuple[int | None, bool]:
    """Return when the first span of a time range began, and whether a baseline was given apart."""
    ((first, has_reference),) = source.rows(_RANGE, start=window.start * MS, end=window.end * MS)
    return first, bool(has_reference)


def read_history(source: Database, question: Question, end: int) -> History:
    """Return the episodes from two hours before the question's start or newest alert.

    A baseline that was given apart is known to be healthy, so there are none then.
    """
    alerts = [event.at for event in question.events if event.kind == "alert" and event.at <= end]
    anchor = question.start or max(max(alerts, default=end), end - MAX_ALERT_AGE)
    first, has_reference = find_first_span(source, Window(anchor - 2 * BASELINE_MS, end))
    if first is None or has_reference:
        return History(Window(end, end), _MIN_STEP)
    step = max(_MIN_STEP, math.ceil((end - first) / 1000 / _MAX_STEPS) * 1000)
    # Whole steps, so that an episode keeps its times from one question to the next.
    grid = Grid(first // step * step, step)
    size = math.ceil((end - grid.start) / step)
    routes = []
    parameters = {"start": grid.start * MS, "end": end * MS, "step": step * MS, "services": [*question.services, ""]}
    for service, route, slots in source.rows(_ACTIVITY, **parameters):
        values = np.array(slots)
        table = np.zeros((size, 4))
        np.add.at(table, values[:, 0].astype(int), values[:, 1:])
        routes.append(Activity(service, route, *table.T))
    return History(Window(first, end), step, find_episodes(routes, grid))
