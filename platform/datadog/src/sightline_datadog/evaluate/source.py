"""The interface to metrics: a database, the data of a test, or an exported history."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Literal, Protocol

if TYPE_CHECKING:
    from sightline_datadog.query.tree import MetricQuery

MetricKind = Literal["", "gauge", "count", "rate", "distribution"]


@dataclass(frozen=True, slots=True)
class Series:
    """The points of a group as (second, value), oldest first. `tags` are `key:value`.

    `kind` is the metric's type, if known: only gauges are interpolated. `step` is the interval of the points in
    seconds, 0 if unknown.
    """

    tags: tuple[str, ...]
    points: tuple[tuple[int, float], ...]
    kind: MetricKind = field(default="", compare=False)
    step: int = field(default=0, compare=False)


@dataclass(frozen=True, slots=True)
class SumRequest:
    """A request for the sum of a query from `start` up to but not including `end`, in Unix seconds."""

    query: MetricQuery
    start: int
    end: int


class MetricSource(Protocol):
    """A source of metrics."""

    def sums(self, requests: Sequence[SumRequest]) -> list[float | None]:
        """Return the sum of each request over all groups; None without points."""

    def series(self, query: MetricQuery, start: int, end: int, interval: int) -> list[Series]:
        """Return the query's groups as points of `interval` seconds, aligned to Unix time; gaps are left out.

        `start` is inclusive, `end` exclusive. `.rollup(method, seconds)` sets the interval and the aggregation;
        `.as_rate()` divides by the interval.
        """
