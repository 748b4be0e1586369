"""The recorded releases, oldest first."""

from pathlib import Path

HERE = Path(__file__).parent
COMMITS = ("862d970", "5abf7925", "d3369c5d", "23fcf26c", "b2428af7", "33395463")
FOLDERS = (HERE, *(HERE / commit for commit in COMMITS[1:]))
LATEST = FOLDERS[-1]
"""The only release with a record of its names and outputs. All releases have their stored data."""


def list_earlier(release):
    """Return the folders of the releases before this folder's."""
    return FOLDERS[: FOLDERS.index(release)]


def find_file(release, name):
    """Return a file of a release, or None. A file that did not change is kept only with the earlier release."""
    files = (folder / name for folder in (release, *reversed(list_earlier(release))))
    return next((file for file in files if file.exists()), None)
