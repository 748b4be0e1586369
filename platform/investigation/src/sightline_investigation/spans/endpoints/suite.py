"""Finds what the requests and tasks of a whole test run repeat. What a test does outside of them is left out."""

from dataclasses import dataclass
from typing import Any

from sightline_investigation.spans.calls import IS_OUTGOING
from sightline_investigation.spans.duckdb_tables import Database, open_scratch
from sightline_investigation.spans.endpoints.model import Repeat
from sightline_investigation.spans.endpoints.part_spans import assign_parts, read_parts
from sightline_investigation.spans.endpoints.repeats import find_repeats
from sightline_investigation.spans.sample import MAX_DEPTH, copy_traces, leave_out

_MEMORY = "1GB"
_ALWAYS = {"env": "", "since": 0, "start": 0, "end": 2**62}
_MAX_OTHER_TRACES = 200
"""Of the traces with too few calls to repeat one, these show whether requests have spans of SQL at all."""
_IS_HANDLER = "(kind IN ('server', 'consumer') OR entry AND type IN ('web', 'worker'))"
_INPUT = f"""
CREATE TEMP VIEW input_spans AS
SELECT * REPLACE (entry OR {_IS_HANDLER} AS entry), {_IS_HANDLER} AS is_handler, false AS reference FROM spans
"""
_CHOOSE = f"""
CREATE TEMP TABLE chosen AS
WITH traces AS (
    SELECT trace_lo, count_if({IS_OUTGOING}) AS calls, bool_or(type = 'sql') AS has_sql FROM input_spans
    GROUP BY ALL HAVING bool_or(is_handler))
SELECT trace_lo, 1 AS weight FROM traces WHERE calls >= $minimum
UNION (SELECT trace_lo, 1 FROM traces WHERE has_sql ORDER BY calls DESC, trace_lo LIMIT {_MAX_OTHER_TRACES})
"""
_HANDLERS = "SELECT trace_lo, span_id FROM input_spans SEMI JOIN chosen USING (trace_lo) WHERE is_handler"
_NEAREST_HANDLER = f"""
WITH RECURSIVE roots AS (SELECT id FROM spans SEMI JOIN handlers USING (trace_lo, span_id)),
below AS (
    SELECT id, id AS request, 0 AS depth FROM roots
    UNION ALL SELECT s.id, below.request, below.depth + 1 FROM below JOIN spans s ON s.parent = below.id
    WHERE s.id NOT IN (FROM roots) AND below.depth < {MAX_DEPTH})
SELECT id, request FROM below
"""


@dataclass(frozen=True, slots=True)
class SuiteRepeats:
    """What is repeated, the most first, and whether any request or task had SQL that names a table."""

    repeats: tuple[Repeat, ...]
    has_sql: bool


def find_suite_repeats(connection: Any, minimum: int) -> SuiteRepeats:
    """Return what one request or task makes at least `minimum` times, in the local backend's table `spans`."""
    source = Database(connection, _ALWAYS)
    source.rows(_INPUT)
    ((traces,),) = source.rows(_CHOOSE, minimum=minimum)
    if not traces:
        return SuiteRepeats((), has_sql=False)
    leave_out(source, ())
    with open_scratch(_MEMORY) as scratch:
        sample = Database(scratch)
        copy_traces(source, sample)
        source.copy(_HANDLERS, sample, "handlers")
        assign_parts(sample, _NEAREST_HANDLER)
        parts = read_parts(sample)
        has_sql = any(part.table for part in parts.values())
        return SuiteRepeats(tuple(find_repeats(sample, parts, minimum)), has_sql)
