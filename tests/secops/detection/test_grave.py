"""Grave actions notify whatever the budget, the habits and the other actors."""

import random

import pytest

from sightline_secops.detection.detector import Detector
from sightline_secops.detection.incident_budget import MAX_GRAVE_ACTORS
from sightline_secops.events.parser import parse_record
from sightline_secops.knowledge.grave_actions import load_grave
from sightline_secops.knowledge.marks import MARKS
from sightline_secops.knowledge.tables import load_table
from sightline_secops.model.events import SOURCES
from sightline_secops.model.feedback import Feedback
from sightline_secops.model.settings import Settings
from tests.secops.detection.company import act, at, break_in, raised, resume, run, work
from tests.secops.events.kit import audit

STOP = "cloudtrail:StopLogging"
SPENT = Settings(budget=0)
ROWS = [(source, row) for source in SOURCES for row in sorted(load_grave(source))]


def commit(time, actor, source, row):
    action, _, mark = row.removesuffix(")").partition(" (")
    if row in MARKS:
        action, mark = "read something", row
    return act(time, actor, action.replace("write ", "update "), source=source, marks=(mark,) if mark else ())


def test_every_row_is_a_known_action_or_mark():
    """A misspelt one would never match."""
    for source, row in ROWS:
        action, _, mark = row.removesuffix(")").partition(" (")
        assert row in MARKS or (action in load_table(source) and mark in {"", *MARKS}), row


def test_every_grave_action_is_raised_without_a_budget():
    events = [commit(at(7) + 100 * number, f"user-{number}", *row) for number, row in enumerate(ROWS)]
    incidents = raised(run(events, detector=resume(SPENT)))
    assert sorted(incident.grave for incident in incidents) == sorted((row,) for _, row in ROWS)
    assert {incident.severity for incident in incidents} <= {"high", "critical"}


def test_grave_actions_leave_the_budget_to_others():
    morning = [act(at(7, 1 + number), f"user-{number}", STOP) for number in range(2, 6)]
    incidents = raised(run([*morning, *break_in()[:3]], detector=resume(Settings(budget=1))))
    assert [incident.actor for incident in incidents if not incident.grave] == ["user-1"]


@pytest.mark.slow
def test_ten_thousand_by_one_actor_are_one_incident():
    rng = random.Random(1)
    events = [commit(at(7, 1) + 8 * number, "user-1", *rng.choice(ROWS)) for number in range(10_000)]
    (incident,) = run(events, detector=resume(SPENT))
    assert (incident.status, set(incident.grave)) == ("raised", {row for _, row in ROWS})
    assert incident.event_count >= 10_000


def test_a_flood_of_actors_is_grouped_and_hides_no_other_action():
    """Feedback on the group silences only what would be grouped."""
    flood = [act(at(7) + number, f"user-{number}", "signin:ConsoleLogin", marks=("no-mfa",)) for number in range(200)]
    events = [*flood, act(at(7, 13), "user-150", STOP)]
    incidents = {incident.actor: incident for incident in raised(run(events, detector=resume(SPENT)))}
    assert len(incidents) == MAX_GRAVE_ACTORS + 2
    assert incidents["many-actors:cloudtrail"].timeline[0].target_count == 200 - MAX_GRAVE_ACTORS
    assert incidents["user-150"].grave == (STOP,)
    feedback = Feedback("a", "many-actors:cloudtrail", (flood[0].action,), (), ("no-mfa",), 0, at(9), "me", "known")
    assert len(raised(run(events, detector=resume(SPENT), feedback=[feedback]))) == MAX_GRAVE_ACTORS + 1


def test_attempts_hide_no_success():
    """Neither that of the same actor, nor that of another after a flood of them."""
    attempts = [act(at(7) + number, f"user-{number}", STOP, outcome="denied") for number in range(20)]
    events = [*attempts, act(at(7, 12.2), "user-1", STOP), act(at(7, 12.3), "user-30", STOP)]
    incidents = {incident.actor: incident for incident in raised(run(events, detector=resume(SPENT)))}
    assert (incidents["user-1"].grave, incidents["user-30"].grave) == ((f"{STOP} (attempt)", STOP), (STOP,))
    assert "denied" not in incidents["user-1"].title
    assert "are the actors" in incidents["many-actors:cloudtrail"].next_step


@pytest.mark.parametrize("is_expected", [True, False])
def test_a_full_case_makes_room_for_it(is_expected):
    """Also if the other steps score more."""
    others = ("iam:CreateAccessKey", "iam:CreateLoginProfile")
    events = [act(at(7, 20), "user-1", action, address="203.0.113.9", marks=("other-user",)) for action in others]
    feedback = Feedback("a", "user-1", others, (), ("other-user",), 0, at(9), "me", "known", "", ("203.0.113.9",))
    grave = act(at(7, 20) + 1, "user-1", "kms:DisableKey")
    detector = resume(Settings(max_steps=2))
    incidents = run([*events, grave], detector=detector, feedback=[feedback] if is_expected else [])
    (incident,) = (incident for incident in raised(incidents) if incident.actor == "user-1")
    assert grave.action in {step.action for step in incident.timeline}


def test_no_habit_excuses_it():
    incidents = raised(run([act(at(day), "app-0", STOP) for day in range(7, 19)], days=12))
    assert [incident.grave for incident in incidents] == [(STOP,)] * 12


def test_a_raised_incident_reports_each_further_grave_action_and_one_that_returns():
    """Also across a restart, and although its score hardly grows."""
    times = {20.3: STOP, 20.4: STOP, 20.5: "guardduty:DeleteDetector", 22: STOP}
    detector = resume()
    revisions = list(detector.observe(break_in()[:3]).incidents + detector.advance(at(7, 20.25)))
    for hour, action in times.items():
        detector = Detector(Settings(), detector.snapshot())
        revisions += detector.observe([act(at(7, hour), "user-1", action)]).incidents
        revisions += detector.advance(at(7, hour) + 120)
    assert len({revision.id for revision in revisions}) == 1
    told = list(dict.fromkeys(revision.grave for revision in revisions))
    assert told == [(), (STOP,), (STOP, times[20.5]), (STOP, times[20.5], STOP)]


@pytest.mark.parametrize(("watching", "status"), [(True, "raised"), (False, "shadow")])
def test_only_a_replay_leaves_it_in_the_shadow(watching, status):
    detector = Detector(Settings(), watching=watching)
    events = [*work(0, 2), act(at(1), "user-1", STOP), *break_in(1, "user-2")[:3]]
    incidents = detector.observe(sorted(events)).incidents + detector.finish()
    statuses = {incident.actor: incident.status for incident in incidents}
    assert (statuses["user-1"], statuses["user-2"]) == (status, "shadow")


@pytest.mark.parametrize(
    ("changes", "counts"),
    [
        ({"outcome": "denied"}, True),
        ({"action": "signin:ConsoleLogin", "marks": ("root-user",), "outcome": "denied"}, False),
        ({"source": "vault", "action": "delete sys/audit/*", "kind": "anonymous", "outcome": "denied"}, False),
        ({"source": "vault", "action": "update sys/generate-root/attempt", "kind": "anonymous"}, True),
        ({"action": "s3:PutBucketLogging", "marks": ("logging-off",)}, False),
    ],
)
def test_an_attempt_counts_unless_anybody_could_make_it(changes, counts):
    event = act(at(7), "user-1", STOP)._replace(**changes)
    assert bool(raised(run([event], detector=resume(SPENT)))) == counts


@pytest.mark.parametrize(
    ("actor", "counts"),
    [
        ("system:apiserver", False),
        ("eks:addon-manager", False),
        ("system:serviceaccount:kube-system:clusterrole-aggregation-controller", True),
        ("system:node", True),
        ("system:bootstrap", True),
    ],
)
def test_only_the_api_server_may_keep_its_own_bindings(actor, counts):
    changes = {"source": "kubernetes", "kind": "service", "marks": ("cluster-admin",)}
    event = act(at(7), actor, "create clusterrolebindings", **changes)
    assert bool(raised(run([event], detector=resume(SPENT)))) == counts


@pytest.mark.parametrize(
    ("query", "marks"),
    [
        ("", {"cluster-admin", "own-permissions"}),
        ("a=dryRun=All", {"cluster-admin", "own-permissions"}),
        ("a=b&dryRun=All", set()),
    ],
)
def test_a_dry_run_grants_nothing(query, marks):
    binding = {"roleRef": {"name": "cluster-admin"}, "subjects": [{"kind": "User", "name": "user-17"}]}
    request = {"verb": "patch", "objectRef": {"resource": "clusterrolebindings"}, "requestObject": binding}
    assert set(parse_record(audit(0, requestURI=f"/apis/x?{query}", **request), "").marks) == marks
