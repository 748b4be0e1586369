"""The specs in the guides of docs/vault have no finding."""

import datetime as dt
import re

import pytest

from sightline_core.cli import run
from sightline_vault.lint import lint
from sightline_vault.model.releases import SUPPORTED_VAULT
from tests.support import fast_yaml as yaml
from tests.vault.chart.clusters import ROOT

GUIDES = "".join((ROOT / "docs/vault" / name).read_text() for name in ("README.md", "clients.md"))
BLOCKS = re.findall(r"```yaml\n(.*?)```", GUIDES, re.DOTALL)


@pytest.mark.parametrize("addition", ["{}", *BLOCKS[1:]], ids=["alone", "with clients", "with another cluster"])
def test_the_spec_of_the_guide_has_no_finding(addition):
    spec, added = yaml.safe_load(BLOCKS[0].replace("sha256:…", "sha256:" + "0" * 64)), yaml.safe_load(addition)
    spec |= added | {"clusters": spec["clusters"] + added.get("clusters", [])}
    checked = lint({"cluster.yaml": yaml.safe_dump(spec, sort_keys=False)}, dt.date(2026, 1, 1))
    assert [finding.message for finding in checked.findings] == []


def test_the_guide_and_the_example_have_the_supported_version():
    example = yaml.safe_load((ROOT / "platform/vault/clusters/hub.yaml").read_text())
    assert yaml.safe_load(BLOCKS[0])["software"]["version"] == example["software"]["version"] == SUPPORTED_VAULT
    assert f"tag: {SUPPORTED_VAULT}" in (ROOT / "docs/runbooks/vault/upgrade.md").read_text()


@pytest.mark.slow
@pytest.mark.parametrize("version", [SUPPORTED_VAULT, "1.21.4"])
def test_lint_warns_of_an_old_version_but_passes(version, tmp_path, capsys):
    file = tmp_path / "cluster.yaml"
    file.write_text(BLOCKS[0].replace("sha256:…", "sha256:" + "0" * 64).replace(SUPPORTED_VAULT, version))
    assert run(["vault", "lint", "--strict", str(file)]) == 0
    assert ("docs/runbooks/vault/upgrade.md" in capsys.readouterr().err) == (version != SUPPORTED_VAULT)
