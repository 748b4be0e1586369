"""Stands for the `EventStream` of the second process.

That process reads a batch only when it is asked to, so it is at most one batch ahead, and otherwise exactly here.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_secops.events.stream import unpack
from sightline_secops.running.reading.messages import Opening, Report, Request

if TYPE_CHECKING:
    from collections.abc import Callable, Generator

    from sightline_secops.events.counts import Rejected
    from sightline_secops.model.events import Event
    from sightline_secops.running.reading.process import ReadingProcess


class RemoteStream:
    """Is like `EventStream`; of many records that are rejected between two batches, `reject` gets only the last.

    Its attributes are those just after the batch that was yielded last, also while the next is read.
    """

    def __init__(self, process: ReadingProcess, opening: Opening, reject: Callable[[Rejected], None]) -> None:
        self._process, self._reject = process, reject
        self._is_ahead = False
        process.ask(opening)
        self._take_report()

    def list_empty(self) -> list[str]:
        """See `EventStream`."""
        return self._empty

    def read(self) -> Generator[list[Event], None, None]:
        """See `EventStream`."""
        while True:
            self.read_ahead()
            events = self._take_report()
            if events is None:
                return
            yield unpack(events)

    def read_ahead(self) -> None:
        """Let the next batch be read now. Until it is yielded, there is no snapshot."""
        if not self._is_ahead:
            self._is_ahead = True
            self._process.ask(Request.BATCH)

    def snapshot(self) -> bytes:
        """See `EventStream`. After `read_ahead`, take the next batch first: a restart would skip its events."""
        if self._is_ahead:
            raise RuntimeError("cannot take a snapshot while the next batch is being read")
        self._process.ask(Request.SNAPSHOT)
        saved: bytes = self._process.wait()
        return saved

    def _take_report(self) -> bytes | None:
        report: Report = self._process.wait()
        self._is_ahead = False
        self.counts, self.watermark, self.problem = report.counts, report.watermark, report.problem
        self._empty = report.empty
        for rejected in report.rejected:
            self._reject(rejected)
        return report.events
