"""An SLO as sums of counters, and what the canary needs from the source that has them."""

from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol

from sightline_slo.canary.model import Process, Question, Trace
from sightline_slo.canary.wording import FAILED

Terms = Mapping[Hashable, float]
"""A source's queries, each with its factor in a sum."""
JOURNEYS = "it counts journeys, which do not know the version that answers them"


class UnsplittableError(Exception):
    """Says why the events of an SLO cannot be divided among versions."""


class NoVersionError(UnsplittableError):
    """No event has a version."""


@dataclass(frozen=True, slots=True)
class Range:
    """The time from `start` up to `end` in Unix seconds, which are multiples of `step`."""

    start: int
    end: int
    step: int


@dataclass(frozen=True, slots=True)
class Line:
    """The events that a query has counted for one group, by the start of each step. A missing tag is empty.

    `status` is a class, such as `4xx`.
    """

    query: Hashable
    version: str
    endpoint: str
    env: str
    points: Mapping[int, float]
    status: str = ""
    instance: str = ""


@dataclass(frozen=True, slots=True)
class Layout:
    """The labels by which a source can group the events of an SLO.

    Attributes:
        versions: those with the version; the first that a series has counts.
        details: those with the environment, the route and the status.
        instances: those that tell instances apart.
        size: at most so many groups have events.
        advice: how to find the version, if no series has it yet.
        is_hopeless: whether another label has the version, so that waiting is useless.
        from_target_info: whether the version is in that metric.
        from_proxy: whether a proxy counts the events, which probes do not pass through.
    """

    versions: tuple[str, ...] = ()
    details: tuple[str, ...] = ()
    instances: tuple[str, ...] = ()
    size: int = 0
    advice: str = ""
    is_hopeless: bool = False
    from_target_info: bool = False
    from_proxy: bool = False


@dataclass(frozen=True, slots=True)
class SlowRequests:
    """The terms that count the requests that take longer than a limit."""

    limit_s: float
    terms: Terms


class Source(Protocol):
    """A server with metrics. The newest `late_s` seconds of its data may be incomplete.

    Its methods raise a `SightlineError` if the server did not answer or a query failed, and an `UnsplittableError` if
    it does not keep a tag that is needed, or has only other environments.
    """

    name: str
    late_s: int

    def spell(self, version: str) -> str:
        """Return a version as it is stored."""

    def find_layout(self, query: Any, question: Question, now: int) -> Layout:
        """Return the labels that a query's series have had in the last hour."""

    def read(self, queries: Sequence[Any], times: Range, layout: Layout) -> list[Line]:
        """Return the lines of some queries."""

    def read_processes(self, indicator: Indicator, question: Question, times: Range, layout: Layout) -> list[Process]:
        """Return the instances of the service, as far as the source knows them."""

    def select_slow(self, indicator: Indicator, end: int, find_limit: Callable[[float], float]) -> SlowRequests | None:
        """Return the timed requests beyond a limit, or the next bound of a bucket; None if they cannot be counted.

        `find_limit` gives the limit for the 99th percentile of the hour before the Unix time `end`, both in seconds.
        """

    def find_trace(self, indicator: Indicator, question: Question, times: Range, endpoint: str) -> Trace | None:
        """Return a bad request of the new version, if possible of this endpoint."""


@dataclass(frozen=True, slots=True)
class Indicator:
    """What an SLO counts.

    Attributes:
        place: its environment or project, if that is known.
        services: the names of its service.
        measured: the services that its queries select.
        problem: why it cannot be judged; it then has no terms.
        requests: counts its requests with their status, also those that `total` leaves out for their status.
        timed: counts these requests in a histogram of their durations, which need not exist.
        seconds: adds up those durations.
        counted: the name of what `bad` counts.
    """

    key: str
    place: str
    services: frozenset[str]
    source: Source
    budget: float = 0.0
    bad: Terms = field(default_factory=dict)
    total: Terms = field(default_factory=dict)
    measured: frozenset[str] = frozenset()
    problem: str = ""
    requests: Terms = field(default_factory=dict)
    timed: Terms = field(default_factory=dict)
    seconds: Terms = field(default_factory=dict)
    counted: str = FAILED


def add_terms(one: Terms, other: Terms, factor: float = 1) -> Terms:
    """Return `one + factor * other`, without the queries that cancel out."""
    sums = {query: one.get(query, 0) + factor * other.get(query, 0) for query in {**one, **other}}
    return {query: value for query, value in sums.items() if value}
