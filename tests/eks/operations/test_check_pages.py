"""The examples on the pages of the codes for readiness and cost are right."""

import shutil
from pathlib import Path

import pytest

from sightline_core.render import render
from sightline_eks.model.reading import read_fleet
from sightline_eks.operations.cost import estimate, read_prices
from sightline_eks.operations.readiness.verdict import judge
from sightline_eks.operations.renderings import Rendering
from sightline_eks.render.files import render_environment
from tests.eks.fleets import SPECS
from tests.eks.operations.aws import TODAY, use_credentials
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

pytestmark = pytest.mark.slow

NAMES = [name for name in examples("EKS") if "EKS050" <= name < "EKS070"]


@pytest.fixture
def find(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    use_credentials(monkeypatch, "000000000000")
    shutil.copy(SPECS / "vault.yaml", tmp_path)

    def list_findings(name, text):
        Path(name).write_text(text)
        fleet = read_fleet(Path()).fleet
        if name < "EKS060":
            return judge(fleet.hub, None, TODAY, None, {}).findings
        files, place = Rendering("hub", render_environment(fleet.hub)), ("budget", "monthly_usd")
        return estimate(files, read_prices(None), fleet.versions, TODAY, fleet.hub.document.span_of(place)).findings

    return list_findings


@pytest.mark.parametrize("name", NAMES)
def test_the_bad_example_gives_the_output_on_the_page(name, find):
    """There is one finding."""
    code, text = name.partition(".")[0], (EXAMPLES / name).read_text()
    findings = find(name, text)
    assert [each.code for each in findings] == [code]
    hold_answer(code, render(findings, {name: text}))


@pytest.mark.parametrize("name", NAMES)
def test_the_good_line_removes_the_finding(name, find):
    """It replaces the line of the same field."""
    ((_, _, line),) = good(name.partition(".")[0])
    lines = (EXAMPLES / name).read_text().splitlines(keepends=True)
    assert find(name, "".join(line if each.split(":")[0] == line.split(":")[0] else each for each in lines)) == []
