"""Turns problems into a result, apart from those that the project has accepted."""

import json
import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from fnmatch import fnmatchcase
from typing import Any

from sightline_compliance.checking import AcceptedRisk, Result
from sightline_compliance.project.development_spec import Accepted
from sightline_compliance.project.model import Project
from sightline_core.quantities import count_of

_MAX_LINES = 100
_SUGGESTED_TERM = timedelta(days=364)
_LINE = re.compile(r":[0-9]+$")


@dataclass(frozen=True, slots=True)
class Problem:
    """A problem at a place, such as `FILE:LINE` or a package. Only such problems can be accepted.

    `suppression` says how the project has already set it aside, and `controls` is for `conclude_by_control`.
    """

    where: str
    text: str
    suppression: str = ""
    controls: tuple[str, ...] = ()

    def __str__(self) -> str:
        return f"{self.where}: {self.text}"


@dataclass(frozen=True, slots=True)
class OwnWord:
    """Something that only the project says, and how to prove it. It fails no check, but a pass is only declared."""

    text: str


Objection = Problem | OwnWord | str


def find_acceptance(project: Project, check: str, where: str) -> Accepted | None:
    """Return the entry of `development.accepted` that holds for a place today. A file stands for all of its lines."""
    places = (where, _LINE.sub("", where))
    for entry in sorted(project.development.accepted, key=lambda entry: entry.expires is None):
        valid = entry.check == check and (entry.expires is None or project.now.date() <= entry.expires)
        if valid and any(match(place, entry.where) for place in places):
            return entry
    return None


def match(text: str, pattern: str) -> bool:
    """Whether the whole text matches a pattern, in which `*` is any text and `?` any character."""
    # Brackets are common in the names of tests and bots.
    return fnmatchcase(text, pattern.replace("[", "[[]"))


def group_with_entries(
    project: Project, check: str, problems: Sequence[Objection], is_likely: Callable[[str, str], object], reason: str
) -> list[Objection]:
    """Put last the problems that are likely to be harmless, with entries to paste that accept no other problem.

    `is_likely` gets a path and a problem's text. If it also holds for the file's folder, one entry covers that folder.
    """
    files = {problem: _LINE.sub("", problem.where) for problem in problems if isinstance(problem, Problem)}
    unaccepted = (problem for problem in files if not find_acceptance(project, check, problem.where))
    likely = {problem: files[problem] for problem in unaccepted if is_likely(files[problem], problem.text)}
    other_files = {file for problem, file in files.items() if problem not in likely}
    groups: dict[str, list[Problem]] = {}
    for problem, file in likely.items():
        folder = f"{file.rpartition('/')[0]}/"
        patterns = [f"{folder}*", file] if is_likely(folder, problem.text) else [file]
        safe = (pattern for pattern in patterns if not any(match(other, pattern) for other in other_files))
        groups.setdefault(next(safe, problem.where), []).append(problem)
    end = project.now.date() + _SUGGESTED_TERM
    return [problem for problem in problems if problem not in likely] + [
        f"{first}{f', and {len(rest)} more' if rest else ''}; if {reason.lower()}, add to `development.accepted`: "
        f"{{check: {check}, where: {json.dumps(pattern, ensure_ascii=False)}, reason: {reason}., expires: {end}}}"
        for pattern, (first, *rest) in groups.items()
    ]


def conclude(project: Project, check: str, summary: str, problems: Iterable[Objection], **facts: Any) -> Result:
    """Return the result of a check. Accepted and suppressed problems become its exceptions.

    `check` is its name in `development.accepted`, and empty if nothing of it can be accepted.
    """
    left, declared, accepted = [], [], []
    for problem in dict.fromkeys(problems):
        if isinstance(problem, OwnWord):
            declared.append(problem.text)
        elif isinstance(problem, Problem) and (entry := find_acceptance(project, check, problem.where)):
            end = str(entry.expires or "")
            accepted.append(AcceptedRisk(str(problem), entry.reason, end, entry.owner, problem.controls))
        elif isinstance(problem, Problem) and problem.suppression:
            reason = f"{problem.suppression}; an entry in `development.accepted` can give it an end"
            accepted.append(AcceptedRisk(str(problem), reason, controls=problem.controls))
        else:
            left.append(str(problem))
    if accepted:
        summary += f"; {count_of(len(accepted), 'problem')} accepted"
        facts["accepted"] = shorten(map(str, accepted))
    return Result(summary, shorten(left), facts, declared, accepted)


def conclude_by_control(
    project: Project, check: str, summary: str, problems: Sequence[Objection], controls: Iterable[str], **facts: Any
) -> Result:
    """Return the result of a supplementary check, in which a `Problem` that names controls concerns only those."""
    states = {}
    for control in sorted(controls):
        own = [
            problem
            for problem in problems
            if not isinstance(problem, Problem) or control in (problem.controls or [control])
        ]
        part = conclude(project, check, "", own)
        states[control] = (
            "failed" if part.problems else "declared" if part.list_unproven(project.now.date()) else "passed"
        )
    return replace(conclude(project, check, summary, problems, **facts), controls=states)


def shorten(lines: Iterable[str]) -> list[str]:
    """Return the first lines, and how many more there are."""
    listed = list(lines)
    return (
        listed if len(listed) <= _MAX_LINES else [*listed[: _MAX_LINES - 1], f"and {len(listed) - _MAX_LINES + 1} more"]
    )
