"""What a run measures, in bounded memory. Each worker sends what is new, and the master adds it up."""

import math
import re
from collections import Counter
from collections.abc import Iterable
from copy import deepcopy
from dataclasses import astuple, dataclass, field, replace
from fractions import Fraction
from typing import Any

from sightline_synthetics.load.timeline import Interval, Timeline

MAX_ENDPOINTS = 500
MAX_GROUPS = 100
"""The further endpoints, in whose names the IDs are masked."""
MAX_ERRORS = 100
MAX_TEXT = 300
ON_TIME_S = 0.01
OTHER = "(other)"
"""The name for endpoints and errors beyond the limits."""
SETUP = "set-up and tear-down"
WARM_UP = "warm-up"
_SEGMENT_WITH_ID = re.compile(r"(?<=/)(?!v[0-9]+(?:/|$))[^/0-9]*[0-9][^/]*")


@dataclass(slots=True)
class Timings:
    """The requests of an endpoint.

    Each time is counted at the next 0.01 ms below 10 ms, 0.1 ms below a second, and 1 ms above. It is never rounded
    down, so a percentile is above a limit in whole milliseconds exactly if that of the raw times is.

    Attributes:
        counts: the number of requests by their time in microseconds.
        slowest_trace: the trace ID of the slowest request; empty if it had none.
        diverted: the requests that a redirect kept from their page. They have failed, and have no time.
    """

    requests: int = 0
    failures: int = 0
    sum_ms: float = 0.0
    max_ms: float = 0.0
    slowest_trace: str = ""
    counts: Counter[int] = field(default_factory=Counter)
    diverted: int = 0

    def add(self, ms: float | None, *, failed: bool = False, trace: str = "") -> None:
        """Count a request; `ms` is None if it has no time, which locust allows."""
        self.requests += 1
        self.failures += failed
        if ms is not None:
            self.add_time(ms, 1, trace)

    def add_time(self, ms: float, count: int, trace: str = "") -> None:
        """Count a time, but no request."""
        self.counts[_round_up(ms)] += count
        self.sum_ms += ms * count
        if ms > self.max_ms:
            self.max_ms, self.slowest_trace = ms, trace

    def merge(self, other: Timings) -> None:
        """Count the requests of `other`, too."""
        self.requests += other.requests
        self.failures += other.failures
        self.diverted += other.diverted
        self.sum_ms += other.sum_ms
        self.counts.update(other.counts)
        if other.max_ms > self.max_ms:
            self.max_ms, self.slowest_trace = other.max_ms, other.slowest_trace

    @property
    def fail_ratio(self) -> float:
        """The share of failed requests; 0 without requests."""
        return self.failures / self.requests if self.requests else 0.0

    @property
    def mean_ms(self) -> float:
        """The mean time; 0 without times."""
        return self.sum_ms / self.counts.total() if self.counts else 0.0

    def percentile(self, percent: float) -> float:
        """Return the least time in ms that `percent` of the requests did not exceed (nearest rank); 0 without times."""
        # A fraction, because 99.9 % of 1000 is more than 999 in floating point.
        rank = math.ceil(Fraction(str(percent)) * self.counts.total() / 100)
        for microseconds in sorted(self.counts):
            rank -= self.counts[microseconds]
            if rank <= 0:
                return min(microseconds / 1000, self.max_ms)
        return 0.0

    def pack(self) -> list[Any]:
        """Return the values as lists, for a message."""
        counts = list(self.counts.items())
        return [self.requests, self.failures, self.sum_ms, self.max_ms, self.slowest_trace, counts, self.diverted]

    @classmethod
    def unpack(cls, packed: list[Any]) -> Timings:
        """Read what `pack` returned."""
        requests, failures, sum_ms, max_ms, trace, counts, diverted = packed
        return cls(requests, failures, sum_ms, max_ms, trace, Counter(dict(counts)), diverted)


@dataclass(slots=True)
class Visits:
    """The visits of a run; a visit is one run of a task.

    Attributes:
        missed: were due, but no user started them in time.
        unfinished: were cut off at the end.
        occupied_s: the sum of the times from the start of a visit until its user was free again.
        longest_s: the longest of these times.
        late: started more than `ON_TIME_S` after they were due.
        late_by_generator: those of them for which a user was free, but the process did not run.
        max_delay_s: the longest time from when a visit was due until it started.
        warming_up: those of the started visits that were due in the warm-up.
    """

    started: int = 0
    missed: int = 0
    unfinished: int = 0
    occupied_s: float = 0.0
    longest_s: float = 0.0
    late: int = 0
    late_by_generator: int = 0
    max_delay_s: float = 0.0
    warming_up: int = 0

    @property
    def asked(self) -> int:
        """The number of visits that were due."""
        return self.started + self.missed

    @property
    def judged(self) -> int:
        """The number of visits that were due after the warm-up. Only those can count as missed."""
        return self.asked - self.warming_up

    def merge(self, other: Visits) -> None:
        """Count what `other` counted, too."""
        self.started += other.started
        self.missed += other.missed
        self.unfinished += other.unfinished
        self.occupied_s += other.occupied_s
        self.longest_s = max(self.longest_s, other.longest_s)
        self.late += other.late
        self.warming_up += other.warming_up
        self.late_by_generator += other.late_by_generator
        self.max_delay_s = max(self.max_delay_s, other.max_delay_s)


@dataclass(slots=True)
class Errors:
    """How often each error occurred, with the trace ID of one occurrence, by its place and message."""

    found: dict[tuple[str, str], tuple[int, str]] = field(default_factory=dict)

    def add(self, place: str, message: str, count: int = 1, trace: str = "") -> None:
        """Count an error."""
        key = (_clean(place), _clean(message))
        if key not in self.found and len(self.found) >= MAX_ERRORS:
            key = (OTHER, OTHER)
        before, first_trace = self.found.get(key, (0, ""))
        self.found[key] = (before + count, first_trace or trace)

    def rank(self) -> list[tuple[str, str, int, str]]:
        """Return place, message, count and trace ID of each error, the most frequent first."""
        return sorted(((*key, *value) for key, value in self.found.items()), key=lambda row: (-row[2], row))


@dataclass(slots=True)
class Tally:
    """The measurements of a run, or of a part of it.

    Attributes:
        named: the endpoints of thresholds, which never count as `OTHER`.
        endpoints: the requests by method and name.
        failures: the errors of requests.
        exceptions: the exceptions that tasks raised.
        left_out: the requests of `SETUP` and `WARM_UP`, which are not among `endpoints`.
        redirects: where the requests of endpoints ended, if that is another page.
    """

    named: frozenset[str] = frozenset()
    endpoints: dict[tuple[str, str], Timings] = field(default_factory=dict)
    visits: Visits = field(default_factory=Visits)
    timeline: Timeline = field(default_factory=Timeline)
    failures: Errors = field(default_factory=Errors)
    exceptions: Errors = field(default_factory=Errors)
    left_out: dict[str, Tally] = field(default_factory=dict)
    redirects: Errors = field(default_factory=Errors)

    def add_request(
        self,
        at_s: float,
        method: str,
        name: str,
        ms: float | None,
        *,
        error: str = "",
        trace: str = "",
        phase: str = "",
        diverted: bool = False,
    ) -> None:
        """Count a request, which failed if it has an `error`. A time that is negative or not finite is left out.

        With a `phase`, it is only in the timeline's totals, the errors and `left_out`.
        """
        ms = float(ms) if ms is not None and math.isfinite(ms) and ms >= 0 else None
        tally = self._find_phase(phase) if phase else self
        timings = tally.find(_clean(method), _clean(name))
        timings.add(ms, failed=bool(error), trace=trace)
        timings.diverted += diverted
        self.timeline.add(at_s, Interval(0, 1, int(bool(error)), ms or 0.0, ms or 0.0))
        if ms is not None:
            tally.timeline.add(at_s, _build_judged(ms, 1))
        if error:
            self.failures.add(f"{method} {name}", error, trace=trace)

    def add_visit(self, at_s: float, delay_s: float = 0.0, *, stalled: bool = False) -> None:
        """Count the start of a visit; `stalled` says that its delay is the generator's."""
        late = int(delay_s > ON_TIME_S)
        self.visits.merge(Visits(1, late=late, late_by_generator=late if stalled else 0, max_delay_s=delay_s))
        self.timeline.add(at_s, Interval(visits=1, late=late))

    def add_missed(self, at_s: float, method: str, name: str, ms: float, count: int) -> None:
        """Count the wait of missed visits among the times of an endpoint."""
        # A missed visit sends no request, but leaving it out would make the percentiles look better than they are.
        self.find(_clean(method), _clean(name)).add_time(ms, count)
        self.timeline.add(at_s, _build_judged(ms, count))

    def judge_setup(self) -> Tally:
        """Return a tally in which the requests of `SETUP` count, in place of those of the tasks."""
        setup = self.left_out[SETUP]
        timeline = deepcopy(self.timeline)
        timeline.merge_packed(setup.timeline.pack())
        return replace(self, endpoints=setup.endpoints, timeline=timeline, left_out={})

    def sum_all(self) -> Timings:
        """Return the requests of all endpoints together."""
        return self.sum_by({""})[""]

    def sum_by(self, endpoints: Iterable[str]) -> dict[str, Timings]:
        """Return the requests of each name, or method and name (`GET /cart`); the empty name has all."""
        sums = {endpoint: Timings() for endpoint in endpoints}
        for (method, name), timings in self.endpoints.items():
            for endpoint in sums.keys() & {"", name, f"{method} {name}"}:
                sums[endpoint].merge(timings)
        return sums

    def pack(self) -> dict[str, Any]:
        """Return the values as lists and dictionaries, for a message."""
        return {
            "endpoints": [[*key, timings.pack()] for key, timings in self.endpoints.items()],
            "visits": astuple(self.visits),
            "timeline": self.timeline.pack(),
            "failures": self.failures.rank(),
            "exceptions": self.exceptions.rank(),
            "redirects": self.redirects.rank(),
            "left_out": {phase: tally.pack() for phase, tally in self.left_out.items()},
        }

    def merge_packed(self, packed: dict[str, Any]) -> None:
        """Count what `pack` of another tally returned."""
        for method, name, timings in packed["endpoints"]:
            self.find(method, name).merge(Timings.unpack(timings))
        self.visits.merge(Visits(*packed["visits"]))
        self.timeline.merge_packed(packed["timeline"])
        for errors, rows in ((self.failures, packed["failures"]), (self.exceptions, packed["exceptions"])):
            for row in rows:
                errors.add(*row)
        for row in packed["redirects"]:
            self.redirects.add(*row)
        for phase, part in packed.get("left_out", {}).items():
            self._find_phase(phase).merge_packed(part)

    def _find_phase(self, phase: str) -> Tally:
        return self.left_out.setdefault(phase, Tally(self.named))

    def find(self, method: str, name: str) -> Timings:
        """Return the requests of an endpoint, which is added if it is new."""
        key = (method, name)
        if key not in self.endpoints:
            if len(self.endpoints) >= MAX_ENDPOINTS and self.named.isdisjoint({name, f"{method} {name}"}):
                # Among all others, a dead endpoint would go unnoticed.
                key = (method, mask_ids(name))
                if key not in self.endpoints and len(self.endpoints) >= MAX_ENDPOINTS + MAX_GROUPS:
                    key = ("", OTHER)
            self.endpoints.setdefault(key, Timings())
        return self.endpoints[key]


def mask_ids(name: str) -> str:
    """Return a path without its query, and with `[id]` for each segment that has a digit, except one like `v2`."""
    return _SEGMENT_WITH_ID.sub("[id]", name.partition("?")[0])


def _round_up(ms: float) -> int:
    """Return the microseconds at which a time is counted."""
    # Rounded to nanoseconds first, because 1.1 * 1000 is more than 1100.
    microseconds = math.ceil(round(ms * 1000, 3))
    step = 10 if microseconds < 10_000 else 100 if microseconds < 1_000_000 else 1000
    return -(-microseconds // step) * step


def _build_judged(ms: float, count: int) -> Interval:
    return Interval(judged={_round_up(ms): count}, judged_max_ms=ms)


def _clean(text: str) -> str:
    # Half of a surrogate pair can be neither sent nor written.
    return text[:MAX_TEXT].encode(errors="replace").decode()
