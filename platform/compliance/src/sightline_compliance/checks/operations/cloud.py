"""The check of what scanners found in the cloud accounts."""

from collections import Counter

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import Objection, Problem, conclude_by_control
from sightline_compliance.collectors.development.binding import Origin, Subject, bind
from sightline_compliance.collectors.development.input_files import expand
from sightline_compliance.collectors.development.sarif import SEVERITIES
from sightline_compliance.collectors.operations.ocsf import Finding, read_findings
from sightline_compliance.project.model import Project, require
from sightline_core.quantities import count_of

_CLOUD = "iso27001:A.5.23"
_ADVICE = "export passed and failed checks of the product's accounts, and name those in `operations.cloud.accounts`"


@check(
    "cloud-findings",
    "Running system: Prowler or Security Hub recently examined each cloud account, and no serious check failed",
    controls={_CLOUD: "A scanner found no serious fault in the settings of the cloud accounts."},
    fix="Correct the resource, or accept `RULE/RESOURCE` until a date in `development.accepted`.",
    supplementary=True,
)
def check_findings(project: Project) -> Result:
    """Give each result to the controls that it names. A minor failure fails none, but keeps them from passing."""
    settings = project.operations.cloud
    problems: list[Objection] = []
    findings: list[Finding] = []
    for name in expand(project, require(settings.findings, "operations.cloud.findings")):
        listed, unfinished = read_findings(project, name)
        own = [item for item in listed if not settings.accounts or item.account in settings.accounts]
        other = ", ".join(sorted({item.account or "none" for item in listed})[:5])
        subject = Subject(bool(own), f"other accounts ({other})") if settings.accounts and listed else Subject()
        decided = [item for item in own if item.passed is not None]
        time = min((item.time for item in decided or listed if item.time), default=None)
        failure = "it has a `NextToken`, so further pages are missing" if unfinished else ""
        # An export of failures alone does not show what else was examined.
        covered = sum(item.passed is True for item in decided) or (None if decided else 0)
        problems += bind(project, Origin(name, time, subject, covered, _ADVICE, failure))
        findings += own
    accounts = {item.account for item in findings if item.passed is not None}
    problems += [f"no result is about the account {name}" for name in settings.accounts if name not in accounts]
    minor = {"informational", *SEVERITIES[SEVERITIES.index(settings.fail_on) + 1 :]}
    serious = [item for item in findings if item.passed is False and item.severity not in minor]
    for item in serious:
        text = f"failed ({', '.join(filter(None, [item.severity, item.account, *item.controls]))})"
        muted = f"suppressed in {item.tool}" if item.suppressed else ""
        problems.append(Problem(f"{item.rule}/{item.resource}".rstrip("/"), text, muted, (_CLOUD, *item.controls)))
    doubtful = {name for item in findings if not item.passed for name in item.controls}
    controls = {name for item in findings for name in item.controls} - doubtful
    controls |= {_CLOUD, *(name for item in serious for name in item.controls)}
    counts, tools = Counter(item.passed for item in findings), ", ".join(sorted({item.tool for item in findings}))
    summary = (
        f"{tools or 'no tool'} in {count_of(len(accounts), 'account')}: {counts[True]} passed, "
        f"{counts[False]} failed ({len(serious)} serious), {counts[None]} undecided"
    )
    facts = {"accounts": sorted(accounts), "fail_on": settings.fail_on, "no_verdict": sorted(doubtful - controls)}
    return conclude_by_control(project, "cloud-findings", summary, problems, controls, **facts)
