"""Where the watcher gets causes: from Datadog's trace metrics, or from the spans of the local backend."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from typing import ClassVar, Protocol

import msgspec

from sightline_core.errors import SightlineError
from sightline_datadog.sync.responses import extract
from sightline_datadog.transport_protocol import Transport
from sightline_investigation.alert_groups import Alert, AlertList, Group
from sightline_investigation.change_events import list_events
from sightline_investigation.model import Event, Report, Window
from sightline_investigation.sources.datadog.api import Api
from sightline_investigation.sources.datadog.deployments import read_changes
from sightline_investigation.sources.datadog.investigation import add_context, explain
from sightline_investigation.sources.datadog.kpis import read_losses
from sightline_investigation.sources.local import resolve_links


class CauseSource(Protocol):
    """The telemetry that explains alerts."""

    delay_ms: ClassVar[int]
    """From an alert until the data covers it."""
    retry_ms: ClassVar[int]
    """Until there is new data to compare."""
    patience_ms: ClassVar[int]
    """How long a doubtful answer may delay the first message."""

    def explain(self, alerts: Sequence[Alert], env: str, now: int) -> list[Group]:
        """Group alerts by their cause. Raises a `SightlineError` if the telemetry cannot be read."""

    def complete(self, report: Report) -> Report:
        """Return a report with what only a message needs."""

    def add_losses(self, report: Report, kpis: Sequence[str]) -> Report:
        """Return a report with what is known of these KPIs."""

    def list_deployments(self, env: str, services: Sequence[str], window: Window) -> list[Event]:
        """Return the known deployments and changes of services."""

    def link_monitor(self, monitor: int) -> str:
        """Return the address of an alert's page; empty if it is not known."""


@dataclass(frozen=True, slots=True)
class DatadogSource:
    """Compares trace metrics. `app` is the address for browsers, and empty if that is not known."""

    transport: Transport
    app: str
    delay_ms: ClassVar[int] = 90_000
    """The analysis leaves out the last 60 to 90 seconds."""
    retry_ms: ClassVar[int] = 30_000
    patience_ms: ClassVar[int] = 90_000
    incomplete_ms: ClassVar[int] = 0
    """The end of a report's window in which points of KPIs may still be on their way."""

    def explain(self, alerts: Sequence[Alert], env: str, now: int) -> list[Group]:
        """Group alerts by their cause.

        Raises:
            SightlineError: the API does not answer.
        """
        return explain(Api(self.transport), alerts, env, now)

    def complete(self, report: Report) -> Report:
        """Return a report with what only a message needs: examples and links, as far as they are had."""
        with suppress(SightlineError):
            return add_context(Api(self.transport), self.app, report)
        return report

    def add_losses(self, report: Report, kpis: Sequence[str]) -> Report:
        """Return a report with a loss or a gap for each KPI."""
        return read_losses(self.transport, report, kpis, report.window.end - self.incomplete_ms)

    def list_deployments(self, env: str, services: Sequence[str], window: Window) -> list[Event]:
        """Return the deployments and changes of services; none if the API does not answer."""
        with suppress(SightlineError):
            changes = read_changes(Api(self.transport), env, window)
            return list_events(change for change in changes if change.service in {*services, ""})
        return []

    def link_monitor(self, monitor: int) -> str:
        """Return the address of a monitor's page."""
        return self.app and f"{self.app}/monitors/{monitor}"


@dataclass(frozen=True, slots=True)
class LocalSource(DatadogSource):
    """Lets the local backend compare its spans. It has the rest of Datadog's API, too."""

    delay_ms: ClassVar[int] = 3000
    retry_ms: ClassVar[int] = 15_000
    patience_ms: ClassVar[int] = 60_000
    incomplete_ms: ClassVar[int] = 10_000

    def explain(self, alerts: Sequence[Alert], env: str, now: int) -> list[Group]:  # noqa: ARG002 - it has its own clock
        """Group alerts by their cause, with the code of the console."""
        answer = self.transport.request("POST", "/api/local/v1/incidents", body=asdict(AlertList(env, tuple(alerts))))
        groups = extract(answer, lambda body: msgspec.convert(body["groups"], list[Group]), "investigate the alerts")
        return [replace(group, report=resolve_links(group.report, self.app)) for group in groups]

    def complete(self, report: Report) -> Report:
        """Return the report, which is complete."""
        return report

    def link_monitor(self, monitor: int) -> str:
        """Return the address of a monitor's page in the console."""
        return f"{self.app}/#/monitors/{monitor}"
