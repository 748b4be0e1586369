"""SLOs, monitors, dashboards and other objects of Datadog's API, as pushed."""

import json
import threading
from collections.abc import Callable, Hashable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, cast

if TYPE_CHECKING:
    from sightline_local.config.database import Database

Body = dict[str, Any]
_MAX_CACHED_RESULTS = 8


@dataclass(frozen=True, slots=True)
class Index:
    """A way to find objects of a kind: by the keys that `list_keys` returns for a body. Define it once, in a module."""

    kind: str
    list_keys: Callable[[Body], Iterable[Hashable]]


@dataclass(slots=True)
class _Table:
    """The objects of one kind in memory, by ID, and what is derived from them."""

    bodies: dict[str, Body]
    created_ms: dict[str, int]
    indexes: dict[Index, dict[Hashable, set[str]]] = field(default_factory=dict)
    results: dict[Hashable, object] = field(default_factory=dict)

    def add_keys(self, index: Index, object_id: str) -> None:
        for key in index.list_keys(self.bodies[object_id]):
            self.indexes[index].setdefault(key, set()).add(object_id)

    def invalidate(self, object_id: str) -> None:
        """Remove what was derived from an object, before it changes."""
        self.results = {}
        for index, ids in self.indexes.items() if object_id in self.bodies else ():
            for key in set(index.list_keys(self.bodies[object_id])):
                ids[key].remove(object_id)
                if not ids[key]:
                    del ids[key]


class Objects:
    """Objects by kind and ID, in the order of their creation. Thread-safe.

    They are also kept in memory, so nothing else may write them to the database. Only `get` returns a copy: what other
    methods return is shared and must not be changed.
    """

    def __init__(self, database: Database, clock_ms: Callable[[], int]) -> None:
        self._database = database
        self._clock_ms = clock_ms
        self._lock = threading.Lock()
        self._tables: dict[str, _Table] = {}

    def put(self, kind: str, object_id: str, body: Mapping[str, Any]) -> None:
        """Create or replace an object."""
        now, text = self._clock_ms(), json.dumps(body)
        with self._lock:
            table = self._load(kind)
            # Objects created in the same millisecond keep their order.
            created_ms = max(now, next(reversed(table.created_ms.values()), -1) + 1)
            with self._database.transaction() as db:
                db.execute(
                    "INSERT INTO object VALUES (?, ?, ?, ?, ?)"
                    " ON CONFLICT (kind, id) DO UPDATE SET body = excluded.body, modified_ms = excluded.modified_ms",
                    (kind, object_id, text, created_ms, now),
                )
            table.invalidate(object_id)
            table.bodies[object_id] = json.loads(text)
            table.created_ms.setdefault(object_id, created_ms)
            for index in table.indexes:
                table.add_keys(index, object_id)

    def get(self, kind: str, object_id: str) -> dict[str, Any] | None:
        """Return an object, or None if it does not exist."""
        with self._database.transaction() as db:
            row = db.execute("SELECT body FROM object WHERE kind = ? AND id = ?", (kind, object_id)).fetchone()
        return json.loads(row["body"]) if row else None

    def all(self, kind: str) -> list[dict[str, Any]]:
        """Return all objects of a kind."""
        with self._lock:
            return list(self._load(kind).bodies.values())

    def find(self, index: Index, key: Hashable) -> list[Body]:
        """Return the objects that have a key."""
        with self._lock:
            table = self._load(index.kind)
            if index not in table.indexes:
                table.indexes[index] = {}
                for object_id in table.bodies:
                    table.add_keys(index, object_id)
            ids = sorted(table.indexes[index].get(key, ()), key=table.created_ms.__getitem__)
            return [table.bodies[object_id] for object_id in ids]

    def derive[Result](self, kind: str, compute: Callable[..., Result], *arguments: Hashable) -> Result:
        """Return `compute(all objects of the kind, *arguments)`, such as a search whose pages are read one by one.

        The last results are kept until an object of the kind changes.
        """
        key = (compute, arguments)
        with self._lock:
            table = self._load(kind)
            results = table.results  # replaced by a change, so that an outdated result is never found
            if key in results:
                return cast("Result", results[key])
            bodies = list(table.bodies.values())
        result = compute(bodies, *arguments)
        with self._lock:
            results[key] = result
            if len(results) > _MAX_CACHED_RESULTS:
                del results[next(iter(results))]
        return result

    def delete(self, kind: str, object_id: str) -> bool:
        """Delete an object. Return whether it existed."""
        with self._lock:
            table = self._load(kind)
            with self._database.transaction() as db:
                if kind == "monitor":
                    db.execute("DELETE FROM standing WHERE monitor_id = ?", (object_id,))
                db.execute("DELETE FROM object WHERE kind = ? AND id = ?", (kind, object_id))
            table.invalidate(object_id)
            table.created_ms.pop(object_id, None)
            return table.bodies.pop(object_id, None) is not None

    def next_number(self, name: str, first: int) -> int:
        """Return the next number of a sequence that starts at `first`; numbers are never reused."""
        with self._database.transaction() as db:
            row = db.execute(
                "INSERT INTO counter VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET value = value + 1 RETURNING value",
                (name, first),
            ).fetchone()
        return int(row["value"])

    def _load(self, kind: str) -> _Table:
        if kind not in self._tables:
            with self._database.transaction() as db:
                rows = db.execute("SELECT * FROM object WHERE kind = ? ORDER BY created_ms, id", (kind,)).fetchall()
            bodies = {row["id"]: json.loads(row["body"]) for row in rows}
            self._tables[kind] = _Table(bodies, {row["id"]: row["created_ms"] for row in rows})
        return self._tables[kind]
