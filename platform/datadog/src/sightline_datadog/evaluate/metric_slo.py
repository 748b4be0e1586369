"""Targets, counts and status of SLOs; evaluates metric SLOs, which count events."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal

from sightline_datadog.evaluate.errors import NotEvaluatedError, number_of
from sightline_datadog.evaluate.formula import compute_on_sums
from sightline_datadog.evaluate.source import MetricSource, SumRequest
from sightline_datadog.query import parse_metric_query, tree

TIMEFRAMES = {"7d": 7 * 86400, "30d": 30 * 86400, "90d": 90 * 86400}
SloState = Literal["ok", "warning", "breached", "no_data"]


@dataclass(frozen=True, slots=True)
class Target:
    """The target of an SLO over a timeframe, in percent of good events."""

    timeframe: str
    target: float
    warning: float | None = None

    @property
    def budget(self) -> float:
        """The allowed share of bad events: 0.001 for 99.9 %."""
        # Unrounded, 99.9 gives 0.0010000000000000009. Targets have at most three decimals.
        return round(1 - self.target / 100, 12)


@dataclass(frozen=True, slots=True)
class MetricSlo:
    """A metric SLO with queries for good or bad events, and for all events. `good` or `bad` is None."""

    good: tree.Expression | None
    bad: tree.Expression | None
    total: tree.Expression
    targets: tuple[Target, ...]

    @property
    def queries(self) -> tuple[tree.MetricQuery, ...]:
        """All queries, each once."""
        parts = [part for part in (self.good, self.bad, self.total) if part is not None]
        return tuple(dict.fromkeys(query for part in parts for query in tree.queries(part)))

    def target(self, timeframe: str) -> Target | None:
        """Return the target over `timeframe`, or None."""
        return next((target for target in self.targets if target.timeframe == timeframe), None)


@dataclass(frozen=True, slots=True)
class Count:
    """The events (or seconds) in a window. `total` is None if there is no data."""

    start: int
    end: int
    bad: float | None
    total: float | None

    @property
    def good(self) -> float | None:
        """The number of good events."""
        return None if self.total is None or self.bad is None else self.total - self.bad

    @property
    def error_ratio(self) -> float | None:
        """The share of bad events; None without events."""
        if not self.total or self.bad is None:
            return None
        # Bad events of an earlier window can arrive late and exceed the total.
        return min(max(self.bad / self.total, 0.0), 1.0)


@dataclass(frozen=True, slots=True)
class Status:
    """The status of an SLO over a timeframe. `sli` and `budget_remaining` are percentages, None without events."""

    target: Target
    count: Count
    sli: float | None
    budget_remaining: float | None
    state: SloState


def parse_slo(body: Mapping[str, Any]) -> MetricSlo:
    """Parse a metric SLO.

    Raises:
        NotEvaluatedError: it has another type, or its queries are missing or invalid.
    """
    if body.get("type") != "metric":
        raise NotEvaluatedError(f"unsupported SLO type `{body.get('type')}`")
    targets = read_targets(body)
    specification = (body.get("sli_specification") or {}).get("count")
    if specification:
        texts = {query["name"]: str(query["query"]) for query in specification["queries"]}

        def formula(key: str) -> tree.Expression | None:
            value = specification.get(key)
            return inlined_formula(str(value["formula"]), texts) if value else None

        good, bad, total = (formula(f"{events}_events_formula") for events in ("good", "bad", "total"))
        if total is None and good is not None and bad is not None:
            total = tree.Arithmetic("+", good, bad)
    else:
        query = body.get("query") or {}
        good, bad = _parse(str(query.get("numerator", ""))), None
        total = _parse(str(query.get("denominator", "")))
    if total is None or (good is None and bad is None):
        raise NotEvaluatedError("missing query for good or bad events, or for the total")
    return MetricSlo(None if bad is not None else good, bad, total, targets)


def read_targets(body: Mapping[str, Any]) -> tuple[Target, ...]:
    """Return the targets of an SLO over the supported timeframes.

    Raises:
        NotEvaluatedError: a target is not a number.
    """
    return tuple(
        Target(str(threshold["timeframe"]), number_of(threshold["target"], "the target"), threshold.get("warning"))
        for threshold in body.get("thresholds") or []
        if threshold.get("timeframe") in TIMEFRAMES
    )


def inlined_formula(formula: str, texts: Mapping[str, str]) -> tree.Expression:
    """Parse a formula, with the names of queries replaced by the queries.

    Raises:
        NotEvaluatedError: it is invalid.
    """
    return _parse(re.sub(r"[A-Za-z_]\w*", lambda name: f"({texts[name[0]]})" if name[0] in texts else name[0], formula))


def _parse(text: str) -> tree.Expression:
    expression, problems = parse_metric_query(text)
    if expression is None:
        raise NotEvaluatedError(f"invalid query: {problems[0].message}: {text}")
    return expression


def counts(slo: MetricSlo, windows: Sequence[tuple[int, int]], source: MetricSource) -> list[Count]:
    """Count the events of an SLO in each window (start, end), with one request to the source."""
    return counts_of([(slo, window) for window in windows], source)


def counts_of(wanted: Sequence[tuple[MetricSlo, tuple[int, int]]], source: MetricSource) -> list[Count]:
    """Count the events of each SLO and window, with one request to the source.

    Raises:
        NotEvaluatedError: a formula contains something that is not supported on sums.
    """
    requests = list(dict.fromkeys(SumRequest(query, *window) for slo, window in wanted for query in slo.queries))
    answers = dict(zip(requests, source.sums(requests), strict=True))
    result = []
    for slo, (start, end) in wanted:
        sums = {query: answers[SumRequest(query, start, end)] for query in slo.queries}
        bad, total = _count_events(slo, sums) or (None, None)
        result.append(Count(start, end, bad, total))
    return result


def count_intervals(
    slo: MetricSlo, series: Mapping[tree.MetricQuery, Mapping[int, float]]
) -> list[tuple[int, float, float]]:
    """Return (Unix time, bad events, all events) of each interval with data, from the points of each query."""
    result = []
    for second in sorted({second for points in series.values() for second in points}):
        sums = {query: points.get(second) for query, points in series.items()}
        if events := _count_events(slo, sums):
            result.append((second, *events))
    return result


def _count_events(slo: MetricSlo, sums: Mapping[tree.MetricQuery, float | None]) -> tuple[float, float] | None:
    """Return the numbers of bad and of all events; None without data."""
    total = compute_on_sums(slo.total, sums)
    if total is None:
        return None
    if slo.bad is not None:
        return compute_on_sums(slo.bad, sums) or 0.0, total
    assert slo.good is not None  # noqa: S101 - read_slo requires good or bad events
    return max(total - (compute_on_sums(slo.good, sums) or 0.0), 0.0), total


def status(target: Target, count: Count) -> Status:
    """Compute the status. The remaining budget in percent is 100 · (sli - target) / (100 - target)."""
    ratio = count.error_ratio
    if ratio is None:
        return Status(target, count, None, None, "no_data")
    sli = 100 * (1 - ratio)
    remaining = 100 * (1 - ratio / target.budget)
    # Ratios are more exact than percentages: an SLI exactly on target is not breached.
    if ratio > target.budget + 1e-12:
        state: SloState = "breached"
    else:
        state = "warning" if target.warning is not None and sli < target.warning else "ok"
    return Status(target, count, sli, remaining, state)


def statuses(slo: MetricSlo, now: int, source: MetricSource) -> list[Status]:
    """Compute the status of an SLO over each of its timeframes."""
    windows = [(now - TIMEFRAMES[target.timeframe], now) for target in slo.targets]
    return [status(target, count) for target, count in zip(slo.targets, counts(slo, windows, source), strict=True)]
