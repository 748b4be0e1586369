"""A watcher of Alertmanager's pages, with causes from Jaeger. Only it needs the analysis of spans loaded."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import ClassVar

from sightline_core.errors import SightlineError
from sightline_core.project.choice import Choice
from sightline_core.quantities import count_of
from sightline_investigation.alert_groups import Alert, Group
from sightline_investigation.model import Event, Report, Window
from sightline_investigation.sources.jaeger import investigation as jaeger
from sightline_investigation.sources.jaeger.pages import list_keys
from sightline_investigation.sources.jaeger.stack import Stack, open_stack
from sightline_investigation.sources.prometheus.alertmanager import NAME_ALERTMANAGER
from sightline_investigation.watch.alertmanager_pages import AlertmanagerPages
from sightline_investigation.watch.incidents import Tracker
from sightline_investigation.watch.model import State
from sightline_investigation.watch.watcher import Watcher


@dataclass(frozen=True, slots=True)
class PageSelection:
    """The alerts to watch in Alertmanager: the pages of some environments, or their alerts with all `tags`."""

    stacks: Sequence[Stack]
    tags: Sequence[str]

    @property
    def description(self) -> str:
        """Which they are."""
        if self.tags:
            return f"the alerts with {', '.join(self.tags)}"
        return f"the pages of {count_of(sum(len(stack.slos) for stack in self.stacks), 'SLO')}"

    @property
    def host(self) -> str:
        """The address to which the watcher's state belongs."""
        return self.stacks[0].alertmanagers[0].address

    def connect(self, state: State, warn: Callable[[str], None], note: Callable[[str], None]) -> Watcher:
        """Return a watcher of these alerts. No request is sent."""
        pages = AlertmanagerPages(self.stacks, state, self.tags)
        return Watcher(None, pages, Tracker(state, JaegerSource(self.stacks), warn), note)


def select_pages(tags: Sequence[str], choice: Choice, jaeger: str | None) -> PageSelection:
    """Return the alerts of the chosen environments that have an Alertmanager.

    Raises:
        SightlineError: none has, or as in `open_stack`.
    """
    stacks = [open_stack(choice.project, env, jaeger) for env in choice.environments if env.alertmanagers]
    if not stacks:
        why = "the watcher follows the alerts of a project's Alertmanager"
        raise SightlineError("Alertmanager is not configured", why=why, help=NAME_ALERTMANAGER)
    return PageSelection(stacks, tags)


@dataclass(frozen=True, slots=True)
class JaegerSource:
    """A `CauseSource` that compares the traces of some environments. It has no KPIs or deployments."""

    stacks: Sequence[Stack]
    delay_ms: ClassVar[int] = jaeger.ARRIVAL_MS
    retry_ms: ClassVar[int] = 30_000
    patience_ms: ClassVar[int] = 60_000

    def explain(self, alerts: Sequence[Alert], env: str, now: int) -> list[Group]:
        """Group alerts by their cause.

        Raises:
            SightlineError: Jaeger does not answer, and Prometheus tells no impact either.
        """
        stack = next((stack for stack in self.stacks if stack.env == env), None)
        if stack is None:
            raise SightlineError(f"the environment `{env}` is no longer watched")
        slos = list_keys(stack, alerts)
        try:
            return jaeger.explain(stack, alerts, now, slos)
        except SightlineError as error:
            report = jaeger.count_impact(stack, alerts, now, slos, error.describe())
            if report is None:
                raise
            return [Group(tuple(range(len(alerts))), report)]

    def complete(self, report: Report) -> Report:
        """Return the report, which is complete."""
        return report

    def add_losses(self, report: Report, kpis: Sequence[str]) -> Report:  # noqa: ARG002
        """Return the report."""
        return report

    def list_deployments(self, env: str, services: Sequence[str], window: Window) -> list[Event]:  # noqa: ARG002
        """Return nothing."""
        return []

    def link_monitor(self, monitor: int) -> str:  # noqa: ARG002
        """Return the address of Alertmanager's alerts, if all environments have the same."""
        links = {first.link for stack in self.stacks for first in stack.alertmanagers[:1]}
        return links.pop() if len(links) == 1 else ""
