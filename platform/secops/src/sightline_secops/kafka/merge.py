"""Chooses among a scope's waiting batches: always from the partition whose events are furthest behind.

Only the batches' numbers wait here, so a partition that is far ahead fills the disk and not the memory.
"""

from collections.abc import Sequence

import msgspec

from sightline_secops.kafka.messages import Progress


class Partition(msgspec.Struct):
    """An input, as of the last batch that was taken.

    Attributes:
        time: The time that its events have reached.
        complete: What that was when it was last current. A backlog may be in any order, so it does not count.
        idle_at: When it was last seen idle; 0 if it is active.
        waiting: The number and the progress of each later batch.
    """

    time: float = 0
    complete: float = 0
    idle_at: float = 0
    waiting: list[tuple[int, Progress]] = []


class Merge(msgspec.Struct):
    """The partitions by name, and those that are no longer read, but may still have batches."""

    partitions: dict[str, Partition] = {}
    removed: set[str] = set()

    def find_times(self) -> tuple[float, float]:
        """Return the earliest `time` and `complete` of all partitions. For an idle one, both follow the clock."""
        times = [
            (part.idle_at, part.idle_at) if part.idle_at and not part.waiting else (part.time, part.complete)
            for part in self.partitions.values()
        ]
        return min((time for time, _ in times), default=0), min((complete for _, complete in times), default=0)

    def expect(self, names: Sequence[str]) -> None:
        """Wait for these partitions from now on, and for no others."""
        self.removed = (self.removed | set(self.partitions)) - set(names)
        self.partitions = {name: Partition() for name in names} | self.partitions

    def add(self, number: int, progress: Progress) -> None:
        """Let a batch wait."""
        self.partitions.setdefault(progress.partition, Partition()).waiting.append((number, progress))

    def take(self) -> int | None:
        """Return the number of the next batch; None if there is none, or if earlier events may still come."""
        for name in self.removed & self.partitions.keys():
            if not self.partitions[name].waiting:
                del self.partitions[name]
        first, awaited = self.find_next()
        if first is None or awaited:
            return None
        number, progress = first.waiting.pop(0)
        first.time = max(first.time, progress.time)
        first.idle_at = progress.read_at if progress.is_idle else 0
        if progress.is_current:
            first.complete = first.time
        return number

    def find_next(self) -> tuple[Partition | None, str]:
        """Return the partition whose batch is next, and the name of one that it must wait for, if any."""
        ready = (part for part in self.partitions.values() if part.waiting)
        first = min(ready, key=lambda part: (not part.waiting[0][1].is_idle, part.time), default=None)
        if first and not (progress := first.waiting[0][1]).is_idle:
            for name, part in self.partitions.items():
                # An idle partition may have woken at the same moment, so it must be seen idle again.
                if not part.waiting and (part.idle_at < progress.read_at if part.idle_at else part.time <= first.time):
                    return first, name
        return first, ""

    def list_waiting(self) -> set[int]:
        """Return the numbers of all waiting batches."""
        return {number for part in self.partitions.values() for number, _ in part.waiting}
