from collections import Counter
from dataclasses import replace

import pytest

from sightline_secops.detection.detector import Detector
from sightline_secops.detection.incident_budget import FLOOR, Budget
from sightline_secops.detection.score_model import SIGNALS, Evidence, remove_signal, score_evidence
from sightline_secops.model.feedback import Feedback
from sightline_secops.model.incidents import MAX_STEPS
from sightline_secops.model.settings import Settings
from tests.secops.detection.company import DAY, SECRET, act, at, break_in, raised, resume, run, work

STOP = "cloudtrail:StopLogging"
DANGEROUS = "ec2:DisableEbsEncryptionByDefault"
RISKY = ("iam:CreateAccessKey", "iam:CreateLoginProfile", "iam:AttachUserPolicy", "iam:CreateUser", "iam:PutRolePolicy")
EXPECTED = Feedback("f-1", "user-1", (STOP,), (), (), at(7, 0), at(8, 0), "analyst", "planned")


def test_an_attack_is_one_incident_that_describes_it():
    """It has every step in order, the techniques, three reasons with what is normal, and a profile."""
    (incident,) = run(break_in())
    assert (incident.status, incident.actor, incident.severity) == ("raised", "user-1", "critical")
    assert [step.action for step in incident.timeline] == [event.action for event in break_in()]
    assert incident.techniques[0].id == "T1562.008"
    assert len(incident.reasons) == 3
    assert all(reason.text.endswith(".") and reason.normal.endswith(".") for reason in incident.reasons)
    assert "It usually comes from 192.0.2.0/24." in incident.profile
    assert "It is usually active 09:00-17:00 UTC." in incident.profile
    assert "203.0.113.9" in incident.next_step


def test_an_attack_is_raised_after_a_minute_and_then_revised():
    """No further event is needed; later steps join under the same ID, also after `finish`."""
    detector, first = resume(), act(at(7, 0), "user-1", STOP)
    assert detector.observe([first]).incidents == detector.advance(first.time + 30) == ()
    (incident,) = detector.advance(first.time + 61)
    detector.finish()
    detector.observe([act(first.time + 100, "user-1", RISKY[0])])
    (revised,) = detector.finish()
    assert (revised.id, revised.revision, revised.event_count) == (incident.id, 2, 2)


@pytest.mark.parametrize("days", [2, 29, 31, 400])
def test_the_last_attack_of_old_logs_needs_no_further_event(days):
    detector, event = resume(), act(at(7, 0), "user-1", STOP)
    detector.observe([event])
    assert detector.advance(event.time + days * DAY) == tuple(run([event])) != ()


def test_shares_are_recomputed_scores():
    """Each share is what the score loses without the signal, and the first is at least half."""
    seen = []
    run(break_in(), detector=resume(witness=lambda *both: seen.append(both)))
    incident, evidence = seen[-1]
    assert score_evidence(evidence) == incident.score
    falls = [1 - score_evidence(remove_signal(evidence, each.signal)) / incident.score for each in incident.reasons]
    assert [reason.share for reason in incident.reasons] == pytest.approx(falls, abs=1e-4)
    assert falls[0] >= 0.5


def test_the_share_of_a_network_is_that_of_the_same_attack_from_home():
    """Removing a signal from the evidence equals removing its cause from the events."""
    seen = []
    attack = break_in()[2:]  # at home, the first two steps would be merely new
    run(attack, detector=resume(witness=lambda _, evidence: seen.append(evidence)))
    (at_home,) = run([event._replace(address="192.0.2.10") for event in attack])
    assert score_evidence(remove_signal(seen[-1], "network")) == pytest.approx(at_home.score)


@pytest.mark.parametrize("signal", SIGNALS)
def test_removing_a_signal_changes_only_that_signal(signal):
    """With one factor of 3 among neutral ones, a third is left."""
    evidence = [Evidence(**{signal.replace("-", "_"): 3.0})]
    assert (score_evidence(evidence), score_evidence(remove_signal(evidence, signal))) == (3, 1)


def test_without_history_there_are_still_three_reasons():
    """Those that add nothing say so by their share."""
    detector = Detector(Settings(shadow_s=0))
    detector.observe([act(at(0), "user-1", STOP)])
    (incident,) = detector.finish()
    assert [reason.share > 0 for reason in incident.reasons] == [True, False, False]
    assert incident.status == "raised"


def test_shadow_incidents_do_not_notify_and_do_not_swallow_later_ones():
    """The same actor's attack just after the shadow period is a new incident."""
    detector = Detector(Settings())
    events = [*work(0, 4), act(at(2, 23.5), "user-1", STOP), act(at(3, 0.5), "user-1", DANGEROUS)]
    incidents = detector.observe(sorted(events)).incidents
    assert [incident.status for incident in incidents if incident.actor == "user-1"] == ["shadow", "raised"]


@pytest.mark.slow
def test_the_budget_holds_and_what_exceeds_it_is_kept_within_bounds():
    """Two hundred different dangerous cases on each of two days."""
    events = [
        act(
            at(day, 0) + 400 * n,
            f"app-{day}-{n}",
            f"service{day}x{n}:Do",
            marks=("logging-off",),
            outcome="denied",
            address="",
        )
        for day in (7, 8)
        for n in range(200)
    ]
    counts = Counter((each.end // DAY, each.status) for each in run(events, days=2))
    assert all(1 <= counts[at(day) // DAY, "raised"] <= 7 for day in (7, 8))
    assert all(1 <= counts[at(day) // DAY, "over-budget"] <= 40 for day in (7, 8))


def test_a_noisy_morning_leaves_room_for_an_evening_attack():
    """Twenty dangerous cases before noon do not use up the budget."""
    morning = [act(at(7, 1 + n / 2), f"app-new-{n}", f"service{n}:Do", marks=("logging-off",)) for n in range(20)]
    incidents = run([*morning, *break_in()[:3]])
    assert "user-1" in {each.actor for each in raised(incidents)}
    assert any(incident.status == "over-budget" for incident in incidents)


def test_the_threshold_follows_the_last_days():
    """After a week with twenty high cases a day, only the like of the best get a part; a month later, any does."""
    budget = Budget()
    for day in range(7):
        for n in range(1, 21):
            budget.note(at(day, n), f"case-{n}", 100.0 * n, 7)
    asked = [(7, 1000), (7, 1900), (40, FLOOR)]
    granted = [budget.grant(at(day, 1), "case", score, ("actor", "action"), 7, shadow=False) for day, score in asked]
    assert granted == [False, True, True]


def test_the_last_incident_of_a_day_is_kept_for_a_severe_case():
    """After six at noon, a seventh like them is refused, and one with five times their score is not."""
    budget = Budget()
    scores = [*[200] * 7, 1000]
    granted = [budget.grant(at(7), f"c{n}", each, ("actor", f"a{n}"), 7, shadow=False) for n, each in enumerate(scores)]
    assert granted == [*[True] * 6, False, True]


def test_a_budget_of_nothing_raises_nothing():
    """The incident is still kept."""
    assert [each.status for each in run(break_in()[:3], detector=resume(Settings(budget=0)))] == ["over-budget"]


def test_feedback_suppresses_visibly():
    """The covered event scores 0, and its incident is kept with the feedback's ID."""
    event = act(at(7), "user-1", STOP)
    assert resume().observe([event], [EXPECTED]).scores[0] == 0
    (incident,) = run([event], feedback=[EXPECTED])
    assert (incident.status, incident.feedback) == ("suppressed", ("f-1",))


@pytest.mark.parametrize("change", [{"actor": "user-2"}, {"expires": at(7, 1)}, {"places": ("elsewhere",)}], ids=str)
def test_feedback_hides_nothing_outside_its_scope(change):
    """Another actor, a later time or another place is raised."""
    assert raised(run([act(at(7), "user-1", STOP)], feedback=[replace(EXPECTED, **change)]))


def test_feedback_on_one_step_leaves_the_rest_of_an_attack():
    """The incident is raised with a lower score, and still shows the covered step."""
    (whole,), (rest,) = run(break_in()), run(break_in(), feedback=[replace(EXPECTED, addresses=("203.0.113.9",))])
    assert (rest.status, rest.feedback, rest.timeline[-1].score) == ("raised", ("f-1",), 0)
    assert rest.score < whole.score


def test_a_long_timeline_keeps_the_strongest_step():
    """Of 300 steps, the last is the grave one."""
    events = [act(at(7) + n, "user-1", f"service{n}:ListThings", writes=False) for n in range(299)]
    (incident,) = run([*events, act(at(7) + 300, "user-1", STOP)])
    assert (len(incident.timeline), incident.event_count, incident.timeline[-1].action) == (MAX_STEPS, 300, STOP)


def test_the_timeline_has_the_routine_secrets_that_followed():
    """What is risky is shown once a case is grave, although the actor does it every hour."""
    (incident,) = run([act(at(7, 11.9), "app-0", STOP)])
    assert [(step.action, step.first_seen) for step in incident.timeline] == [(STOP, True), (SECRET, False)]


def test_leftovers_do_not_spend_the_next_budget():
    """A refused case that goes on unchanged past midnight stays over budget; one that gets worse is raised."""
    first = act(at(7, 20), "user-2", DANGEROUS)
    going_on = [act(at(7, hour), "app-0", RISKY[0]) for hour in (22, 23, 25)]
    for later, status in (([], "over-budget"), ([act(at(7, 26), "app-0", DANGEROUS)], "raised")):
        incidents = run([first, *going_on, *later], days=2, detector=resume(Settings(budget=1)))
        assert {incident.actor: incident.status for incident in incidents} == {"user-2": "raised", "app-0": status}
