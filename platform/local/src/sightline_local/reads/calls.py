"""Who called whom: the SQL that the service map and the page of a service share."""

# ruff: noqa: S608 - only constants are formatted into the queries

import re
import threading
from typing import Any

from sightline_investigation.spans.calls import IS_OUTGOING, IS_RENAMED, find_calls, name_callees, name_node
from sightline_investigation.spans.peers import read_targets
from sightline_local.store import Store

# The consumer of a message may start this much later than its parent, the producer.
_MAX_DELAY_NS = 600 * 10**9
_LOOK_BACK_S = (300, 3600, 48 * 3600)
_SAMPLED_CALLS = 50
_MAX_ADDRESSES = 100
# The joins of several pages at once would take the memory that the writer needs.
_ONE_AT_A_TIME = threading.Lock()

IN_ENV = "($3::VARCHAR IS NULL OR env = $3)"
IN_RANGE = f"start_ns >= $1 AND start_ns < $2 AND {IN_ENV}"
"""The condition of a query whose first parameters are start, end (nanoseconds) and environment (None for all)."""
_NEAR_RANGE = f"start_ns >= $1 - {_MAX_DELAY_NS} AND start_ns < $2 + {_MAX_DELAY_NS}"
_WITH_TARGET = read_targets(f"""(
    SELECT trace_lo AS trace, span_id, parent_id, service, env, name, type, resource, kind, start_ns, duration_ns,
        error, status_code, entry AND parent_id <> 0 AS entered, tags
    FROM spans WHERE {_NEAR_RANGE} AND {IN_ENV} AND kind IN ('client', 'producer', 'consumer')
        AND (kind = 'producer' OR start_ns >= $1 AND start_ns < $2))""")
_ENTRIES = f"""(
    SELECT trace_lo AS trace, * FROM spans ANTI JOIN (FROM named WHERE renamed) n
        ON n.trace = trace_lo AND n.span_id = spans.span_id
    WHERE {_NEAR_RANGE} AND parent_id <> 0 AND entry)"""

_CALLS = f"""
WITH described AS MATERIALIZED (
    SELECT * EXCLUDE (tags), store_kind IS NOT DISTINCT FROM 'queue' AS queued
    FROM ({name_callees(_WITH_TARGET, "env, service")})
), parents AS MATERIALIZED (
    SELECT DISTINCT ON (trace, span_id) trace, span_id, owner FROM (FROM described WHERE entered) JOIN (
        SELECT trace_lo AS trace, span_id AS parent_id, service AS owner, kind IN ('server', 'consumer') AS in_handler
        FROM spans WHERE {_NEAR_RANGE}) USING (trace, parent_id)
    WHERE {IS_RENAMED}
), named AS MATERIALIZED (
    -- One renamed library may use another.
    SELECT c.*, coalesce(wrapper.owner, own.owner, c.service) AS caller, own.owner IS NOT NULL OR aliased AS renamed
    FROM described c LEFT JOIN parents own USING (trace, span_id)
    LEFT JOIN parents wrapper ON wrapper.trace = c.trace AND wrapper.span_id = c.parent_id
), outgoing AS MATERIALIZED (
    SELECT *, answer.service AS answered_by
    FROM ({find_calls(f"(FROM named WHERE {IS_OUTGOING})", _ENTRIES)}) WHERE role = 'call' AND {IN_RANGE}
), owners AS (
    -- An address at which several services answer is a gateway.
    SELECT env, address, if(min(answered_by) = max(answered_by), min(answered_by), NULL) AS owner FROM (
        FROM (
            SELECT DISTINCT env, address, answered_by, 0 AS age FROM outgoing WHERE answered_by IS NOT NULL
            UNION ALL SELECT known[1], known[2], known[3], 1 FROM unnest($4::VARCHAR[][]) earlier(known)
        ) QUALIFY age = min(age) OVER (PARTITION BY env, address)
    ) GROUP BY ALL
), deliveries AS (
    SELECT c.*, coalesce(producer.peer_name, c.peer_name) AS queue, coalesce(producer.system, c.system) AS broker
    FROM named c LEFT JOIN (FROM named WHERE queued AND {IS_OUTGOING}) producer
        ON producer.trace = c.trace AND producer.span_id = c.parent_id
    WHERE c.kind = 'consumer' AND (c.queued OR producer.queued)
), incoming AS (
    SELECT parent.service AS caller, c.* FROM (FROM {_ENTRIES} WHERE {IN_RANGE}) c
    JOIN (FROM spans WHERE {_NEAR_RANGE} AND NOT {IS_OUTGOING}) parent
        ON parent.trace_lo = c.trace AND parent.span_id = c.parent_id
    ANTI JOIN deliveries d ON d.trace = c.trace AND d.span_id = c.span_id
), all_calls AS (
    SELECT caller, 'service' AS caller_kind, coalesce(answered_by, owner, peer_name) AS name,
        CASE WHEN coalesce(answered_by, owner) IS NOT NULL THEN 'service' WHEN queued THEN 'queue'
            WHEN system IS NOT NULL THEN 'database' ELSE 'external' END AS callee_kind,
        system, target.database_name AS database, nullif(service, caller) AS alias, trace AS trace_lo, span_id,
        resource, start_ns, duration_ns AS waited_ns,
        coalesce(answer.duration_ns, duration_ns) AS duration_ns,
        -- OpenTelemetry marks a client span with 4xx as failed, though the service has answered as it should.
        answer.error IS true OR error AND (callee_kind = 'service' AND status_code // 100 = 4
            OR answer.status_code // 100 = 3 AND status_code <> answer.status_code) IS NOT true AS failed,
        failed AND answered_by IS NULL AND status_code IS NULL AND system IS NULL AS unanswered
    FROM outgoing c LEFT JOIN owners
        ON owners.address = if(queued, NULL, c.address) AND owners.env IS NOT DISTINCT FROM c.env
    UNION ALL SELECT queue, 'queue', service, 'service', broker, NULL, NULL, trace, span_id, resource, start_ns, 0,
        duration_ns, error, false
    FROM deliveries
    UNION ALL SELECT caller, 'service', service, 'service', NULL, NULL, NULL, trace, span_id, resource, start_ns,
        if(kind = 'consumer', 0, duration_ns), duration_ns, error, false
    FROM incoming
), calls AS (
    SELECT *, {name_node("name", "caller")} AS callee
    FROM all_calls WHERE callee <> caller
)
"""

_UNANSWERED = f"""
WITH failed AS MATERIALIZED (
    SELECT trace_lo, span_id, env, target AS peer
    FROM {read_targets(f"spans WHERE {IN_RANGE} AND {IS_OUTGOING} AND error AND type <> 'sql'")}
)
SELECT env, peer.address FROM failed c ANTI JOIN (FROM spans WHERE {_NEAR_RANGE} AND entry) child
    ON child.trace_lo = c.trace_lo AND child.parent_id = c.span_id
-- As a WHERE clause, DuckDB would parse the tags of all spans for this.
GROUP BY ALL HAVING bool_or(peer.address IS NOT NULL AND coalesce(peer.database, peer.queue) IS NULL)
ORDER BY count(*) DESC, 1, 2 LIMIT {_MAX_ADDRESSES}
"""
_ANSWERED_BY = f"""
WITH sampled AS (
    SELECT env, target.address,
        unnest(min_by([trace_lo, span_id], hash(trace_lo, span_id), {_SAMPLED_CALLS})) AS ids
    FROM {read_targets("spans")} WHERE {IN_RANGE} AND {IS_OUTGOING} AND type NOT IN ('sql', 'db') AND NOT error
        AND regexp_matches(tags, $4, 'i')
    GROUP BY 1, 2
)
SELECT sampled.env, address, child.service FROM sampled
LEFT JOIN (FROM spans WHERE {_NEAR_RANGE} AND entry) child ON child.trace_lo = ids[1] AND child.parent_id = ids[2]
GROUP BY ALL
"""


def query_calls(
    store: Store, sql: str, bounds: tuple[int, int, str | None], *parameters: object
) -> list[tuple[Any, ...]]:
    """Run a query on the table `calls`. `bounds` are the parameters of `IN_RANGE`; further ones begin at `$5`.

    A call has `caller`, `callee`, the `_kind` of each, `name` (the callee's, without the owner of an embedded
    database), `system` and `database` (of a store), `alias` (the service that ddtrace made of a library), `trace_lo`,
    `span_id`, `resource`, `start_ns`, `waited_ns` (by the caller), `duration_ns` (at the callee, if it has a span),
    `failed` and `unanswered`. A message is two calls: to its queue, and from there to its consumer.
    """
    with _ONE_AT_A_TIME:
        return store.rows(_CALLS + sql, (*bounds, _find_earlier_owners(store, *bounds), *parameters))


def _find_earlier_owners(store: Store, start_ns: int, end_ns: int, env: str | None) -> list[list[str | None]]:
    """Return environment, address and the service that answered there before the range, for calls that failed."""
    wanted = set(store.rows(_UNANSWERED, (start_ns, end_ns, env)))
    owners: list[list[str | None]] = []
    until_ns = start_ns
    for seconds in _LOOK_BACK_S:
        if not wanted:
            break
        from_ns = start_ns - seconds * 10**9
        # Searching for the start of a host's name is much faster than parsing all tags.
        hosts = "|".join(re.split(r"[^a-z0-9.-]", address[:100])[0] for _, address in wanted)
        rows = store.rows(_ANSWERED_BY, (from_ns, until_ns, env, hosts))
        owners += [list(row) for row in rows if row[:2] in wanted and row[2]]
        wanted -= {row[:2] for row in rows}
        until_ns = from_ns
    return owners
