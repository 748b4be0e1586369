"""What Sigma rules found. It can be imported without the extra `sigma`."""

from dataclasses import dataclass, replace

LEVELS = ("informational", "low", "medium", "high", "critical")
MAX_ACTORS = 50
"""A rule has at most this many matches with an actor on one day, so that a broad rule floods nothing."""


@dataclass(frozen=True, slots=True)
class Match:
    """The `count` events of an actor that a rule matched on one day, in UTC.

    `actor` is empty for all actors after the first `MAX_ACTORS`. The fields after `count` are those of the first event.
    """

    id: str
    rule: str
    title: str
    level: str
    tags: tuple[str, ...]
    description: str
    actor: str
    start: float
    end: float
    count: int
    source: str
    action: str
    outcome: str
    target: str
    place: str
    address: str
    event_id: str
    origin: str

    @property
    def revision(self) -> int:
        """Grows when more events match."""
        return self.count

    def join(self, other: Match) -> Match:
        """Return the match of the events of both."""
        first = other if other.start < self.start else self
        return replace(first, end=max(self.end, other.end), count=self.count + other.count)
