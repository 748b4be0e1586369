"""The data model of a test file."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Literal

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span
    from sightline_datadog.documents import Document
    from sightline_datadog.evaluate.interface import Group
    from sightline_datadog.evaluate.states import State

MetricKind = Literal["count", "rate", "gauge", "distribution"]


@dataclass(frozen=True, slots=True)
class MetricSeries:
    """A series of a metric: one value every `interval_s` seconds from the start of the test, None for a gap.

    Args:
        metric: the metric's name.
        tags: `key:value`.
        kind: a count has values per interval, a rate per second; each value of a distribution is one sample.
        interval_s: seconds between two values.
        values: the values.
        span: its place in the file.
    """

    metric: str
    tags: tuple[str, ...]
    kind: MetricKind
    interval_s: int
    values: tuple[float | None, ...]
    span: Span = field(compare=False)


@dataclass(frozen=True, slots=True)
class CheckSeries:
    """Statuses of a service check, every `interval_s` seconds: 0 ok, 1 warning, 2 critical, 3 unknown, None a gap."""

    check: str
    tags: tuple[str, ...]
    interval_s: int
    values: tuple[int | None, ...]
    span: Span = field(compare=False)


@dataclass(frozen=True, slots=True)
class EventSeries:
    """The number of events of a source (`logs`, `rum`, …) in each interval of `interval_s` seconds.

    All of them have the same `attributes`, named as in a search: `service`, `status`, `@http.code`.
    """

    source: str
    attributes: Mapping[str, Any]
    interval_s: int
    values: tuple[float | None, ...]
    span: Span = field(compare=False)


Fixture = MetricSeries | CheckSeries | EventSeries


@dataclass(frozen=True, slots=True)
class PlannedDowntime:
    """A downtime from `start` up to but not including `end`, in seconds of the test; `monitor` None means all."""

    monitor: str | None
    scope: str
    start: int
    end: int
    first_recovery: bool = True


@dataclass(frozen=True, slots=True)
class ExpectedState:
    """The expected state from `start` to `end` (both included), in seconds of the test."""

    start: int
    end: int
    state: State
    span: Span = field(compare=False)


@dataclass(frozen=True, slots=True)
class ExpectedNotification:
    """An expected notification between `start` and `end`; state, text and handles are checked only if given."""

    start: int
    end: int
    state: State | None
    contains: tuple[str, ...]
    handles: tuple[str, ...]
    span: Span = field(compare=False)


@dataclass(frozen=True, slots=True)
class Expectation:
    """What a test expects of a monitor, or of one group of it.

    Args:
        monitor: the monitor's key.
        group: the group's tags; None for the whole monitor, whose state is that of its worst group.
        states: the expected states.
        notifications: all expected notifications; None if they are not checked.
        never: states that must not occur.
        not_evaluated: whether NOT EVALUATED is expected.
        span: its place in the file.
    """

    monitor: str
    group: Group | None
    states: tuple[ExpectedState, ...]
    notifications: tuple[ExpectedNotification, ...] | None
    never: frozenset[State]
    not_evaluated: bool
    span: Span = field(compare=False)


@dataclass(frozen=True, slots=True)
class Case:
    """One test. It begins at `begins` (Unix seconds) and lasts `lasts_s` seconds."""

    name: str
    begins: int
    lasts_s: int
    fixtures: tuple[Fixture, ...]
    downtimes: tuple[PlannedDowntime, ...]
    expectations: tuple[Expectation, ...]
    span: Span = field(compare=False)


@dataclass(frozen=True, slots=True)
class TestFile:
    """A test file: the documents under test, and the tests."""

    __test__ = False  # pytest collects classes named Test…

    path: str
    documents: tuple[Document, ...]
    cases: tuple[Case, ...]
