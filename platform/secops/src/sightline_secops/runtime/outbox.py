"""Which findings still have to be sent where. Each waits at most once for a channel, so an outage fills nothing."""

from __future__ import annotations

from typing import TYPE_CHECKING, Literal, NamedTuple

from sightline_secops.model.incidents import Incident
from sightline_secops.runtime.findings import read_finding

if TYPE_CHECKING:
    from collections.abc import Iterable

    from sightline_secops.runtime.findings import Finding
    from sightline_secops.runtime.state import State

Channel = Literal["console", "logs", "events"]
HISTORY_S = 18 * 3600
"""What ended this long before a state was created is not sent to Datadog: old logs must not page anybody."""


class Item(NamedTuple):
    """A finding that waits, and whether it is to notify."""

    finding: Finding
    notify: bool


class Outbox:
    """The outbox of a state."""

    def __init__(self, state: State) -> None:
        self._state = state
        self._database = state.database

    def add(self, finding: Finding, *, notify: bool, datadog: bool) -> None:
        """Add a revision. Incidents always wait for the console, so that one that is connected later gets them."""
        channels: list[Channel] = ["console"] if isinstance(finding, Incident) else []
        if datadog and finding.end >= self._state.read_note("created") - HISTORY_S:
            channels += ["logs", "events"] if notify else ["logs"]
        for channel in channels:
            self.put(channel, Item(finding, notify))

    def peek(self, channel: Channel, limit: int) -> list[Item]:
        """Return the next items, first those that notify."""
        query = "SELECT id, notify FROM outbox WHERE channel = ? ORDER BY notify = 0, rowid LIMIT ?"
        self._database.execute("BEGIN")
        with self._database:
            rows = self._database.execute(query, (channel, limit)).fetchall()
            return [Item(found, notify > 0) for name, notify in rows if (found := read_finding(self._state, name))]

    def remove(self, channel: Channel, items: Iterable[Item]) -> None:
        """Remove items. A revision that was added since `peek` stays, and notifies only if it asked for that itself."""
        rows = [(channel, item.finding.id, item.finding.revision) for item in items]
        where = "WHERE channel = ? AND id = ?"
        with self._state.change():
            self._database.executemany(f"DELETE FROM outbox {where} AND revision <= ?", rows)  # noqa: S608 - a constant
            self._database.executemany(f"UPDATE outbox SET notify = 0 {where} AND notify <= ?", rows)  # noqa: S608 - as above

    def count(self, channels: Iterable[Channel]) -> int:
        """Return how many items wait."""
        counts = dict(self._database.execute("SELECT channel, count(*) FROM outbox GROUP BY channel"))
        return sum(counts.get(channel, 0) for channel in channels)

    def put(self, channel: Channel, item: Item) -> None:
        """Add an item to one channel, which also undoes `remove`."""
        # `notify` is the last revision that asked for a notification, or 0.
        revision = item.finding.revision
        self._database.execute(
            "INSERT INTO outbox VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE "
            "SET revision = max(revision, excluded.revision), notify = max(notify, excluded.notify)",
            (channel, item.finding.id, revision, revision if item.notify else 0),
        )
