"""The question, the changes that were found, and the report, whose fields are those of the JSON.

Times are Unix milliseconds. All strings may hold text from telemetry, so every output must escape them.
"""

from dataclasses import dataclass
from typing import Literal

from sightline_core import time_options

Signal = Literal[
    "errors", "no_answer", "self_time", "network", "latency", "calls", "logs", "cpu", "memory", "traffic", "version"
]
Unit = Literal["ratio", "ms", "per_second", "per_request", "cores", "bytes"]
Measure = Literal["errors", "latency"]
Kind = Literal["service", "database", "cache", "queue", "external", "node", "zone", "tenant"]
Verdict = Literal["cause", "unchanged", "unknown"]
DegradationKind = Literal["errors", "refusals", "latency", "silence"]
ChangeKind = Literal["release", "flag", "configuration", "kubernetes", "traffic", "restart"]

MAX_TIME_MS = time_options.MAX_TIME_MS
"""The latest time that a question may name."""


@dataclass(frozen=True, slots=True)
class Window:
    """A time range, without its end."""

    start: int
    end: int

    @property
    def seconds(self) -> float:
        """The length."""
        return (self.end - self.start) / 1000


@dataclass(frozen=True, slots=True)
class Event:
    """An entry of the timeline. A `deployment` is a release. Only the watcher has `cause`: when it named one."""

    at: int
    kind: Literal["alert", "deployment", "change", "onset", "error", "recovery", "cause"]
    text: str
    service: str = ""
    env: str = ""


@dataclass(frozen=True, slots=True)
class Degradation:
    """A time in which a route was clearly worse than usual. `refusals` are statuses 4xx.

    Attributes:
        route: empty for the whole service.
        earliest: when it can have begun: a few healthy requests do not show that all was well.
        end: that of its last bad interval.
        has_ended: healthy requests have followed.
    """

    service: str
    route: str
    kind: DegradationKind
    earliest: int
    start: int
    end: int
    has_ended: bool


@dataclass(frozen=True, slots=True)
class Episode:
    """The `degradations` that began together. Its other fields mean the same as theirs."""

    earliest: int
    start: int
    end: int
    has_ended: bool
    degradations: tuple[Degradation, ...]

    @property
    def kinds(self) -> set[DegradationKind]:
        """Its symptoms."""
        return {row.kind for row in self.degradations}


@dataclass(frozen=True, slots=True)
class ChangeEvent:
    """Something that was done to the system. A `Change`, in contrast, is a measurement.

    In a `restart`, all instances of a service were replaced, and no other change says why. A crash looks the same.

    Attributes:
        at: when it began to take effect.
        service: the one that it was done to; empty if that is not known. A change of several is listed for each.
        name: of the flag, the setting or the Kubernetes object; empty for the other kinds.
        value: the new version, variant or rate, if it is known. `previous` is the one before.
        link: to its commit, pipeline or page. It is an HTTP URL from outside, or empty.
        finished_at: when a rollout ended.
        seen: telemetry shows it, so its time is exact.
        replaced_at: when its value went out of use, or the same thing was changed again.
        replaced_by: the value that followed, if it is known.
    """

    kind: ChangeKind
    at: int
    service: str
    name: str = ""
    value: str = ""
    previous: str = ""
    author: str = ""
    commit: str = ""
    link: str = ""
    env: str = ""
    finished_at: int | None = None
    seen: bool = False
    replaced_at: int | None = None
    replaced_by: str = ""

    @property
    def subject(self) -> tuple[ChangeKind, str, str]:
        """What was changed."""
        return self.kind, self.service, self.name

    @property
    def ended_at(self) -> int:
        """When it had taken full effect."""
        return max(self.at, self.finished_at or 0)


@dataclass(frozen=True, slots=True)
class Question:
    """What to explain.

    Attributes:
        services: those with the symptom; empty for the whole system.
        env: empty lets the source choose, and name its choice.
        start: None lets the analysis find the onset.
        end: None is now, or the end of the data in files.
        symptom: what the alerts measure, if it is known.
        events: the alerts.
        route: the alerts' route, as metrics are tagged with it: `/orders/:id`.
        percentile: the percentile of latency that the alerts measure, such as 0.99.
        slow_ms: the duration from which the alerts count a request as slow.
        kpis: the business KPIs that the alerts name, as values of the tag `sightline_kpi`.
        reported_changes: what pipelines and other systems have reported to the source; None if it has no such reports.
        journeys: the journeys and probes whose failures the alerts are about.
        still_fires: the alerts are about now. If the fault with which they began has ended, a later one is explained.
    """

    services: tuple[str, ...] = ()
    env: str = ""
    start: int | None = None
    end: int | None = None
    symptom: Literal["errors", "latency", ""] = ""
    events: tuple[Event, ...] = ()
    route: str = ""
    percentile: float | None = None
    slow_ms: float | None = None
    kpis: tuple[str, ...] = ()
    reported_changes: tuple[ChangeEvent, ...] | None = None
    journeys: tuple[str, ...] = ()
    still_fires: bool = True

    @property
    def is_alerting(self) -> bool:
        """Whether an alert fires."""
        return any(event.kind == "alert" for event in self.events)


@dataclass(frozen=True, slots=True)
class Chart:
    """Values from `start` on, one for each `step` milliseconds; None without data."""

    title: str
    unit: Unit
    start: int
    step: int
    values: tuple[float | None, ...]


@dataclass(frozen=True, slots=True)
class Change:
    """One measure that differs between baseline and window.

    Attributes:
        service: the service, dependency or place that it points to.
        text: what was measured, without the figures: "self time of GET /stock".
        before: None without a baseline.
        score: how clear it is. From 1 on, chance does not explain it; overwhelming evidence is near 10.
        suffers_from: the services whose own changes would explain this one.
    """

    service: str
    signal: Signal
    text: str
    before: float | None
    after: float
    unit: Unit
    score: float
    operation: str = ""
    suffers_from: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class TagValue:
    """A tag value that sets bad requests apart, with its share of them and of the others.

    `service` is the one whose spans have the tag; for a dependency, that is its caller.
    """

    key: str
    value: str
    bad: float
    others: float
    service: str = ""


@dataclass(frozen=True, slots=True)
class ExampleSpan:
    """A span that shows a change. IDs are hexadecimal."""

    trace_id: str
    span_id: str
    service: str
    resource: str
    at: int
    duration_ms: float
    error: str = ""
    link: str = ""


@dataclass(frozen=True, slots=True)
class ExampleLog:
    """A log line that shows a change."""

    at: int
    service: str
    level: str
    message: str
    trace_id: str = ""


@dataclass(frozen=True, slots=True)
class FailedRun:
    """A run of a journey or a probe. It has only `journey` if an alert fires, but no record of a run was found.

    Attributes:
        step: the one that failed; empty if the run failed outside of its steps.
        reason: how the target failed, such as `status` or `slowness`; empty if that is not known.
        traced: whether spans of the target were found in its trace.
        in_step: false if `deepest_error` may belong to another step or try.
    """

    journey: str
    run_id: str = ""
    at: int | None = None
    step: str = ""
    error: str = ""
    reason: str = ""
    status: int | None = None
    traced: bool = False
    deepest_error: ExampleSpan | None = None
    in_step: bool = True
    link: str = ""


@dataclass(frozen=True, slots=True)
class Bottleneck:
    """The largest part of an endpoint's time in the window, as a clause in which names are between backticks."""

    service: str
    endpoint: str
    text: str


@dataclass(frozen=True, slots=True)
class Cause:
    """A service, dependency or place with its changes, the most telling first.

    Attributes:
        service: the name of a service, the address of a dependency, or the node, zone or tenant; `kind` says which.
        score: orders the causes, and is no probability. It is 0 if only the trace of a failed run shows the cause.
        path: leads from the service with the symptom to it.
        share: the part of the additional failures or time that arises here; `measure` says of which. It is None if
            no symptom rose, or none could be divided.
        action: what to look at or undo first.
        statement: of a database or cache, the one that fails or waits most; of a service, the one that it repeats.
        client: of a database or cache, the heaviest client that is new or has multiplied its calls.
        trigger: the change that set it off.
        store: the kind and name of a database, cache or queue, if they are known.
        ended_at: when its requests were healthy again.
        began_earlier: it is the cause of an earlier episode, which still lasts.
        bottleneck: of the endpoint that it slows most.
    """

    service: str
    title: str
    score: float
    changes: tuple[Change, ...]
    path: tuple[str, ...] = ()
    tags: tuple[TagValue, ...] = ()
    trace: ExampleSpan | None = None
    log: ExampleLog | None = None
    charts: tuple[Chart, ...] = ()
    link: str = ""
    kind: Kind = "service"
    share: float | None = None
    measure: Measure | None = None
    confidence: Literal["likely", "possible"] = "possible"
    action: str = ""
    statement: str = ""
    client: str = ""
    trigger: ChangeEvent | None = None
    store: str = ""
    ended_at: int | None = None
    began_earlier: bool = False
    bottleneck: Bottleneck | None = None


@dataclass(frozen=True, slots=True)
class Symptom:
    """A measure of the requests in question that rose.

    Attributes:
        text: what was measured, without the figures: "p99 latency of checkout".
        before: None without a baseline.
        unexplained: the part of the rise that none of the named causes accounts for.
        estimated: the shares come from metrics, which do not say which call belongs to which request.
        service: the one whose figures these are.
    """

    measure: Measure
    text: str
    before: float | None
    after: float
    unit: Unit
    unexplained: float = 1
    estimated: bool = False
    service: str = ""


@dataclass(frozen=True, slots=True)
class Requests:
    """The requests of a service in a time range.

    Attributes:
        latency_ms: the mean; None without requests.
        abandoned: those whose client left before they were late. They are no `errors`, and only spans show them.
        refused: those with status 4xx that are no `errors`.
    """

    count: float
    errors: float
    per_second: float
    latency_ms: float | None
    abandoned: float = 0
    refused: float = 0


@dataclass(frozen=True, slots=True)
class Impact:
    """The requests of a service with the symptom; `before` is None without a baseline."""

    service: str
    before: Requests | None
    after: Requests
    charts: tuple[Chart, ...] = ()


@dataclass(frozen=True, slots=True)
class Loss:
    """A business KPI of an SLO in question. `before` and `after` are its rates a minute, in baseline and window.

    `shortfall` is how much less the window has than the baseline's rate would have given; negative if it has more.
    """

    kpi: str
    before: float
    after: float
    shortfall: float


@dataclass(frozen=True, slots=True)
class Gap:
    """Something that was not compared, or only in part, and why: "logs", "none in the baseline"."""

    signal: str
    reason: str


@dataclass(frozen=True, slots=True)
class Report:
    """The answer.

    Attributes:
        verdict: `unchanged` if no symptom rose and no alert fires. `unknown` if there is too little to compare, or a
            symptom without a cause; `missing` then says why.
        onset: when the change began, if the analysis found that itself.
        causes: at most three, the best first.
        affected: the services that only suffer from a cause.
        symptoms: what rose, the most important first.
        other_changes: those that explain no symptom, such as a release that only logs more.
        nearby_changes: what was done shortly before or in the window, and is no cause's trigger.
        searched: where triggers were looked for, such as "deployments".
        failed_run: the newest of the journeys in question.
        episodes: those from the baseline on.
        left_out: the times before the window that were not healthy, and are no part of the baseline.
    """

    verdict: Verdict
    env: str
    window: Window
    baseline: Window | None
    onset: int | None = None
    impact: tuple[Impact, ...] = ()
    causes: tuple[Cause, ...] = ()
    affected: tuple[str, ...] = ()
    missing: tuple[Gap, ...] = ()
    timeline: tuple[Event, ...] = ()
    link: str = ""
    symptoms: tuple[Symptom, ...] = ()
    other_changes: tuple[Change, ...] = ()
    nearby_changes: tuple[ChangeEvent, ...] = ()
    searched: tuple[str, ...] = ()
    losses: tuple[Loss, ...] = ()
    failed_run: FailedRun | None = None
    episodes: tuple[Episode, ...] = ()
    left_out: tuple[Window, ...] = ()


@dataclass(frozen=True, slots=True)
class Summary:
    """What every output begins with: what users suffer, the cause with its trigger, and what to do."""

    impact: str
    cause: str
    action: str

    @property
    def parts(self) -> tuple[tuple[str, str], ...]:
        """The three texts, each after its label."""
        return ("Impact", self.impact), ("Cause", self.cause), ("Action", self.action)
