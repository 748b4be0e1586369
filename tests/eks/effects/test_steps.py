"""Changes of several fields, of the table of versions and of Vault's spec, which the table of fields lacks."""

import json
from functools import cache
from pathlib import Path

import pytest

from sightline_eks.operations.changes.deployed_stack import Stack
from sightline_eks.operations.changes.deployment import DeployOptions, plan_deployment
from sightline_eks.operations.changes.effects.analysis import list_effects, list_findings
from sightline_eks.operations.changes.effects.comparison import Comparison
from sightline_eks.operations.changes.effects.components import list_component_effects
from sightline_eks.operations.changes.effects.gate import GateOptions, compare_with_base
from sightline_eks.operations.changes.effects.stack import list_stack_effects
from sightline_eks.operations.rendered_files import Rendering, read_folder
from tests.eks.effects.specs import ELSEWHERE, EXISTING_VPC, PLAIN, change, compare, list_subnets, render
from tests.eks.effects.test_gate import Repository
from tests.eks.fleets import RENDERED, fleet_of, sample
from tests.support import fast_yaml as yaml
from tests.support.check_pages import examples, run_example

pytestmark = pytest.mark.slow

TWO_ZONES = EXISTING_VPC | {"subnets": {"nodes": list_subnets((0, 20), (16, 20))}}
THREE_ZONES = list_subnets((0, 20), (16, 20), (32, 20))
FLEET = {
    "spec": PLAIN | {"network": TWO_ZONES, "node_groups": [{"name": "system"}]},
    "elsewhere": ELSEWHERE,
    "versions": {"version": "sightline/eks-versions/v1"},
}
OLDER = {"node-groups-1.35": {"version": "1.35.5-20260601", "source": "a test"}}
read_samples = cache(lambda: read_folder(RENDERED))


@pytest.fixture(scope="module")
def before(tmp_path_factory):
    return render(tmp_path_factory.mktemp("before"), FLEET)[1]


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"node_groups.disk_gib": 100, "node_groups.min_size": 4}, "refused: EKS cannot replace the nodes"),
        ({"node_groups.min_size": 2}, "replaces nodes: removes nodes of the group `system` without waiting"),
        ({"versions.amis": OLDER}, "refused: the group `system` cannot go back"),
        ({"network.subnets.nodes": THREE_ZONES}, "refused: the control plane cannot change its zones"),
        (
            {"network.subnets.nodes": THREE_ZONES, "network.subnets.control_plane": THREE_ZONES[:2]},
            "replaces nodes: replaces all nodes of the group `system`",
        ),
    ],
)
def test_diff_and_plan_agree(changes, expected, before, tmp_path):
    fleet, after = render(tmp_path, change(FLEET, changes))
    gravest = list_effects(fleet, (), Comparison(before, after, {}.get), tmp_path)["nonprod"][0]
    assert f"{gravest.impact}: {gravest.text}".startswith(expected)

    path = "nonprod/aws/template.json"
    stack = Stack("CREATE_COMPLETE", json.loads(before[path]))

    def plan(*allowed):
        options = DeployOptions(tmp_path, tmp_path / "rendered", allowed=allowed)
        return plan_deployment(fleet.environments[0], after[path], stack, options)

    assert plan().effects[0] == gravest
    assert bool(plan().commands) == (gravest.impact != "refused")
    assert plan("nonprod").commands


def test_a_role_of_pods_is_renamed_or_removed():
    (prod,) = sample().select(["prod"])
    text = read_samples()["prod/aws/template.json"]
    before, renamed = json.loads(text), json.loads(text.replace("ShopCartRole", "ShopBasketRole"))
    effects = list_stack_effects(prod, before, renamed, {})
    (refusal,) = (effect for effect in effects if effect.impact == "refused")
    assert refusal.text.startswith("EKS allows one role for shop/cart")

    removed = json.loads(text)
    del removed["Resources"]["ShopCartRoleAssociation"]
    assert list_stack_effects(prod, before, removed, {})[0].steps[0].startswith("Promote before")


def edit_sample(name, *replacements):
    """Return the effects on a sample if a text changes in all its files."""
    files = read_samples()
    changed = dict(files)
    for old, new in replacements:
        changed = {path: text.replace(old, new) for path, text in changed.items()}
    return Rendering(name, files), Rendering(name, changed)


def list_texts(before, after):
    return [f"{effect.impact}: {effect.text}" for effect in list_component_effects(before, after)]


@pytest.mark.parametrize(
    ("name", "old", "new", "expected"),
    [
        ("hub", "\nversion: 2.", "\nversion: 3.", "cannot be undone: upgrades Vault"),
        ("hub", "dataGib: 20", "dataGib: 40", "refused: Kubernetes cannot change the volumes"),
        ("hub", "memoryMib: 2048", "memoryMib: 4096", "needs an order: Vault's servers keep their old settings"),
        ("hub", "key: sightline-hub-vault-seal", "key: other", "refused: Vault's servers could no longer decrypt"),
        ("hub", "retired_key: ''", "retired_key: older", "needs an order: changes the keys of Vault's seal"),
        ("hub", "proxy_protocol", "other", "refused: the load balancer would send PROXY headers"),
        ("prod", "newTag: 17.", "newTag: 18.", "refused: PostgreSQL 18 cannot open"),
        ("prod", "serviceName: postgres", "serviceName: other", "refused: Kubernetes cannot update StatefulSet"),
        ("prod", "expireAfter: 720h", "expireAfter: 72h", "replaces nodes: replaces all nodes of Karpenter"),
    ],
)
def test_a_change_of_the_rendered_files(name, old, new, expected):
    assert any(text.startswith(expected) for text in list_texts(*edit_sample(name, (old, new))))


def test_vault_shrinks_to_three_servers():
    after, before = edit_sample("hub", ("\nservers:\n", "\nservers:\n" + "- name: more\n" * 2))
    assert any(text.startswith("needs an order: Vault goes from 5 to 3") for text in list_texts(before, after))


def test_equal_files_have_no_effect(tmp_path):
    assert list_effects(sample(), (), Comparison(read_samples(), read_samples(), {}.get), tmp_path) == {}


@pytest.mark.parametrize("name", examples("EKS", 72, 72))
def test_the_example_of_a_refusal(name, before, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def check(text, name):
        rest = {key: value for key, value in FLEET["spec"].items() if key != "node_groups"}
        files = FLEET | {"spec": rest | yaml.safe_load(text)}
        Path(name).unlink(missing_ok=True)
        effects = compare(Path(), before, files)
        Path("spec.yaml").unlink()
        Path(name).write_text(text + yaml.safe_dump(rest))
        return list_findings({"nonprod": effects}, fleet_of(Path()))

    run_example(name, check)


@pytest.mark.parametrize("name", examples("EKS", 73, 73))
def test_the_example_of_a_shallow_clone(name, tmp_path):
    (tmp_path / "origin").mkdir()
    repository = Repository(tmp_path / "origin", FLEET)
    repository.git("switch", "--create", "change")
    repository.commit()

    def check(text, _name):
        (step,) = yaml.safe_load(text)
        depth = step.get("with", {}).get("fetch-depth", 1)
        clone = tmp_path / f"depth-{depth}"
        repository.git("clone", *([f"--depth={depth}"] if depth else []), repository.root.as_uri(), str(clone))
        options = GateOptions((), None, (), {"GITHUB_BASE_REF": "main"})
        return list(compare_with_base(repository.fleet, clone / "platform/eks/rendered", options).findings)

    run_example(name, check)
