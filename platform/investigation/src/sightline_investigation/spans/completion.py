"""Corrects the spans of the sample by what the rest of their traces and the baseline show. All rules read the result.

- A request without a status has the one that its caller saw.
- A call that was cancelled with its request says nothing about its callee, unless it was late already.
- A request whose client left before it was late has not failed, and its trace is not compared.
- A 4xx after a failed call is a failure, if its operation has many more of them than before.

`spans` gets the columns `reported`, which is the tracer's `error`, and `abandoned`, for the requests whose client left.
Missing addresses are completed earlier, in `calls.name_callees`, because the service map needs them too.
"""

from sightline_investigation.error_texts import ABORTED, CANCELLED, REJECTED, TIMED_OUT, UNREACHABLE
from sightline_investigation.spans.duckdb_tables import MS, Database

MIN_WAIT_MS = 100
"""Hardly any time-out is shorter, so a failure that took less additional time did not wait for one."""
_LATE_FACTOR = 2
"""A span is late at this multiple of its 99th percentile in the baseline. Clients also leave because it is."""
_MAX_UNSENT = 0.25
"""If this share of its calls is cancelled unsent, a service cancels them itself. Users leave while they wait."""
_MIN_REFUSED_RISE = 0.25
"""Where many requests are refused anyway, their share cannot double, and this rise is enough."""
_IS_CALL = "(coalesce(peer, store) IS NOT NULL OR kind IN ('client', 'producer'))"
_STATUSES = """
ALTER TABLE spans ADD COLUMN reported BOOLEAN;

ALTER TABLE spans ADD COLUMN abandoned BOOLEAN DEFAULT false;

UPDATE spans SET reported = error;

UPDATE spans SET status_code = seen.status_code, error = error OR seen.status_code >= 500 FROM (
    -- A call with retries or redirects has the status of the last one.
    SELECT max(s.id) AS id, c.status_code FROM spans s JOIN spans c ON c.id = s.parent
    WHERE s.entry AND NOT s.queued AND c.kind = 'client' AND c.status_code > 0 GROUP BY c.id, c.status_code
) seen WHERE seen.id = spans.id AND coalesce(spans.status_code, 0) = 0
"""
_CANCELLATIONS = f"""
CREATE TABLE failed AS
WITH usual AS (
    SELECT service, resource, coalesce(peer, store, '') AS callee, quantile_disc(duration_ns, 0.99) AS usual_ns
    FROM spans WHERE NOT during AND NOT error GROUP BY ALL)
SELECT id, trace, request, service, resource, callee, during, {_IS_CALL} AND NOT entry AS is_call,
    duration_ns > greatest({_LATE_FACTOR} * usual_ns, {MIN_WAIT_MS * MS}) AS late,
    -- pgx begins a cancellation with `timeout:`, so that word proves nothing.
    regexp_matches(message, $cancelled) AND NOT regexp_matches(message, '(?i)deadline|exceeded') AS cancelled,
    coalesce(status_code, 0) = 0
        AND (regexp_matches(message, '{TIMED_OUT}') OR regexp_matches(message, '{ABORTED}')) AS stopped
FROM (SELECT *, coalesce(peer, store, '') AS callee FROM spans WHERE error OR parent IS NULL)
LEFT JOIN usual USING (service, resource, callee) WHERE error OR late;

CREATE TABLE excused AS
WITH habitual AS (
    SELECT s.service, s.resource FROM spans s LEFT JOIN failed f USING (id) GROUP BY ALL
    HAVING avg((f.cancelled IS true AND s.called IS NULL)::INT) FILTER (s.during) > {_MAX_UNSENT}),
placed AS (
    SELECT f.*, r.parent IS NULL AS in_root, caller.stopped IS true AND NOT r.queued AS caller_left,
        r.status_code IS NOT DISTINCT FROM 499 OR f.cancelled AND coalesce(r.status_code, 0) NOT IN (408, 504)
            AND (f.service, f.resource) NOT IN (SELECT (service, resource) FROM habitual) AS client_left,
        bool_or(f.is_call AND NOT f.stopped) OVER (PARTITION BY f.request) AS beside_failure
    FROM failed f JOIN spans r ON r.id = f.request LEFT JOIN failed caller ON caller.id = r.parent)
SELECT id, trace, request, in_root FROM placed WHERE is_call AND stopped AND NOT late
    -- The first of several parallel calls that fails cancels the others.
    AND (caller_left OR in_root AND client_left OR cancelled AND beside_failure);

CREATE TABLE spared AS
SELECT DISTINCT request, trace, in_root FROM excused
WHERE request NOT IN (SELECT request FROM failed ANTI JOIN excused USING (id) WHERE is_call)
    AND NOT (in_root AND trace IN (SELECT trace FROM failed WHERE late));

UPDATE spans SET error = false, status_code = NULL WHERE request IN (SELECT request FROM spared);

UPDATE spans SET abandoned = true WHERE id IN (SELECT request FROM spared EXCEPT SELECT id FROM failed WHERE late);

ALTER TABLE spans ADD COLUMN compared BOOLEAN DEFAULT true;

UPDATE spans SET error = false, compared = false
WHERE id IN (SELECT id FROM excused) OR trace IN (SELECT trace FROM spared WHERE in_root);

DROP TABLE failed;

DROP TABLE excused;

DROP TABLE spared
"""
_REFUSALS = f"""
UPDATE spans SET error = true WHERE id IN (
    WITH RECURSIVE served AS (
        -- A refusal in gRPC has no status, and only its caller marks it.
        SELECT s.*, if(s.status_code > 0, s.status_code // 100 = 4, c.error IS true) AS is_refused
        FROM spans s LEFT JOIN spans c ON c.id = s.parent AND c.kind = 'client' WHERE s.entry),
    shares AS (
        SELECT service, operation, weighted_avg(if(during, is_refused::INT, NULL), weight) AS share,
            coalesce(weighted_avg(if(NOT during, is_refused::INT, NULL), weight), 0) AS usual FROM served GROUP BY ALL),
    refused AS (FROM served WHERE is_refused AND NOT error),
    hidden AS (
        SELECT id, parent, queued FROM refused JOIN shares USING (service, operation)
        WHERE share >= least(2 * usual, usual + {_MIN_REFUSED_RISE}) AND id IN (
            SELECT request FROM spans WHERE {_IS_CALL} AND compared AND NOT entry AND (status_code >= 500
                OR error AND coalesce(status_code, 0) < 400
                AND (regexp_matches(message, $unreachable) OR NOT regexp_matches(message, $rejected))))
        -- Its callers pass it on.
        UNION SELECT r.id, r.parent, r.queued FROM hidden h JOIN spans c ON c.id = h.parent
        JOIN refused r ON r.id = c.request WHERE NOT h.queued)
    SELECT id FROM hidden)
"""
_CORRECTIONS = """
SELECT service, during, sum(weight * (error::INT - reported::INT)), sum(weight * abandoned::INT),
    coalesce(sum(weight) FILTER (status_code // 100 = 4 AND NOT error), 0)
FROM spans WHERE entry AND during IS NOT NULL GROUP BY ALL
"""


def complete_spans(sample: Database) -> dict[tuple[str, bool], tuple[float, float, float]]:
    """Correct `spans`. Return by service and `during` how many more requests failed, were abandoned, and have a 4xx."""
    for script in (_STATUSES, _CANCELLATIONS, _REFUSALS):
        sample.run(script, cancelled=CANCELLED, rejected=REJECTED, unreachable=UNREACHABLE)
    corrections = {(row[0], row[1]): row[2:] for row in sample.rows(_CORRECTIONS)}
    sample.rows("UPDATE spans SET during = NULL, counted = false WHERE NOT compared")
    return corrections
