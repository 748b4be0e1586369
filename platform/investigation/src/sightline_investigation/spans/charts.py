"""Charts of the time before and in the window."""

import math
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Any

from sightline_investigation.model import Chart, Unit
from sightline_investigation.resource_usage import GAUGES
from sightline_investigation.spans.duckdb_tables import IN_ENV, MS, Database
from sightline_investigation.spans.periods import MINUTE
from sightline_investigation.spans.sample import select_period

if TYPE_CHECKING:
    from sightline_investigation.spans.comparison import Comparison
    from sightline_investigation.spans.findings import Finding

_POINTS = 40
_CORRECTED = "FROM spans WHERE entry AND service = $service AND error <> reported LIMIT 1"


def chart_requests(comparison: Comparison, service: str) -> tuple[Chart, ...]:
    """Return the rate, the errors and the duration of a service's requests."""
    table = f"(FROM input_spans WHERE entry AND service = $service AND {IN_ENV} AND start_ns < $end)"
    lines: list[tuple[str, Unit, str]] = [
        ("Requests", "per_second", "count(*) * 1e9 / $step"),
        ("Failed requests", "ratio", "avg(error::INT)"),
        ("Mean duration", "ms", f"avg(duration_ns) / {MS}"),
    ]
    charts = list(_draw(comparison, comparison.source, table, lines, service=service))
    if comparison.sample.rows(_CORRECTED, service=service):
        # Only the sample is completed.
        line: tuple[str, Unit, str] = (charts[1].title, "ratio", "weighted_avg(error::INT, weight)")
        own = "(FROM requests WHERE service = $service)"
        (charts[1],) = _draw(comparison, comparison.sample, own, [line], service=service)
    return tuple(charts)


def chart_finding(comparison: Comparison, finding: Finding) -> Iterator[Chart]:
    """Yield the chart of what changed, if there is one."""
    change = finding.change
    if finding.observations:
        table = f"({finding.observations}) JOIN spans USING (id)"
        value = "quantile_disc(value, $quantile)" if "quantile" in finding.parameters else "weighted_avg(value, weight)"
        yield from _draw(
            comparison, comparison.sample, table, [(change.text, change.unit, value)], **finding.parameters
        )
    elif change.signal == "traffic" and change.unit == "per_second":
        yield chart_requests(comparison, change.service)[0]
    elif change.signal in {"cpu", "memory"}:
        factors = {name: gauge.factor for name, gauge in GAUGES.items() if gauge[:2] == (change.signal, change.unit)}
        table = f"(SELECT *, at_ns AS start_ns FROM input_usage WHERE service = $service AND {select_period('at_ns')})"
        line = (f"highest {change.signal} usage", change.unit, f"max(value * (MAP {factors})[metric])")
        yield from _draw(comparison, comparison.source, table, [line], service=change.service)


def _draw(
    comparison: Comparison, database: Database, table: str, lines: Sequence[tuple[str, Unit, str]], /, **parameters: Any
) -> Iterator[Chart]:
    """Yield a chart for each title, unit and aggregate. An interval begins with the window."""
    window, baseline = comparison.periods.window, comparison.coverage.get(False)
    length = window.end - window.start
    first = max(baseline.start if baseline else window.start, comparison.periods.since)
    lead = max(min(window.start - first, max(2 * length, 5 * MINUTE)), 0)
    step = math.ceil((lead + length) / _POINTS / 5000) * 5000
    start = window.start - lead // step * step
    size = max((window.end - start) // step, 1)
    rows = database.rows(
        f"SELECT (start_ns - $first) // $step, {', '.join(f'round({line[2]}, 6)' for line in lines)} FROM {table} "
        "WHERE NOT reference AND start_ns >= $first GROUP BY 1",
        **parameters | {"first": start * MS, "step": step * MS},
    )
    for column, (title, unit, _) in enumerate(lines, 1):
        values = {row[0]: row[column] for row in rows}
        empty = 0.0 if unit == "per_second" else None
        yield Chart(title, unit, start, step, tuple(values.get(slot, empty) for slot in range(size)))
