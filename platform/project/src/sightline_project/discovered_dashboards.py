"""Finds the widgets of the dashboards that `sightline init --discover` is about to write."""

import os
import time
from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.project.model import Project
from sightline_core.quantities import count_of
from sightline_dashboards._discovery.survey import Survey
from sightline_project.scaffold import Service, find_folder, name_dashboard

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_datadog.session import Session

MAX_SERVICES = 25
"""Each needs a list of metrics, of which Datadog allows the whole organisation 100 an hour."""


def add_proposals(
    services: Sequence[Service], project: Project, env: str, session: Session, console: Console
) -> tuple[list[Service], list[str]]:
    """Return the services with the widgets that have data, and a sentence for all that could not be checked."""
    folder = find_folder(project, "dashboards")
    new = [service for service in services if folder and not os.path.lexists(name_dashboard(folder, service))]
    if not new:
        return list(services), []
    survey = Survey(session.transport, int(time.time()), env, [service.service for service in new[:MAX_SERVICES]])
    surveyed = {}
    unchecked = []
    for service in new[:MAX_SERVICES]:
        findings = survey.propose(service.service, service.operation)
        findings.explain(service.service, console)
        unchecked += [f"{service.service}: {sentence}" for sentence in findings.unchecked]
        surveyed[service.name] = replace(service, proposals=findings.proposals)
    if beyond := ", ".join(service.service for service in new[MAX_SERVICES:]):
        unchecked.append(f"{beyond}: the limit is {count_of(MAX_SERVICES, 'service')}")
        console.warn(f"only basic dashboards for {unchecked[-1]}; `sightline dashboards missing` shows the rest")
    return [surveyed.get(service.name, service) for service in services], unchecked
