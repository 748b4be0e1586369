"""Gets the files of a revision into a temporary folder, with the user's own git. The user's clone is only read."""

import hashlib
import os
import re
from dataclasses import dataclass
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.git import query_git
from sightline_core.outputs.urls import mask_logins
from sightline_core.programs import run_program

FETCH_TIMEOUT_S = 60
_NO_PROMPTS = {
    "GIT_TERMINAL_PROMPT": "0",
    "GIT_ASKPASS": "",
    "GCM_INTERACTIVE": "never",
    # SSH then puts its questions to this program instead of the terminal.
    "SSH_ASKPASS": "false",
    "SSH_ASKPASS_REQUIRE": "force",
    "GIT_LFS_SKIP_SMUDGE": "1",
    "LC_ALL": "C",
}
_OF_THE_CLONE = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY")
"""Git sets these for a hook. With them, the checkout would overwrite the user's files."""
_UNKNOWN_REVISION = re.compile("couldn't find remote ref|not our ref")
_PARENT = re.compile(rb"(?<!\.)\.\.(?!\.)")


class RevisionError(Exception):
    """A revision cannot be had here."""


class UnreachableError(RevisionError):
    """Another repository does not answer, or refuses. Argo CD may still be able to read it."""


@dataclass(frozen=True, slots=True)
class Tree:
    """The files of a repository: the working tree, or a commit, whose files are named `LABEL:PATH`."""

    root: Path
    label: str = ""
    commit: str = ""

    def rename(self, text: Path | str) -> str:
        """Return a path or a message without the temporary folder."""
        return str(text).replace(f"{self.root}{os.sep}", f"{self.label}:") if self.label else str(text)

    def fingerprint(self, folder: Path) -> str:
        """Return a text that two folders share only if they render alike, even where they cannot be rendered here."""
        digest = hashlib.sha256()
        for path in (folder, *sorted(folder.rglob("*"))):
            content = path.read_bytes() if path.is_file() and not path.is_symlink() else b""
            # In a checkout, an empty folder is a submodule.
            if path.is_symlink() or _PARENT.search(content) or (path.is_dir() and not any(path.iterdir())):
                # Any other part of the commit may count.
                return self.commit and f"{self.commit}:{folder.relative_to(self.root)}"
            digest.update(bytes(path.relative_to(folder)) + b"\0" + hashlib.sha256(content).digest())
        return digest.hexdigest()


def check_out(clone: Path, repository: str | None, revision: str, folder: Path) -> Tree:
    """Fill an empty folder with a revision of a repository, or without one, of the clone.

    Raises:
        RevisionError: The clone lacks it, or git cannot fetch it in time and without asking.
    """
    if repository:
        # This also applies an `insteadOf` from the clone's own settings.
        url, wanted = query_git(clone, "ls-remote", "--get-url", "--", repository) or repository, revision
    else:
        url, wanted = query_git(clone, "rev-parse", "--absolute-git-dir"), _resolve(clone, revision)
    try:
        _run_git(folder, "init", "--quiet", "--template=")
        _run_git(folder, "fetch", "--quiet", "--depth=1", "--no-tags", "--", url, wanted)
        _run_git(folder, "checkout", "--quiet", "--no-recurse-submodules", "--detach", "FETCH_HEAD")
        commit = _run_git(folder, "rev-parse", "HEAD")
    except SightlineError as error:
        message = f"cannot fetch {revision} of {repository or 'this clone'}: {error.message}"
        if repository and not _UNKNOWN_REVISION.search(message):
            raise UnreachableError(message) from error
        raise RevisionError(message) from error
    return Tree(folder, f"{repository}@{revision}" if repository else revision, commit)


def _resolve(clone: Path, revision: str) -> str:
    # Argo CD reads the remote's branch, which the local one may be behind.
    for name in (f"refs/tags/{revision}", f"refs/remotes/origin/{revision.removeprefix('refs/heads/')}", revision):
        if commit := query_git(clone, "rev-parse", "--quiet", "--verify", "--end-of-options", f"{name}^{{commit}}"):
            return commit
    raise RevisionError(f"this clone lacks {revision}")


def _run_git(folder: Path, *arguments: str) -> str:
    environ = {name: value for name, value in os.environ.items() if name not in _OF_THE_CLONE} | _NO_PROMPTS
    options = ("-c", f"core.hooksPath={os.devnull}", "-c", "core.fsmonitor=false", "-c", "maintenance.auto=false")
    result = run_program(["git", *options, *arguments], environ, cwd=folder, timeout_s=FETCH_TIMEOUT_S)
    if result.returncode:
        lines = [line for line in result.stderr.splitlines() if line.strip() and not line.startswith(("hint", "Warn"))]
        # An `insteadOf` may have put a token into the URL.
        raise SightlineError(mask_logins(next(iter(lines), "git failed").removeprefix("fatal: ")))
    return result.text.strip()
