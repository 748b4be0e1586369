"""Checks of known vulnerabilities in components: found, assessed and fixed in time."""

from collections import Counter
from collections.abc import Sequence
from typing import Any

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import Objection, Problem, conclude
from sightline_compliance.collectors.development.binding import bind
from sightline_compliance.collectors.development.input_files import count_days
from sightline_compliance.collectors.development.report_age import check_time, describe_time
from sightline_compliance.collectors.development.sarif import SEVERITIES
from sightline_compliance.collectors.development.scans import Match, read_scans
from sightline_compliance.project.model import Project
from sightline_compliance.project.time_values import DAY
from sightline_core.durations import format_duration
from sightline_core.outputs.times import format_elapsed
from sightline_core.quantities import count_of


def _describe_overdue(project: Project, match: Match, limit: int) -> str:
    """Return how it exceeds a limit; empty if it does not."""
    if match.since is None:
        return "no earlier scan shows that it is new"
    age = count_days(match.since, project.now) * DAY
    return (
        f"known for up to {format_elapsed(age, precise=True)}; the limit is {format_duration(limit)}"
        if age > limit
        else ""
    )


def _list_matches(project: Project) -> list[tuple[str, Match]]:
    return [(product, match) for product, scan in project.once(read_scans).items() for match in scan.matches]


def _conclude(project: Project, name: str, summary: str, problems: Sequence[Objection], **facts: Any) -> Result:
    """Return a result that names what was scanned, and first says why a scan proves nothing."""
    scans = project.once(read_scans)
    unbound = [problem for scan in scans.values() for problem in bind(project, scan.origin)]
    for scan in scans.values():
        if scan.database:
            unbound += check_time(project, f"the database of {scan.file}", scan.database)
        elif scan.scanner not in {"trivy", "pip-audit"}:
            unbound.append(f"{scan.file} does not say when its database was built")
    scanned = ", ".join(f"{product} (scanned: {scan.target or 'not named'})" for product, scan in scans.items())
    return conclude(project, name, f"{summary}: {scanned}", [*unbound, *problems], **facts)


@check(
    "vulnerability-scans",
    "Every product was recently scanned with current data on vulnerabilities",
    controls={
        "ssdf:RV.1.1": "Public advisories were recently matched against the components of each named product.",
        "samm:O-EM-3-B": "The patch level of each product's components is monitored.",
        "iso27001:A.8.8": "Information about vulnerabilities in the software in use is obtained in time.",
    },
    fix="Scan each product on a schedule, with `sightline sbom scan --update`, grype or trivy.",
)
def check_scans(project: Project) -> Result:
    """Check the time of each latest scan, and of its database."""
    scans = project.once(read_scans)
    facts = {product: f"{scan.scanner} at {describe_time(scan.time)}" for product, scan in scans.items()}
    return _conclude(project, "vulnerability-scans", count_of(len(scans), "product"), [], scans=facts)


@check(
    "vulnerability-triage",
    "Serious vulnerabilities are assessed in time",
    controls={
        "ssdf:RV.2.1": "Each serious vulnerability in the scans has a VEX statement, or is still new.",
        "samm:I-DM-2-A": "Vulnerabilities in components are rated, and the serious ones assessed within a set time.",
        "iso27001:A.8.8": "No serious vulnerability in the scans has waited too long for an evaluation.",
    },
    fix="Add an OpenVEX statement with the status `affected`, `not_affected` or `fixed`, or update the package.",
)
def check_triage(project: Project) -> Result:
    """Demand a decision on each vulnerability of critical, high or unknown severity."""
    matches, problems = [pair for pair in _list_matches(project) if pair[1].is_open], []
    serious = [(product, match) for product, match in matches if match.severity in {"critical", "high", "unknown"}]
    limit = project.development.vulnerabilities.deadlines.triage
    for product, match in serious:
        if match.status != "affected" and (late := _describe_overdue(project, match, limit)):
            problems.append(f"{match.names[0]}: not assessed for {match.package} of {product}; {late}")
    return _conclude(project, "", f"{len(serious)} open of critical, high or unknown severity", problems)


@check(
    "vulnerability-deadlines",
    "No vulnerability is open beyond the deadline of its severity",
    controls={
        "ssdf:RV.2.2": "No vulnerability in the latest scans is open past the deadline of its severity.",
        "ssdf:PW.4.4": "The scanned components have no known vulnerability that is overdue.",
        "samm:I-DM-3-A": "No open vulnerability in the scanned components is past its deadline.",
        "samm:I-SB-2-B": "No scanned dependency has a vulnerability that is overdue.",
        "iso27001:A.8.8": "No vulnerability that the latest scans list is overdue.",
    },
    fix="Update the package, state in VEX why the product is not affected, or accept the risk until a date.",
)
def check_deadlines(project: Project) -> Result:
    """Compare the age of each open vulnerability with its deadline."""
    matches, deadlines = _list_matches(project), project.development.vulnerabilities.deadlines
    problems = [
        Problem(
            match.names[0],
            f"{match.severity} in {match.package} of {product}; {late}",
            "" if match.is_open else f"{match.status} by VEX",
        )
        for product, match in matches
        if (late := _describe_overdue(project, match, deadlines.find(match.severity)))
    ]
    severities = Counter(match.severity for _, match in matches if match.is_open)
    return _conclude(
        project,
        "vulnerability-deadlines",
        f"{severities.total()} open, {len(matches) - severities.total()} ruled out by VEX",
        problems,
        open=dict(severities),
        deadlines={name: format_duration(deadlines.find(name)) for name in SEVERITIES},
    )
