"""Compares how detectors rank the events of a labelled CloudTrail set."""

from __future__ import annotations

from dataclasses import dataclass
from importlib.util import find_spec
from typing import TYPE_CHECKING

import numpy as np

from sightline_secops.bench import baselines
from sightline_secops.bench.anonymisation import rename
from sightline_secops.bench.cloudtrail import read_events
from sightline_secops.bench.metrics import measure
from sightline_secops.detection.detector import Detector
from sightline_secops.model.settings import Settings

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_secops.bench.cloudtrail import LabelledSet
    from sightline_secops.bench.metrics import Floats, Quality
    from sightline_secops.model.events import Event

VARIANTS = {
    "attack knowledge alone": Settings(learning=False),
    "learned alone": Settings(knowledge=False),
    "Sightline": Settings(),
}

_BASELINES = (
    ("isolation forest", "sklearn", baselines.score_isolation_forest, True),
    ("ECOD", "pyod", baselines.score_ecod, False),
    ("half-space trees", "river", baselines.score_half_space_trees, True),
)
_CLUSTER_S = 60


@dataclass(frozen=True, slots=True)
class Row:
    """A detector's quality by each kind of labels that has attacks, over `seeds` scorings; 0 if it is not installed."""

    detector: str
    seeds: int
    quality: dict[str, Quality]


@dataclass(frozen=True, slots=True)
class Comparison:
    """The table.

    Attributes:
        events: The number of events that were evaluated.
        attacks: How many of them are attacks, by each kind of labels.
        rows: The detectors.
        renamed: The number of names that the renaming replaced.
        changed: The number of our scores that differ after the renaming.
    """

    events: int
    attacks: dict[str, int]
    rows: tuple[Row, ...]
    renamed: int
    changed: int


def compare(labelled: LabelledSet, seeds: int) -> Comparison:
    """Score the events with every detector, those with randomness once for each of the seeds 0, 1 and so on."""
    events, start = labelled.events, labelled.start
    features = baselines.compute_features(events)
    scorings = {
        name: [score(features, seed) for seed in range(seeds if is_random else 1)] if find_spec(module) else []
        for name, module, score, is_random in _BASELINES
    }
    scorings["rarity"] = [features[:, 0]]
    scorings |= {name: [_score(events, settings)] for name, settings in VARIANTS.items()}
    clusters = [(event.actor, event.time // _CLUSTER_S) for event in events[start:]]
    labels = {name: runs[start:] for name, runs in labelled.labels.items()}
    rows = []
    for name, whole in scorings.items():
        evaluated = [scores[start:] for scores in whole]
        quality = {
            kind: measure(evaluated, runs, clusters)
            for kind, runs in labels.items()
            if evaluated and any(runs) and not all(runs)
        }
        rows.append(Row(name, len(evaluated), quality))

    records, renamed = rename(labelled.records)
    by_id = {event.id: event for event in read_events(records)}
    after = _score([by_id[event.id] for event in events], Settings())
    changed = int(np.count_nonzero(after[start:] != scorings["Sightline"][0][start:]))
    attacks = {kind: sum(map(bool, runs)) for kind, runs in labels.items()}
    return Comparison(len(events) - start, attacks, tuple(rows), renamed, changed)


def _score(events: Sequence[Event], settings: Settings) -> Floats:
    return Detector(settings).observe(events).scores
