"""Compares what the requests of an operation do: calls, log lines and answers that vanish, appear or multiply."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING, NamedTuple

from sightline_investigation.model import Change
from sightline_investigation.spans.database import MS
from sightline_investigation.spans.findings import Finding, score_shares
from sightline_investigation.spans.periods import EXPORT_DELAY

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_investigation.model import Signal
    from sightline_investigation.spans.database import Database

_MIN_RATIO = 5
"""By which the share of the unusual requests must rise: the mix of requests varies."""
_MIN_MULTIPLE = 2.5
_MAX_SCORE = 6.0
_BUILD = f"""
CREATE TABLE subjects AS
WITH served AS (SELECT id, trace, service, operation, during, end_ns FROM requests WHERE counted),
sent AS (
    SELECT id, trace, service, resource, during, start_ns + duration_ns AS end_ns, kind, peer FROM spans
    WHERE counted AND NOT error AND (reference OR end_ns < (SELECT max(end_ns) FROM served WHERE during) - {EXPORT_DELAY * MS}))
SELECT 'request' AS population, * FROM served
-- Logs are late, sampled or missing for reasons of their own.
UNION ALL SELECT 'logged', * FROM served WHERE trace IN (SELECT trace FROM logs)
UNION ALL SELECT 'message', * EXCLUDE (kind, peer) FROM sent WHERE kind = 'producer'
-- Without kinds, there may be no status either: the missing child is the only sign of a failed call.
UNION ALL SELECT 'call', id, trace, service, peer, during, end_ns FROM sent WHERE kind = 'internal' AND peer IS NOT NULL;

CREATE TABLE steps AS
WITH events AS (
    SELECT 'request' AS population, request AS id, if(peer IS NULL, 'span', 'call') AS kind,
        coalesce(peer, resource) AS name, start_ns AS at_ns FROM spans WHERE NOT entry
    UNION ALL SELECT 'request', p.request, 'call', r.service, r.start_ns
    FROM requests r JOIN spans p ON p.id = r.parent WHERE p.peer IS NULL AND NOT r.queued AND r.service <> p.service
    UNION ALL SELECT 'request', id, 'status', status_code::VARCHAR, end_ns FROM requests
    WHERE status_code >= 300 AND NOT error
    UNION ALL SELECT if(severity > 0 AND $quiet, 'request', 'logged'), request, if(severity = 2, 'error', 'log'),
        pattern, at_ns FROM logs
    UNION ALL SELECT 'logged', request, 'empty', unnest(empty_fields), at_ns FROM logs
    UNION ALL SELECT 'message', parent, 'consumer', service, start_ns FROM requests WHERE queued
    UNION ALL SELECT 'call', id, 'answer', peer, start_ns FROM spans WHERE called IS NOT NULL)
SELECT population, service, operation, kind, name, id, during, count(*) AS times, min(at_ns) AS at_ns
FROM events JOIN subjects USING (population, id) GROUP BY ALL
"""
_COUNTS = """
WITH sizes AS (
    SELECT population, service, operation, count_if(NOT during) AS of_before, count_if(during) AS of_after,
        count(DISTINCT trace) / count(*) AS independence
    FROM subjects GROUP BY ALL HAVING of_before > 0 AND of_after > 0),
usual AS (
    SELECT population, service, operation, kind, name,
        quantile_disc(times, 0.75) FILTER (NOT during) AS usual_times FROM steps GROUP BY ALL HAVING count(*) >= 3)
SELECT population, service, operation, kind, name, of_before, of_after, independence, usual_times,
    count_if(NOT during), count_if(during),
    count(*) FILTER (NOT during AND times >= $multiple * usual_times),
    count(*) FILTER (during AND times >= $multiple * usual_times),
    count(*) FILTER (NOT during AND times * 2 <= usual_times), count(*) FILTER (during AND times * 2 <= usual_times),
    coalesce(sum(times) FILTER (NOT during), 0) / of_before, coalesce(sum(times) FILTER (during), 0) / of_after
FROM steps JOIN usual USING (population, service, operation, kind, name)
JOIN sizes USING (population, service, operation)
GROUP BY population, service, operation, kind, name, of_before, of_after, independence, usual_times
"""
_OBSERVATIONS = """
SELECT s.id, if($low = 1 AND at_ns > 0, least(at_ns, end_ns), end_ns) AS at_ns,
    least(coalesce(times, 0), $cap) AS value, coalesce(times, 0) BETWEEN $low AND $high AS bad
FROM subjects s LEFT JOIN (FROM steps WHERE kind = $kind AND name = $name) USING (population, id)
WHERE s.population = $population AND s.service = $service AND s.operation = $operation
"""
_KINDS: dict[str, tuple[Signal, str]] = {
    "span": ("calls", "requests of {operation} that run {name}"),
    "call": ("calls", "requests of {operation} that call {name}"),
    "status": ("errors", "requests of {operation} with status {name}"),
    "log": ("logs", 'requests of {operation} that log "{name}"'),
    "error": ("logs", 'requests of {operation} that log "{name}"'),
    "empty": ("logs", 'requests of {operation} that log "{name}" as zero or empty'),
    "consumer": ("no_answer", "messages that {name} processed after {operation}"),
    "answer": ("no_answer", "calls from {service} that reached {name}"),
}
_TITLES = {
    "consumer": "{name} does not process its messages",
    "empty": "Empty results in {service}",
    "status": "{service} answers with status {name}",
}


class _Step(NamedTuple):
    """How many requests of an operation have a step: at all, many times as often as usual, or half as often."""

    population: str
    service: str
    operation: str
    kind: str
    name: str
    of_before: int
    of_after: int
    independence: float
    usual_times: int | None
    before: int
    after: int
    many_before: int
    many_after: int
    few_before: int
    few_after: int
    mean_before: float
    mean_after: float


def compare_steps(sample: Database) -> Iterator[Finding]:
    """Yield the changes of the operations that have requests in both periods."""
    # Where only problems are logged, a trace without lines is a healthy one.
    ((quiet,),) = sample.rows("SELECT count(*) = 0 FROM logs WHERE traced AND severity = 0")
    sample.run(_BUILD, quiet=quiet)
    for step in map(_Step._make, sample.rows(_COUNTS, multiple=_MIN_MULTIPLE)):
        without = step.of_before - step.before, step.of_after - step.after
        if step.kind not in {"consumer", "answer"} and (score := _score(step, step.before, step.after)):
            yield _describe(step, score, 1, math.inf, counted=step.mean_after > 2 and step.kind in {"span", "call"})
        if step.kind not in {"error", "status", "empty"} and (score := _score(step, *without, vanished=True)):
            yield _describe(step, score, 0, 0)
        if step.kind in {"span", "call"} and step.usual_times:
            if score := _score(step, step.many_before, step.many_after):
                yield _describe(step, score, _MIN_MULTIPLE * step.usual_times, math.inf, counted=True)
            if score := _score(step, step.few_before, step.few_after, vanished=True):
                yield _describe(step, score, 0.5, step.usual_times / 2, counted=True)


def _score(step: _Step, before: int, after: int, *, vanished: bool = False) -> float:
    """Return the score of a rise in the number of unusual requests."""
    usual, now = before / step.of_before, after / step.of_after
    if now <= usual or (now < _MIN_RATIO * usual and 1 - usual < _MIN_RATIO * (1 - now)):
        return 0
    score = score_shares(*(count * step.independence for count in (before, step.of_before, after, step.of_after)))
    # A few spans are always lost.
    return min(score, _MAX_SCORE, (now - usual) * (25 if vanished else 100))


def _describe(step: _Step, score: float, low: float, high: float, *, counted: bool = False) -> Finding:
    fields = step._asdict()
    signal, template = _KINDS[step.kind]
    service = step.name if signal == "no_answer" else step.service
    if counted:
        text = f"calls of {step.name} in {step.operation}"
        change = Change(service, signal, text, step.mean_before, step.mean_after, "per_request", score, step.operation)
    else:
        shares = step.before / step.of_before, step.after / step.of_after
        change = Change(service, signal, template.format_map(fields), *shares, "ratio", score, step.operation)
    parameters = fields | {"low": low, "high": high, "cap": math.inf if counted else 1}
    pattern = step.name if step.kind in {"log", "error"} else ""
    return Finding(change, _OBSERVATIONS, parameters, pattern, _TITLES.get(step.kind, "").format_map(fields))
