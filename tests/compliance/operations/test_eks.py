"""The checks on rendered EKS environments, beyond their seeded violations."""

import shutil

import pytest

from sightline_core.errors import SightlineError
from sightline_eks.render.digests import add_digests
from tests.compliance.operations.company.building import build
from tests.compliance.operations.company.writing import PROD, change_json, render_fleet, replace_text, write
from tests.compliance.operations.running import NOW, run, write_section
from tests.eks.fleets import SPECS

pytestmark = pytest.mark.slow

TEMPLATE = f"{PROD}/aws/template.json"


@pytest.fixture
def root(tmp_path):
    return write_section(tmp_path, build(tmp_path, NOW))


def test_a_folder_of_specs_is_compared_with_what_it_rendered(tmp_path):
    """The sample has no digests, and says so; a change of a spec that was not rendered is found."""
    shutil.copytree(SPECS, tmp_path / "operations", ignore=shutil.ignore_patterns("src"))
    write_section(tmp_path, {"eks": "operations"})
    replace_text(tmp_path, "prod.yaml", "replicas: 3", "replicas: 4")
    assert [problem[-8:] for problem in run("images-pinned", tmp_path).problems] == ["(EKS210)"] * 3
    stale = run("gitops-deployment", tmp_path).problems
    assert {(each.startswith("operations/rendered/prod/"), each[-8:]) for each in stale} == {(True, "(EKS202)")}


@pytest.mark.costly
def test_an_edit_by_hand_fails_the_check_of_gitops(root):
    """The evidence names the environments that have no digests."""
    files = {path: text for path, text in render_fleet().items() if not path.startswith("hub/")}
    write(root, f"{PROD}/environment.json", add_digests(files, "prod/environment.json")["prod/environment.json"])
    replace_text(root, TEMPLATE, "iam:PassRole", "iam:GetRole")
    result = run("gitops-deployment", root)
    assert [problem[-8:] for problem in result.problems] == ["(EKS208)"]
    assert result.facts["edits_not_checked"] == ["hub"]


def test_a_missing_resource_does_not_pass_for_lack_of_findings(root):
    """Without a flow log, no rule has one to complain about."""

    def remove(template):
        resources = template["Resources"].items()
        template["Resources"] = {name: each for name, each in resources if each["Type"] != "AWS::EC2::FlowLog"}

    change_json(root, TEMPLATE, remove)
    with pytest.raises(SightlineError, match="cannot examine the environment prod") as raised:
        run("cluster-logging", root)
    assert "EKS104" in raised.value.why


def test_the_template_counts_and_not_what_is_declared(root):
    """A version and an administrator that were added by hand fail the checks that are about them."""

    def change(template):
        resources = template["Resources"]
        resources["Cluster"]["Properties"]["Version"] = "1.20"
        policies = resources["BreakGlassAccessEntry"]["Properties"]["AccessPolicies"]
        resources["DeveloperAccessEntry"]["Properties"]["AccessPolicies"] = policies

    change_json(root, TEMPLATE, change)
    assert run("kubernetes-supported", root).problems == ["prod: 1.20 is not in the table of versions"]
    assert "role/developer, role: AmazonEKSClusterAdminPolicy" in run("access-review", root).problems[0]
    assert "role/developer is both an administrator" in run("separation-of-duties", root).problems[0]


def test_what_the_specs_allow_may_still_fail_a_control(root):
    """A shared account and signatures that are only audited are no findings of `eks check`."""

    def change(summary):
        summary["accounts"]["nonprod"] = summary["account"]
        summary["signing"]["namespaces"]["shop"] = "audit"

    change_json(root, f"{PROD}/environment.json", change)
    assert "prod and nonprod share the account 333333333333" in run("environment-separation", root).problems
    assert "prod/shop: signatures are not enforced (audit)" in run("image-admission", root).problems
