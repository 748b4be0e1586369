"""What git says about the sources of a build."""

from __future__ import annotations

import re
import subprocess
from dataclasses import dataclass
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from pathlib import Path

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
    commit = _ask(folder, "rev-parse", "--verify", "HEAD")
    status = _ask(folder, "status", "--porcelain", "--untracked-files=normal").splitlines()
    untracked = sum(line.startswith("??") for line in status)
    ref = _ask(folder, "symbolic-ref", "--quiet", "HEAD", needed=False)
    tags = _ask(folder, "for-each-ref", "--points-at=HEAD", "--format=%(refname)", "refs/tags", needed=False)
    origin = _ask(folder, "config", "--get", "remote.origin.url", needed=False)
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


def _ask(folder: Path, *arguments: str, needed: bool = True) -> str:
    fix = "run it in a checkout, or give --repository and --commit"
    command = ["git", "--no-optional-locks", "-C", str(folder), *arguments]
    try:
        done = subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)  # noqa: S603 - fixed arguments
    except OSError as error:
        raise SightlineError("cannot run git", why=error.strerror or "", help=fix) from error
    if done.returncode and needed:
        why = done.stderr.strip().partition("\n")[0]
        raise SightlineError("cannot find the commit", where=str(folder), why=why, help=fix)
    return "" if done.returncode else done.stdout.rstrip()
