"""Which effects an environment gets, in which order, and when a pinned revision delays them."""

import pytest

from sightline_core.diagnostics import Diagnostic
from sightline_core.rendered_folder import write
from sightline_eks.model.versions import read_builtin_versions
from sightline_eks.operations.changes.effects import analysis
from sightline_eks.operations.changes.effects.comparison import read_pin
from sightline_eks.operations.changes.effects.model import Effect, Impact
from sightline_eks.operations.changes.effects.printer import format_effects, summarise_effects
from sightline_eks.operations.changes.version_steps import REFUSED_STEP
from sightline_eks.operations.rendered_files import Rendering
from sightline_eks.render.files import MANIFEST
from tests.eks.effects.builders import (
    NODES,
    assert_effects,
    build_env,
    build_files,
    build_fleet,
    compare,
    manifest,
    resource,
    template,
    workload,
)
from tests.support.tables import table

pytestmark = pytest.mark.usefixtures("few_schemas")

RESTARTED = "restarts pods: restarts pods of shop"
LATER = "restarts pods: with a later promotion: restarts pods of shop"
UNKNOWN = "needs an order: promotes from {}; the effect is not known, as this clone lacks the files of {}"
MOVED = "refused: a stack cannot move from acme-prod in 1, eu-central-1 to "


def prod(image="a", pin="main", days=90, name="prod", **summary):
    contents = {"kubernetes/shop/manifests/cart.yaml": workload(image)}
    contents["aws/template.json"] = template(Logs=resource("Logs::LogGroup", RetentionInDays=days))
    return build_files(name, contents, revision=pin, kubernetes="1.36", **summary)


TAGS = {"v1.0": prod("a"), "v2.0": prod("b"), "v0.1": prod(name="nonprod")}


@pytest.fixture(scope="module")
def outputs(tmp_path_factory):
    folder = tmp_path_factory.mktemp("outputs")
    (folder / "live.json").touch()
    return folder


@table(
    ("before", "after", "expected"),
    {
        "no change": (prod(), prod(), []),
        "a new environment": ({}, prod(), ["needs an order: is a new environment"]),
        "another name hides all else": (prod(), prod("b", days=7, stack="birch-prod"), [MOVED + "birch-prod"]),
        "another account": (prod(), prod(account="2"), [MOVED + "acme-prod in 2,"]),
        "another region": (prod(), prod(region="eu-west-1"), [MOVED + "acme-prod in 1, eu-west-1"]),
        "in place, if that is all": (prod(), prod(days=365), ["in place: changes 1 resource"]),
        "and not beside another effect": (prod(), prod("b", days=365), [RESTARTED]),
        "the gravest first": (prod(), prod("b", days=7, path="new"), ["cannot be undone", "needs an order", RESTARTED]),
        "a pin delays a sync": (prod("a", "v1.0"), prod("b", "v1.0"), [LATER]),
        "but not the stack": (prod("a", "v1.0"), prod("a", "v1.0", days=7), ["cannot be undone: deletes"]),
        "a promotion": (prod("c", "v1.0"), prod("c", "v2.0"), [RESTARTED]),
        "a promotion and a change": (prod("b", "v1.0"), prod("c", "v2.0"), [LATER, RESTARTED]),
        "a first pin to what runs": (prod("b"), prod("b", "v2.0"), []),
        "a first pin to an older state": (prod("b"), prod("b", "v1.0"), [RESTARTED]),
        "the pin goes": (prod("b", "v1.0"), prod("b"), [RESTARTED]),
        "a missing pin that stays": (prod(pin="v9.0"), prod(pin="v9.0"), []),
        "a missing new pin": (prod(), prod(pin="v9.0"), [UNKNOWN.format("a branch to v9.0", "v9.0")]),
        "a missing old pin": (prod(pin="v9.0"), prod(), [UNKNOWN.format("v9.0 to a branch", "v9.0")]),
        "a pin that lacks prod": (prod(pin="v1.0"), prod(pin="v0.1"), [UNKNOWN.format("v1.0 to v0.1", "v0.1")]),
    },
)
def test_an_environment(before, after, expected, outputs):
    effects = analysis.list_effects(build_fleet(), ["prod"], compare(before, after, TAGS), outputs)
    assert list(effects) == (["prod"] if expected else [])
    assert_effects(effects.get("prod", []), expected)


@pytest.mark.parametrize(
    ("revision", "is_pinned"),
    [("v1.2.3", True), ("release/2026-07-01", True), ("a" * 40, True), ("main", False), ("v1.2/fixes", False)],
)
def test_only_a_tag_or_a_commit_is_a_pin(revision, is_pinned):
    assert read_pin(Rendering("prod", prod(pin=revision))) == (revision if is_pinned else "")


def test_a_removed_spec_is_refused_while_it_is_deployed(outputs):
    kept = prod() | prod(name="nonprod") | prod(name="hub")
    comparison = compare(kept | prod(name="live") | prod(name="gone"), kept)
    effects = analysis.list_effects(build_fleet(), [], comparison, outputs)
    assert list(effects) == ["live", "gone"]
    assert_effects(effects["live"] + effects["gone"], ["refused: has no spec any more", "cannot be undone: is removed"])
    assert analysis.list_effects(build_fleet(), ["prod"], comparison, outputs) == {}


def test_the_zones_of_existing_subnets_come_from_both_summaries(outputs):
    def place(subnet, zone):
        cluster = resource("EKS::Cluster", ResourcesVpcConfig={"SubnetIds": [subnet]})
        network = {"subnets": {"nodes": [{"id": subnet, "zone": zone}]}}
        return build_files("prod", {"aws/template.json": template(Cluster=cluster)}, network=network, kubernetes="1.36")

    effects = analysis.list_effects(build_fleet(), ["prod"], compare(place("s1", "a"), place("s2", "b")), outputs)
    assert_effects(effects["prod"], ["refused: the control plane cannot change its zones, from a to b"])


# The table of versions knows that the first has images for 1.35 and 1.36, and that the second has none for 1.36.
GOOD, OLD, NEWER = f"al2023@{read_builtin_versions().amis['al2023'].version}", "al2023@v20260304", "al2023@v20271231"
AFTER_1_35 = "al2023@v20280401"
NO_IMAGE = "refused: Karpenter would start no node for applications: "
UNCERTAIN = "needs an order: Karpenter needs an image for 1.36 first: "


def ami(alias, pin="main", minor="1.36"):
    node_class = manifest("EC2NodeClass", spec={"amiSelectorTerms": [{"alias": alias}]})
    return build_files("prod", {NODES: node_class}, revision=pin, kubernetes=minor)


AMI_TAGS = {"v1.0": ami(OLD), "v2.0": ami(GOOD)}


@table(
    ("before", "after", "expected"),
    {
        "an upgrade with an image": (ami(GOOD, minor="1.35"), ami(GOOD), []),
        "an upgrade without one": (ami(OLD, minor="1.35"), ami(OLD), [f"{NO_IMAGE}Karpenter's AMI {OLD} has no image"]),
        "an upgrade with an unknown AMI": (ami(NEWER, minor="1.35"), ami(NEWER), [UNCERTAIN + "only AWS knows"]),
        "an upgrade that brings its AMI": (ami(OLD, minor="1.35"), ami(GOOD), [UNCERTAIN + "the same change brings"]),
        "which lacks the old version": (
            ami(GOOD, minor="1.35"),
            ami(AFTER_1_35),
            [f"{NO_IMAGE}Karpenter's AMI {AFTER_1_35} has no image for 1.35"],
        ),
        "an upgrade before the promotion": (
            ami(GOOD, "v1.0", "1.35"),
            ami(GOOD, "v1.0"),
            [NO_IMAGE + "v1.0 is deployed"],
        ),
        "an upgrade with an unknown rendered AMI": (ami(NEWER, "v2.0", "1.35"), ami(NEWER, "v2.0"), [UNCERTAIN]),
        "an upgrade after it": (ami(GOOD, "v2.0", "1.35"), ami(GOOD, "v2.0"), []),
        "and the next promotion lacks an image": (ami(OLD, "v2.0", "1.35"), ami(OLD, "v2.0"), [NO_IMAGE + "Karpenter"]),
        "an upgrade at a missing pin": (ami(GOOD, "v9.0", "1.35"), ami(GOOD, "v9.0"), [UNCERTAIN + "this clone lacks"]),
        "no upgrade at a missing pin": (ami(GOOD, "v9.0"), ami(GOOD, "v9.0"), []),
        "an unknown AMI without an upgrade": (ami(GOOD), ami(NEWER), []),
        "an AMI without an image is rendered": (ami(GOOD, "v2.0"), ami(OLD, "v2.0"), [NO_IMAGE + "Karpenter"]),
        "a rollback to one": (ami(GOOD, "v2.0"), ami(GOOD, "v1.0"), [NO_IMAGE + "v1.0 is deployed"]),
        "one that the change does not touch": (ami(OLD), ami(OLD), []),
    },
)
def test_karpenters_ami(before, after, expected, outputs):
    effects = analysis.list_effects(build_fleet(), ["prod"], compare(before, after, AMI_TAGS), outputs).get("prod", [])
    assert_effects([effect for effect in effects if effect.impact is not Impact.REPLACES_NODES], expected)


@pytest.mark.parametrize(
    ("deployed", "expected"), [("1.35", [NO_IMAGE, "cannot be undone", "replaces nodes"]), ("1.36", []), (None, [])]
)
def test_a_plan_judges_the_ami_only_for_a_new_version(deployed, expected, outputs, monkeypatch):
    monkeypatch.setattr(analysis, "render_kubernetes", lambda _: ami(OLD))
    before, after = (template(Cluster=resource("EKS::Cluster", Version=minor)) for minor in (deployed, "1.36"))
    effects = analysis.list_deployment_effects(build_env("prod"), before if deployed else {}, after, outputs)
    assert_effects(effects, expected)


def test_new_files_are_compared_with_a_folder(tmp_path):
    """Pages are not read from the folder, and a file that is no longer rendered counts as removed."""
    rendered, fleet = tmp_path / "rendered", build_fleet()
    others = prod(name="hub") | prod(name="nonprod")
    write(rendered, others | prod() | {"prod/kubernetes/mail/values.yaml": "a: 1"}, MANIFEST)
    files = prod() | {"prod/datadog/README.md": "new", "prod/kubernetes/mail/README.md": "new"}
    expected = ["needs an order: removes the component mail"]
    assert_effects(analysis.compare_with_folder(fleet, ["prod"], files, rendered)["prod"], expected)
    assert_effects(analysis.compare_with_folder(fleet, [], others | files, tmp_path / "a", rendered)["prod"], expected)


def test_only_a_refusal_or_a_finding_is_reported():
    warning = Diagnostic.warning(REFUSED_STEP, "is a downgrade", None)
    effects = [Effect(impact, "harmless") for impact in Impact if impact is not Impact.REFUSED]
    effects += [Effect(Impact.NEEDS_ORDER, "", finding=warning), Effect(Impact.REFUSED, "moves", ("A.", "B."))]
    effects += [Effect(Impact.REFUSED, "shrinks", field=("network", "cidr"))]
    own, unplaced, placed = analysis.list_findings({"prod": effects}, build_fleet())
    assert own is warning
    assert (unplaced.code, unplaced.is_error, unplaced.span) == ("EKS072", True, None)
    assert (unplaced.message, unplaced.help) == ("prod: moves", "A. B.")
    assert placed.span == build_env("prod").document.key_span(("network", "cidr"))


def test_several_steps_are_numbered():
    effects = [Effect(Impact.REFUSED, "moves", ("Undo it.",), "page"), Effect(Impact.NEEDS_ORDER, "adds", ("A.", "B."))]
    lines = [" ".join(line.split()) for line in format_effects("prod", effects)]
    assert lines == ["Effects on prod:", "refused moves", "Undo it.", "needs an order adds", "1. A.", "2. B."]
    assert list(format_effects("prod", [])) == []
    assert summarise_effects(effects)[0] == {
        "effect": "refused",
        "text": "moves",
        "steps": ("Undo it.",),
        "source": "page",
    }
