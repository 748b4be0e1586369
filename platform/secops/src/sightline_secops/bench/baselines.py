"""Detectors off the shelf, to compare ours with. All read the same features, which come from the past only.

The isolation forest and ECOD are then fitted to all events at once, which is an advantage that the others lack.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict, deque
from typing import TYPE_CHECKING

import numpy as np

if TYPE_CHECKING:
    from collections.abc import Hashable, Sequence

    from sightline_secops.bench.metrics import Floats
    from sightline_secops.model.events import Event

_MAX_LOGARITHM = 10
"""Logarithms are divided by this and cut at 1, because half-space trees expect features from 0 to 1."""


def compute_features(events: Sequence[Event]) -> Floats:
    """Return 12 features of each event. The first is the rarity of the action for its actor."""
    seen: Counter[Hashable] = Counter()
    previous: dict[str, Event] = {}
    recent: defaultdict[str, deque[float]] = defaultdict(deque)
    rows = []
    for event in events:
        actor, last, minute = event.actor, previous.get(event.actor, event), recent[event.actor]
        pairs = (
            (actor, event.action),
            (actor, event.action.partition(":")[0]),
            (actor, event.address),
            (actor, event.place),
            ("", event.action),
            ("", actor),
            (event.action, event.outcome),
            (last.action, event.action),
        )
        row = []
        for number, (given, value) in enumerate(pairs):
            row.append(math.log((seen[number, given] + 1) / (seen[number, given, value] + 0.5)))
            seen.update([(number, given), (number, given, value)])
        minute.append(event.time)
        while minute[0] < event.time - 60:
            minute.popleft()
        row += [math.log1p(max(event.time - last.time, 0)), math.log(len(minute))]
        rows.append([*(min(each / _MAX_LOGARITHM, 1) for each in row), event.writes, event.outcome != "ok"])
        previous[actor] = event
    return np.array(rows, dtype=np.float64)


def score_isolation_forest(features: Floats, seed: int) -> Floats:
    """Score with scikit-learn's defaults."""
    from sklearn.ensemble import IsolationForest

    return -np.asarray(IsolationForest(random_state=seed).fit(features).score_samples(features), dtype=np.float64)


def score_ecod(features: Floats, _seed: int) -> Floats:
    """Score with PyOD's ECOD, which has no randomness."""
    from pyod.models.ecod import ECOD

    # The skewness of a constant feature is not defined.
    return np.asarray(ECOD().fit(features[:, np.ptp(features, axis=0) > 0]).decision_scores_, dtype=np.float64)


def score_half_space_trees(features: Floats, seed: int) -> Floats:
    """Score each event before learning it, with river's 25 trees of height 8 and windows of 100 events."""
    from river.anomaly import HalfSpaceTrees

    trees, scores = HalfSpaceTrees(n_trees=25, height=8, window_size=100, seed=seed), []
    for row in features.tolist():
        values = dict(enumerate(row))
        scores.append(trees.score_one(values))
        trees.learn_one(values)
    return np.array(scores, dtype=np.float64)
