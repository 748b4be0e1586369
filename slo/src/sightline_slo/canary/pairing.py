"""Puts the events of the new and the stable version side by side, minute by minute."""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_slo.canary.baseline import Baseline, is_outage
from sightline_slo.canary.model import MINUTE_S, Counts, Points, Versions, add_counts
from sightline_slo.canary.sequential import Minute

if TYPE_CHECKING:
    from sightline_slo.canary.rollout import Rollout

_COLD_GROWTH = 4
_COLD_REQUESTS = 20
"""A minute with so many times the earlier requests, and so many more than that, has cold pods."""


@dataclass(frozen=True, slots=True)
class Stratum:
    """The events on routes of which both versions get the same mix, and what is usual for these routes."""

    versions: Versions
    baseline: Baseline


def list_minutes(points: Points, start: int, end: int) -> list[Counts]:
    """Return the events in each minute from `start`; the last may be shorter."""
    parts: defaultdict[int, list[Counts]] = defaultdict(list)
    for second, counts in points.items():
        if start <= second < end:
            parts[(second - start) // MINUTE_S].append(counts)
    return [add_counts(parts[number]) for number in range(len(range(start, end, MINUTE_S)))]


def pair_minutes(strata: Iterable[Stratum], rollout: Rollout, tolerance: float) -> list[Minute]:
    """Return the minutes of each stratum. Points after the rollout's end may be incomplete, and only show outages."""
    minutes = []
    for stratum in strata:
        minutes += _pair_with_stable(stratum, rollout, tolerance)
        minutes += _pair_with_before(stratum, rollout)
    return minutes


def _pair_with_stable(stratum: Stratum, rollout: Rollout, tolerance: float) -> list[Minute]:
    """Return the minutes in which both versions ran. One that lacks the events of either joins the next."""
    start = rollout.start - MINUTE_S
    end = rollout.alone_from or rollout.end
    usual = stratum.baseline.counts.ratio
    burst = stratum.baseline.burst
    new = list_minutes(stratum.versions.get(rollout.version, {}), start, end)
    stable = list_minutes(stratum.versions.get(rollout.stable, {}), start, end)
    # Processes report at different times, so one version can show an outage a minute before the other.
    around = list_minutes(stratum.versions.get(rollout.stable, {}), start, end + 2 * MINUTE_S)
    outages = [counts.ratio if is_outage(counts, usual, tolerance, burst) else usual for counts in around]
    minutes = []
    first = 1
    for last in range(1, len(new)):
        own, other = (add_counts(counts[first : last + 1]) for counts in (new, stable))
        if own.total and other.total:
            most = max(counts.total for counts in new[:first])
            is_cold = new[last].total >= _COLD_GROWTH * most + _COLD_REQUESTS
            expected = max(outages[first - 1 : last + 2])
            minutes.append(Minute(own, other, expected, is_cold, expected > usual, start + last * MINUTE_S))
            first = last + 1
    return minutes


def _pair_with_before(stratum: Stratum, rollout: Rollout) -> list[Minute]:
    """Return the minutes in which the new version ran alone, each with its share of the hour before."""
    before = stratum.baseline.counts
    if rollout.alone_from is None or not before.total:
        return []
    start = max(rollout.start, rollout.alone_from)
    minutes = list_minutes(stratum.versions.get(rollout.version, {}), start, rollout.end)
    total = add_counts(minutes).total
    paired = []
    for number, new in enumerate(minutes):
        if new.total:
            stable = Counts(before.bad * new.total / total, before.total * new.total / total)
            paired.append(Minute(new, stable, before.ratio, start=start + number * MINUTE_S))
    return paired
