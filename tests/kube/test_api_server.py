"""A real API server agrees with the checks on pods, policies and the documented examples."""

import json
from typing import TYPE_CHECKING, Any

import pytest

from sightline_kube.flows.policies import directions, read_policy
from sightline_kube.pods import templates
from sightline_kube.podsecurity import VERSION, violations
from sightline_kube.podsecurity.control_model import Profile
from sightline_kube.reader import read_bundle
from tests.kube.flows.test_comparison import REFUSED
from tests.kube.flows.test_reachability import DIRECTIONS_OF, ENTRIES_OF, PEERS_OF
from tests.kube.objects import bundle, policy
from tests.kube.podsecurity.cases import CASES
from tests.support import fast_yaml as yaml
from tests.support.check_pages import examples, good

if TYPE_CHECKING:
    from tests.support.servers.kube_apiserver import KubeApiServer

pytestmark = pytest.mark.real_servers

DEFAULT = "default"
PATHS = {
    "ConfigMap": "/api/v1/namespaces/shop/configmaps",
    "Deployment": "/apis/apps/v1/namespaces/shop/deployments",
    "Namespace": "/api/v1/namespaces",
    "NetworkPolicy": "/apis/networking.k8s.io/v1/namespaces/shop/networkpolicies",
    "Pod": "/api/v1/namespaces/shop/pods",
    "PodDisruptionBudget": "/apis/policy/v1/namespaces/shop/poddisruptionbudgets",
    "Role": "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/roles",
    "Secret": "/api/v1/namespaces/shop/secrets",
    "Service": "/api/v1/namespaces/shop/services",
}
IMPOSSIBLE = {"procMount-bad-1"}
"""A pod that the API server cannot be asked about: it refuses the fields themselves before it looks at the profile."""


@pytest.fixture(scope="module")
def server(kube_apiserver: KubeApiServer) -> KubeApiServer:
    """The session's API server with namespaces that enforce a profile each."""
    enforced = {"baseline": Profile.BASELINE, "restricted": Profile.RESTRICTED, "shop": Profile.RESTRICTED}
    for name, profile in enforced.items():
        prefix = "pod-security.kubernetes.io/enforce"
        labels = {prefix: profile.value, f"{prefix}-version": VERSION}
        kube_apiserver.ask("POST", "/api/v1/namespaces", {"metadata": {"name": name, "labels": labels}}).expect()
        # Without the controller manager no namespace has the account that a pod runs under.
        kube_apiserver.service_account(name, "default")
    return kube_apiserver


@pytest.mark.built_server  # the one of conda-forge is older than the standards that are checked
def test_the_api_server_gives_pods_the_same_verdict(server: KubeApiServer) -> None:
    """Every case by control: the same verdict, and in a refusal every control that is broken here is named."""
    differing = []
    for case in CASES:
        pod = {**case.pod, "metadata": {**case.pod["metadata"], "namespace": case.profile.value}}
        answer = server.ask("POST", f"/api/v1/namespaces/{case.profile}/pods?dryRun=All", pod)
        (template,) = templates(read_bundle({"pod.json": json.dumps(pod)})[0])
        reasons = {control.reason for control, _ in violations(template, case.profile)}
        message = "" if answer.ok else str(answer.json["message"])
        refused = "violates PodSecurity" in message
        named = message.partition("violates PodSecurity")[2]
        same = answer.ok == (not reasons) and refused == bool(reasons) and all(reason in named for reason in reasons)
        if not same and case.title not in IMPOSSIBLE:
            differing.append((case.title, reasons, message))
    assert differing == []


def _post(server: KubeApiServer, value: dict[str, Any]) -> Any:
    path = "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies?dryRun=All&fieldValidation=Strict"
    return server.ask("POST", path, {**value, "metadata": {**value["metadata"], "namespace": DEFAULT}})


def test_the_api_server_rejects_or_warns_of_invalid_policies(server: KubeApiServer) -> None:
    taken = [
        rule
        for rule, message in REFUSED
        if " means " not in message and _post(server, policy("p", {}, ingress=[rule])).ok
    ]
    assert taken == []


def test_the_api_server_accepts_valid_policies_with_the_same_directions(server: KubeApiServer) -> None:
    rules = [{"from": peers} for peers, *_ in PEERS_OF] + [{"ports": entries} for entries, _ in ENTRIES_OF]
    specs = [*({"ingress": [rule]} for rule in rules), *(spec for spec, *_ in DIRECTIONS_OF)]
    for spec in specs:
        value = policy("p", {}, **spec)
        (manifest,) = bundle(value).manifests
        assert read_policy(manifest)[1] == []
        answer = _post(server, value)
        assert answer.ok, (spec, answer.json)
        assert answer.json["spec"]["policyTypes"] == list(directions(manifest))


@pytest.mark.parametrize("name", [*examples("KUBE"), *examples("PSS")])
def test_the_api_server_accepts_the_good_examples(name: str, server: KubeApiServer) -> None:
    """Each object of a good example passes a namespace that enforces the restricted profile, field by field."""
    for _, _, content in good(name.partition(".")[0]):
        for value in yaml.safe_load_all(content):
            if value["kind"] == "Namespace":
                value["metadata"]["name"] = "another"
            answer = server.ask("POST", f"{PATHS[value['kind']]}?dryRun=All&fieldValidation=Strict", value)
            assert answer.ok, answer.json
