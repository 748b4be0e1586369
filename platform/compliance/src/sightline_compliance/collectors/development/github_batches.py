"""Asks GitHub's GraphQL API about many changes at once, and returns what its REST API says about each."""

import json
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.typed_values import pick
from sightline_datadog.forge.github import GitHub

_BATCH_SIZE = 25
_MIN_KEYS = 5


@dataclass(frozen=True, slots=True)
class Question:
    """A REST path and the GraphQL field that stands for it, both with `%s` for a commit or a pull request."""

    path: str
    field: str
    convert: Callable[[Any], Any]


def _list_nodes(parent: Any) -> Any:
    if parent["list"]["totalCount"] != len(parent["list"]["nodes"]):
        raise ValueError("incomplete list")
    return parent["list"]["nodes"]


PULLS = Question(
    "commits/%s/pulls",
    """object(oid: %s) {... on Commit {list: associatedPullRequests(first: 5) {totalCount nodes {
        number merged_at: mergedAt user: author {login} base: baseRefName head: headRefOid mergeCommit {oid}}}}}""",
    lambda commit: [
        pull
        | {"base": {"ref": pull["base"]}, "head": {"sha": pull["head"]}}
        | {"merge_commit_sha": pick(pull, "mergeCommit", "oid")}
        for pull in _list_nodes(commit)
    ],
)
REVIEWS = Question(
    "pulls/%s/reviews",
    """pullRequest(number: %s) {list: reviews(first: 100) {totalCount nodes {state submitted_at: submittedAt
        author_association: authorAssociation user: author {login type: __typename} commit_id: commit {oid}}}}""",
    lambda pull: [review | {"commit_id": pick(review, "commit_id", "oid")} for review in _list_nodes(pull)],
)
RUNS = Question(
    "commits/%s/check-runs",
    """object(oid: %s) {... on Commit {list: checkSuites(first: 50) {totalCount nodes {
        list: checkRuns(first: 100, filterBy: {checkType: LATEST}) {totalCount nodes {
            name conclusion completed_at: completedAt}}}}}}""",
    lambda commit: {"check_runs": [run for suite in _list_nodes(commit) for run in _list_nodes(suite)]},
)


def ask_in_batches(
    client: GitHub, repository: str, question: Question, keys: Sequence[str | int]
) -> Iterator[tuple[str | int, Any]]:
    """Yield keys with their bodies. Only complete answers are yielded, and the first error ends the batches."""
    owner, name = map(json.dumps, repository.split("/"))
    for start in range(0, len(keys) - _MIN_KEYS + 1, _BATCH_SIZE):
        batch = {f"k{index}": key for index, key in enumerate(keys[start : start + _BATCH_SIZE])}
        fields = " ".join(f"{alias}: {question.field % json.dumps(key)}" for alias, key in batch.items())
        query = f"{{repository(owner: {owner}, name: {name}) {{{fields}}}}}"
        try:
            answer = client.send("POST", "/graphql", {"query": query}).json()
        except SightlineError, ValueError, RecursionError:
            return
        if pick(answer, "errors") or not pick(answer, "data"):
            return
        for alias, key in batch.items():
            with suppress(KeyError, TypeError, ValueError):
                yield key, question.convert(answer["data"]["repository"][alias])
