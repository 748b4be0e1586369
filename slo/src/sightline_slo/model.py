"""The common model of SLOs, independent of the format of the spec and of the backend."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from math import inf
from typing import TYPE_CHECKING, Any

from sightline_core.durations import format_duration

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span
    from sightline_core.rules import Finding
    from sightline_slo.telemetry.otel import OtelRequests
    from sightline_slo.testing.notation import Series

GENERATED_KINDS = frozenset({"http", "kpi", "journey", "apm", "otel"})
"""The kinds of SLI whose queries Sightline writes."""
SERIES_HELP = "use steps of VALUExDURATION, such as 0x6h 20%x30m 0x2h"
"""The help for an invalid series of a test. It is here, because `testing.notation` loads numpy."""


class Backend(StrEnum):
    """The system that measures an SLO and alerts."""

    PROMETHEUS = "prometheus"
    DATADOG = "datadog"


class Severity(StrEnum):
    """How urgent an alert is: a page needs attention at once, a ticket can wait for working hours."""

    PAGE = "page"
    TICKET = "ticket"


@dataclass(frozen=True, slots=True)
class Query:
    """A query as written in the spec. `place` converts offsets in its text to locations in the file.

    PromQL contains `{{.window}}` in place of the window.
    """

    text: str
    place: Callable[[int, int], Span] = field(compare=False, repr=False)

    @property
    def span(self) -> Span:
        """The location of the query."""
        return self.place(0, len(self.text))


@dataclass(frozen=True, slots=True)
class Events:
    """An SLI that counts events: `total`, and either `bad` or `good`. The other one is None."""

    bad: Query | None
    good: Query | None
    total: Query

    @property
    def queries(self) -> tuple[Query, ...]:
        """All queries."""
        return tuple([query for query in (self.bad, self.good, self.total) if query is not None])


@dataclass(frozen=True, slots=True)
class Ratio:
    """An SLI with a query for the error ratio (`raw`), without the number of events."""

    error: Query

    @property
    def queries(self) -> tuple[Query, ...]:
        """The only query."""
        return (self.error,)


@dataclass(frozen=True, slots=True)
class TimeSlice:
    """An SLI that counts time: a slice of `slice_s` seconds is good if `query comparator threshold` is true."""

    query: Query
    comparator: str
    threshold: float
    slice_s: int
    is_down_without_data: bool = False

    @property
    def queries(self) -> tuple[Query, ...]:
        """The only query."""
        return (self.query,)


@dataclass(frozen=True, slots=True)
class Monitors:
    """An SLI for the uptime of Datadog monitors, given as IDs or `${monitor:key}`."""

    ids: tuple[str, ...]

    @property
    def queries(self) -> tuple[Query, ...]:
        """Empty, because the monitors have the queries."""
        return ()


Sli = Events | Ratio | TimeSlice | Monitors


@dataclass(frozen=True, slots=True)
class Requests:
    """The requests that an SLI counts, by patterns such as `GET /api/*`. Without `within_s`, failed ones are bad."""

    service: str
    within_s: float | None
    included: tuple[str, ...] = ()
    excluded: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Window:
    """A burn-rate alert, with a long and a short window.

    Args:
        name: such as `fast`, `medium` or `slow`.
        severity: the severity of the alert.
        long_s: the long window.
        short_s: the short window, which makes the alert recover soon after the errors end.
        burn_rate: the threshold. At a burn rate of 1, the budget is used up at the end of the period.
        budget_percent: the percentage of the period's budget that this burn rate uses within the long window.
    """

    name: str
    severity: Severity
    long_s: int
    short_s: int
    burn_rate: float
    budget_percent: float


@dataclass(frozen=True, slots=True)
class Alert:
    """The alerts of one severity. `notify` are handles such as `@pagerduty-shop`.

    They are `quiet` if a variable disables them or empties their handles, which is no mistake in one environment.
    """

    enabled: bool
    labels: Mapping[str, str]
    annotations: Mapping[str, str]
    notify: tuple[str, ...] = ()
    quiet: bool = False


@dataclass(frozen=True, slots=True)
class AlertMonitor:
    """What the Datadog monitor of an alert has instead of the generated values. The priority 0 stands for none."""

    name: str = ""
    message: str | None = None
    priority: int | None = None
    thresholds: Mapping[str, Any] = field(default_factory=dict)
    options: Mapping[str, Any] = field(default_factory=dict)
    comparator: str | None = None


@dataclass(frozen=True, slots=True)
class Timeframe:
    """A period that Datadog shows, such as `7d`, with its objective and its warning in percent."""

    period: str
    objective: float
    warning: float | None = None


@dataclass(frozen=True, slots=True)
class Guard:
    """The minimum number of events or failures in the long window for an alert, for services with low traffic."""

    min_events: int | None = None
    min_failures: int | None = None

    @property
    def is_set(self) -> bool:
        """Whether there is a minimum."""
        return self.min_events is not None or self.min_failures is not None


@dataclass(frozen=True, slots=True)
class Maintenance:
    """Planned downtime, which does not count: once, or repeatedly by `rrule`. `start` is Unix time."""

    rrule: str | None
    start: int
    duration_s: int
    timezone: str
    category: str
    description: str
    span: Span = field(compare=False)

    def occurrences(self, start: int, end: int) -> Iterator[int]:
        """Yield the start of each occurrence that overlaps [start, end), in Unix time."""
        if self.rrule is None:
            if self.start < end and self.start + self.duration_s > start:
                yield self.start
            return
        # Loaded here, because few specs have maintenance.
        from sightline_datadog.evaluate import recurrence

        # An occurrence that ends exactly at `start` does not overlap.
        yield from recurrence.occurrences(self.rrule, self.start, self.timezone, start - self.duration_s + 1, end)


@dataclass(frozen=True, slots=True)
class BudgetAlert:
    """An alert on the used part of the period's error budget, in percent."""

    used_percent: float
    severity: Severity


@dataclass(frozen=True, slots=True)
class TrafficAlert:
    """An alert for `within_s` seconds without any event. Datadog evaluates it `delay_s` late, for delayed metrics."""

    name: str
    severity: Severity
    within_s: int
    delay_s: int = 0
    runbook: str | None = None

    @property
    def within(self) -> str:
        """The time without events as a duration, such as `5m`."""
        return format_duration(self.within_s, "dhm")


@dataclass(frozen=True, slots=True)
class TimeRange:
    """An allowed range of a duration in seconds; both ends are included."""

    earliest_s: int
    latest_s: int

    def __contains__(self, value: int) -> bool:
        return self.earliest_s <= value <= self.latest_s

    def __str__(self) -> str:
        earliest = format_duration(self.earliest_s, "hm") if self.earliest_s else "0m"
        return f"{earliest}..{format_duration(self.latest_s, 'hm')}"


@dataclass(frozen=True, slots=True)
class Expectation:
    """The expected alerts of one severity.

    Args:
        fires: the time from the start of the errors to the first alert; None if there must be no alert.
        resets: the time from the end of the errors until all alerts have recovered; None for any time.
    """

    fires: TimeRange | None = None
    resets: TimeRange | None = None


@dataclass(frozen=True, slots=True)
class TestCase:
    """A test in a spec. Severities that are not in `expect` must not alert.

    `on` limits the test to one backend; None means all that measure the SLO.
    """

    __test__ = False  # otherwise pytest would collect it because of its name

    name: str
    traffic: Series
    errors: Series
    expect: Mapping[Severity, Expectation] = field(hash=False)
    span: Span = field(compare=False)
    on: Backend | None = None


@dataclass(frozen=True, slots=True)
class Suppression:
    """An accepted finding: its code, the reason, and the last day (an ISO date) or None."""

    code: str
    reason: str
    until: str | None
    span: Span = field(compare=False)

    @property
    def is_for_push(self) -> bool:
        """Whether it accepts a changed query without data, which only a plan finds."""
        return self.code == "DDP020"


@dataclass(frozen=True, slots=True)
class Places:
    """The locations of an SLO's fields, for findings. A missing field has the location of the SLO."""

    slo: Span
    name: Span
    objective: Span
    period: Span
    labels: Mapping[str, Span] = field(default_factory=dict)
    sli: Span | None = None
    windows: Span | None = None


@dataclass(frozen=True, slots=True)
class Slo:
    """A service level objective.

    Args:
        service: the service that it belongs to.
        name: unique within the service.
        objective: percent of good events, such as 99.9.
        period_s: the period in which the objective must be met.
        description: what users can rely on.
        labels: those of the file and of the SLO, which override them.
        sli: the service level indicator for each backend that has one.
        kind: the field of `sli:` in the spec, such as events, raw or http.
        alert_name: the name of the alerts.
        alerts: by severity.
        windows: the burn-rate alerts.
        placing: returns the locations of the fields.
        by: the labels whose values are measured separately.
        averaged: whether the error ratio of the period is a mean of ratios instead of the ratio of all events.
        budget_alert: the alert on the used part of the budget.
        datadog_ids: the existing objects that it was imported from: the ID of `slo`, of each monitor by its key without
            the SLO's, such as `page-fast`, and of each correction, such as `correction-1`.
        traffic_alert: the alert on missing events; only SLIs that count events have one.
        requests: what an `http`, `apm` or `otel` SLI counts, for those who measure it without its queries.
        title: the name in Datadog; empty for the generated one.
        warning: the percentage below which Datadog shows a warning.
        timeframes: the periods that Datadog shows besides the primary one.
        monitors: by their names in `datadog_ids`.
        tagged_services: see `service_tags`; empty for `service`.
        name_suffix: the environment, which the generated names in Datadog contain; empty if there is only one.
        skipped_tests: the number of tests that are for other environments.
        combine: whether one Datadog monitor pages for all paging windows.
        impact: what users suffer while the budget burns; empty for a generated sentence.
        evaluation_delay_s: how long its Datadog monitors wait for late points; None for the default of its metrics.
        environment: what tells its series in Prometheus from those of the same SLO in other environments.
        owns_unlabelled: whether the series without an environment are its own history, because there is no other one.
        otel: the series that an `otel` SLI counts.
        metricsql: whether its queries for Prometheus are VictoriaMetrics' MetricsQL, which is passed on unchecked.
        kpis: the business KPIs that suffer when it burns, as values of the tag `sightline_kpi`.
        foreign_events: why it may count the events of another environment.
        has_jaeger: whether its project names a Jaeger, so that its pages can be investigated.
        can_suppress: whether the format of its spec has `suppress:`.
    """

    service: str
    name: str
    objective: float
    period_s: int
    description: str
    labels: Mapping[str, str]
    sli: Mapping[Backend, Sli]
    kind: str
    alert_name: str
    alerts: Mapping[Severity, Alert]
    windows: tuple[Window, ...]
    placing: Callable[[], Places] = field(compare=False, repr=False)
    by: tuple[str, ...] = ()
    guard: Guard = Guard()
    maintenance: tuple[Maintenance, ...] = ()
    owner: str | None = None
    runbook: str | None = None
    averaged: bool = False
    budget_alert: BudgetAlert | None = None
    tests: tuple[TestCase, ...] = ()
    suppressions: tuple[Suppression, ...] = ()
    datadog_ids: Mapping[str, str] = field(default_factory=dict)
    traffic_alert: TrafficAlert | None = None
    requests: Requests | None = field(default=None, compare=False)
    title: str = ""
    warning: float | None = None
    timeframes: tuple[Timeframe, ...] = ()
    monitors: Mapping[str, AlertMonitor] = field(default_factory=dict)
    tagged_services: tuple[str, ...] = ()
    name_suffix: str = ""
    skipped_tests: int = 0
    combine: bool = False
    impact: str = ""
    evaluation_delay_s: int | None = None
    environment: str = ""
    owns_unlabelled: bool = False
    otel: OtelRequests | None = field(default=None, compare=False)
    metricsql: bool = False
    kpis: tuple[str, ...] = ()
    foreign_events: Finding | None = field(default=None, compare=False)
    has_jaeger: bool = False
    can_suppress: bool = field(default=False, compare=False)

    @property
    def promql_sli(self) -> Sli | None:
        """The SLI for Prometheus, unless its queries are MetricsQL."""
        return None if self.metricsql else self.sli.get(Backend.PROMETHEUS)

    @property
    def service_tags(self) -> tuple[str, ...]:
        """The names of the service in Datadog's tags and gates, first that in APM."""
        return self.tagged_services or (self.service,)

    @property
    def datadog_fields(self) -> list[str]:
        """The fields of the spec that are set, and that only shape the objects in Datadog."""
        return [name for name in ("title", "warning", "timeframes", "monitors", "kpis") if getattr(self, name)]

    @property
    def places(self) -> Places:
        """The locations of the fields, only determined when they are needed."""
        return self.placing()

    @property
    def key(self) -> str:
        """The ID of the SLO, such as `payments-payment-success`."""
        return f"{self.service}-{self.name}"

    @property
    def period(self) -> str:
        """The period as a duration, such as `30d`."""
        return format_duration(self.period_s)

    @property
    def budget(self) -> float:
        """The ratio of events that may be bad: 0.001 for 99.9."""
        # Rounded, because 1 - 99.9/100 is 0.0010000000000000009.
        return round(1 - self.objective / 100, 12)

    @property
    def highest_burn_rate(self) -> float:
        """The burn rate if all events are bad; infinite for an objective of 100."""
        return round(100 / (100 - self.objective), 6) if self.objective < 100 else inf

    @property
    def alerting_windows(self) -> tuple[Window, ...]:
        """The windows whose alerts are enabled and can fire."""
        return tuple(
            window for window in self.windows if self.alerts[window.severity].enabled and self.is_reachable(window)
        )

    @property
    def used_alerts(self) -> list[Alert]:
        """The alerts of each severity that is enabled, or that the alert on missing events has."""
        traffic = self.traffic_alert.severity if self.traffic_alert else None
        return [alert for severity, alert in self.alerts.items() if alert.enabled or severity is traffic]

    def is_reachable(self, window: Window) -> bool:
        """Whether the burn rate of a window can be exceeded."""
        return window.burn_rate < self.highest_burn_rate


@dataclass(frozen=True, slots=True)
class KubernetesMeta:
    """The metadata of the Kubernetes object that a spec was read from."""

    name: str
    namespace: str
    labels: Mapping[str, str]
    annotations: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Spec:
    """The SLOs of one YAML document. `object_labels` are those that the project gives to each PrometheusRule."""

    dialect: str
    slos: tuple[Slo, ...]
    labels: Mapping[str, str]
    file: str
    kubernetes: KubernetesMeta | None = None
    object_labels: Mapping[str, str] = field(default_factory=dict)
