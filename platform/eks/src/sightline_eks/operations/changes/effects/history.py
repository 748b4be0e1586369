"""Reads the rendered folder as it is at other commits: the merge base, and each environment's `revision`."""

import io
import tarfile
from collections.abc import Mapping
from pathlib import Path

from sightline_core.git import query_git, run_git
from sightline_eks.operations.rendered_files import READ_SUFFIXES
from sightline_eks.render.digests import normalise_newlines

ALLOW_TRAILER = "Sightline-Allow"
TARGET_VARIABLES = ("GITHUB_BASE_REF", "CI_MERGE_REQUEST_TARGET_BRANCH_NAME")
"""The variables in which GitHub Actions and GitLab name the target of a pull request."""
_DEFAULT_BRANCHES = ("origin/HEAD", "origin/main", "origin/master", "main", "master")


class History:
    """The commits of the repository that holds a rendered folder. Outside of a repository, there are none."""

    def __init__(self, rendered: Path) -> None:
        self._rendered = rendered.resolve()
        self._folder = next(path for path in self._rendered.parents if path.is_dir())
        self._revisions: dict[str, dict[str, str] | None] = {}

    def read(self, revision: str) -> Mapping[str, str] | None:
        """Return the rendered files at a revision by their paths; None if the clone lacks them."""
        if revision not in self._revisions:
            self._revisions[revision] = self._read_archive(revision)
        return self._revisions[revision]

    def find_merge_base(self, target: str) -> str:
        """Return the last commit that HEAD shares with a revision; empty if the clone has none."""
        commit = self._resolve(f"{target}^{{commit}}")
        return commit and query_git(self._folder, "merge-base", "HEAD", commit)

    def find_target(self, environ: Mapping[str, str]) -> str:
        """Return the branch that a pull request is for, or else the default branch; empty if there is none."""
        for name in TARGET_VARIABLES:
            if environ.get(name):
                return f"origin/{environ[name]}"
        return next((branch for branch in _DEFAULT_BRANCHES if self._resolve(branch)), "")

    def list_allowed(self, base: str) -> set[str]:
        """Return the environments that the trailers of the commits since `base` name."""
        trailers = query_git(
            self._folder, "log", f"--format=%(trailers:key={ALLOW_TRAILER},valueonly)", f"{base}..HEAD"
        )
        return set(trailers.replace(",", " ").split())

    def _resolve(self, name: str) -> str:
        return query_git(self._folder, "rev-parse", "--quiet", "--verify", "--end-of-options", name)

    def _read_archive(self, revision: str) -> dict[str, str] | None:
        commit = self._resolve(f"{revision}^{{commit}}")
        tree = commit and self._resolve(f"{commit}:./{self._rendered.relative_to(self._folder).as_posix()}")
        if not tree:
            return None
        # Below the repository's root, git would archive only the part of the tree with the current folder's name.
        root = self._folder / query_git(self._folder, "rev-parse", "--show-cdup")
        result = run_git(root, "archive", "--format=tar", tree)
        if result.returncode:
            return None
        with tarfile.open(fileobj=io.BytesIO(result.stdout)) as archive:
            members = [member for member in archive if member.isfile() and member.name.endswith(READ_SUFFIXES)]
            files = {member.name: archive.extractfile(member) for member in members}
            return {
                name: normalise_newlines(file.read().decode(errors="replace")) for name, file in files.items() if file
            }
