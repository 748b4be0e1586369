import json
import os
import random
import subprocess
import sys
from dataclasses import asdict
from pathlib import Path

import numpy as np
import pytest

from sightline_core.errors import SightlineError
from sightline_secops.detection import profile_store
from sightline_secops.detection.clock import Clock
from sightline_secops.detection.detector import Detector
from sightline_secops.model.settings import Settings
from tests.secops.detection.company import (
    DAY,
    HOUR,
    SECRET,
    SHOP,
    act,
    at,
    break_in,
    raised,
    resume,
    run,
    sign_ins,
    spray,
    work,
)

EVENTS = sorted([*work(7, 9), *break_in(), *spray(12), *break_in(8, "app-1")])


def replay(events, cuts=(), settings=None):
    """Return scores, revisions and the last snapshot; at each cut the detector is rebuilt from a snapshot."""
    detector, scores, incidents = Detector(settings) if settings else resume(), [], []
    for start, end in zip((0, *cuts), (*cuts, len(events)), strict=True):
        detector = Detector(settings or Settings(), detector.snapshot())
        observed = detector.observe(events[start:end])
        scores += observed.scores.tolist()
        incidents += observed.incidents
    return scores, [*incidents, *detector.finish()], detector.snapshot()


def test_batches_and_snapshots_change_nothing():
    """Scores, revisions and the final state are the same, wherever the run is interrupted."""
    whole = replay(EVENTS)
    assert len(whole[1]) > 3
    assert replay(EVENTS, range(3, len(EVENTS), 9)) == whole


@pytest.mark.slow
def test_a_snapshot_keeps_an_open_wave():
    """Credential stuffing is interrupted before and after it becomes an incident."""
    events = sorted([*SHOP, *sign_ins(8, 7, 60, outcome="denied", first=20_000)])
    whole = replay(events)
    assert whole[1]
    assert replay(events, (len(SHOP) + 3, len(SHOP) + 30)) == whole


def test_scores_come_from_the_past_only():
    """Leaving out later events changes no earlier score."""
    assert replay(EVENTS[:100])[0] == replay(EVENTS)[0][:100]


def test_names_and_agents_change_no_score():
    """Actors, groups, targets and user agents are replaced by others, which also sort differently."""
    renamed = [
        each._replace(actor=each.actor[::-1], group=each.group[::-1], target=each.target[::-1], agent="attack-tool")
        for each in (*work(0, 7), *EVENTS)
    ]
    ours, theirs = replay([*work(0, 7), *EVENTS], settings=Settings()), replay(renamed, settings=Settings())
    assert ours[0] == theirs[0]
    assert [each.score for each in ours[1]] == [each.score for each in theirs[1]]


@pytest.mark.slow
def test_the_hash_seed_changes_nothing():
    """Two processes with different seeds print the same results."""
    code = "from tests.secops.detection.test_state import *; print(replay(EVENTS))"
    first, second = (
        subprocess.check_output(
            [sys.executable, "-c", code], env={**os.environ, "PYTHONHASHSEED": seed}, cwd=Path(__file__).parents[3]
        )
        for seed in ("1", "2")
    )
    assert first == second


def test_a_damaged_snapshot_is_a_clear_error():
    """Whether it is empty, of another version, cut anywhere, or has a changed byte."""
    saved, rng = resume().snapshot(), random.Random(1)
    damaged = [b"", saved.replace(b"/v1", b"/v9", 1), saved[: saved.index(b"\n") + 1], saved[:-1]]
    for cut in rng.sample(range(50, len(saved)), 10):
        damaged += [saved[:cut], saved[:cut] + bytes([saved[cut] ^ 255]) + saved[cut + 1 :]]
    for each in damaged:
        with pytest.raises(SightlineError, match="snapshot is damaged"):
            Detector(Settings(), each)


@pytest.mark.parametrize("shift", [-20_000 * DAY, -3 * DAY, -2 * HOUR, 2 * HOUR, 3 * DAY, 30_000 * DAY])
@pytest.mark.parametrize("count", [1, 10])
def test_wrong_clocks_harm_nothing(shift, count):
    """After events from another time, the attack is raised and nothing else is."""
    strays = [act(at(7, 0) + shift + n, "app-0", SECRET, target="app-0/key-0") for n in range(count)]
    detector = resume()
    assert len(detector.observe(strays).scores) == count
    assert [each.actor for each in raised(run(break_in(), detector=detector))] == ["user-1"]


def test_a_late_attack_is_raised():
    """It arrives two days after it happened."""
    detector = resume()
    detector.observe(break_in(5))
    assert [each.start for each in raised(detector.finish())] == [at(5, 20)]


@pytest.mark.parametrize("days", [1, 3])
def test_an_attack_after_a_silence_is_one_incident(days):
    """Its first events arrive before the clock believes the jump."""
    detector = resume()
    revisions = detector.observe(break_in(7 + days)).incidents + detector.finish()
    assert (len({revision.id for revision in revisions}), revisions[-1].event_count) == (1, 4)


def test_two_clocks_that_disagree_do_not_age_the_history():
    """Going back and forth between them counts the way once."""
    clock = Clock()
    for turn in range(20):
        for _ in range(5):
            clock.tick(at(turn % 2 * 2))
    assert clock.age == 2 * DAY


@pytest.mark.slow
def test_a_flood_of_actors_erases_nothing_and_excuses_nothing():
    """White box, with little room: the real actors keep their profiles, and the attack its score."""
    flood = [act(at(7, 18) + n, f"guest-{n}", f"service{n % 500}:Do", group=f"group-{n}") for n in range(2000)]
    detector = resume(Settings(max_profile_bytes=400_000, max_case_bytes=200_000))
    (expected,) = run(break_in())
    (found,) = (each for each in run([*flood, *break_in()], detector=detector) if each.actor == "user-1")
    assert (found.status, found.profile) == ("raised", expected.profile)
    assert found.score >= 0.7 * expected.score
    assert len(detector._state.memory.actors) < 200
    assert len(detector._state.docket.cases) < 100


def test_among_many_actors_a_harmless_visit_needs_no_profile(monkeypatch):
    """White box: a second event, or a first that is risky, earns one; snapshots keep the visitors."""
    monkeypatch.setattr(profile_store, "_CROWDED", 1)
    detector = resume()
    visits = [act(at(7, 0), name, "s3:ListBuckets") for name in ("user-once", "user-twice")]
    detector.observe([*visits, act(at(7, 0), "user-risky", "cloudtrail:StopLogging")])
    detector = Detector(Settings(), detector.snapshot())
    detector.observe(visits[1:])
    assert [bool(detector.describe(f"user-{name}")) for name in ("once", "twice", "risky")] == [False, True, True]
    assert [each.actor for each in raised(detector.finish())] == ["user-risky"]


@pytest.mark.slow
def test_any_events_give_finite_scores_and_whole_incidents():
    """Random mixtures of odd texts and times, also the names of stored classes, survive snapshots."""
    rng, texts = random.Random(5), ("", "Edge", "\ud800", "a b", "1", "{}", "::1", "shadow ")
    events, time = [], at(0)
    for _ in range(600):
        time += rng.choice((0, 1, 1, 100, 5000, -5000, DAY))
        fields = {name: rng.choice(texts) for name in ("group", "target", "place", "address")}
        events.append(
            act(time, rng.choice(texts), rng.choice((*texts, SECRET)), **fields)._replace(
                outcome=rng.choice(("ok", "denied", "failed")),
                marks=rng.choice(((), (), ("public",), ("unheard-of",))),
                via=rng.choice(((), ("",), ("a", "b"))),
            )
        )
    settings = Settings(shadow_s=0)
    scores, incidents, saved = replay(events, settings=settings)
    assert (scores, incidents, saved) == replay(events, (100, 333), settings)
    assert np.isfinite(scores).all()
    assert {len(incident.reasons) for incident in incidents} == {3}
    assert json.dumps([asdict(incident) for incident in incidents], allow_nan=False)
