"""Stands for the `EventStream` of the second process.

That process reads a batch only on request. When no request is open, its position is that of the last batch yielded.
"""

from collections.abc import Callable, Generator
from typing import TYPE_CHECKING

from sightline_secops.events.counts import Rejected
from sightline_secops.events.stream import unpack
from sightline_secops.model.events import Event
from sightline_secops.runtime.reader.messages import OpenRequest, Report, Request

if TYPE_CHECKING:
    from sightline_secops.runtime.reader.process import ReadingProcess


class RemoteStream:
    """Is like `EventStream`; of many records that are rejected between two batches, `reject` gets only the last.

    Its attributes are those just after the batch that was yielded last, also while the next are read.
    """

    def __init__(self, process: ReadingProcess, opening: OpenRequest, reject: Callable[[Rejected], None]) -> None:
        self._process, self._reject = process, reject
        self._unanswered = 1
        process.ask(opening)
        self._take_report()

    @property
    def is_ahead(self) -> bool:
        """Whether a batch was asked for that has not been yielded yet."""
        return self._unanswered > 0

    def list_empty(self) -> list[str]:
        """See `EventStream`."""
        return self._empty

    def read(self) -> Generator[list[Event]]:
        """See `EventStream`."""
        while True:
            self.read_ahead()
            events = self._take_report()
            if events is None:
                while self.is_ahead:
                    self._take_report()
                return
            yield unpack(events)

    def read_ahead(self, batches: int = 1) -> None:
        """Let the next batches be read now. Until they are yielded, there is no snapshot."""
        while self._unanswered < batches:
            self._unanswered += 1
            self._process.ask(Request.BATCH)

    def snapshot(self) -> bytes:
        """See `EventStream`. After `read_ahead`, take those batches first: a restart would skip their events."""
        if self.is_ahead:
            raise RuntimeError("cannot take a snapshot while the next batch is being read")
        self._process.ask(Request.SNAPSHOT)
        saved: bytes = self._process.wait()
        return saved

    def _take_report(self) -> bytes | None:
        report: Report = self._process.wait()
        self._unanswered -= 1
        self.counts, self.watermark, self.problem = report.counts, report.watermark, report.problem
        self._empty, self.without_events = report.empty, report.without_events
        for rejected in report.rejected:
            self._reject(rejected)
        return report.events
