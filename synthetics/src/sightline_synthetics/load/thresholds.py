"""The thresholds of a load test: limits such as `fail_ratio <= 1%` or `GET /cart: p95 <= 300ms`."""

import math
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.durations import Form, parse_duration
from sightline_core.errors import SightlineError
from sightline_core.suggestions import KnownNames, suggestion

if TYPE_CHECKING:
    from sightline_synthetics.load.measurements import Tally, Timings

EACH = "*"
"""As the endpoint of a threshold: each endpoint by itself."""
FAIL_RATIO = "fail_ratio"
P95 = "p95"
_MIN_REQUESTS_FOR_MEAN = 100
_NUMBER = r"[0-9]{1,9}(?:\.[0-9]{1,9})?"
_TIME = Form(("ms", "s", "m"), _NUMBER)
_CONDITION = re.compile(r"([^\s<]+)\s*(<=?)\s*(.+)")


@dataclass(frozen=True, slots=True)
class RequestsResult:
    """The results of some requests. Server errors and connection errors are failures, declined cards are not."""

    requests: int
    failures: int
    p50_ms: float
    p95_ms: float
    p99_ms: float

    @classmethod
    def of(cls, timings: Timings) -> RequestsResult:
        """Sum up requests."""
        return cls(timings.requests, timings.failures, *(timings.percentile(percent) for percent in (50, 95, 99)))

    @classmethod
    def from_json(cls, row: dict[str, Any]) -> RequestsResult:
        """Read a row of a report; a `ValueError` if a figure is impossible."""
        figures = [float(row[name]) for name in ("requests", "failures", "p50_ms", "p95_ms", "p99_ms")]
        if not all(0 <= figure < math.inf for figure in figures):
            raise ValueError("a figure is negative or not finite")
        return cls(int(figures[0]), int(figures[1]), *figures[2:])

    @property
    def fail_ratio(self) -> float:
        """The share of failed requests; 0 without requests."""
        return self.failures / self.requests if self.requests else 0.0


def format_ms(ms: float) -> str:
    """Return a time with its unit and up to two decimals."""
    return f"{ms:.2f}".rstrip("0").rstrip(".") + " ms"


@dataclass(frozen=True, slots=True)
class Limit:
    """One threshold.

    Args:
        text: as it was written.
        endpoint: a name, a method and a name, `EACH`, or empty for all requests together.
        measure: a percentile such as `p99.9`, `mean`, `max` or `FAIL_RATIO`.
        value: milliseconds, or a share from 0 to 1.
        strict: whether the value itself is too much.
        origin: where a threshold that the user did not write comes from, in brackets after a space.
        set_by: the option, the variable or the line of a locustfile that set it.
    """

    text: str
    endpoint: str
    measure: str
    value: float
    strict: bool
    origin: str = ""
    set_by: str = ""

    @classmethod
    def of(cls, measure: str, value: float, set_by: str, origin: str = "") -> Limit:
        """Return a threshold that the user did not write."""
        written, origin = (
            f"{value * 100:.4g}%" if measure == FAIL_RATIO else format_ms(value),
            origin and f" ({origin})",
        )
        return cls(f"{measure} <= {written}{origin}", "", measure, value, strict=False, origin=origin, set_by=set_by)

    def apply(self, endpoint: str, timings: Timings) -> Check | None:
        """Return the result for an endpoint; None if nothing was measured."""
        if (measured := self.read(timings)) is None:
            return None
        if measured < self.value or (measured == self.value and not self.strict):
            return Check(self, endpoint, measured, "")
        figures = f"{self.measure} {self.format_value(measured)}, limit {self.format_value(self.value)}{self.origin}"
        reason = f"{endpoint or 'all requests'}: {figures}, set by {self.set_by}"
        return Check(self, endpoint, measured, reason, self._is_clear(timings))

    def _is_clear(self, timings: Timings) -> bool:
        if self.measure in {"mean", "max"}:
            return self.measure == "max" or timings.requests >= _MIN_REQUESTS_FOR_MEAN
        bad, total, share = self.count_bad(timings)
        return is_beyond_chance(bad, share * total)

    def count_bad(self, timings: Timings) -> tuple[int, int, float]:
        """Return the failed or slow requests, all requests, and the allowed share; not for `mean` and `max`."""
        if self.measure == FAIL_RATIO:
            return timings.failures, timings.requests, self.value
        slow = sum(count for microseconds, count in timings.counts.items() if microseconds > self.value * 1000)
        return slow, timings.counts.total(), 1 - float(self.measure[1:]) / 100

    def read(self, timings: Timings) -> float | None:
        """Return the measured value; None if nothing was measured."""
        if self.measure == FAIL_RATIO:
            return timings.fail_ratio if timings.requests else None
        if not timings.counts:
            return None
        if self.measure.startswith("p"):
            return timings.percentile(float(self.measure[1:]))
        return timings.mean_ms if self.measure == "mean" else timings.max_ms

    def format_value(self, value: float) -> str:
        """Return a value of this measure with its unit."""
        return f"{value:.{4 if 0 < value < 0.001 else 2}%}" if self.measure == FAIL_RATIO else format_ms(value)


@dataclass(frozen=True, slots=True)
class Check:
    """A threshold applied to an endpoint; `reason` says why it did not hold, and is empty if it did."""

    limit: Limit
    endpoint: str
    measured: float | None
    reason: str
    clear: bool = False
    """Whether it is exceeded by more than a few unlucky requests."""


def is_beyond_chance(bad: int, allowed: float) -> bool:
    """Whether a count exceeds the allowed one by ten, and by three standard deviations."""
    return bad >= allowed + max(10, 3 * math.sqrt(allowed))


def find_strictest(limits: Iterable[Limit], measure: str) -> Limit:
    """Return the limit of a measure that is exceeded first. There must be one."""
    candidates = [limit for limit in limits if limit.measure == measure]
    return min(candidates, key=lambda limit: (limit.value, not limit.strict))


def parse_limit(text: str, set_by: str = "") -> Limit:
    """Read `[ENDPOINT:] MEASURE <= VALUE`.

    Raises:
        SightlineError: it is not a threshold.
    """
    endpoint, _, condition = text.rpartition(":")
    match = _CONDITION.fullmatch(condition.strip()) if text.isprintable() else None
    if match is None:
        raise _refuse(text, "it is not `[ENDPOINT:] MEASURE <= VALUE`", "write one such as `GET /cart: p95 <= 300ms`")
    measure, operator, written = match[1], match[2], match[3].replace(" ", "")
    if measure == FAIL_RATIO:
        number = written.removesuffix("%")
        value = float(f"{number}e-2" if "%" in written else number) if re.fullmatch(_NUMBER, number) else None
        if value is None or value > 1:
            raise _refuse(text, f"`{written}` is not a share", "write 0% to 100%, or 0 to 1")
    elif measure in {"mean", "max"} or (re.fullmatch(f"p{_NUMBER}", measure) and 0 < float(measure[1:]) <= 100):
        seconds = parse_duration(written, _TIME)
        if seconds is None:
            raise _refuse(text, f"`{written}` is not a time with its unit", "write one such as 300ms or 1.5s")
        value = round(seconds * 1000.0, 6)
    else:
        known = "use a percentile such as p95 or p99.9, mean, max or fail_ratio"
        raise _refuse(text, f"`{measure}` is not a measure", suggestion(measure, ("mean", "max", FAIL_RATIO), known))
    if measure.startswith("p"):
        measure = f"p{float(measure[1:]):.12g}"  # p95.0 is the same measure as p95
    return Limit(text.strip(), endpoint.strip(), measure, value, strict=operator == "<", set_by=set_by)


def check_limits(limits: Sequence[Limit], tally: Tally) -> list[Check]:
    """Apply thresholds. One whose endpoint had no requests does not hold: its name may be misspelt."""
    by_endpoint = {" ".join(key).strip(): timings for key, timings in sorted(tally.endpoints.items())}
    names, sums = KnownNames(by_endpoint), tally.sum_by(limit.endpoint for limit in limits)
    checks = []
    for limit in limits:
        selected = by_endpoint if limit.endpoint == EACH else {limit.endpoint: sums[limit.endpoint]}
        for endpoint, timings in selected.items():
            check, place = limit.apply(endpoint, timings), endpoint or "all requests"
            if check is None:
                advice = suggestion(endpoint, names, f"the endpoints are: {names.listing or 'none'}")
                if timings.diverted:
                    advice = "its requests were redirected"
                check = Check(limit, endpoint, None, f"{place}: nothing was measured for `{limit.text}`; {advice}")
            checks.append(check)
    return checks


def _refuse(text: str, why: str, advice: str) -> SightlineError:
    return SightlineError("invalid threshold", where=text[:200], why=why, help=advice)
