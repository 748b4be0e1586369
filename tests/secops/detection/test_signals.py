from collections import Counter

import pytest

from sightline_secops.detection.detector import Detector
from sightline_secops.detection.event_features import find_network
from sightline_secops.model.feedback import Feedback
from sightline_secops.model.settings import Settings
from tests.secops.detection.company import DAY, READS, SECRET, SHOP, act, at, raised, resume, run, sign_ins, spray, work


def score(*events, detector=None):
    return (detector or resume()).observe(events).scores[-1]


def signals(incident):
    return {reason.signal for reason in incident.reasons if reason.share > 0}


def test_ordinary_days_raise_nothing():
    """Nothing at all is emitted while everybody does what they always did."""
    assert run([], days=3) == []


@pytest.mark.parametrize(
    "change",
    [
        {"address": "203.0.113.9"},
        {"place": "111122223333/ap-south-1"},
        {"via": ("admin",)},
        {"target": "another/key"},
        {"outcome": "denied"},
        {"marks": ("public",)},
    ],
    ids=lambda change: next(iter(change)),
)
def test_a_habit_does_not_excuse_new_circumstances(change):
    """A daily action scores at least five times as high with any one thing about it new."""
    usual = act(at(7, 0), "app-0", SECRET, target="app-0/key-0")
    assert score(usual._replace(**change)) > 5 * score(usual)


def test_an_odd_hour_counts_only_for_actors_with_idle_hours():
    """A developer scores higher at night than at noon; a workload that never rests does not."""
    assert score(act(at(7, 3), "user-0", READS[0])) > 5 * score(act(at(7), "user-0", READS[0]))
    assert score(act(at(7, 3), "app-0", SECRET)) == pytest.approx(score(act(at(7), "app-0", SECRET)), rel=0.1)


def test_a_newcomer_is_compared_with_its_peers():
    """Reading a secret is routine for a new workload, and not for a new developer."""
    assert score(act(at(7), "user-new", SECRET)) > 3 * score(act(at(7), "app-new", SECRET))


def test_the_same_action_counts_more_with_history():
    """Without history an action scores what the tables say; against a week of other habits, several times that."""
    event = act(at(7), "app-0", "iam:CreateAccessKey")
    cold = score(event, detector=Detector(Settings()))
    assert cold == pytest.approx(score(event, detector=Detector(Settings(learning=False))))
    assert score(event) > 3 * cold


def test_without_knowledge_all_new_actions_are_alike():
    """The ablation uses nothing of the tables."""
    actions = ("cloudtrail:StopLogging", "ec2:DescribeVpcs")
    first, second = (score(act(at(7), "app-0", each), detector=resume(Settings(knowledge=False))) for each in actions)
    assert first == second


def test_reading_many_secrets_is_found_although_reading_is_a_habit():
    """The incident gives the count and the usual peak."""
    (incident,) = raised(run([act(at(7) + n, "app-0", SECRET, target=f"other-{n}") for n in range(60)]))
    (volume,) = (reason for reason in incident.reasons if reason.signal == "volume")
    assert "63 different targets" in volume.text
    assert volume.normal == "Its peak was 3 different targets."


def test_reconnaissance_is_found_although_each_call_is_harmless():
    """Thirty kinds of listing by a workload that only ever read its secrets are an incident."""
    (incident,) = raised(run([act(at(7) + n, "app-0", f"service{n}:ListThings", writes=False) for n in range(30)]))
    assert "first-seen" in signals(incident)


def test_spraying_is_one_incident_of_the_address():
    """Forty accounts with one denial each are one incident, which counts them all and names the one that fell."""
    success = spray(41)[-1]._replace(outcome="ok")
    incidents = raised(run([*spray(40), success]))
    (incident,) = (each for each in incidents if each.actor == "203.0.113.77")
    assert incident.title == "203.0.113.77 tries 40 accounts and gets in"
    assert incident.techniques[0].id == "T1110.003"
    assert "It got in as customer-40." in incident.reasons[0].text
    assert {each.actor for each in incidents} <= {"203.0.113.77", "customer-40"}


def test_a_gateway_is_not_taken_for_spraying():
    """Many accounts mistype behind one address, but more of them get in."""
    events = [event._replace(outcome="ok") if n % 3 else event for n, event in enumerate(spray(90))]
    assert run(events) == []


def test_a_guessed_password_is_found():
    """Forty denials of one account, and then a success."""
    tries = [event._replace(actor="customer-0") for event in spray(41)]
    (incident,) = raised(run([*tries[:-1], tries[-1]._replace(outcome="ok")]))
    assert [(step.outcome, step.count) for step in incident.timeline] == [("denied", 40), ("ok", 1)]


@pytest.mark.parametrize("amount", [lambda day: 3 * (day + 1), lambda day: round(4 * 1.3**day)], ids=["adds", "grows"])
def test_slow_poisoning_is_found(amount):
    """Reading a few more secrets each day never doubles the day before, and is found within ten days."""
    events = [
        act(at(7 + day) + 400 * n, "app-0", SECRET, target=f"other-{n}")
        for day in range(10)
        for n in range(amount(day))
    ]
    incidents = raised(run(events, days=10))
    assert any("crept up" in reason.text for incident in incidents for reason in incident.reasons)


def test_an_incident_is_not_learned_but_a_lasting_change_is():
    """A risky action that is repeated daily alerts again on the second day, and no more in the second week."""
    events = [act(at(day), "app-0", "iam:CreateAccessKey") for day in range(7, 21)]
    days = {(incident.start - at(0, 0)) // DAY for incident in raised(run(events, days=14))}
    assert {7, 8} <= days <= {7, 8, 9, 10}


def test_nothing_is_learned_within_a_window():
    """An action that was new an hour ago is as new now."""
    first, later = (act(at(7, hour), "user-0", "ec2:CreateTags") for hour in (10, 11))
    assert score(first, later) == pytest.approx(score(first))


@pytest.mark.parametrize("name", ["user-{}", "app-new-{}"], ids=["known", "new"])
def test_a_roll_out_takes_less_than_half_of_the_budget(name):
    """Thirty actors begin the same dangerous thing, and keep doing it."""
    action = "s3:DeleteAccountPublicAccessBlock"
    events = [act(at(day, 10) + 300 * n, name.format(n), action) for day in (7, 8) for n in range(30)]
    days = Counter(incident.end // DAY for incident in raised(run(events, days=2)))
    assert 1 <= max(days.values()) <= 3


@pytest.mark.parametrize(
    ("address", "network"),
    [
        ("203.0.113.9", "203.0.113.0/24"),
        ("::ffff:203.0.113.9", "203.0.113.0/24"),
        ("10.4.7.1", "10.4.0.0/16"),
        ("172.32.7.1", "172.32.7.0/24"),
        ("2001:db8:1:2::7", "2001:db8:1::/48"),
        ("eks.amazonaws.com", ""),
        ("AWS Internal/3", ""),
        ("proxy.example.com", "proxy.example.com"),
        ("a:b:c", "a:b:c"),
        ("².².².²", "².².².²"),
    ],
)
def test_networks(address, network):
    """Addresses are grouped as their owners move within them; AWS has none, and anything else stands for itself."""
    assert find_network(address) == network


def test_a_second_new_action_counts_more_for_a_program_than_for_a_person():
    """People try things; a program's second new action in a row is already a sweep."""

    def gain(actor):
        first, second = act(at(7), actor, "ec2:CreateTags"), act(at(7) + 5, actor, "iam:CreateRole")
        return score(first, second) / score(second)

    assert 1 < gain("user-0") < 1.5 < gain("app-0")


def test_a_new_action_in_bulk_counts_more():
    """One scan by a workload is no incident; fifty, spread over hours and so below every limit, are one."""
    scans = [act(at(7) + 200 * n, "app-0", "dynamodb:Scan", writes=False) for n in range(50)]
    assert run(scans[:1]) == []
    (incident,) = raised(run(scans))
    assert "volume" in signals(incident)


def test_a_precedent_lowers_the_score():
    """What a colleague did yesterday scores less than two thirds of what nobody ever did."""
    event = act(at(8), "user-0", "iam:CreateRole")
    assert score(act(at(7), "user-1", event.action), event) < 2 / 3 * score(event)


def test_habits_discount_a_new_network_only_for_people():
    """After its usual actions from a new network, that network counts less for a person alone."""

    def ratio(actor, usual):
        away = [act(at(7, 16) + n, actor, action, address="203.0.113.9") for n, action in enumerate(usual)]
        risky = act(at(7, 16.5), actor, "iam:CreateRole", address="203.0.113.9")
        return score(*away, risky) / score(risky)

    assert ratio("user-0", READS) < 0.7
    assert ratio("app-0", [SECRET]) == pytest.approx(1)


def test_a_kubelet_gets_no_discount():
    """Its credentials can be stolen, more easily than those of the control plane."""
    event = act(at(7), "system:node", "list secrets", source="kubernetes", kind="service", writes=False)
    assert score(event._replace(group="system:nodes")) > 1.5 * score(event._replace(group="system"))


def read_secret(time, path, actor="user-0"):
    return act(time, actor, "read kv/*", source="vault", writes=False, place="apps/", target=f"apps/data/{path}")


def test_secrets_of_other_folders_are_found_and_new_ones_at_home_are_not():
    """A person reads three new secrets a day in one folder. Three in three other folders are an incident."""
    week = [read_secret(at(day, 10 + n), f"cart/{day}-{n}") for day in range(7, 14) for n in range(3)]
    at_home, abroad = ([read_secret(at(14, 10 + n), form.format(n)) for n in range(3)] for form in ("cart/{}", "t{}/a"))
    assert run([*week, *at_home], days=8) == []
    (incident,) = raised(run([*week, *abroad], days=8))
    (reason,) = (each for each in incident.reasons if each.signal == "target")
    assert "It does not normally use apps/t2/" in reason.text
    assert reason.normal == "Its usual secrets are in apps/cart/."


def test_credential_stuffing_is_one_incident():
    """Sixty accounts are denied once each, all from different networks."""
    (incident,) = raised(run([*SHOP, *sign_ins(8, 7, 60, outcome="denied", first=20_000)], days=2))
    assert (incident.actor, incident.title) == ("many-addresses:sign-in", "Many addresses try 60 accounts")
    assert incident.techniques[0].id == "T1110.004"
    assert incident.reasons[0].text.startswith("60 accounts were denied in one hour")


@pytest.mark.slow
@pytest.mark.parametrize("hour", ["busy", "mistyped", "first"])
def test_what_is_no_credential_stuffing(hour):
    """Many denials with as many more successes, denials of those who then get in, and an hour without a past."""
    denied = sign_ins(8, 7, 24, outcome="denied", first=20_000)
    others = {
        "busy": [*SHOP, *sign_ins(8, 7, 240, first=30_000)],
        "mistyped": [*SHOP, *(each._replace(time=each.time + 9, outcome="ok") for each in denied)],
        "first": [],
    }
    assert run([*others[hour], *denied], days=2) == []
    assert raised(run([*SHOP, *denied], days=2))


def test_feedback_can_cover_credential_stuffing():
    """It needs no addresses, as they differ."""
    expected = Feedback("f-1", "many-addresses:sign-in", ("sign-in",), (), (), at(7), at(9), "analyst", "load test")
    incidents = run([*SHOP, *sign_ins(8, 7, 60, outcome="denied", first=20_000)], days=2, feedback=[expected])
    assert [incident.status for incident in incidents] == ["suppressed"]


def test_a_roll_out_does_not_excuse_bulk_use_of_its_action():
    """Four programs begin to scan a table. The last also goes through forty others."""
    fleet = [act(at(day, 3 * n), f"app-{app}", SECRET) for day in range(7, 12) for n in range(8) for app in (2, 3)]
    changes = [act(at(12, 1) + 5 * app, f"app-{app}", "dynamodb:Scan", target="flags") for app in range(4)]
    bulk = [changes[3]._replace(time=changes[3].time + 1 + n, target=f"table-{n}") for n in range(40)]
    assert raised(run([*fleet, *changes], days=6)) == []
    assert [each.actor for each in raised(run([*fleet, *changes, *bulk], days=6))] == ["app-3"]


def test_the_second_program_of_a_roll_out_waits_for_the_third():
    """If two more follow, only the first is raised. If none does, the second is raised a quarter of an hour later."""
    fleet = [act(at(day, 3 * n), f"app-{app}", SECRET) for day in range(7, 12) for n in range(8) for app in (2, 3)]
    changes = [act(at(12, 1) + 300 * app, f"app-{app}", "iam:CreateAccessKey") for app in range(4)]
    assert [each.actor for each in raised(run([*fleet, *changes], days=6))] == ["app-0"]

    detector = resume()
    early = detector.observe(sorted([*(each for each in work(7, 13) if each.time < at(12, 1)), *fleet, *changes[:2]]))
    assert [incident.actor for incident in early.incidents] == ["app-0"]
    assert detector.advance(changes[1].time + 14 * 60) == ()
    assert [(each.actor, each.status) for each in detector.advance(changes[1].time + 17 * 60)] == [("app-1", "raised")]
