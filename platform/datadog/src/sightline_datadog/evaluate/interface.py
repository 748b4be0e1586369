"""The input and output of an evaluation of a monitor: data sources, and a result for each group."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Protocol

from sightline_datadog.evaluate.states import Evaluation, Group, State

if TYPE_CHECKING:
    from sightline_datadog.evaluate.source import MetricSource
    from sightline_datadog.query.alert_nodes import SearchAlert, ServiceCheck


__all__ = ["CheckSource", "EventSource", "Group", "History", "MonitorResult", "Sources"]


@dataclass(frozen=True, slots=True)
class MonitorResult:
    """The result of evaluating a monitor at the Unix second `at`.

    `groups` has the result of each group with data, or that of a simple monitor under `()`. `absent` is the result for
    groups that reported before and have no data now; None: they keep their state.
    """

    groups: Mapping[Group, Evaluation]
    at: int
    absent: Evaluation | None = None


class CheckSource(Protocol):
    """The statuses of service checks."""

    def statuses(
        self, query: ServiceCheck, by: Sequence[str], count: int, now: int
    ) -> Mapping[Group, Sequence[tuple[int, int]]]:
        """Return the last `count` statuses of each group before `now` as (second, status), newest last.

        A status is 0 for ok, 1 for warning, 2 for critical, 3 for unknown. Checks must match the query's `.over(…)` and
        not its `.exclude(…)`.
        """


class EventSource(Protocol):
    """Logs and other events."""

    def measure(
        self, query: SearchAlert, by: Sequence[str], window: tuple[int, int], method: str, measure: str
    ) -> Mapping[Group, float]:
        """Aggregate the matching events from `window[0]` up to but not including `window[1]`, for each group.

        Args:
            query: its source, search and `.index(…)` select the events.
            by: the facets to group by.
            window: Unix seconds.
            method: `count`, `cardinality`, `avg`, `sum`, `min`, `max`, or a percentile such as `pc95`.
            measure: the facet or measure, empty for a count.

        Returns:
            The value of each group with events.

        Raises:
            NotEvaluatedError: the source does not support the query.
        """


@dataclass(frozen=True, slots=True)
class History:
    """The past states of a monitor's groups as (second, state), oldest first, and since when it exists."""

    states: Mapping[Group, Sequence[tuple[int, State]]]
    since: int


@dataclass(frozen=True, slots=True)
class Sources:
    """The data sources of an evaluation. Monitors that need a source that is None are NOT EVALUATED."""

    metrics: MetricSource
    find_slo: Callable[[str], Mapping[str, Any] | None]
    """Returns the body of an SLO by its ID."""
    checks: CheckSource | None = None
    events: EventSource | None = None
    find_monitor: Callable[[str], Mapping[str, Any] | None] | None = None
    """Returns the body of a monitor by its ID, for composites and monitor SLOs."""
    find_standing: Callable[[str], Mapping[Group, State]] | None = None
    """Returns the current state of each group of a monitor, for composites; empty before its first evaluation."""
    find_corrections: Callable[[str], Sequence[Mapping[str, Any]]] | None = None
    """Returns the `attributes` of all corrections of an SLO by its ID, including those with an `slo_query`."""
    find_history: Callable[[str, int, int], History | None] | None = None
    """Returns the states of a monitor between two seconds, for monitor SLOs, beginning with the state at the start."""
