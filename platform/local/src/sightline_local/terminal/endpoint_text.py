"""The endpoints of a service, and the analysis of one, as lines of text."""

from collections.abc import Iterator
from typing import Any

from sightline_core.outputs.log import visible
from sightline_core.outputs.tables import format_table
from sightline_core.quantities import count_of
from sightline_investigation.output.phrases import format_change, format_value

Record = dict[str, Any]
_MAX_PARTS = 20
_MAX_DIFFERENCES = 8


def format_endpoints(endpoints: list[Record], endpoint_count: int) -> list[str]:
    """Return a table, the largest total time first."""
    rows: list[tuple[object, ...]] = [("time", "requests", "errors", "p50", "p95", "got slower", "endpoint")]
    for row in sorted(endpoints, key=lambda row: row["time_ms"], reverse=True):
        total, p50, p95 = (format_value(row[key], "ms") for key in ("time_ms", "p50_ms", "p95_ms"))
        rows.append(
            (total, row["requests"], row["errors"], p50, p95, _describe_slowdown(row["slower"]), row["resource"])
        )
    lines = format_table(rows, right=range(5))
    if endpoint_count > len(endpoints):
        lines.append(f"these are the {len(endpoints)} of {endpoint_count} with the most time or errors")
    return lines


def format_endpoint(analysis: Record) -> list[str]:
    """Return the sentences, the parts, and the comparisons."""
    version = analysis["version"]
    lines = [*map(visible, analysis["summary"]), "", visible(_describe_requests(analysis)), *_format_parts(analysis)]
    if analysis["release"]:
        names = [compared["name"] or "no version" for compared in (analysis["baseline"], version)]
        lines += _format_contrast(analysis["release"], *names)
    if analysis["slowest"]:
        lines += _format_contrast(analysis["slowest"], "usual", "slowest")
    return lines


def _describe_slowdown(slower: Record | None) -> str:
    if slower is None:
        return "-"
    change = format_change(slower["before_ms"], slower["after_ms"], "ms")
    return f"{change} with {slower['version']}" if slower["version"] else change


def _describe_requests(analysis: Record) -> str:
    version = analysis["version"]
    text = f"{count_of(version['requests'], 'request')}"
    if version["name"]:
        text += f" of version {version['name']}"
    p50, p95 = (format_value(version[key], "ms") for key in ("p50_ms", "p95_ms"))
    text += f": {version['errors']} failed, p50 {p50}, p95 {p95}"
    if analysis["analysed"] < version["requests"]:
        text += f"; the parts are estimated from {analysis['analysed']}"
    return text


def _format_parts(analysis: Record) -> Iterator[str]:
    rows: list[tuple[object, ...]] = [("share", "per request", "calls", "total", "p95", "example trace", "part")]
    for row in analysis["parts"][:_MAX_PARTS]:
        mean, total, p95 = (format_value(row[key], "ms") for key in ("mean_ms", "total_ms", "p95_ms"))
        share = format_value(row["share"], "ratio")
        rows.append(
            (share, mean, _format_calls(row["calls"]), total, p95, row["example"]["trace_id"], _name(row["part"]))
        )
    yield from format_table(rows, right=range(5))
    if len(analysis["parts"]) > _MAX_PARTS:
        yield f"and {count_of(len(analysis['parts']) - _MAX_PARTS, 'smaller part')}; --json has all"


def _format_contrast(contrast: Record, before: str, after: str) -> list[str]:
    rows = [(before, after, "calls", "part")]
    rows.append(
        (format_value(contrast["before_ms"], "ms"), format_value(contrast["after_ms"], "ms"), "", "the request")
    )
    largest = sorted(contrast["parts"], key=lambda row: abs(row["after_ms"] - row["before_ms"]), reverse=True)
    for row in largest[:_MAX_DIFFERENCES]:
        calls = " → ".join(dict.fromkeys(_format_calls(row[key]) for key in ("before_calls", "after_calls")))
        rows.append(
            (format_value(row["before_ms"], "ms"), format_value(row["after_ms"], "ms"), calls, _name(row["part"]))
        )
    return ["", *format_table(rows, right=range(3))]


def _format_calls(calls: float | None) -> str:
    return "-" if calls is None else f"{round(calls, 2):g}"


def _name(part: Record) -> str:
    kind = "own time" if part["kind"] == "own" else part["kind"]
    return " ".join(filter(None, [f"{kind}:" if part["name"] else kind, part["name"], _name_callee(part)]))


def _name_callee(part: Record) -> str | None:
    return f"({part['callee_title']})" if part["callee_title"] else None
