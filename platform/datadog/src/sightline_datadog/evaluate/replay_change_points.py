"""Finds the evaluations whose result may differ from the previous one, for all moments at once.

A result depends on comparisons, and each comparison is an array of booleans over all moments. Where no array changes,
the result does not change either. If a value is so close to a threshold that rounding matters, a change is assumed.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

import numpy as np
from numpy.typing import NDArray

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.metric_alert import MetricWatch
from sightline_datadog.evaluate.metric_slo import TIMEFRAMES, MetricSlo
from sightline_datadog.evaluate.no_data import no_data_delay_s
from sightline_datadog.evaluate.pointwise_formulas import default_interval
from sightline_datadog.evaluate.replay_series import NotVectorizedError, Reader, compute_on_sums
from sightline_datadog.evaluate.slo_alert import SloWatch
from sightline_datadog.evaluate.slos import read_slo
from sightline_datadog.evaluate.thresholds import OPERATORS, RECOVERY, Thresholds, read_thresholds
from sightline_datadog.evaluate.windows import read_delay_s
from sightline_datadog.query import tree

if TYPE_CHECKING:
    from sightline_datadog.evaluate.monitor import Monitor

type Flags = NDArray[np.bool_]
type Floats = NDArray[np.float64]
type Moments = NDArray[np.int64]


_ROUNDING_TOLERANCE = 1e-9  # relative to the threshold
_COUNTED_S = 60


def changes(monitor: Monitor, sources: Sources, moments: Sequence[int]) -> list[int] | None:
    """Return the positions of moments at which the result may change; None if the monitor is not supported."""
    if isinstance(monitor.watch, str):
        return []
    clock = np.asarray(moments, dtype=np.int64)
    try:
        if isinstance(monitor.watch, MetricWatch):
            marks = list(_of_metric(monitor.watch, sources, clock))
        elif isinstance(monitor.watch, SloWatch):
            marks = list(_of_slo(monitor.watch, sources, clock))
        else:
            return None
    except NotVectorizedError, NotEvaluatedError:
        return None
    changed = np.zeros(len(clock), dtype=np.bool_)
    for mark in marks:
        changed[1:] |= mark[1:] != mark[:-1]
    return [int(position) for position in np.flatnonzero(changed)]


def _of_metric(watch: MetricWatch, sources: Sources, clock: Moments) -> Iterable[Flags]:
    window = watch.window
    if window.cumulative or window.aggregator == "percentile" or watch.options.get("require_full_window") is True:
        raise NotVectorizedError
    ends = clock - read_delay_s(watch.options)
    interval = default_interval(window.length_s)
    reader = Reader(watch.expression, sources.metrics, window.length_s, ends, interval)
    delay_s = no_data_delay_s(watch.options, 2 * window.length_s)
    if delay_s is not None:
        recent = Reader(watch.expression, sources.metrics, delay_s, ends, interval)
        yield from (np.isnan(values) for values in recent.values(counts=watch.counts, aggregator=window.aggregator))
    for values in reader.values(counts=watch.counts, aggregator=window.aggregator):
        yield from _marks(values, watch.thresholds)


def _marks(values: Floats, thresholds: Thresholds) -> Iterable[Flags]:
    yield np.isnan(values)
    compared = [(thresholds.comparator, thresholds.critical), (thresholds.comparator, thresholds.warning)]
    back = RECOVERY.get(thresholds.comparator)
    if back is not None:
        compared += [(back, thresholds.critical_recovery), (back, thresholds.warning_recovery)]
    for comparator, threshold in compared:
        if threshold is not None:
            yield OPERATORS[comparator][0](values, threshold)
            yield from _near(values, threshold)


def _near(values: Floats, threshold: float) -> Iterable[Flags]:
    near = np.abs(values - threshold) <= _ROUNDING_TOLERANCE * max(abs(threshold), 1e-3)
    if near.any():
        # Alternating values mark each of these moments as a change.
        yield near
        yield near & (np.arange(len(values)) % 2 == 0)


def _of_slo(watch: SloWatch, sources: Sources, clock: Moments) -> Iterable[Flags]:
    body = sources.find_slo(watch.query.slo_id)
    slo = read_slo(body) if body is not None else None
    if slo is None or not isinstance(slo.sli, MetricSlo):
        raise NotVectorizedError
    target = slo.target(watch.query.over)
    if target is None or (sources.find_corrections is not None and sources.find_corrections(slo.id)):
        raise NotVectorizedError
    thresholds = read_thresholds(watch.query.comparator, watch.query.threshold, watch.options)
    burns = isinstance(watch.query, tree.BurnRate)
    widths = (
        (watch.query.long_window_s, watch.query.short_window_s)
        if isinstance(watch.query, tree.BurnRate)
        else (TIMEFRAMES[watch.query.over],)
    )
    part = slo.sli.bad if slo.sli.bad is not None else slo.sli.good
    if part is None:
        raise NotVectorizedError
    ends = clock - read_delay_s(watch.options)
    for width in widths:
        totals = _formula_values(slo.sli.total, sources, width, ends)
        parts = np.nan_to_num(_formula_values(part, sources, width, ends))
        bad = parts if slo.sli.bad is not None else np.maximum(totals - parts, 0)
        with np.errstate(divide="ignore", invalid="ignore"):
            ratio = np.where(totals > 0, np.clip(bad / totals, 0, 1), np.nan) / target.budget
        yield from _marks(ratio if burns else ratio * 100, thresholds)


def _formula_values(expression: tree.Expression, sources: Sources, width_s: int, clock: Moments) -> Floats:
    """Return the value of a formula of counts over all groups, for the window before each moment."""
    sums = {}
    for leaf in dict.fromkeys(tree.queries(expression)):
        reader = Reader(replace(leaf, by=()), sources.metrics, width_s, clock, _COUNTED_S)
        (sums[leaf],) = reader.values(counts=True, aggregator="sum")
    return compute_on_sums(expression, sums)
