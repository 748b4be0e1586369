"""Polls the monitors, and turns their alerts into messages."""

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from sightline_core.http_client import without_credentials
from sightline_core.http_client.retry_policy import ONCE
from sightline_datadog.monitor_groups import GroupState, is_paging
from sightline_datadog.sites import find_app
from sightline_datadog.transport import ClientTransport
from sightline_investigation.alert_groups import Alert
from sightline_investigation.metrics.analysis import abridge
from sightline_investigation.sources.choice import choose_server
from sightline_investigation.sources.datadog.api import TIMEOUT_S
from sightline_investigation.sources.local import TIMEOUT_S as LOCAL_TIMEOUT_S
from sightline_investigation.watch.incidents import Tracker
from sightline_investigation.watch.model import Key, Message, State
from sightline_investigation.watch.monitors import MonitorReader, Selection
from sightline_investigation.watch.request_limits import LimitedTransport
from sightline_investigation.watch.sources import DatadogSource, LocalSource


class AlertFeed(Protocol):
    """The alerts to watch. Its methods raise `SightlineError` if they cannot be read."""

    @property
    def problem(self) -> str | None:
        """Why the last poll, if it was quiet, does not show that all is well."""

    def read_states(self) -> dict[Key, GroupState]:
        """Return the state of each watched group."""

    def describe(self, states: Sequence[GroupState], now: int) -> Iterator[Alert]:
        """Yield the alerts of groups."""


@dataclass(frozen=True, slots=True)
class Watcher:
    """Reads monitors and telemetry. It writes nothing, and sends nothing. Only Datadog's API has a `transport`."""

    transport: LimitedTransport | None
    monitors: AlertFeed
    tracker: Tracker
    note: Callable[[str], None]

    def update(self, now_ms: int) -> list[GroupState]:
        """Poll once, and leave the messages in the state's outbox. Return the groups that are watched.

        Raises:
            SightlineError: the monitors cannot be read; the state is unchanged.
        """
        groups = self.monitors.read_states()
        new = list(self.monitors.describe(self.tracker.find_new(groups), now_ms))
        self.tracker.correct(self.monitors.describe(self.tracker.find_unread(groups), now_ms))
        if new:
            self.note(f"waiting for telemetry about {abridge([alert.name for alert in new])}")
        self.tracker.update(groups, new, now_ms)
        return list(groups.values())

    def poll(self, now_ms: int) -> list[Message]:
        """Like `update`, but take the messages from the outbox."""
        self.update(now_ms)
        outbox = self.tracker.state.outbox
        messages = [queued.message for queued in outbox]
        outbox.clear()
        return messages


def connect(
    environ: Mapping[str, str],
    *,
    source: str | None = None,
    select: Selection | Callable[[Mapping[str, Any]], bool] = is_paging,
    state: State | None = None,
    warn: Callable[[str], None] = lambda _text: None,
    note: Callable[[str], None] = lambda _text: None,
) -> Watcher:
    """Return a watcher of the server that `sightline investigate` would ask.

    Raises:
        SightlineError: the variables do not describe a server.
    """
    source, target = choose_server(source, environ)
    is_local = source == "local"
    # The next poll is the retry.
    client = ClientTransport(target, timeout_s=LOCAL_TIMEOUT_S if is_local else TIMEOUT_S, retry=ONCE)
    transport = LimitedTransport(client, time.time)
    causes: DatadogSource
    if is_local:
        causes = LocalSource(transport, without_credentials(target.host))
    else:
        site = environ.get("DD_SITE") or environ.get("DATADOG_SITE", "")
        causes = DatadogSource(transport, find_app(target.host, site))
    selection = select if isinstance(select, Selection) else Selection(matches=select)
    monitors = MonitorReader(transport, selection, target.local)
    return Watcher(transport, monitors, Tracker(state or State(), causes, warn), note)
