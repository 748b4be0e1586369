"""Checks that security events are recorded, noticed and triaged."""

import math
from collections import Counter
from contextlib import closing, suppress
from dataclasses import dataclass
from typing import Any

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.binding import require_coverage
from sightline_compliance.collectors.operations.datadog import find_settings, query_metric
from sightline_compliance.project.model import Project, require
from sightline_compliance.project.time_values import DAY
from sightline_core.durations import format_duration
from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient
from sightline_core.quantities import count_of

_TRIAGE_DAYS = 30
"""For how long a late verdict counts. An incident without a verdict counts whatever its age."""
_MAX_CLOCK_OFFSET_S = 1.0
_NTP_WINDOW_S = 3600
"""The Agent asks its NTP servers every 15 minutes."""


@dataclass(frozen=True, slots=True)
class _Incident:
    """An incident of the console; `triaged_at` is None without a verdict."""

    id: str
    status: str
    received_at: float
    triaged_at: float | None
    verdict: str


@check(
    "audit-logs-arrive",
    "Running system: records of every audit log have arrived lately",
    controls={
        "iso27001:A.8.15": "The logs are really produced, and delivered to a central place.",
        "samm:O-IM-1-A": "The logs are available for the detection of incidents.",
    },
    fix="Find out where the records stop: at their source, in the shipper or at the intake.",
    declared="only the project says that these queries count the records of its audit logs",
    max_age="2d",
)
def check_logs(project: Project) -> Result:
    """Run the query of each log."""
    queries = require(find_settings(project).audit_logs, "operations.datadog.audit_logs")
    window = project.operations.limits.silence
    totals = {name: sum(map(sum, query_metric(project, query, window).values())) for name, query in queries.items()}
    problems = [f"nothing of {name} arrived in {format_duration(window)}" for name, sum_ in totals.items() if sum_ <= 0]
    facts = {name: {"query": query, "sum": totals[name]} for name, query in queries.items()}
    return Result(f"{count_of(len(queries), 'audit log')}, in the last {format_duration(window)}", problems, facts)


@check(
    "clocks-synchronised",
    "Running system: the clock of every host that reports is within a second of its NTP servers",
    controls={"iso27001:A.8.17": "The measured offsets show that the hosts' logs can be put in order."},
    fix="Check the time service of the host, and that the Agent reaches its NTP servers.",
    max_age="2d",
)
def check_clocks(project: Project) -> Result:
    """Check the last offset of each host."""
    settings = find_settings(project)
    require(settings.clocks, "operations.datadog.clocks")
    series = query_metric(project, f"avg:ntp.offset{{env:{settings.env}}} by {{host}}", _NTP_WINDOW_S)
    offsets = {scope: abs(values[-1]) for scope, values in series.items()}
    problems = [
        f"{scope} is off by {offset:.1f} s" for scope, offset in offsets.items() if offset > _MAX_CLOCK_OFFSET_S
    ]
    if not offsets:
        problems.append(f"no host of env:{settings.env} reports ntp.offset")
    return Result(count_of(len(offsets), "host"), problems, {"largest_offset_s": max(offsets.values(), default=None)})


@check(
    "detector-running",
    "Running system: the anomaly detector runs, reads audit events and has left its shadow mode",
    controls={
        "iso27001:A.8.16": "Audit logs are watched for unusual behaviour all the time.",
        "ssdf:PO.5.1": "Operations in the environment are monitored for attacks.",
        "samm:O-IM-1-A": "Logs are analysed for security incidents.",
        "samm:O-IM-2-A": "Detection is automatic, and correlates the events of each actor.",
    },
    fix="Run `sightline secops watch --datadog` with DD_ENV set to the assessed environment.",
    max_age="2d",
)
def check_detector(project: Project) -> Result:
    """Read the detector's health metrics."""
    settings, window = find_settings(project), project.operations.limits.silence
    require(settings.detector, "operations.datadog.detector")

    from sightline_secops.runtime import health

    scope, lately = f"{{env:{settings.env}}}", f"in the last {format_duration(window)}"
    shadow = query_metric(project, f"max:{health.SHADOW}{scope}", window)
    counts = query_metric(project, f"sum:{health.EVENTS}{scope} by {{log}}.as_count()", window)
    events = {name: round(sum(values)) for name, values in counts.items()}
    problems = []
    if not shadow:
        problems.append(f"no detector has reported {lately}")
    elif any(values[-1] for values in shadow.values()):
        problems.append("the detector is in shadow mode, so only grave actions notify")
    if shadow and not any(events.values()):
        problems.append(f"the detector has read no event {lately}")
    return Result(f"{count_of(sum(events.values()), 'event')} {lately}", problems, {"events": events})


@check(
    "incidents-triaged",
    "Running system: an analyst gave a verdict on every raised security incident in time",
    controls={
        "iso27001:A.5.25": "Each security event was assessed, and the decision is on record.",
        "samm:O-IM-2-A": "What is detected is evaluated by a person.",
        "samm:O-IM-2-B": "Incidents are triaged within a set time.",
    },
    fix="Give a verdict on the console's page Security.",
    max_age="2d",
)
def check_triage(project: Project) -> Result:
    """Check the queue. One that has never had a raised incident shows no triage, so it does not pass."""
    incidents = _read_incidents(project)
    limit, now = project.operations.limits.triage, project.now.timestamp()
    raised = [incident for incident in incidents if incident.status == "raised"]
    problems = [] if raised else ["the console has no incident that was raised: does the detector send them there?"]
    for incident in raised:
        if incident.triaged_at is None:
            if now - incident.received_at > limit:
                problems.append(f"{incident.id} has waited for a verdict for more than {format_duration(limit)}")
        elif incident.triaged_at - incident.received_at > limit and now - incident.triaged_at < _TRIAGE_DAYS * DAY:
            hours = (incident.triaged_at - incident.received_at) / 3600
            problems.append(f"{incident.id} got its verdict after {hours:.1f} hours")
    facts = {
        "statuses": dict(Counter(incident.status for incident in incidents)),
        "verdicts": dict(Counter(incident.verdict for incident in raised)),
    }
    summary = f"{count_of(len(raised), 'raised incident')}; the limit is {format_duration(limit)}"
    recent = sum(now - incident.triaged_at < 365 * DAY for incident in raised if incident.triaged_at is not None)
    return require_coverage(Result(summary, problems, facts), recent, "no incident got a verdict in the last year")


def _read_incidents(project: Project) -> list[_Incident]:
    base = f"{require(project.operations.console, 'operations.console').rstrip('/')}/api/local/v1/security/incidents"
    with closing(HttpClient("the console", help="check `operations.console`", environment_proxy=True)) as client:
        response = client.request("GET", base)
    project.record(f"GET {base}", response.data)
    with suppress(KeyError, TypeError, ValueError, OverflowError):
        if response.ok and isinstance(rows := response.json()["incidents"], list):
            return [_parse_incident(row) for row in rows]
    why = "it is not a list of incidents" if response.ok else f"status {response.status}"
    raise SightlineError("unexpected response of the console", where=base, why=why, help="check `operations.console`")


def _parse_incident(row: Any) -> _Incident:
    triage, received = row["triage"], float(row["received_at"])
    triaged = None if triage is None else float(row.get("first_triaged_at") or triage["at"])
    if triage and row.get("open"):
        # It grew after its verdict, so it has been waiting since its newest event.
        received, triaged, triage = max(float(triage["at"]), float(row["end"])), None, None
    if not math.isfinite(received + (triaged or 0)):
        raise ValueError("not a time")
    return _Incident(
        str(row["id"]), str(row["status"]), received, triaged, str(triage["verdict"]) if triage else "none"
    )
