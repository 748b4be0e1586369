"""Snapshots and drills work without what only Linux has: O_TMPFILE and /proc."""

import os
import select
import subprocess
import sys

import pytest

from sightline_core.errors import SightlineError
from sightline_vault.seal.sighup import find_servers
from sightline_vault.snapshots import temporary_server
from sightline_vault.snapshots.take import link_file, open_unnamed_file
from tests.support.waiting import DEADLINE_S

DRILL = """
import contextlib, os, pathlib, sys
from sightline_vault.snapshots.temporary_server import _start
with contextlib.ExitStack() as cleanup:
    _start(["sleep", "600"], os.environ, pathlib.Path(sys.argv[1]), cleanup)
    print("started", flush=True)
    sys.stdin.read()
"""


@pytest.mark.parametrize("flag", ["as it is", "missing", "refused"])
def test_a_file_is_private_has_no_name_until_it_is_complete_and_replaces_nothing(tmp_path, monkeypatch, flag):
    if flag == "missing":
        monkeypatch.delattr(os, "O_TMPFILE", raising=False)
    elif flag == "refused":
        monkeypatch.setattr(os, "O_TMPFILE", os.O_DIRECTORY, raising=False)
    path = tmp_path / "kept.snap"
    with open_unnamed_file(tmp_path) as first, open_unnamed_file(tmp_path) as second:
        first.write(b"first")
        second.write(b"second")
        assert list(tmp_path.iterdir()) == []
        link_file(first, path)
        with pytest.raises(FileExistsError):
            link_file(second, path)
    assert list(tmp_path.iterdir()) == [path]
    assert (path.read_bytes(), path.stat().st_mode & 0o777) == (b"first", 0o600)


def test_only_the_folders_of_drills_that_have_ended_are_deleted(tmp_path):
    with subprocess.Popen(["true"]) as ended:
        pass
    kept = {f"drill-{os.getpid()}-a", f"drill-{10**20}-a", "drill-notes-a"}
    for name in (*kept, f"drill-{ended.pid}-a"):
        (tmp_path / name).mkdir()
    temporary_server._delete_leftovers(tmp_path)
    assert {path.name for path in tmp_path.iterdir()} == kept


@pytest.mark.slow
@pytest.mark.parametrize("killed", [False, True])
def test_the_server_ends_with_its_drill(tmp_path, killed):
    """Its log is a pipe, which becomes readable when the server has ended."""
    log = tmp_path / "log"
    os.mkfifo(log)
    command = [sys.executable, "-c", DRILL, log]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as drill, log.open() as pipe:
        assert drill.stdout.readline() == b"started\n"
        assert not select.select([pipe], [], [], 0.1)[0]
        if killed:
            drill.kill()
            drill.wait()
        drill.stdin.close()
        assert select.select([pipe], [], [], DEADLINE_S)[0]


def test_without_proc_the_server_must_be_named(tmp_path):
    with pytest.raises(SightlineError, match="cannot find the server's process"):
        find_servers(tmp_path / "proc")
