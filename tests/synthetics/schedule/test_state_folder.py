"""A runner's logins cannot be committed by accident."""

import subprocess

import pytest

from sightline_synthetics.schedule.state_folder import explain_exposure, own_state


@pytest.fixture
def git(tmp_path):
    def run_git(*words):
        return subprocess.run(["git", *words], cwd=tmp_path, check=True, capture_output=True, text=True).stdout

    run_git("init", "-q")
    return run_git


def store_login(state):
    (state / "logins").mkdir(parents=True)
    (state / "logins/home-1.json").write_text("{}")


def test_a_new_folder_is_ignored_without_a_warning(tmp_path, git):
    state = tmp_path / ".run/journeys"
    with own_state(state):
        store_login(state)
        assert (explain_exposure(state, logs_in=True), git("status", "--short")) == ("", "")


def test_an_existing_folder_is_left_alone_but_its_logins_are_not_staged(tmp_path, git):
    """The user or an earlier release has made it."""
    state = tmp_path / "state"
    store_login(state)
    with own_state(state):
        git("add", "-A")
        assert git("ls-files") == "state/runner\n"
        assert "add it to .gitignore" in explain_exposure(state, logs_in=True)
        assert not explain_exposure(state, logs_in=False)
        (tmp_path / ".gitignore").write_text("state/\n")
        assert not explain_exposure(state, logs_in=True)


def test_logins_that_git_tracks_already_are_named(tmp_path, git):
    state = tmp_path / "state"
    store_login(state)
    git("add", "-A")
    (tmp_path / ".gitignore").write_text("state/\n")
    with own_state(state):
        assert f"git rm -r --cached {state}/logins" in explain_exposure(state, logs_in=False)
