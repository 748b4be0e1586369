"""Checks of test results: all tests, their coverage, and the named kinds of security test."""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from sightline_compliance.checking import Check, Result, check
from sightline_compliance.collectors.development.accepted_problems import Objection, conclude, match
from sightline_compliance.collectors.development.binding import Origin, bind
from sightline_compliance.collectors.development.coverage import read_coverage
from sightline_compliance.collectors.development.input_files import expand
from sightline_compliance.collectors.development.junit import read_reports
from sightline_compliance.collectors.development.product import compare_files
from sightline_compliance.collectors.development.report_age import describe_time, describe_version
from sightline_compliance.project.model import Project, require
from sightline_core.quantities import count_of

_NAMED = "only the project says what these tests test"


def _conclude(project: Project, summary: str, problems: Sequence[Objection], facts: Mapping[str, Any]) -> Result:
    version, more = describe_version(project)
    return conclude(project, "", summary + version, problems, **facts, **more)


@check(
    "tests-pass",
    "Recent tests ran, and none failed",
    controls={
        "iso27001:A.8.32": "Tests passed, in reports that are not older than the commit that the evidence names."
    },
    fix="Run the tests on this commit with a JUnit report, and fix those that fail.",
)
def check_tests(project: Project) -> Result:
    """Count the test cases themselves, not the totals that a report states."""
    reports = project.once(read_reports)
    counts = Counter(case.outcome for report in reports for case in report.cases)
    problems = [problem for report in reports for problem in report.problems]
    problems += [f"{case.label} failed" for report in reports for case in report.cases if case.outcome == "failed"]
    problems += [] if counts["passed"] else ["no test passed"]
    summary = f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped"
    times = {report.name: describe_time(report.time) for report in reports[:100]}
    return _conclude(project, f"{summary} in {count_of(len(reports), 'report')}", problems, {"times": times})


@check(
    "test-coverage",
    "Tests run the required share of the code",
    controls={"ssdf:PO.4.1": "A criterion for the extent of testing is set, measured and met."},
    fix="Add tests for the code that none runs.",
)
def check_coverage(project: Project) -> Result:
    """Add up the lines of all reports."""
    settings = project.development.tests
    names = expand(project, require(settings.coverage, "development.tests.coverage"))
    reports = {name: read_coverage(project, name) for name in names}
    problems: list[Objection] = []
    for name, report in reports.items():
        subject, advice = compare_files(project, report.files), "measure the code that `development.source` names"
        problems += bind(project, Origin(name, report.time, subject, report.total, advice, commits=()))
    covered, total = (
        sum(report.covered for report in reports.values()),
        sum(report.total for report in reports.values()),
    )
    share = f"{1000 * covered // total / 10:g} %"
    if 100 * covered < settings.min_coverage * total:
        problems.append(f"{share} is below {settings.min_coverage:g} %")
    facts = {
        "required": f"{settings.min_coverage:g} %",
        "times": {n: describe_time(r.time) for n, r in reports.items()},
    }
    return _conclude(project, f"{covered} of {total} lines ({share})", problems, facts)


def _trace(project: Project, groups: Mapping[str, Sequence[str]]) -> tuple[dict[str, int], list[Objection]]:
    """Return the number of passed tests of each group. Each pattern needs one, and no test that it matches may fail."""
    reports, counts, problems = project.once(read_reports), {}, []
    for group, patterns in groups.items():
        passed = set()
        for pattern in patterns:
            tests = [(report, case) for report in reports for case in report.cases if match(case.name, pattern)]
            problems += [problem for report, _ in tests for problem in report.problems]
            problems += [f"{group}: {case.label} failed" for _, case in tests if case.outcome == "failed"]
            passed |= {case.name for _, case in tests if case.outcome == "passed"}
            if all(case.outcome == "skipped" for _, case in tests):
                problems.append(f"{group}: {'only skipped tests match' if tests else 'no test matches'} {pattern}")
        counts[group] = len(passed)
    return counts, problems


def _declare_suite(kind: str, title: str, controls: Mapping[str, str]) -> Check:
    def run(project: Project) -> Result:
        patterns = require(getattr(project.development.tests, kind), f"development.tests.{kind}")
        counts, problems = _trace(project, {kind: patterns})
        return _conclude(project, f"{count_of(counts[kind], 'test')} passed", problems, {"patterns": list(patterns)})

    fix = f"Run the tests that `development.tests.{kind}` names, and fix those that fail."
    return check(f"{kind}-tests", title, controls=controls, fix=fix, declared=_NAMED)(run)


SECURITY = _declare_suite(
    "security",
    "The tests of safeguards ran and passed",
    {
        "samm:V-RT-1-A": "The tests that the project names for its safeguards run, and pass.",
        "ssdf:PW.8.2": "Security features are tested, and the results recorded.",
        "iso27001:A.8.29": "Security functions are tested during development.",
    },
)
ABUSE = _declare_suite(
    "abuse",
    "The tests that misuse features ran and passed",
    {"samm:V-RT-2-B": "The tests that the project names as cases of misuse run, and pass."},
)
FUZZ = _declare_suite(
    "fuzz",
    "The tests with generated input ran and passed",
    {
        "samm:V-RT-1-B": "The tests that the project names as fuzz tests run, and find nothing.",
        "ssdf:PW.8.2": "The handling of input is tested with generated data.",
    },
)
REGRESSION = _declare_suite(
    "regression",
    "The tests of fixed security defects ran and passed",
    {
        "samm:V-RT-3-A": "The tests that the project names for fixed security defects run, and pass.",
        "ssdf:PW.8.2": "Tests show that earlier vulnerabilities have not returned.",
    },
)
STRESS = _declare_suite(
    "stress",
    "The tests under overload ran and passed",
    {"samm:V-RT-3-B": "The tests that the project names for overload run, and pass."},
)


@check(
    "requirement-tests",
    "Every listed security requirement has tests that passed",
    controls={
        "samm:V-RT-2-A": "Each listed requirement is traced to tests, which pass.",
        "ssdf:PW.1.2": "Security requirements are recorded, and tracked against the current code.",
        "iso27001:A.8.26": "The application's security requirements are listed, and each is verified.",
    },
    fix="Write a test for the requirement, or correct its patterns in `development.tests.requirements`.",
    declared=_NAMED,
)
def check_requirements(project: Project) -> Result:
    """Trace each requirement to its tests."""
    counts, problems = _trace(
        project, require(project.development.tests.requirements, "development.tests.requirements")
    )
    return _conclude(project, count_of(len(counts), "requirement"), problems, {"passed_tests": counts})


@check(
    "threat-tests",
    "Every modelled threat has tests of its safeguard that passed",
    controls={
        "samm:V-AA-2-B": "Each listed threat is traced to a safeguard, whose tests pass.",
        "ssdf:PW.1.2": "The response to each listed risk is recorded, and tracked against the current code.",
    },
    fix="Write a test for the safeguard, or correct its patterns in `development.tests.threats`.",
    declared=_NAMED,
)
def check_threats(project: Project) -> Result:
    """Trace each threat to its tests."""
    counts, problems = _trace(project, require(project.development.tests.threats, "development.tests.threats"))
    return _conclude(project, count_of(len(counts), "threat"), problems, {"passed_tests": counts})
