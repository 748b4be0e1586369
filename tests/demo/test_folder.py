"""The run's folder: one run, one folder, and a plain word where there can be none."""

import json
from pathlib import Path

import pytest

from sightline_core import cli
from sightline_core.errors import SightlineError
from sightline_demo import runner, stack
from sightline_demo.context import RunContext
from sightline_demo.interrupt import Interrupt
from sightline_demo.launcher import create_run_folder


def test_two_runs_of_one_second_have_folders_of_their_own(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The names are made from the time; the second one gets a number."""
    monkeypatch.chdir(tmp_path)
    assert [create_run_folder(None, "now").relative_to(tmp_path).as_posix() for _ in range(3)] == [
        ".run/now",
        ".run/now-2",
        ".run/now-3",
    ]


def test_an_existing_empty_folder_is_used(tmp_path: Path) -> None:
    """The name may have spaces and umlauts."""
    folder = tmp_path / "mein läuf"
    folder.mkdir()
    assert create_run_folder(folder, "now") == folder


def test_the_folder_of_another_run_is_refused(tmp_path: Path) -> None:
    """Its orders would be counted for this one."""
    create_run_folder(tmp_path / "run", "now")
    with pytest.raises(SightlineError, match="belongs to another run"):
        create_run_folder(tmp_path / "run", "now")


@pytest.mark.parametrize("name", ["file", "file/below", "/proc/nowhere/run"])
def test_a_folder_that_cannot_be_created_is_an_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], name: str
) -> None:
    """A message without a traceback, the envelope with `--json`, and exit code 2."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "file").write_text("in the way")
    assert cli.run(["demo", "--dir", name, "--json"]) == 2
    out, err = capsys.readouterr()
    assert "error: cannot create the directory" in err
    assert json.loads(out)["diagnostics"][0]["message"] == "cannot create the directory"


@pytest.mark.parametrize(
    ("error", "expected"),
    [
        (SightlineError("redis exited unexpectedly"), "redis exited unexpectedly"),
        (OSError(28, "No space left on device"), "check that the disk has space"),
    ],
)
def test_a_run_that_fails_says_why_and_leaves_no_socket(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], error: Exception, expected: str
) -> None:
    """The demo removes the socket that a killed Redis leaves; a full disk is reported without a traceback."""
    sockets: list[Path] = []

    def fail(context: RunContext) -> None:
        sockets.append(Path(stack.redis_socket(context.supervisor.run_id)))
        sockets[0].touch()
        raise error

    monkeypatch.setattr(Interrupt, "install", lambda _: None)
    monkeypatch.setattr(runner, "run_steps", fail)
    assert cli.run(["demo", "--free-ports", "--dir", str(tmp_path / "run")]) == 2
    assert not sockets[0].exists()
    assert expected in capsys.readouterr().err
