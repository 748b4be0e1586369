"""Which rise of CPU or memory usage counts, and how much."""

import pytest

from sightline_investigation.resource_usage import Usage, compare_usage
from tests.support.tables import table

LIMIT, CORES, BYTES = "k8s.pod.cpu_limit_utilization", "k8s.pod.cpu.usage", "k8s.pod.memory.usage"


@table(
    "metric, before, after, score",
    {
        "from idle to the limit": (LIMIT, [0, 0], [1, 1], 8),
        "to three quarters of it": (LIMIT, [0.25, 0.25], [0.75, 0.75], 8),
        "to less": (LIMIT, [0.24, 0.24], [0.74, 0.74], None),
        "by a fifth": (LIMIT, [0.75, 0.75], [0.96, 0.96], 8),
        "by less": (LIMIT, [0.8, 0.8], [0.99, 0.99], None),
        "three times the cores": (CORES, [1, 1], [3, 3], 1),
        "a quarter of a core": (CORES, [0, 0], [0.25, 0.25], 1),
        "less than that": (CORES, [0, 0], [0.24, 0.24], None),
        "at most 3 without a limit": (CORES, [1, 1], [90, 90], 3),
        "nanocores": ("kubernetes.cpu.usage.total", [1e6, 1e6], [2e8, 2e8], None),
        "128 MiB": (BYTES, [0, 0], [2**27, 2**27], 1),
        "less than 128 MiB": (BYTES, [0, 0], [2**27 - 1] * 2, None),
        "its usual peaks": (CORES, [1] * 8 + [3] * 2, [3, 3], None),
        "one spike before": (CORES, [1] * 10 + [9], [3, 3], 1),
        "one spike now": (CORES, [1, 1], [1, 1, 9], None),
        "a quarter of the window": (CORES, [1, 1], [1] * 9 + [3] * 3, 1),
        "less of it": (CORES, [1, 1], [1] * 10 + [3] * 2, None),
        "one point before": (CORES, [1], [9, 9], None),
        "one point now": (CORES, [1, 1], [9], None),
    },
)
def test_the_score_of_a_rise(metric, before, after, score):
    scores = [change.score for change in compare_usage([Usage("web", "pod", metric, before, after)])]
    assert scores == pytest.approx([score] if score else [])


def test_a_new_instance_is_compared_with_the_earlier_ones_of_its_service():
    levels = {("web", "old"): ([1, 1], []), ("web", "new"): ([], [3, 3]), ("bank", "new"): ([], [3, 3])}
    (change,) = compare_usage(Usage(*names, CORES, *values) for names, values in levels.items())
    assert (change.service, change.text, change.before, change.after) == ("web", "CPU usage of new", 1, 3)
