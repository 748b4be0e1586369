"""Each field of the specs is changed once, and its effect is compared with `fields.yaml`.

A rendering takes long, so the fields of a fleet that have the same mild effect are changed together.
"""

from functools import cache
from pathlib import Path

import pytest

from sightline_core.spec.reader import json_schema
from sightline_eks.model.external_hub import ExternalHubSpec
from sightline_eks.model.spec import EnvironmentSpec
from tests.eks.effects.specs import FLEETS, change, compare, render
from tests.support import fast_yaml as yaml

TABLE = yaml.safe_load(Path(__file__).with_name("fields.yaml").read_text())
MILD = {"none", "in place", "restarts pods", "needs an order"}
REACHED = {
    "existing: restarts pods": ("restarts the pods of aws-efs-csi-driver", "may restart"),
    "existing: needs an order": (
        *("EKS may refuse to downgrade", "get an IAM role", "the pinned revision may still need", "promotes from"),
        *("removes the component keda", "adds a webhook on port 7443", "owner of Argo CD", "owner of Vault"),
        *("is to read clusters/rendered", "to reach vault at", "to reach argocd-agent at", "other paths of Vault"),
    ),
    "elsewhere.datadog_site": ("restarts pods of datadog", "owner of Argo CD"),
    "shop: in place": ("resources of the stack", "changes image-policies, shop", "changes monitors or SLOs"),
    "hub: needs an order": ("Vault's servers keep their old settings", "changes Vault's configuration"),
}
"""The rules that the real files must reach where fields are changed together."""


def list_fields(schema, path=()):
    """Return the dotted paths of the fields that have no fields of their own."""
    if "properties" in schema:
        return [field for name, part in schema["properties"].items() for field in list_fields(part, (*path, name))]
    parts = [schema.get("items"), schema.get("additionalProperties"), *schema.get("anyOf", ())]
    nested = [field for part in parts if isinstance(part, dict) for field in list_fields(part, path)]
    return [field for field in nested if field != ".".join(path)] or [".".join(path)]


def test_the_table_has_every_field():
    fields = list_fields(json_schema(EnvironmentSpec, ""))
    fields += list_fields(json_schema(ExternalHubSpec, ""), ("elsewhere",))
    assert sorted(TABLE) == sorted(fields)


@pytest.fixture(scope="module")
def render_before(tmp_path_factory):
    return cache(lambda name: render(tmp_path_factory.mktemp(name), FLEETS[name])[1])


def group_fields():
    """Return the fleet, the changes and the gravest effect of each rendering."""
    groups = {}
    for field, (name, value, effect, *others) in TABLE.items():
        label = f"{name}: {effect}" if effect in MILD and not others else field
        groups.setdefault(label, (name, {}, effect))[1].update({field: value}, **(others[0] if others else {}))
    return groups


GROUPS = group_fields()


@pytest.mark.slow
@pytest.mark.parametrize("label", GROUPS)
def test_the_effect_of_fields(label, render_before, tmp_path):
    name, changes, expected = GROUPS[label]
    assert all(change(FLEETS[name], {field: value}) != FLEETS[name] for field, value in changes.items())
    effects = compare(tmp_path, render_before(name), change(FLEETS[name], changes))
    texts = [effect.text for effect in effects]
    assert (effects[0].impact if effects else "none") == expected, texts
    assert [part for part in REACHED.get(label, ()) if part not in "\n".join(texts)] == [], texts
    assert all(effect.source for effect in effects)


@pytest.mark.costly
@pytest.mark.parametrize("field", [field for field in TABLE if field not in GROUPS])
def test_the_effect_of_a_mild_field_alone(field, render_before, tmp_path):
    name, value, expected = TABLE[field]
    effects = compare(tmp_path, render_before(name), change(FLEETS[name], {field: value}))
    assert (effects[0].impact if effects else "none") == expected, [effect.text for effect in effects]
