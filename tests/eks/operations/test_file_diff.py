"""Rendered files are compared by Kubernetes object."""

import pytest

from sightline_core.errors import SightlineError
from sightline_eks.operations.changes.file_diff import compare_files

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
