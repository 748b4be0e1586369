"""docs/eks/access.md is true."""

import re

import pytest

from sightline_eks.access.escalations import ESCALATIONS
from sightline_eks.access.personas import read_builtin_personas
from sightline_eks.loader import load
from tests.eks.fleets import SPECS, copy_specs
from tests.support import fast_yaml as yaml

PAGE = (SPECS.parents[1] / "docs/eks/access.md").read_text()


def test_the_page_lists_all_personas_and_escalations():
    """Waivers use these names."""
    assert set(re.findall(r"(?m)^\| `([\w-]+)` \|", PAGE)) == set(read_builtin_personas())
    listed = PAGE.partition("They are ")[2].partition(".")[0]
    assert set(re.findall(r"`([\w-]+)`", listed)) == set(ESCALATIONS)


@pytest.mark.slow
def test_the_examples_have_no_findings(tmp_path):
    """Each is the section `access` of an environment with the shop and the application `billing`."""
    first, second = map(yaml.safe_load, re.findall(r"(?s)```yaml\n(.*?)```", PAGE))
    for example in (first, second):
        folder = copy_specs(tmp_path, nonprod=example | {"applications": [{"name": "billing", "path": "billing"}]})
        assert load(folder).findings == []
