"""The rise of some requests, and the parts into which it is divided."""

from collections.abc import Iterable
from dataclasses import dataclass, replace

from sightline_investigation.metrics.series import Series, Split
from sightline_investigation.metrics.shifts import MIN_REQUESTS, Shift, compare
from sightline_investigation.model import Change, ChangeEvent, Kind, Measure

MEASURES: tuple[Measure, ...] = ("errors", "latency")
MIN_EXPLAINED = 0.5
"""What accounts for this part of an excess explains it: the remainder is within the error of the estimate."""


@dataclass(frozen=True, slots=True)
class Part:
    """A fraction of an excess, which arises at `change.service`. The change's score is its strength.

    Attributes:
        series: the spans that show it: requests, or calls as their caller measures them.
        certain: no step on the way to it was a guess.
        title: says more than the title of the signal.
    """

    change: Change
    series: Series
    fraction: float = 1
    certain: bool = True
    kind: Kind = "service"
    trigger: ChangeEvent | None = None
    title: str = ""


@dataclass(frozen=True, slots=True)
class Rise:
    """The clearest shift among some requests and their resources, its series, and the excess of them all."""

    shift: Shift
    series: Series
    excess: float


def measure_rise(whole: Series, resources: Iterable[Series], measure: Measure, split: Split, tolerance: float) -> Rise:
    """Return the rise of requests, whose `resources` may be unknown."""
    overall = Rise(shift := compare(whole, measure, split, tolerance), whole, shift.excess)
    rises = [Rise(shift := compare(part, measure, split, tolerance), part, shift.excess) for part in resources]
    excess = overall.excess
    if rises and sum(rise.shift.count for rise in rises) >= overall.shift.count - MIN_REQUESTS:
        # More requests for a resource that was always slow raise the mean, though nothing became slower.
        excess = sum(max(rise.excess, 0) for rise in rises)
    if excess >= MIN_EXPLAINED * overall.excess:
        rises.append(overall)
    best = max(rises, key=lambda rise: rise.shift.strength, default=overall)
    return replace(best, excess=max(excess, best.excess))


def describe(service: str, measure: Measure, subject: str, shift: Shift, operation: str = "") -> Change:
    """Return a shift as a change of `service`, with its strength as the score."""
    if measure == "errors":
        text = f"error rate of {subject}"
        return Change(service, measure, text, shift.before, shift.after, "ratio", shift.strength, operation)
    text = f"mean latency of {subject}"
    return Change(service, measure, text, shift.before, shift.after, "ms", shift.strength, operation)


def scale(parts: Iterable[Part], factor: float = 1, *, certain: bool = True) -> list[Part]:
    """Return parts of a part."""
    return [replace(part, fraction=part.fraction * factor, certain=part.certain and certain) for part in parts]
