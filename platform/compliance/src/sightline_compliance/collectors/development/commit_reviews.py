"""Finds how each recent commit reached a branch on GitHub: by a pull request, or directly."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from sightline_compliance.collectors.development.github_batches import PULLS
from sightline_compliance.collectors.development.input_files import parse_time
from sightline_compliance.project.time_values import DAY
from sightline_core.errors import SightlineError
from sightline_core.typed_values import pick, pick_list, pick_text

if TYPE_CHECKING:
    from sightline_compliance.collectors.development.github import Repository


@dataclass(frozen=True, slots=True)
class Pull:
    """A merged pull request. `head` is its last commit, and `merge` the commit that it made on the branch."""

    number: int
    author: str
    merged: datetime
    head: str
    merge: str


@dataclass(frozen=True, slots=True)
class Changes:
    """The pull requests of a period, and the commits that belong to none."""

    branch: str
    pulls: tuple[Pull, ...]
    direct: tuple[str, ...]


def read_changes(repository: Repository) -> Changes:
    """Return the changes of the configured period; if there are none, the latest change.

    Raises:
        SightlineError: GitHub cannot be read, or the branch has no commit.
    """
    branch = repository.find_branch()
    pulls: dict[int, Pull] = {}
    direct, commits = [], _list_commits(repository, branch)
    repository.prefetch(PULLS, commits)
    for sha in commits:
        listed = repository.list_all(f"commits/{quote(sha, safe='')}/pulls")
        merged = [pull for entry in listed if pick(entry, "base", "ref") == branch and (pull := _read_pull(entry))]
        if merged:
            pull = min(merged, key=lambda pull: (pull.merge != sha, pull.merged))
            pulls[pull.number] = pull
        else:
            direct.append(sha)
    return Changes(branch, tuple(pulls.values()), tuple(direct))


def _list_commits(repository: Repository, branch: str) -> list[str]:
    """Follow first parents down to the last recent commit, so that a backdated commit hides nothing behind it."""
    start = repository.time - timedelta(seconds=min(repository.settings.period, 3650 * DAY))
    parents: dict[str, str] = {}
    recent: set[str] = set()
    for page in repository.list_pages(f"commits?sha={quote(branch, safe='')}"):
        before = len(recent)
        for commit in page:
            parents[pick_text(commit, "sha")] = pick_text(next(iter(pick_list(commit, "parents")), None), "sha")
            if (parse_time(pick(commit, "commit", "committer", "date")) or start) >= start:
                recent.add(pick_text(commit, "sha"))
        if len(recent) == before:
            break
    chain, sha = [], next(iter(parents), "")
    while sha and sha in parents:
        chain.append(sha)
        sha = parents.pop(sha)
    if not chain:
        raise SightlineError("the branch has no commits", where=branch)
    return chain[: max((index for index, commit in enumerate(chain) if commit in recent), default=0) + 1]


def _read_pull(entry: Any) -> Pull | None:
    number, merged = entry.get("number"), parse_time(entry.get("merged_at"))
    if merged is None or not isinstance(number, int):
        return None
    author, head = pick_text(entry, "user", "login"), pick_text(entry, "head", "sha")
    return Pull(number, author, merged, head, pick_text(entry, "merge_commit_sha"))
