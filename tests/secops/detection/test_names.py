"""Clusters and folders are parts of names, and a state from before they were goes on."""

from functools import cache
from pathlib import Path

import pytest

from sightline_secops.detection.detector import Detector
from sightline_secops.events.parser import parse_linked
from sightline_secops.events.sources.aws_identity import name_pod
from sightline_secops.events.sources.parse_result import in_cluster
from sightline_secops.model.feedback import Feedback
from sightline_secops.model.settings import Settings
from tests.secops.detection.two_clusters import DAY, ROBOT, debug, download, request, work
from tests.secops.events.kit import NOW, call

UNNAMED = Path(__file__).with_name("unnamed.snapshot").read_bytes()
TODAY = 10 * DAY


def parse(records):
    return [in_cluster(parse_linked(record, ""), cluster).event for cluster, record in records]


@cache
def learn():
    detector = Detector(Settings())
    detector.observe(parse(work(0, 10)))
    return detector.snapshot()


def detect(saved, records, feedback=()):
    detector = Detector(Settings(), saved)
    revisions = detector.observe(parse(records), feedback).incidents + detector.finish()
    return list({incident.id: incident for incident in revisions}.values())


def test_a_habit_in_one_cluster_excuses_nothing_in_another():
    """The title and the steps name the cluster."""
    assert not detect(learn(), debug("nonprod", TODAY))
    (incident,) = detect(learn(), debug("prod", TODAY))
    assert (incident.status, {step.place for step in incident.timeline}) == ("raised", {"prod/shop"})
    assert " in prod" in incident.title


def test_only_a_clusters_own_actors_get_its_name():
    """Naming it again changes nothing, and EKS Pod Identity gives the same name."""
    users = (ROBOT, "system:node:a", "user-1", "arn:aws:iam::1:role/ci")
    results = [parse_linked(request("", 0, user, "list pods")[1], "") for user in users]
    actors = [in_cluster(in_cluster(result, "111122223333/prod"), "other").event.actor for result in results]
    assert actors == [f"111122223333/prod/{ROBOT}", "111122223333/prod/system:node", *users[2:]]
    tags = {
        "eks-cluster-arn": "arn:aws:eks:eu-west-1:111122223333:cluster/prod",
        "kubernetes-namespace": "shop",
        "kubernetes-service-account": "deployer",
    }
    parameters = {"tags": [{"key": key, "value": value} for key, value in tags.items()]}
    record = call(0, userIdentity={"invokedBy": "pods.eks.amazonaws.com"}, requestParameters=parameters)
    assert name_pod(record) == actors[0]


def test_naming_the_only_cluster_changes_no_score():
    """That includes requests without a namespace, and Vault's folders."""
    records = [record for _, record in (*work(0, 4), *debug("", 4 * DAY, "user-2"))]
    named, plain = (Detector(Settings()).observe(parse((name, record) for record in records)) for name in ("a", ""))
    assert named.scores.tolist() == plain.scores.tolist()


@pytest.mark.parametrize("folder", ["payroll/", "daily/payroll/", "payroll-2026/"])
def test_a_download_from_a_new_folder_is_raised(folder):
    """The step counts the objects."""
    (incident,) = detect(learn(), download(TODAY, folder))
    assert (incident.status, incident.timeline[0].targets[0]) == ("raised", f"company/{folder}0.csv")
    assert incident.timeline[0].target_count == 40


@pytest.mark.parametrize(("folder", "count"), [("daily/day=99/", 40), ("daily/day=3f9a/", 40), ("payroll/", 1)])
def test_a_new_partition_or_a_single_object_is_not(folder, count):
    """Dates and IDs make no new folder."""
    assert not detect(learn(), download(TODAY, folder, count))


@pytest.mark.parametrize("service", ["AWS Internal", "s3.amazonaws.com"])
def test_a_service_of_aws_is_no_network(service):
    """Neither for one actor, nor as an address that is denied as many."""

    def decrypt(address, **fields):
        return "", call(TODAY, eventSource="kms.amazonaws.com", eventName="Decrypt", sourceIPAddress=address, **fields)

    users = [{"arn": f"arn:aws:iam::1:user/{number}"} for number in range(30)]
    for address, expected in ((service, False), ("203.0.113.9", True)):
        assert bool(detect(learn(), [decrypt(address)] * 3)) == expected
        denials = [decrypt(address, userIdentity=user, errorCode="AccessDenied") for user in users]
        assert (address in {incident.actor for incident in detect(None, denials)}) == expected


@pytest.mark.slow
def test_an_earlier_state_keeps_its_habits():
    """Usual work raises nothing, also in the weekly folder; later, a new folder does."""
    (incident,) = detect(UNNAMED, [*work(10, 25), *download(25 * DAY, "payroll/")])
    assert incident.timeline[0].targets[0] == "company/payroll/0.csv"


def test_an_earlier_state_detects_at_once():
    """The renamed service account still has its usual network."""
    stolen = [(cluster, record | {"sourceIPs": ["203.0.113.9"]}) for cluster, record in debug("prod", TODAY, ROBOT)]
    (incident,) = detect(UNNAMED, stolen)
    assert (incident.actor, incident.reasons[0].normal) == (f"prod/{ROBOT}", "It usually comes from 192.0.2.0/24.")


def test_inheriting_ends():
    """A habit that prod has not needed for 35 days is new there, also after a restart."""
    detector = Detector(Settings(), UNNAMED)
    detector.observe(parse(item for item in work(10, 47) if item[0]))
    assert [incident.status for incident in detect(detector.snapshot(), debug("prod", 47 * DAY))] == ["raised"]


@pytest.mark.parametrize(
    ("actor", "place", "status"),
    [
        (ROBOT, "shop", "suppressed"),
        (f"prod/{ROBOT}", "prod/shop", "suppressed"),
        (ROBOT, "nonprod/shop", "raised"),
        (f"nonprod/{ROBOT}", "shop", "raised"),
    ],
)
def test_feedback_holds_unless_it_names_another_cluster(actor, place, status):
    """Earlier feedback names none."""
    action = "create serviceaccounts/token"
    feedback = Feedback("kept", actor, (action,), (place,), (), 0, NOW, "analyst-1", "planned")
    incidents = detect(UNNAMED, [request("prod", TODAY, ROBOT, action)] * 3, [feedback])
    assert [incident.status for incident in incidents] == [status]
