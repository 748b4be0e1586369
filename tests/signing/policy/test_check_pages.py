"""The examples on the pages of the codes for invalid policies are right."""

from pathlib import Path

import pytest

from sightline_core.render import render
from sightline_signing.policy.loading import read_policy
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

NAMES = [name for name in examples("SIG") if name < "SIG020"]


@pytest.mark.parametrize("name", NAMES)
def test_the_bad_example_gives_the_output_on_the_page(name, tmp_path, monkeypatch):
    """There is one finding, and no policy."""
    monkeypatch.chdir(tmp_path)
    code, reading = name.partition(".")[0], read_policy((EXAMPLES / name).read_text(), Path(name))
    assert ([each.code for each in reading.findings], reading.policy) == ([code], None)
    hold_answer(code, render(reading.findings, reading.sources))


@pytest.mark.parametrize("name", NAMES)
def test_the_good_example_has_no_findings(name):
    """It is a whole policy."""
    ((_, _, text),) = good(name.partition(".")[0])
    assert read_policy(text, Path(name)).findings == []
