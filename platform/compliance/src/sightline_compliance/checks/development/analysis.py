"""Checks of the reports of security tools."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import Objection, Problem, conclude
from sightline_compliance.collectors.development.analysers import check_tools, is_static, select_tools
from sightline_compliance.collectors.development.binding import Origin, Subject, bind
from sightline_compliance.collectors.development.input_files import expand
from sightline_compliance.collectors.development.product import compare_files, compare_repository
from sightline_compliance.collectors.development.report_age import describe_time, describe_version
from sightline_compliance.collectors.development.sarif import SEVERITIES, Run, read_sarif
from sightline_compliance.project.model import Project, require
from sightline_core.quantities import count_of


def _bind_static(project: Project, runs: Sequence[tuple[str, Run]]) -> Iterator[Objection]:
    tools = {run.tool for _, run in runs}
    selected = select_tools(project, tools)
    yield from check_tools(project, tools)
    advice = "analyse the code that `development.source` names, and list its files in `artifacts`"
    for name, run in runs:
        subject, files = compare_repository(project, run.repository, run.commits), compare_files(project, run.files)
        subject = files if subject.own is None or files.own is False else subject
        failure, covered = run.failure and f"{run.tool} {run.failure}", len(run.files) if run.hosts else run.covered
        if run.tool not in selected:
            subject, covered = Subject(own=True), 1  # Nothing is proven by it, but its findings must be current.
        yield from bind(project, Origin(name, run.time, subject, covered, advice, failure, run.commits))


def _bind_dynamic(project: Project, runs: Sequence[tuple[str, Run]]) -> Iterator[Objection]:
    """Compare hosts: what a dynamic tool tests is deployed, and so is seldom the latest commit."""
    settings = project.development.analysis
    targets = {re.sub(r"^\w+://|[:/].*", "", target.lower()) for target in settings.targets}
    advice = "name the product's hosts in `development.analysis.targets`, and list the tested URLs in `artifacts`"
    for name, run in runs:
        if is_static(project, run.tool) or (not run.hosts and compare_files(project, run.files).own):
            yield f"{name}: {run.tool} read files, and tested no running application; name it only in `analysis.static`"
        hosts = ", ".join(sorted(run.hosts)[:5])
        subject = Subject(bool(targets & run.hosts), hosts) if targets and hosts else Subject()
        failure = run.failure and f"{run.tool} {run.failure}"
        yield from bind(project, Origin(name, run.time, subject, run.covered, advice, failure))


def _check_reports(project: Project, kind: str, patterns: Sequence[str]) -> Result:
    fail_on = project.development.analysis.fail_on
    failing = SEVERITIES[: SEVERITIES.index(fail_on) + 1]
    problems: list[Objection] = []
    counts: Counter[str] = Counter()
    tools, scopes = {}, []
    # Some tools write absolute paths.
    prefix = f"{(project.root / project.development.source).resolve()}/"
    names = expand(project, require(patterns, f"development.analysis.{kind}"))
    runs = [(name, run) for name in names for run in read_sarif(project, name)]
    problems += (_bind_static if kind == "static" else _bind_dynamic)(project, runs)
    for _, run in runs:
        scope = ", ".join(sorted(run.hosts)[:5]) or f"{count_of(len(run.files), 'file')} listed"
        scopes.append(f"{run.tool} ({'scope not stated' if run.covered is None else scope})")
        counts.update("suppressed" if finding.suppressed else finding.severity for finding in run.findings)
        for finding in (finding for finding in run.findings if finding.severity in failing):
            muted = f"suppressed in {run.tool}" if finding.suppressed else ""
            problems.append(Problem(finding.where.removeprefix(prefix), f"{finding.rule} ({finding.severity})", muted))
        tools[run.tool] = describe_time(run.time)
    totals = f"{count_of(counts.total(), 'finding')}, {counts['suppressed']} of them suppressed"
    summary = f"{', '.join(dict.fromkeys(scopes))}: {totals}"
    version, facts = describe_version(project) if kind == "static" else ("", {})
    facts |= {"findings": dict(counts), "fail_on": fail_on, "times": tools}
    return conclude(project, f"{kind}-analysis", summary + version, problems, **facts)


@check(
    "static-analysis",
    "A recent static analysis left no serious finding open in the files that it was given",
    controls={
        "ssdf:PW.7.2": "Tools analyse the code that they are given, and each serious finding is fixed or triaged.",
        "ssdf:PW.5.1": "The analysed code, which may not be all, has no serious breach of the analysers' rules.",
        "samm:V-ST-1-A": "A static tool searches the code that it is given for vulnerabilities.",
        "iso27001:A.8.28": "Tools report no serious breach of their rules. That they were given all code is not shown.",
    },
    fix="Fix the finding, or accept it until a date. A report without results must list `artifacts`.",
)
def check_static(project: Project) -> Result:
    """Read the reports of static tools."""
    return _check_reports(project, "static", project.development.analysis.static)


@check(
    "dynamic-analysis",
    "A recent dynamic analysis left no serious finding open",
    controls={
        "ssdf:PW.8.2": "A tool tests the running application, and each serious finding is fixed or triaged.",
        "ssdf:RV.1.2": "The running software is searched for undetected vulnerabilities.",
        "samm:V-ST-1-A": "A dynamic tool searches the application for vulnerabilities.",
        "iso27001:A.8.29": "The running application is scanned for vulnerabilities.",
    },
    fix="Fix the finding, or accept it until a date.",
)
def check_dynamic(project: Project) -> Result:
    """Read the reports of dynamic tools."""
    return _check_reports(project, "dynamic", project.development.analysis.dynamic)
