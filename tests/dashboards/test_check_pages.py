"""The examples on the pages of the DASH rules are right."""

import re
import shutil
from pathlib import Path

import pytest

from sightline_core.cli import run
from tests.dashboards.files import write_boards
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

PUSH = ["dashboards", "push", "--project", "shop", "--dir", ".", "--source", "payments/boards"]


@pytest.fixture(autouse=True)
def _project(remote: object, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:  # noqa: ARG001 - replaces the API
    """Work in an empty directory; another one has pushed the dashboard `overview`."""
    monkeypatch.chdir(tmp_path)
    assert run([*PUSH, "--dir", str(write_boards(tmp_path / "other", "overview")), "--source", "orders/boards"]) == 0


@pytest.mark.parametrize("name", examples("DASH"))
def test_the_bad_example_gives_the_output_on_the_page(name: str, capsys: pytest.CaptureFixture[str]) -> None:
    """There is one finding, with the page's code."""
    shutil.copy(EXAMPLES / name, name)
    run(PUSH)
    code = name.partition(".")[0]
    (finding,) = re.findall(r"^\w+\[.*?= see: .*?$", capsys.readouterr().err, re.DOTALL | re.MULTILINE)
    assert f"[{code}]" in finding
    hold_answer(code, finding)


@pytest.mark.parametrize("name", examples("DASH"))
def test_the_good_example_has_no_findings(name: str, capsys: pytest.CaptureFixture[str]) -> None:
    """The recommended code is pushed."""
    ((_, _, text),) = good(name.partition(".")[0])
    Path(name).write_text(text, encoding="utf-8")
    assert run(PUSH) == 0
    assert "= see: " not in capsys.readouterr().err
