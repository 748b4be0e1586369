"""Computes expressions with numpy for the windows of all evaluations at once."""

import math
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

import numpy as np
from numpy.lib.stride_tricks import sliding_window_view
from numpy.typing import NDArray

from sightline_datadog.evaluate import functions, interpolation, pointwise_formulas
from sightline_datadog.evaluate.memory_source import Column, MemorySource, returns_raw_points, scale_of
from sightline_datadog.evaluate.series_arithmetic import split_shift
from sightline_datadog.evaluate.source import MetricSource, Series
from sightline_datadog.query import tree

if TYPE_CHECKING:
    from sightline_datadog.evaluate.interface import Group

type Floats = NDArray[np.float64]
type Moments = NDArray[np.int64]

_VECTORIZED_FUNCTIONS = frozenset(
    {"", "abs", "clamp_min", "clamp_max", "cutoff_min", "cutoff_max", "is_greater", "is_less"}
)


class NotVectorizedError(Exception):
    """Not supported here; each moment must be evaluated on its own."""


@dataclass(frozen=True, slots=True)
class Grid:
    """The times of points: `length` times from `start`, every `step` seconds."""

    start: int
    step: int
    length: int

    def index(self, moments: Moments) -> Moments:
        """Return the number of grid times before each moment."""
        return np.clip(-(-(moments - self.start) // self.step), 0, self.length)


@dataclass(frozen=True, slots=True)
class Array:
    """The points of a group: a value every `step` seconds from `start`, NaN for a gap."""

    tags: Group
    start: int
    step: int
    values: Floats
    gauge: bool


class Reader:
    """The series of an expression, for all windows of `width_s` seconds that end at `ends`.

    Raises:
        NotVectorizedError: the expression is not supported.
    """

    def __init__(
        self, expression: tree.Expression, source: MetricSource, width_s: int, ends: Moments, interval: int
    ) -> None:
        if np.any(ends % interval) or width_s % interval:
            raise NotVectorizedError
        _refuse(expression)
        self._leaves = list(dict.fromkeys(tree.queries(expression)))
        if len({leaf.by for leaf in self._leaves}) > 1:
            raise NotVectorizedError
        self._expression, self._width, self._ends = expression, width_s, ends
        span = (int(ends[0]) - width_s, int(ends[-1]))
        by_query = {leaf: arrays(leaf, source, span, interval) for leaf in self._leaves}
        every = [array for group in by_query.values() for array in group]
        self._grid = _grid(every, span)
        self._lines: dict[tree.MetricQuery, dict[Group, Floats]] = {
            leaf: {array.tags: _placed(array, self._grid) for array in group} for leaf, group in by_query.items()
        }
        if len(self._leaves) > 1 and any(array.gauge for array in every):
            _refuse_interpolation([line for lines in self._lines.values() for line in lines.values()])
        self._groups = list(dict.fromkeys(array.tags for array in every)) or [()]

    def values(self, *, counts: bool, aggregator: str) -> Iterable[Floats]:
        """Yield the values of all windows for each group; NaN for windows without a value."""
        for group in self._groups:
            if counts:
                sums = {leaf: self._sum(lines.get(group)) for leaf, lines in self._lines.items()}
                if pointwise_formulas.grouped(self._expression):
                    # If one query has a value for a group, the others count as zero.
                    known = [~np.isnan(totals) for totals in sums.values()]
                    yield np.where(np.any(known, axis=0), compute_on_sums(self._expression, sums), np.nan)
                else:
                    yield compute_on_sums(self._expression, sums)
            else:
                empty = np.full(self._grid.length, np.nan)
                lines_of = {leaf: lines.get(group, empty) for leaf, lines in self._lines.items()}
                yield self._reduced(_pointwise(self._expression, lines_of), aggregator)

    def _edges(self, width_s: int) -> tuple[Moments, Moments]:
        return self._grid.index(self._ends - width_s), self._grid.index(self._ends)

    def _count(self, line: Floats, width_s: int) -> Moments:
        first, last = self._edges(width_s)
        known: Moments = np.concatenate(([0], np.cumsum(~np.isnan(line))))
        return known[last] - known[first]

    def _sum(self, line: Floats | None) -> Floats:
        if line is None:
            return np.full(len(self._ends), np.nan)
        first, last = self._edges(self._width)
        # Long double, because the difference of two large sums loses digits.
        total = np.concatenate(([0.0], np.cumsum(np.nan_to_num(line), dtype=np.longdouble)))
        added = (total[last] - total[first]).astype(np.float64)
        sums: Floats = np.where(self._count(line, self._width) > 0, added, np.nan)
        return sums

    def _reduced(self, line: Floats, aggregator: str) -> Floats:
        if aggregator in {"sum", "avg"}:
            added = self._sum(line)
            if aggregator == "sum":
                return added
            with np.errstate(invalid="ignore", divide="ignore"):
                return added / self._count(line, self._width)
        grid = self._grid
        if self._width % grid.step:
            raise NotVectorizedError
        places = self._width // grid.step
        worst = -np.inf if aggregator == "max" else np.inf
        margin = np.full(places, worst)
        padded = np.concatenate((margin, np.where(np.isnan(line), worst, line), margin))
        first = -(-(self._ends - self._width - grid.start) // grid.step)
        windows = sliding_window_view(padded, places)[np.clip(first, -places, grid.length) + places]
        reduced: Floats = windows.max(axis=1) if aggregator == "max" else windows.min(axis=1)
        return np.where(np.isinf(reduced), np.nan, reduced)


def _refuse(expression: tree.Expression) -> None:
    for node in tree.walk(expression):
        if isinstance(node, tree.MetricQuery):
            supported = not pointwise_formulas.rollup_s(node) and interpolation.fill_of(node) is None
        elif isinstance(node, tree.Function):
            supported = node.name in _VECTORIZED_FUNCTIONS
        else:
            supported = isinstance(node, tree.Arithmetic | tree.Number)
        if not supported:
            raise NotVectorizedError


def arrays(leaf: tree.MetricQuery, source: MetricSource, span: tuple[int, int], interval: int) -> list[Array]:
    """Return the series of each group of a query; they may contain points outside the span.

    Raises:
        NotVectorizedError: the value of a point depends on the time of the evaluation.
    """
    if not isinstance(source, MemorySource):
        raise NotVectorizedError
    query, shift = split_shift(leaf)
    groups = source.columns(query)
    if any(len(group) > 1 and _is_interpolated(group) for group in groups.values()):
        raise NotVectorizedError
    stacked = [_stacked(tags, columns, query, interval, shift) for tags, columns in groups.items()]
    ready = [array for array in stacked if array is not None]
    if len(ready) == len(stacked):
        return ready
    start, end = span
    return [_of_points(series, shift) for series in source.series(query, start - shift, end - shift, interval)]


def _is_interpolated(columns: Sequence[Column]) -> bool:
    """Whether gaps are interpolated. Inside a gap, an evaluation does not know its end yet and has another value."""
    alike = len({(column.start, column.step, len(column.values)) for column in columns}) == 1
    return columns[0].kind == "gauge" and (not alike or any(None in column.values for column in columns))


def _stacked(
    tags: Group, columns: Sequence[Column], query: tree.MetricQuery, interval: int, shift: int
) -> Array | None:
    first = columns[0]
    alike = all(
        (column.start, column.step, len(column.values)) == (first.start, first.step, len(first.values))
        for column in columns
    )
    if not alike or not returns_raw_points(query, first, interval):
        return None
    values = [np.array(column.values, dtype=np.float64) for column in columns]
    joined = values[0]
    if len(values) > 1:
        with np.errstate(all="ignore"):
            joined = _stack(query.aggregator, np.vstack(values))
    scaled = joined * scale_of(query, first, interval)
    return Array(tuple(sorted(tags)), first.start + shift, first.step, scaled, first.kind == "gauge")


def _stack(aggregator: str, values: Floats) -> Floats:
    known = ~np.isnan(values)
    if aggregator in {"min", "max"}:
        extreme: Floats = np.fmin.reduce(values) if aggregator == "min" else np.fmax.reduce(values)
        return extreme
    total = np.where(known.any(axis=0), np.nansum(values, axis=0), np.nan)
    return total if aggregator == "sum" else total / known.sum(axis=0)


def _of_points(series: Series, shift: int) -> Array:
    moments = np.fromiter((moment + shift for moment, _ in series.points), np.int64, len(series.points))
    step = int(np.gcd.reduce(np.diff(moments))) if len(moments) > 1 else 1
    values = np.full((int(moments[-1]) - int(moments[0])) // step + 1, np.nan)
    values[(moments - moments[0]) // step] = [value for _, value in series.points]
    return Array(tuple(sorted(series.tags)), int(moments[0]), step, values, series.kind == "gauge")


def _grid(every: Sequence[Array], span: tuple[int, int]) -> Grid:
    if not every:
        return Grid(span[0], max(span[1] - span[0], 1), 1)
    start = min(array.start for array in every)
    step = math.gcd(
        *(array.step for array in every if len(array.values) > 1), *(array.start - start for array in every)
    )
    step = step or 1
    end = max(array.start + (len(array.values) - 1) * array.step for array in every)
    return Grid(start, step, (end - start) // step + 1)


def _placed(array: Array, grid: Grid) -> Floats:
    if (array.start, array.step, len(array.values)) == (grid.start, grid.step, grid.length):
        return array.values
    line = np.full(grid.length, np.nan)
    places = (array.start - grid.start + np.arange(len(array.values)) * array.step) // grid.step
    line[places] = array.values
    return line


def _refuse_interpolation(lines: Sequence[Floats]) -> None:
    """Raise NotVectorizedError if a line has a gap where another has a point, because such gaps are interpolated."""
    known = np.any([~np.isnan(line) for line in lines], axis=0)
    for line in lines:
        own = np.flatnonzero(~np.isnan(line))
        if len(own) and np.any(known[own[0] : own[-1]] & np.isnan(line[own[0] : own[-1]])):
            raise NotVectorizedError


def _pointwise(node: tree.Expression, lines: dict[tree.MetricQuery, Floats]) -> Floats:
    match node:
        case tree.Number(value=value):
            return np.float64(value)  # type: ignore[return-value]  # numpy broadcasts it
        case tree.MetricQuery():
            return lines[tree.queries(node)[0]]
        case tree.Arithmetic(operator=operator, left=left, right=right):
            return _operate(operator, _pointwise(left, lines), _pointwise(right, lines))
        case tree.Function(name=name, arguments=arguments):
            return _function(name, [_pointwise(argument, lines) for argument in arguments])
        case _:
            raise NotVectorizedError


def compute_on_sums(node: tree.Expression, sums: dict[tree.MetricQuery, Floats]) -> Floats:
    """Compute a formula on the sums of its queries; NaN where none of them has a point."""
    known = np.any([~np.isnan(totals) for totals in sums.values()], axis=0)
    zeros = {query: np.nan_to_num(totals) for query, totals in sums.items()}
    return np.where(known, _pointwise(node, zeros), np.nan)


def _operate(operator: tree.Operator, left: Floats, right: Floats) -> Floats:
    with np.errstate(divide="ignore", invalid="ignore", over="ignore"):
        if operator == "/":
            result = np.divide(left, right)
        elif operator == "*":
            result = np.multiply(left, right)
        else:
            result = np.add(left, right) if operator == "+" else np.subtract(left, right)
    return np.where(np.isfinite(result), result, np.nan)


def _function(name: str, arguments: Sequence[Floats]) -> Floats:
    first = arguments[0]
    number = arguments[1] if len(arguments) > 1 else np.float64(0)
    table: dict[str, Callable[[], Floats]] = {
        "": lambda: first,
        "abs": lambda: np.abs(first),
        "clamp_min": lambda: np.maximum(first, number),
        "clamp_max": lambda: np.minimum(first, number),
        "cutoff_min": lambda: np.where(first >= number, first, np.nan),
        "cutoff_max": lambda: np.where(first <= number, first, np.nan),
        "is_greater": lambda: np.where(np.isnan(first), np.nan, first > number),
        "is_less": lambda: np.where(np.isnan(first), np.nan, first < number),
    }
    assert table.keys() == functions.POINTWISE.keys() & _VECTORIZED_FUNCTIONS  # noqa: S101 - detects a missing function in every test
    return table[name]()
