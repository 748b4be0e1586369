"""Checks of GitHub's scanners, and of the vulnerabilities that people report there."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Any
from urllib.parse import quote

from sightline_compliance.checking import NotConfiguredError, Result, check
from sightline_compliance.collectors.development.accepted_problems import Objection
from sightline_compliance.collectors.development.analysers import check_tools, select_tools
from sightline_compliance.collectors.development.binding import Origin, bind
from sightline_compliance.collectors.development.github import Repository
from sightline_compliance.collectors.development.input_files import count_days, parse_time
from sightline_compliance.collectors.development.product import compare_remotes
from sightline_compliance.project.model import Project, require
from sightline_compliance.project.time_values import DAY
from sightline_core.durations import format_duration
from sightline_core.outputs.times import format_elapsed
from sightline_core.quantities import count_of
from sightline_core.typed_values import pick, pick_text


def _open_repository(project: Project, scanner: str) -> Repository:
    if scanner not in require(project.development.github, "development.github").alerts:
        raise NotConfiguredError(f"`development.github.alerts` does not list {scanner}", help="add it, if you use it")
    return Repository(project)


def _check_age(project: Project, entry: Any, what: str, limit: int) -> Iterator[str]:
    created = parse_time(entry.get("created_at"))
    if created is None:
        yield f"{what} has no date"
    elif (age := count_days(created, project.now) * DAY) > limit:
        yield f"{what} has been open for {format_elapsed(age, precise=True)}; the limit is {format_duration(limit)}"


def _check_deadlines(
    project: Project, repository: Repository, alerts: Sequence[tuple[Any, str]], more: Iterable[Objection]
) -> Result:
    deadlines, problems = project.development.vulnerabilities.deadlines, list(more)
    for alert, severity in alerts:
        problems += _check_age(project, alert, f"alert {alert.get('number')} ({severity})", deadlines.find(severity))
    facts = {"open": dict(Counter(severity for _, severity in alerts))}
    return repository.conclude("", f"{count_of(len(alerts), 'open alert')} in {repository.label}", problems, **facts)


@check(
    "dependabot-alerts",
    "Dependabot watches the dependencies, and none of its alerts is overdue",
    controls={
        "ssdf:RV.1.1": "New advisories about the dependencies raise alerts.",
        "ssdf:RV.2.2": "No open alert is past the deadline of its severity; closed alerts are not examined.",
        "samm:I-DM-1-A": "Vulnerable dependencies are recorded in the repository's tracker of alerts.",
        "samm:I-DM-3-A": "No open alert about a dependency is past its deadline.",
        "iso27001:A.8.8": "Dependabot reports vulnerable dependencies, and no open alert is overdue.",
    },
    fix="Turn on Dependabot alerts; update the dependency, or dismiss the alert with a reason.",
)
def check_dependabot(project: Project) -> Result:
    """Read the open alerts. GitHub refuses the request if Dependabot is off."""
    repository = _open_repository(project, "dependabot")
    alerts = repository.list_all("dependabot/alerts?state=open")
    rated = [(alert, pick_text(alert, "security_advisory", "severity") or "unknown") for alert in alerts]
    return _check_deadlines(project, repository, rated, ())


@check(
    "code-scanning-alerts",
    "Code scanning recently analysed the released branch, and none of its security alerts is overdue",
    controls={
        "ssdf:RV.1.2": "The released branch was recently analysed for undetected vulnerabilities.",
        "ssdf:PW.7.2": "Findings in the code are recorded, and no open security alert is overdue.",
        "samm:I-DM-1-A": "Security findings in the code are recorded in the repository's tracker of alerts.",
        "samm:V-ST-1-A": "A static tool searches the released branch for vulnerabilities.",
        "iso27001:A.8.28": "Tools search for insecure code, and no open security alert is overdue.",
    },
    fix="Run code scanning on a schedule; fix the finding, or dismiss the alert with a reason.",
)
def check_code_scanning(project: Project) -> Result:
    """Read each tool's latest analysis, and the open alerts that have a security severity or are errors."""
    repository = _open_repository(project, "code-scanning")
    ref = quote(f"refs/heads/{repository.find_branch()}", safe="")
    analyses = next(repository.list_pages(f"code-scanning/analyses?ref={ref}"))
    dated = [(time, entry) for entry in analyses if (time := parse_time(entry.get("created_at")))]
    latest = {
        pick_text(entry, "tool", "name") or "an unnamed tool": (time, entry)
        for time, entry in sorted(dated, key=lambda pair: pair[0])
    }
    problems: list[Objection] = list(check_tools(project, latest)) if latest else ["no analysis has succeeded"]
    own = compare_remotes(project)
    for tool in sorted(select_tools(project, latest)):
        time, entry = latest[tool]
        failure = "it ended with an error" if entry.get("error") else ""
        # Ruff and Bandit list only the rules that found something.
        covered = None if entry.get("rules_count") == 0 else 1
        advice = "run it with rules, on a remote of `development.source`"
        problems += bind(project, Origin(f"the latest analysis by {tool}", time, own, covered, advice, failure))
    rated = [
        (alert, pick_text(alert, "rule", "security_severity_level") or "high")
        for alert in repository.list_all(f"code-scanning/alerts?state=open&ref={ref}")
        if pick(alert, "rule", "security_severity_level") or pick_text(alert, "rule", "severity") in {"error", ""}
    ]
    result = _check_deadlines(project, repository, rated, problems)
    return replace(result, summary=f"{result.summary}; analysed by {', '.join(sorted(latest)) or 'no tool'}")


@check(
    "secret-scanning",
    "GitHub blocks pushes with secrets, and has found none that is unresolved",
    controls={
        "samm:I-SD-2-B": "The repository and its history are searched for secrets, and new ones are blocked.",
        "iso27001:A.5.17": "GitHub searches for the credentials that it knows, and no alert is open.",
    },
    fix="Turn on secret scanning and push protection; revoke each found secret, and close its alert.",
)
def check_secret_scanning(project: Project) -> Result:
    """Read the settings and the open alerts, without their secrets."""
    repository = _open_repository(project, "secret-scanning")
    settings = pick(repository.get(), "security_and_analysis")
    if not settings:
        return Result(repository.label, ["the token may not see whether secret scanning is on"])
    features = {"secret_scanning": "secret scanning", "secret_scanning_push_protection": "push protection"}
    off = [name for key, name in features.items() if pick(settings, key, "status") != "enabled"]
    alerts = (
        [] if "secret scanning" in off else repository.list_all("secret-scanning/alerts?state=open&hide_secret=true")
    )
    problems = [f"{name} is off" for name in off]
    problems += [f"alert {alert.get('number')} ({pick_text(alert, 'secret_type')}) is open" for alert in alerts]
    return repository.conclude("", f"{count_of(len(alerts), 'open alert')} in {repository.label}", problems)


@check(
    "vulnerability-reporting",
    "Outsiders can report vulnerabilities privately, and no report waits too long",
    controls={
        "ssdf:RV.1.3": "There is a private channel for reports, and none has waited too long in triage.",
        "ssdf:RV.1.1": "Users and researchers can report. How reports are investigated is not shown.",
        "iso27001:A.8.8": "Outsiders can report vulnerabilities, and no report has waited too long in triage.",
    },
    fix="Turn on private vulnerability reporting, and accept or close each report in triage.",
)
def check_reporting(project: Project) -> Result:
    """Read the setting, and the reports in triage."""
    repository = Repository(project)
    about = repository.get()
    if pick(about, "private") is True:
        raise NotConfiguredError("only public repositories have private reporting", help="declare your channel")
    enabled = pick(repository.get("private-vulnerability-reporting"), "enabled") is True
    problems = [] if enabled else ["private vulnerability reporting is off"]
    # Only administrators and security managers see these settings, and only they see all unpublished reports.
    if not pick(about, "security_and_analysis"):
        problems.append("the token may not see unpublished reports")
    waiting = repository.list_all("security-advisories?state=triage")
    limit = project.development.vulnerabilities.deadlines.triage
    for report in waiting:
        problems += _check_age(project, report, f"the report {pick_text(report, 'ghsa_id')}", limit)
    return repository.conclude("", f"{count_of(len(waiting), 'report')} in triage in {repository.label}", problems)
