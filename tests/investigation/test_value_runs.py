"""When a version or a variant came into use, and when it was gone."""

import numpy as np
import pytest

from sightline_investigation.value_runs import list_runs


@pytest.mark.parametrize(
    ("intervals", "expected"),
    [
        ("a a a a", "a 0-3"),
        ("a a b b", "a 0-1 >b, a> b 2-3"),
        ("a a ab ab", "a 0-3, a> b 2-3"),
        ("a b b c", "a 0-0 >b, a> b 1-2 >c, b> c 3-3"),
        ("a a b b a a", "a 0-1 >b, a> b 2-3 >a, b> a 4-5"),
        ("a b a b", "a 0-0 >b, a> b 1-1 >a, b> a 2-2 >b, a> b 3-3"),
        ("a a b - -", "a 0-1 >b, a> b 2-2"),  # without requests, nothing shows that it is gone
        ("a aab a a aab", "a 0-4, a> b 1-4"),  # a tenant's requests come in bursts
    ],
)
def test_runs(intervals, expected):
    """Each letter is 50 requests in an interval of 30 seconds."""
    words = intervals.split()
    counts = {value: np.array([50.0 * word.count(value) for word in words]) for value in "abc"}
    texts = [
        f"{run.previous or ''}> {run.value} {run.first}-{run.last} >{run.successor or ''}".strip("> ")
        for run in list_runs(counts, 30_000)
    ]
    assert ", ".join(texts) == expected
