"""`sightline eks init` and `render`, and the rendered folder of the repository."""

import json
import textwrap

import pytest
from click.testing import CliRunner

from sightline_core.errors import SightlineError
from sightline_core.rendered_folder import Difference, compare, write
from sightline_eks.cli import main
from sightline_eks.render.digests import add_digests
from sightline_eks.render.files import MANIFEST, SUMMARY, TEMPLATE, render_environment, render_kubernetes
from tests.eks.fleets import RENDERED, SPECS, component, copy_specs, fleet_of, sample
from tests.support import fast_yaml as yaml
from tests.support.golden import UPDATE


def run(*arguments):
    return CliRunner().invoke(main, list(map(str, arguments)), standalone_mode=False)


def test_the_committed_manifests_are_those_of_the_specs():
    """Run `sightline eks render` after a change. The slow test below covers the templates."""
    if UPDATE:
        assert run("render", SPECS).return_value == 0
    files = {}
    for env in sample().environments:
        template = {f"{env.name}/{TEMPLATE}": (RENDERED / env.name / TEMPLATE).read_text()}
        files |= add_digests(render_kubernetes(env) | template, f"{env.name}/{SUMMARY}")
    assert compare(RENDERED, files, MANIFEST) == Difference((), (), ())


@pytest.mark.costly
@pytest.mark.slow
def test_the_committed_folder_is_that_of_the_specs():
    """With the templates."""
    files = {name: text for env in sample().environments for name, text in render_environment(env).items()}
    assert compare(RENDERED, files, MANIFEST) == Difference((), (), ())


def test_no_sync_waits_for_a_secret():
    """Argo CD gives up a sync whose earlier wave is unhealthy for too long, and people write secrets at any time."""
    folders = [file.parent for file in RENDERED.rglob("*.yaml") if "vault.hashicorp.com/role" in file.read_text()]
    files = [file for folder in (*folders, RENDERED / "bases/shop") for file in folder.glob("*.yaml")]
    assert len(folders) >= 4
    assert [file for file in files if "sync-wave" in file.read_text()] == []


def test_rendering_one_environment_keeps_the_files_of_the_others(tmp_path):
    """A later run for all still knows them, and deletes those that are gone."""
    write(tmp_path, {"a/old": "", "b/old": ""}, MANIFEST)
    assert write(tmp_path, {"a/new": ""}, MANIFEST, only=["a"]).stale == ("a/old",)
    assert write(tmp_path, {"a/new": ""}, MANIFEST).stale == ("b/old",)


@pytest.mark.slow
def test_a_further_environment_is_one_file(tmp_path):
    """In another region and with a small network; the hub learns of it."""
    text = textwrap.dedent("""\
        version: sightline/eks/v1
        name: staging
        account: "444444444444"
        region: us-east-1
        network: {cidr: 192.168.16.0/20, nat_gateways: 1}
        cluster: {version: "1.36"}
        access:
          key_administrators: [arn:aws:iam::444444444444:role/admin]
          grants: [{persona: break-glass, role: arn:aws:iam::444444444444:role/admin}]
        budget: {monthly_usd: 2000}
        """)
    (copy_specs(tmp_path) / "staging.yaml").write_text(text)
    assert run("render", tmp_path, "--env", "staging", "--env", "hub").return_value == 0
    template = json.loads((tmp_path / "rendered/staging/aws/template.json").read_text())
    assert template["Resources"]["Cluster"]["Properties"]["Name"] == "staging"
    assert "192.168.24.0/22" in (tmp_path / "rendered/hub/aws/template.json").read_text()
    assert not (tmp_path / "rendered/prod").exists()


@pytest.mark.slow
def test_values_of_the_spec_are_merged_into_ours(tmp_path):
    """Keys beside them stay."""
    addons = {"values": {"karpenter": {"settings": {"batchIdleDuration": "2s"}}}}
    (env,) = fleet_of(copy_specs(tmp_path, prod={"addons": addons})).select(["prod"])
    settings = component(env, "karpenter").release.values["settings"]
    assert (settings["batchIdleDuration"], settings["clusterName"]) == ("2s", "prod")


@pytest.mark.slow
@pytest.mark.parametrize("company", ["acme", "no"])
def test_the_starter_specs_need_only_the_operators_keys(company, tmp_path, monkeypatch):
    """The path is that in the repository, wherever the command runs; a name may look like a boolean."""
    (tmp_path / ".git").mkdir()
    (tmp_path / "infra").mkdir()
    monkeypatch.chdir(tmp_path / "infra")
    assert run("init", "eks", "--company", company, "--region", "us-east-2").return_value == 0
    operators = yaml.safe_load((SPECS / "vault.yaml").read_text())["operators"]
    for name, operator in zip(("first", "second", "third"), operators, strict=True):
        (tmp_path / f"infra/eks/{name}.asc").write_text(operator["pgp_key"])
    fleet = fleet_of(tmp_path / "infra/eks")
    assert (fleet.shared.company, fleet.shared.path) == (company, "infra/eks/rendered")
    assert [(env.name, env.spec.region) for env in fleet.spokes] == [("nonprod", "us-east-2"), ("prod", "us-east-2")]


def test_init_overwrites_nothing(tmp_path):
    """Nor does it write the other files."""
    (tmp_path / "prod.yaml").write_text("mine")
    assert isinstance(run("init", tmp_path, "--company", "acme").exception, SightlineError)
    assert [(file.name, file.read_text()) for file in tmp_path.iterdir()] == [("prod.yaml", "mine")]
