"""Copies whole traces into a database of the analysis, and finds their structure.

The table `spans` has, besides the columns of the input:

- `id`, `parent`: row numbers, in order of time; `trace`: one key for its trace;
- `resource` without IDs and numbers; `label` with them;
- `during`: true in the window, false in the baseline, NULL for the context around them;
- `request`, `operation`: the ID and the resource of the span with which its service was entered;
- `peer`, `called`: the service or address that it calls, and the operation that answered;
- `store`, `store_kind`, `statement`: the database, cache or queue that it calls, unless that is embedded;
  `system` and `database` are its product and name;
- `callee_name`, `callee_kind`, `query`, `short_query`: the like for any call, also of an embedded database;
- `template`: the name of the one that it renders; `step`: the more telling of its name and its resource, if it
  is not only a framework's wrapper of the whole request;
- `address`, `role`: as in `calls`. The parts of a call are left out, so their time is the call's own;
- `alias`: the service under which ddtrace sent it, if that is not the one that made the call;
- `pod`, `node`, `zone`: where it ran; `tenant`: its own, else the first of its trace;
- `self_ns`: its duration without the union of its children;
- `counted`: whether it is in the even sample of its service; `weight`: how many traces its own stands for.

`completion` then corrects `error` and `status_code`.
"""

from collections.abc import Iterable
from typing import NamedTuple

from sightline_investigation.model import Window
from sightline_investigation.spans import calls, peers
from sightline_investigation.spans.completion import complete_spans
from sightline_investigation.spans.duckdb_tables import IN_ENV, MS, Database
from sightline_investigation.stores import name_store

MAX_SPANS = 40_000
"""Of the window, and of the baseline. Quiet services and failed spans add up to `_EXTRA_TRACES` each."""
MAX_LIVE_SPANS = 15_000
"""The same beside a running intake, where the console repeats the analysis for as long as an alert fires."""
_EXTRA_TRACES = 1500
"""Of all services together, so that a large system's sample stays bounded."""
_EXTRA_PER_SERVICE = 200
"""This many requests show a change in a few percent of them."""
SPAN_ERROR = (
    "left(concat_ws(': ', tags ->> '/error.type', coalesce(tags ->> '/error.message', tags ->> '/error.msg')), 500)"
)
"""SQL for the type and the beginning of the message of a span's error; empty if it has neither."""
MAX_DEPTH = 100
"""Real traces are flatter, and damaged ones can have cycles."""
_MIN_COVERED = 0.8
"""The share of a call that a handler's span must cover. It may end when the answer begins to arrive."""
_MIN_ANSWERED = 0.9
"""If one service answered this share of the calls with a name, the calls without an answer were meant for it, too."""
_MAX_RESOURCE_LENGTH = 5000  # as in Datadog: an ORM's list of columns comes before the tables
_MARGIN_NS = 60_000 * MS
_DRAW = "(hash(trace_lo) % 1000003 / 1000003)"
_AROUND = f"(reference OR start_ns >= $since - {_MARGIN_NS} AND start_ns < $end + {_MARGIN_NS})"
ID_IN_NAME = r"\b([0-9a-fA-F-]{16,}|[0-9]+)\b"


def select_period(column: str) -> str:
    """Return SQL for the rows of window and baseline. It needs `leave_out`."""
    return f"{IN_ENV} AND (reference OR {column} >= $since AND {column} < $end AND NOT is_left_out({column}))"


def leave_out(source: Database, parts: Iterable[Window]) -> None:
    """Make these times no part of the baseline."""
    conditions = (f"at_ns >= {part.start * MS:d} AND at_ns < {part.end * MS:d}" for part in parts)
    source.rows(f"CREATE OR REPLACE TEMP MACRO is_left_out(at_ns) AS {' OR '.join(conditions) or 'false'}")


def select_window(column: str) -> str:
    """Return SQL that tells the rows of the window from those of the baseline."""
    return f"(NOT reference AND {column} >= $start)"


class Totals(NamedTuple):
    """All spans of a service in the window or the baseline. See `model.Requests`."""

    spans: int
    requests: int
    errors: float
    latency_ms: float | None
    abandoned: float = 0
    refused: float = 0


_WEIGHTED = "input_spans s LEFT JOIN input_weights USING (trace_lo)"
_STANDS_FOR = "coalesce(stands_for, 1)"
_CHOOSE = f"""
CREATE OR REPLACE TEMP TABLE totals AS
SELECT service, {select_window("start_ns")} AS during, count(*) AS spans, count_if(entry) AS requests,
    count_if(error) AS failed, coalesce(sum({_STANDS_FOR}) FILTER (entry), 0) AS all_requests,
    coalesce(sum({_STANDS_FOR}) FILTER (entry AND error), 0) AS all_errors,
    sum(duration_ns * {_STANDS_FOR}) FILTER (entry) / all_requests / {MS} AS latency
FROM {_WEIGHTED} WHERE {select_period("start_ns")} GROUP BY ALL;

CREATE OR REPLACE TEMP TABLE rates AS
SELECT service, during, least(1, greatest(even, extra / if(requests > 0, requests, spans))) AS rate,
    least(1, greatest(rate, extra / greatest(failed, 1))) AS error_rate
FROM (SELECT *, $max_spans / sum(spans) OVER period AS even,
        least({_EXTRA_PER_SERVICE}, {_EXTRA_TRACES} / count(*) OVER period) AS extra
    FROM totals WINDOW period AS (PARTITION BY during));

CREATE OR REPLACE TEMP TABLE chosen AS
SELECT trace_lo, max({_STANDS_FOR}) / max(if(error, error_rate, rate)) AS weight
FROM {_WEIGHTED} JOIN rates r ON r.service = s.service AND r.during = {select_window("start_ns")}
WHERE {select_period("start_ns")} AND {_DRAW} < if(error, error_rate, rate) GROUP BY ALL
"""
# Only a source with ddtrace's spans has these two columns.
_INPUT = "(FROM input_spans UNION ALL BY NAME SELECT '' AS name, '' AS type WHERE false)"
_COPY = f"""
SELECT trace_lo, trace_hi, span_id, parent_id, service, kind, start_ns, duration_ns,
    if(length(resource) > 120, left(resource, 50) || ' … ' || right(resource, 67), resource) AS resource,
    error, entry, status_code, version, reference, weight, name, type, target,
    CASE WHEN kind IN ('client', 'producer') THEN left(resource, {_MAX_RESOURCE_LENGTH}) END AS full_resource,
    CASE WHEN {select_period("start_ns")} THEN {select_window("start_ns")} END AS during,
    CASE WHEN error THEN {SPAN_ERROR} ELSE '' END AS message
FROM {peers.read_targets(f"{_INPUT} JOIN chosen USING (trace_lo) WHERE {_AROUND}", details=True)}
"""
_BUILD = f"""
CREATE TABLE numbered AS
WITH names AS (
    SELECT resource, regexp_replace(regexp_replace(resource, '{ID_IN_NAME}', '?', 'g'), '\\s+', ' ', 'g') AS name
    FROM (SELECT DISTINCT resource FROM raw)),
once AS (SELECT min(rowid) AS kept FROM raw GROUP BY reference, trace_lo, span_id)
SELECT raw.* REPLACE (coalesce(names.name, '') AS resource), hash(trace_lo, reference) AS trace, raw.resource AS label,
    row_number() OVER (ORDER BY start_ns, trace_lo, span_id, reference)::INTEGER AS id
FROM raw SEMI JOIN once ON kept = raw.rowid LEFT JOIN names USING (resource);

DROP TABLE raw;

-- Some tracers never end a span that an exception leaves, as Celery's does. Its failed call is the request's.
UPDATE numbered SET parent_id = adopted.parent, entry = false FROM (
    SELECT s.id, arg_max(r.span_id, r.start_ns) AS parent
    FROM (FROM numbered WHERE error AND kind = 'client' AND parent_id <> 0) s
    ANTI JOIN numbered p ON p.trace = s.trace AND p.span_id = s.parent_id
    JOIN numbered r ON r.trace = s.trace AND r.service = s.service AND r.error AND r.kind IN ('server', 'consumer')
        AND s.start_ns BETWEEN r.start_ns AND r.start_ns + r.duration_ns GROUP BY ALL
) adopted WHERE adopted.id = numbered.id;

CREATE TABLE outgoing AS
WITH placed AS (
    SELECT s.*, p.service <> s.service AS entered, p.kind IN ('server', 'consumer') AS in_handler
    FROM numbered s
    LEFT JOIN numbered p ON p.trace = s.trace AND p.span_id = s.parent_id),
named AS ({calls.name_callees(f"placed WHERE {calls.IS_OUTGOING} OR kind = 'internal' AND {calls.CONNECTS}")}),
entries AS (
    FROM placed ANTI JOIN (FROM named WHERE {calls.IS_RENAMED}) USING (id)
    WHERE (entry OR entered) AND kind <> 'consumer'),
found AS (
    SELECT *, coalesce(target.statement, full_resource, label) AS statement
    FROM ({calls.find_calls("named", "entries")})),
queries AS (
    SELECT system, statement, {calls.WITHOUT_VALUES} AS query, {calls.STATEMENT} AS short_query
    FROM (SELECT DISTINCT system, statement FROM found WHERE system IS NOT NULL))
SELECT id, role, query, short_query, found.peer_name AS callee_name, found.store_kind AS callee_kind,
    if({calls.IS_RENAMED}, service, NULL) AS alias, system, address, target.database_name AS database,
    coalesce(peer_name, if(type = 'http', NULL, alias)) AS peer_name,
    nullif(answer.service, service) AS answered,
    answer.resource AS called,
    -- Getting a connection is mostly waiting for the service's own pool.
    CASE WHEN system <> 'sqlite' AND role = 'call' THEN peer_name END AS store,
    CASE WHEN store IS NOT NULL THEN store_kind END AS store_kind,
    CASE WHEN store IS NOT NULL THEN short_query END AS statement
FROM found LEFT JOIN queries USING (system, statement)
QUALIFY row_number() OVER (PARTITION BY id ORDER BY answer.start_ns DESC, answer) = 1;

DELETE FROM numbered WHERE id IN (SELECT id FROM outgoing WHERE role = 'part') AND id NOT IN (
    SELECT p.id FROM numbered s ANTI JOIN (FROM outgoing WHERE role = 'part') USING (id)
    JOIN numbered p ON p.trace = s.trace AND p.span_id = s.parent_id);

-- Some tracers give the spans of a database or an HTTP library a service of their own, though its user has made them.
UPDATE numbered SET service = owner.service, version = owner.version, entry = false FROM (
    WITH renamed AS (FROM numbered SEMI JOIN (FROM outgoing WHERE alias IS NOT NULL) USING (id))
    -- One such library may use another.
    SELECT s.id, p.service, p.version FROM renamed s
    LEFT JOIN renamed wrapper ON wrapper.trace = s.trace AND wrapper.span_id = s.parent_id
    JOIN numbered p ON p.trace = s.trace AND p.span_id = coalesce(wrapper.parent_id, s.parent_id)
) owner WHERE owner.id = numbered.id;

-- Asynchronous frameworks put the span of a handler beside the calls that it waits for, and not above them.
UPDATE numbered SET parent_id = covered.handler FROM (
    WITH handlers AS (
        FROM numbered s ANTI JOIN numbered c ON c.trace = s.trace AND c.parent_id = s.span_id
        WHERE kind = 'internal' AND NOT entry AND parent_id <> 0)
    SELECT s.id, h.span_id AS handler FROM (FROM numbered ANTI JOIN handlers USING (id) WHERE NOT entry) s
    ASOF JOIN handlers h ON h.trace = s.trace AND h.parent_id = s.parent_id AND h.start_ns <= s.start_ns
    WHERE h.service = s.service AND h.start_ns + h.duration_ns > s.start_ns + {_MIN_COVERED} * s.duration_ns
) covered WHERE covered.id = numbered.id;

CREATE TABLE links AS
SELECT s.id, p.id AS parent, s.kind = 'consumer' OR coalesce(p.kind = 'producer', false) AS queued,
    s.entry OR coalesce(p.service <> s.service, s.parent_id = 0) AS entry,
    greatest(s.start_ns, p.start_ns) AS low, least(s.start_ns + s.duration_ns, p.start_ns + p.duration_ns) AS high,
    s.duration_ns, p.service <> s.service AS remote, s.service, s.resource
FROM numbered s LEFT JOIN numbered p ON p.trace = s.trace AND p.span_id = s.parent_id AND p.id <> s.id;

CREATE TABLE children AS
SELECT parent AS id, count(*) AS children,
    -- The clocks of two hosts differ, so only the duration of a single callee is used.
    if(count(*) = 1 AND bool_and(remote), max(duration_ns), sum(greatest(high - greatest(low, reached), 0))) AS covered,
    CASE WHEN count(*) = 1 AND bool_and(remote) THEN min(service) END AS callee, min(resource) AS called
FROM (SELECT *, max(high) OVER (PARTITION BY parent ORDER BY low, id ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)
    AS reached FROM links WHERE parent IS NOT NULL AND NOT queued) GROUP BY parent;

CREATE TABLE spans AS
WITH RECURSIVE owners AS (
    SELECT id, id AS request, resource AS operation, 0 AS depth FROM links WHERE entry
    UNION ALL SELECT l.id, request, operation, depth + 1 FROM owners o JOIN links l ON l.parent = o.id
    WHERE NOT l.entry AND depth < {MAX_DEPTH}),
tenants AS (SELECT trace, arg_min(target.tenant, id) AS first FROM numbered GROUP BY trace),
joined AS (
    SELECT s.* EXCLUDE (name, type, target, full_resource) REPLACE (l.entry AS entry), parent, queued, request,
        operation, depth, o.* EXCLUDE (id, answered, called), target.pod, target.node, target.zone, target.rpc,
        coalesce(target.tenant, tenants.first) AS tenant,
        coalesce(target.template, if(type = 'template', label, NULL)) AS template,
        CASE WHEN name = 'flask.application' THEN NULL
            WHEN regexp_matches(s.resource, '^([A-Z]+ )?/') AND contains(name, '.') THEN name
            ELSE s.resource END AS step,
        coalesce(children, 0) AS children, greatest(s.duration_ns - coalesce(covered, 0), 0)::BIGINT AS self_ns,
        -- Some tracers give no kind to the span of a call.
        coalesce(o.answered, CASE WHEN NOT l.entry THEN callee END) AS answered,
        CASE WHEN o.answered IS NOT NULL THEN o.called WHEN NOT l.entry AND callee IS NOT NULL THEN c.called END
            AS called
    FROM numbered s JOIN links l USING (id) JOIN owners USING (id) LEFT JOIN children c USING (id)
    LEFT JOIN outgoing o USING (id) LEFT JOIN tenants USING (trace)),
by_address AS (
    SELECT address, min(answered) AS known FROM joined GROUP BY ALL HAVING min(answered) = max(answered)),
-- A call that fails before it has connected may have no address.
by_rpc AS (SELECT rpc, min(answered) AS known FROM joined GROUP BY ALL HAVING min(answered) = max(answered)),
by_name AS (
    SELECT service, operation, resource, address, min(answered) AS known FROM joined GROUP BY ALL
    HAVING min(answered) = max(answered) AND avg((answered IS NOT NULL)::INT) FILTER (NOT during) > {_MIN_ANSWERED})
SELECT s.* EXCLUDE (peer_name, answered, parent_id, rpc) REPLACE (r.during AS during),
    coalesce(answered, CASE WHEN children = 0 AND s.system IS NULL
        THEN nullif(coalesce(a.known, n.known, m.known, s.peer_name), s.service) END) AS peer,
    false AS counted
FROM joined s JOIN numbered r ON r.id = s.request LEFT JOIN by_address a ON a.address = s.address
LEFT JOIN by_rpc m ON m.rpc = s.rpc AND s.address IS NULL AND s.kind = 'client'
LEFT JOIN by_name n ON n.service = s.service AND n.operation = s.operation AND n.resource = s.resource
    AND n.address IS NOT DISTINCT FROM s.address;

DROP TABLE numbered;

DROP TABLE outgoing
"""
_MARK_COUNTED = f"""
UPDATE spans SET counted = true FROM rates
WHERE rates.service = spans.service AND rates.during = spans.during AND {_DRAW} < rate
"""
_REQUESTS = """
CREATE TABLE requests AS
SELECT s.id, s.trace, s.service, s.operation, s.start_ns, s.start_ns + s.duration_ns AS end_ns, s.error, s.during,
    s.counted, s.weight, s.queued, s.parent, s.status_code, s.reference, p.request AS caller, p.service AS calling
FROM spans s LEFT JOIN spans p ON p.id = s.parent WHERE s.entry
"""


def load_sample(source: Database, sample: Database, *, live: bool = False) -> dict[tuple[str, bool], Totals]:
    """Fill `spans` and `requests`. Return the totals by service and `during`, with the sample's corrections."""
    source.run(_CHOOSE, max_spans=MAX_LIVE_SPANS if live else MAX_SPANS)
    source.copy("FROM rates", sample, "rates")
    copy_traces(source, sample)
    sample.rows(_MARK_COUNTED)
    corrections = complete_spans(sample)
    sample.rows(_REQUESTS)
    totals = {}
    for service, during, spans, requests, errors, latency_ms in source.rows(
        "SELECT service, during, spans, round(all_requests)::BIGINT, all_errors, latency FROM totals"
    ):
        added, abandoned, refused = corrections.get((service, during), (0, 0, 0))
        failed, left, refused = (min(max(round(count), 0), requests) for count in (errors + added, abandoned, refused))
        totals[service, during] = Totals(spans, requests, failed, latency_ms, left, refused)
    return totals


def copy_traces(source: Database, sample: Database) -> None:
    """Fill `spans` with the traces of the source's table `chosen`, which has `trace_lo` and `weight`."""
    source.copy(_COPY, sample, "raw")
    sample.run(_BUILD)


def list_stores(sample: Database) -> dict[str, str]:
    """Return what to call each store. Of several databases at one address, none is named."""
    rows = sample.rows(
        "SELECT store, min(system), CASE WHEN min(database) = max(database) THEN min(database) END FROM spans "
        "WHERE store IS NOT NULL AND system IS NOT NULL AND store NOT IN (SELECT service FROM requests) GROUP BY ALL"
    )
    return {row[0]: name_store(*row) for row in rows}


def list_calls(sample: Database) -> frozenset[tuple[str, str]]:
    """Return who calls whom. A consumer depends on its queue, too."""
    return frozenset(
        sample.rows(
            "FROM (SELECT calling AS caller, service AS callee FROM requests "
            "UNION SELECT service, coalesce(peer, store) FROM spans "
            "UNION SELECT r.service, store FROM requests r JOIN spans p ON p.id = r.parent WHERE r.queued) "
            "WHERE caller <> callee"
        )
    )
