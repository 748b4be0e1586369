"""How well scores rank attacks above benign events.

Equal scores are never ordered by chance or by position: each figure is what a random order of them gives on average,
except that the average precision takes them as one threshold, as scikit-learn does.
"""

import math
from collections.abc import Hashable, Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from sightline_secops.bench.summary import Figure

type Floats = NDArray[np.float64]

_RESAMPLES = 500


@dataclass(frozen=True, slots=True)
class Quality:
    """The quality of a ranking.

    Attributes:
        roc: The area under the ROC curve.
        pr: The average precision.
        precision: The share of attacks among the top 1 % of events.
        hit: The attack runs with an event among the top 5 %.
        runs: All attack runs.
    """

    roc: Figure
    pr: Figure
    precision: Figure
    hit: Figure
    runs: int


def measure(scorings: Sequence[Floats], runs: Sequence[str], clusters: Sequence[Hashable], seed: int = 0) -> Quality:
    """Measure the mean quality of a detector's scorings, one for each of its seeds.

    `runs` has the attack run of each event, empty if it is benign; there must be both. Events are not independent, so
    the bootstrap draws whole attack runs, whole `clusters` of benign events, and a scoring.
    """
    names, run_of = np.unique(np.array(runs), return_inverse=True)
    attacks = len(names) - 1
    numbers: dict[Hashable, int] = {}
    unit_of = np.array(
        [
            run - 1 if run else attacks + numbers.setdefault(cluster, len(numbers))
            for run, cluster in zip(run_of, clusters, strict=True)
        ]
    )
    levels = [np.unique(-scores, return_inverse=True)[1] for scores in scorings]
    once = np.ones(attacks + len(numbers))
    values = np.mean([_measure_once(level, unit_of, once, attacks) for level in levels], axis=0)
    random = np.random.default_rng(seed)
    samples = []
    for number in range(_RESAMPLES):
        drawn = np.concatenate([random.multinomial(size, np.full(size, 1 / size)) for size in (attacks, len(numbers))])
        samples.append(_measure_once(levels[number % len(levels)], unit_of, drawn.astype(np.float64), attacks))
    low, high = np.quantile(samples, [0.025, 0.975], axis=0)
    roc, pr, precision, hit = (Figure(*map(float, figure)) for figure in zip(values, low, high, strict=True))
    return Quality(roc, pr, precision, hit, attacks)


def _measure_once(
    level_of: NDArray[np.intp], unit_of: NDArray[np.intp], copies: Floats, attacks: int
) -> tuple[float, float, float, float]:
    """Measure a sample with `copies` of each unit. Level 0 is the highest score; the first units are attack runs."""
    weights, is_attack = copies[unit_of], unit_of < attacks
    everything = np.bincount(level_of, weights)
    bad = np.bincount(level_of, weights * is_attack)
    good = everything - bad
    roc = (good * (np.cumsum(bad) - bad / 2)).sum() / (bad.sum() * good.sum())
    down_to = np.cumsum(everything)
    pr = (bad * np.cumsum(bad) / np.maximum(down_to, 1)).sum() / bad.sum()

    top = math.ceil(down_to[-1] / 100)
    precision = (bad * np.clip((top - down_to + everything) / np.maximum(everything, 1), 0, 1)).sum() / top

    top = math.ceil(down_to[-1] / 20)
    edge = int(np.searchsorted(down_to, top))
    tied, left_out = everything[edge], down_to[edge] - top
    above = np.bincount(unit_of[is_attack & (level_of < edge)], minlength=attacks)
    at_edge = np.bincount(unit_of[is_attack & (level_of == edge)], minlength=attacks)
    # The chance that all of a run's first n events at the edge are among those that are left out.
    drawn = np.arange(at_edge.max())
    missed = np.concatenate([[1.0], np.cumprod(np.maximum(left_out - drawn, 0) / np.maximum(tied - drawn, 1))])
    hit = (copies[:attacks] * np.where(above > 0, 1.0, 1 - missed[at_edge])).sum()
    return float(roc), float(pr), float(precision), float(hit)
