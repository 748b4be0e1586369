"""The table of slots. A slot belongs to the runner that inserts its row."""

from bisect import bisect_left
from collections.abc import Callable, Collection, Sequence
from dataclasses import fields, replace
from typing import Any

import sqlalchemy as sql

from sightline_synthetics.results import Cause
from sightline_synthetics.schedule.database import SLOTS, Storage
from sightline_synthetics.schedule.slots import GAP_STATES, Slot, State, list_gap

KEEP_S = 7 * 86_400
CLOCK_BACK_S = 120
"""If the clock goes back by less, the schedule waits until it is past the recorded slots again."""
STILL_RUNNING = "the previous run has not ended"
PRUNED_AT_ONCE = 5000
"""After a pause, days of slots are old at once. Deleting them together would keep the runs from the database."""
_FIELDS = tuple(field.name for field in fields(Slot))
_COLUMNS = [SLOTS.c[name] for name in _FIELDS]
_LEASED = SLOTS.c.lease_until.is_not(None)
_GAP_END = sql.case((SLOTS.c.state.in_(GAP_STATES), SLOTS.c.ended_at))
_LAST_DUE = sql.func.coalesce(_GAP_END, SLOTS.c.time)
# Built once, because building a statement takes longer than SQLite needs to run it.
_OF_CHECK = (SLOTS.c.journey == sql.bindparam("of_journey")) & (SLOTS.c.location == sql.bindparam("of_location"))
_LAST = sql.select(*_COLUMNS).where(_OF_CHECK).order_by(SLOTS.c.time.desc()).limit(1)
_RUNNING = sql.select(SLOTS.c.runner).where(_OF_CHECK, _LEASED)
_CAUSES = sql.select(SLOTS.c.cause).where(_OF_CHECK, SLOTS.c.state == State.RAN).order_by(SLOTS.c.time.desc()).limit(50)
_INSERT = SLOTS.insert()
_END = SLOTS.update().where(
    _OF_CHECK, SLOTS.c.time == sql.bindparam("of_time"), SLOTS.c.runner == sql.bindparam("of_runner"), _LEASED
)


class Ledger:
    """Records slots, and keeps them for `keep_s`. Every method may raise `UnavailableError`."""

    def __init__(self, storage: Storage, *, keep_s: float = KEEP_S) -> None:
        self.storage = storage
        self._keep_s = keep_s

    def enter(
        self, slot: Slot, now: float, explain: Callable[[range], Sequence[Slot]], *, lease_s: float = 0.0
    ) -> Sequence[Slot]:
        """Insert a slot, unless it or a later one is recorded; return the new rows, of which it is the last.

        A slot that is to be `running` gets a lease, or becomes an `overlap` if another one has the lease. If slots
        were due since the last recorded one, `explain` gets their times, and returns their records.
        """
        with self.storage.write(f"{slot.journey} {slot.location}") as connection:
            key = {"of_journey": slot.journey, "of_location": slot.location}
            last = _read_last(connection, key)
            if last and last.time > now + CLOCK_BACK_S:
                last = _rewind(connection, key, now)
                if last and last.state is State.RUNNING:
                    return []
            if last and last.times[-1] >= slot.time:
                return []
            if slot.state is State.RUNNING and connection.scalar(_RUNNING, key) is not None:
                slot = replace(slot, state=State.OVERLAP, started_at=None, note=STILL_RUNNING)
            gap = list_gap(last, slot, since=now - self._keep_s) if last else range(0)
            new = [*explain(gap), slot] if gap else [slot]
            rows = [{**_as_row(entry), "lease_until": None} for entry in new]
            if slot.state is State.RUNNING:
                rows[-1]["lease_until"] = now + lease_s
            connection.execute(_INSERT, rows)
            return new

    def end(self, slot: Slot) -> bool:
        """Give a running slot its final state; return False if its runner does not have the lease."""
        key = {f"of_{name}": getattr(slot, name) for name in ("journey", "location", "time", "runner")}
        ending = {name: getattr(slot, name) for name in ("ended_at", "cause", "run_id", "note")}
        with self.storage.write(f"{slot.journey} {slot.location}") as connection:
            return connection.execute(_END, {**key, **ending, "state": slot.state, "lease_until": None}).rowcount > 0

    def renew(self, location: str, runner: str, journeys: Collection[str], until: float) -> None:
        """Let the runner's leases of these checks last at least until this time."""
        own = (SLOTS.c.location == location, SLOTS.c.runner == runner, SLOTS.c.journey.in_(journeys))
        with self.storage.write(location) as connection:
            connection.execute(
                SLOTS.update().where(*own, _LEASED, SLOTS.c.lease_until < until).values(lease_until=until)
            )

    def expire(self, location: str, before: float, now: float) -> list[Slot]:
        """End the slots whose leases ran out before this time as `interrupted`, and return them."""
        # After the clock went back, a lease is too long by that much.
        early = (SLOTS.c.location == location, _LEASED, SLOTS.c.started_at > now + CLOCK_BACK_S)
        moved = {"started_at": now, "lease_until": SLOTS.c.lease_until - SLOTS.c.started_at + now}
        with self.storage.write(location) as connection:
            connection.execute(SLOTS.update().where(*early).values(moved))
            return _interrupt(connection, location, SLOTS.c.lease_until < before, now, "its runner was lost")

    def release(self, location: str, runner: str, now: float, note: str) -> list[Slot]:
        """End the running slots of a runner as `interrupted`, and return them."""
        with self.storage.write(location) as connection:
            return _interrupt(connection, location, SLOTS.c.runner == runner, now, note)

    def prune(self, location: str, now: float) -> None:
        """Delete some old slots of a location, but not the last of a check, from which missed ones are counted."""
        later = SLOTS.alias()
        followed = sql.exists().where(
            later.c.journey == SLOTS.c.journey, later.c.location == location, later.c.time > SLOTS.c.time
        )
        before = int(now - self._keep_s)
        old = (SLOTS.c.location == location, SLOTS.c.time < before, before > _LAST_DUE, ~_LEASED, followed)
        batch = sql.select(*SLOTS.primary_key).where(*old).limit(PRUNED_AT_ONCE).correlate(None)
        with self.storage.write(f"prune {location}") as connection:
            connection.execute(SLOTS.delete().where(sql.tuple_(*SLOTS.primary_key).in_(batch)))

    def list_causes(self, journey: str, location: str) -> list[Cause]:
        """Return the causes of the latest runs of a check by any runner, oldest first."""
        with self.storage.read() as connection:
            causes = connection.scalars(_CAUSES, {"of_journey": journey, "of_location": location}).all()
        return [Cause(cause) for cause in reversed(causes)]

    def list_slots(
        self,
        *,
        journeys: Collection[str] = (),
        locations: Collection[str] = (),
        states: Collection[str] = (),
        since: float = 0.0,
        limit: int | None = None,
    ) -> list[Slot]:
        """Return the latest `limit` records that match, oldest first. An empty filter matches all."""
        filters = ((SLOTS.c.journey, journeys), (SLOTS.c.location, locations), (SLOTS.c.state, states))
        query = (
            sql.select(*_COLUMNS)
            .where(int(since) <= _LAST_DUE, *(column.in_(values) for column, values in filters if values))
            .order_by(SLOTS.c.time.desc(), SLOTS.c.journey.desc(), SLOTS.c.location.desc())
            .limit(limit)
        )
        with self.storage.read() as connection:
            found = [_as_slot(row) for row in reversed(connection.execute(query).all())]
        return [_cut_off(slot, int(since)) for slot in found if slot.times[-1] >= int(since)]


def _cut_off(slot: Slot, since: int) -> Slot:
    """Return a record without its slots before this time."""
    return slot if slot.time >= since else slot.cover(slot.times[bisect_left(slot.times, since) :])


def _read_last(connection: sql.Connection, key: dict[str, str]) -> Slot | None:
    row = connection.execute(_LAST, key).first()
    return None if row is None else _as_slot(row)


def _rewind(connection: sql.Connection, key: dict[str, str], now: float) -> Slot | None:
    """Forget the slots that lie ahead after the clock went back: they would stop the check for as long."""
    connection.execute(SLOTS.delete().where(_OF_CHECK, SLOTS.c.time > int(now), ~_LEASED), key)
    connection.execute(SLOTS.update().where(_OF_CHECK, now < _GAP_END).values(ended_at=now), key)
    return _read_last(connection, key)


def _interrupt(
    connection: sql.Connection, location: str, condition: sql.ColumnElement[bool], now: float, note: str
) -> list[Slot]:
    change = (
        SLOTS.update()
        .where(SLOTS.c.location == location, _LEASED, condition)
        .values(state=State.INTERRUPTED, ended_at=now, note=note, lease_until=None)
    )
    return [_as_slot(row) for row in connection.execute(change.returning(*_COLUMNS))]


def _as_row(slot: Slot) -> dict[str, Any]:
    return {name: getattr(slot, name) for name in _FIELDS}


def _as_slot(row: sql.Row[Any]) -> Slot:
    return Slot(**{**dict(zip(_FIELDS, row, strict=True)), "state": State(row.state)})
