"""Says for each span of `sample.spans` on which part its request spends the time.

The table `part_spans` has `id`, `parent`, `request`, the span's IDs and times, and:

- `part`: one key for the spans of the same part, and the columns from which `read_parts` makes it;
- `is_call`: whether it counts as one call of the part, which a wrapper or an inner span of a template does not;
- `origin`: the template or the span in which it arises; NULL directly in the request.
"""

from sightline_investigation.spans.calls import name_node
from sightline_investigation.spans.duckdb_tables import Database
from sightline_investigation.spans.endpoints.model import Example, Part
from sightline_investigation.spans.endpoints.statements import find_table, reads_table
from sightline_investigation.stores import name_store

_BUILD = f"""
CREATE OR REPLACE TABLE part_spans AS
WITH own AS (
    SELECT s.* EXCLUDE (kind) REPLACE (owners.request AS request),
        CASE WHEN s.id = owners.request THEN 'own' WHEN role = 'connection' THEN 'connection'
            WHEN callee_kind = 'database' THEN 'query' WHEN callee_kind = 'cache' THEN 'cache'
            WHEN callee_kind = 'queue' THEN 'message' WHEN role = 'call' THEN 'call'
            WHEN template IS NOT NULL THEN 'template' ELSE 'own' END AS kind
    FROM spans s JOIN ({{owners}}) owners USING (id)),
named AS (
    SELECT s.id, s.parent, s.request, s.kind,
        CASE WHEN s.id = s.request OR s.kind = 'connection' THEN NULL WHEN s.kind = 'own' THEN s.step
            WHEN s.kind = 'template' THEN s.template WHEN s.kind IN ('query', 'cache') THEN s.short_query
            -- Some tracers put the host into a call's name, where it would lose its digits.
            WHEN s.called IS NULL AND ends_with(s.label, ' ' || s.address) THEN replace(s.label, ' ' || s.address, '')
            ELSE coalesce(s.called, s.resource) END AS name,
        if(s.kind IN ('own', 'template'), NULL, coalesce(s.peer, s.callee_name)) AS peer,
        if(s.kind = 'own', NULL, s.system) AS system, if(s.kind = 'query', s.query, NULL) AS query,
        s.service AS caller, s.database, s.kind = 'call' AND s.called IS NOT NULL AS is_answered,
        if(s.kind = 'template', s.template IS DISTINCT FROM p.template,
            s.kind <> 'own' AND s.role IS DISTINCT FROM 'wrapper') AS is_call,
        CASE WHEN maker.id <> s.request THEN coalesce(maker.template, maker.step) END AS origin
    FROM own s LEFT JOIN spans p ON p.id = s.parent
    LEFT JOIN spans maker ON maker.id = if(p.role = 'wrapper', p.parent, p.id)
    -- Some tracers have no span for a call, so only the callee's shows it.
    UNION ALL BY NAME
    SELECT s.id, s.parent, p.request, 'call' AS kind, s.resource AS name, s.service AS peer, true AS is_answered,
        true AS is_call, CASE WHEN p.id <> p.request THEN coalesce(p.template, p.step) END AS origin
    FROM spans s JOIN own p ON p.id = s.parent
    WHERE s.entry AND NOT s.queued AND s.service <> p.service AND p.kind IN ('own', 'template')
        AND s.id NOT IN (SELECT id FROM own WHERE id <> request))
SELECT named.*, {name_node("peer", "caller")} AS callee, hash(kind, name, callee, query) AS part,
    times.* EXCLUDE (id)
FROM named JOIN (SELECT id, trace_hi, trace_lo, span_id, start_ns, duration_ns FROM spans) times USING (id)
"""
_PARTS = """
SELECT part, any_value(kind), any_value(name), any_value(callee), any_value(peer), min(system),
    CASE WHEN min(database) = max(database) THEN min(database) END, any_value(query), bool_or(is_answered)
FROM part_spans GROUP BY part
"""


def assign_parts(sample: Database, owners: str, **parameters: object) -> None:
    """Fill `part_spans`. `owners` is a query for the `id` of each span, and that of its `request`."""
    sample.rows(_BUILD.replace("{owners}", owners), **parameters)


def read_parts(sample: Database) -> dict[int, Part]:
    """Return the parts by their keys in `part_spans`."""
    parts = {}
    for key, kind, name, callee, peer, system, database, query, is_answered in sample.rows(_PARTS):
        parts[key] = Part(
            kind,
            name,
            callee,
            callee_title=name_store(peer, system, database) if system and peer else callee,
            table=find_table(query) if query else None,
            is_read=reads_table(query or ""),
            # An operation that has lost its IDs is not the name of one endpoint.
            is_endpoint=is_answered and "?" not in name,
            key=key >> 12 if query else 0,  # JavaScript has 53 bits
        )
    return parts


def format_example(trace_hi: int | None, trace_lo: int, span_id: int) -> Example:
    """Return the IDs of a span as texts."""
    return Example(f"{trace_hi or 0:016x}{trace_lo:016x}", f"{span_id:016x}")
