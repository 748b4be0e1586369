"""Runs git in a folder."""

import os
import re
from pathlib import Path

from sightline_core.programs import ProgramResult, find_program, run_program


def run_git(folder: Path, *arguments: str) -> ProgramResult:
    """Run a command that only reads, and return its result whatever the exit code.

    Raises:
        SightlineError: See `run_program`.
    """
    # A repository's own settings could name a program as its monitor.
    return run_program(["git", "--no-optional-locks", "-c", "core.fsmonitor=false", "-C", str(folder), *arguments])


def query_git(folder: Path, *arguments: str) -> str:
    """Return the stripped output of `run_git`; empty if git fails or is not installed."""
    if find_program("git") is None:
        return ""
    result = run_git(folder, *arguments)
    return "" if result.returncode else os.fsdecode(result.stdout).strip()


def name_repository(folder: Path) -> str:
    """Return `owner/name` of the remote `origin` of a folder's repository; empty if it has none.

    The host is left out, because it differs between SSH and HTTPS, and may come with a token.
    """
    origin = query_git(folder, "config", "--local", "--get", "remote.origin.url")
    path = re.sub(r"^\w+://[^/]*|^[^/]*:|[?#].*", "", origin).strip("/").removesuffix(".git")
    return "/".join(path.split("/")[-2:])
