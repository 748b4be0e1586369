"""Reads test reports in JUnit's XML."""

import re
from dataclasses import dataclass
from datetime import datetime
from itertools import pairwise
from typing import TYPE_CHECKING, Literal

from sightline_compliance.collectors.development.accepted_problems import Objection
from sightline_compliance.collectors.development.binding import Origin, Subject, bind
from sightline_compliance.collectors.development.checkout import find_source
from sightline_compliance.collectors.development.input_files import expand, parse_time, parse_xml, read_content
from sightline_compliance.collectors.development.product import is_checked_out
from sightline_compliance.project.model import Project, require
from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from xml.etree.ElementTree import Element


_COMMIT = re.compile(r"(env\.)?(git[._-]?)?(commit([._-]?(id|sha))?|sha)|(env\.)?(github_sha|ci_commit_sha)")
_ADVICE = "set `development.source`, and give the suite the property `git.commit`"
_SEPARATOR = re.compile(r"[./\\$:]+")
_ZONE = re.compile(r":[0-9.]+(Z|[+-][0-9:]+)$")
_NOT_RUN = frozenset({"notrun", "disabled", "skipped", "suppressed", "pending"})
_PARAMETERS = re.compile(r"\[.*|\(.+", re.DOTALL)


@dataclass(frozen=True, slots=True)
class Case:
    """A test. `name` is `CLASSNAME.NAME`."""

    name: str
    outcome: Literal["passed", "failed", "skipped"]

    @property
    def label(self) -> str:
        """The name without parameters, which can be secrets."""
        return _PARAMETERS.sub("", self.name).strip()[:200] or "a test"


@dataclass(frozen=True, slots=True)
class Report:
    """A report. `problems` say why it is not evidence about the present code."""

    name: str
    time: datetime | None
    cases: tuple[Case, ...]
    problems: tuple[Objection, ...]


def read_reports(project: Project) -> list[Report]:
    """Return all reports; call it through `Project.once`.

    Raises:
        SightlineError: None is configured, or one is missing or invalid.
    """
    patterns = require(project.development.tests.reports, "development.tests.reports")
    return [_read_report(project, name) for name in expand(project, patterns)]


def _read_report(project: Project, name: str) -> Report:
    root = parse_xml(read_content(project, name), name)
    for element in root.iter():
        element.tag = element.tag.rpartition("}")[2]
    if root.tag not in {"testsuites", "testsuite"}:
        raise SightlineError("not a JUnit report", where=name, why="its root is not <testsuites> or <testsuite>")
    suites = [*root.iter("testsuites"), *root.iter("testsuite")]
    time = min(filter(None, (parse_time(suite.get("timestamp")) for suite in suites)), default=None)
    commits = [
        entry.get("value", "")
        for suite in suites
        for entry in suite.iterfind("properties/property")
        if _COMMIT.fullmatch(entry.get("name", "").lower())
    ]
    cases = tuple(_read_case(case, suite) for suite in suites for case in suite.iterfind("testcase"))
    zoned = any(_ZONE.search(suite.get("timestamp", "").strip()) for suite in suites)
    # A suite that cannot be loaded may have an error, but no test case.
    stated = any(
        suite.get(kind, "").strip().strip("0") or suite.find(kind[:-1]) is not None
        for suite in suites
        for kind in ("failures", "errors")
    )
    failure = ""
    if stated and not any(case.outcome == "failed" for case in cases):
        failure = "it counts failures or errors that belong to no test"
    elif any(case.keys() == ["time"] for case in root.iter("testcase")):
        failure = "a test has no name, as when pytest is interrupted"
    own = is_checked_out(project, commits) or _has_own_tests(project, list(root.iter("testcase")))
    # One of several reports may be empty; the checks require tests that passed.
    origin = Origin(name, time, Subject(own or not cases or None), len(cases) or 1, _ADVICE, failure, commits, zoned)
    return Report(name, time, cases, tuple(bind(project, origin)))


def _has_own_tests(project: Project, cases: list[Element]) -> bool:
    """Whether most tests are named after a file of the source code with its folder, or after a package of Go."""
    known = project.once(_list_test_names) if project.development.source else set()
    names = [_SEPARATOR.split(case.get("file") or case.get("classname") or "") for case in cases]
    return 2 * sum(not known.isdisjoint([(parts[0],), *pairwise(parts)]) for parts in names) > len(names)


def _list_test_names(project: Project) -> set[tuple[str, ...]]:
    names: set[tuple[str, ...]] = set()
    for file in filter(re.compile("test|spec", re.IGNORECASE).search, find_source(project).files):
        *folders, base = file.split("/")
        parts = tuple(folders) if base.endswith("_test.go") else (*folders, base.partition(".")[0])
        names |= {parts[-2:], parts[-1:]}
    return names - {("",), ("test",), ("tests",)}


def _read_case(case: Element, suite: Element) -> Case:
    name = ".".join(filter(None, [case.get("classname") or suite.get("name"), case.get("name")]))
    parts = {child.tag for child in case}
    states = {case.get("status", "").lower(), case.get("result", "").lower()}
    if parts & {"failure", "error"} or states & {"fail", "failed", "error"}:
        return Case(name, "failed")
    return Case(name, "skipped" if "skipped" in parts or states & _NOT_RUN else "passed")
