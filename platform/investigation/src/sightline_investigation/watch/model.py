"""The watcher's messages, and the state that it keeps across restarts. Times are Unix milliseconds."""

from dataclasses import dataclass, field
from typing import Literal

from sightline_investigation.alert_groups import Alert
from sightline_investigation.model import Cause, Event, Report, Summary

Key = tuple[int, str]
"""The ID of a monitor, and the name of one of its groups."""
MessageKind = Literal["opened", "changed", "recovered", "closed", "test"]
OK = "OK"
GONE = "no longer listed"
"""The status of a group that Datadog has dropped, or whose monitor is deleted or not watched any more."""


@dataclass(frozen=True, slots=True)
class Link:
    """An HTTP address. That of a trigger comes from outside, and may have any characters."""

    label: str
    link: str


@dataclass(frozen=True, slots=True)
class Message:
    """What is printed and sent; `asdict(message)` is its JSON. All strings but links may hold text from telemetry.

    Attributes:
        id: the same if a message is sent again.
        kind: `closed` ends an incident whose alerts have stopped, but are not all known to be OK, or whose cause
            still makes another alert fire.
        text: has a line for each part of the summary, and one for the error.
        timeline: only in the last message.
        summary: in all but the last message.
        evidence: further lines, which no chat shows.
    """

    id: str
    incident: str
    kind: MessageKind
    at: int
    env: str
    title: str
    text: str
    links: tuple[Link, ...]
    cause: Cause | None
    alerts: tuple[Alert, ...]
    timeline: tuple[Event, ...] = ()
    summary: Summary | None = None
    evidence: tuple[str, ...] = ()


@dataclass(slots=True)
class TrackedAlert:
    """An alert with its last known status.

    Attributes:
        fired_at: when it began, in Unix seconds by the server's clock; 0 if that is not known.
        ended_at: when it stopped firing.
        first_checked_at: when it was first investigated.
        suspect: the cause that its last investigation named, while it has no incident.
    """

    alert: Alert
    status: str
    fired_at: int = 0
    ended_at: int | None = None
    first_checked_at: int | None = None
    checked_at: int = 0
    suspect: str = ""

    @property
    def key(self) -> Key:
        """What identifies it among the groups of all monitors."""
        return self.alert.monitor, self.alert.group


@dataclass(slots=True)
class Incident:
    """Alerts with one cause, and what has been said about them.

    Attributes:
        report: that of the last message, with at most one cause.
        suspect: another cause that the last investigation named.
        messages: how many it has had.
        shared_cause: the cause that its last investigation named, if another incident has announced that one.
    """

    id: str
    env: str
    alerts: list[TrackedAlert]
    report: Report
    opened_at: int
    checked_at: int
    suspect: str = ""
    messages: int = 0
    timeline: list[Event] = field(default_factory=list)
    shared_cause: str = ""

    @property
    def cause(self) -> Cause | None:
        """The cause that the last message named."""
        return next(iter(self.report.causes), None)


@dataclass(slots=True)
class QueuedMessage:
    """A message that some receiver still lacks.

    Attributes:
        delivered: the IDs of the other receivers.
        unanswered: the IDs of the receivers that were sent it, and did not answer.
    """

    message: Message
    delivered: set[str] = field(default_factory=set)
    unanswered: set[str] = field(default_factory=set)


@dataclass(slots=True)
class State:
    """All that a restart needs.

    Attributes:
        host: the API that has the alerts.
        pending: the alerts without an incident.
        seen: when the recent alerts began, in Unix seconds by the server's clock, by monitor and group. It is None
            before the first poll, and in the state of version 0.4.0.
    """

    version: Literal[1] = 1
    host: str = ""
    polled_at: int | None = None
    pending: list[TrackedAlert] = field(default_factory=list)
    incidents: list[Incident] = field(default_factory=list)
    outbox: list[QueuedMessage] = field(default_factory=list)
    seen: dict[int, dict[str, int]] | None = None
