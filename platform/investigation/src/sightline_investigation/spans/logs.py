"""Reduces log lines to patterns, and compares the rates of those that belong to no trace."""

from collections.abc import Iterator

from sightline_core.log_status import ERROR_STATUSES
from sightline_investigation.error_texts import ONLY_STATUS
from sightline_investigation.model import Change
from sightline_investigation.spans.behaviour_changes import name_step
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.findings import Finding, score_rates
from sightline_investigation.spans.sample import select_period, select_window

MAX_LINES = 60_000
"""With a trace, and without one. More are sampled, to bound time and memory."""
_WORDS = 14  # a pattern is the first words of a line: values follow
_ERROR_WORDS = 24  # frameworks begin all their errors alike
_MAX_LENGTH = 400  # characters kept of a line: room for its pattern, but not for a stack trace
_HEAD = 120  # characters in which a level is sought: further on, "ERROR" is part of the text
_MIN_RATIO = 10  # of the usual rate: lines without a trace also rise with the traffic
_MIN_LINES = 5  # of a pattern: fewer give no rate
_SLOT_S = 5  # lines this close together are often one event, such as a stack trace or a start
_MAX_PER_SLOT = 3  # lines that count as evidence, so that a burst is little
_STEADY = 0.5  # of the baseline's slots: a rarer pattern may be absent by chance
_INFO_WEIGHT = 0.5  # lines that report no problem change with every release
_MAX_SCORES = (1, 2, 3)  # for info, warning and error: nothing ties these lines to a user's request
_VARIABLE = r"[\w-]*\d[\w.:-]*|=[^\s,;)\]}]+|\S+@\S+"
_WORD = r"\pL[\pL_./-]*"
_EMPTY_FIELD = r'"([^"]{1,40})": ?(?:0|""|\[\])[,}]'
_OUTCOME = r'"[\w.]{0,20}(?:status|outcome|result|reason|state)": ?"[a-zA-Z_]{2,30}"'
# The telemetry library renames `status` for some values and levels. That is no change of the outcome.
_ORIGINAL_FIELDS = """replace(attributes, '"status_":', '"status":')"""
_SEVERITY = rf"""CASE WHEN level IN {ERROR_STATUSES} OR level = 'fatal' THEN 2 WHEN level LIKE 'warn%' THEN 1
    WHEN regexp_matches(left(message, {_HEAD}),
        '\b(ERROR|FATAL|SEVERE|CRITICAL)\b|(level|severity)\W{{1,4}}(error|fatal)') THEN 2
    WHEN regexp_matches(left(message, {_HEAD}), '\bWARN(ING)?\b|(level|severity)\W{{1,4}}warn') THEN 1 ELSE 0 END"""
_EXCEPTION = """nullif(left(concat_ws(': ', coalesce(attributes ->> '/exception.type', attributes ->> '/error.kind'),
    coalesce(attributes ->> '/exception.message', attributes ->> '/error.message')), 500), '')"""
_TRACED = "trace_lo IS NOT NULL AND span_id IS NOT NULL AND service IN (SELECT service FROM totals)"
_SELECTED = f"if({_TRACED}, trace_lo IN (SELECT trace_lo FROM chosen), {select_period('at_ns')})"
_COPY = f"""
SELECT at_ns, service, level, left(message, {_MAX_LENGTH}) AS message, trace_lo, trace_hi, span_id, reference,
    {_TRACED} AS traced, {select_window("at_ns")} AS during, if({_TRACED}, 1, $untraced) AS weight,
    regexp_extract_all(attributes, '{_EMPTY_FIELD}', 1) AS empty_fields,
    regexp_extract_all({_ORIGINAL_FIELDS}, '{_OUTCOME}') AS outcomes,
    CASE WHEN level IN {ERROR_STATUSES} THEN {_EXCEPTION} END AS exception
FROM input_logs WHERE {_SELECTED}
    AND if({_TRACED}, hash(trace_lo) % $traced, hash(at_ns, message) % $untraced) = 0
"""
_BUILD = f"""
CREATE TABLE logs AS
WITH patterns AS (
    SELECT message, level, {_SEVERITY} AS severity, coalesce(nullif(array_to_string(
        regexp_extract_all(regexp_replace(message, '{_VARIABLE}', ' ', 'g'), '{_WORD}')
        [:if(severity = 2, {_ERROR_WORDS}, {_WORDS})], ' '), ''),
        -- A line without words says nothing, unless its level does.
        if(severity > 0, level, NULL)) AS pattern
    FROM (SELECT DISTINCT message, level FROM lines))
SELECT l.* REPLACE (coalesce(s.during, l.during) AS during), severity, pattern, request, trace
FROM lines l JOIN patterns USING (message, level) LEFT JOIN spans s USING (reference, trace_lo, span_id);

DROP TABLE lines;

-- An exception in a middleware is logged, and its span only has the status.
UPDATE spans SET message = logged.exception FROM (
    SELECT request, arg_max(exception, at_ns) AS exception FROM logs WHERE exception IS NOT NULL GROUP BY ALL) logged
WHERE logged.request = spans.id AND error AND regexp_full_match(message, '{ONLY_STATUS}')
"""


def load_logs(source: Database, sample: Database) -> set[bool]:
    """Fill the table `logs`, and complete the errors of spans. Return the values of `during` that have lines."""
    counts = dict(source.rows(f"SELECT {_TRACED}, count(*) FROM input_logs WHERE {_SELECTED} GROUP BY ALL"))
    traced, untraced = (counts.get(key, 0) // MAX_LINES + 1 for key in (True, False))
    source.copy(_COPY, sample, "lines", traced=traced, untraced=untraced)
    sample.run(_BUILD)
    return {during for (during,) in sample.rows("SELECT DISTINCT during FROM logs")}


def compare_untraced_logs(sample: Database, before_s: float, after_s: float) -> Iterator[Finding]:
    """Yield the patterns that are ten times as frequent, and regular ones that are gone from a service that logs."""
    slots = f"count(DISTINCT at_ns // {_SLOT_S * 1000 * MS})"
    rows = sample.rows(
        "SELECT service, pattern, max(severity), max(weight), count_if(NOT during), count_if(during), "
        f"{slots} FILTER (NOT during), {slots} FILTER (during), "
        "service IN (SELECT service FROM logs GROUP BY ALL HAVING count(DISTINCT during) = 2) "
        f"FROM logs WHERE NOT traced AND pattern IS NOT NULL GROUP BY service, pattern HAVING count(*) >= {_MIN_LINES}"
    )
    for service, pattern, severity, weight, before, after, slots_before, slots_after, in_both in rows:
        usual, now = before * weight / before_s, after * weight / after_s
        rose = now >= _MIN_RATIO * usual and (in_both or severity)
        if rose or (not after and in_both and not severity and slots_before * _SLOT_S >= _STEADY * before_s):
            score = score_rates(
                min(before, _MAX_PER_SLOT * slots_before), before_s, min(after, _MAX_PER_SLOT * slots_after), after_s
            )
            score = min(score if severity else score * _INFO_WEIGHT, _MAX_SCORES[severity])
            change = Change(service, "logs", f'log lines "{pattern}"', usual, now, "per_second", score)
            yield Finding(change, pattern=pattern, step=name_step(change, pattern))
