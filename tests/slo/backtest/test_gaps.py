"""Which times without events are reported."""

import numpy as np
import pytest

from sightline_slo.backtest.gaps import describe_gaps
from sightline_slo.evaluate.history import History


@pytest.mark.parametrize(
    ("runs", "said"),
    [
        ([600], []),
        ([600, 20], []),
        ([600, 180], ["no events in the last 3 hours of the history"]),
        ([0, 180, 600], ["no events for 3 hours from 1970-01-01 00:00 UTC"]),
        ([60, 120, 60, 120, 60], [f"no events for 2 hours from 1970-01-01 0{hour}:00 UTC" for hour in (1, 4)]),
        ([600, 840] * 4, []),
        ([600, 840] * 4 + [600, 4320], ["no events in the last 3 days of the history"]),
    ],
)
def test_only_an_unusual_gap_is_reported(runs, said):
    """`runs` are minutes with and without events in turn."""
    total = np.concatenate([np.full(length, 1.0 - number % 2) for number, length in enumerate(runs)])
    assert list(describe_gaps(History(0, total * 0, total))) == said
