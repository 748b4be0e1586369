"""Requests as rows of numbers, which are cheap to draw and to sort, and the events and records that they stand for."""

from collections.abc import Iterator, Sequence
from functools import partial
from typing import Any

import numpy as np
from numpy.typing import NDArray

from sightline_secops.bench.company.records import build_record
from sightline_secops.bench.company.resources import MAX_POOL, name_target
from sightline_secops.bench.company.roster import REGIONS, TEAMS, Actor
from sightline_secops.bench.company.steps import Call, Step
from sightline_secops.events.parser import parse_record
from sightline_secops.model.events import Event, Source

ID_BYTES = 12
ROW = np.dtype(
    [("time", "f8"), ("id", f"V{ID_BYTES}"), ("address", "i4")]
    + [(name, "i4") for name in ("actor", "step", "team", "target", "region")]
)
"""A request. `team`, `target` and `region` are indexes into `TEAMS`, a pool and `REGIONS`; see `Index` for the rest."""

_WHAT = ("actor", "step", "team", "target", "region")
_MAX_STEPS = 4096
_build_event = partial(tuple.__new__, Event)


def round_time(time: Any, source_is_cloudtrail: Any) -> Any:
    """Return times, or one, as precisely as they are logged."""
    return np.where(source_is_cloudtrail, np.floor(time), np.round(time, 3))


class Index:
    """Numbers actors, steps and addresses, and turns rows into events.

    An event is made by the product's own parser from a raw record, so both always agree. That is done once for each
    different request; its repeats get their own time, ID and address.
    """

    def __init__(self, actors: Sequence[Actor]) -> None:
        self.actors = list(actors)
        self.actor_numbers = {actor: number for number, actor in enumerate(actors)}
        self._steps: dict[Step, int] = {}
        self._step_list: list[Step] = []
        self._addresses = [address for actor in actors for address in actor.addresses]
        self.first_addresses = np.cumsum([0, *(len(actor.addresses) for actor in actors)])
        self._examples: dict[int, Event] = {}

    def number_step(self, step: Step) -> int:
        """Return the number of a step; those that differ only in timing have the same."""
        plain = step._replace(times=1, chance=1, gap=0)
        if plain not in self._steps:
            self._steps[plain] = len(self._step_list)
            self._step_list.append(plain)
        return self._steps[plain]

    def add_address(self, address: str) -> int:
        """Return a number for an address."""
        self._addresses.append(address)
        return len(self._addresses) - 1

    def build_records(self, rows: NDArray[np.void]) -> Iterator[tuple[Source, dict[str, Any]]]:
        """Yield the source and the raw record of each row."""
        for time, event_id, address, actor, step, team, target, region in rows.tolist():
            who, what = self.actors[actor], self._step_list[step]
            call = Call(what, name_target(what.pool, TEAMS[team], target, who.name), TEAMS[team], REGIONS[region])
            yield what.source, build_record(who, call, time, event_id.hex(), self._addresses[address])

    def parse(self, rows: NDArray[np.void]) -> list[Event]:
        """Return the events of rows the slow way, each from its own record."""
        return [event for _, record in self.build_records(rows) if (event := parse_record(record, ""))]

    def build_events(self, rows: NDArray[np.void]) -> list[Event]:
        """Return the events of rows."""
        shape = (len(self.actors), _MAX_STEPS, len(TEAMS), MAX_POOL, len(REGIONS))
        packed = np.ravel_multi_index(tuple(rows[name] for name in _WHAT), shape)
        keys, firsts, kinds = np.unique(packed, return_index=True, return_inverse=True)
        new = [number for number, key in enumerate(keys.tolist()) if key not in self._examples]
        self._examples.update(zip(keys[new].tolist(), self.parse(rows[firsts[new]]), strict=True))
        examples = [self._examples[key] for key in keys.tolist()]
        fields = dict(zip(Event._fields, zip(*map(examples.__getitem__, kinds.tolist()), strict=True), strict=False))
        own = {
            "time": rows["time"].tolist(),
            "id": rows["id"].tobytes().hex(" ", ID_BYTES).split(),
            "address": map(self._addresses.__getitem__, rows["address"].tolist()),
        }
        columns: dict[str, Any] = fields | own
        return list(map(_build_event, zip(*columns.values(), strict=True)))
