"""Writes the reports of a run to a directory: a self-contained HTML page, JSON and CSV."""

import csv
import io
import os
from collections.abc import Iterable, Mapping, Sequence
from html import escape
from itertools import groupby
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs import log
from sightline_synthetics.load import report
from sightline_synthetics.load.report import describe_load, list_checks, name_result
from sightline_synthetics.load.thresholds import P95, Limit, find_strictest, format_ms
from sightline_synthetics.load.verdict import Run, Verdict, check_overall
from sightline_telemetry import load_runs

if TYPE_CHECKING:
    from sightline_synthetics.load.settings import LoadSettings

FILES = ("report.html", "report.json", "endpoints.csv", "timeline.csv")
_ENDPOINT = (
    "method", "name", "requests", "failures", "fail_ratio", "p50_ms", "p95_ms", "p99_ms", "mean_ms", "max_ms",
    "slowest_trace_id",
)  # fmt: skip
_INTERVAL = ("second", "asked_rate", "visit_rate", "requests", "failures", "mean_ms", "max_ms", "late_visits", "p95_ms")

_STYLE = """
:root { color-scheme: light dark; --line: #8884; --good: #1a7f37; --bad: #cf222e; --first: #0969da; --second: #6e7781 }
@media (prefers-color-scheme: dark) { :root { --good: #56d364; --bad: #ff7b72; --first: #58a6ff; --second: #9198a1 } }
body { font: 15px/1.5 system-ui, sans-serif; max-width: 68rem; margin: 2rem auto; padding: 0 1rem }
h1, p, li, td { overflow-wrap: anywhere } h2 { font-size: 1.1rem; margin: 2rem 0 .5rem }
.good { color: var(--good) } .bad { color: var(--bad) }
table { border-collapse: collapse; width: 100% } div { overflow-x: auto } td:not(.number) { min-width: 3.5rem }
th, td { text-align: left; padding: .3rem .6rem; border-bottom: 1px solid var(--line) }
.number { text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums }
svg { width: 100% } svg text { fill: currentColor; font-size: 12px } svg line { stroke: var(--line) }
polyline { fill: none; stroke-width: 2 } .first { color: var(--first); stroke: var(--first) }
.second { color: var(--second); stroke: var(--second); stroke-dasharray: 5 4 }
circle { fill: currentColor } polyline.bad { stroke: var(--bad); stroke-dasharray: 5 4 }
"""
_LEFT, _WIDTH, _TOP, _HEIGHT = 60, 920, 10, 150
_CHECKS = {
    "threshold": "Threshold",
    "endpoint": "Endpoint",
    "set_by": "Set by",
    "measured": "Measured",
    "result": "Result",
}
_TIMES = {"p50_ms": "p50, ms", "p95_ms": "p95, ms", "p99_ms": "p99, ms", "max_ms": "Max, ms"}


def require_folder(settings: LoadSettings) -> None:
    """Create the directory of the reports, if any, so that a long run does not end without them.

    Raises:
        SightlineError: it cannot be written.
    """
    if not settings.report:
        return
    try:
        Path(settings.report).mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise _refuse(settings, str(error)) from error
    if not os.access(settings.report, os.W_OK | os.X_OK):
        raise _refuse(settings, "permission denied")


def write_reports(run: Run, verdict: Verdict) -> None:
    """Write `FILES`, if the settings name a directory.

    Raises:
        SightlineError: one cannot be written.
    """
    if not run.settings.report:
        return
    data = {**report.as_json(run, verdict), "timeline": report.list_intervals(run)}
    texts = (
        _as_html(run, verdict, data),
        dumps(envelope(data)),
        as_csv(_ENDPOINT, data["endpoints"]),
        as_csv(_INTERVAL, data["timeline"]),
    )
    try:
        for name, text in zip(FILES, texts, strict=True):
            atomic_files.write_bytes(Path(run.settings.report, name), text.encode(errors="replace"))
    except OSError as error:
        raise _refuse(run.settings, str(error)) from error


def as_csv(columns: Sequence[str], rows: Iterable[dict[str, Any]]) -> str:
    """Return a table with a header. A text that a spreadsheet would run as a formula gets a leading `'`."""
    text = io.StringIO()
    writer = csv.writer(text)
    writer.writerow(columns)
    writer.writerows([_as_cell(row[column]) for column in columns] for row in rows)
    return text.getvalue()


def _as_cell(value: object) -> object:
    if not isinstance(value, str):
        return value
    text = log.visible(value)
    return f"'{text}" if text.lstrip().startswith(("=", "+", "-", "@")) else text


def _refuse(settings: LoadSettings, why: str) -> SightlineError:
    return SightlineError("cannot write the reports", where=settings.report, why=why, help="use another directory")


def _as_html(run: Run, verdict: Verdict, data: dict[str, Any]) -> str:
    """Return the page; `data` is the JSON report with its timeline."""
    run_id, timeline = _show(run.settings.run_id), data["timeline"]
    checks = list_checks(run, verdict)
    endpoints = [*data["endpoints"], {"method": "", "name": "all requests", **data["requests"]}]
    counts = {"method": "Method", "name": "Name", "requests": "Requests", "failures": "Failed"}
    with_left_out = " with the requests that were left out" if run.tally.left_out else ""
    parts = [
        '<!doctype html>\n<html lang="en"><head><meta charset="utf-8">',
        '<meta name="viewport" content="width=device-width, initial-scale=1">',
        "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">",
        f"<title>Load test {run_id}</title><style>{_STYLE}</style></head><body><main>",
        f'<h1>Load test {run_id}: <span class="{"bad" if verdict.code else "good"}">{name_result(verdict)}</span></h1>',
        f"<p>{_show(run.target)}, {data['started_at']}<br>{_show(describe_load(run))}</p>",
        f"<ul>{''.join(f'<li>{_show(reason)}</li>' for reason in verdict.reasons)}</ul>" if verdict.reasons else "",
        _draw_table("Thresholds", checks, _CHECKS),
        _draw_table("Notes", [{"note": note} for note in verdict.notes], {"note": "Delays, and what was left out"}),
        _draw_table("Endpoints", endpoints, {**counts, **_TIMES, "slowest_trace_id": "Slowest trace"}),
        _draw_p95(run, verdict, timeline),
        _draw_chart("Visits per second", timeline, {"visit_rate": "started", "asked_rate": "asked for"}),
        _draw_chart("Late visits", timeline, {"late_visits": "per interval"}) if run.tally.visits.late else "",
        _draw_chart(f"Response time{with_left_out}, ms", timeline, {"mean_ms": "mean", "max_ms": "maximum"}),
        _draw_chart("Failed requests", timeline, {"failures": "per interval"}) if verdict.outcome.failures else "",
        _draw_table(
            "Errors", data["errors"], {"endpoint": "Endpoint", "error": "Error", "count": "Count", "trace_id": "Trace"}
        ),
        _draw_table("Redirects", data["redirects"], {"endpoint": "Endpoint", "destination": "To", "count": "Count"}),
        _draw_table("Exceptions", data["exceptions"], {"place": "Place", "error": "Error", "count": "Count"}),
        _draw_table("Workers", data["workers"], {"name": "Worker", "visits": "Visits", "cpu": "CPUs", "lost": "Lost"}),
        f"<p>The spans of this run have the attribute <code>{load_runs.KEY}</code>: <code>{run_id}</code></p>",
        "</main></body></html>\n",
    ]
    return "\n".join(filter(None, parts))


def _show(value: object) -> str:
    if isinstance(value, bool):
        return "yes" if value else "no"
    return f"{value:,.2f}" if isinstance(value, float) else escape(log.visible(str(value)))


def _draw_table(title: str, rows: Sequence[Mapping[str, object]], columns: Mapping[str, str]) -> str:
    if not rows:
        return ""
    kinds = {key: "" if isinstance(rows[0][key], str | bool) else ' class="number"' for key in columns}
    head = "".join(f"<th{kinds[key]}>{label}</th>" for key, label in columns.items())
    body = "\n".join(
        f"<tr>{''.join(f'<td{kinds[key]}>{_show(row[key])}</td>' for key in columns)}</tr>" for row in rows
    )
    return f"<h2>{title}</h2><div><table><thead><tr>{head}</tr></thead><tbody>\n{body}</tbody></table></div>"


def _draw_p95(run: Run, verdict: Verdict, timeline: Sequence[Mapping[str, Any]]) -> str:
    """Return the chart of the p95 with the strictest of its limits for all requests; nothing without times."""
    if all(row["p95_ms"] is None for row in timeline):
        return ""
    checks = (*check_overall(run), *verdict.checks)
    limit = find_strictest((check.limit for check in checks if not check.endpoint), P95)
    series = {"p95_ms": f"p95 of each {run.tally.timeline.step_s} s"}
    return _draw_chart("p95 of the requests in the table, ms", timeline, series, limit) + (
        f"<p>The limit applies to the p95 of all these requests together, which is {format_ms(verdict.outcome.p95_ms)}."
        " A single interval may exceed it.</p>"
    )


def _draw_chart(
    title: str, rows: Sequence[Mapping[str, Any]], series: Mapping[str, str], limit: Limit | None = None
) -> str:
    values = {key: [row[key] for row in rows if row[key] is not None] for key in series}
    top = max([limit.value if limit else 0, *(value for key in series for value in values[key])]) or 1
    end = rows[-1]["second"] or 1
    marks, legend = [], []
    for share in (0, 0.5, 1):
        y, x = _TOP + _HEIGHT * (1 - share), _LEFT + _WIDTH * share
        marks.append(f'<line x1="{_LEFT}" x2="{_LEFT + _WIDTH}" y1="{y}" y2="{y}"/>')
        marks.append(f'<text x="{_LEFT - 8}" y="{y + 4}" text-anchor="end">{round(top * share, 1):g}</text>')
        marks.append(f'<text x="{x}" y="{_TOP + _HEIGHT + 18}" text-anchor="middle">{end * share:g} s</text>')
    for (key, label), kind, dash in zip(series.items(), ("first", "second"), ("━", "┅"), strict=False):
        points = [(row["second"], row[key]) for row in rows]
        # A line across intervals without a value would hide that nothing was answered.
        for is_gap, stretch in groupby(points, key=lambda point: point[1] is None):
            if not is_gap:
                marks.append(_draw_line(kind, [(at / end, value / top) for at, value in stretch]))
        if values[key]:
            legend.append(f'<span class="{kind}">{dash} {label}</span>')
    if limit:
        marks.append(_draw_line("bad", [(0, limit.value / top), (1, limit.value / top)]))
        legend.append(f'<span class="bad">┅ limit: {_show(limit.text)}, set by {_show(limit.set_by)}</span>')
    image = f'<svg viewBox="0 0 1020 185" role="img" aria-label="{title}">{"".join(marks)}</svg>'
    return f"<h2>{title}</h2><p>{' &nbsp; '.join(legend)}</p>{image}"


def _draw_line(kind: str, shares: Sequence[tuple[float, float]]) -> str:
    """Return a line through points that are shares of the chart's width and height; for a single point, a dot."""
    points = [(f"{_LEFT + _WIDTH * x:.1f}", f"{_TOP + _HEIGHT * (1 - y):.1f}") for x, y in shares]
    if len(points) == 1:
        return f'<circle class="{kind}" cx="{points[0][0]}" cy="{points[0][1]}" r="2"/>'
    return f'<polyline class="{kind}" points="{" ".join(map(",".join, points))}"/>'
