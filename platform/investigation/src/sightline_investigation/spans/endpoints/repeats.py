"""Finds the queries and calls that repeat within one request, under whatever spans."""

from collections.abc import Mapping

from sightline_investigation.spans.duckdb_tables import Database
from sightline_investigation.spans.endpoints.model import Part, Repeat
from sightline_investigation.spans.endpoints.part_spans import format_example

MIN_REPEATS = 5
"""Fewer equal calls are rarely a loop over rows."""
_MAX_ORIGINS = 3
_REPEATS = f"""
WITH counted AS (
    SELECT request, part, count(*) AS times, min_by((trace_hi, trace_lo, span_id), id) AS example FROM part_spans
    WHERE is_call AND kind NOT IN ('own', 'template') AND request IN ({{requests}})
    GROUP BY ALL HAVING times >= $minimum),
placed AS (SELECT counted.*, r.service, r.label FROM counted JOIN spans r ON r.id = counted.request),
origins AS (
    SELECT service, label, part, list(origin ORDER BY calls DESC, origin)[:{_MAX_ORIGINS}] AS origins FROM (
        SELECT service, label, part, origin, count(*) AS calls FROM placed JOIN part_spans USING (request, part)
        WHERE is_call AND origin IS NOT NULL GROUP BY ALL) GROUP BY ALL)
SELECT service, label, part, max(times), count(*), coalesce(any_value(origins), []),
    max_by(example, (times, request))
FROM placed LEFT JOIN origins USING (service, label, part) GROUP BY ALL ORDER BY 4 DESC, 1, 2, 3
"""


def find_repeats(
    sample: Database, parts: Mapping[int, Part], minimum: int, requests: str = "SELECT request FROM part_spans"
) -> list[Repeat]:
    """Return what some of the `requests`, a query for their IDs, make at least `minimum` times; the most first."""
    rows = sample.rows(_REPEATS.replace("{requests}", requests), minimum=minimum)
    return [
        Repeat(service, endpoint, parts[part], times, count, tuple(origins), format_example(*example))
        for service, endpoint, part, times, count, origins, example in rows
    ]
