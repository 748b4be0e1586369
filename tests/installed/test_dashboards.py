"""A team's own dashboards need neither a checkout nor an extra."""

import json
from pathlib import Path

import pytest

from sightline_core.cli import run
from tests.dashboards.files import format_board, write_boards


def test_a_directory_with_a_shared_module_compiles(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """The directory is outside of the installation."""
    write_boards(tmp_path / "boards", vans="import common\n" + format_board("vans"), common="")
    assert run(["dashboards", "compile", "--dir", str(tmp_path / "boards")]) == 0
    assert [board["key"] for board in json.loads(capsys.readouterr().out)["data"]] == ["vans"]
