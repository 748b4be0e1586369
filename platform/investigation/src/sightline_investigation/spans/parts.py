"""Splits the work of requests into parts that add up, and finds the parts that grew.

The table `work` has a row for each span of window and baseline. Besides columns of `spans`, it has:

- `callee`: the service or dependency that it calls; empty for a service's own work;
- `shape`: one key for the spans that do the same in the same operation;
- `extra_ms`: its self time beyond the mean of its shape in the baseline;
- `repeated_ms`: its part of the time that its request spends on having more such spans than before;
- `critical`: the fraction of its duration for which its parent waited for it, and for no span that ended later.
"""

from collections.abc import Iterator
from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike

from sightline_investigation.model import Change
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.durations import MIN_SLOW, NOISE_MS, describe_part
from sightline_investigation.spans.endpoints.repeats import MIN_REPEATS
from sightline_investigation.spans.findings import SUPPORTING_SCORE, Finding, Part, score_rates, score_shares

_MIN_MULTIPLE = 1.5
"""The calls of a request vary with its input, so a smaller rise is no change of behaviour."""
IS_UNNAMED = "regexp_full_match(operation, '(HTTP )?[A-Z]* ?(/?[*]+)?')"
"""SQL for the requests of a proxy, which have one name for all routes. Only their calls tell the routes apart."""
_BUILD = f"""
CREATE TABLE work AS
WITH named AS (
    SELECT *, coalesce(peer, store, '') AS callee,
        hash(service, operation, callee, if(peer IS NULL, coalesce(statement, resource), '')) AS shape,
        -- The time below a call is repeated with it.
        if(peer IS NULL, self_ns, duration_ns) / {MS} AS cost_ms, self_ns / {MS} AS self_ms
    FROM spans WHERE during IS NOT NULL),
served AS (
    SELECT service, operation, sum(weight) FILTER (NOT during) AS before, sum(weight) FILTER (during) AS after
    FROM requests GROUP BY ALL),
shapes AS (
    SELECT shape, weighted_avg(if(during, NULL, self_ms), weight) AS usual_ms,
        weighted_avg(if(during, NULL, cost_ms), weight) AS usual_cost_ms,
        coalesce(sum(weight) FILTER (NOT during), 0) / any_value(before) AS usual_calls,
        sum(weight) FILTER (during) / any_value(after) AS calls
    FROM named JOIN served USING (service, operation) GROUP BY shape),
waits AS (
    SELECT s.id, p.children = 1 AND s.service <> p.service AS only_callee, p.duration_ns AS parent_ns,
        greatest(s.start_ns, p.start_ns) AS low,
        least(s.start_ns + s.duration_ns, p.start_ns + p.duration_ns) AS high,
        min(low) OVER (PARTITION BY p.id ORDER BY high DESC, s.id ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)
            AS taken,
        -- The clocks of two hosts differ, so only the duration of a single callee is used.
        if(only_callee, parent_ns, greatest(least(high, taken) - low, 0)) / greatest(s.duration_ns, 1) AS waited
    FROM spans s JOIN spans p ON p.id = s.parent WHERE NOT s.queued)
SELECT id, parent, trace, request, during, weight, service, operation, callee, shape, entry, error, start_ns,
    duration_ns, self_ms, usual_ms, usual_cost_ms, usual_calls, calls, least(coalesce(waited, 0), 1) AS critical,
    CASE WHEN usual_calls = 0 THEN 0
        -- Where a callee's spans are lost, its time cannot be told from that of the network.
        WHEN called IS NULL AND NOT error AND peer IN (SELECT service FROM requests) THEN 0
        ELSE self_ms - coalesce(usual_ms, 0) END AS extra_ms,
    if(calls > usual_calls AND NOT ({IS_UNNAMED} AND called IS NOT NULL),
        coalesce(usual_cost_ms, cost_ms) * (1 - usual_calls / calls), 0) AS repeated_ms
FROM named JOIN shapes USING (shape) LEFT JOIN waits USING (id)
"""
_EXTRA = """
WITH traces AS (
    SELECT service, callee, during, max(extra_ms) AS ms FROM work GROUP BY service, callee, during, trace),
shapes AS (
    SELECT service, callee, operation, shape, any_value(usual_ms) AS usual_ms, weighted_avg(self_ms, weight) AS now_ms,
        sum(extra_ms * weight) AS extra_ms FROM work WHERE during GROUP BY ALL),
worst AS (
    FROM shapes WHERE extra_ms > 0
    QUALIFY row_number() OVER (PARTITION BY service, callee ORDER BY extra_ms DESC, shape) = 1)
SELECT service, callee, operation, usual_ms, now_ms, coalesce(list(ms) FILTER (NOT during), []),
    list(ms) FILTER (during)
FROM traces JOIN worst USING (service, callee) GROUP BY ALL ORDER BY service, callee
"""
_SLOW = """
SELECT id, NULL AS at_ns, self_ms AS value, extra_ms >= $slow_ms AS bad FROM work
WHERE service = $service AND callee = $callee
    AND shape IN (SELECT shape FROM work WHERE during AND extra_ms >= $slow_ms)
"""
_REPEATED = f"""
SELECT service, callee, operation, shape, any_value(usual_calls), any_value(calls), count(*), count(DISTINCT trace),
    (SELECT count(*) FROM requests r WHERE r.service = w.service AND r.operation = w.operation AND NOT r.during),
    (SELECT [coalesce(statement, resource), store_kind] FROM spans s WHERE s.id = min(w.id))
FROM work w WHERE during AND calls >= {_MIN_MULTIPLE} * usual_calls GROUP BY service, callee, operation, shape
QUALIFY row_number() OVER (PARTITION BY service, callee ORDER BY sum(repeated_ms * weight) DESC, shape) = 1
ORDER BY service, callee
"""
_CALLS = """
SELECT r.id, NULL AS at_ns, count(w.id) AS value, count(w.id) > $usual AS bad
FROM requests r LEFT JOIN work w ON w.request = r.id AND w.shape = $shape
WHERE r.service = $service AND r.operation = $operation GROUP BY r.id
"""


class Rise(NamedTuple):
    """The additional milliseconds from which a trace is slow, and the score of there being more such traces."""

    slow_ms: float
    score: float


def split_work(sample: Database) -> None:
    """Fill the table `work`."""
    sample.rows(_BUILD)


def measure_rise(before: ArrayLike, after: ArrayLike) -> Rise:
    """Compare the additional milliseconds of traces at the level where most of the window's are, whatever its size.

    So one test serves a delay of all requests, and a long delay of a few.
    """
    usual, values = np.asarray(before), np.asarray(after)
    ordered = -np.sort(-values[values > 0])
    if not ordered.size:
        return Rise(0, 0)
    slow_ms = max(float(ordered[np.searchsorted(ordered.cumsum(), ordered.sum() / 2)]) / 2, NOISE_MS)
    count = int((values >= slow_ms).sum())
    earlier = int((usual >= slow_ms).sum())
    known = usual.size or values.size  # without a baseline, all time is additional
    if count < MIN_SLOW or count / values.size <= earlier / known:
        return Rise(slow_ms, 0)
    return Rise(slow_ms, score_shares(earlier, known, count, values.size))


def name_repeats(service: str, call: str, times: float, *, is_query: bool) -> str:
    """Return the title of a call that a request makes more often."""
    if is_query and times >= MIN_REPEATS:
        return f"N+1 in {service}, which runs one query {times:.0f} times a request: {call}"
    return f"{service} {'runs a query more often' if is_query else 'makes more calls'}: {call}"


def compare_parts(sample: Database) -> Iterator[Finding]:
    """Yield the parts that take more time or are repeated more often, however small the rise is.

    Their scores only support a cause: such a rise matters by its share of a symptom, or not at all.
    """
    traced = {service for (service,) in sample.rows("SELECT DISTINCT service FROM requests")}
    for service, callee, operation, usual_ms, now_ms, *series in sample.rows(_EXTRA):
        rise = measure_rise(*series)
        if rise.score >= SUPPORTING_SCORE:
            kind = "network" if callee in traced else "external" if callee else "self"
            signal, text = describe_part(kind, callee or service, operation, service)
            change = Change(callee or service, signal, f"mean {text}", usual_ms, now_ms, "ms", SUPPORTING_SCORE)
            parameters = {"service": service, "callee": callee, "slow_ms": rise.slow_ms}
            yield Finding(change, _SLOW, parameters, part=Part("time", service, callee), clarity=rise.score)
    for service, callee, operation, shape, usual, now, count, traces, known, (name, kind) in sample.rows(_REPEATED):
        # The calls of a trace are not independent.
        score = score_rates(usual * known * traces / count, known, traces, count / now)
        if score >= SUPPORTING_SCORE:
            call = name if kind or not callee else callee
            text = f"calls of {call} on {callee} in {operation}" if kind else f"calls of {call} in {operation}"
            is_query = kind == "database"
            yield Finding(
                Change(service, "calls", text, usual, now, "per_request", SUPPORTING_SCORE, operation),
                _CALLS,
                {"service": service, "operation": operation, "shape": shape, "usual": usual},
                title=name_repeats(service, call, now, is_query=is_query),
                statement=name if is_query else "",
                part=Part("repeats", service, callee),
                clarity=score,
            )
