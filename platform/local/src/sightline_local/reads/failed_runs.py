"""Finds the failed run with which an investigation begins."""

from dataclasses import replace

import msgspec

from sightline_investigation.journeys.questions import choose_period
from sightline_investigation.journeys.runs import Run, follow_run
from sightline_investigation.model import ExampleSpan, FailedRun, Question
from sightline_local.intake.ids import parse_trace_id
from sightline_local.reads.failure_origins import load_children
from sightline_local.reads.journey_runs import find_run
from sightline_local.store import Store

_NEWEST = """
SELECT run_id FROM runs
WHERE ? IN (env, '') AND at_ms >= ? AND at_ms < ? AND cause IN ('passed', 'flaky', 'failed')
QUALIFY cause = 'failed'
    AND (list_contains(?, journey) OR ? AND at_ms = max(at_ms) OVER (PARTITION BY journey, location))
ORDER BY at_ms DESC LIMIT 1
"""


def find_failed_run(store: Store, question: Question, env: str, end: int) -> FailedRun | None:
    """Return the newest failed run of the journeys in question; for a whole system, of those that still fail."""
    period = choose_period(question, end)
    is_general = not question.journeys and not question.services
    rows = store.rows(_NEWEST, (env, period.start, period.end, [*question.journeys, ""], is_general))
    page = find_run(store, rows[0][0].hex) if rows else None
    if page is None:
        return None
    run = msgspec.convert({**page["run"], **(page["details"] or {})}, Run)
    key = parse_trace_id(run.trace_id)
    failed = follow_run(run, page["run"]["at"], load_children(store, [key[0]]) if key else {})
    span = failed.deepest_error
    # As on the run's page, a log line stands in for a span that has no message, or is missing.
    origin = page["origin"]
    if origin and origin["kind"] in {"error", "log"} and origin["log"] and not origin["error"]:
        fields = {**origin, "span_id": origin["span_id"] or "0" * 16, "error": origin["log"]["message"]}
        span = msgspec.convert(fields, ExampleSpan)
    return replace(failed, deepest_error=span, link=f"#/runs/{run.run_id}")
