"""What git says about the sources of a build."""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

from sightline_core.errors import SightlineError
from sightline_core.git import query_git, run_git
from sightline_core.programs import require_program

_SCP = re.compile(r"(?:[^/]*@)?([\w.-]{2,}):(?!//)/?([^@\\]+)")
"""Git's short form for SSH, as in `git@github.com:acme/shop.git`."""


@dataclass(frozen=True, slots=True)
class Checkout:
    """A working tree. `repository` and `ref` are empty if git does not know them."""

    repository: str
    ref: str
    commit: str
    changed: int = 0
    """The number of tracked files that differ from the commit."""
    untracked: int = 0
    """The number of files and folders that are neither tracked nor ignored."""


def read_checkout(folder: Path) -> Checkout:
    """Return the state of the working tree that contains a folder.

    Raises:
        SightlineError: Git is missing, or the folder is not in a repository with a commit.
    """
    require_program("git", fix="give --repository and --commit, install git")
    commit = _read_git(folder, "rev-parse", "--verify", "HEAD")
    status = _read_git(folder, "status", "--porcelain", "--untracked-files=normal").splitlines()
    untracked = sum(line.startswith("??") for line in status)
    ref = query_git(folder, "symbolic-ref", "--quiet", "HEAD")
    tags = query_git(folder, "for-each-ref", "--points-at=HEAD", "--format=%(refname)", "refs/tags")
    origin = query_git(folder, "config", "--get", "remote.origin.url")
    return Checkout(name_repository(origin), ref or tags.partition("\n")[0], commit, len(status) - untracked, untracked)


def name_repository(url: str) -> str:
    """Return the web address of a repository, without credentials; empty for a path or anything unreadable."""
    url = url.strip().removeprefix("git+")
    if "://" not in url and (short := _SCP.fullmatch(url)):
        url = f"ssh://{short[1]}/{short[2]}"
    try:
        parts = urlsplit(url)
        host, port = parts.hostname, parts.port
    except ValueError:
        return ""
    # An `@` behind the host is the end of a password with a slash, `?` or `#`, whose beginning was taken for the host.
    if not host or parts.scheme not in {"http", "https", "ssh", "git"} or "@" in url.partition(parts.netloc)[2]:
        return ""
    host = f"[{host}]" if ":" in host else host
    path = parts.path.rstrip("/").removesuffix(".git")
    if parts.scheme in {"ssh", "git"}:
        return f"https://{host}{path}"
    return f"{parts.scheme}://{host}{f':{port}' if port else ''}{path}"


def _read_git(folder: Path, *arguments: str) -> str:
    result = run_git(folder, *arguments)
    if result.returncode:
        why = result.stderr.strip().partition("\n")[0]
        fix = "run it in a checkout, or give --repository and --commit"
        raise SightlineError("cannot find the commit", where=str(folder), why=why, help=fix)
    return result.text.rstrip()
