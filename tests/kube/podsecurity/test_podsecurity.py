"""The Pod Security Standards say of each pod what an API server would."""

import json
import os
from pathlib import Path

import pytest

from sightline_kube.pods import templates
from sightline_kube.podsecurity import all_controls, applied, violations
from sightline_kube.podsecurity.control_model import Profile
from sightline_kube.reader import read_bundle
from tests.kube.podsecurity.cases import CASES, GOOD, Case
from tests.support import fast_yaml as yaml

UPSTREAM = os.environ.get("SIGHTLINE_POD_SECURITY_CASES", "")
"""The folder `test/testdata` of k8s.io/pod-security-admission."""


def found(text: str, profile: Profile) -> set[str]:
    """Return the controls that a profile finds broken in the one pod of a text."""
    bundle, findings = read_bundle({"pod.yaml": text})
    assert findings == []
    (pod,) = templates(bundle)
    return {control.id for control, _ in violations(pod, profile)}


def test_every_control_has_passing_and_failing_cases() -> None:
    assert {(case.control, case.passes) for case in CASES} == {
        (each.id, passes) for each in all_controls() for passes in (True, False)
    }


@pytest.mark.parametrize("case", CASES, ids=lambda each: each.title)
def test_the_control_decides(case: Case) -> None:
    """A good pod breaks nothing of the profile, a bad one this control."""
    broken = found(json.dumps(case.pod), case.profile)
    assert (broken == set()) if case.passes else (case.control in broken)


@pytest.mark.parametrize("case", [each for each in CASES if not each.passes], ids=lambda each: each.title)
def test_every_violation_points_into_the_pod(case: Case) -> None:
    text = yaml.safe_dump(case.pod)
    bundle, _ = read_bundle({"pod.yaml": text})
    (pod,) = templates(bundle)
    for _, each in violations(pod, case.profile):
        assert each.span.file == "pod.yaml"
        assert each.span.line > 1
        assert each.message
        assert each.help


def test_profiles_contain_one_another() -> None:
    """`privileged` asks nothing, and what `baseline` forbids, `restricted` forbids by one control or another."""
    assert applied(Profile.PRIVILEGED) == ()
    for case in CASES:
        if found(json.dumps(case.pod), Profile.BASELINE):
            assert found(json.dumps(case.pod), Profile.RESTRICTED), case.title


def test_an_overridden_control_is_not_reported_again() -> None:
    pod = {**GOOD, "spec": {**GOOD["spec"], "volumes": [{"name": "a", "hostPath": {"path": "/"}}]}}
    assert found(json.dumps(pod), Profile.RESTRICTED) == {"restrictedVolumes"}


def test_the_host_network_makes_every_port_one_of_the_node() -> None:
    """As the API server sets hostPort to containerPort then, both controls are broken."""
    pod = json.loads(json.dumps(GOOD))
    pod["spec"]["hostNetwork"] = True
    pod["spec"]["containers"][0]["ports"] = [{"containerPort": 80}]
    assert found(json.dumps(pod), Profile.BASELINE) == {"hostNamespaces", "hostPorts"}


def test_the_deprecated_apparmor_annotation_is_checked() -> None:
    pod = json.loads(json.dumps(GOOD))
    key = "container.apparmor.security.beta.kubernetes.io/one"
    for value, broken in (("unconfined", {"appArmorProfile"}), ("localhost/x", set()), ("runtime/default", set())):
        pod["metadata"]["annotations"] = {key: value}
        assert found(json.dumps(pod), Profile.BASELINE) == broken


@pytest.mark.parametrize("profile", [Profile.BASELINE, Profile.RESTRICTED])
@pytest.mark.parametrize("verdict", ["pass", "fail"])
def test_the_admission_controller_s_own_pods(profile: Profile, verdict: str) -> None:
    """Every pod by which that project tests itself (its newest version) gets the same verdict here."""
    folders = sorted(Path(UPSTREAM, profile).glob("v1.*"), key=lambda each: int(each.name[3:])) if UPSTREAM else []
    if not folders:
        pytest.skip(
            "optional: no test data of k8s.io/pod-security-admission: name its folder in SIGHTLINE_POD_SECURITY_CASES"
        )
    pods = sorted((folders[-1] / verdict).glob("*.yaml"))
    assert len(pods) > 10
    wrong = [pod.name for pod in pods if bool(found(pod.read_text(), profile)) != (verdict == "fail")]
    assert wrong == []
