"""Evaluates monitors of logs and other events: `logs("status:error").rollup("count").by("service").last("5m") > 5`.

https://docs.datadoghq.com/monitors/types/log/
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Group, MonitorResult, Sources
from sightline_datadog.evaluate.no_data import evaluate_no_data
from sightline_datadog.evaluate.states import Evaluation
from sightline_datadog.evaluate.thresholds import Thresholds, evaluate_value, read_thresholds
from sightline_datadog.evaluate.windows import Window, bounds, cumulative_window
from sightline_datadog.query.alert_nodes import SearchAlert
from sightline_datadog.query.monitor import parse_duration
from sightline_datadog.query.printer import search_text
from sightline_datadog.query.search_terms import TermError, list_terms, read_term
from sightline_datadog.query.tree import Call, Filter, call_arguments

_METHODS = frozenset(
    {"count", "cardinality", "avg", "sum", "min", "max", "median", "pc75", "pc90", "pc95", "pc98", "pc99"}
)
_CIDR = re.compile(r"\bCIDR ?\([^ ,]+,")
_REFUSED = ("anomaly", "change", "forecast", "new", "impact", "over", "exclude", "source")


@dataclass(frozen=True, slots=True)
class SearchWatch:
    """A parsed monitor of events."""

    query: SearchAlert
    window: Window
    thresholds: Thresholds
    by: tuple[str, ...]
    method: str
    measure: str
    options: Mapping[str, Any] = field(default_factory=dict)

    def evaluate(self, sources: Sources, now: int) -> MonitorResult:
        """Evaluate the events in the window, for each group.

        Raises:
            NotEvaluatedError: the events are not available, or the aggregation is not supported.
        """
        if sources.events is None:
            raise NotEvaluatedError(f"events of `{self.query.source}` are not available")
        window = bounds(self.window, self.options, now)
        values = sources.events.measure(self.query, self.by, window, self.method, self.measure)
        return evaluate_groups(self.thresholds, values, self.options, now, by=self.by, counts=self.method == "count")


def evaluate_groups(
    thresholds: Thresholds,
    values: Mapping[Group, float],
    options: Mapping[str, Any],
    now: int,
    *,
    by: Sequence[str],
    counts: bool,
) -> MonitorResult:
    """Compare the value of each group. Without events, a count is 0 unless the options say otherwise."""
    groups = {group: evaluate_value(thresholds, value) for group, value in values.items()}
    reason = "no events in the window"
    zero = (lambda: evaluate_value(thresholds, 0.0)) if counts else None
    no_data = evaluate_no_data(options, reason, zero)
    if not by:
        return MonitorResult({(): groups.get((), no_data)}, now, no_data)
    absent: Evaluation | None = no_data
    if groups and thresholds.comparator in {"<", "<="} and counts and "value" in no_data.values:
        # Datadog: with `<`, a group alerts only if it has events, or if there are none for all groups.
        absent = evaluate_no_data(options, reason, None)
    return MonitorResult(groups, now, absent)


def read_search_alert(query: SearchAlert, options: Mapping[str, Any]) -> SearchWatch:
    """Parse a monitor of events.

    Raises:
        NotEvaluatedError: it is not supported.
    """
    refuse_unsupported_calls(query.calls)
    refuse_unsupported_search(query.where)
    method, measure = rollup_of(query.calls)
    thresholds = read_thresholds(query.comparator, query.threshold, options)
    by = tuple(part for text in call_arguments(query.calls, "by") for part in text.split(",") if part not in {"", "*"})
    return SearchWatch(query, window_of(query.calls), thresholds, by, method, measure, options)


def refuse_unsupported_calls(calls: Sequence[Call]) -> None:
    """Check that all calls of a query are supported.

    Raises:
        NotEvaluatedError: one of them is not.
    """
    for call in calls:
        if call.name in _REFUSED:
            raise NotEvaluatedError(f"unsupported `.{call.name}(…)`")


def refuse_unsupported_search(where: Filter) -> None:
    """Check all terms of a search, so that it is refused also while no event would reach them.

    Raises:
        NotEvaluatedError: one of them is not supported.
    """
    for term in list_terms(where):
        try:
            read_term(term)
        except TermError as error:
            raise NotEvaluatedError(f"unsupported search `{search_text(term)}`: {error}") from None
    # The parser takes the function for a word, and its arguments for another search.
    if _CIDR.search(search_text(where)):
        raise NotEvaluatedError("unsupported search: CIDR() is not supported")


def rollup_of(calls: Sequence[Call]) -> tuple[str, str]:
    """Return the aggregation of `.rollup(…)` and its facet."""
    method, *measure = call_arguments(calls, "rollup") or ["count"]
    if method not in _METHODS:
        raise NotEvaluatedError(f"unsupported `.rollup({method})` for events")
    return method, read_measure(method, measure[0] if measure else "")


def read_measure(method: str, metric: object) -> str:
    """Return the facet that an aggregation reads; empty for a plain count, whose metric may be written as `count`."""
    return "" if method == "count" and metric in ("count", "*") else str(metric or "")


def window_of(calls: Sequence[Call]) -> Window:
    """Return the window of `.last("5m")` or `.current("1d")`."""
    if current := call_arguments(calls, "current"):
        return cumulative_window("sum", current[0])
    (text,) = call_arguments(calls, "last") or [""]
    seconds = parse_duration(text)
    if not seconds:
        raise NotEvaluatedError(f"unsupported window `{text}`")
    return Window("sum", seconds)
