"""Ships an audit log without secrets to standard output, a file or Datadog's log intake, and saves the position."""

import json
import os
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any, BinaryIO, Protocol

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_vault.observability.audit.follower import CHUNK, Follower
from sightline_vault.observability.audit.rotation import used_percent
from sightline_vault.observability.audit.vocabulary import HIDDEN

if TYPE_CHECKING:
    from sightline_vault.dogstatsd import Dogstatsd
    from sightline_vault.observability.audit.scrubber import Scrubber

MAX_RECORDS = 1000
"""The maximum number of records in a request: https://docs.datadoghq.com/api/latest/logs/#send-logs"""
MAX_BODY_BYTES = 5_000_000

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
_GAUGE_INTERVAL_S = 10.0
_MAX_PAUSE_S = 30.0


class Sink(Protocol):
    """A destination for records."""

    def send(self, records: Sequence[Mapping[str, Any]]) -> None:
        """Deliver records.

        Raises:
            SightlineError: Not all records were delivered.
        """


class Lines:
    """Appends JSON lines to a file, or writes them to standard output."""

    def __init__(self, path: Path | None, write: Callable[[str], None]) -> None:
        self._path = path
        self._write = write

    def send(self, records: Sequence[Mapping[str, Any]]) -> None:
        """Write the records, and sync the file to disk."""
        text = "".join(_text(record) + "\n" for record in records)
        if self._path is None:
            self._write(text)
            return
        try:
            if atomic_files.write_through(self._path, text.encode()):
                return
            with self._path.open("a+b") as file:
                file.write(_missing_newline(file) + text.encode())
                file.flush()
                os.fsync(file.fileno())
        except OSError as error:
            raise SightlineError("cannot write audit events", where=str(self._path), why=str(error.strerror)) from error


class Intake:
    """Sends records to `/api/v2/logs`. `post` sends the body of one request, and raises an error if it fails."""

    def __init__(self, post: Callable[[str, bytes], None]) -> None:
        self._post = post

    def send(self, records: Sequence[Mapping[str, Any]]) -> None:
        """Send the records, in as many requests as required."""
        for part in _split([_text(record) for record in records]):
            self._post("/api/v2/logs", f"[{','.join(part)}]".encode())


def _missing_newline(file: BinaryIO) -> bytes:
    """Return a line break if the last line is incomplete because a run was killed. Its record is written again."""
    size = file.seek(0, os.SEEK_END)
    if not size:
        return b""
    file.seek(size - 1)
    return b"" if file.read(1) == b"\n" else b"\n"


def _split(texts: Sequence[str]) -> Iterator[list[str]]:
    part: list[str] = []
    size = 0
    for text in texts:
        if part and (len(part) == MAX_RECORDS or size + len(text) > MAX_BODY_BYTES):
            yield part
            part, size = [], 0
        part.append(text)
        size += len(text) + 1
    if part:
        yield part


def _text(record: Mapping[str, Any]) -> str:
    # In ASCII, so that the encoding of the terminal does not matter.
    return json.dumps(record, separators=(",", ":"))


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
        try:
            records = [self.scrubber.line(line) for line in batch.lines]
            self.sink.send(records)
        except SightlineError:
            self.follower.rewind()
            raise
        for (name, tags), value in count_events(records).items():
            self.metrics.count(name, value, tags)
        self.follower.delivered(batch)
        return len(records)

    def drain(self, min_bytes: int = 0) -> int:
        """Deliver batches until no event or fewer than `min_bytes` wait, and return the number of events.

        Raises:
            SightlineError: A delivery failed.
        """
        total = 0
        while shipped := self.step():
            total += shipped
            if min_bytes and self.follower.behind() < min_bytes:
                break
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
    warn: Callable[[str], None],
    rotate: Callable[[], None],
    period_s: float = PERIOD_S,
) -> None:
    """Ship continuously. When `wait` returns True, ship the remaining events and return.

    Args:
        shipper: the log to ship.
        clock: a monotonic clock.
        wait: sleeps for a number of seconds, and returns whether to stop.
        warn: is called with each new failure.
        rotate: rotates the log; called after each delivery.
        period_s: the pause between deliveries. With a longer one than the default, small batches wait for the next.
    """
    measured, pause, stopping = float("-inf"), period_s, False
    failing = ""
    while True:
        try:
            shipper.drain(CHUNK if period_s > PERIOD_S and not stopping else 0)
            rotate()
            failing, pause = "", period_s
        except SightlineError as error:
            shipper.metrics.count(FAILURES, 1)
            if str(error) != failing:
                warn(f"{error.message}: {error.why or error.where}; trying again")
            failing, pause = str(error), min(pause * 2, _MAX_PAUSE_S)
        if clock() - measured >= _GAUGE_INTERVAL_S:
            shipper.gauges()
            measured = clock()
        if stopping:
            return
        stopping = wait(pause)
