"""The canary's queries for Prometheus."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from sightline_slo.canary.indicators import Layout, Terms, UnsplittableError, add_terms
from sightline_slo.canary.labels import ENV_LABELS, STATUS_LABELS
from sightline_slo.promql.counters import list_counters
from sightline_slo.promql.labels import read_operator
from sightline_slo.telemetry.otel import format_name, format_selector
from sightline_slo.telemetry.spellings import Matcher

if TYPE_CHECKING:
    from sightline_slo.model import Query

_LOOKBACK = "15m"
"""A series that comes back within this time continues its count."""
_MAX_SERIES = 50_000
_COUNT = "histogram_count"


@dataclass(frozen=True, slots=True)
class Selector:
    """The series of a counter.

    Attributes:
        function: makes a counter of a native histogram.
        bounds: those of the part of a native histogram that is counted.
    """

    metric: str
    matchers: tuple[Matcher, ...]
    function: str = ""
    bounds: tuple[float, ...] = ()

    def format_values(self, step: int) -> tuple[str, str]:
        """Return the expressions for the last value of each series, and for that of one step before."""
        series = format_selector(self.metric, self.matchers)
        window = f"{series}[{_LOOKBACK}]"
        if self.function:
            value = f"{self.function}({series})"
            if self.bounds:
                fraction = f"histogram_fraction({self.bounds[0]!r}, {self.bounds[1]!r}, {series})"
                # The fraction of an empty histogram is NaN.
                value = f"({fraction} * {value} >= 0 or {value} * 0)"
            # A subquery, because `last_over_time` skips histograms in Prometheus 2.42.
            window = f"{value}[{_LOOKBACK}:{step}s]"
        return f"last_over_time({window})", f"last_over_time({window} offset {step}s)"


def list_terms(query: Query | None, further: tuple[Matcher, ...]) -> Terms:
    """Return the counters of a query, each with further matchers.

    Raises:
        UnsplittableError: it is no sum of counters.
    """
    counters = list_counters(query.text) if query else None
    if not counters:
        raise UnsplittableError("its queries are not sums of counters")
    terms: Terms = {}
    for counter in counters:
        selector = _read_selector(counter.selector, further)
        if counter.is_native:
            selector = replace(selector, function=_COUNT, bounds=counter.bounds)
        terms = add_terms(terms, {selector: counter.sign})
    return terms


def select_requests(total: Selector) -> Selector:
    """Return the series of a total for any status."""
    matchers = tuple(matcher for matcher in total.matchers if matcher[0] not in {*STATUS_LABELS, "outcome"})
    return replace(total, matchers=matchers, bounds=())


def list_series(selector: Selector) -> str:
    """Return the query for the series of the last hour, first those that have just appeared."""
    return f"bottomk({_MAX_SERIES}, count_over_time({format_selector(selector.metric, selector.matchers)}[1h]))"


def list_targets(selector: Selector) -> str:
    """Return the query for the resources that OpenTelemetry has reported for a selector's instances."""
    return f"count_over_time({_select_target_info(selector)}[1h]) and on (job, instance) {list_series(selector)}"


def count_events(selector: Selector, step: int, layout: Layout) -> str:
    """Return the query for the exact events of each step.

    `increase` would miss the first sample of each series, and so the first failures of a new version.
    """
    now, before = selector.format_values(step)
    continued = f"({now} - {before}) >= 0"
    if selector.bounds:
        # A fraction is estimated, and can fall by rounding. Only the count shows a reset.
        count, count_before = replace(selector, bounds=()).format_values(step)
        continued = f"({now} - {before}) and ({count} >= {count_before})"
    names = _format_names([*layout.details, *layout.instances], selector, layout)
    return f"sum by ({names}) ({_join_versions(f'({continued} or {now})', selector, layout)}) > 0"


def find_resets(selector: Selector, step: int, layout: Layout) -> str:
    """Return the query for the steps in which each series has started again."""
    now, before = selector.format_values(step)
    return _join_versions(f"({before} > {now})", selector, layout)


def _join_versions(series: str, selector: Selector, layout: Layout) -> str:
    if not layout.from_target_info:
        return series
    # After a release in place, the instance's old resource is still there for some minutes.
    newest = f"topk by (job, instance) (1, timestamp({_select_target_info(selector)}))"
    names = _format_names([name for name in ENV_LABELS if name.startswith("deployment")], selector, layout)
    resources = f"group by (job, instance, {names}) ({newest})"
    return f"{series} * on (job, instance) group_left ({names}) {resources}"


def _select_target_info(selector: Selector) -> str:
    return format_selector("target_info", [matcher for matcher in selector.matchers if matcher[0] == "job"])


def _format_names(names: Iterable[str], selector: Selector, layout: Layout) -> str:
    """Return the labels of the version and further ones. Prometheus 2 refuses names with dots."""
    has_dots = "." in selector.metric or all("." in name for name in layout.versions)
    unique = dict.fromkeys([*layout.versions, *names])
    return ", ".join(format_name(name) for name in unique if has_dots or "." not in name)


def _read_selector(node: Any, further: tuple[Matcher, ...]) -> Selector:
    matchers = [(matcher.name, read_operator(matcher), matcher.value) for matcher in node.matchers.matchers]
    name = node.name or next((value for *how, value in matchers if how == ["__name__", "="]), "")
    if not name or node.matchers.or_matchers:
        raise UnsplittableError("its queries do not name their metrics")
    return Selector(name, (*(matcher for matcher in matchers if matcher[0] != "__name__"), *further))
