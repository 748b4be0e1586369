"""Follows failed requests down to the span in which they began to fail."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from sightline_investigation.model import Change
from sightline_investigation.ranking import MAX_SCORE
from sightline_investigation.spans.findings import Finding, Part, score_shares

if TYPE_CHECKING:
    from sightline_investigation.spans.duckdb_tables import Database

MIN_FAILURES = 3
"""Every system has one or two."""
_HANDLED_WEIGHT = 0.2
"""The weight of errors that a caller has survived."""
_FAILED_WEIGHT = 1.5
"""The weight of errors that reach the request: they are rarely noise."""
_MIN_RATIO = 2
"""The share of failures must rise by this factor, since usual ones come in bursts."""
_MIN_DIFFERENCE = 0.25
"""Where many fail anyway, the share cannot double, and this rise is enough."""
_MAX_TOLERATED = 0.2
"""An error that a larger share of healthy requests has is part of their work, such as a cache miss."""
_NO_ANSWER = "(?i)connect|timed? ?out|refused|reset|unavailable|unreachable|deadline|no such host|resolve"
_ORIGINS = f"""
CREATE TABLE last_failed AS
WITH failed AS (
    -- A failed request is a step of its caller, too. Not all tracers mark a refused call as failed.
    SELECT id, request, service, resource, peer FROM spans
    WHERE (error OR peer IS NOT NULL AND status_code >= 400) AND NOT entry
    UNION ALL SELECT id, caller, service, operation, NULL FROM requests WHERE error AND NOT queued),
healthy AS (
    SELECT id, service, operation, count(*) OVER (PARTITION BY service, operation) AS total FROM requests
    WHERE NOT error AND NOT during),
tolerated AS (
    SELECT f.service, resource, peer FROM failed f JOIN healthy h ON h.id = f.request
    GROUP BY f.service, resource, peer, h.service, h.operation HAVING count(*) > {_MAX_TOLERATED} * max(total)),
steps AS (
    FROM failed f ANTI JOIN tolerated t
    ON t.service = f.service AND t.resource = f.resource AND t.peer IS NOT DISTINCT FROM f.peer)
SELECT f.request, arg_max(s.id, (s.start_ns + s.duration_ns, s.id)) AS id FROM steps f JOIN spans s USING (id)
WHERE s.entry OR s.id NOT IN (SELECT parent FROM steps JOIN spans USING (id) WHERE parent IS NOT NULL) GROUP BY ALL;

CREATE TABLE origins AS
WITH RECURSIVE reaching AS (
    SELECT id FROM requests WHERE error AND (caller IS NULL OR queued OR list_contains($services, service)
        OR calling = service)
    UNION SELECT last.id FROM reaching JOIN last_failed last ON last.request = reaching.id)
SELECT s.id, r.id AS request, r.service AS seen_by, r.operation, r.during, r.weight, s.resource,
    s.start_ns + s.duration_ns AS at_ns, r.id IN (FROM reaching) AS reaches,
    coalesce(s.status_code, 0) = 0 AND (s.peer IS NOT NULL AND (s.called IS NULL OR s.self_ns = 0)
        OR coalesce(s.peer, s.store) IS NOT NULL AND regexp_matches(s.message, '{_NO_ANSWER}')) AS unanswered,
    coalesce(s.peer, s.store, s.service) AS service
FROM requests r LEFT JOIN last_failed last ON last.request = r.id JOIN spans s ON s.id = coalesce(last.id, r.id)
WHERE (s.error OR r.error) AND s.request = r.id AND r.during IS NOT NULL
"""
_COUNTS = """
WITH served AS (
    SELECT service AS seen_by, operation, coalesce(sum(weight) FILTER (NOT during), 0) AS of_before,
        sum(weight) FILTER (during) AS of_after FROM requests GROUP BY GROUPING SETS ((service), (service, operation))),
failed AS (
    SELECT service, seen_by, operation, unanswered, reaches, coalesce(sum(weight) FILTER (NOT during), 0) AS before,
        sum(weight) FILTER (during) AS after, count_if(during) AS seen, count(DISTINCT origins.operation) AS operations
    FROM origins GROUP BY service, seen_by, unanswered, reaches, ROLLUP (operation) HAVING seen > 0)
SELECT service, f.seen_by, f.operation, unanswered, reaches, seen, before, of_before, after, of_after
FROM failed f JOIN served s ON s.seen_by = f.seen_by AND s.operation IS NOT DISTINCT FROM f.operation
WHERE f.operation IS NOT NULL OR operations > 1
"""
_OBSERVATIONS = """
SELECT coalesce(o.id, r.id) AS id, at_ns, (o.id IS NOT NULL)::INT AS value, o.id IS NOT NULL AS bad
FROM requests r LEFT JOIN origins o
    ON o.request = r.id AND o.service = $service AND unanswered = $unanswered AND reaches = $reaches
WHERE r.service = $seen_by AND r.operation = coalesce($operation, r.operation)
"""


def find_origins(sample: Database, services: Sequence[str]) -> None:
    """Fill `last_failed` with the last failed step of each request, and `origins` with the ends of such chains."""
    sample.run(_ORIGINS, services=[*services, ""])


def compare_errors(sample: Database, *, changed_only: bool = True) -> Iterator[Finding]:
    """Yield the origins of errors whose share rose, or has no baseline."""
    for service, seen_by, operation, unanswered, reaches, seen, *counts in sample.rows(_COUNTS):
        before, of_before, after, of_after = counts
        usual, share = before / of_before if of_before else None, after / of_after
        if usual is None or not changed_only:
            score = score_shares(0, seen / share, seen, seen / share) if reaches else 0
            score += reaches and not changed_only
        elif share >= min(_MIN_RATIO * usual, usual + _MIN_DIFFERENCE):
            score = score_shares(*(count * seen / after for count in counts))
        else:
            continue
        requests = operation or "all operations"
        if service == seen_by:
            text = f"failed requests of {requests}" if reaches else f"handled errors in {requests}"
        else:
            text = f"{'unanswered' if unanswered else 'failed'} calls from {seen_by} to {service} in {requests}"
        score = min(score * (_FAILED_WEIGHT if reaches else _HANDLED_WEIGHT), MAX_SCORE)
        yield Finding(
            Change(
                service, "no_answer" if unanswered else "errors", text, usual, share, "ratio", score, operation or ""
            ),
            _OBSERVATIONS,
            {
                "service": service,
                "seen_by": seen_by,
                "operation": operation,
                "unanswered": unanswered,
                "reaches": reaches,
            },
            part=Part("failure", seen_by, "" if service == seen_by else service),
        )
