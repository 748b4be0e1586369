"""A real API server accepts our objects and their pods, and refuses bad ones."""

import copy

import pytest

from sightline_eks.component_registry import components_of
from tests.eks.api_server.objects import make_pod, name_of
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.real_servers, pytest.mark.timeout(300)]


def list_pods(cluster):
    return [pod for each, namespace in cluster.objects if (pod := make_pod(each, namespace))]


@pytest.mark.long
def test_the_server_has_the_deployed_minor(cluster):
    """Another one would prove less."""
    version = cluster.client.send("GET", "/version").body
    assert f"{version['emulationMajor']}.{version['emulationMinor']}" == cluster.env.spec.cluster.version


def test_every_object_is_accepted(cluster, record_property):
    """With strict field validation, and without a warning."""
    record_property("objects", len(cluster.objects))
    assert cluster.complaints == []


def test_every_custom_resource_met_its_definition(cluster):
    """Without its definition, an object is not among those of the test above."""
    if cluster.undefined:
        kinds = ", ".join(sorted(f"{kind}.{group}" for group, kind in cluster.undefined))
        pytest.skip(f"optional: SIGHTLINE_CRDS names no folder with the CustomResourceDefinitions of {kinds}")
    assert cluster.client.send("GET", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions").body["items"]


def test_a_pod_of_every_template_is_admitted(cluster, record_property):
    """Its namespace enforces the declared level and its quota, and has its service account."""
    for namespace in {part.namespace for part in components_of(cluster.env) if part.namespace}:
        labels = cluster.client.send("GET", f"/api/v1/namespaces/{namespace.name}").body["metadata"]["labels"]
        assert labels["pod-security.kubernetes.io/enforce"] == namespace.level
    pods = list_pods(cluster)
    record_property("pods", len(pods))
    assert pods
    # While Kyverno has no webhook for the policy, an enforced namespace is closed to our own images, and to no others.
    webhooks = {"metadata": {"name": "kyverno-resource-validating-webhook-cfg"}}
    cluster.client.send("POST", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", webhooks)
    modes = cluster.env.spec.signing.namespaces if cluster.env.spec.signing else {}
    enforced = {name for name, mode in modes.items() if mode == "enforce"}
    ours = [pod for pod in pods if cluster.env.fleet.shared.registry in pod["spec"]["containers"][0]["image"]]
    refused = [pod for pod in ours if pod["metadata"]["namespace"] in enforced]
    # The API server loads a new admission policy with a delay.
    wait_until(
        lambda: all("not verified" in str(cluster.client.try_create(pod).complaints) for pod in refused),
        "the admission policy",
    )
    found = [(name_of(pod), text) for pod in pods for text in cluster.client.try_create(pod).complaints]
    unverified = [each for each in found if "Kyverno has not verified" in each[1]]
    assert [each for each in found if each not in unverified] == []
    assert [name for name, _ in unverified] == [name_of(pod) for pod in refused]


def test_a_pod_with_a_folder_of_its_node_is_refused(cluster):
    """Except in a namespace that is declared privileged."""
    levels = {part.namespace.name: part.namespace.level for part in components_of(cluster.env) if part.namespace}
    for pod in list_pods(cluster):
        pod["spec"]["volumes"].append({"name": "node", "hostPath": {"path": "/var/log"}})
        refused = "violates PodSecurity" in " ".join(cluster.client.try_create(pod).complaints)
        assert refused == (levels[pod["metadata"]["namespace"]] != "privileged"), name_of(pod)


def test_a_misspelt_field_is_refused_in_every_kind(cluster):
    """So the definitions that are installed do check their objects."""
    one_of_each = {each["kind"]: (each, namespace) for each, namespace in cluster.objects}
    for kind in one_of_each.keys() - {kind for _, kind in cluster.undefined}:
        each, namespace = copy.deepcopy(one_of_each[kind])
        each.get("spec", each)["misspelt"] = True
        reply = cluster.client.apply(each, namespace, dry_run=True)
        assert reply.status >= 400, kind
        assert "misspelt" in reply.body["message"], kind


def test_a_warning_is_noticed(cluster):
    """The server only warns of a deprecated API."""
    endpoints = {"apiVersion": "v1", "kind": "Endpoints", "metadata": {"name": "old", "namespace": "default"}}
    (warning,) = cluster.client.apply(endpoints, dry_run=True).complaints
    assert "deprecated" in warning
