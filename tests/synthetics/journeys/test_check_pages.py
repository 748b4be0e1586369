"""The examples on the pages of the codes of journeys are right."""

import re
import shutil
from pathlib import Path

import pytest

from sightline_core.cli import run
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer
from tests.synthetics.journeys.faulty_site import RESULTS

pytestmark = [pytest.mark.browser, pytest.mark.slow]

NAMES = [name for name in examples("SYN") if name.endswith(".py")]
LATE = "<h1>…</h1><script>setTimeout(() => document.body.firstChild.textContent = 'Results', 3000)</script>"


@pytest.fixture
def command(site, tmp_path, monkeypatch):
    """`/late` is filled in by a script at first."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.setenv("GITHUB_WORKSPACE", str(tmp_path))
    pages = iter([LATE])
    site.faults["/late"] = lambda handler: handler.answer(200, next(pages, RESULTS))
    return ["journeys", "run", "--all", "--dir", ".", "--target", site.url, "--evidence", "evidence"]


@pytest.mark.costly
@pytest.mark.parametrize("name", NAMES)
def test_the_bad_example_gives_the_output_on_the_page(name, command, capsys):
    shutil.copy(EXAMPLES / name, name)
    run(command)
    printed, code = capsys.readouterr(), name.partition(".")[0]
    (annotation,) = re.findall(r"(?m)^::.*", printed.out)
    assert f"title={code}" in annotation
    frames = re.findall(r"(?ms)^(?:error|warning)\[.*?= see: .*?$", printed.err)
    hold_answer(code, frames[0] if frames else annotation)


@pytest.mark.costly
@pytest.mark.parametrize("name", NAMES)
def test_the_good_example_has_no_findings(name, command, capsys):
    ((_, _, text),) = good(name.partition(".")[0])
    Path(name).write_text(text, encoding="utf-8")
    assert run(command) == 0
    assert "::" not in capsys.readouterr().out
