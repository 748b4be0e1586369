"""Creates the folders in which commands keep their state, so that they stay out of the user's repository."""

from contextlib import suppress
from pathlib import Path

from sightline_core.atomic_files import write_new
from sightline_core.errors import SightlineError
from sightline_core.git import run_git
from sightline_core.programs import find_program

_DEFAULT_PARENT = ".run"
_IGNORE_FILE = ".gitignore"
_IGNORE_ALL = "# Created by Sightline. This folder holds state, which may include secrets.\n*\n"


def create_state_folder(folder: Path, mode: int = 0o777) -> None:
    """Create a folder that Git ignores. One that exists is left alone, because the user may keep other files in it.

    Of the parents that it creates, only `.run` is ignored too, for the same reason.

    Raises:
        OSError: it cannot be created.
    """
    if folder.is_dir():
        return
    if folder.parent.name == _DEFAULT_PARENT:
        create_state_folder(folder.parent)
    folder.mkdir(mode=mode, parents=True, exist_ok=True)
    keep_out_of_git(folder)


def keep_out_of_git(folder: Path) -> None:
    """Make Git ignore a folder of Sightline's own, unless it is missing, cannot be written, or has a `.gitignore`."""
    with suppress(OSError, SightlineError):
        if folder.is_dir():
            write_new(folder / _IGNORE_FILE, _IGNORE_ALL)


def list_contents(folder: Path) -> list[Path]:
    """Return what a folder holds, without the `.gitignore` that Sightline has written."""
    return sorted(path for path in folder.iterdir() if not _is_own_ignore_file(path))


def remove_if_empty(folder: Path) -> None:
    """Delete a state folder without contents. A symbolic link or a mount point is only emptied."""
    if list_contents(folder):
        return
    with suppress(OSError):
        (folder / _IGNORE_FILE).unlink(missing_ok=True)
        folder.rmdir()


def is_exposed_to_git(folder: Path) -> bool:
    """Whether a folder is in a repository, and `git add` would stage a new file in it."""
    if find_program("git") is None:
        return False
    # The exit code is 0 if the name is ignored, and 128 outside a repository.
    return run_git(folder, "check-ignore", "--quiet", "new-file").returncode == 1


def _is_own_ignore_file(path: Path) -> bool:
    return path.name == _IGNORE_FILE and path.is_file() and path.read_bytes() == _IGNORE_ALL.encode()
