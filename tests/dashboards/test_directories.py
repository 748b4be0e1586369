"""Dashboards of a team's own directory: loading them, and what a push may change."""

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest

from sightline_core.cli import run
from sightline_dashboards.compiler import compile_boards
from sightline_dashboards.source_marks import name_source
from sightline_dashboards.widgets import note, slo, value
from sightline_datadog.documents import Kind
from tests.dashboards.files import build_body, format_board, write_boards
from tests.dashboards.test_commands import SHOWN
from tests.datadog import test_sync
from tests.datadog.remote import Remote
from tests.datadog.test_adoption import by_hand

BROKEN = {
    "SyntaxError": "def build(:\n",
    "No module named 'not_installed'": "import not_installed\n",
    "SystemExit": "raise SystemExit(0)\n",
    "has no `KEY`": "def build(): ...\n",
    "has no function `build`": "KEY = 'trucks'\n",
    "invalid dashboard key": format_board("two words"),
    "ZeroDivisionError": "KEY = 'trucks'\ndef build(): 1 / 0\n",
    "returned NoneType": "KEY = 'trucks'\ndef build(): ...\n",
    "did not return JSON": "KEY = 'trucks'\ndef build(): return {'tags': {1}}\n",
    "DDC009": "KEY = 'trucks'\ndef build(): return {'widgets': 5}\n",
    "unknown query `b`": format_board("trucks", value("v", {"a": "avg:a{*}"}, "b")),
    "references the slo `absent`": format_board("trucks", slo("s", "absent")),
}


def call(command: str, directory: Path, *options: str) -> int:
    return run(["dashboards", command, "--dir", str(directory), "--project", "shop", *options])


def read_boards(remote: Remote) -> dict[str, Any]:
    """Return the JSON text of each pushed dashboard by its key."""
    boards = remote.objects["dashboard"].values()
    return {board["description"].rpartition(":")[2]: json.dumps(board) for board in boards}


@pytest.mark.parametrize("module", ["common", ".common"])
def test_each_directory_has_its_own_shared_modules(module: str, tmp_path: Path) -> None:
    """They can be imported within `build`; a dashboard may have a library's name; no files are left behind."""
    board = f"from colorsys import rgb_to_hls\nKEY = 'k'\ndef build():\n    from {module} import BODY\n    return BODY"
    for team in ("north", "south"):
        body = {"title": team, "layout_type": "ordered", "widgets": ()}
        directory = write_boards(tmp_path / team, colorsys=board, common=f"BODY = {body}", _draft="?")
        (document,), findings, _ = compile_boards(directory=directory)
        assert (document.body["title"], findings) == (team, [])
        assert not (directory / "__pycache__").exists()


def test_list_and_compile_continue_after_an_error(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """The finding is at the line that failed, and what a file prints does not spoil the JSON."""
    where = ["--dir", str(write_boards(tmp_path, "vans", bad="print('hello')\nimport _shared", _shared="\n\n1 / 0"))]
    assert run(["dashboards", "list", *where]) == 1
    printed = capsys.readouterr()
    assert (printed.out, "_shared.py:3:1" in printed.err) == ("vans\n", True)
    assert run(["dashboards", "compile", *where]) == 1
    assert [board["key"] for board in json.loads(capsys.readouterr().out)["data"]] == ["vans"]
    assert run(["dashboards", "compile", "vans", *where]) == 0
    assert run(["dashboards", "compile", "bad", *where]) == 1


def test_neither_of_two_files_with_one_key_wins(tmp_path: Path) -> None:
    """A copied file does not overwrite the original's dashboard."""
    documents, (finding,), _ = compile_boards(directory=write_boards(tmp_path, "vans", copy=format_board("vans")))
    assert documents == []
    assert "duplicate dashboard key `vans`" in finding.message


@pytest.mark.parametrize("message", BROKEN)
def test_a_broken_dashboard_is_kept_and_stops_no_other(
    message: str, remote: Remote, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """Not even --allow-empty deletes it."""
    assert call("push", write_boards(tmp_path, "trucks")) == 0
    before = read_boards(remote)["trucks"]
    assert call("push", write_boards(tmp_path, trucks=BROKEN[message]), "--allow-empty") == 1
    assert call("push", write_boards(tmp_path, "vans")) == 1
    assert message in capsys.readouterr().err
    assert set(read_boards(remote)) == {"trucks", "vans"}
    assert read_boards(remote)["trucks"] == before


def test_unchanged_dashboards_are_counted_beside_a_broken_one(remote, tmp_path, capsys):
    assert call("push", write_boards(tmp_path, "vans")) == 0
    assert call("push", write_boards(tmp_path, trucks=BROKEN["SyntaxError"])) == 1
    assert "1 unchanged; no plan for the rest" in capsys.readouterr().out
    assert set(read_boards(remote)) == {"vans"}


def test_a_link_to_a_skipped_dashboard_is_skipped_too(remote: Remote, tmp_path: Path) -> None:
    """The plan has exit code 1 even if changes are allowed; its valid part can be saved and applied."""
    index, trucks = format_board("index", note("${dashboard:trucks}")), format_board("trucks", slo("s", "absent"))
    write_boards(tmp_path, "vans", index=index, trucks=trucks)
    assert call("plan", tmp_path, "--allow-changes", "--out", str(tmp_path / "plan")) == 1
    assert run(["datadog", "apply", str(tmp_path / "plan")]) == 0
    assert set(read_boards(remote)) == {"vans"}


def test_a_title_that_is_taken_stops_no_other(remote: Remote, tmp_path: Path) -> None:
    """The dashboard that somebody made in Datadog is not adopted unasked."""
    by_hand(remote, Kind.DASHBOARD, {**build_body(), "title": "Taken", "description": "manual"})
    assert call("push", write_boards(tmp_path, "vans", trucks=format_board("trucks").replace("Overview", "Taken"))) == 1
    assert set(read_boards(remote)) == {"manual", "vans"}


@pytest.mark.slow
def test_a_push_deletes_only_its_own_dashboards(remote: Remote, tmp_path: Path) -> None:
    """Two directories of one name and the shop's share a project; a plan against a snapshot agrees."""
    north, south = write_boards(tmp_path / "n/boards", "vans"), write_boards(tmp_path / "s/boards", "ships")
    assert call("push", north) == call("push", south) == 0
    test_sync.push(remote, [test_sync.slo(key) for key in SHOWN], (Kind.SLO,))
    assert run(["dashboards", "push", "--project", "shop"]) == 0
    assert call("push", write_boards(north, "bikes")) == 0
    (north / "vans.py").unlink()
    assert call("push", north) == 0
    assert set(read_boards(remote)) == {"bikes", "ships", "shop"}
    assert run(["datadog", "snapshot", "--project", "shop", "--out", str(tmp_path / "snapshot")]) == 0
    assert call("plan", south, "--snapshot", str(tmp_path / "snapshot")) == 0
    (north / "bikes.py").unlink()
    assert call("push", north) == run(["dashboards", "list", "--dir", str(north)]) == 3
    assert call("push", north, "--allow-empty") == 0
    assert set(read_boards(remote)) == {"ships", "shop"}


def test_a_moved_dashboard_must_be_adopted(remote: Remote, tmp_path: Path) -> None:
    """It keeps its ID. With the same --source, the place does not matter."""
    assert call("push", write_boards(tmp_path / "old", "vans"), "--source", "our fleet") == 0
    ids, writes, moved = set(remote.objects["dashboard"]), remote.writes, write_boards(tmp_path / "new", "vans")
    assert call("plan", moved, "--source", "our fleet") == 0
    assert (call("push", moved), remote.writes) == (1, writes)
    assert call("push", moved, "--adopt") == call("plan", moved) == 0
    assert set(remote.objects["dashboard"]) == ids


@pytest.mark.parametrize("origin", ["git@git.example.com:ops/fleet.git", "https://ci:secret@git.example.com/me/fleet"])
def test_all_clones_are_one_source(origin: str, tmp_path: Path) -> None:
    """The name has neither the clone's path nor credentials."""
    for command in (["git", "init", "-q"], ["git", "config", "remote.origin.url", origin]):
        subprocess.run(command, cwd=tmp_path, check=True)
    assert name_source(write_boards(tmp_path / "ops/boards")) == "fleet/ops/boards"
