"""Lets the analysis read the store, and gives its answers the links and the format of the console's API."""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from dataclasses import asdict, replace
from typing import Any
from urllib.parse import quote, urlencode

from sightline_investigation.model import ExampleSpan, Question, Report
from sightline_investigation.output.json_fields import to_fields
from sightline_investigation.resource_usage import GAUGES
from sightline_investigation.spans.analysis import Past, read_past
from sightline_investigation.spans.comparison import Comparison
from sightline_investigation.spans.examples import find_span
from sightline_local.reads.failure_origins import describe_spans, load_children
from sightline_local.store import Store

_NUMBER = re.compile(r"[0-9a-f-]{8,}|[0-9]+")
_CARD_FIELDS = frozenset(
    {"title", "changes", "share", "measure", "confidence", "action", "statement", "client", "trigger", "ended_at"}
)
_REPORT_FIELDS = frozenset({"summary", "symptoms", "other_changes", "nearby_changes"})
_SLOW = frozenset({"self_time", "network", "latency", "cpu", "memory"})


def _select_tag(*keys: str) -> str:
    values = (f"list_filter(tags, lambda tag: starts_with(tag, '{key}:'))[1][{len(key) + 2}:]" for key in keys)
    return f"coalesce({', '.join(values)}, '')"


_VIEWS = f"""
CREATE TEMP VIEW input_spans AS SELECT *, false AS reference FROM spans;
CREATE TEMP VIEW input_weights AS SELECT 0::UBIGINT AS trace_lo, 1::DOUBLE AS stands_for WHERE false;
CREATE TEMP VIEW input_logs AS
SELECT *, false AS reference FROM logs WHERE NOT contains(coalesce(attributes, ''), '"dogstatsd":');
CREATE TEMP VIEW input_usage AS
SELECT ts::BIGINT * 1000000000 AS at_ns, service, instance, name AS metric, value, env, false AS reference
FROM gauges JOIN (
    SELECT id, name, {_select_tag("service", "kube_deployment")} AS service, {_select_tag("env")} AS env,
        {_select_tag("pod_name", "host")} AS instance FROM series WHERE name IN {tuple(GAUGES)}
) ON id = gauges.series WHERE service <> ''
"""  # noqa: S608 - only constants


@contextmanager
def open_input(store: Store) -> Iterator[Any]:
    """Yield a cursor on which the stored telemetry has the tables of the analysis."""
    with closing(store.cursor()) as cursor:
        cursor.execute(_VIEWS)
        # The analysis takes many queries, which must all see the same data while the intake writes.
        cursor.begin()
        yield cursor


@contextmanager
def read_stored(store: Store, question: Question) -> Iterator[Past]:
    """Yield the stored telemetry with its episodes, for `analysis.compare`."""
    with open_input(store) as cursor:
        yield read_past(cursor, question)


def add_links(report: Report, services: Sequence[str]) -> Report:
    """Return the report with addresses of the console. Its own has the window, so that it lasts."""
    shared = {"from": report.window.start, "to": report.window.end} | ({"env": report.env} if report.env else {})
    causes = []
    for cause in report.causes:
        page = f"#/services/{quote(cause.service, safe='')}?{urlencode(shared)}" if cause.kind == "service" else ""
        causes.append(replace(cause, trace=_link_span(cause.trace), link=page))
    own = shared | ({"service": services[0]} if len(services) == 1 else {})
    run = report.failed_run and replace(report.failed_run, deepest_error=_link_span(report.failed_run.deepest_error))
    return replace(report, causes=tuple(causes), failed_run=run, link=f"#/investigation?{urlencode(own)}")


def _link_span(span: ExampleSpan | None) -> ExampleSpan | None:
    return span and replace(span, link=f"#/traces/{span.trace_id}?span={span.span_id}")


def describe_cause(store: Store, comparison: Comparison, report: Report) -> dict[str, Any]:
    """Return the first cause as that of an incident. `latest` is its newest error, if that differs from the first."""
    cause = report.causes[0]
    first = _describe_span(store, cause.trace) or {
        **dict.fromkeys(("trace_id", "span_id", "log")),
        "resource": "",
        "at": comparison.periods.window.start,
        "duration_ms": 0,
        "error": "",
    }
    failed = [
        evidence
        for evidence in comparison.evidence
        if (evidence.change.service, evidence.change.signal) == (cause.service, "errors") and evidence.spans
    ]
    newest = max(failed, key=lambda evidence: evidence.spans[-1], default=None)
    latest = _describe_span(store, find_span(comparison.sample, newest, latest=True)) if newest else None
    return {
        **first,
        "kind": "slow" if cause.changes[0].signal in _SLOW else "error",
        "service": cause.service,
        "cause_kind": cause.kind,
        **{key: value for key, value in asdict(cause).items() if key in _CARD_FIELDS},
        **{key: value for key, value in to_fields(report).items() if key in _REPORT_FIELDS},
        "latest": latest if latest and _name_error(latest) != _name_error(first) else None,
    }


def _describe_span(store: Store, example: ExampleSpan | None) -> dict[str, Any] | None:
    if example is None:
        return None
    children = load_children(store, [int(example.trace_id[-16:], 16)])
    spans = {span for siblings in children.values() for span in siblings if span.id == int(example.span_id, 16)}
    return next(iter(describe_spans(store, spans).values()), None) if spans else None


def _name_error(described: Mapping[str, Any]) -> str:
    """Return the error of the span, else its log message, without numbers: IDs make no other error."""
    return _NUMBER.sub("", described["error"] or (described["log"] or {}).get("message", ""))
