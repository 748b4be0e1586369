"""Counters of received data by protocol."""

from dataclasses import dataclass, field

_COLUMNS = ("received", "stored", "dropped", "rejected")
_MAX_REASONS = 5
_MAX_REASON_LENGTH = 200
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
    invalid; a body that cannot be parsed counts as one rejected item. `reasons` has the last different ones.
    """

    received: int = 0
    stored: int = 0
    dropped: int = 0
    rejected: int = 0
    reasons: list[str] = field(default_factory=list)

    def reject(self, reason: str, items: int = 1) -> None:
        """Count invalid items."""
        if not items:
            return
        self.received += items
        self.rejected += items
        text = reason[:_MAX_REASON_LENGTH].encode(errors="replace").decode()
        self.reasons = [text, *(other for other in self.reasons if other != text)][:_MAX_REASONS]

    def count(self, items: int, *, taken: bool) -> None:
        """Count `items` as stored (`taken`) or dropped."""
        self.received += items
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
        return {name: {key: getattr(counter, key) for key in _COLUMNS} for name, counter in self._by_name.items()}

    def list_reasons(self) -> dict[str, list[str]]:
        """Return why each protocol has last rejected something, the newest reason first."""
        return {name: counter.reasons for name, counter in self._by_name.items() if counter.reasons}
