"""A real API server gives the same answers as the access matrix."""

import re
from contextlib import closing
from itertools import product

import pytest

from sightline_eks.access.api_resources import (
    AUTHORIZED_ONLY,
    CLUSTER_SCOPED,
    KNOWN,
    READ,
    REMOVE,
    WRITE,
    is_built_in,
    join,
    split,
)
from sightline_eks.access.component import evaluate
from sightline_eks.access.entries import list_entries
from sightline_eks.access.evaluator import Evaluator
from sightline_eks.component_registry import components_of
from tests.eks.access.rbac import bind, give, make_role, rule
from tests.eks.access.specs import DEBUGGER, WAIVER, grant, read_nonprod, render_access
from tests.eks.api_server.client import Client
from tests.eks.api_server.objects import read_definitions
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.long, pytest.mark.real_servers, pytest.mark.timeout(300)]

FOR_EVERYONE = {(name, "create") for name in KNOWN if name.startswith("selfsubject")}
"""Kubernetes lets everyone ask who they are and what they may do. The matrix leaves that out."""
SPECIAL = [
    *product(("bind", "escalate"), ("roles.rbac.authorization.k8s.io", "clusterroles.rbac.authorization.k8s.io")),
    *product(("impersonate",), ("users", "groups", "serviceaccounts")),
    *product(("approve", "sign", "attest"), ("signers.certificates.k8s.io",)),
]


def list_requests(namespaces):
    """Return the requests that can occur: special verbs have few resources, and not all resources have a namespace."""
    pairs = [*product((*READ, *WRITE, *REMOVE), sorted(KNOWN)), *SPECIAL]
    return [(*pair, each) for pair in pairs for each in ("", *namespaces) if not each or pair[1] not in CLUSTER_SCOPED]


def list_differences(client, matrix, requests):
    return [
        (column.group, verb, name, namespace)
        for column in matrix
        for verb, name, namespace in requests
        if client.allows(column.group, verb, name, namespace)
        != (column.allows(verb, name, namespace) or (name, verb) in FOR_EVERYONE)
    ]


def test_the_matrix_has_no_differences(cluster, record_property):
    """In the cluster, and in each namespace where a group is bound: elsewhere only the cluster's bindings apply."""
    matrix = evaluate(cluster.env, components_of(cluster.env))
    assert {each.group for each in matrix} == {group for entry in list_entries(cluster.env) for group in entry.groups}
    bound = [each for each in cluster.of("RoleBinding") if any(one["kind"] == "Group" for one in each["subjects"])]
    requests = list_requests(sorted({each["metadata"]["namespace"] for each in bound}))
    record_property("questions", len(matrix) * len(requests))
    assert list_differences(cluster.client, matrix, requests) == []


@pytest.mark.timeout(1800)
def test_the_matrix_has_no_differences_in_any_namespace(cluster, record_property):
    """Every group, verb and resource, also in the namespaces without a binding."""
    matrix = evaluate(cluster.env, components_of(cluster.env))
    namespaces = [item["metadata"]["name"] for item in cluster.client.send("GET", "/api/v1/namespaces").body["items"]]
    requests = list_requests(namespaces)
    record_property("questions", len(matrix) * len(requests))
    assert list_differences(cluster.client, matrix, requests) == []


@pytest.fixture(scope="module")
def client(kube_apiserver):
    with closing(Client(kube_apiserver)) as made:
        yield made


def apply_all(client, objects):
    namespaces = {each["metadata"]["namespace"] for each in objects if "namespace" in each["metadata"]}
    for each in [*({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": x}} for x in namespaces), *objects]:
        assert client.apply(each).complaints == []


def test_the_evaluator_reads_unusual_rules_as_the_server_does(client):
    """Wildcards, named objects, a ClusterRole in a RoleBinding, a Role of another namespace, and other subjects."""
    here, there = "evaluator-a", "evaluator-b"
    objects = [
        *give("one", rule("get", "*/scale", "*"), rule("list", "pods/*"), rule("watch", "*", "apps"), name="wildcards"),
        *give("one", rule("*", "pods"), rule("get", "secrets", resourceNames=["a"]), namespace=here),
        make_role("shared", rule("create", "pods/exec deployments jobs", "apps") | {"apiGroups": ["", "batch"]}),
        bind("shared", "two", there),
        bind("added", "two", there, "Role"),
        bind("wildcards", "user two", there),
        bind("cluster-admin", "two", here),
    ]
    apply_all(client, objects)
    wait_until(lambda: client.allows("two", "get", "secrets", here), "the last binding")
    evaluator, names = Evaluator(objects), [x for x in KNOWN if split(x)[0] in {"", "apps", "batch"}]
    questions = product(("one", "two"), ("get", "list", "watch", "create"), names, ("", here, there))
    assert [question for question in questions if client.allows(*question) != evaluator.allows(*question)] == []


def test_a_grant_for_one_namespace_is_true_and_a_difference_is_noticed(client, tmp_path):
    """A further binding in the cluster shows as a difference."""
    own = {"personas": {"debugger": DEBUGGER}, "waivers": [WAIVER]}
    env = read_nonprod(tmp_path, grant("debugger", namespaces=["narrow-a"]), **own)
    part, group = render_access(env), "sightline:debugger:narrow-a"
    apply_all(client, [*part.manifests["rbac.yaml"], *give(group, rule("get", "secrets"), namespace="narrow-b")])
    wait_until(lambda: client.allows(group, "get", "secrets", "narrow-b"), "the last binding")
    requests = [request for request in list_requests(["narrow-a", "narrow-b"]) if not split(request[1])[0]]
    assert list_differences(client, evaluate(env, [part])[1:], requests) == [(group, "get", "secrets", "narrow-b")]


def test_the_table_has_all_resources_of_kubernetes(client):
    """With their scopes. Metrics come from an add-on."""
    groups = [
        group for group in client.send("GET", "/apis").body["groups"] if re.fullmatch(r"\w+|.*\.k8s\.io", group["name"])
    ]
    served = {
        join(version.rpartition("/")[0], each["name"]): each["namespaced"]
        for version in ("v1", *(group["preferredVersion"]["groupVersion"] for group in groups))
        for each in client.list_resources(version)
    }
    ours = {name for name in KNOWN - set(AUTHORIZED_ONLY) if is_built_in(split(name)[0]) and ".metrics." not in name}
    assert served == {name: name not in CLUSTER_SCOPED for name in ours}


def test_the_table_has_the_add_ons_resources_as_they_are_defined():
    """With their scopes, for each API group that SIGHTLINE_CRDS has."""
    specs = [definition["spec"] for definition in read_definitions().values()]
    if not specs:
        pytest.skip("optional: SIGHTLINE_CRDS names no folder with CustomResourceDefinitions")
    defined = {(join(spec["group"], spec["names"]["plural"]), spec["scope"] == "Cluster") for spec in specs}
    groups = {spec["group"] for spec in specs}
    assert {(name, name in CLUSTER_SCOPED) for name in KNOWN if split(name)[0] in groups} <= defined
