"""An SLO as sums of counters, and its events by version, whichever source has them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol

from sightline_core.errors import SightlineError
from sightline_core.quantities import join_names
from sightline_slo.canary.model import NO_VERSION, Counts, Points, Question, Trace

Terms = Mapping[Hashable, float]
"""A source's queries, each with its factor in a sum."""
JOURNEYS = "it counts journeys, which do not know the version that answers them"


class UnsplittableError(Exception):
    """Says why the events of an SLO cannot be divided among versions."""


@dataclass(frozen=True, slots=True)
class Range:
    """The time from `start` up to `end` in Unix seconds, which are multiples of `step`."""

    start: int
    end: int
    step: int


@dataclass(frozen=True, slots=True)
class Line:
    """The events that a query has counted for one group, by the start of each step. A missing tag is empty."""

    query: Hashable
    version: str
    endpoint: str
    env: str
    points: Mapping[int, float]


class Source(Protocol):
    """A server with metrics. The newest `late_s` seconds of its data may be incomplete."""

    name: str
    late_s: int

    def spell(self, version: str) -> str:
        """Return a version as it is stored."""

    def read(self, queries: Sequence[Any], times: Range, *, by_endpoint: bool) -> list[Line]:
        """Return the lines of some queries.

        Raises:
            SightlineError: the server did not answer, or a query failed.
            UnsplittableError: the server does not keep a tag that is needed, or has only other environments.
        """

    def find_trace(self, indicator: Indicator, question: Question, times: Range, endpoint: str) -> Trace | None:
        """Return a bad request of the new version, if possible of this endpoint; errors as in `read`."""


@dataclass(frozen=True, slots=True)
class Indicator:
    """What an SLO counts.

    Attributes:
        place: its environment or project, if that is known.
        services: the names of its service.
        measured: the services that its queries select.
        problem: why it cannot be judged; it then has no terms.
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


def add_terms(one: Terms, other: Terms, factor: float = 1) -> Terms:
    """Return `one + factor * other`, without the queries that cancel out."""
    sums = {query: one.get(query, 0) + factor * other.get(query, 0) for query in {**one, **other}}
    return {query: value for query, value in sums.items() if value}


def read_events(
    indicator: Indicator, version: str, times: Range, *, by_endpoint: bool = False
) -> dict[str, dict[str, Points]]:
    """Return the points of each endpoint and version. The new version has the user's spelling.

    Raises:
        SightlineError: the source failed, or has the events of several environments.
        UnsplittableError: a query has no versions.
    """
    source = indicator.source
    lines = source.read(list({**indicator.bad, **indicator.total}), times, by_endpoint=by_endpoint)
    _require_one_env(indicator, lines)
    _require_versions(indicator, lines)
    stored = source.spell(version)
    events: defaultdict[str, dict[str, dict[int, Counts]]] = defaultdict(dict)
    for line in lines:
        points = events[line.endpoint].setdefault(version if line.version == stored else line.version, {})
        bad_factor = indicator.bad.get(line.query, 0)
        total_factor = indicator.total.get(line.query, 0)
        for second, value in line.points.items():
            if times.start <= second < times.end:
                before = points.get(second, Counts())
                points[second] = Counts(before.bad + bad_factor * value, before.total + total_factor * value)
    return {endpoint: dict(versions) for endpoint, versions in events.items()}


def _require_one_env(indicator: Indicator, lines: Iterable[Line]) -> None:
    """The requests of a version in staging must not pass it in production."""
    envs = sorted({line.env for line in lines} - {""})
    if len(envs) > 1:
        why = f"it has events in {join_names(envs)}"
        fix = "give one of them to --env, or select it in the SLO's queries"
        raise SightlineError(f"the SLO `{indicator.key}` counts several environments", why=why, help=fix)


def _require_versions(indicator: Indicator, lines: Sequence[Line]) -> None:
    """If only the failures had no version, every version would look perfect."""
    tagged = {line.query for line in lines if line.version != NO_VERSION}
    untagged = {line.query for line in lines if line.version == NO_VERSION}
    if untagged and not (tagged & indicator.total.keys() and untagged & indicator.total.keys()):
        raise UnsplittableError("only some of its metrics have a version" if tagged else "its events have no version")
