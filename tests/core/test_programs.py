"""Finding and running external programs."""

import os
import traceback

import pytest

from sightline_core.errors import SightlineError
from sightline_core.git import query_git, run_git
from sightline_core.programs import check_output, find_program, require_program, run_program


@pytest.fixture
def install(tmp_path, monkeypatch):
    """Return a function that writes a shell script. The folder `bin` is on PATH."""
    monkeypatch.setenv("PATH", f"{tmp_path / 'bin'}:{os.environ['PATH']}")

    def write(name, script=""):
        path = tmp_path / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)
        return path

    return write


def test_the_variable_comes_before_folders_and_those_before_path(install, monkeypatch):
    on_path, in_folder, override = map(install, ("bin/my-tool", "extra/my-tool", "bin/other"))
    monkeypatch.setenv("SIGHTLINE_MY_TOOL", "")
    assert find_program("my-tool") == str(on_path)
    assert find_program("my-tool", folders=[in_folder.parent]) == str(in_folder)
    monkeypatch.setenv("SIGHTLINE_MY_TOOL", "other")
    assert find_program("my-tool", folders=[in_folder.parent]) == str(override)


def test_a_relative_override_works_in_another_working_directory(install, tmp_path, monkeypatch):
    folder = install("extra/other", "pwd -P").parent
    monkeypatch.chdir(tmp_path)
    assert run_program(["my-tool"], {"SIGHTLINE_MY_TOOL": "extra/other"}, cwd=folder).text == f"{folder}\n"


def test_a_wrong_override_does_not_fall_back_to_path(install, tmp_path, monkeypatch):
    install("bin/my-tool")
    monkeypatch.setenv("SIGHTLINE_MY_TOOL", str(tmp_path))
    with pytest.raises(SightlineError, match="SIGHTLINE_MY_TOOL names no program"):
        find_program("my-tool")


def test_the_error_for_a_missing_program_names_its_variable():
    assert find_program("my-tool") is None
    with pytest.raises(SightlineError, match="my-tool is not installed") as raised:
        require_program("my-tool", fix="build it")
    assert raised.value.help == "build it, or set SIGHTLINE_MY_TOOL to its path"


def test_the_result_has_the_exit_code_and_both_streams(install):
    install("bin/my-tool", r"cat; printf '\377'; printf 'no\377' >&2; exit 3")
    result = run_program(["my-tool"], stdin="in")
    assert (result.returncode, result.stdout, result.text, result.stderr) == (3, b"in\xff", "in\ufffd", "no\ufffd")


def test_a_timeout_does_not_show_the_arguments(install):
    command = [str(install("my-tool", "exec sleep 60")), "hunter2"]
    with pytest.raises(SightlineError, match=r"my-tool did not finish in 0\.01 s") as raised:
        run_program(command, timeout_s=0.01)
    assert "hunter2" not in raised.value.frame() + "".join(traceback.format_exception(raised.value))


def test_a_file_that_cannot_be_started_is_an_error(install):
    install("bin/my-tool").write_text("not a program")
    with pytest.raises(SightlineError, match="cannot run my-tool"):
        run_program(["my-tool"])


def test_a_failure_shows_the_command_and_its_messages_but_not_its_output(install):
    install("bin/my-tool", "echo hunter2; echo denied >&2; exit $1")
    assert check_output("my-tool", "0") == "hunter2\n"
    with pytest.raises(SightlineError) as raised:
        check_output("my-tool", "1", fix="log in")
    assert raised.value.frame() == "error: my-tool failed\n  --> my-tool 1\n  = why: denied\n  = help: log in"


@pytest.mark.parametrize(("code", "expected"), [(0, "main"), (1, "")])
def test_a_git_query_is_empty_if_it_fails(install, tmp_path, monkeypatch, code, expected):
    monkeypatch.setenv("SIGHTLINE_GIT", str(install("other", f"echo main; exit {code}")))
    assert query_git(tmp_path, "branch") == expected


def test_only_a_query_works_without_git(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.delenv("SIGHTLINE_GIT", raising=False)
    assert query_git(tmp_path, "branch") == ""
    with pytest.raises(SightlineError, match="git is not installed"):
        run_git(tmp_path, "branch")
