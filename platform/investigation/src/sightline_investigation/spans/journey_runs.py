"""Finds a failed run in the spans of the runner. Its records go to Datadog's intake, so files do not have them."""

from sightline_investigation.journeys.runs import SERVICE, Run, Step, follow_run
from sightline_investigation.model import FailedRun, Window
from sightline_investigation.spans.duckdb_tables import IN_ENV, MS, Database
from sightline_investigation.spans.whole_traces import read_children

_ERROR = "tags ->> '/error.message'"
_RUN = f"""
SELECT tags ->> '/journey.name' AS journey, coalesce(tags ->> '/journey.run_id', ''), {_ERROR}, trace_hi, trace_lo,
    start_ns // {MS}
FROM input_spans
WHERE service = '{SERVICE}' AND NOT reference AND {IN_ENV} AND start_ns >= $start AND start_ns < $end
    AND journey IS NOT NULL AND (tags ->> '/journey.cause') IN ('passed', 'flaky', 'failed')
QUALIFY start_ns = max(start_ns) OVER (PARTITION BY journey, tags ->> '/location')
    AND (tags ->> '/journey.cause') = 'failed'
ORDER BY start_ns DESC LIMIT 1
"""
_STEPS = f"""
SELECT tags ->> '/journey.step' AS step, duration_ns / {MS}, {_ERROR}, printf('%016x', span_id) FROM input_spans
WHERE trace_lo = $trace AND step IS NOT NULL ORDER BY start_ns + duration_ns
"""


def find_failed_run(source: Database, env: str, period: Window) -> FailedRun | None:
    """Return the newest failed run after which its journey has not passed."""
    rows = source.rows(_RUN, env=env, start=period.start * MS, end=period.end * MS)
    if not rows:
        return None
    journey, run_id, error, high, low, at = rows[0]
    steps = tuple(Step(*row) for row in source.rows(_STEPS, trace=low))
    run = Run(journey, run_id, steps=steps, error=error, trace_id=f"{high:016x}{low:016x}")
    return follow_run(run, at, read_children(source.rows, "(SELECT *, '' AS name, '' AS type FROM input_spans)", [low]))
