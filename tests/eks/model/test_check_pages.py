"""The examples on the pages of the codes for invalid specs are right."""

import shutil
from pathlib import Path

import pytest

from sightline_core.render import render
from sightline_eks.model.reading import read_fleet
from tests.eks.fleets import SPECS
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

NAMES = [name for name in examples("EKS") if name < "EKS010"]


@pytest.fixture
def read(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    shutil.copy(SPECS / "vault.yaml", tmp_path)

    def read_spec(name, text):
        Path(name).write_text(text)
        return read_fleet(Path())

    return read_spec


@pytest.mark.parametrize("name", NAMES)
def test_the_bad_example_gives_the_output_on_the_page(name, read):
    """There is one finding."""
    code, reading = name.partition(".")[0], read(name, (EXAMPLES / name).read_text())
    assert [each.code for each in reading.findings] == [code]
    hold_answer(code, render(reading.findings, reading.sources))


@pytest.mark.parametrize("name", NAMES)
def test_the_good_example_has_no_findings(name, read):
    """A hub alone is a fleet."""
    ((_, _, text),) = good(name.partition(".")[0])
    assert read(name, text).fleet.hub.name == "hub"
