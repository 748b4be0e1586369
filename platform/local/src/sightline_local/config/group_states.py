"""The states of monitors, their transitions, and events."""

import json
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, fields
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.interface import Group, History
from sightline_datadog.evaluate.state_machine import StateUpdate, worst_group
from sightline_datadog.evaluate.states import GroupState, State, Transition

if TYPE_CHECKING:
    import sqlite3

    from sightline_local.config.database import Database

MAX_TRANSITIONS = 200
MAX_EVENTS = 2000
_COLUMNS = ("state", "since", "at", "reason", "values")
_MEMORY = tuple(field.name for field in fields(GroupState) if field.name not in _COLUMNS)


@dataclass(frozen=True, slots=True)
class Event:
    """An entry of the event stream; `at_ms` in Unix milliseconds."""

    at_ms: int
    title: str
    text: str
    kind: str
    monitor_id: str | None = None
    state: str | None = None
    tags: tuple[str, ...] = ()


class GroupStates:
    """The states of monitors by group. They are stored, so that a restart does not repeat notifications.

    Attributes:
        version: increases when states are saved.
    """

    def __init__(self, database: Database) -> None:
        self._database = database
        self.version = 0

    def of(self, monitor_id: str) -> GroupState | None:
        """Return the state of a monitor's worst group; None before the first evaluation."""
        return worst_group(self.groups(monitor_id))

    def all(self, monitor_ids: Iterable[object] | None = None) -> dict[str, GroupState]:
        """Return the state of the worst group of these monitors, by default of all, by monitor ID."""
        by_monitor = {monitor_id: worst_group(groups) for monitor_id, groups in self.every(monitor_ids).items()}
        return {monitor_id: group_state for monitor_id, group_state in by_monitor.items() if group_state is not None}

    def groups(self, monitor_id: str) -> dict[Group, GroupState]:
        """Return the state of each group of a monitor; a simple monitor has the group `()` only."""
        return self.every([monitor_id]).get(monitor_id, {})

    def every(self, monitor_ids: Iterable[object] | None = None) -> dict[str, dict[Group, GroupState]]:
        """Return the state of each group of these monitors, by default of all, by monitor ID."""
        with self._database.transaction() as db:
            if monitor_ids is None:
                rows = db.execute("SELECT * FROM standing").fetchall()
            else:
                rows = db.execute(
                    "SELECT * FROM standing WHERE monitor_id IN (SELECT value FROM json_each(?))",
                    (json.dumps(list(map(str, monitor_ids))),),
                ).fetchall()
        by_monitor: dict[str, dict[Group, GroupState]] = {}
        for row in rows:
            by_monitor.setdefault(row["monitor_id"], {})[_group(row)] = _group_state(row)
        return by_monitor

    def record(self, updates: Mapping[str, StateUpdate], events: Sequence[Event]) -> None:
        """Save the results of one run, by monitor ID, in one transaction."""
        with self._database.transaction() as db:
            for monitor_id, update in updates.items():
                _save(db, monitor_id, update.group_states)
                sent = {frozenset(told.group) for told in update.notifications if not told.muted}
                for transition in update.transitions:
                    _insert_transition(db, monitor_id, transition, is_sent=_is_sent(transition, sent))
                if update.transitions:
                    db.execute(
                        "DELETE FROM transition WHERE monitor_id = ? AND id NOT IN"
                        " (SELECT id FROM transition WHERE monitor_id = ? ORDER BY id DESC LIMIT ?)",
                        (monitor_id, monitor_id, MAX_TRANSITIONS),
                    )
            for event in events:
                _insert_event(db, event)
            self.version += 1

    def add_event(self, event: Event) -> None:
        """Save an event."""
        with self._database.transaction() as db:
            _insert_event(db, event)

    def delete_history(self, monitor_ids: Iterable[object], tag: str) -> None:
        """Delete the transitions of these monitors, and the events with a tag. Their current states are kept."""
        with self._database.transaction() as db:
            db.executemany("DELETE FROM transition WHERE monitor_id = ?", [(str(key),) for key in monitor_ids])
            db.execute("DELETE FROM event WHERE ? IN (SELECT value FROM json_each(tags))", (tag,))
            self.version += 1

    def transitions(self, monitor_id: str, limit: int = 50) -> list[dict[str, Any]]:
        """Return a monitor's last transitions, newest first."""
        with self._database.transaction() as db:
            rows = db.execute(
                "SELECT * FROM transition WHERE monitor_id = ? ORDER BY id DESC LIMIT ?", (monitor_id, limit)
            ).fetchall()
        return [
            {
                "at": row["at"] * 1000,
                "group": json.loads(row["tags"]),
                "from": row["before"],
                "to": row["after"],
                "reason": row["reason"],
                "values": json.loads(row["facts"]),
                "notified": bool(row["notified"]),
            }
            for row in rows
        ]

    def history(self, monitor_id: str, start: int, end: int) -> History | None:
        """Return the states of a monitor's groups over time, from `start` to `end` (Unix seconds).

        None before the first evaluation. Only the last `MAX_TRANSITIONS` are kept: before the oldest one, a group is
        assumed to have been in its `before` state.
        """
        with self._database.transaction() as db:
            rows = db.execute(
                "SELECT * FROM transition WHERE monitor_id = ? AND at < ? ORDER BY id", (monitor_id, end)
            ).fetchall()
        if not rows:
            # No transition: the state has not changed since the first evaluation.
            kept = {group: state for group, state in self.groups(monitor_id).items() if state.since < end}
            first = min((state.since for state in kept.values()), default=None)
            states_now = {group: [(start, state.state)] for group, state in kept.items()}
            return None if first is None else History(states_now, first)
        states: dict[Group, list[tuple[int, State]]] = {}
        for row in rows:
            changes = states.setdefault(_group(row), [(start, State(row["before"]))])
            if row["at"] <= start:
                changes[:] = [(start, State(row["after"]))]
            else:
                changes.append((row["at"], State(row["after"])))
        return History(states, rows[0]["at"])

    def events(self, limit: int = 100) -> list[dict[str, Any]]:
        """Return the last events, newest first."""
        with self._database.transaction() as db:
            rows = db.execute("SELECT * FROM event ORDER BY id DESC LIMIT ?", (limit,)).fetchall()
        return [
            {
                "id": row["id"],
                "at": row["at_ms"],
                "title": row["title"],
                "text": row["text"],
                "kind": row["kind"],
                "monitor_id": row["monitor_id"],
                "state": row["state"],
                "tags": json.loads(row["tags"]),
            }
            for row in rows
        ]


def _group(row: sqlite3.Row) -> Group:
    return tuple(json.loads(row["tags"]))


def _group_state(row: sqlite3.Row) -> GroupState:
    memory = json.loads(row["memory"])
    told, muted = memory.get("told"), memory.get("muted")
    kept: dict[str, Any] = {name: memory[name] for name in _MEMORY if name in memory} | {
        "told": State(told) if told else None,
        "muted": None if muted is None else float(muted),
    }
    values = json.loads(row["facts"])
    return GroupState(State(row["state"]), row["since"], row["at"], row["reason"], values, **kept)


def _save(db: sqlite3.Connection, monitor_id: str, group_states: Mapping[Group, GroupState]) -> None:
    db.execute("DELETE FROM standing WHERE monitor_id = ?", (monitor_id,))
    for group, state in group_states.items():
        memory = {name: getattr(state, name) for name in _MEMORY}
        # JSON has no infinity, the value of a mute without end.
        memory["muted"] = None if state.muted is None else str(state.muted)
        db.execute(
            "INSERT INTO standing VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
            (
                monitor_id,
                json.dumps(group),
                state.state,
                state.since,
                state.at,
                state.reason,
                _json(state.values),
                json.dumps(memory),
            ),
        )


def _is_sent(transition: Transition, sent: Collection[frozenset[str]]) -> bool:
    """Whether one of the groups that were notified is its own. With `notify_by`, they have only some of its tags."""
    tags = frozenset(transition.group)
    return transition.notifies and (tags in sent or any(map(tags.issuperset, sent)))


def _insert_transition(db: sqlite3.Connection, monitor_id: str, transition: Transition, *, is_sent: bool) -> None:
    db.execute(
        "INSERT INTO transition (monitor_id, at, before, after, reason, facts, notified, tags)"
        " VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
        (
            monitor_id,
            transition.at,
            transition.before,
            transition.after,
            transition.reason,
            _json(transition.values),
            is_sent,
            json.dumps(transition.group),
        ),
    )


def _insert_event(db: sqlite3.Connection, event: Event) -> None:
    db.execute(
        "INSERT INTO event (at_ms, title, text, kind, monitor_id, state, tags) VALUES (?, ?, ?, ?, ?, ?, ?)",
        (event.at_ms, event.title, event.text, event.kind, event.monitor_id, event.state, json.dumps(event.tags)),
    )
    db.execute("DELETE FROM event WHERE id <= (SELECT max(id) FROM event) - ?", (MAX_EVENTS,))


def _json(values: Mapping[str, Any]) -> str:
    return json.dumps(dict(values))
