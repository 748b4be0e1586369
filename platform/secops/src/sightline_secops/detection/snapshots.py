"""The state of a detector, and its stored form: a line with the version, then compressed lines of JSON."""

import gzip
import io
import json
import zlib
from collections.abc import Iterator
from dataclasses import dataclass, field, fields
from itertools import islice
from operator import attrgetter
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.garbage_collector import pause_collection
from sightline_secops.detection.cases import Case, Entry, OpenCases
from sightline_secops.detection.clock import Clock
from sightline_secops.detection.incident_budget import Budget, Day
from sightline_secops.detection.password_spraying import Crowd, Wave
from sightline_secops.detection.profile_store import ProfileStore
from sightline_secops.detection.profiles import Edge, Habit, Meter, Moves, Profile
from sightline_secops.detection.recent_commands import Command
from sightline_secops.detection.resource_history import Ownership, ResourceHistory, Trail

_HEADER = b"sightline/secops-detector/v1\n"
_CLASSES: dict[str, Any] = {
    cls.__name__: cls
    for cls in (Case, Clock, Command, Crowd, Day, Edge, Entry, Habit, Meter, Moves, Ownership, Profile, Trail, Wave)
}
_GETTERS = {cls: attrgetter(*(part.name for part in fields(cls))) for cls in _CLASSES.values()}
_HELP = "restore state.db, or move only that file away and replay the logs; feedback.jsonl stays valid"


@dataclass(slots=True)
class State:
    """Everything that a detector knows."""

    clock: Clock = field(default_factory=Clock)
    memory: ProfileStore = field(default_factory=ProfileStore)
    docket: OpenCases = field(default_factory=OpenCases)
    budget: Budget = field(default_factory=Budget)
    crowds: dict[str, Crowd] = field(default_factory=dict)
    waves: dict[str, Wave] = field(default_factory=dict)
    commands: dict[str, Command] = field(default_factory=dict)
    resources: ResourceHistory = field(default_factory=ResourceHistory)

    def list_tables(self) -> tuple[dict[str, Any], ...]:
        """Return the large parts, in the order in which they are stored."""
        memory, docket = self.memory, self.docket
        return (
            memory.actors,
            memory.groups,
            docket.cases,
            docket.reviews,
            self.budget.days,
            self.crowds,
            memory.visitors,
            self.waves,
            memory.named,
            self.commands,
            self.resources.owners,
            self.resources.trails,
            self.resources.logs,
        )


def write_state(state: State) -> bytes:
    """Return a snapshot. Only a few records at a time exist in both forms."""
    stored = io.BytesIO()
    stored.write(_HEADER)
    with gzip.GzipFile(fileobj=stored, mode="wb", compresslevel=1, mtime=0) as lines:
        lines.writelines(_list_lines(state, 32))
    return stored.getvalue()


def list_pieces(state: State) -> Iterator[bytes]:
    """Yield pieces that join to a snapshot: a gzip member for each profile, and for every few other records."""
    yield _HEADER
    for line in _list_lines(state, 1):
        yield gzip.compress(line, compresslevel=1, mtime=0)


def read_state(saved: bytes) -> State:
    """Return the state in a snapshot.

    Raises:
        SightlineError: If it is damaged, or of another version.
    """
    if not saved.startswith(_HEADER):
        why = f"It does not begin with {_HEADER.decode().strip()}."
        raise SightlineError("the detector's snapshot is damaged or of another version", why=why, help=_HELP)
    decode = json.JSONDecoder(object_hook=_revive).decode
    stored, state = io.BytesIO(saved), State()
    stored.seek(len(_HEADER))
    try:
        with pause_collection(), gzip.GzipFile(fileobj=stored, mode="rb") as lines:
            state.clock, state.memory.size, state.docket.load = decode(lines.readline().decode())
            for line in lines:
                table, items = decode(line.decode())
                state.list_tables()[table].update(items)
    except (OSError, EOFError, zlib.error, ValueError, TypeError, LookupError, RecursionError) as error:
        why = "Its content is cut short or changed."
        raise SightlineError("the detector's snapshot is damaged", why=why, help=_HELP) from error
    return state


def _list_lines(state: State, profiles_per_line: int) -> Iterator[bytes]:
    encode = json.JSONEncoder(default=_flatten, separators=(",", ":"), check_circular=False).encode
    yield encode((state.clock, state.memory.size, state.docket.load)).encode() + b"\n"
    for number, table in enumerate(state.list_tables()):
        items = iter(table.items())
        while some := list(islice(items, profiles_per_line if number < 2 else 32)):
            yield encode((number, some)).encode() + b"\n"


def _flatten(record: object) -> dict[str, object]:
    return {type(record).__name__: _GETTERS[type(record)](record)}


def _revive(decoded: dict[str, Any]) -> object:
    # No table has lists as values, so a name from the logs is never taken for that of a class.
    if len(decoded) == 1:
        ((name, values),) = decoded.items()
        if isinstance(values, list):
            return _CLASSES[name](*values)
    return decoded
