"""Fetches a span and a log line for a cause, and links to Datadog's app. Indexed spans are too biased to rank by."""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any
from urllib.parse import quote, urlencode

import duckdb

from sightline_datadog.names import normalize_resource
from sightline_datadog.search_requests import SPANS_PATH, build_request, escape_value
from sightline_investigation.actions import add_action
from sightline_investigation.error_texts import CANCELLED, UNFIT, strip_values
from sightline_investigation.journeys.runs import SERVICE
from sightline_investigation.model import Cause, ExampleLog, ExampleSpan, FailedRun, Report, Window
from sightline_investigation.sources.datadog.api import Api, Endpoint
from sightline_investigation.spans.calls import STATEMENT

SPANS = Endpoint(SPANS_PATH, "example spans")
LOGS = Endpoint("/api/v2/logs/events/search", "example logs")
_CANDIDATES = 50  # enough to find the most frequent message, in one small page
_MAX_TEXT = 500  # a stack trace would fill the screen
_AROUND_MS = 60_000
_MAX_CANCELLED = 0.2  # of the calls: users who hang up do not cancel more
_NEARLY = 0.9  # of the mean: if all spans take equally long, rounding must not leave them out


def link_traces(app: str, query: str, window: Window) -> str:
    """Return the address of a search in the Trace Explorer."""
    parameters = {"query": query, "start": window.start, "end": window.end, "paused": "true"}
    return app and f"{app}/apm/traces?{urlencode(parameters, quote_via=quote)}"


def select_services(env: str, services: Iterable[str]) -> str:
    """Return a search for services, or without any for the whole environment."""
    env, *names = map(escape_value, (env, *services))
    return f"env:{env}" + (f" service:({' OR '.join(names)})" if names else "")


def build_search(query: str, window: Window, limit: int) -> dict[str, Any]:
    """Return the request for the newest spans, logs or events."""
    return build_request(query, window.start, window.end, limit)


def parse_time(text: str) -> int:
    """Return the Unix milliseconds of a time in an answer."""
    return round(datetime.fromisoformat(text).timestamp() * 1000)


def add_examples(api: Api, app: str, report: Report, cause: Cause, callers: Sequence[str]) -> Cause:
    """Return a cause with its examples, by one search for spans and one for logs, and the action that fits them."""
    visible = (change for change in cause.changes if change.signal in {"errors", "no_answer", "latency"})
    change = next(visible, cause.changes[0])
    # A dependency, or a service that does not answer, has no spans: its callers have the error.
    services = [cause.service, *(callers if change.signal == "no_answer" else ())]
    scope = select_services(report.env, services if cause.kind == "service" else callers)
    slow = f" @duration:>={int(change.after * _NEARLY * 1e6)}" if change.unit == "ms" else ""
    query = scope + {"errors": " status:error", "no_answer": " status:error", "latency": slow}.get(change.signal, "")
    # Datadog indexes every failed span and few others. An unrelated failure would be the example, and set the action.
    has_failures = any(change.signal in {"errors", "no_answer"} for change in cause.changes)
    wanted = query if has_failures else f"{query} -status:error"
    search = {"type": "search_request", "attributes": build_search(wanted, report.window, _CANDIDATES)}
    spans = api.read(SPANS, lambda body: [parse_span(span, app) for span in body["data"]], body={"data": search})
    if spans == []:
        api.report(SPANS.signal, f"none that shows the change of {cause.service} is indexed")
    traces = {span.trace_id for span in spans or () if normalize_resource(span.resource) == change.operation}
    errors = Counter(error for error, _ in {(strip_values(span.error), span.trace_id) for span in spans or ()} if error)

    def order(span: ExampleSpan) -> tuple[bool, int, bool, float]:
        frequency = errors[strip_values(span.error)]
        # The shortest of nested spans is nearest to the origin.
        return span.trace_id not in traces, -frequency, not _runs_statement(span, cause), span.duration_ms

    span = min(spans or (), key=order, default=None)
    search = build_search(
        f"{scope} status:(emergency OR alert OR critical OR error OR warn)", report.window, _CANDIDATES
    )
    found = api.read(LOGS, lambda body: list(map(_parse_log, body["data"])), body=search)
    logs = [log for log in found or () if log.message.strip()]
    counts = Counter(log.message for log in logs)
    log = max(logs, key=lambda log: (not log.level.startswith("warn"), counts[log.message]), default=None)
    cause = replace(cause, trace=span, log=log, link=link_traces(app, query, report.window))
    if span and _runs_statement(span, cause):
        cause = replace(cause, statement=_shorten_statement(span.resource))
    if span and re.search(CANCELLED, span.error) and change.unit == "ratio" and change.after < _MAX_CANCELLED:
        api.report("cancelled calls", "trace metrics do not show whether their clients had left")
        cause = replace(cause, confidence="possible")
    if span and cause.kind == "service" and re.search(UNFIT, span.error):
        api.report("stores", f"the error of {cause.service} is that of a store, which its trace metrics do not show")
        cause = replace(cause, confidence="possible")
    return add_action(cause)


def _runs_statement(span: ExampleSpan, cause: Cause) -> bool:
    """Whether a span has the statement that trace metrics spell as a tag, such as `update_stock`."""
    return bool(cause.statement) and normalize_resource(span.resource) == cause.statement


def _shorten_statement(statement: str) -> str:
    with duckdb.connect() as connection:
        sql = f"SELECT {STATEMENT} FROM (SELECT NULL::TEXT AS system, ? AS statement)"  # noqa: S608 - a constant
        ((shortened,),) = connection.execute(sql, [statement]).fetchall()
    return str(shortened)


def parse_span(item: Any, app: str) -> ExampleSpan:
    """Return a span of a search's answer."""
    span = item["attributes"]
    custom, start = span.get("custom") or {}, parse_time(span["start_timestamp"])
    error = custom.get("error") or span.get("error")
    parts = [str(error[key]) for key in ("type", "message") if error.get(key)] if isinstance(error, dict) else []
    # IDs are decimal, except those of 128 bits.
    trace_id, span_id = str(span["trace_id"]), int(span["span_id"])
    return ExampleSpan(
        f"{int(trace_id, 16 if len(trace_id) == 32 else 10):032x}",
        f"{span_id:016x}",
        str(span["service"]),
        str(span.get("resource_name") or ""),
        start,
        custom["duration"] / 1e6 if "duration" in custom else parse_time(span["end_timestamp"]) - start,
        ": ".join(parts)[:_MAX_TEXT],
        app and f"{app}/apm/trace/{quote(trace_id)}?spanID={span_id}",
    )


def link_run(app: str, run: FailedRun) -> FailedRun:
    """Return a run with the addresses of its record and of its deepest error."""
    if not app or run.at is None:
        return run
    query = f"service:{SERVICE} @run.run_id:{escape_value(run.run_id)}"
    parameters = {"query": query, "from_ts": run.at - _AROUND_MS, "to_ts": run.at + _AROUND_MS, "live": "false"}
    span = run.deepest_error
    if span:
        span = replace(span, link=f"{app}/apm/trace/{quote(span.trace_id)}?spanID={int(span.span_id, 16)}")
    return replace(run, link=f"{app}/logs?{urlencode(parameters, quote_via=quote)}", deepest_error=span)


def _parse_log(item: Any) -> ExampleLog:
    log = item["attributes"]
    service, level, message = (str(log.get(key) or "")[:_MAX_TEXT] for key in ("service", "status", "message"))
    return ExampleLog(parse_time(log["timestamp"]), service, level, message)
