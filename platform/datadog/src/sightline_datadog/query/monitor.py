"""Parses monitor queries, by the type of the monitor."""

import re
from dataclasses import replace
from typing import cast

from sightline_core import durations
from sightline_datadog.query import alert_nodes, tree
from sightline_datadog.query.alert_parsers import (
    SOURCES,
    parse_comparison,
    parse_composite,
    parse_search_alert,
    parse_service_check,
)
from sightline_datadog.query.metric import parse_expression
from sightline_datadog.query.problems import BAD_WINDOW, Problem, QuerySyntaxError
from sightline_datadog.query.scanner import Scanner

FORMULA_TYPES = ("", "query alert", "metric alert", "cost alert", "data-jobs alert", "data-quality alert")
TIME_AGGREGATORS = ("avg", "sum", "min", "max")

_HEAD = re.compile(r"(burn_rate|error_budget)\s*\(")
_STRING = re.compile(r"\"([^\"]*)\"|'([^']*)'")
_METHOD = re.compile(r"\.\s*([a-z_]+)\s*\(")
_WINDOW = re.compile(r"([a-z_]+)\s*\(\s*last_([0-9]{1,6})(mo|m|h|d|w)\s*\)\s*:")
# Valid windows that this parser keeps as text: cumulative, forecast, percentile, and changes between two windows.
_SPAN = r"[0-9]{1,6}(?:mo|m|h|d|w)"
_OTHER_WINDOW = re.compile(
    rf"(?:(?:avg|sum|min|max)\s*\(\s*(?:current|next)_{_SPAN}\s*\)|percentile\s*\(\s*last_{_SPAN}\s*\)"
    rf"|(?:pct_)?change\s*\(\s*(?:avg|sum|min|max)\s*\(\s*last_{_SPAN}\s*\)\s*,\s*(?:last_{_SPAN}|{_SPAN}_ago)\s*\))"
    r"(?=\s*:)"
)
_LATE_GROUPS = re.compile(r"[<>=]\s*-?[0-9.]+(?:[eE][+-]?[0-9]+)?\s*(by\s*\{([^{}]*)\}\s*)$")
_DYNAMIC = re.compile(r"(>=|<=|==|!=|>|<)\s*threshold\s*$")
_FORMULA = re.compile(r"\s*formula\s*\(")
_DURATION = durations.Form("mhdw", r"[0-9]{1,9}\s*")
_LAST = durations.Form(("mo", "m", "h", "d", "w"), "[0-9]{1,6}")


def parse_duration(text: str) -> int | None:
    """Return the seconds of `5m`, `1h`, `7d`; None for anything else."""
    return durations.parse_seconds(text.strip(), _DURATION)


def format_duration(seconds: int) -> str:
    """Return seconds as Datadog accepts them in windows: `5m`, `1h`, `24h` (not `1d`)."""
    return durations.format_duration(seconds, "hm")


def parse_monitor_query(monitor_type: str, text: str) -> tuple[tree.MonitorQuery | None, tuple[Problem, ...]]:
    """Parse a metric or SLO alert.

    Returns:
        The tree and no problem, or None and the problem. For valid queries of other kinds, None and no problem: use
        `read_monitor_query` for these.
    """
    query, problems = read_monitor_query(monitor_type, text)
    return (query if isinstance(query, tree.BurnRate | tree.ErrorBudget | tree.MetricAlert) else None), problems


def read_monitor_query(monitor_type: str, text: str) -> tuple[alert_nodes.AnyMonitorQuery | None, tuple[Problem, ...]]:
    """Parse the query of a monitor of any type.

    Args:
        monitor_type: the monitor's `type`; empty accepts a search or formula of any type. Queries of unknown types are
            kept as text.
        text: the query.

    Returns:
        The tree and no problem, or None and the problem.
    """
    scanner = Scanner(text)
    try:
        return _parse(monitor_type, scanner), ()
    except QuerySyntaxError as error:
        return None, (error.problem,)


def _parse(monitor_type: str, scanner: Scanner) -> alert_nodes.AnyMonitorQuery:
    if monitor_type in {"metric alert", "query alert"} and not _FORMULA.match(scanner.text):
        return _parse_metric_alert(scanner)
    if monitor_type in SOURCES or monitor_type in FORMULA_TYPES:
        return parse_search_alert(scanner, monitor_type)
    match monitor_type:
        case "slo alert":
            return _parse_slo_alert(scanner)
        case "composite":
            return parse_composite(scanner)
        case "service check":
            return parse_service_check(scanner)
        case _:
            # `no_query` of a synthetics test, or a type that Datadog has added since.
            return alert_nodes.Verbatim(scanner.text.strip(), (0, len(scanner.text)))


def find_slo_id(monitor_type: str, text: str) -> str | None:
    """Return the ID of the SLO in a monitor's query; None unless it is a valid SLO alert."""
    if monitor_type != "slo alert":
        return None
    query, _ = parse_monitor_query(monitor_type, text)
    return query.slo_id if isinstance(query, tree.BurnRate | tree.ErrorBudget) else None


def guessed_type(text: str) -> str | None:
    """Guess the monitor type from a query; None if it is not a monitor query."""
    return next((kind for pattern, kind in _GUESSES if pattern.match(text)), None)


_GUESSES = (
    (re.compile(r"\s*(?:burn_rate|error_budget)\s*\("), "slo alert"),
    (re.compile(r"\s*(?:[a-z_]+\s*\(\s*(?:last|current|next)_|(?:pct_)?change\s*\(\s*[a-z]+\s*\()"), "query alert"),
    (re.compile(r"\s*[\"'][^\"']*[\"']\s*\."), "service check"),
    (re.compile(r"\s*[a-z][a-z0-9-]*\s*\(\s*[\"']"), ""),
    (re.compile(r"[\s(!]*[0-9$%{}a-z:_-]+[\s)]*(?:&&|\|\|)|\s*!\s*[0-9(]"), "composite"),
)


def _parse_slo_alert(scanner: Scanner) -> tree.BurnRate | tree.ErrorBudget:
    head = scanner.match(_HEAD) or scanner.fail(
        "expected `burn_rate(` or `error_budget(`",
        help='for example `burn_rate("id").over("30d").long_window("1h").short_window("5m") > 14.4`',
    )
    quoted = _take_string(scanner)
    scanner.expect(")", "to close the SLO's ID")
    windows: dict[str, tuple[str, int, int]] = {}
    while scanner.peek("."):
        method = scanner.match(_METHOD) or scanner.fail("expected `.over(…)` or a window")
        start = scanner.skip()
        if method[1] in windows:
            scanner.fail(f"duplicate `.{method[1]}(…)`", start=method.start(), end=method.end())
        windows[method[1]] = (_take_string(scanner), start, scanner.position)
        scanner.expect(")", "to close the window")
    comparator, threshold, written = parse_comparison(scanner)
    wanted = ("over", "long_window", "short_window") if head[1] == "burn_rate" else ("over",)
    for name in wanted:
        # Datadog would use a twelfth of the long window, but a missing short window is usually a mistake.
        if name not in windows:
            scanner.fail(f"missing `.{name}(…)`", start=0, end=len(head.group()), label=f'add `.{name}("…")`')
    for name, (_, start, end) in windows.items():
        if name not in wanted:
            scanner.fail(f"unknown `.{name}(…)`", start=start, end=end, label=f"use one of {', '.join(wanted)}")
    at, slo_id, over = (0, len(scanner.text)), quoted[1:-1], windows["over"][0][1:-1]
    spelled = tuple((name, text) for name, (text, _, _) in windows.items())
    if head[1] == "error_budget":
        return tree.ErrorBudget(slo_id, over, comparator, threshold, at, spelled, quoted[0], written)
    long_s, short_s = (_parse_window(scanner, *windows[name]) for name in ("long_window", "short_window"))
    return tree.BurnRate(slo_id, over, long_s, short_s, comparator, threshold, at, spelled, quoted[0], written)


def _parse_window(scanner: Scanner, text: str, start: int, end: int) -> int:
    seconds = parse_duration(text[1:-1])
    if not seconds:
        scanner.fail(
            f"invalid time window `{text[1:-1]}`",
            start=start,
            end=end,
            label="write minutes or hours, such as `1h`",
            code=BAD_WINDOW,
        )
    return seconds


def _take_string(scanner: Scanner) -> str:
    quoted = scanner.match(_STRING) or scanner.fail("expected a quoted string")
    return quoted.group()


def _parse_metric_alert(scanner: Scanner) -> tree.MetricAlert:
    late = _LATE_GROUPS.search(scanner.text)
    if late is None:
        return _parse_alert(scanner)
    # Datadog also accepts the groups after the threshold, as in a monitor of its integration for PostgreSQL.
    scanner.text = scanner.text[: late.start(1)]
    alert = _parse_alert(scanner)
    return replace(alert, expression=_add_groups(alert.expression, tuple(re.findall(r"[^,\s]+", late[2]))))


def _add_groups(node: tree.Expression, groups: tuple[str, ...]) -> tree.Expression:
    """Group all queries of an expression that have no groups of their own."""
    match node:
        case tree.MetricQuery(by=()):
            return replace(node, by=groups)
        case tree.Arithmetic():
            return replace(node, left=_add_groups(node.left, groups), right=_add_groups(node.right, groups))
        case tree.Function():
            return replace(node, arguments=tuple(_add_groups(argument, groups) for argument in node.arguments))
        case _:
            return node


def _parse_alert(scanner: Scanner) -> tree.MetricAlert:
    at = (0, len(scanner.text))
    other = scanner.match(_OTHER_WINDOW)
    if other:
        scanner.expect(":", "to close the window")
        expression = parse_expression(scanner)
        comparator, threshold, written = parse_comparison(scanner)
        text = re.sub(r"\s+", "", other.group())
        return tree.MetricAlert("", 0, expression, comparator, threshold, text, at, written=written)
    match = scanner.match(_WINDOW) or scanner.fail(
        "expected a time window such as `avg(last_5m):`", help="for example `avg(last_5m):avg:metric{*} > 5`"
    )
    aggregator, seconds = match[1], window_seconds(match[2] + match[3])
    if aggregator not in TIME_AGGREGATORS:
        scanner.fail(
            f"unknown time aggregator `{aggregator}`",
            start=match.start(),
            end=match.start() + len(aggregator),
            label=f"use one of {', '.join(TIME_AGGREGATORS)}, change, pct_change",
        )
    if not seconds:
        scanner.fail("empty time window", start=match.start(2), end=match.end(3), code=BAD_WINDOW)
    expression = parse_expression(scanner)
    window = match[2] + match[3]
    dynamic = scanner.match(_DYNAMIC)
    if dynamic:
        # The threshold is the result of another query, `options.thresholds.critical_query`.
        head, sign = f"{aggregator}(last_{window})", cast("tree.Comparator", dynamic[1])
        return tree.MetricAlert("", 0, expression, sign, 0.0, head, at, written="threshold")
    comparator, threshold, written = parse_comparison(scanner)
    return tree.MetricAlert(aggregator, seconds, expression, comparator, threshold, "", at, window, written)


def window_seconds(text: str) -> int | None:
    """Return the seconds of a window of a metric alert, such as `5m` or `1mo`; None if it is invalid."""
    return durations.parse_seconds(text, _LAST)
