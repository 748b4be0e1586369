"""Checks: functions that read what a project has, and say what they found.

    @check("on-call", "Every team has an on-call schedule", controls={"iso27001:A.5.24": "Somebody responds."})
    def check_on_call(project: Project) -> Result:
        teams = json.loads(project.read("on-call.json"))
        problems = [f"{team} has no schedule" for team, schedule in teams.items() if not schedule]
        return Result(f"{len(teams)} teams", problems)

Built-in checks and plug-ins are declared alike.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Any

from sightline_compliance.project.model import NotConfiguredError, Project
from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of

__all__ = ["AcceptedRisk", "Check", "NotConfiguredError", "Project", "Result", "SightlineError", "check"]

_MAX_EXCEPTION_DAYS = 731


@dataclass(frozen=True, slots=True)
class AcceptedRisk:
    """An exception: a problem that does not fail its check.

    Attributes:
        problem: What is wrong, and where.
        reason: Why the project accepts it.
        expires: Its last day, in ISO 8601; empty if it has no end.
        owner: Who answers for it, if that is stated.
        controls: Those that it concerns; empty for all of its check.
        count: The number of problems that it stands for.
    """

    problem: str
    reason: str
    expires: str = ""
    owner: str = ""
    controls: tuple[str, ...] = ()
    count: int = 1

    def __str__(self) -> str:
        end = f"until {self.expires}" if self.expires else "without an end"
        return f"{self.problem} (accepted {f'by {self.owner} ' if self.owner else ''}{end}: {self.reason})"


@dataclass(frozen=True, slots=True)
class Result:
    """What a check found. It passes if there are no problems, so a check that found nothing to examine reports one.

    Attributes:
        summary: What was examined, with numbers, in one line.
        problems: Each says what is wrong, and where.
        facts: Details for an auditor, as JSON values. They are signed and shown, so they must not contain secrets.
        declared: Each says what rests on the project's own word, and how to prove it. With any, a pass proves nothing.
        exceptions: The problems that the project accepts. With one that has no end, a pass proves nothing.
        controls: For a supplementary check, the controls that it examined: `passed`, `declared` or `failed`.
    """

    summary: str
    problems: Sequence[str] = ()
    facts: Mapping[str, Any] = field(default_factory=dict)
    declared: Sequence[str] = ()
    exceptions: Sequence[AcceptedRisk] = ()
    controls: Mapping[str, str] = field(default_factory=dict)

    def list_unproven(self, today: date) -> list[str]:
        """Return all reasons why a pass would be only declared."""
        horizon = str(today + timedelta(days=_MAX_EXCEPTION_DAYS))
        endless = sum(risk.count for risk in self.exceptions if not risk.expires or risk.expires > horizon)
        reason = f"{count_of(endless, 'exception')} without an end within two years: set one, or fix the problem"
        return [*self.declared, *([reason] if endless else [])]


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
        declared: What every pass takes the project's word for; such a check never proves a control.
        supplementary: It passes on another tool's verdicts. No control needs it, and it proves none on its own.
    """

    id: str
    title: str
    controls: Mapping[str, str]
    fix: str
    max_age: str
    run: Callable[[Project], Result]
    plugin: str = ""
    declared: str = ""
    supplementary: bool = False


def check(
    name: str,
    title: str,
    *,
    controls: Mapping[str, str],
    fix: str = "",
    max_age: str = "7d",
    declared: str = "",
    supplementary: bool = False,
) -> Callable[[Callable[[Project], Result]], Check]:
    """Declare a function as a check."""
    return lambda run: Check(name, title, controls, fix, max_age, run, "", declared, supplementary)
