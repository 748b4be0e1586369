"""Compares what a service sends with dashboards, for `sightline dashboards missing`."""

import time
from collections.abc import Sequence

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_dashboards._discovery.coverage import list_uses
from sightline_dashboards._discovery.survey import Findings, Survey
from sightline_dashboards.service import Service
from sightline_datadog.documents import Document
from sightline_datadog.session import open_session


def report_missing(service: Service, documents: Sequence[Document], console: Console, *, as_json: bool) -> ExitCode:
    """Print the Python of each widget that has data and that the dashboards lack, and return the exit code."""
    session = open_session(console, project="", cache=False)
    shown = list(list_uses([document.body.get("widgets") for document in documents]))
    survey = Survey(session.transport, int(time.time()), service.env, [service.name])
    findings = survey.propose(service.name, shown=shown)
    if as_json:
        missing = [
            {"group": proposal.group, "title": proposal.build(service).definition["title"], "python": proposal.write()}
            for proposal in findings.proposals
        ]
        data = {"service": service.name, "env": service.env, "missing": missing}
        remarks = {"empty": findings.empty, "omitted": findings.omitted, "unchecked": findings.unchecked}
        console.out(dumps(envelope(data | remarks)), end="")
    else:
        for proposal in findings.proposals:
            console.out_lines(f"{proposal.write()}  # {proposal.group}")
    findings.explain(service.name, console)
    return _conclude(findings, service, console)


def _conclude(findings: Findings, service: Service, console: Console) -> ExitCode:
    if findings.proposals:
        console.note("add the lines to a group; `service` is a `sightline_dashboards.service.Service`")
    if findings.unchecked:
        return ExitCode.ERROR
    if findings.proposals or findings.omitted:
        return ExitCode.FAILED
    if not findings.has_metrics:
        console.error(f"service:{service.name} has no metrics in env:{service.env} in the last day; check both names")
        return ExitCode.NOTHING
    console.note(f"the dashboards lack nothing of {service.name} in env:{service.env}")
    return ExitCode.OK
