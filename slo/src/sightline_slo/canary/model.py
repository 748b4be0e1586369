"""The question of a canary analysis, what it reads, and its report, which is also the JSON."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import StrEnum

MINUTE_S = 60
HOUR_S = 3600
DEFAULT_TOLERANCE = 3.0
"""In error budgets: the burn rate of a ticket."""
NO_VERSION = ""
"""The version of events that have no such tag."""


class Verdict(StrEnum):
    """What is known about the new version. Only a single SLO can be `NOT_JUDGED`."""

    WORSE = "worse"
    NO_WORSE = "no_worse"
    TOO_LITTLE_DATA = "too_little_data"
    NOT_JUDGED = "not_judged"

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


Points = Mapping[int, Counts]
"""By the Unix time at which a step begins. Good events may be counted a step after their total, so `bad` can be < 0."""
Versions = Mapping[str, Points]


def add_counts(parts: Iterable[Counts]) -> Counts:
    """Return the sum, with at least no and at most all events bad."""
    bad = 0.0
    total = 0.0
    for part in parts:
        bad += part.bad
        total += part.total
    total = max(total, 0.0)
    return Counts(min(max(bad, 0.0), total), total)


@dataclass(frozen=True, slots=True)
class Question:
    """What to judge.

    Attributes:
        since: the Unix time before which the rollout has not begun.
        tolerance: in error budgets.
        slos: the keys of the SLOs to judge; none for all.
        needs_stable: whether another version must run beside the new one, as it does in a canary of Argo Rollouts.
        alone_since: a version that had replaced all others before this Unix time is not new.
    """

    service: str
    version: str
    since: int
    tolerance: float = DEFAULT_TOLERANCE
    warm_up_s: int = MINUTE_S
    slos: tuple[str, ...] = ()
    needs_stable: bool = False
    alone_since: int = 0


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
        endpoint: the one with the most additional bad events.
        trace: a bad request of the new version.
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


@dataclass(frozen=True, slots=True)
class Report:
    """The verdict on a version. Times are Unix seconds.

    Attributes:
        verdict: never `not_judged`, which only a single SLO can be.
        summary: the answer as a sentence.
        tolerance: in error budgets.
        is_final: whether it is useless to wait for more data.
        first_seen: when the version sent its first event.
        start, end: the time whose events are counted.
        stable_versions: those that it is compared with.
        compared_with_before: whether it runs alone, and is compared with the hour before it.
        requests_needed: the most that an SLO needs.
        notes: what makes the answer weaker, or was not read.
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
