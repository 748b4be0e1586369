"""Time is divided into episodes, and a question gets one of them with a healthy baseline. Times are seconds."""

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_investigation.degradations import Activity, Grid
from sightline_investigation.episode_choice import list_candidates
from sightline_investigation.episodes import find_episodes
from sightline_investigation.history import History
from sightline_investigation.model import Event, Question, Window

STEP_S = 5
END_S = 1200


def route(name="/", service="web", *, every=1, failing=(), slow=(), silent=(), refused=(), ms=100, seed=1):
    """Return ten requests in every so many intervals. A stretch is its start and end, and its share or factor."""
    size = END_S // STEP_S
    hits = np.where(np.arange(size) % every, 0, 10.0)
    means = ms * np.random.default_rng(seed).lognormal(0, 0.2, size)
    shares = {"failing": np.zeros(size), "refused": np.zeros(size)}
    for start, end in silent:
        hits[start // STEP_S : end // STEP_S] = 0
    for start, end, factor in slow:
        means[start // STEP_S : end // STEP_S] *= factor
    for kind, stretches in (("failing", failing), ("refused", refused)):
        for start, end, share in stretches:
            shares[kind][start // STEP_S : end // STEP_S] = share
    return Activity(service, name, hits, hits * shares["failing"], hits * shares["refused"], hits * means)


def history(*routes):
    return History(Window(0, END_S * 1000), STEP_S * 1000, find_episodes(routes, Grid(0, STEP_S * 1000)))


def describe(episodes):
    return [
        f"{row.start // 1000}-{row.end // 1000 if row.has_ended else ''} {'+'.join(sorted(row.kinds))}"
        for row in episodes
    ]


OUTAGE = (600, 670, 1)
CASES = {
    "healthy": ([route()], []),
    "an outage": ([route(failing=[OUTAGE])], ["600-670 errors"]),
    "a fast outage is not the usual latency": (
        [route(failing=[(100, 900, 1)], slow=[(100, 900, 0.01)])], ["100-900 errors"]
    ),
    "slowness after it": ([route(failing=[OUTAGE], slow=[(900, 1200, 10)])], ["600-670 errors", "900- latency"]),
    "slowness during it": (
        [route(failing=[(600, 900, 0.3)], slow=[(700, 1000, 10)])], ["600-900 errors", "700-1000 latency"]
    ),
    "both together": ([route(failing=[OUTAGE], slow=[(600, 670, 10)])], ["600-670 errors+latency"]),
    "a further rise": ([route(slow=[(600, 1200, 5), (800, 900, 6)])], ["600- latency", "800-900 latency"]),
    "most of the time": ([route(slow=[(120, 1200, 5)])], ["120- latency"]),
    "a dip below the limit is no end": ([route(slow=[(600, 1200, 3), (800, 900, 0.7)])], ["600- latency"]),
    "a short pause is no end": ([route(failing=[OUTAGE, (680, 750, 1)])], ["600-750 errors"]),
    "nor is a recovery of seconds": ([route(failing=[(600, 1190, 1)])], ["600- errors"]),
    "nor is seeing nothing": ([route(failing=[OUTAGE], silent=[(670, 1200)])], ["600- errors", "670- silence"]),
    "one stall": ([route(slow=[(600, 605, 100)])], []),
    "a few failures": ([route(failing=[(600, 605, 0.4)])], []),
    "usual failures": ([route(failing=[(0, 1200, 0.1)])], []),
    "a fast route": ([route(ms=4, slow=[(600, 1200, 4)])], []),
    "a fault that skips work": ([route(ms=500, slow=[(600, 900, 0.1)])], []),
    "another mix of routes": ([route(), route("/report", ms=3000, silent=[(0, 900)])], []),
    "statuses 4xx": ([route(refused=[OUTAGE])], ["600-670 refusals"]),
    "a rare route shows it late": (
        [route(failing=[(605, 800, 1)]), route("/rare", every=10, failing=[(605, 800, 1)])], ["605-800 errors"]
    ),
    "a fault behind an outage": (
        [route(name, failing=[OUTAGE]) for name in "abc"] + [route("d", failing=[(600, 900, 1)])],
        ["600-670 errors", "670-900 errors"],
    ),
    "a stopped worker": ([route(), route(service="worker", silent=[(600, 700)])], ["600-700 silence"]),
    "it dwindles first": (
        [route(), route(service="worker", silent=[*((at, at + 15) for at in range(500, 620, 20)), (620, 700)])],
        ["620-700 silence"],
    ),
    "a job that runs now and then": ([route(), route(service="job", silent=[(0, 300), (390, 900), (990, 1200)])], []),
}  # fmt: skip


@pytest.mark.parametrize(("routes", "expected"), CASES.values(), ids=CASES)
def test_episodes(routes, expected):
    assert describe(history(*routes).episodes) == expected


NIGHT = history(route(failing=[(300, 400, 1), (700, 800, 1)], slow=[(900, 1200, 10)]))


def alerted(at, **fields):
    return Question(("web",), events=(Event(at * 1000, "alert", "web"),), **fields)


@pytest.mark.parametrize(
    ("question", "expected"),
    [
        (Question(), "900- latency"),
        (Question(symptom="errors"), "700-800 errors"),
        (Question(("search",)), None),
        (alerted(330, symptom="errors", still_fires=False), "300-400 errors"),
        (alerted(330, symptom="errors"), "700-800 errors"),
        (alerted(880, symptom="errors"), "700-800 errors"),
        (alerted(950, symptom="errors"), "900- latency"),
        (alerted(950, symptom="latency"), "900- latency"),
        (alerted(200, symptom="latency"), None),
    ],
)
def test_the_episode_of_a_question(question, expected):
    assert next(iter(describe(list_candidates(NIGHT, question))), None) == expected


def test_a_past_alert_keeps_its_episode_when_all_traffic_has_stopped():
    stopped = history(route(failing=[(300, 400, 1)], silent=[(450, 1200)]))
    assert describe(list_candidates(stopped, alerted(330, symptom="errors"))) == ["300-400 errors"]


def seconds(windows):
    return [(max(window.start, 0) // 1000, window.end // 1000) for window in windows]


def test_the_baseline_is_made_of_the_healthy_periods():
    periods = NIGHT.frame_episodes(Question(), NIGHT.episodes[-1:])
    assert seconds(periods.healthy) == [(0, 295), (405, 695), (805, 900)]
    assert (periods.window, periods.ended_at) == (Window(900_000, 1_200_000), None)
    assert NIGHT.frame_episodes(Question(), NIGHT.episodes[:1]).ended_at == 400_000


def test_in_a_given_window_each_symptom_has_its_own_end():
    periods = NIGHT.frame(Question(), Window(600_000, 1_200_000))
    assert [periods.find_end(measure) for measure in ("errors", "latency", None)] == [800_000, None, None]
    assert NIGHT.frame(Question(), Window(600_000, 880_000)).find_end("latency") is None


def test_the_time_in_which_an_alert_has_fired_is_no_baseline():
    periods = history(route()).frame(alerted(500), Window(900_000, 1_200_000))
    assert seconds(periods.healthy) == [(0, 500)]


@given(st.lists(st.tuples(st.integers(12, 220), st.integers(4, 20)), max_size=4), st.integers(30, 239))
def test_no_outage_is_ever_part_of_a_baseline(outages, start):
    failing = [(first * STEP_S, (first + length) * STEP_S, 1) for first, length in outages]
    periods = history(route(failing=failing)).frame(Question(), Window(start * STEP_S * 1000, END_S * 1000))
    for first, end in seconds(periods.healthy):
        assert not any(first < until and since < end for since, until, _ in failing)
