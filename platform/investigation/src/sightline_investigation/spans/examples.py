"""Chooses the span, the log line and the tag values that show a cause."""

import json
import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_investigation.actions import INSTANCE
from sightline_investigation.error_texts import ONLY_STATUS, VALUES
from sightline_investigation.model import ExampleLog, ExampleSpan, TagValue
from sightline_investigation.ranking import MIN_SCORE
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.findings import score_shares
from sightline_investigation.spans.instances import leaves_healthy_instance
from sightline_investigation.spans.sample import select_period

if TYPE_CHECKING:
    from sightline_investigation.spans.precedence import Evidence

type Tags = dict[str, str]

MAX_TAGS = 3  # further ones mostly repeat the first, as a pod repeats its node
_MAX_REQUESTS = 200  # per group: tags are slow to read, and this many show `_MIN_DIFFERENCE` clearly
_MIN_DIFFERENCE = 0.4  # in share: one bad pod of two differs by about 0.5 from all requests
_TIE_DIGITS = 1  # differences that round alike are within chance, so `_PREFERRED` decides
_MAX_VALUE_LENGTH = 253  # longer values are statements or payloads rather than names
_TRACE_ID = "printf('%016x%016x', coalesce(trace_hi, 0), trace_lo)"
_IDS = "(SELECT unnest(from_json($ids, '[\"INTEGER\"]')))"
_MOST_FREQUENT_ERROR = f"""
WITH errors AS (
    SELECT id, request, entry, during, service, regexp_replace(message, '{VALUES}', '', 'g') AS text FROM spans
    -- A status alone says less than any other error.
    WHERE error AND NOT regexp_full_match(message, '{ONLY_STATUS}'))
SELECT min(id) FROM errors
WHERE during AND (id IN {_IDS} OR id IN (SELECT request FROM spans WHERE id IN {_IDS})) GROUP BY service, text
-- Of equally frequent ones, that of a call is nearer to the origin.
ORDER BY count(DISTINCT request) - (SELECT count(DISTINCT request) FROM errors usual
        WHERE NOT usual.during AND usual.service = errors.service AND usual.text = errors.text)
    * (SELECT count_if(during) / greatest(count_if(NOT during), 1) FROM requests) DESC, bool_and(entry),
    min(id) DESC
LIMIT 1
"""
_IGNORED = re.compile(
    r"^(_|error|exception|events|links|otel\.|sightline\.fault|(service\.)?version$)|status|response|route|endpoint|url_rule"
)
"""Tags that are internal, or are the outcome itself."""
_LOCAL = re.compile(r"host|pod|node|zone|region|instance|container|process|runtime|thread")
"""Tags that say where a span ran. Those of a trace's first request say nothing about another service."""
_PREFERRED = re.compile("version|pod|tenant|host|region|zone")
"""Tags that name something to roll back, drain or limit."""


def find_span(sample: Database, evidence: Evidence, *, latest: bool = False) -> ExampleSpan | None:
    """Return the first span of the most frequent kind among the bad ones, or the latest of all."""
    order = "id DESC" if latest else "count(*) OVER (PARTITION BY service, resource) DESC, id"
    return _select_span(sample, f"id IN {_IDS} ORDER BY {order}", ids=json.dumps(evidence.spans))


def find_error(sample: Database, listed: Sequence[Evidence]) -> ExampleSpan | None:
    """Return the first span with the most frequent new error, among the bad spans and their requests."""
    spans = json.dumps([span for evidence in listed for span in evidence.spans])
    return _select_span(sample, f"id = ({_MOST_FREQUENT_ERROR})", ids=spans)


def find_request(sample: Database, service: str) -> ExampleSpan | None:
    """Return the last request of a service, for a change that no span shows."""
    return _select_span(sample, "service = $service AND entry AND counted ORDER BY reference, id DESC", service=service)


def _select_span(sample: Database, condition: str, **parameters: str) -> ExampleSpan | None:
    rows = sample.rows(
        f"SELECT {_TRACE_ID}, printf('%016x', span_id), service, label, start_ns // {MS}, duration_ns / {MS}, "
        f"message FROM spans WHERE {condition} LIMIT 1",
        **parameters,
    )
    return ExampleSpan(*rows[0]) if rows else None


def find_statement(sample: Database, store: str, listed: Sequence[Evidence]) -> str:
    """Return the statement that has the most failures among the bad spans of a store, else the most time."""
    rows = sample.rows(
        f"SELECT statement FROM spans WHERE id IN {_IDS} AND store = $store AND statement IS NOT NULL GROUP BY ALL "
        "ORDER BY count_if(error) DESC, sum(duration_ns) DESC, statement LIMIT 1",
        ids=json.dumps([span for evidence in listed for span in evidence.spans]),
        store=store,
    )
    return str(rows[0][0]) if rows else ""


def find_log(sample: Database, service: str, listed: Sequence[Evidence], span: ExampleSpan | None) -> ExampleLog | None:
    """Return the most severe line of the window that has a new pattern, or is unusual and in the span's trace."""
    rows = sample.rows(
        f"SELECT at_ns // {MS}, service, level, message, coalesce({_TRACE_ID}, '') FROM ("
        "SELECT *, service = $service AND list_contains($patterns, pattern) AS is_new, "
        "coalesce(service = $seen_by AND trace_lo = $trace, false) AS in_trace "
        "FROM logs WHERE during AND message <> '') l "
        "WHERE is_new OR in_trace AND NOT EXISTS (FROM logs healthy JOIN requests r ON r.id = healthy.request "
        "WHERE healthy.pattern = l.pattern AND healthy.service = l.service AND NOT r.during AND NOT r.error) "
        "ORDER BY severity DESC, is_new DESC, in_trace DESC, at_ns, message LIMIT 1",
        service=service,
        patterns=[
            "\n",
            *(e.finding.pattern for e in listed if e.finding.pattern and e.change.after > (e.change.before or 0)),
        ],
        seen_by=span.service if span else "",
        trace=int(span.trace_id[-16:], 16) if span else 0,
    )
    return ExampleLog(*rows[0]) if rows else None


def find_tags(
    source: Database, sample: Database, cause: str, listed: Sequence[Evidence], released: Collection[str]
) -> tuple[TagValue, ...]:
    """Return what sets the bad requests apart, by their own tags and those of the first request of their trace.

    The route is compared with the other requests of the service, the version of a `released` one also with the
    baseline, and all other tags within the same routes: many only repeat the route. All requests are those of one
    service, since two differ in every tag: the `cause`, or else the caller with the most bad spans.
    """
    bad_spans = [span for evidence in listed for span in evidence.spans]
    rows = sample.rows(
        f"WITH listed AS (SELECT request, service, operation FROM spans WHERE id IN {_IDS}), "
        "bad AS (FROM listed WHERE service = (SELECT service FROM listed GROUP BY service "
        "ORDER BY service = $cause DESC, count(*) DESC, service LIMIT 1)), "
        "roots AS (SELECT trace, arg_min(span_id, id) AS root FROM spans WHERE entry GROUP BY ALL), "
        "compared AS (SELECT *, unnest(CASE WHEN id IN (SELECT request FROM bad) THEN ['bad'] "
        "WHEN NOT counted THEN [] WHEN NOT during THEN ['all'] "
        "WHEN operation IN (SELECT operation FROM bad) THEN ['all', 'window', 'route'] ELSE ['all', 'window'] END) "
        "AS part FROM spans WHERE entry AND service IN (SELECT service FROM bad)) "
        "SELECT part, operation, version, service, trace_lo, span_id, root FROM compared JOIN roots USING (trace) "
        f"QUALIFY row_number() OVER (PARTITION BY part ORDER BY hash(id), id) <= {_MAX_REQUESTS} ORDER BY id",
        ids=json.dumps(bad_spans),
        cause=cause,
    )
    wanted = [row[4:] for row in rows if row[0] in {"bad", "route"}]
    stored = _read_tags(source, wanted) if any(row[0] == "route" for row in rows) else {}
    parts: dict[str, list[Tags]] = defaultdict(list)
    for part, operation, version, _, trace, span, root in rows:
        inherited = {key: value for key, value in stored.get((trace, root), {}).items() if not _LOCAL.search(key)}
        tags = inherited | stored.get((trace, span), {})
        parts[part].append(tags | {"resource_name": operation} | ({"version": version} if version else {}))
    owner = rows[0][3] if rows else ""
    versions = parts["all" if owner in released else "window"]
    candidates = [
        *(tag for tag in _compare_tags(parts["bad"], versions) if tag.key == "version"),
        *(tag for tag in _compare_tags(parts["bad"], parts["window"]) if tag.key == "resource_name"),
        *_compare_tags(parts["bad"], parts["route"]),
    ]
    if any(INSTANCE.fullmatch(tag.key) for tag in candidates) and not leaves_healthy_instance(sample, owner, bad_spans):
        candidates = [tag for tag in candidates if not INSTANCE.fullmatch(tag.key)]
    candidates.sort(
        key=lambda tag: (round(tag.others - tag.bad, _TIE_DIGITS), not _PREFERRED.search(tag.key), tag.key, tag.value)
    )
    distinct = {tag.value: tag for tag in reversed(candidates)}
    kept = dict.fromkeys(replace(tag, service=owner) for tag in candidates if distinct[tag.value] == tag)
    return tuple(kept)[:MAX_TAGS]


def _read_tags(source: Database, wanted: Sequence[tuple[int, int, int]]) -> dict[tuple[int, int], Tags]:
    traces = ", ".join({str(trace) for trace, _, _ in wanted})
    spans = ", ".join({str(span) for _, *ids in wanted for span in ids})
    rows = source.rows(
        f"SELECT trace_lo, span_id, tags FROM input_spans WHERE {select_period('start_ns')} AND start_ns >= $start "
        f"AND trace_lo IN ({traces}) AND span_id IN ({spans})"
    )
    return {
        (trace, span): {
            key: value if isinstance(value, str) else json.dumps(value)
            for key, value in json.loads(tags or "{}").items()
            if isinstance(value, str | int) and len(str(value)) <= _MAX_VALUE_LENGTH and not _IGNORED.search(key)
        }
        for trace, span, tags in rows
    }


def _compare_tags(bad: Sequence[Tags], others: Sequence[Tags]) -> Iterator[TagValue]:
    among_others = Counter(pair for tags in others for pair in tags.items())
    for pair, count in Counter(pair for tags in bad for pair in tags.items()).items() if others else ():
        tag = TagValue(*pair, count / len(bad), among_others[pair] / len(others))
        score = score_shares(among_others[pair], len(others), count, len(bad))
        if tag.bad - tag.others >= _MIN_DIFFERENCE and score >= MIN_SCORE:
            yield tag
