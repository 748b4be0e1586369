"""The rules by which `benchmarks/hotrod` decides whether a recording counts."""

import runpy
from pathlib import Path

from tests.support.tables import table

HEALTH = runpy.run_path(str(Path(__file__).resolve().parents[2] / "benchmarks/hotrod/health.py"))
HEALTHY = {"requests": 100, "errors": 0, "mean_seconds": 0.75, "failures": 0}


@table(
    ("alert", "before", "after", "objection"),
    {
        "errors": ("errors", {}, {"errors": 10}, ""),
        "latency": ("latency", {}, {"mean_seconds": 1}, ""),
        "harmless": ("", {}, {"mean_seconds": 0.85}, ""),
        "empty baseline": ("errors", {"requests": 0, "mean_seconds": 0}, {}, "there were too few requests"),
        "silence afterwards": ("errors", {}, {"requests": 0}, "there were too few requests"),
        "error in the baseline": ("errors", {"errors": 1}, {"errors": 50}, "the baseline was not healthy"),
        "failure in the baseline": ("errors", {"failures": 1}, {"errors": 50}, "the baseline was not healthy"),
        "slow baseline": ("latency", {"mean_seconds": 1.2}, {"mean_seconds": 5}, "the baseline was not healthy"),
        "slow instead of failing": ("errors", {}, {"errors": 9, "mean_seconds": 5}, "the fault caused too few errors"),
        "hardly slower": ("latency", {}, {"mean_seconds": 0.95}, "the fault added too little latency"),
        "harmless with an error": ("", {}, {"errors": 1}, "the change was not harmless"),
        "failure that no span shows": ("", {}, {"failures": 1}, "the change was not harmless"),
        "harmless but slower": ("", {}, {"mean_seconds": 0.95}, "the change was not harmless"),
    },
)
def test_a_recording_counts_only_if_it_shows_its_labels(alert, before, after, objection):
    counts = [HEALTH["Counts"](**HEALTHY | differences) for differences in (before, after)]
    assert HEALTH["find_objection"](alert, *counts) == objection
