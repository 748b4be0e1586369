"""Rendered files are compared by Kubernetes object."""

import json

import pytest

from sightline_core.errors import SightlineError
from sightline_eks.model.argocd import RECREATED
from sightline_eks.operations.changes.file_diff import compare_environments, compare_files
from sightline_eks.render.digests import add_digests
from tests.eks.fleets import environment

FOLDER = "prod/kubernetes/shop"
CART = "kind: Deployment\nmetadata: {name: cart, namespace: shop}\nspec: {replicas: 2, selector: {app: cart}}\n"
SHOP = "kind: Namespace\nmetadata: {name: shop}\n"


def compare(before, after):
    plan = compare_files(*({f"{FOLDER}/{name}": text for name, text in each.items()} for each in (before, after)))
    return [(str(each.action), each.name, each.stateful, *map(str, each.fields)) for each in plan.pending]


def test_objects_are_compared_across_files():
    """A moved object is no change, and a deleted namespace is stateful."""
    found = compare({"manifests/a.yaml": f"{CART}---\n{SHOP}"}, {"manifests/b.yaml": CART})
    assert found == [("delete", "Namespace shop in shop", True)]


@pytest.mark.parametrize(("old", "new", "action"), [("2", "3", "update"), ("app: cart", "app: till", "replace")])
def test_an_immutable_field_is_a_replacement(old, new, action):
    """The API server refuses another selector."""
    ((found, name, _, _),) = compare({"manifests/a.yaml": CART}, {"manifests/a.yaml": CART.replace(old, new)})
    assert (found, name) == (action, "Deployment shop/cart in shop")


FIXED = {
    "Deployment": "spec.selector",
    "DaemonSet": "spec.selector",
    "StatefulSet": "spec.selector spec.serviceName spec.volumeClaimTemplates spec.podManagementPolicy",
    "Job": "spec.selector spec.template",
    "Service": "spec.clusterIP spec.loadBalancerClass",
    "PersistentVolumeClaim": "spec.storageClassName spec.accessModes",
    "RoleBinding": "roleRef",
    "ClusterRoleBinding": "roleRef",
    "StorageClass": "provisioner parameters reclaimPolicy volumeBindingMode",
    "PriorityClass": "value preemptionPolicy",
    "IngressClass": "spec.controller",
}


def change_field(kind, path, annotations=None):
    """Return the change of an object whose field gets another value, or which is removed if there is no path."""

    def write(value):
        for key in reversed((path or "data").split(".")):
            value = {key: value}
        return {"a.yaml": json.dumps({"kind": kind, "metadata": {"name": "a", "annotations": annotations}, **value})}

    (change,) = compare_files(write("old"), write("new") if path else {}).pending
    return change.action, change.fails, change.stateful


@pytest.mark.parametrize("kind", FIXED)
def test_a_sync_fails_at_a_field_that_kubernetes_cannot_change(kind):
    for path in FIXED[kind].split():
        assert change_field(kind, path) == ("replace", True, kind == "PersistentVolumeClaim"), path
    assert change_field(kind, "spec.other") == ("update", False, False)


def test_a_job_that_argo_cd_creates_again_may_change():
    assert change_field("Job", "spec.template", RECREATED | {"a": "b"}) == ("replace", False, False)
    assert change_field("Job", "spec.template", dict.fromkeys(RECREATED, "other")) == ("replace", True, False)


@pytest.mark.parametrize(
    "kind", ["Namespace", "PersistentVolumeClaim", "PersistentVolume", "CustomResourceDefinition", "Secret"]
)
def test_which_removed_objects_take_data_with_them(kind):
    assert change_field(kind, None) == ("delete", False, kind != "Secret")


def test_only_stacks_are_compared_by_resource():
    """A replica's stack may have the same logical IDs. A chart's templates are text."""
    stack = json.dumps({"Resources": {"Key": {"Type": "AWS::KMS::Key"}, "Broken": {}}})
    files = dict.fromkeys(["prod/aws/template.json", "prod/aws/replica.json", "prod/aws/a.txt", "prod/b.json"], stack)
    keys = [change.key for change in compare_files({}, files | {"prod/templates/c.yaml": CART}).pending]
    assert keys == ["Key in prod/aws/replica.json", "Key", "prod/aws/a.txt", "prod/b.json", "prod/templates/c.yaml"]


def test_two_environments_differ_only_in_what_need_not_differ():
    def render(env, selector):
        spec = env.spec
        own = [env.prefix, spec.account, *spec.zones, spec.network.cidr, *env.addresses.nodes, f"{env.name.title()}Key"]
        cart = CART.replace("app: cart", f"app: {selector}") + f"own: {' '.join(map(str, own))}"
        return {
            f"{env.name}/environment.json": json.dumps({"accounts": [selector]}),
            f"{env.name}/kubernetes/a.yaml": cart,
        }

    first, second = environment("nonprod"), environment("prod")
    files = {"nonprod": render(first, "production"), "prod": render(second, "nonproduction")}
    (change,) = compare_environments(first, second, files).pending
    assert (change.action, change.reason) == ("update", "")
    assert list(map(str, change.fields)) == ['spec.selector.app: "production" → "nonproduction"']


def test_values_are_compared_by_field_and_texts_by_line():
    """A removed top-level value is shown, and a password is not."""
    found = compare(
        {"values.yaml": "a: 1\n", "x.md": "one\ntwo\n"}, {"values.yaml": "password: p\n", "x.md": "one\n2\n"}
    )
    assert [each[3:] for each in found] == [("a: - 1", 'password: + "(hidden)"'), ('line 2: "two" → "2"',)]


def test_files_that_were_broken_by_hand():
    """A manifest counts as a file, and a template is an error that says what to do."""
    found = compare({"manifests/a.yaml": "{"}, {"manifests/a.yaml": CART})
    assert [each[0] for each in found] == ["create", "delete"]
    with pytest.raises(SightlineError, match="invalid rendered file"):
        compare_files({"prod/aws/template.json": "{"}, {"prod/aws/template.json": "{}"})


@pytest.mark.parametrize("rest", ["kind: Kustomization", "metadata: {name: a}", f"{CART}---\na: 1", "- a"])
def test_a_file_with_anything_but_objects_is_compared_whole(rest):
    assert compare({}, {"a.yaml": rest}) == [("create", f"file {FOLDER}/a.yaml", False)]


def test_a_digest_does_not_repeat_a_change():
    summary = {"prod/environment.json": '{\n  "name": "prod"\n}\n'}
    before, after = (add_digests(summary | {"prod/a.sh": text}, "prod/environment.json") for text in ("a", "a\nb"))
    assert [(change.key, *map(str, change.fields)) for change in compare_files(before, after).changes] == [
        ("prod/a.sh", 'line 2: + "b"')
    ]
