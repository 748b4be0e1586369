"""Follows the instances of services: when all were replaced, and whether healthy ones remain beside a bad one."""

import json
from collections.abc import Collection, Iterator, Sequence
from itertools import groupby
from typing import NamedTuple

from sightline_investigation.actions import has_healthy_instance
from sightline_investigation.change_events import LOOK_BACK_MS
from sightline_investigation.model import ChangeEvent, Window
from sightline_investigation.spans.duckdb_tables import MS, Database

_MIN_LIFE_MS = 60_000
"""Instances that end sooner are jobs or functions, or crash in a loop. They are replaced all the time."""
_MIN_MISSED = 10
"""An instance is gone if it has missed this many of its usual requests."""
_MAX_REPORT_DISTANCE_MS = 120_000
"""Another change of the service explains a restart that is this near."""
_LIVES = f"""
SELECT service, min(start_ns) // {MS}, max(start_ns) // {MS}, count(*) FROM spans
WHERE entry AND pod IS NOT NULL AND during IS NOT NULL AND NOT reference GROUP BY service, pod ORDER BY ALL
"""
_LATEST_REQUESTS = """
WITH bad AS (
    SELECT request, operation FROM spans
    WHERE service = $service AND id IN (SELECT unnest(from_json($ids, '["INTEGER"]'))))
SELECT sum(weight), coalesce(sum(weight) FILTER (id IN (SELECT request FROM bad)), 0) FROM (
    FROM spans WHERE entry AND during AND service = $service AND operation IN (SELECT operation FROM bad)
    QUALIFY ntile(3) OVER (ORDER BY id) = 3)
GROUP BY coalesce(pod, node)
"""


class Life(NamedTuple):
    """When an instance began its first and its last request, and their number."""

    first: int
    last: int
    requests: int


def find_restarts(sample: Database, window: Window, changes: Collection[ChangeEvent]) -> Iterator[ChangeEvent]:
    """Yield the replacements of all instances of a service that none of the other `changes` explains."""
    for service, rows in groupby(sample.rows(_LIVES), key=lambda row: row[0]):
        replaced = find_replacement([Life(*row[1:]) for row in rows], window.start)
        if replaced and not any(
            change.service == service
            and change.kind != "traffic"
            and change.at - _MAX_REPORT_DISTANCE_MS <= replaced.start <= change.ended_at + _MAX_REPORT_DISTANCE_MS
            for change in changes
        ):
            yield ChangeEvent("restart", replaced.start, service, finished_at=replaced.end, seen=True)


def find_replacement(lives: Sequence[Life], near: int) -> Window | None:
    """Return the time in which new instances took over from all earlier ones; of several, the one nearest to a time."""
    end = max(life.last for life in lives)
    found = []
    for start in {life.first for life in lives if life.first >= near - LOOK_BACK_MS}:
        earlier = [life for life in lives if life.first < start]
        stopped = max((life.last for life in earlier), default=0)
        old = [life for life in earlier if life.last >= min(start, stopped) - _MIN_LIFE_MS]
        if old and all(life.first <= start - _MIN_LIFE_MS and _has_ended(life, end) for life in old):
            # Without a rolling update, the service is down from the last request of the old instances.
            found.append(Window(min(start, stopped), max(start, stopped)))
    return min(found, key=lambda replaced: abs(replaced.start - near), default=None)


def _has_ended(life: Life, end: int) -> bool:
    duration = life.last - life.first
    return duration >= _MIN_LIFE_MS and end - life.last >= _MIN_MISSED * duration / life.requests


def leaves_healthy_instance(sample: Database, service: str, bad_spans: Sequence[int]) -> bool:
    """Return whether an instance serves the affected operations well in the last third of the window."""
    return has_healthy_instance(sample.rows(_LATEST_REQUESTS, service=service, ids=json.dumps(bad_spans)))
