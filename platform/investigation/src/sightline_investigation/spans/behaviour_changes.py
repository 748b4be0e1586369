"""Compares what the requests of an operation do: calls, log lines and answers that vanish, appear or multiply."""

import math
from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from sightline_investigation.model import Change, Signal
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.findings import INVALID_STATUSES, Finding, score_evidence, weigh_shares
from sightline_investigation.spans.periods import EXPORT_DELAY, MINUTE

_MIN_RATIO = 5
"""By which the share of the unusual requests must rise: the mix of requests varies."""
_MAX_SCORE = 6.0  # changed behaviour need not hurt, so it stays below the clearest errors and delays
_RARE = 0.02  # of the requests: a step that so few have is not part of what the operation usually does
_NEW_ERROR = 2  # weight of evidence: an error that the baseline never logged needs only half as much
_FAMILIAR_ERROR = 0.25  # weight of evidence: errors that a system has anyway come in bursts
_LEAD_TIME = 2 * MINUTE  # an error from just before the window may be the beginning of the incident
_MIN_REQUESTS = 3  # with a step: one or two are no pattern
_MIN_PER_COUNT = 4  # requests for each number of repetitions seen; with fewer, a new number is no surprise
_MIN_LOSS = 0.04  # of the spans of a step or a callee: a few are always lost
_MAX_OF_LOSS = 1.5  # times the largest share of lost spans: a consumer may run more often on the host that loses them
_REPEATED = 2  # times per request, above which a count says more than a share
_HARMFUL = frozenset({"error", "status", "empty", "outcome", "invalid"})
_BUILD = f"""
CREATE TABLE familiar AS
SELECT DISTINCT pattern FROM logs WHERE severity = 2 AND (reference OR at_ns BETWEEN 1 AND $start - {_LEAD_TIME * MS});

CREATE TABLE subjects AS
WITH served AS (SELECT id, trace, service, operation, during, reference, end_ns FROM requests WHERE counted),
-- A request that fails as usual skips steps, which is no change of its own.
clean AS (FROM served ANTI JOIN (SELECT trace FROM logs SEMI JOIN familiar USING (pattern)) USING (trace)),
sent AS (
    SELECT id, trace, service, resource, during, reference, start_ns + duration_ns AS end_ns FROM spans
    WHERE counted AND NOT error AND kind = 'producer'
        AND (reference OR end_ns < (SELECT max(end_ns) FROM served WHERE during) - {EXPORT_DELAY * MS}))
SELECT 'request' AS population, * FROM clean
UNION ALL SELECT 'any', * FROM served WHERE $quiet OR trace IN (SELECT trace FROM logs)
-- Logs are late, sampled or missing for reasons of their own.
UNION ALL SELECT 'logged', * FROM clean WHERE trace IN (SELECT trace FROM logs)
UNION ALL SELECT 'message', * FROM sent;

CREATE TABLE steps AS
WITH events AS (
    SELECT 'request' AS population, request AS id, if(peer IS NULL, 'span', 'call') AS kind,
        coalesce(peer, concat_ws(' on ', if(store_kind = 'database', statement, resource), store)) AS name,
        start_ns AS at_ns FROM spans WHERE NOT entry
    UNION ALL SELECT 'request', p.request, 'call', r.service, r.start_ns
    FROM requests r JOIN spans p ON p.id = r.parent WHERE p.peer IS NULL AND NOT r.queued AND r.service <> p.service
    UNION ALL SELECT 'request', id, 'status', status_code::VARCHAR, end_ns FROM requests
    WHERE status_code >= 300 AND NOT error
    UNION ALL SELECT if(severity = 2 OR $quiet, 'any', 'logged'), request, if(severity = 2, 'error', 'log'),
        pattern, at_ns FROM logs WHERE pattern IS NOT NULL
    UNION ALL SELECT 'logged', request, 'empty', unnest(empty_fields), at_ns FROM logs WHERE severity = 0
    UNION ALL SELECT 'logged', request, 'outcome', replace(unnest(outcomes), '"', ''), at_ns FROM logs
    WHERE severity = 0
    -- These statuses say that the request was wrong, unless they are only passed on.
    UNION ALL SELECT 'request', caller, 'invalid', service, start_ns FROM requests r
    WHERE status_code IN {INVALID_STATUSES}
        AND NOT EXISTS (FROM requests callee WHERE callee.caller = r.id AND callee.status_code >= 400)
    UNION ALL SELECT 'message', parent, 'consumer', service, start_ns FROM requests WHERE queued)
SELECT population, service, operation, kind, name, id, during, reference, count(*) AS times, min(at_ns) AS at_ns
FROM events JOIN subjects USING (population, id) GROUP BY ALL
"""
_COUNTS = f"""
WITH sizes AS (
    SELECT population, service, operation, count_if(NOT during) AS of_before, count_if(during) AS of_after,
        count(DISTINCT trace) / count(*) AS independence
    FROM subjects GROUP BY ALL HAVING of_before > 0 AND of_after > 0),
counts AS (
    SELECT population, service, operation, kind, name, times, count_if(reference) AS given,
        count_if(NOT during) AS before, count_if(during) AS after FROM steps GROUP BY ALL)
SELECT population, service, operation, kind, name, of_before, of_after, independence, name IN (FROM familiar),
    list([times, given, before, after])
FROM counts JOIN sizes USING (population, service, operation) GROUP BY ALL HAVING sum(before + after) >= {_MIN_REQUESTS}
"""
_LOSSES = f"""
SELECT avg((called IS NULL)::INT) FILTER (during) - avg((called IS NULL)::INT) FILTER (NOT during) AS loss FROM spans
WHERE NOT error AND peer IN (SELECT service FROM requests) GROUP BY peer HAVING loss >= {_MIN_LOSS}
ORDER BY loss DESC
"""
_OBSERVATIONS = """
SELECT s.id, if($appears AND at_ns > 0, least(at_ns, end_ns), end_ns) AS at_ns,
    least(coalesce(times, 0), $cap) AS value, list_contains($times, coalesce(times, 0)) AS bad
FROM subjects s LEFT JOIN (FROM steps WHERE kind = $kind AND name = $name) USING (population, id)
WHERE s.population = $population AND s.service = $service AND s.operation = $operation
"""
_KINDS: dict[str, tuple[Signal, str]] = {
    "span": ("calls", "requests that run {name} in {operation}"),
    "call": ("calls", "requests that call {name} in {operation}"),
    "status": ("errors", "requests with status {name} in {operation}"),
    "log": ("logs", 'requests that log "{name}" in {operation}'),
    "error": ("logs", 'requests that log "{name}" in {operation}'),
    "empty": ("logs", 'requests that log "{name}" as zero or empty in {operation}'),
    "outcome": ("logs", "requests that log {name} in {operation}"),
    "invalid": ("errors", "requests with a call that {name} rejects as invalid in {operation}"),
    "consumer": ("no_answer", "messages that {name} processed after {operation}"),
}
_TITLES = {
    "consumer": "{name} does not process its messages",
    "error": "{service} logs errors: {name}",
    "outcome": "{service} reports {name} more often",
    "invalid": "{name} rejects the requests of {service} as invalid",
    "empty": "Empty results in {service}",
    "status": "{service} answers with status {name}",
}


class _Step(NamedTuple):
    """A step of an operation.

    Attributes:
        independence: traces per request.
        familiar: it is an error that the baseline has, too, in any service.
        counts: how often a request has it, and the number of such requests in reference, baseline and window.
    """

    population: str
    service: str
    operation: str
    kind: str
    name: str
    of_before: int
    of_after: int
    independence: float
    familiar: bool
    counts: list[list[int]]


class _Shift(NamedTuple):
    """A rise in the share of the requests that have a step one of `times` times."""

    step: _Step
    direction: str
    times: list[int]
    usual: float
    now: float
    evidence: float


def compare_steps(sample: Database) -> Iterator[Finding]:
    """Yield the changes of the operations that have requests in both periods."""
    # Where only problems are logged, a trace without lines is a healthy one.
    ((quiet,),) = sample.rows("SELECT count(*) = 0 FROM logs WHERE traced AND severity = 0")
    sample.run(_BUILD, quiet=quiet)
    losses = [loss for (loss,) in sample.rows(_LOSSES)]
    for step in map(_Step._make, sample.rows(_COUNTS)):
        for shift in _find_shifts(step):
            # Where the spans of several callees are lost, those of consumers are lost, too.
            if step.kind == "consumer" and len(losses) > 1 and shift.now - shift.usual <= _MAX_OF_LOSS * losses[0]:
                continue
            yield _describe(shift, min(score_evidence(shift.evidence), _MAX_SCORE))


def _find_shifts(step: _Step) -> Iterator[_Shift]:
    reference, before, after = (Counter({row[0]: row[column] for row in step.counts}) for column in (1, 2, 3))
    present, normal = sorted(before), +reference or +before
    share = before.total() / step.of_before
    before[0], after[0] = step.of_before - before.total(), step.of_after - after.total()
    unusual = {}
    # More of a usual step is another mix of requests, or a recovery.
    if step.kind in _HARMFUL or (share <= _RARE and step.kind != "consumer"):
        unusual["appears"] = present
    if step.kind not in _HARMFUL and share > _RARE:
        unusual["vanishes"] = [0]
    if step.kind in {"span", "call", "log"} and normal.total() >= _MIN_PER_COUNT * len(normal) > 0:
        unusual["differs"] = [times for times in present if normal[times] <= _RARE * normal.total()]
    for direction, times in unusual.items():
        earlier, later = (sum(counted[key] for key in times) for counted in (before, after))
        usual, now = earlier / step.of_before, later / step.of_after
        is_large = now - usual >= (_MIN_LOSS if direction == "vanishes" else 0)
        if is_large and now > usual and (now >= _MIN_RATIO * usual or 1 - usual >= _MIN_RATIO * (1 - now)):
            evidence = weigh_shares(earlier, step.of_before, later, step.of_after) * step.independence
            if step.kind == "error":
                evidence *= _FAMILIAR_ERROR if step.familiar else _NEW_ERROR
            yield _Shift(step, direction, times, usual, now, evidence)


def _describe(shift: _Shift, score: float) -> Finding:
    step, fields = shift.step, shift.step._asdict()
    signal, template = _KINDS[step.kind]
    service = step.name if signal == "no_answer" else step.service
    means = [sum(row[0] * row[column] for row in step.counts) for column in (2, 3)]
    before, after = means[0] / step.of_before, means[1] / step.of_after
    counted = shift.direction == "differs" or (shift.direction == "appears" and after > _REPEATED)
    if counted:
        text = f'log lines "{step.name}"' if signal == "logs" else f"calls of {step.name}"
        change = Change(
            service, signal, f"{text} in {step.operation}", before, after, "per_request", score, step.operation
        )
    else:
        before, after = (share if shift.direction == "appears" else 1 - share for share in (shift.usual, shift.now))
        change = Change(service, signal, template.format_map(fields), before, after, "ratio", score, step.operation)
    parameters = fields | {
        "times": shift.times,
        "appears": shift.direction == "appears",
        "cap": math.inf if counted else 1,
    }
    title = _TITLES.get(step.kind, "").format_map(fields)
    if counted and signal == "calls" and after > before:
        title = f"{step.service} makes more calls: {step.name}"
    pattern = step.name if signal == "logs" else ""
    return Finding(change, _OBSERVATIONS, parameters, pattern, title, step=name_step(change, step.name))


def name_step(change: Change, name: str) -> str:
    """Return the title of a call or a log line that has become more or less frequent."""
    if not change.before:
        habit = "now {}"
    elif not change.after:
        habit = "no longer {}"
    else:
        habit = "{} more often" if change.after > change.before else "{} less often"
    return f"{change.service} {habit.format('logs a line' if change.signal == 'logs' else 'makes a call')}: {name}"
