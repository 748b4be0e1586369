"""Novelty ranks below danger, and a controller's work belongs to whoever gave the command."""

from functools import cache
from pathlib import Path

import pytest

from sightline_secops.detection.detector import Detector
from sightline_secops.detection.score_model import MAX_NOVELTY
from sightline_secops.knowledge.actions import FINISH
from sightline_secops.model.events import Event
from sightline_secops.model.feedback import Feedback
from sightline_secops.model.settings import Settings
from tests.secops.detection.company import at
from tests.secops.runtime.kit import secops

SETS = Path(__file__).parents[1] / "datasets/work"
PIPELINE = "system:serviceaccount:ci:deployer"
APP = "system:serviceaccount:shop:web"
NAMESPACES = "system:serviceaccount:kube-system:namespace-controller"
REPLICAS = "system:serviceaccount:kube-system:replicaset-controller"
COLLECTOR = "system:serviceaccount:kube-system:generic-garbage-collector"
DEPLOY = ("list secrets", "create secrets", "patch deployments", "patch services")
KINDS = ("events", "secrets", "configmaps", "pods", "persistentvolumeclaims", "networkpolicies")
PURGE = [f"deletecollection {kind}" for kind in KINDS]


def calls(time, actor, actions, place="shop", **changes):
    kind = "service" if "kube-" in actor else "workload" if actor.startswith("system:") else "person"
    events = []
    for step, action in enumerate(actions):
        writes = not action.startswith(("get", "list"))
        target = place if action.endswith(" namespaces") else "" if action.startswith("list") else "web"
        event = Event(time + step, "kubernetes", f"{actor} {time} {step}", actor, kind, kind, action, writes, "ok")
        events.append(event._replace(**{"target": target, "place": place, "address": "10.0.0.5"} | changes))
    return events


def routine(day):
    events = []
    for hour in range(9, 18, 2):
        events += calls(at(day, hour), "system:kube-controller-manager", ["update leases"] * 3, "kube-system")
        events += calls(at(day, hour) + 10, PIPELINE, DEPLOY) + calls(at(day, hour) + 20, APP, ["get configmaps"])
        for user in range(4):
            events += calls(at(day, hour) + 30 + 5 * user, f"user-{user}", ["list pods"], "shop" if user else "billing")
    return events


@cache
def learn():
    detector = Detector(Settings())
    detector.observe([event for day in range(10) for event in routine(day)])
    return detector.snapshot()


def detect(*parts, feedback=()):
    """Return the incidents by actor. The detector is restarted before each part."""
    saved, revisions = learn(), []
    for part in parts:
        detector = Detector(Settings(), saved)
        revisions += detector.observe(part, feedback).incidents
        saved = detector.snapshot()
    return {incident.actor: incident for incident in (*revisions, *detector.finish())}


@pytest.mark.parametrize("hour", [11, 3])
def test_a_chart_that_grows_ranks_below_a_dangerous_action(hour):
    kinds = ("serviceaccounts", "ingresses", "horizontalpodautoscalers", "cronjobs", "roles", "rolebindings")
    chart = calls(at(10, hour), PIPELINE, [*DEPLOY, *(f"patch {kind}" for kind in kinds)])
    incidents = detect(chart, calls(at(10, 13), "user-1", ["list secrets"], "", marks=("all-secrets",)))
    assert incidents["user-1"].score > MAX_NOVELTY
    assert (PIPELINE in incidents) == (hour == 3)
    assert all(incident.score <= MAX_NOVELTY for actor, incident in incidents.items() if actor == PIPELINE)


def test_a_program_that_never_deploys_is_no_pipeline():
    work = ["create serviceaccounts", "create cronjobs"]
    assert list(detect(calls(at(10, 11), PIPELINE, work), calls(at(10, 13), APP, work))) == [APP]


@pytest.mark.parametrize("creation", ["create namespaces", "patch namespaces"])
def test_a_new_namespace_is_nobody_elses(creation):
    """Helm lists its secrets first. Changing another team's namespace does not make that new."""
    actions = ["list secrets"] * 3 + [creation, *DEPLOY]
    assert not detect(calls(at(10, 11), PIPELINE, actions, "pr-17"))
    assert detect(calls(at(10, 11), PIPELINE, ["patch namespaces", "list secrets"], "billing"))
    assert detect(calls(at(10, 11), PIPELINE, actions, "pr-17"), calls(at(10, 11.1), PIPELINE, DEPLOY[:1], "billing"))


def delete_namespace(place):
    return [
        calls(at(10, 11), "user-1", ["delete namespaces"], place),
        calls(at(10, 11) + 5, NAMESPACES, PURGE, place),
        calls(at(10, 11) + 20, REPLICAS, ["create pods"], place, outcome="denied"),
        calls(at(10, 11) + 30, COLLECTOR, ["get replicasets", "delete replicasets", "delete endpointslices"], place),
    ]


def test_a_deleted_namespace_is_one_incident_of_the_person():
    """Feedback on the command covers all of it."""
    ((actor, incident),) = detect(*delete_namespace("billing")).items()
    steps = {step.action: step for step in incident.timeline}
    assert (actor, list(steps)) == ("user-1", ["delete namespaces", FINISH])
    assert steps[FINISH].targets == (NAMESPACES, REPLICAS, COLLECTOR)
    feedback = Feedback("a", "user-1", ("delete namespaces",), (), (), 0, at(11), "analyst-1", "planned")
    assert [found.status for found in detect(*delete_namespace("billing"), feedback=[feedback]).values()] == [
        "suppressed"
    ]


@pytest.mark.parametrize(
    "misuse",
    [
        calls(at(10, 11) + 40, NAMESPACES, PURGE, "shop"),
        calls(at(10, 11) + 40, NAMESPACES, PURGE, "billing", address="203.0.113.9"),
        [calls(at(10, 11) + 40 + n, COLLECTOR, ["get secrets"], "billing", target=str(n))[0] for n in range(30)],
        calls(at(10, 11) + 40, NAMESPACES, ["list secrets"], "", marks=("all-secrets",)),
        calls(at(10, 11) + 40, REPLICAS, ["create pods"], "billing", marks=("privileged-pod",)),
        calls(at(10, 11) + 40, REPLICAS, ["list secrets", "create pods/exec", "create clusterrolebindings"], "billing"),
    ],
    ids=["another namespace", "another network", "secrets", "all secrets", "a mark", "not its job"],
)
def test_a_controller_outside_its_job_counts(misuse):
    assert misuse[0].actor in detect(*delete_namespace("billing"), misuse)


def test_a_refused_command_explains_nothing():
    refused = calls(at(10, 11), "user-1", ["delete namespaces"], outcome="denied")
    assert NAMESPACES in detect(refused, calls(at(10, 11) + 5, NAMESPACES, PURGE))


@pytest.mark.slow
@pytest.mark.parametrize(("name", "misuses", "chores"), [("development", 6, 2), ("after_freeze", 9, 3)])
def test_real_chores_and_misuse(capsys, name, misuses, chores):
    """On the sets that served development, the figures of docs/development/secops.md are a floor."""
    result = secops(capsys, "bench", "logs", SETS / name, "--json")[1]
    assert result["total"]["found"] >= misuses
    assert sum(result["trials"][0]["chores"].values()) <= chores
    assert len(result["trials"][0]["chores"]) >= 15
