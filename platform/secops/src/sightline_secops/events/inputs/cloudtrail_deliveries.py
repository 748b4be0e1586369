"""Remembers which of CloudTrail's files were read. They are many, never change, and have their time in the name."""

import re
from bisect import bisect_left, insort
from datetime import UTC, datetime
from typing import TYPE_CHECKING

import msgspec

from sightline_secops.events.formats.read_buffer import Position
from sightline_secops.events.lru_table import digest

if TYPE_CHECKING:
    from sightline_secops.events.inputs.files import File

_NAME = re.compile(
    r"\d{12}_CloudTrail(?P<other>-[\w-]+?)?_[\w-]+?_(?:.+_)??(?P<time>\d{8}T\d{4})(?:\d\d)?Z[^/]*\.json(?:\.gz)?$"
)
_MAX_REMEMBERED_OBJECTS = 40_000
"""The number of objects that are remembered by name, in all lanes together."""
_PER_LANE = (36, 1000)


def find_time(file: File) -> float | None:
    """Return when CloudTrail delivered a file; None if it is not named like one of CloudTrail's."""
    match = _NAME.match(file.name.rpartition("/")[2])
    try:
        return datetime.fromisoformat(match["time"]).replace(tzinfo=UTC).timestamp() if match else None
    except ValueError:
        return None


def has_no_calls(file: File) -> bool:
    """Return whether a file is a digest or has Insights."""
    match = _NAME.match(file.name.rpartition("/")[2])
    return bool(match and match["other"])


def share(lanes: int) -> int:
    """Return how many objects are listed at once, and remembered, in each of so many lanes."""
    return max(_PER_LANE[0], min(_PER_LANE[1], _MAX_REMEMBERED_OBJECTS // max(1, lanes)))


class Lane(msgspec.Struct, array_like=True):
    """The objects of one account and region: all up to `floor` count as read, and so do `recent`.

    Listing starts at the floor, so it finds an object that arrives after those with later names.
    """

    floor: str = ""
    recent: list[str] = []


class Deliveries(msgspec.Struct):
    """What was read.

    Attributes:
        lanes: For a trail's bucket, by prefix. Names in a lane lack the prefix.
        others: For other folders, eight bytes for each file, sorted. There, files may appear in any order.
        begun: The positions in files that are partly read.
    """

    lanes: dict[str, Lane] = {}
    others: bytearray = msgspec.field(default_factory=bytearray)
    begun: dict[str, Position] = {}

    def has(self, file: File) -> bool:
        """Return whether a file was read."""
        if not file.lane:
            return self._find(file)[1]
        lane, name = self.lanes.get(file.lane, Lane()), file.name.removeprefix(file.lane)
        index = bisect_left(lane.recent, name)
        return name <= lane.floor or lane.recent[index : index + 1] == [name]

    def add(self, file: File) -> None:
        """Remember that a file was read."""
        self.begun.pop(file.name, None)
        if not file.lane:
            index, known = self._find(file)
            if not known:
                self.others[8 * index : 8 * index] = _identify(file)
            return
        lane = self.lanes.setdefault(file.lane, Lane())
        insort(lane.recent, file.name.removeprefix(file.lane))
        while len(lane.recent) > share(len(self.lanes)):
            lane.floor = max(lane.floor, lane.recent.pop(0))

    def _find(self, file: File) -> tuple[int, bool]:
        key = _identify(file)
        index = bisect_left(range(len(self.others) // 8), key, key=lambda at: bytes(self.others[8 * at : 8 * at + 8]))
        return index, self.others[8 * index : 8 * index + 8] == key


def _identify(file: File) -> bytes:
    """Return what stays the same when a file is moved or copied, but not when a partial download is completed."""
    return digest(f"{file.name.rpartition('/')[2]} {file.size}").to_bytes(8)
