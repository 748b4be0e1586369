"""Explanations as text for a terminal."""

import math
import textwrap
from collections.abc import Iterator

from sightline_core.outputs.log import visible
from sightline_core.outputs.tables import format_table
from sightline_core.outputs.times import abbreviate_elapsed
from sightline_slo.explanation.model import (
    TIMES_S,
    Explanation,
    bounds,
    describe,
    describe_traffic,
    format_percent,
    points,
)
from sightline_slo.model import Severity

SIGNS = {Severity.PAGE: "●", Severity.TICKET: "○"}
HEIGHT = 12


def render(explanation: Explanation, width: int) -> str:
    """Return the text with lines of at most `width` characters."""
    slo = explanation.slo
    lines = [f"{visible(slo.key)}: {slo.objective:g} % over {slo.period} ({explanation.backend})", ""]
    if slo.description:
        lines += [*textwrap.wrap(slo.description, width), ""]
    outage = abbreviate_elapsed(explanation.budget_minutes * 60)
    budget = f"Error budget: {format_percent(slo.budget)} of events, or a complete outage of {outage}."
    if explanation.budget_events is not None:
        failures, total = explanation.budget_events, explanation.budget_events / slo.budget
        budget += f" At {explanation.per_hour:g} events/h, {failures:,.0f} of {total:,.0f} events may fail."
    lines += [*textwrap.wrap(budget, width), "", *textwrap.wrap(describe_traffic(explanation), width), ""]
    if not explanation.alerts:
        enabled = any(alert.enabled for alert in slo.alerts.values())
        other = "other " if slo.traffic_alert else ""
        why = f"No {other}alert can fire with this objective." if enabled else f"All {other}alerts are disabled."
        return "\n".join([*lines, why, ""])
    for alert in explanation.alerts:
        lines += textwrap.wrap(f"- {alert.name}: {describe(alert, slo)}", width, subsequent_indent="  ")
    lines += ["", *_table(explanation), "", *_low_traffic(explanation, width), "", *_chart(explanation, width), ""]
    return "\n".join(lines)


def _table(explanation: Explanation) -> list[str]:
    rows = [["errors", "page after", "resets after", "ticket after", "resets after"]]
    for row in explanation.rows:
        cells = [format_percent(row.error_ratio)]
        for severity in Severity:
            first = row.first_alerts[severity]
            if first is None:
                cells += ["never", ""]
            else:
                cells += [f"{abbreviate_elapsed(first[1])} ({first[0].name})", abbreviate_elapsed(first[2])]
        rows.append(cells)
    return format_table(rows)


def _low_traffic(explanation: Explanation, width: int) -> Iterator[str]:
    for alert, below in explanation.one_failure:
        if below is None:
            text = f"{alert.name}: a single error never triggers it."
        else:
            text = f"{alert.name}: below {below:.3g} events/h, a single error triggers it."
        yield from textwrap.wrap(text, width)


def _chart(explanation: Explanation, width: int) -> Iterator[str]:
    """Draw the detection time by error ratio; both axes are logarithmic."""
    columns = max(min(width - 12, 72), 20)
    low, high, shortest, longest = bounds(explanation)
    rows = [[" "] * columns for _ in range(HEIGHT)]
    for severity in (Severity.TICKET, Severity.PAGE):
        for ratio, seconds in points(explanation, severity, columns):
            column = min(int((math.log10(ratio) - low) / (high - low) * columns), columns - 1)
            rows[_row(seconds, shortest, longest)][column] = SIGNS[severity]
    ticks = {
        _row(tick_s, shortest, longest): abbreviate_elapsed(tick_s)
        for tick_s in TIMES_S
        if shortest <= math.log10(tick_s) <= longest
    }
    yield f"Detection time by error ratio ({SIGNS[Severity.PAGE]} page, {SIGNS[Severity.TICKET]} ticket)"
    for index, row in enumerate(rows):
        yield f"{ticks.get(index, ''):>9} {'┤' if index in ticks else '│'}{''.join(row)}".rstrip()
    yield f"{'':>10}└{'─' * columns}"
    left, right = format_percent(10**low), format_percent(10**high)
    yield f"{'':>11}{left}{right:>{columns - len(left)}}"


def _row(seconds: float, shortest: float, longest: float) -> int:
    share = (math.log10(max(seconds, 1e-9)) - shortest) / ((longest - shortest) or 1)
    return min(max(round((1 - share) * (HEIGHT - 1)), 0), HEIGHT - 1)
