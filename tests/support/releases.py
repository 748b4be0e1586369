"""The source of an earlier release, from Git's history."""

import io
import subprocess
import zipfile
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


def extract_release(commit, folder, path=""):
    """Write the files that a commit has below a path into a folder, and return it; skip without the commit."""
    if subprocess.run(["git", "cat-file", "-e", commit], cwd=ROOT, check=False).returncode:
        pytest.skip(f"optional: this checkout lacks the commit {commit}; run `git fetch --unshallow`")
    command = ["git", "archive", "--format=zip", "-0", f"{commit}:{path}"]
    done = subprocess.run(command, cwd=ROOT, check=True, capture_output=True)
    with zipfile.ZipFile(io.BytesIO(done.stdout)) as archive:
        archive.extractall(folder)
    return folder
