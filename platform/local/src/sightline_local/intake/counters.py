"""Counters of received data by protocol."""

from dataclasses import asdict, dataclass

PROTOCOLS = (
    "ddtrace.v1.0",
    "ddtrace.v0.5",
    "ddtrace.v0.4",
    "ddtrace.stats",
    "otlp.traces",
    "otlp.metrics",
    "otlp.logs",
    "dogstatsd.udp",
    "dogstatsd.uds",
    "datadog.logs",
    "datadog.series",
    "tail.logs",
)


@dataclass(slots=True)
class Counter:
    """The number of items (spans, points, records, lines) of one protocol.

    `received` = `stored` + `dropped` + `rejected`. Items are dropped if the store is full, and rejected if they are
    invalid; a body that cannot be parsed counts as one rejected item.
    """

    received: int = 0
    stored: int = 0
    dropped: int = 0
    rejected: int = 0

    def count(self, items: int, *, taken: bool, rejected: int = 0) -> None:
        """Count `items` as stored (`taken`) or dropped, and further `rejected` ones."""
        self.received += items + rejected
        self.rejected += rejected
        if taken:
            self.stored += items
        else:
            self.dropped += items


class Counters:
    """The counters of all protocols."""

    def __init__(self) -> None:
        self._by_name = {name: Counter() for name in PROTOCOLS}

    def __getitem__(self, protocol: str) -> Counter:
        return self._by_name[protocol]

    def snapshot(self) -> dict[str, dict[str, int]]:
        """Return the counters as JSON values."""
        return {name: asdict(counter) for name, counter in self._by_name.items()}
