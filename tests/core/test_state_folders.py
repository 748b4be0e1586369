"""State stays out of the user's repository, and the user's files stay in it."""

import subprocess

import pytest

from sightline_core.folder_lock import lock_folder
from sightline_core.state_folders import create_state_folder, is_exposed_to_git, remove_if_empty
from tests.support.tables import table


@pytest.fixture
def repository(tmp_path):
    subprocess.run(["git", "init", "-q", tmp_path / "repo"], check=True)
    return tmp_path / "repo"


def list_untracked(repository):
    command = ["git", "ls-files", "--others", "--exclude-standard"]
    return subprocess.run(command, cwd=repository, check=True, capture_output=True, text=True).stdout.split()


@table(
    ("existing", "state", "untracked"),
    {
        "the default": ("", ".run/journeys", []),
        "beside an editor's settings": (".run", ".run/journeys", [".run/beside"]),
        "a new parent": ("", "deploy/state", ["deploy/beside"]),
        "the user's folder": ("state", "state", ["beside", "state/inside"]),
    },
)
def test_only_a_new_state_folder_is_ignored(repository, existing, state, untracked):
    (repository / existing).mkdir(exist_ok=True)
    folder = repository / state
    create_state_folder(folder)
    (folder / "inside").touch()
    (folder.parent / "beside").touch()
    assert list_untracked(repository) == untracked
    assert is_exposed_to_git(folder) == (existing == state)


def test_a_folder_outside_a_repository_is_not_exposed(tmp_path):
    assert not is_exposed_to_git(tmp_path)


def test_a_locked_folder_is_private_and_ignored(repository):
    folder = repository / "secops-state"
    with lock_folder(folder):
        (folder / "state.db").touch()
    assert (list_untracked(repository), folder.stat().st_mode & 0o777) == ([], 0o700)


def test_a_file_in_its_place_is_an_error(tmp_path):
    (tmp_path / "state").touch()
    with pytest.raises(FileExistsError):
        create_state_folder(tmp_path / "state")


@table(
    ("files", "stays"),
    {"nothing": ({}, False), "a file": ({"notes": ""}, True), "the user's rules": ({".gitignore": "*.db\n"}, True)},
)
def test_only_an_empty_folder_is_removed(tmp_path, files, stays):
    folder = tmp_path / "state"
    create_state_folder(folder)
    for name, text in files.items():
        (folder / name).write_text(text)
    remove_if_empty(folder)
    assert (folder / ".gitignore").exists() == folder.exists() == stays
