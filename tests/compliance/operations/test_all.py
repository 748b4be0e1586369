"""What holds for all checks of operations."""

import re
from pathlib import Path

import pytest

from sightline_compliance.checking import NotConfiguredError
from sightline_compliance.collectors.operations import clusters, vault
from sightline_compliance.collectors.operations.access import read_review
from sightline_compliance.project.model import Project
from sightline_vault.lint.checklist import POINTS
from tests.compliance.operations.running import CHECKS, NOW, open_project, write_section
from tests.support import fast_yaml as yaml

DOCS = Path(__file__).parents[3] / "docs"


@pytest.mark.parametrize("name", CHECKS)
def test_nothing_named_is_no_evidence(name, tmp_path):
    """The error names a field, and the title says what would be examined."""
    with pytest.raises(NotConfiguredError, match="`operations"):
        CHECKS[name].run(Project(tmp_path, NOW))
    assert re.match("(Configuration|Running system): ", CHECKS[name].title)


def test_each_finding_has_one_check():
    """The codes exist, no code belongs to two checks, and no point of Vault's checklist is left out."""
    codes = [code for page in ("eks", "kube", "pss", "flow") for code in _list_codes(page)]
    starts = [start for subject in clusters.CODES_BY_CHECK.values() for start in subject]
    assert [start for start in starts if not any(code.startswith(start) for code in codes)] == []
    assert [code for code in codes if sum(map(code.startswith, starts)) > 1] == []
    assert sorted(number for each in vault.POINTS_BY_CHECK.values() for number in each) == [
        point.number for point in POINTS
    ]
    assert {*clusters.CODES_BY_CHECK, clusters.BASELINE_CHECK, *vault.POINTS_BY_CHECK} <= set(CHECKS)


def test_the_examples_of_the_page_are_valid(tmp_path):
    page = (DOCS / "compliance/operations.md").read_text()
    section, review = re.findall(r"```yaml\n(.*?)```", page, re.DOTALL)
    (tmp_path / "access-review.yaml").write_text(review)
    assert read_review(open_project(write_section(tmp_path, yaml.safe_load(section)["operations"]))).approved


def _list_codes(page):
    return re.findall(r"^## ([A-Z]+\d+)$", (DOCS / f"checks/{page}.md").read_text(), re.MULTILINE)
