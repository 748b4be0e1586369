"""The thresholds of a load test: two for all requests, and any number such as `GET /cart: p95 <= 300ms`."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.durations import Form, parse_duration
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.suggest import KnownNames, suggestion

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_synthetics.load.tally import Tally
    from sightline_synthetics.load.timings import Timings

EACH = "*"
"""As the endpoint of a threshold: each endpoint by itself."""
FAIL_RATIO = "fail_ratio"
_NUMBER = r"[0-9]{1,9}(?:\.[0-9]{1,9})?"
_TIME = Form(("ms", "s", "m"), _NUMBER)
_CONDITION = re.compile(r"([^\s<]+)\s*(<=?)\s*(.+)")


@dataclass(frozen=True, slots=True)
class Thresholds:
    """The maximum share of failed requests, and the maximum 95th percentile in milliseconds."""

    max_fail_ratio: float = 0.01
    max_p95_ms: float = 1500.0


@dataclass(frozen=True, slots=True)
class Outcome:
    """The results of some requests. Server errors and connection errors are failures, declined cards are not."""

    requests: int
    failures: int
    p50_ms: float
    p95_ms: float
    p99_ms: float

    @classmethod
    def of(cls, timings: Timings) -> Outcome:
        """Sum up requests."""
        return cls(timings.requests, timings.failures, *(timings.percentile(percent) for percent in (50, 95, 99)))

    @property
    def fail_ratio(self) -> float:
        """The share of failed requests; 0 without requests."""
        return self.failures / self.requests if self.requests else 0.0


def check_thresholds(outcome: Outcome, limits: Thresholds) -> tuple[ExitCode, list[str]]:
    """Return the exit code and the exceeded thresholds."""
    if not outcome.requests:
        return ExitCode.NOTHING, ["no requests sent"]
    reasons = []
    if outcome.fail_ratio > limits.max_fail_ratio:
        reasons.append(f"{outcome.fail_ratio:.2%} of the requests failed, limit {limits.max_fail_ratio:.2%}")
    if outcome.p95_ms > limits.max_p95_ms:
        reasons.append(f"p95 {format_ms(outcome.p95_ms)}, limit {format_ms(limits.max_p95_ms)}")
    return (ExitCode.NO if reasons else ExitCode.OK), reasons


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
    """

    text: str
    endpoint: str
    measure: str
    value: float
    strict: bool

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
        return f"{value:.2%}" if self.measure == FAIL_RATIO else format_ms(value)


@dataclass(frozen=True, slots=True)
class Check:
    """A threshold applied to an endpoint; `reason` says why it did not hold, and is empty if it did."""

    limit: Limit
    endpoint: str
    measured: float | None
    reason: str


def parse_limit(text: str) -> Limit:
    """Read `[ENDPOINT:] MEASURE <= VALUE`.

    Raises:
        SightlineError: it is not a threshold.
    """
    endpoint, _, condition = text.rpartition(":")
    found = _CONDITION.fullmatch(condition.strip()) if text.isprintable() else None
    if found is None:
        raise _refuse(text, "it is not `[ENDPOINT:] MEASURE <= VALUE`", "write one such as `GET /cart: p95 <= 300ms`")
    measure, operator, written = found[1], found[2], found[3].replace(" ", "")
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
    return Limit(text.strip(), endpoint.strip(), measure, value, strict=operator == "<")


def check_limits(limits: Sequence[Limit], tally: Tally) -> list[Check]:
    """Apply thresholds. One whose endpoint had no requests does not hold: its name may be misspelt."""
    each = {" ".join(key).strip(): timings for key, timings in sorted(tally.endpoints.items())}
    names, sums = KnownNames(each), tally.sum_by(limit.endpoint for limit in limits)
    checks = []
    for limit in limits:
        selected = each if limit.endpoint == EACH else {limit.endpoint: sums[limit.endpoint]}
        for endpoint, timings in selected.items():
            measured, place = limit.read(timings), endpoint or "all requests"
            if measured is None:
                advice = suggestion(endpoint, names, f"the endpoints are: {names.listing or 'none'}")
                reason = f"{place}: nothing was measured for `{limit.text}`; {advice}"
            elif measured > limit.value or (limit.strict and measured == limit.value):
                reason = (
                    f"{place}: {limit.measure} {limit.format_value(measured)}, limit {limit.format_value(limit.value)}"
                )
            else:
                reason = ""
            checks.append(Check(limit, endpoint, measured, reason))
    return checks


def _refuse(text: str, why: str, advice: str) -> SightlineError:
    return SightlineError("invalid threshold", where=text[:200], why=why, help=advice)
