"""The incidents and Sigma matches in the state, each in its latest revision."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, TypeVar

import msgspec

from sightline_secops.model.incidents import Incident
from sightline_secops.sigma.matches import LEVELS, Match

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_secops.runtime.state import State

Finding = Incident | Match
MAX_FINDINGS = 100_000
"""Of more findings, the oldest are deleted."""

_F = TypeVar("_F", Incident, Match)
_KINDS: dict[str, type[Any]] = {"Incident": Incident, "Match": Match}


def rate_urgency(finding: Finding) -> int:
    """Return 0 if it does not notify, and more for each severity from `medium` up."""
    if isinstance(finding, Match):
        return max(LEVELS.index(finding.level) - 1, 0)
    return LEVELS.index(finding.severity) - 1 if finding.status == "raised" else 0


def save_finding(state: State, finding: Finding) -> bool:
    """Replace a finding by its new revision; return whether it is more urgent than all earlier ones."""
    row = state.database.execute("SELECT urgency FROM findings WHERE id = ?", (finding.id,)).fetchone()
    before, now = int(row[0]) if row else 0, rate_urgency(finding)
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


def list_findings(state: State, kind: type[_F], *, actor: str | None = None, unshown: bool = False) -> Iterator[_F]:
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


def delete_oldest(state: State) -> None:
    """Keep `MAX_FINDINGS` findings."""
    (count,) = state.database.execute("SELECT count(*) FROM findings").fetchone()
    if count > MAX_FINDINGS:
        oldest = "SELECT id FROM findings ORDER BY start LIMIT ?"
        state.database.execute(f"DELETE FROM findings WHERE id IN ({oldest})", (count - MAX_FINDINGS,))  # noqa: S608 - a constant
        state.database.execute("DELETE FROM outbox WHERE id NOT IN (SELECT id FROM findings)")
