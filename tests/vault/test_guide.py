"""The specs in docs/vault.md are valid, and have no finding."""

from __future__ import annotations

import datetime as dt
import re

import pytest
import yaml

from sightline_vault.lint import lint
from tests.vault.chart.clusters import ROOT

BLOCKS = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs" / "vault.md").read_text(), re.DOTALL)


@pytest.mark.parametrize("addition", ["{}", *BLOCKS[1:]], ids=["alone", "with clients", "with another cluster"])
def test_the_spec_of_the_guide_has_no_finding(addition):
    spec, added = yaml.safe_load(BLOCKS[0].replace("sha256:…", "sha256:" + "0" * 64)), yaml.safe_load(addition)
    spec |= added | {"clusters": spec["clusters"] + added.get("clusters", [])}
    checked = lint({"cluster.yaml": yaml.safe_dump(spec, sort_keys=False)}, dt.date(2026, 1, 1))
    assert [each.message for each in checked.findings] == []
