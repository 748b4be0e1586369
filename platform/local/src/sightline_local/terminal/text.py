"""Spans, traces, logs and series of the console's API as lines of text."""

from collections.abc import Iterator
from statistics import fmean
from typing import Any

from sightline_core.lookup_indexes import group_by
from sightline_core.outputs.log import visible
from sightline_core.outputs.tables import format_table
from sightline_core.outputs.times import format_timestamp
from sightline_core.quantities import count_of, join_names

Record = dict[str, Any]
_MAX_WIDTH = 40
_MAX_INDENT = 120
_MAX_SHARES = 6


def format_spans(spans: list[Record]) -> list[str]:
    """Return a table of spans."""
    header = ("time", "trace", "duration", "status", "service", "span")
    rows = [
        (_format_time(span["start_ns"]), span["trace_id"], *_describe_span(span), _name_span(span)) for span in spans
    ]
    return format_table([header, *rows], right=[2], max_width=_MAX_WIDTH)


def format_logs(logs: list[Record]) -> list[str]:
    """Return a table of logs."""
    rows = [
        (_format_time(log["at_ns"]), log["trace_id"] or "-", log["level"], log["service"], log["message"])
        for log in logs
    ]
    return format_table([("time", "trace", "status", "service", "message"), *rows], max_width=_MAX_WIDTH)


def format_trace(trace: Record) -> list[str]:
    """Return the spans as a tree, then their errors, and the logs."""
    spans = trace["spans"]
    rows = [
        (_format_ns(span["start_offset_ns"]), *_describe_span(span), "*" * span["critical"], branch + _name_span(span))
        for branch, span in _walk(_fold(spans))
    ]
    lines = [f"trace {trace['trace_id']} at {_format_time(trace['start_ns'])}, {count_of(len(spans), 'span')}"]
    shares = [f"{row['owner']} {100 * row['share']:.0f} %" for row in trace["shares"]]
    lines.append(visible(f"time: {join_names(shares, _MAX_SHARES)}"))
    header = ("start", "duration", "status", "service", "", "span")
    lines += format_table([header, *rows], right=[0, 1], max_width=_MAX_WIDTH)
    if trace["missing_parents"]:
        lines.append(f"incomplete: {count_of(len(trace['missing_parents']), 'parent span')} did not arrive")
    errors = [(f"error in {span['name']}:", error) for span in spans if (error := _describe_error(span))]
    lines += format_table(dict.fromkeys(errors), max_width=0)
    logs = [("log:", log["level"], log["service"], log["message"]) for log in trace["logs"]]
    return lines + format_table(logs, max_width=_MAX_WIDTH)


def format_series(series: list[Record]) -> list[str]:
    """Return a row for each series, with the figures of its points."""
    has_several = len({one["query"] for one in series}) > 1
    rows: list[tuple[object, ...]] = [("series", "points", "min", "avg", "max", "sum", "last")]
    for one in series:
        values = [value for _, value in one["points"] if value is not None] or [float("nan")]
        figures = (min(values), fmean(values), max(values), sum(values), values[-1])
        name = f"{one['query']} {one['scope']}" if has_several else one["scope"]
        rows.append((name, len(values), *(f"{figure:.9g}" for figure in figures)))
    return format_table(rows, right=range(1, 7))


def _fold(spans: list[Record]) -> list[Record]:
    """Return the first span of each fold, with the `count` and the summed duration of all."""
    rows = {span["span_id"]: span["fold"] or span["span_id"] for span in spans}
    return [
        members[0]
        | {
            "span_id": row,
            "parent_id": rows.get(members[0]["parent_id"]),
            "count": len(members),
            "duration_ns": sum(span["duration_ns"] for span in members),
            "critical": any(span["critical"] for span in members),
        }
        for row, members in group_by(spans, lambda span: rows[span["span_id"]]).items()
    ]


def _walk(spans: list[Record]) -> Iterator[tuple[str, Record]]:
    """Yield each span once after the lines that lead to it, also if its parent is missing or parents form a circle."""
    children = group_by(spans, lambda span: span["parent_id"])
    unseen = {span["span_id"] for span in spans}
    roots_first = sorted(spans, key=lambda span: span["parent_id"] in unseen)
    stack = [("", "", span) for span in reversed(roots_first)]
    while stack:
        branch, indent, span = stack.pop()
        if span["span_id"] not in unseen:
            continue
        unseen.remove(span["span_id"])
        yield branch, span
        indent = indent[:_MAX_INDENT]
        for position, child in enumerate(reversed(children.get(span["span_id"], []))):
            if position == 0:
                stack.append((f"{indent}└─ ", f"{indent}   ", child))
            else:
                stack.append((f"{indent}├─ ", f"{indent}│  ", child))


def _describe_span(span: Record) -> tuple[str, str, str]:
    status = "error" if span["error"] else "ok"
    return _format_ns(span["duration_ns"]), f"{status} {span['status_code'] or ''}".strip(), span["service"]


def _name_span(span: Record) -> str:
    name = " ".join(dict.fromkeys([span["name"], span["resource"]]))
    return f"{span['count']} times: {name}" if span.get("count", 1) > 1 else name


def _describe_error(span: Record) -> str:
    return ": ".join(str(span["tags"][key]) for key in ("error.type", "error.message") if span["tags"].get(key))


def _format_time(at_ns: str) -> str:
    return format_timestamp(int(at_ns) / 1e9)


def _format_ns(length_ns: int) -> str:
    return f"{length_ns / 1e6:.1f} ms"
