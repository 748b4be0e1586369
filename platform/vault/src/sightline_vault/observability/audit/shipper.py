"""Ships an audit log: reads new lines, removes secrets, delivers the records and saves the position."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError
from sightline_vault.observability.audit.rotation import used_percent
from sightline_vault.observability.audit.vocabulary import HIDDEN

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping
    from pathlib import Path

    from sightline_vault.dogstatsd import Dogstatsd
    from sightline_vault.observability.audit.follower import Follower
    from sightline_vault.observability.audit.scrubber import Scrubber
    from sightline_vault.observability.audit.sinks import Sink

EVENTS = "vault.audit.events"
DENIED = "vault.audit.denied"
"""Denied requests, for which Vault has no metric (hashicorp/vault#28607)."""
RAW = "vault.audit.raw"
"""Events with a token that is not hashed."""
_UNREADABLE = "vault.audit.unreadable"
USED = "vault.audit.volume.used"
"""Gauge: used percentage of the audit volume."""
BEHIND = "vault.audit.behind"
"""Gauge: bytes that are not delivered yet."""
FAILURES = "vault.audit.ship.failures"
PERIOD_S = 1.0
_GAUGES_S = 10.0
_LONGEST_S = 30.0


@dataclass(slots=True)
class Shipper:
    """Ships one log, in batches. A failed batch is retried before the next one."""

    path: Path
    follower: Follower
    scrubber: Scrubber
    sink: Sink
    metrics: Dogstatsd

    def step(self) -> int:
        """Deliver the next batch, and return its number of events.

        Raises:
            SightlineError: The delivery failed. The next call retries the batch.
        """
        batch = self.follower.read()
        if batch is None:
            return 0
        records = [self.scrubber.line(line) for line in batch.lines]
        try:
            self.sink.send(records)
        except SightlineError:
            self.follower.rewind()
            raise
        for (name, tags), value in count_events(records).items():
            self.metrics.count(name, value, tags)
        self.follower.delivered(batch)
        return len(records)

    def drain(self) -> int:
        """Deliver all waiting events, and return their number.

        Raises:
            SightlineError: A delivery failed.
        """
        total = 0
        while shipped := self.step():
            total += shipped
        return total

    def gauges(self) -> None:
        """Send the gauges `USED` and `BEHIND`."""
        self.metrics.gauge(USED, used_percent(self.path))
        self.metrics.gauge(BEHIND, self.follower.behind())


def count_events(records: Iterable[Mapping[str, Any]]) -> Counter[tuple[str, tuple[str, ...]]]:
    """Return the counts by metric and tags. Only responses are counted, as each request has one, also if denied."""
    counts: Counter[tuple[str, tuple[str, ...]]] = Counter()
    for record in records:
        if record["outcome"] == "unknown":
            counts[_UNREADABLE, ()] += 1
            continue
        if record.get("raw"):
            counts[RAW, ()] += 1
        if record["type"] != "response":
            continue
        request = record["request"]
        tags = tuple(f"{name}:{request.get(name, HIDDEN)}" for name in ("operation", "mount_type", "mount_point"))
        counts[EVENTS, (f"outcome:{record['outcome']}", *tags)] += 1
        if record["outcome"] == "denied":
            counts[DENIED, tags] += 1
    return counts


def run(
    shipper: Shipper,
    *,
    clock: Callable[[], float],
    wait: Callable[[float], bool],
    tell: Callable[[str], None],
    tend: Callable[[], None],
) -> None:
    """Ship continuously. When `wait` returns True, ship the remaining events and return.

    Args:
        shipper: the log to ship.
        clock: a monotonic clock.
        wait: sleeps for a number of seconds, and returns whether to stop.
        tell: is called with each new failure.
        tend: rotates the log; called after each delivery.
    """
    measured, pause, stopping = float("-inf"), PERIOD_S, False
    failing = ""
    while True:
        try:
            shipper.drain()
            tend()
            failing, pause = "", PERIOD_S
        except SightlineError as error:
            shipper.metrics.count(FAILURES, 1)
            if str(error) != failing:
                tell(f"{error.message}: {error.why or error.where}; trying again")
            failing, pause = str(error), min(pause * 2, _LONGEST_S)
        if clock() - measured >= _GAUGES_S:
            shipper.gauges()
            measured = clock()
        if stopping:
            return
        stopping = wait(pause)
