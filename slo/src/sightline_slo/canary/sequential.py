"""Two sequential tests: that the new version is worse, and that it is within a tolerance.

Each is a bet whose stake is multiplied every minute by a factor with a mean of at most 1, if its claim is false. By
Ville's inequality, the stake then reaches 1/alpha with a probability of at most alpha, however often it is looked at.
Evidence is the logarithm of the stake. See Lindon and Malek, "Anytime-Valid Inference for Multinomial Count Data"
(NeurIPS 2022), and docs/development/canary.md for the factors.
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass

from sightline_core.lookup_indexes import group_by
from sightline_slo.canary.model import Counts

ALPHA = 0.05
SERVICE_SHARE = 0.8
ROUTES_SHARE = 0.1
SIGNAL_SHARE = 0.05
"""The parts of `ALPHA` for the tests that can stop a release: of the whole service, of its routes, of each signal."""
_CAUTION = 0.75
"""The part of the best bet that is placed. A full one would pass most good versions earlier, but more of them late."""
_MIN_USUAL = 1 / 3
"""In tolerances. An hour without failures does not show that the next has none, so the bet does not rely on that."""
_MIN_USUAL_IF_BROKEN = 1 / 20


@dataclass(frozen=True, slots=True)
class Minute:
    """The events of both versions at one time, on routes of which they get the same mix.

    Attributes:
        expected: the share of bad events that is expected of the stable version.
        is_cold: whether the new version has just got much more traffic.
        in_outage: whether the stable version is far worse than usual, now or in a neighbouring minute.
        start: its Unix time, which the minutes of other routes share.
    """

    new: Counts
    stable: Counts
    expected: float
    is_cold: bool = False
    in_outage: bool = False
    start: int = 0


def find_threshold(tests: float = 1) -> float:
    """Return the evidence that any one of so many tests reaches by chance with a probability of at most `ALPHA`."""
    return math.log(tests / ALPHA)


def weigh_worse(minutes: Sequence[Minute], tolerance: float, burst: float, *, if_broken: bool = False) -> float:
    """Return the evidence that the new version has a larger share of bad events than the stable one.

    `if_broken` places a higher bet, which finds a gross fault in fewer events.
    """
    min_usual = tolerance * (_MIN_USUAL_IF_BROKEN if if_broken else _MIN_USUAL)
    return sum(_bet_on_worse(minute, 1 + tolerance / max(minute.expected, min_usual), burst) for minute in minutes)


def weigh_within(minutes: Sequence[Minute], tolerance: float, burst: float) -> float:
    """Return the evidence that the new version's share of bad events exceeds the stable one's by under `tolerance`."""
    times = group_by(minutes, lambda minute: minute.start)
    return sum(_bet_on_within(parts, tolerance, burst) for parts in times.values())


def count_needed(evidence: float, usual: float, new_per_stable: float, tolerance: float, burst: float) -> int:
    """Return the further requests after which a version with the usual failures is expected to be within tolerance."""
    request = Minute(Counts(usual, 1), Counts(usual / new_per_stable, 1 / new_per_stable), usual)
    return max(math.ceil((find_threshold() - evidence) / _bet_on_within([request], tolerance, burst)), 1)


def _bet_on_worse(minute: Minute, ratio: float, burst: float) -> float:
    """If both versions are equally good, the new one's share of the failures is its share of the requests."""
    share = minute.new.total / (minute.new.total + minute.stable.total)
    loss = 1 / (1 - share + share * ratio)
    return minute.new.bad * _weigh_failure(ratio * loss, burst) + minute.stable.bad * _weigh_failure(loss, burst)


def _bet_on_within(parts: Sequence[Minute], tolerance: float, burst: float) -> float:
    """Each request of the new version wins a little, its failures lose, and those of the stable version make up.

    The parts of a minute get the same bet. Otherwise a route with a small one could hide its failures.
    """
    requests = sum(part.new.total for part in parts)
    variance = sum(part.new.total * part.expected * (1 + part.new.total / part.stable.total) for part in parts)
    bet = _CAUTION * tolerance / (tolerance + variance / requests)
    won = requests * bet * tolerance / burst
    lost = sum(part.new.bad for part in parts) * _weigh_failure(1 - bet, burst)
    made_up = sum(
        part.stable.bad * _weigh_failure(1 + bet * part.new.total / part.stable.total, burst) for part in parts
    )
    return won + lost + made_up


def _weigh_failure(factor: float, burst: float) -> float:
    """Return the evidence of one failure, so that a burst of geometric size multiplies by `factor` on average."""
    return math.log(burst * factor / (1 + (burst - 1) * factor))
