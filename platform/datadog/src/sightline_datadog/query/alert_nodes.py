"""Syntax trees of monitor queries other than metric and SLO alerts: one class for each kind.

The fields that keep the original spelling are explained in `tree`.
"""

from dataclasses import dataclass, field

from sightline_datadog.query import tree
from sightline_datadog.query.tree import At, Call, Comparator, Expression, Filter


@dataclass(frozen=True, slots=True)
class SearchAlert:
    """`logs("service:web").index("main").rollup("count").last("5m") > 2`; also RUM, CI, audit, events and processes."""

    source: str
    where: Filter
    calls: tuple[Call, ...]
    comparator: Comparator
    threshold: float
    at: At = field(default=(0, 0), compare=False)
    quote: str = field(default='"', compare=False, repr=False)
    written: str = field(default="", compare=False, repr=False)
    escapes: tuple[str, ...] = field(default=(), compare=False, repr=False)
    """How each backslash and quote of the search was written in the string."""


@dataclass(frozen=True, slots=True)
class FormulaAlert:
    """`formula("query2 / query1 * 100").last("15m") >= 0.8`; the queries are in `options.variables`."""

    expression: Expression
    calls: tuple[Call, ...]
    comparator: Comparator
    threshold: float
    at: At = field(default=(0, 0), compare=False)
    quote: str = field(default='"', compare=False, repr=False)
    written: str = field(default="", compare=False, repr=False)


@dataclass(frozen=True, slots=True)
class ServiceCheck:
    """`"ntp.in_sync".over("*").by("host").last(2).count_by_status()`."""

    check: str
    calls: tuple[Call, ...]
    at: At = field(default=(0, 0), compare=False)
    quote: str = field(default='"', compare=False, repr=False)


@dataclass(frozen=True, slots=True)
class Composite:
    """`123 && !456`: the terms are monitor IDs, or references such as `${monitor:key}`."""

    condition: Filter
    at: At = field(default=(0, 0), compare=False)


@dataclass(frozen=True, slots=True)
class Verbatim:
    """A query that is not parsed: `no_query` of a synthetics test, or one of an unknown monitor type."""

    text: str
    at: At = field(default=(0, 0), compare=False)


AnyMonitorQuery = tree.MonitorQuery | SearchAlert | FormulaAlert | ServiceCheck | Composite | Verbatim
