"""The rule for every report: it is about this product, it is recent, and its tool finished and covered something.

A report that contradicts the rule fails its check. One that does not show enough passes, but is only declared.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime

from sightline_compliance.checking import NotConfiguredError, Project, Result
from sightline_compliance.collectors.development.accepted_problems import Objection, OwnWord, Problem
from sightline_compliance.collectors.development.report_age import check_report, check_time


@dataclass(frozen=True, slots=True)
class Subject:
    """Whether a report is about this product; None if it does not show that. `other` is what else it is about."""

    own: bool | None = None
    other: str = ""


@dataclass(frozen=True, slots=True)
class Origin:
    """What a report says about itself.

    Attributes:
        name: Its file, or what it is if it has none.
        time: When it was made; without one, the time of the file counts.
        subject: What it is about.
        covered: The number of things that the tool examined; None if it does not say.
        advice: How to make it show its subject and what it covered.
        failure: How the tool says that it did not finish.
        commits: Those that it names, if it must be about the checked-out commit.
        zoned: Whether the time has a zone.
        max_age: In seconds, instead of `development.max_age`.
    """

    name: str
    time: datetime | None
    subject: Subject
    covered: int | None
    advice: str
    failure: str = ""
    commits: Sequence[str] | None = None
    zoned: bool = True
    max_age: int | None = None


def bind(project: Project, origin: Origin) -> Iterator[Objection]:
    """Yield the reasons why a report proves nothing. No entry of `accepted` turns one of them into proof."""
    name, advice = origin.name, origin.advice
    if origin.time and origin.commits is None:
        yield from check_time(project, name, origin.time, origin.max_age)
    else:
        yield from check_report(project, name, origin.time, origin.commits, zoned=origin.zoned)
    if origin.failure:
        yield f"{name}: {origin.failure}"
    elif origin.subject.own is False:
        yield f"{name} is about {origin.subject.other}; {advice}"
    elif origin.covered == 0:
        yield Problem(name, f"nothing in it shows that its tool examined anything; {advice}")
    if not origin.covered:
        yield OwnWord(f"{name} does not show what its tool examined: {advice}")
    elif not origin.subject.own:
        yield OwnWord(f"{name} does not show that it is about this product: {advice}")


def require_coverage(result: Result, covered: int, lack: str) -> Result:
    """Return the result of a check that examines things itself; raise `NotConfiguredError` for a pass over nothing."""
    if not (covered or result.problems):
        raise NotConfiguredError(f"nothing to examine: {lack}")
    return result
