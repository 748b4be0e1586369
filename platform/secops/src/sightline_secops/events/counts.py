"""What became of the records that were read."""

from dataclasses import asdict, dataclass


@dataclass(frozen=True, slots=True)
class Rejected:
    """A record that cannot be read. It has none of the record's text, which may contain secrets.

    Attributes:
        origin: Where it is: `FILE:LINE`, `FILE#INDEX` in a list, or `FILE`.
        reason: What is wrong with it.
    """

    origin: str
    reason: str


@dataclass(slots=True)
class Counts:
    """Totals since the first run. Always, `read = events + waiting + double + paired + skipped + broken`.

    Attributes:
        read: Records, and lines or files that are none.
        events: Events that were delivered.
        waiting: Records in the reorder buffer; none after the end of the input.
        double: Copies of a record that was read before.
        paired: Records of a request that another record gave the event for.
        skipped: Other lines of a service's log, digests, Insights, and records from before `since`.
        broken: What was rejected.
        late: Of the events, those that were delivered after a later one.
        wrong_clock: Records whose time cannot be true, and which were given that of their neighbours.
        repaired: Records in which invalid Unicode was replaced, or whose body EKS had cut off.
        errors: Failures to list or read an input while following. Each is tried again.
        released_early: Events that a full reorder buffer delivered while earlier ones could still come.
        forgotten_requests: Requests that were forgotten while a copy or another record of them could still come.
        forgotten_sessions: Names of role sessions that were forgotten while they could still be used.
    """

    read: int = 0
    events: int = 0
    waiting: int = 0
    double: int = 0
    paired: int = 0
    skipped: int = 0
    broken: int = 0
    late: int = 0
    wrong_clock: int = 0
    repaired: int = 0
    errors: int = 0
    released_early: int = 0
    forgotten_requests: int = 0
    forgotten_sessions: int = 0

    def subtract(self, earlier: Counts) -> Counts:
        """Return what was counted since `earlier`; `waiting` is all that wait now."""
        before = asdict(earlier) | {"waiting": 0}
        return Counts(**{name: count - before[name] for name, count in asdict(self).items()})
