"""Copies the log records of journey runs into the table `runs`.

The table is narrow and has each run once, so that months of runs can be kept and counted without parsing JSON. The
whole record, with the steps, stays in `logs`.
"""

from typing import Any

SERVICE = "journeys"
CAUSES = ("passed", "flaky", "failed", "runner_fault", "script_error")
IS_RECORD = f"""service = '{SERVICE}' AND contains(attributes, '"sightline.record":"journey_run"')"""
"""SQL for the rows of `logs` that are records of runs."""

# No record may make this fail: the other records of its batch would be lost. Invalid ones stay plain logs.
_COPY = f"""
INSERT INTO runs
WITH records AS (
    SELECT at_ns // 1000000 AS at_ms, env, json_extract_string(attributes, [
        '/run/run_id', '/run/journey', '/run/location', '/run/cause', '/run/duration_ms', '/run/reason', '/run/error',
        '/check'
    ]) AS fields
    FROM logs_in WHERE {IS_RECORD}
), parsed AS (
    SELECT at_ms, TRY_CAST(fields[1] AS UUID) AS run_id, fields[2] AS journey, left(coalesce(env, ''), 200) AS env,
        left(coalesce(fields[3], ''), 200) AS location, fields[4] AS cause,
        TRY_CAST(fields[5] AS DOUBLE) AS duration_ms, left(fields[6], 40) AS reason, left(fields[7], 500) AS error,
        if(length(fields[8]) <= 16384, fields[8], NULL) AS definition
    FROM records
)
SELECT DISTINCT ON (run_id) * FROM parsed
WHERE run_id IS NOT NULL AND length(journey) BETWEEN 1 AND 200 AND cause IN {CAUSES} AND duration_ms BETWEEN 0 AND 1e10
    AND run_id NOT IN (SELECT run_id FROM runs WHERE at_ms BETWEEN ? AND ?)
ORDER BY at_ms
"""  # noqa: S608 - only constants


def copy_runs(cursor: Any) -> None:
    """Copy the runs among the records of the view `logs_in`. A record that is sent again has the same timestamp."""
    # `fetchone` would leave the result unfinished, and the view could not be unregistered.
    ((first, last),) = cursor.execute(f"SELECT min(at_ns), max(at_ns) FROM logs_in WHERE {IS_RECORD}").fetchall()  # noqa: S608 - only constants
    if first is not None:
        cursor.execute(_COPY, (first // 1_000_000, last // 1_000_000))
