"""When all instances of a service were replaced. The fault begins at second 300, and the data ends at 500."""

from sightline_investigation.spans.instances import Life, find_replacement
from tests.support.tables import table


@table(
    "lives, expected",
    {
        "one pod": ([(0, 500)], None),
        "it is replaced": ([(0, 300), (310, 500)], (300, 310)),
        "after a long pause": ([(0, 300), (450, 500)], (300, 450)),
        "a rolling update": ([(0, 310), (0, 340), (300, 500), (330, 500)], (300, 340)),
        "a pod is added": ([(0, 500), (300, 500)], None),
        "one of two is replaced": ([(0, 500), (0, 300), (300, 500)], None),
        "the old one has only just paused": ([(0, 495), (300, 500)], None),
        "one of two dies": ([(0, 300), (2, 500)], None),
        "it is dead": ([(0, 300)], None),
        "a crash loop begins": ([(0, 300), (310, 330), (360, 380), (440, 500)], (300, 310)),
        "jobs come and go": ([(start, start + 20) for start in range(0, 500, 30)], None),
        "the nearer of two": ([(0, 100), (100, 290), (290, 500)], (290, 290)),
        "long before": ([(-2000, -700), (-700, 500)], None),
    },
)
def test_the_replacement_of_all_instances(lives, expected):
    found = find_replacement([Life(first * 1000, last * 1000, last - first) for first, last in lives], 300_000)
    assert (found and (found.start / 1000, found.end / 1000)) == expected
