"""The question of a canary analysis, what it reads, and its report, which is also the JSON."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import StrEnum
from functools import lru_cache
from typing import NamedTuple

MINUTE_S = 60
HOUR_S = 3600
DEFAULT_TOLERANCE = 3.0
"""In error budgets: the burn rate of a ticket."""
DEFAULT_WAIT_S = 30 * MINUTE_S
NO_VERSION = ""
"""The version of events that have no such tag."""
RESTARTS = "restarts"
REDIRECTS = "3xx"
CLIENT_ERRORS = "4xx"
SERVER_ERRORS = "5xx"
STATUSES = (CLIENT_ERRORS, REDIRECTS, SERVER_ERRORS)
SILENT_ROUTES = "silent-routes"
DURATION = "duration"
SIGNALS = (RESTARTS, *STATUSES, SILENT_ROUTES, DURATION)


class Verdict(StrEnum):
    """What is known about the new version. Only an SLO or a signal can be `NOT_JUDGED`."""

    WORSE = "worse"
    NO_WORSE = "no_worse"
    TOO_LITTLE_DATA = "too_little_data"
    NOT_JUDGED = "not_judged"
    NO_HARM_FOUND = "no_harm_found"

    @property
    def words(self) -> str:
        """The verdict for a sentence."""
        return self.replace("_", " ")


@dataclass(frozen=True, slots=True)
class Counts:
    """The bad events, and all events."""

    bad: float = 0.0
    total: float = 0.0

    @property
    def ratio(self) -> float:
        """The share of bad events; 0 without events."""
        return self.bad / self.total if self.total else 0.0


share_counts = lru_cache(maxsize=4096)(Counts)
"""Like `Counts`. Most points of a large service have the same few small counts, which so take memory only once."""

Points = Mapping[int, Counts]
"""By the Unix time at which a step begins. Good events may be counted a step after their total, so `bad` can be < 0."""
Versions = Mapping[str, Points]


class Group(NamedTuple):
    """Where events were counted. What the source does not know is empty."""

    version: str
    route: str = ""
    instance: str = ""


Events = Mapping[Group, Points]


@dataclass(frozen=True, slots=True)
class Process:
    """An instance of a version, with the Unix times of its first and last report, and of its restarts."""

    version: str
    name: str
    first: int
    last: int
    restarts: tuple[int, ...] = ()


def add_counts(parts: Iterable[Counts]) -> Counts:
    """Return the sum, with at least no and at most all events bad."""
    bad = 0.0
    total = 0.0
    for part in parts:
        bad += part.bad
        total += part.total
    total = max(total, 0.0)
    return Counts(min(max(bad, 0.0), total), total)


def add_between(series: Iterable[Points], start: int, end: int) -> Counts:
    """Return the sum of the steps that begin from `start` and before `end`."""
    return add_counts(counts for points in series for second, counts in points.items() if start <= second < end)


def add_by_key(series: Iterable[tuple[str, Points]]) -> dict[str, Points]:
    """Return the sum of the series of each key, such as a version, step by step."""
    sums: defaultdict[str, dict[int, list[float]]] = defaultdict(dict)
    for key, points in series:
        own = sums[key]
        for second, counts in points.items():
            if pair := own.get(second):
                pair[0] += counts.bad
                pair[1] += counts.total
            else:
                own[second] = [counts.bad, counts.total]
    return {key: {second: share_counts(*pair) for second, pair in own.items()} for key, own in sums.items()}


def list_versions(events: Events) -> Versions:
    """Return the events of each version, over all its routes and instances."""
    return add_by_key((group.version, points) for group, points in events.items())


@dataclass(frozen=True, slots=True)
class Question:
    """What to judge.

    Attributes:
        since: the Unix time before which the rollout has not begun.
        tolerance: in error budgets.
        slos: the keys of the SLOs to judge; none for all.
        needs_stable: whether another version must run beside the new one, as it does in a canary of Argo Rollouts.
        alone_since: a version that had replaced all others before this Unix time is not new.
        version_label: the label or tag that has the version; empty to look for it.
        ignored: the `SIGNALS` that are switched off.
        step_since: the Unix time at which the rollout's present step began. Only later events can pass the version.
        deadline: the Unix time of the last look; None for `DEFAULT_WAIT_S` after the version's first request.
        pass_on_timeout: whether the last look lets a version go on in which no harm was found.
    """

    service: str
    version: str
    since: int
    tolerance: float = DEFAULT_TOLERANCE
    warm_up_s: int = MINUTE_S
    slos: tuple[str, ...] = ()
    needs_stable: bool = False
    alone_since: int = 0
    version_label: str = ""
    ignored: tuple[str, ...] = ()
    step_since: int | None = None
    deadline: int | None = None
    pass_on_timeout: bool = False

    def scale_tolerance(self, budget: float) -> float:
        """Return the tolerance of an SLO with this error budget, as a share of its events."""
        return round(self.tolerance * budget, 12)


@dataclass(frozen=True, slots=True)
class Endpoint:
    """The events of one route or resource."""

    name: str
    new: Counts
    stable: Counts


@dataclass(frozen=True, slots=True)
class Trace:
    """A bad request of the new version. `link` is empty if the address of the web application is not known."""

    id: str
    link: str


@dataclass(frozen=True, slots=True)
class SloResult:
    """The verdict of one SLO, and its evidence.

    Attributes:
        reason: why it is not judged, or has too little data.
        tolerance: by how much the new version's share of bad events may exceed the stable one's.
        burst: the mean number of bad events that the test expects together.
        outage_minutes: those in which the stable version was far worse than usual.
        requests_needed: the further requests that a version needs to pass, if it is as good as the stable one.
        endpoint: the one that is worse by itself, or else has the most additional bad events.
        trace: a bad request of the new version.
        ruled_out: with too little data, the smallest increase of the share of bad events that is ruled out so far.
        counted: the name of its bad events, such as `requests slower than 300 ms`; empty if none were read.
    """

    key: str
    verdict: Verdict
    reason: str = ""
    tolerance: float | None = None
    new: Counts = Counts()
    stable: Counts = Counts()
    burst: float | None = None
    outage_minutes: int = 0
    requests_needed: int | None = None
    endpoint: Endpoint | None = None
    trace: Trace | None = None
    ruled_out: float | None = None
    counted: str = ""


@dataclass(frozen=True, slots=True)
class Signal:
    """What is known beside the SLOs.

    Attributes:
        name: one of `SIGNALS`.
        verdict: `no_worse` if nothing was found, and `too_little_data` while a finding is unsettled.
        reason: the finding, or why it was not checked.
    """

    name: str
    verdict: Verdict
    reason: str = ""


@dataclass(frozen=True, slots=True)
class Report:
    """The verdict on a version. Times are Unix seconds.

    Attributes:
        verdict: never `not_judged`. `no_harm_found` is weaker than `no_worse`, and needs `--pass-on-timeout`.
        summary: the answer as a sentence.
        tolerance: in error budgets.
        is_final: whether it is useless to wait for more data.
        first_seen: when the version sent its first event.
        start, end: the time whose events are counted.
        stable_versions: those that it is compared with.
        compared_with_before: whether it runs alone, and is compared with the hour before it.
        requests_needed: the most that an SLO needs.
        notes: what makes the answer weaker, or was not read.
        forecast: if the traffic cannot reach a pass in time, what it can show.
    """

    service: str
    version: str
    verdict: Verdict
    summary: str
    tolerance: float
    is_final: bool
    slos: tuple[SloResult, ...] = ()
    first_seen: int | None = None
    start: int | None = None
    end: int | None = None
    stable_versions: tuple[str, ...] = ()
    compared_with_before: bool = False
    requests_needed: int | None = None
    notes: tuple[str, ...] = ()
    signals: tuple[Signal, ...] = ()
    forecast: str = ""
