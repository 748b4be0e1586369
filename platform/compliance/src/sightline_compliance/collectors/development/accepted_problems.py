"""Turns problems into a result, apart from those that the project has accepted."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Any

from sightline_compliance.checking import Result
from sightline_compliance.project.development_spec import Accepted
from sightline_compliance.project.model import Project
from sightline_core.quantities import count_of

_MAX_LINES = 100
_LINE = re.compile(r":[0-9]+$")


@dataclass(frozen=True, slots=True)
class Problem:
    """A problem at a place, such as `FILE:LINE` or a package. Only such problems can be accepted."""

    where: str
    text: str

    def __str__(self) -> str:
        return f"{self.where}: {self.text}"


def find_acceptance(project: Project, check: str, where: str) -> Accepted | None:
    """Return the entry of `development.accepted` that holds for a place today. A file stands for all of its lines."""
    places = (where, _LINE.sub("", where))
    for entry in project.development.accepted:
        valid = entry.check == check and (entry.expires is None or project.now.date() <= entry.expires)
        if valid and any(match(place, entry.where) for place in places):
            return entry
    return None


def match(text: str, pattern: str) -> bool:
    """Whether the whole text matches a pattern, in which `*` is any text and `?` any character."""
    # Brackets are common in the names of tests and bots.
    return fnmatchcase(text, pattern.replace("[", "[[]"))


def conclude(project: Project, check: str, summary: str, problems: Iterable[Problem | str], **facts: Any) -> Result:
    """Return the result of a check. Accepted problems are counted in the summary, and listed in the facts."""
    left: list[str] = []
    accepted: list[str] = []
    for problem in dict.fromkeys(problems):
        if isinstance(problem, Problem) and (entry := find_acceptance(project, check, problem.where)):
            accepted.append(f"{problem} (accepted{f' until {entry.expires}' if entry.expires else ''}: {entry.reason})")
        else:
            left.append(str(problem))
    if accepted:
        summary += f"; {count_of(len(accepted), 'problem')} accepted"
        facts["accepted"] = shorten(accepted)
    return Result(summary, shorten(left), facts)


def shorten(lines: Iterable[str]) -> list[str]:
    """Return the first lines, and how many more there are."""
    listed = list(lines)
    return (
        listed if len(listed) <= _MAX_LINES else [*listed[: _MAX_LINES - 1], f"and {len(listed) - _MAX_LINES + 1} more"]
    )
