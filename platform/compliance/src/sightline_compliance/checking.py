"""Checks: functions that read what a project has, and say what they found.

    @check("on-call", "Every team has an on-call schedule", controls={"iso27001:A.5.24": "Somebody responds."})
    def check_on_call(project: Project) -> Result:
        teams = json.loads(project.read("on-call.json"))
        problems = [f"{team} has no schedule" for team, schedule in teams.items() if not schedule]
        return Result(f"{len(teams)} teams", problems)

Built-in checks and plug-ins are declared alike.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from sightline_compliance.project.model import NotConfiguredError, Project
from sightline_core.errors import SightlineError

__all__ = ["Check", "NotConfiguredError", "Project", "Result", "SightlineError", "check"]


@dataclass(frozen=True, slots=True)
class Result:
    """What a check found. It passes if there are no problems, so a check that found nothing to examine reports one.

    Attributes:
        summary: What was examined, with numbers, in one line.
        problems: Each says what is wrong, and where.
        facts: Details for an auditor, as JSON values. They are signed and shown, so they must not contain secrets.
    """

    summary: str
    problems: Sequence[str] = ()
    facts: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class Check:
    """A check.

    Attributes:
        id: Lower-case words with hyphens.
        title: What is true if it passes.
        controls: For each control, such as `ssdf:PS.2.1`, which part of it the check shows.
        fix: What to do if it fails.
        max_age: After this time its evidence is stale, unless the project sets another.
        run: The function. It raises `NotConfiguredError`, or `SightlineError` if it cannot read what it needs.
        plugin: The file that declares it; empty if it is built in.
    """

    id: str
    title: str
    controls: Mapping[str, str]
    fix: str
    max_age: str
    run: Callable[[Project], Result]
    plugin: str = ""


def check(
    name: str, title: str, *, controls: Mapping[str, str], fix: str = "", max_age: str = "7d"
) -> Callable[[Callable[[Project], Result]], Check]:
    """Declare a function as a check."""
    return lambda run: Check(name, title, controls, fix, max_age, run)
