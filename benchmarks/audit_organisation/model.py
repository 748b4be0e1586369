"""Streams of data as functions of time, and monitors with their labels."""

import time
from dataclasses import dataclass, field
from typing import Any

import numpy as np

HOUR, DAY, WEEK = 3600, 86400, 7 * 86400
NOW = int(time.time()) // 60 * 60
START = NOW - 31 * DAY
NEVER = 2**32


@dataclass
class Stream:
    """A series of a `gauge` or `count`, or a repeated `record` of a `log` or `check`.

    A point is due every `step` seconds, sent with the probability `chance`, and arrives `lag` seconds later.
    During `bursts`, its value is ten times as high.
    """

    name: str
    tags: dict[str, str]
    kind: str = "gauge"
    level: float = 20
    noise: float = 0.2
    step: int = 60
    phase: int = 0
    start: int = START
    stop: int = NEVER
    lag: int = 0
    chance: float = 1
    office_hours: bool = False
    bursts: list[tuple[int, int]] = field(default_factory=list)
    record: dict[str, Any] = field(default_factory=dict)

    def points(self, start: int, end: int, *, thin: bool = False) -> tuple[np.ndarray, np.ndarray]:
        """Return times and values. `thin` keeps one old point in 30 minutes, where that changes no alert."""
        start = max(start, self.start)
        times = np.arange(start + (self.phase - start) % self.step, min(end, self.stop), self.step)
        if thin and self.kind != "count" and self.step <= 60 and self.chance == 1 and not self.bursts:
            times = times[(times > min(NOW, self.stop) - 27 * HOUR) | (times % 1800 < self.step)]
        if self.office_hours:
            times = times[((times // DAY + 3) % 7 < 5) & (times % DAY >= 8 * HOUR) & (times % DAY < 18 * HOUR)]
        times = times[np.sin(times % 10**7) * 43758.5453 % 1 < self.chance]
        values = self.level * (1 + self.noise / 2 * (np.sin(times % 10**7) + np.sin(times % DAY / DAY * 2 * np.pi)))
        for first, last in self.bursts:
            values[(times >= first) & (times < last)] *= 10
        return times, values.round(0 if self.kind == "count" else 3)


@dataclass
class Case:
    """A monitor with its label. It reads the `watched` streams, one per group; the `others` are sent beside them.

    `expression` is the whole query if there is no `aggregator`. `{0}` in it is the ID of its first part or its SLO.
    """

    name: str
    expression: str
    message: str
    tags: list[str]
    created: int
    priority: int | None
    type: str = "query alert"
    aggregator: str = ""
    window: int = 900
    comparator: str = ">"
    threshold: float | None = None
    by: list[str] = field(default_factory=list)
    options: dict[str, Any] = field(default_factory=dict)
    watched: list[Stream] = field(default_factory=list)
    others: list[Stream] = field(default_factory=list)
    parts: list[Case] = field(default_factory=list)
    slo: dict[str, Any] | None = None
    downtime: dict[str, Any] | None = None
    metadata: dict[str, str] | None = None
    origin: str = "generated"
    expected: str = "healthy"
    kind: str = "ordinary"
    note: str = ""
    new_spelling: str | None = None
    id: int = 0

    def change(self, **fields: Any) -> None:
        """Set fields of all watched streams."""
        for stream in self.watched:
            vars(stream).update(fields)

    def body(self) -> dict[str, Any]:
        """Return the monitor for Datadog's API."""
        query = self.expression
        if self.aggregator:
            size, unit = next(pair for pair in ((DAY, "d"), (HOUR, "h"), (60, "m")) if self.window % pair[0] == 0)
            query = f"{self.aggregator}(last_{self.window // size}{unit}):{query} {self.comparator} {self.threshold}"
        fields = ("name", "type", "message", "tags", "priority", "options")
        return {"query": query} | {key: getattr(self, key) for key in fields}

    def replay(self, stream: Stream, moments: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return for each moment whether the window has data, and its value if the stream has bursts, else NaN."""
        times, values = stream.points(START, NOW)
        ends = moments - self.options.get("evaluation_delay", 0)
        low, high = times.searchsorted(ends - self.window), times.searchsorted(np.minimum(ends, moments - stream.lag))
        if not stream.bursts:
            return high > low, np.full(len(moments), np.nan)
        reduce = {"min": np.minimum, "max": np.maximum}.get(self.aggregator, np.add)
        totals = reduce.reduceat(np.append(values, 0), np.column_stack([low, high]).ravel())[::2]
        return high > low, totals / np.maximum(high - low, 1) if self.aggregator == "avg" else totals
