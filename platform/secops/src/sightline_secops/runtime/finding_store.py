"""The incidents and Sigma matches in the state, each in its latest revision, and the outbox of those to send."""

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

import msgspec

from sightline_secops.model.incidents import Incident
from sightline_secops.runtime.limits import DEFAULTS
from sightline_secops.sigma.matches import LEVELS, Match

if TYPE_CHECKING:
    from sightline_secops.runtime.state import State

Finding = Incident | Match
"""Of more findings, the oldest are deleted."""

_KINDS: dict[str, type[Any]] = {"Incident": Incident, "Match": Match}

Channel = Literal["console", "logs", "events"]
HISTORY_S = 18 * 3600
"""What ended this long before a state was created is not sent to Datadog: old logs must not page anybody."""


def _rate_urgency(finding: Finding) -> int:
    """Return 0 if it does not notify, and more for each severity from `medium` up and for each grave action."""
    if isinstance(finding, Match):
        return max(LEVELS.index(finding.level) - 1, 0)
    # A grave action outweighs any fall in severity.
    urgency = LEVELS.index(finding.severity) - 1 + len(LEVELS) * len(finding.grave)
    return urgency if finding.status == "raised" else 0


def save_finding(state: State, finding: Finding) -> bool:
    """Replace a finding by its new revision; return whether it is more urgent than all earlier ones."""
    row = state.database.execute("SELECT urgency FROM findings WHERE id = ?", (finding.id,)).fetchone()
    before, now = int(row[0]) if row else 0, _rate_urgency(finding)
    state.database.execute(
        "INSERT INTO findings VALUES (:id, :kind, :revision, :actor, :start, :urgency, 0, :body) ON CONFLICT DO UPDATE "
        "SET revision = :revision, start = :start, urgency = :urgency, body = :body, shown = 0",
        {
            "id": finding.id,
            "kind": type(finding).__name__,
            "revision": finding.revision,
            "actor": finding.actor,
            "start": finding.start,
            "urgency": max(before, now),
            "body": msgspec.json.encode(finding),
        },
    )
    return now > before


def read_finding(state: State, name: str) -> Finding | None:
    """Return the finding with this ID."""
    row = state.database.execute("SELECT kind, body FROM findings WHERE id = ?", (name,)).fetchone()
    return msgspec.json.decode(row[1], type=_KINDS[row[0]]) if row else None


def list_findings[F: (Incident, Match)](
    state: State, kind: type[F], *, actor: str | None = None, unshown: bool = False
) -> Iterator[F]:
    """Yield findings in order of time: all, those of an actor, or those that changed since `mark_shown`."""
    where = " AND NOT shown" if unshown else ""
    if actor is not None:
        where += " AND actor = :actor"
    query = f"SELECT body FROM findings WHERE kind = :kind{where} ORDER BY start, id"  # noqa: S608 - only constants
    for (body,) in state.database.execute(query, {"kind": kind.__name__, "actor": actor}):
        yield msgspec.json.decode(body, type=kind)


def list_ids(state: State) -> list[str]:
    """Return the IDs of all findings."""
    return [name for (name,) in state.database.execute("SELECT id FROM findings")]


def list_actors(state: State) -> list[str]:
    """Return the actors of all findings."""
    return [name for (name,) in state.database.execute("SELECT DISTINCT actor FROM findings WHERE actor != ''")]


def mark_shown(state: State) -> None:
    """Note that the user has seen all findings."""
    state.database.execute("UPDATE findings SET shown = 1 WHERE NOT shown")


def delete_oldest(state: State, max_findings: int = DEFAULTS["max_findings"]) -> int:
    """Keep `max_findings` findings, and return how many were deleted. Those that are about to notify go last."""
    (count,) = state.database.execute("SELECT count(*) FROM findings").fetchone()
    if count > max_findings:
        waiting = "SELECT id FROM outbox WHERE notify AND channel != 'console'"
        oldest = f"SELECT id FROM findings ORDER BY id IN ({waiting}), start LIMIT ?"  # noqa: S608 - a constant
        state.database.execute(f"DELETE FROM findings WHERE id IN ({oldest})", (count - max_findings,))  # noqa: S608 - a constant
        state.database.execute("DELETE FROM outbox WHERE id NOT IN (SELECT id FROM findings)")
    return max(0, int(count) - max_findings)


class Item(NamedTuple):
    """A finding that waits, and whether it is to notify."""

    finding: Finding
    notify: bool


class Outbox:
    """The findings that still have to be sent. Each waits at most once for a channel, so an outage fills nothing."""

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
            return [Item(finding, notify > 0) for name, notify in rows if (finding := read_finding(self._state, name))]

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
