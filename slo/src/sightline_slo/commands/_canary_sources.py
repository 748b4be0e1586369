"""Where `sightline canary` finds SLOs: in Datadog, and in the specs for Prometheus."""

import os
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.console import Console
from sightline_core.project.discovery import find_project
from sightline_slo.canary.indicators import Indicator
from sightline_slo.canary.prometheus import PrometheusSource
from sightline_slo.commands._options import parse_variables
from sightline_slo.commands._prometheus_selection import find_slos
from sightline_slo.commands._slo_selection import Selection, select
from sightline_slo.status.model import SloStatus

if TYPE_CHECKING:
    from sightline_slo.canary.datadog import DatadogSource


@dataclass(frozen=True, slots=True)
class SourceOptions:
    """The options that say which SLOs are meant."""

    specs: tuple[str, ...]
    variables: tuple[str, ...]
    project: str | None
    env: str | None
    prometheus: str | None

    def select(self) -> Selection:
        """Return what they select. Outside a project, `--env` is the tag `env`.

        Raises:
            SightlineError: the project file is invalid, or the options do not fit it.
        """
        in_project = find_project() or (self.specs and find_project(Path(self.specs[0])))
        if self.env and not in_project:
            return select(self.specs, (*self.variables, f"env={self.env}"), self.project, None, self.prometheus)
        selection = select(self.specs, self.variables, self.project, self.env, self.prometheus)
        selection.choice.require_one()
        return selection


def find_env_tag(selection: Selection) -> str:
    """Return the `${env}` of the options, else that of the environment; empty if there is none."""
    only = selection.choice.only
    return {**(only.variables if only else {}), **parse_variables(selection.variables)}.get("env", "")


def open_sources(selection: Selection, console: Console) -> Callable[[], list[Indicator]]:
    """Return a function that lists the SLOs of all services. Those of Prometheus are read now, and Datadog's then.

    Raises:
        SightlineError: a source is not configured or did not answer, or the specs have errors.
    """
    env = find_env_tag(selection)
    from_specs = list(_list_prometheus(selection, env, console))
    if not selection.reads_datadog:
        return lambda: from_specs
    datadog = _open_datadog(env)
    declared = {status.key for status in selection.list_declared(console)} if selection.specs else None

    def place(status: SloStatus) -> SloStatus | None:
        if selection.owner not in {None, status.project} or (declared is not None and status.key not in declared):
            return None
        return selection.place(status)

    return lambda: [*datadog.list_indicators(place), *from_specs]


def _open_datadog(env: str) -> DatadogSource:
    # Loaded here, because Prometheus needs no client for Datadog.
    from sightline_datadog import settings
    from sightline_datadog.sites import find_app
    from sightline_datadog.transport import ClientTransport
    from sightline_slo.canary.datadog import LATE_S, LOCAL_LATE_S, DatadogSource

    target = settings.resolve(os.environ)
    if target.local:
        return DatadogSource(ClientTransport(target), target.describe(), LOCAL_LATE_S, env, target.host)
    app = find_app(target.host, os.environ.get("DD_SITE", ""))
    return DatadogSource(ClientTransport(target), target.describe(), LATE_S, env, app)


def _list_prometheus(selection: Selection, env: str, console: Console) -> Iterator[Indicator]:
    for found in find_slos(selection, console, int(time.time())):
        source = PrometheusSource(found.api, env)
        for spec in found.specs:
            recorded = [slo for slo in found.slos if slo.spec is spec]
            if len(recorded) > 1:
                recorded = [slo for slo in recorded if slo.describe().env == env.lower()]
            yield source.make_indicator(spec, recorded[0].external_labels if len(recorded) == 1 else ())
        known = {spec.key for spec in found.specs}
        for status in (slo.describe() for slo in found.slos if slo.key not in known):
            problem = "its queries are not known; use --specs"
            yield Indicator(status.key, status.place, frozenset({status.service}), source, problem=problem)
