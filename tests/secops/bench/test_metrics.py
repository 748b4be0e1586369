import itertools

import numpy as np
import pytest

from benchmarks.detector.ranking import measure
from sightline_secops.bench.summary import estimate_share


def measure_values(scores, runs):
    quality = measure([np.array(scores, dtype=float)], runs, range(len(runs)))
    return quality.roc.value, quality.pr.value, quality.precision.value, quality.hit.value


def test_perfect_ranking():
    """Attacks above everything else give 1, and the runs that fit into the top 5 % are hit."""
    assert measure_values(range(40, 0, -1), ["a", "b", "c"] + [""] * 37) == (1, 1, 1, 2)


@pytest.mark.slow
def test_equal_scores_are_chance():
    """A constant score earns what chance does, wherever the attacks stand."""
    first, last = ["a", "b"] + [""] * 98, [""] * 98 + ["a", "b"]
    assert measure_values([1] * 100, first) == measure_values([1] * 100, last) == pytest.approx((0.5, 0.02, 0.02, 0.1))


def test_ties_at_the_edge():
    """Runs that tie at the edge of the top 5 % count as on average over all orders of the tie."""
    tie = ["a", "a", "b", "", ""]
    expected = np.mean([len(set(top) - {""}) for top in itertools.combinations(tie, 2)])
    assert measure_values([9] + [5] * 5 + [0] * 54, ["c", *tie] + [""] * 54)[3] == pytest.approx(1 + expected)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_agrees_with_scikit_learn(seed):
    """ROC and PR are scikit-learn's, also with many ties."""
    reference = pytest.importorskip(
        "sklearn.metrics", reason="optional: the dependency group `baselines` is not installed"
    )
    random = np.random.default_rng(seed)
    attacks = random.random(300) < 0.1
    scores = random.integers(8, size=300) + 2 * attacks
    expected = reference.roc_auc_score(attacks, scores), reference.average_precision_score(attacks, scores)
    assert measure_values(scores, ["a" if attack else "" for attack in attacks])[:2] == pytest.approx(expected)


@pytest.mark.slow
def test_interval_counts_runs_not_events():
    """The same events are less certain as two attack runs than as forty, and a seed repeats its interval."""
    scores = [np.array([2.0] * 20 + [0.0] * 20 + [1.0] * 60)]
    few = measure(scores, ["a"] * 20 + ["b"] * 20 + [""] * 60, range(100))
    many, again = (measure(scores, [f"run-{n}" for n in range(40)] + [""] * 60, range(100)) for _ in range(2))
    assert few.roc == (0.5, 0, 1)
    assert 0.3 < many.roc.low < 0.5 < many.roc.high < 0.7
    assert many == again


def test_wilson():
    """The interval of a share is Wilson's, and is not empty if all trials succeed."""
    assert estimate_share(8, 10) == pytest.approx((0.8, 0.490, 0.943), abs=0.001)
    assert estimate_share(10, 10).low == pytest.approx(0.722, abs=0.001)
