"""Keeps one comment or issue for each report: it is created once and then updated.

It is found by the marker in its first line and by its author, because anybody can write a comment with the same marker.
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any, Protocol

from sightline_core.errors import SightlineError

AUTHOR = "github-actions[bot]"
"""The login that the token of a GitHub Actions job belongs to."""
_MARKER = re.compile(r"<!-- .+ -->")


class Forge(Protocol):
    """The client that is needed: `github.GitHub`, or a fake in tests."""

    def request(self, method: str, path: str, body: object = None) -> Any:
        """Send a request and return the decoded response."""

    def pages(self, path: str) -> Iterator[dict[str, Any]]:
        """Yield the entries of all pages of a list."""


@dataclass(frozen=True, slots=True)
class PostResult:
    """The result: `created`, `updated`, `unchanged`, `closed` or `nothing`, and the URL of the comment or issue."""

    what: str
    url: str = ""


def marker_of(text: str, where: str) -> str:
    """Return the marker in the first line of a report.

    Raises:
        SightlineError: there is none.
    """
    first = text.partition("\n")[0]
    if not _MARKER.fullmatch(first):
        raise SightlineError(
            "missing marker in the report",
            where=where,
            why="the first line must be an HTML comment such as <!-- name -->",
            help="generate it with `--format markdown`",
        )
    return first


def comment(forge: Forge, number: int, text: str, where: str, author: str = AUTHOR) -> PostResult:
    """Post a report as a comment of a pull request or issue, or update the existing comment. Duplicates are deleted.

    Raises:
        SightlineError: a request failed, or the report has no marker.
    """
    place, marker = f"/issues/{number}/comments", marker_of(text, where)
    ours = _find_own(forge.pages(f"{place}?sort=created"), marker, author)
    if not ours:
        return PostResult("created", forge.request("POST", place, {"body": text})["html_url"])
    first, *others = ours
    for other in others:
        forge.request("DELETE", f"/issues/comments/{other['id']}")
    if _is_unchanged(first, text):
        return PostResult("unchanged", first["html_url"])
    return PostResult("updated", forge.request("PATCH", f"/issues/comments/{first['id']}", {"body": text})["html_url"])


def issue(forge: Forge, title: str, text: str, where: str, author: str = AUTHOR) -> PostResult:
    """Open an issue with a report, or update the open one.

    Raises:
        SightlineError: see `comment`.
    """
    ours = _find_own(_open_issues(forge), marker_of(text, where), author)
    if not ours:
        return PostResult("created", forge.request("POST", "/issues", {"title": title, "body": text})["html_url"])
    if _is_unchanged(ours[0], text):
        return PostResult("unchanged", ours[0]["html_url"])
    return PostResult("updated", forge.request("PATCH", f"/issues/{ours[0]['number']}", {"body": text})["html_url"])


def close(forge: Forge, text: str, where: str, author: str = AUTHOR) -> PostResult:
    """Close the issue that `issue` opened, and replace its text with the report.

    Raises:
        SightlineError: see `comment`.
    """
    done = PostResult("nothing")
    for entry in _find_own(_open_issues(forge), marker_of(text, where), author):
        body = {"body": text, "state": "closed", "state_reason": "completed"}
        done = PostResult("closed", forge.request("PATCH", f"/issues/{entry['number']}", body)["html_url"])
    return done


def _open_issues(forge: Forge) -> Iterator[dict[str, Any]]:
    # GitHub lists pull requests as issues, too.
    return (entry for entry in forge.pages("/issues?state=open&sort=created") if "pull_request" not in entry)


def _find_own(entries: Iterable[dict[str, Any]], marker: str, author: str) -> list[dict[str, Any]]:
    """Return the comments or issues with this marker and author, oldest first."""
    ours = [
        entry for entry in entries if _first_line(entry) == marker and (entry.get("user") or {}).get("login") == author
    ]
    return sorted(ours, key=lambda entry: int(entry["id"]))


def _first_line(entry: dict[str, Any]) -> str:
    return str(entry.get("body") or "").partition("\n")[0].rstrip("\r")


def _is_unchanged(entry: dict[str, Any], text: str) -> bool:
    return str(entry.get("body") or "").replace("\r\n", "\n").rstrip() == text.rstrip()
