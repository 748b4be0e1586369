"""Compares how our detector and off-the-shelf baselines rank the events of a labelled CloudTrail set.

All baselines read the same features, which come from the past only. The isolation forest and ECOD are then fitted to
all events at once, which is an advantage that the others lack.
"""

import math
from collections import Counter, defaultdict, deque
from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from importlib.util import find_spec

import numpy as np

from benchmarks.detector.public_dataset import LabelledSet, read_events, rename
from benchmarks.detector.ranking import Floats, Quality, measure
from sightline_core.outputs import markdown
from sightline_secops.bench.tables import format_figure
from sightline_secops.detection.detector import Detector
from sightline_secops.model.events import Event
from sightline_secops.model.settings import Settings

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
        rows.append([*(min(value / _MAX_LOGARITHM, 1) for value in row), event.writes, event.outcome != "ok"])
        previous[actor] = event
    return np.array(rows, dtype=np.float64)


def _score_isolation_forest(features: Floats, seed: int) -> Floats:
    """Score with scikit-learn's defaults."""
    from sklearn.ensemble import IsolationForest

    return -np.asarray(IsolationForest(random_state=seed).fit(features).score_samples(features), dtype=np.float64)


def _score_ecod(features: Floats, _seed: int) -> Floats:
    """Score with PyOD's ECOD, which has no randomness."""
    from pyod.models.ecod import ECOD

    # The skewness of a constant feature is not defined.
    return np.asarray(ECOD().fit(features[:, np.ptp(features, axis=0) > 0]).decision_scores_, dtype=np.float64)


def _score_half_space_trees(features: Floats, seed: int) -> Floats:
    """Score each event before learning it, with river's 25 trees of height 8 and windows of 100 events."""
    from river.anomaly import HalfSpaceTrees

    trees, scores = HalfSpaceTrees(n_trees=25, height=8, window_size=100, seed=seed), []
    for row in features.tolist():
        values = dict(enumerate(row))
        scores.append(trees.score_one(values))
        trees.learn_one(values)
    return np.array(scores, dtype=np.float64)


VARIANTS = {
    "attack knowledge alone": Settings(learning=False),
    "learned alone": Settings(knowledge=False),
    "Sightline": Settings(),
}

_BASELINES = (
    ("isolation forest", "sklearn", _score_isolation_forest, True),
    ("ECOD", "pyod", _score_ecod, False),
    ("half-space trees", "river", _score_half_space_trees, True),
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
    features = compute_features(events)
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


def format_comparison(comparison: Comparison) -> str:
    """Return the detectors' quality, and the result of the renaming."""
    rows = [("labels", "detector", "seeds", "ROC", "PR", "precision in top 1 %", "runs in top 5 %")]
    for labels in comparison.attacks:
        for row in comparison.rows:
            cells = ("" if row.seeds else "not installed", "", "", "")
            if quality := row.quality.get(labels):
                hit = f"{format_figure(quality.hit, 1)} of {quality.runs}"
                cells = (
                    format_figure(quality.roc, 2),
                    format_figure(quality.pr, 2),
                    format_figure(quality.precision, 2),
                    hit,
                )
            rows.append((labels, row.detector, str(row.seeds), *cells))
    attacks = ", ".join(f"{count} by the {labels} labels" for labels, count in comparison.attacks.items())
    changed = f"{comparison.changed} scores differ" if comparison.changed else "all scores are equal"
    lines = [
        f"{comparison.events} events; attacks: {attacks}. 95 % intervals in brackets.",
        "",
        *markdown.table(rows[0], rows[1:], aligned=True),
        "",
        f'With every "stratus", every user agent and {comparison.renamed} names replaced, {changed}.',
    ]
    if not all(row.seeds for row in comparison.rows):
        lines.append("To add the missing detectors, run: .venv/bin/uv pip install --group baselines")
    return "\n".join(lines)


def _score(events: Sequence[Event], settings: Settings) -> Floats:
    return Detector(settings).observe(events).scores
