"""Checks of the reports of security tools."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import Problem, conclude
from sightline_compliance.collectors.development.input_files import (
    expand,
)
from sightline_compliance.collectors.development.report_age import check_report, describe_time, describe_version
from sightline_compliance.collectors.development.sarif import SEVERITIES, read_sarif
from sightline_compliance.project.model import Project, require
from sightline_core.quantities import count_of


def _check_reports(project: Project, kind: str, patterns: Sequence[str]) -> Result:
    fail_on = project.development.analysis.fail_on
    failing = SEVERITIES[: SEVERITIES.index(fail_on) + 1]
    problems: list[Problem | str] = []
    counts: Counter[str] = Counter()
    tools, scopes = {}, []
    # Some tools write absolute paths.
    prefix = f"{(project.root / project.development.source).resolve()}/"
    for name in expand(project, require(patterns, f"development.analysis.{kind}")):
        for run in read_sarif(project, name):
            # What a dynamic tool tests is deployed, and so is seldom the latest commit.
            problems += check_report(project, name, run.time, run.commits if kind == "static" else None)
            problems += [] if run.complete else [f"{name}: {run.tool} did not finish"]
            if run.complete and run.blank:
                problems.append(Problem(name, f"nothing in it shows that {run.tool} analysed anything"))
            scope = "scope not stated" if run.files is None else f"{count_of(run.files, 'file')} listed"
            scopes.append(f"{run.tool} ({scope})")
            counts.update("suppressed" if finding.suppressed else finding.severity for finding in run.findings)
            problems += [
                Problem(finding.where.removeprefix(prefix), f"{finding.rule} ({finding.severity})")
                for finding in run.findings
                if finding.severity in failing and not finding.suppressed
            ]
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
    fix="Fix the finding, or suppress it in the tool with a reason. A report without results must list `artifacts`.",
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
    fix="Fix the finding, or suppress it in the tool with a reason.",
)
def check_dynamic(project: Project) -> Result:
    """Read the reports of dynamic tools."""
    return _check_reports(project, "dynamic", project.development.analysis.dynamic)
