"""Counts custom metrics as Datadog does, and names those with unbounded tags or too many series.

https://docs.datadoghq.com/account_management/billing/custom_metrics/
"""

from collections import defaultdict
from collections.abc import Container, Iterator, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import NamedTuple

from sightline_core.lookup_indexes import group_by
from sightline_core.project.spec import CardinalitySpec
from sightline_core.quantities import count_of
from sightline_testing.server.unbounded_tags import explain_unbounded

_STANDARD = ("trace.", "datadog.", "jvm.", *(f"runtime.{name}." for name in ("python", "node", "go", "ruby", "dotnet")))
_AGGREGATES = ("avg", "count", "median", "95percentile", "max")
"""The metrics that the Agent makes of a histogram."""
_DISTRIBUTION_SERIES = 5
"""Count, sum, minimum, maximum and average. Percentiles are as many again."""


class Series(NamedTuple):
    """A stored series. `uses` is the total of a count, or else the number of values."""

    name: str
    kind: str
    tags: tuple[str, ...]
    uses: float


@dataclass(frozen=True, slots=True)
class Metric:
    """A metric with its combinations of tags, the series that Datadog counts for them, and what is wrong."""

    name: str
    kind: str
    combinations: int
    series: int
    problems: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Cardinality:
    """All custom metrics, the largest first; their series, and the project's limit for those."""

    metrics: tuple[Metric, ...]
    series: int
    max_series: int | None

    def explain_failure(self) -> str:
        """Say why the check fails; empty if it passes."""
        if not self.metrics:
            return "no custom metric arrived, so none was checked; if the service has none, leave this check out"
        if named := sum(1 for metric in self.metrics if metric.problems):
            fix = "remove the tags, or set limits in `cardinality.metrics` of sightline.yaml"
            return f"{count_of(named, 'metric')} with too many series or unbounded tags; {fix}"
        if self.max_series is not None and self.series > self.max_series:
            return f"{self.series} series are more than `cardinality.max_series` of sightline.yaml allows"
        return ""

    def describe(self) -> list[str]:
        """Return the lines of the report."""
        lines = []
        for metric in self.metrics:
            if not metric.problems:
                continue
            heading = f"high cardinality: {metric.name} has {metric.series} series"
            if metric.series != metric.combinations:
                heading += f" (a {metric.kind}: {metric.series // metric.combinations} for each combination of tags)"
            lines += [heading, *(f"  {problem}" for problem in metric.problems)]
        limit = "" if self.max_series is None else f"; the limit is {self.max_series}"
        return [*lines, f"custom metrics: {len(self.metrics)}, with {self.series} series{limit}"]


def is_custom(name: str) -> bool:
    """Whether a metric is the application's own, and not one that a tracer or a client adds."""
    return not name.startswith(_STANDARD)


def measure_cardinality(
    series: Sequence[Series], limits: CardinalitySpec, with_percentiles: Container[str]
) -> Cardinality:
    """Return the result for the series of one or more stores."""
    metrics = []
    for (name, kind), rows in group_by(_fold_histograms(series), lambda row: (row.name, row.kind)).items():
        combinations = len({row.tags for row in rows})
        count = combinations * _count_per_combination(kind, has_percentiles=name in with_percentiles)
        limit = _find_own_limit(name, limits)
        problems = []
        if limit is None:
            limit = limits.max_series_per_metric
            problems = list(_list_unbounded(rows))
        if limit is not None and count > limit:
            problems.append(f"the project's limit is {limit}")
        metrics.append(Metric(name, kind, combinations, count, tuple(problems)))
    metrics.sort(key=lambda metric: (-metric.series, metric.name))
    return Cardinality(tuple(metrics), sum(metric.series for metric in metrics), limits.max_series)


def _fold_histograms(series: Sequence[Series]) -> Iterator[Series]:
    """Yield the series, with one in place of the aggregates of a histogram."""
    names = {row.name for row in series}
    for row in series:
        base, _, aggregate = row.name.rpartition(".")
        if aggregate not in _AGGREGATES or not all(f"{base}.{other}" in names for other in _AGGREGATES):
            yield row
        elif aggregate == "count":
            yield Series(base, "histogram", row.tags, row.uses)


def _count_per_combination(kind: str, *, has_percentiles: bool) -> int:
    if kind == "distribution":
        return 2 * _DISTRIBUTION_SERIES if has_percentiles else _DISTRIBUTION_SERIES
    return len(_AGGREGATES) if kind == "histogram" else 1


def _find_own_limit(name: str, limits: CardinalitySpec) -> int | None:
    matching = (limit for pattern, limit in limits.metrics.items() if fnmatchcase(name, pattern))
    return limits.metrics.get(name, next(matching, None))


def _list_unbounded(rows: Sequence[Series]) -> Iterator[str]:
    uses: dict[str, dict[str, float]] = defaultdict(lambda: defaultdict(float))
    for row in rows:
        for tag in row.tags:
            key, value = tag.split(":", 1) if ":" in tag else ("", tag)
            uses[key][value] += row.uses
    for key, values in sorted(uses.items()):
        if reason := explain_unbounded(key, values):
            yield f"`{key}` has {reason}" if key else f"its tags without a key have {reason}"
