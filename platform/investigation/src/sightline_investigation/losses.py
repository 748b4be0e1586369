"""Compares the business KPIs of the alerts in a report's baseline and window. All I/O is in the source."""

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from statistics import pvariance
from typing import Protocol

from sightline_core.errors import SightlineError
from sightline_datadog.names import normalize_tag
from sightline_datadog.series import roll_up
from sightline_investigation.model import Gap, Loss, Report, Window
from sightline_investigation.ranking import is_of_first_cause
from sightline_slo.kpi_tags import parse_kpi

MAX_KPIS = 5
"""Of one report: each metric takes a request, and a line of the message."""
_BUCKET_S = 10  # in which KPIs are sent
_MAX_POINTS = 1000  # Datadog keeps to a rollup up to 1,500: https://docs.datadoghq.com/dashboards/functions/rollup/
_MIN_BASELINE_POINTS = 6  # fewer do not show how much a KPI varies
_MIN_STRETCHES = 10  # of the baseline, from which that variation is estimated
_MIN_DEVIATIONS = 4  # so that at least 16 events must be missing

Points = Mapping[int, float]


class KpiSource(Protocol):
    """Reads metrics. Its methods raise an error if they cannot."""

    def read_type(self, metric: str) -> str:
        """Return Datadog's name for the type of a metric; empty if there is no such metric."""

    def read_points(self, queries: Sequence[str], start: int, end: int) -> list[Points]:
        """Return the points of each query between two Unix seconds."""


def add_losses(report: Report, kpis: Sequence[str], source: KpiSource, complete_until: int) -> Report:
    """Return a report with a loss or a gap for each KPI, whatever the source raises.

    Args:
        report: gives the environment, the baseline and the window.
        kpis: values of the tag `sightline_kpi`.
        source: is asked for the type of each metric, and then once for all points.
        complete_until: later points may still be on their way, and are left out.
    """
    if report.baseline is None:
        return add_unread(report, kpis, "there is no baseline")
    if _has_other_failures(report):
        return add_unread(report, kpis, "requests also failed for another reason, so a loss is not this cause's")
    window = Window(report.window.start, min(report.window.end, complete_until))
    try:
        found = list(_compare_all(kpis[:MAX_KPIS], report, report.baseline, window, source))
    except Exception as error:  # noqa: BLE001 - the answer matters more than its KPIs
        reason = error.message if isinstance(error, SightlineError) else repr(error)
        return add_unread(report, kpis, f"not read: {reason}")
    losses = tuple(row for row in found if isinstance(row, Loss))
    gaps = [row for row in found if isinstance(row, Gap)]
    report = replace(report, losses=losses, missing=(*report.missing, *gaps))
    return add_unread(report, kpis[MAX_KPIS:], f"only the first {MAX_KPIS} KPIs are read")


def _has_other_failures(report: Report) -> bool:
    """Return whether the first cause only slows requests down, while others fail."""
    if not report.causes or report.causes[0].measure != "latency":
        return False
    if any(row.measure == "errors" and is_of_first_cause(row, report.causes) for row in report.symptoms):
        return False
    window = report.window
    during = (row for row in report.episodes if row.start < window.end and row.end > window.start)
    return any("errors" in episode.kinds for episode in during)


def add_unread(report: Report, kpis: Sequence[str], reason: str) -> Report:
    """Return a report with a gap for each KPI."""
    return replace(report, missing=(*report.missing, *(_build_gap(kpi, reason) for kpi in kpis)))


def describe_loss(loss: Loss) -> str:
    """Return `orders.accepted: 126 → 0 a minute, about 380 fewer than usual`. The name is text from a tag."""
    amount = _format_number(abs(loss.shortfall), digits=2)
    direction = "fewer" if loss.shortfall > 0 else "more"
    return f"{loss.kpi}: {_describe_rates(loss)}, about {amount} {direction} than usual"


def _compare_all(
    kpis: Sequence[str], report: Report, baseline: Window, window: Window, source: KpiSource
) -> Iterator[Loss | Gap]:
    step = _BUCKET_S * math.ceil(Window(baseline.start, window.end).seconds / _BUCKET_S / _MAX_POINTS)
    before = _list_whole_steps(baseline, max(step, _BUCKET_S))
    after = _list_whole_steps(window, before.step)
    queries = {}
    for kpi in kpis:
        if (parsed := parse_kpi(kpi)) is None:
            yield _build_gap(kpi, "the tag is not of the form sightline_kpi:METRIC/KEY:VALUE")
        elif not after:
            yield _build_gap(kpi, "the window has no complete point yet")
        elif (kind := source.read_type(parsed[0])) not in {"count", "rate"}:
            yield _build_gap(kpi, f"it is a {kind}, not a count" if kind else "no count with this name was found")
        else:
            queries[kpi] = build_query(*parsed, report.env)
    if queries:
        rolled_up = [roll_up(query, before.step) for query in queries.values()]
        for kpi, points in zip(queries, source.read_points(rolled_up, before.start, after.stop), strict=True):
            yield from _compare(kpi, queries[kpi], points, _list_healthy(before, report.left_out), after)


def _list_healthy(seconds: range, left_out: Sequence[Window]) -> list[int]:
    """Return the steps that reach into nothing that is left out."""
    return [
        second
        for second in seconds
        if not any(part.start < (second + seconds.step) * 1000 and second * 1000 < part.end for part in left_out)
    ]


def _list_whole_steps(window: Window, step: int) -> range:
    """Return the Unix seconds at which the steps begin that lie wholly within a time range."""
    return range(math.ceil(window.start / 1000 / step) * step, window.end // 1000 // step * step, step)


def build_query(metric: str, where: Mapping[str, str], env: str) -> str:
    """Return the query that counts a KPI, without test traffic."""
    tags = [f"{key}:{value}" for key, value in where.items()]
    if env and "env" not in where:
        tags.append(normalize_tag(f"env:{env}"))
    if "traffic" not in where:
        # Not `traffic:customer`, which only Sightline's own telemetry sets.
        tags += ["!traffic:synthetic", "!traffic:load"]
    return f"sum:{metric}{{{','.join(tags)}}}.as_count()"


def _compare(kpi: str, query: str, points: Points, before: Sequence[int], after: range) -> Iterator[Loss | Gap]:
    """Yield a loss, or why there is none. A count has no points while nothing happens, so a missing one is 0."""
    # A KPI may be younger than the baseline, and its first point then covers only a part of a step.
    first = min((second for second in before if points.get(second)), default=after.start)
    usual = [points.get(second, 0.0) for second in before if second > first]
    if len(usual) < _MIN_BASELINE_POINTS or sum(usual) <= 0:
        yield _build_gap(kpi, f"the baseline has too little data of {query}")
        return
    counted = sum(points.get(second, 0.0) for second in after)
    mean = sum(usual) / len(usual)
    per_minute = 60 / after.step
    loss = Loss(name_kpi(kpi), mean * per_minute, counted / len(after) * per_minute, mean * len(after) - counted)
    if abs(loss.shortfall) <= _estimate_chance(usual, len(after)):
        yield _build_gap(kpi, f"{_describe_rates(loss)}, which cannot be told from chance")
        return
    yield loss
    if not any(second in points for second in after):
        yield _build_gap(kpi, "nothing arrived in the window; that counts as 0, but its delivery may have stopped")


def _estimate_chance(usual: Sequence[float], length: int) -> float:
    """Return by how much the sum of `length` points may differ from the usual one without a reason.

    Events that come one by one vary by the root of their number. Amounts of money and bursts vary more, which shows in
    stretches of the baseline. A sender that reports seldom can also be a whole point early or late.
    """
    mean = sum(usual) / len(usual)
    width = max(min(length, len(usual) // _MIN_STRETCHES), 1)
    sums = [sum(usual[start : start + width]) for start in range(len(usual) - width + 1)]
    variance = max(pvariance(sums) / width, mean) * length
    # The baseline's own mean is uncertain too.
    return max(_MIN_DEVIATIONS * math.sqrt(variance * (1 + length / len(usual))), *usual)


def _build_gap(kpi: str, reason: str) -> Gap:
    return Gap(f"KPI {name_kpi(kpi)}", reason)


def name_kpi(kpi: str) -> str:
    """Return the name of a KPI in a report, given the value of its tag."""
    metric, *where = kpi.split("/")
    return f"{metric} ({', '.join(where)})" if where else metric


def _describe_rates(loss: Loss) -> str:
    return f"{_format_number(loss.before, digits=3)} → {_format_number(loss.after, digits=3)} a minute"


def _format_number(value: float, *, digits: int) -> str:
    """Return a number with so many significant digits, and without an exponent."""
    rounded = float(f"{value:.{digits}g}")
    return f"{rounded:,f}".rstrip("0").rstrip(".")
