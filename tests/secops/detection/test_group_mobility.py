"""Where an actor goes: new accounts, new networks, and addresses that many accounts come from."""

from sightline_secops.detection.detector import Detector
from tests.secops.detection.company import READS, SETTINGS, SHOP, act, at, raised, resume, run, sign_ins, work


def visit(time, user, account, action=READS[0], **changes):
    return act(time, f"user-{user}", action, place=f"{account}/eu-west-1", **changes)


def learn_teams(*, visits):
    """Return a detector that knows 20 people in 4 accounts. With `visits`, each also enters a fresh account daily."""
    events = [visit(at(day, 9 + user / 10), user, user % 4) for day in range(9) for user in range(20)]
    if visits:
        events += [visit(at(day, 14 + user / 10), user, f"x{day}{user}") for day in range(9) for user in range(20)]
    detector = Detector(SETTINGS)
    detector.observe(sorted(events))
    detector.finish()
    return detector


def test_reading_in_another_teams_account_is_an_incident_only_where_nobody_does_so():
    """The account and the action are usual among the peers. Only how seldom they move tells the two apart."""

    def search(detector):
        events = [visit(at(9, 9) + 60 * n, 0, 1, target=f"thing-{n}") for n in range(3)]
        return raised(detector.observe(events).incidents + detector.finish())

    reason = search(learn_teams(visits=False))[0].reasons[0]
    assert reason.signal == "place"
    assert reason.normal.startswith("It usually works in 0/eu-west-1. In its group, about 1 visit in 1")
    assert reason.normal.endswith("is to a new account.")
    assert search(learn_teams(visits=True)) == []


def test_what_was_learned_of_moves_is_in_the_snapshot():
    detector, event = learn_teams(visits=False), visit(at(9, 9), 0, 1)
    restored = Detector(SETTINGS, detector.snapshot())
    assert restored.observe([event]).scores[0] == detector.observe([event]).scores[0] > 10


def test_a_fourth_new_network_in_a_day_counts_far_more_than_the_third():
    """A session that is passed through rotating proxies; people here never change their network."""
    events = [act(at(7) + 60 * n, "user-0", READS[0], address=f"240.0.{n}.1") for n in range(4)]
    scores = resume().observe([*(each for each in work(7, 8) if each.time < at(7)), *events]).scores
    assert scores[-1] > 5 * scores[-2]
    assert "It has come from 4 new networks within a day." in run(events)[0].reasons[0].text


def test_a_mistyped_password_in_a_hotel_counts_far_less_than_a_fourth_try():
    usual = {"source": "sign-in", "address": "240.9.9.1"}
    week = [act(at(day), "user-9", "sign-in", **usual) for day in range(7, 14)]
    typo = act(at(14), "user-9", "sign-in", **usual)._replace(address="240.7.7.1", outcome="denied")
    tries = [typo._replace(time=typo.time + 600 * n) for n in range(4)]
    scores = resume().observe(sorted([*work(7, 14), *week, *tries])).scores
    assert scores[-4] < scores[-1] / 3


def use_one_address(day, count):
    return [event._replace(address="203.0.113.50") for event in sign_ins(day, 12, count, first=500 * day)]


def test_one_new_address_that_gets_into_many_accounts_is_one_incident():
    """Every password fits, so there is no denial to count."""
    (incident,) = raised(run([*SHOP, *sign_ins(9, 9, 5), *sign_ins(10, 9, 5), *use_one_address(10, 9)], days=4))
    assert (incident.title, incident.event_count) == ("203.0.113.50 signs in as 9 accounts", 9)
    assert incident.reasons[0].text == "203.0.113.50 signed in as 9 different accounts within a day."
    assert incident.next_step.startswith("Block 203.0.113.50.")


def test_what_one_of_those_accounts_then_does_is_its_own_incident():
    strangers = use_one_address(10, 9)
    read, grave = (strangers[n]._replace(time=at(10, 13) + n, source="cloudtrail") for n in range(2))
    later = [read._replace(action=READS[0]), grave._replace(action="cloudtrail:StopLogging")]
    incidents = raised(run([*SHOP, *sign_ins(9, 9, 5), *sign_ins(10, 9, 5), *strangers, *later], days=4))
    assert [incident.actor for incident in incidents] == ["203.0.113.50", grave.actor]


def test_a_gateway_that_accounts_have_always_shared_is_none():
    assert run([*SHOP, *(event for day in range(7, 12) for event in use_one_address(day, 9))], days=5) == []
