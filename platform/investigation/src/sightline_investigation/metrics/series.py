"""The input of the analysis: series of requests on one grid of times."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Literal, NamedTuple

import numpy as np
from numpy.typing import NDArray

from sightline_investigation.model import Kind
from sightline_investigation.ranking import find_paths

Values = NDArray[np.float64]
Role = Literal["server", "consumer", "client", "producer", "other"]
"""`client` calls other services; queries to databases are `other`."""
ENTRIES: tuple[Role, ...] = ("server", "consumer")
INNER: tuple[Role, ...] = ("client", "producer", "other")
RESOURCE = "resource_name"
STATUS = "http.status_code"
PERCENTILE = "percentile"
"""The key of series whose mean duration is the percentile in question. Their values are resources, or empty."""
SLOW = "slow"
"""Likewise, of series whose errors are the requests that the question calls slow."""
_REGULAR_POINTS = 4
"""Fewer points may be evenly spaced by chance."""


class Peer(NamedTuple):
    """Whom calls went to. The kind `external` may also be a service under another name."""

    name: str
    kind: Kind


@dataclass(frozen=True, slots=True)
class Series:
    """The spans of an operation, or those with the tag `key:value`. `time_ms` is their total duration, or NaN."""

    service: str
    hits: Values
    errors: Values
    time_ms: Values
    operation: str = ""
    role: Role = "server"
    key: str = ""
    value: str = ""
    peer: Peer | None = None


class GaugeSeries(NamedTuple):
    """One of `resource_usage.GAUGES` for an instance; NaN without data."""

    service: str
    instance: str
    metric: str
    values: Values


class Split(NamedTuple):
    """The points of baseline and window. Those of the baseline need not be adjacent."""

    before: NDArray[np.intp]
    after: slice


@dataclass(frozen=True)
class Metrics:
    """Series of one environment, with `size` complete intervals of `step` milliseconds from `start` on.

    `libraries` are the services that only have the spans of calls, such as a database's client with a name of its own.
    `stores` has what to call the peers that are databases or caches.
    """

    start: int
    step: int
    size: int
    series: tuple[Series, ...] = ()
    calls: frozenset[tuple[str, str]] = frozenset()
    gauges: tuple[GaugeSeries, ...] = ()
    libraries: frozenset[str] = frozenset()
    stores: Mapping[str, str] = field(default_factory=dict)

    @cached_property
    def requests(self) -> dict[str, Series]:
        """All requests and messages that each service received."""
        entries = {service: self.select(service, ENTRIES) for service in sorted(self._by_service)}
        return {service: add_series(parts) for service, parts in entries.items() if parts}

    @cached_property
    def _by_service(self) -> dict[str, list[Series]]:
        parts = defaultdict(list)
        for series in self.series:
            parts[series.service].append(series)
        return parts

    def select(self, service: str, roles: Iterable[Role], key: str = "") -> list[Series]:
        """Return a series for each operation of a service, and for each value of the tag `key`."""
        return [series for series in self._by_service.get(service, ()) if series.role in roles and series.key == key]

    def group(self, service: str, key: str, operation: str = "") -> dict[str, Series]:
        """Return the requests of a service, or its spans of an inner operation, by the values of a tag."""
        groups = defaultdict(list)
        for series in self.select(service, INNER if operation else ENTRIES, key):
            if operation in {"", series.operation}:
                groups[series.value].append(series)
        return {value: add_series(groups[value]) for value in sorted(groups)}

    def list_callers(self, service: str) -> list[str]:
        """Return the callers of a service that have series."""
        return sorted(caller for caller, callee in self.calls if callee == service and caller in self.requests)

    def find_upstream(self, services: Iterable[str]) -> list[str]:
        """Return the services and all that depend on them, the nearest first."""
        return list(find_paths(((callee, caller) for caller, callee in self.calls), services))

    def time_at(self, index: int) -> int:
        """Return the start of an interval."""
        return self.start + index * self.step

    def trim(self) -> Metrics:
        """Return the series from their first request on, at the interval at which they were sent."""
        filled = np.flatnonzero(sum((series.hits for series in self.series), np.zeros(self.size)))
        if not filled.size:
            return self
        stride = int(np.gcd.reduce(np.diff(filled))) if filled.size >= _REGULAR_POINTS else 1
        kept = slice(int(filled[0]), None, stride)
        return Metrics(
            self.time_at(kept.start),
            self.step * stride,
            len(range(self.size)[kept]),
            tuple(replace(s, hits=s.hits[kept], errors=s.errors[kept], time_ms=s.time_ms[kept]) for s in self.series),
            self.calls,
            tuple(gauge._replace(values=gauge.values[kept]) for gauge in self.gauges),
            self.libraries,
            self.stores,
        )


def add_series(parts: list[Series]) -> Series:
    """Return the sum, with the names of the first part."""
    hits, errors, time_ms = np.sum([(part.hits, part.errors, part.time_ms) for part in parts], axis=0)
    return replace(parts[0], hits=hits, errors=errors, time_ms=time_ms)


def divide(amounts: Values, counts: Values) -> Values:
    """Return the quotients; NaN where the count is zero."""
    return amounts / np.where(counts > 0, counts, np.nan)
