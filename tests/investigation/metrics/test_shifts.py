"""From which size on a rise counts, what the usual level is, and which host or version stands out."""

import numpy as np
import pytest

from sightline_investigation.metrics.series import Split
from sightline_investigation.metrics.shifts import Shift, compare, compare_counts, find_missing, find_worst
from tests.investigation.metrics.builders import SPLIT, serves, spread
from tests.support.tables import table

MANY = 1e6
NAN = float("nan")


@table(
    "measure, levels, tolerance, strength",
    {
        "half as slow again": ("latency", {"ms": (100, 150)}, 1, 1),
        "at least 10 ms": ("latency", {"ms": (2, 7)}, 1, 0.5),
        "a lower tolerance": ("latency", {"ms": (100, 120)}, 0.4, 1),
        "four deviations of 8 durations": ("latency", {"hits": 0.8, "ms": (100, 300)}, 0.4, 1),
        "four of a baseline that varies": ("latency", {"ms": [90, 110] * 5 + [120] * 10}, 0.1, 0.5),
        "faster": ("latency", {"ms": (100, 50)}, 1, -1),
        "five requests": ("latency", {"hits": (MANY, 0.5), "ms": (100, 279)}, 1, 1),
        "fewer in the window": ("latency", {"hits": (100, 0.4), "ms": (100, 9000)}, 1, 0),
        "fewer in the baseline": ("latency", {"hits": (0.4, 100), "ms": (100, 9000)}, 1, 0),
        "no durations": ("latency", {"ms": (100, NAN)}, 1, 0),
        "half as many errors again": ("errors", {"hits": MANY, "failing": (10, 15)}, 1, 1),
        "at least 0.2 points": ("errors", {"hits": MANY, "failing": 0.1}, 1, 0.5),
        "25 points are enough": ("errors", {"hits": MANY, "failing": (70, 95)}, 1, 1),
        "fewer with a lower tolerance": ("errors", {"hits": MANY, "failing": (10, 12)}, 0.4, 1),
        "three failures": ("errors", {"hits": (MANY, 1), "failing": 30}, 1, 1),
        "four deviations of 200 requests": ("errors", {"hits": 20, "failing": (49.5, 69.5)}, 0.4, 1),
        "a short baseline proves little": ("errors", {"hits": (0.5, MANY), "failing": 71.55}, 1, 1),
        "a shorter one nothing": ("errors", {"hits": (0.4, 100), "failing": 100}, 1, 0),
        "errors that vary": ("errors", {"hits": MANY, "failing": [9, 11] * 5 + [12] * 10}, 0.1, 0.5),
        "no baseline": ("errors", {"hits": (0, 100), "failing": 50}, 1, 0),
        "no requests": ("errors", {"hits": (100, 0)}, 1, 0),
    },
)
def test_a_rise_must_be_certain_and_large(measure, levels, tolerance, strength):
    assert compare(serves("web", **levels), measure, SPLIT, tolerance).strength == pytest.approx(strength, abs=0.01)


@table(
    "measure, levels, usual",
    {
        "an incident in most of it": ("latency", {"ms": [900] * 6 + [20] * 14}, 20),
        "a level in more than two thirds": ("latency", {"ms": [900] * 7 + [20] * 13}, 900),
        "a drift by a third": ("latency", {"ms": (30, 39.9, 0)}, 34.95),
        "a larger one": ("latency", {"ms": (30, 40.1, 0)}, 30),
        "a burst of nine errors": ("errors", {"failing": [9] + [0] * 19}, 0.009),
        "an incident of ten": ("errors", {"failing": [10] + [0] * 19}, 0),
        "intervals without durations": ("latency", {"ms": (NAN, 30, 30)}, 30),
        "intervals without requests": ("latency", {"hits": (0, 100, 100)}, 20),
    },
)
def test_the_usual_level_leaves_out_incidents_in_the_baseline(measure, levels, usual):
    assert compare(serves("web", **levels), measure, SPLIT).before == pytest.approx(usual)


@table("points, is_noise", {"twelve points": (12, False), "eleven are too few to tell": (11, True)})
def test_a_steady_climb_is_no_noise(points, is_noise):
    series = serves("web", hits=MANY, ms=list(range(100, 300, 10)))
    assert (compare(series, "latency", Split(np.arange(points), slice(15, 20))).noise > 1) is is_noise


@table("after, credibility", {"a fall": (0, 0), "one deviation": (12, 0), "two": (14, 0), "four": (18, 0.75)})
def test_a_rise_is_credible_beyond_two_deviations(after, credibility):
    assert Shift(before=10, after=after, noise=2).credibility == credibility


@table(
    "hits, per, strength, excess",
    {
        "three times as many": ((1000, 3000), 1, 1, 20_000),
        "a ninth": ((9000, 1000), 1, 2, -80_000),
        "as many for each": ((1000, 3000), (1, 3), 0, 0),
        "four deviations": ((1.6, 0), 1, 1, -16),
        "a baseline that varies": ([90, 110] * 5 + [200] * 10, 1, 0.63, 1000),
        "a dip is not the usual level": ([20] * 4 + [100] * 16, 1, 0, 0),
        "new ones": ((0, 100), 1, 6.29, 1000),
        "none at all": (0, 1, 0, 0),
        "nothing to count by": (100, (1, 0), 0, 0),
    },
)
def test_a_number_must_change_threefold(hits, per, strength, excess):
    shift = compare_counts(spread(hits), spread(per), SPLIT)
    assert (shift.strength, shift.excess) == pytest.approx((strength, excess), abs=0.01)


def hosts(**levels):
    return {name: serves("web", **own) for name, own in levels.items()}


BAD = {"failing": 30}


@table(
    "measure, groups, tests, expected",
    {
        "only one fails": ("errors", hosts(a={}, b=BAD, c={}), 1, ("b", 1)),
        "one fails more": ("errors", hosts(a={"failing": 10}, b=BAD), 1, ("b", 0.5)),
        "the worst of two": ("errors", hosts(a={"failing": 60}, b={"failing": 40}, c={}, d={}), 1, ("a", 7 / 15)),
        "all fail alike": ("errors", hosts(a=BAD, b=BAD), 1, ("", 0)),
        "one always failed": ("errors", hosts(a={"failing": (30, 30)}, b={"failing": 10}), 1, ("b", 1)),
        "a new one": ("errors", hosts(a={}, b={"hits": (0, 100), **BAD}), 1, ("b", 1)),
        "a new one as slow as the old": (
            "latency", hosts(a={"ms": (20, 90)}, b={"hits": (0, 100), "ms": 90}), 1, ("", 0)
        ),
        "only one is there": ("errors", hosts(a=BAD), 1, ("", 0)),
        "none is": ("errors", {}, 1, ("", 0)),
        "five requests": ("errors", hosts(a={}, b={"hits": 0.5, "failing": 100}), 1, ("b", 1)),
        "fewer": ("errors", hosts(a={}, b={"hits": 0.4, "failing": 100}), 1, ("", 0)),
        "too few elsewhere": ("errors", hosts(a={"hits": 0.4}, b={"failing": 100}), 1, ("", 0)),
        "nothing rose in all": ("latency", hosts(a={"ms": (90, 20)}, b={"ms": (20, 90)}), 1, ("", 0)),
        "beyond four deviations": ("errors", hosts(a={"failing": 45}, b={"failing": 55}), 1, ("b", 0.1)),
        "within them": ("errors", hosts(a={"failing": 46}, b={"failing": 54}), 1, ("", 0)),
        "enough for one of two tests": ("errors", hosts(a={"failing": 46}, b={"failing": 54}), 2, ("b", 0.08)),
        "one is slow": ("latency", hosts(a={}, b={"ms": (20, 30)}), 1, ("b", 1)),
        "rare errors vary by their root": ("errors", hosts(a={"failing": 1}, b={"failing": 3}), 1, ("", 0)),
        "hardly slower": ("latency", hosts(a={}, b={"ms": (20, 23)}), 1, ("", 0)),
        "one slow interval": ("latency", hosts(a={}, b={"ms": [20] * 19 + [9000]}), 1, ("", 0)),
    },
)  # fmt: skip
def test_the_value_that_got_worse_than_the_others(measure, groups, tests, expected):
    assert find_worst(groups, measure, SPLIT, tests) == pytest.approx(expected)


@table(
    "kept, tests, expected",
    {
        "it gets none": (0, 1, ("a", 1)),
        "a tenth less, beyond four deviations": (90, 1, ("a", 0.1)),
        "within them": (92, 1, ("", 0)),
        "enough for one of two tests": (92, 2, ("a", 0.08)),
    },
)
def test_the_value_that_lost_requests_to_the_others(kept, tests, expected):
    groups = hosts(a={"hits": (100, kept)}, b={"hits": (100, 200 - kept)})
    assert find_missing(groups, SPLIT, tests) == pytest.approx(expected)


def test_no_value_is_missing_if_all_lose_alike():
    assert find_missing(hosts(a={"hits": (100, 10)}, b={"hits": (100, 10)}), SPLIT, 1) == ("", 0)
