"""Tells how the failures of a part came about: by waiting too long, by giving up early, or by a new kind of call."""

from typing import TYPE_CHECKING, NamedTuple

from sightline_investigation.error_texts import TIMED_OUT, UNFIT
from sightline_investigation.spans.completion import MIN_WAIT_MS
from sightline_investigation.spans.duckdb_tables import MS, Database

if TYPE_CHECKING:
    from sightline_investigation.spans.findings import Part

_TIMEOUT_STATUSES = (408, 499, 504)
_MIN_LONGER = 1 / 3
"""A time-out was shortened if calls that would exceed it were at least this common before, beside the failures now."""
_PROFILE = f"""
WITH calls AS (FROM work WHERE service = $service AND callee = $callee),
failed AS (
    SELECT w.*, s.status_code, regexp_matches(s.message, $unfit) AS unfit, o.unanswered,
        (r.end_ns - r.start_ns) / {MS} AS request_ms,
        o.unanswered AND s.called IS NOT NULL AS outlasted,
        outlasted OR regexp_matches(s.message, '{TIMED_OUT}') AND s.status_code IS NULL AS gave_up,
        gave_up OR regexp_matches(s.message, '{TIMED_OUT}|cancel') OR s.status_code IN {_TIMEOUT_STATUSES} AS timed_out
    FROM calls w JOIN origins o USING (id) JOIN spans s USING (id) JOIN requests r ON r.id = w.request WHERE w.during),
alike AS (FROM calls WHERE shape IN (SELECT shape FROM failed))
SELECT list(trace) FILTER (timed_out OR extra_ms >= greatest(usual_cost_ms, {MIN_WAIT_MS})), count(*), avg(request_ms),
    avg(gave_up::INT) > 0.5 AND coalesce(
        (SELECT avg((duration_ns > (SELECT median(duration_ns) FROM failed))::INT) FROM alike WHERE NOT during
            AND NOT error) >= {_MIN_LONGER} * count(*) / (SELECT count(*) FROM alike WHERE during), false),
    avg(outlasted::INT) > 0.5,
    avg(coalesce(usual_calls = 0, false)::INT) > 0.5,
    avg(unanswered::INT) > 0.5, avg(coalesce(status_code >= 500, false)::INT) > 0.5,
    count(*) / (SELECT count(*) FROM calls WHERE during), avg(unfit::INT) > 0.5
FROM failed HAVING count(*) > 0
"""
_MENTIONS = """
SELECT avg(named::INT) > 0.5 FROM (
    SELECT bool_or(contains(text, $host) AND contains(text, $port)) AS named FROM (
        SELECT o.id, lower(concat_ws(' ', s.message, l.message)) AS text FROM origins o JOIN spans s USING (id)
        LEFT JOIN logs l ON l.request = o.request AND l.severity > 0
        WHERE o.during AND o.seen_by = $service AND o.service = $service) GROUP BY id)
"""


class Failures(NamedTuple):
    """The failures of a part in the window. A flag is true if it holds for most.

    Attributes:
        waiting: the traces of those that timed out, or took far longer than usual.
        request_ms: the mean duration of their requests.
        impatient: they were given up after a time that earlier calls were allowed to take.
        outlasted: the callee's span shows that it was still at work.
        new: the operation did not make such a call, or run such a statement, in the baseline.
        ratio: their share of all spans of the part.
        unfit: their errors say that a store cannot serve anybody.
    """

    waiting: list[int] | None = None
    total: int = 0
    request_ms: float = 0
    impatient: bool = False
    outlasted: bool = False
    new: bool = False
    unanswered: bool = False
    server_error: bool = False
    ratio: float = 0
    unfit: bool = False


def describe_failures(sample: Database, part: Part) -> Failures:
    """Return how the spans of a part failed."""
    rows = sample.rows(_PROFILE, service=part.service, callee=part.callee, unfit=UNFIT)
    return Failures(*rows[0]) if rows else Failures()


def mentions_address(sample: Database, part: Part, address: str) -> bool:
    """Return whether the errors of most of a service's own failures name an address. Few drivers trace connecting."""
    host, _, port = address.rpartition(":") if address.rpartition(":")[2].isdigit() else (address, "", "")
    return bool(sample.rows(_MENTIONS, service=part.service, host=host, port=port)[0][0])
