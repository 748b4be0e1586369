"""Runs the watcher of `sightline investigate --watch` during a drill. It sends nothing."""

import threading
import time
from collections.abc import Collection, Iterator, Mapping
from queue import SimpleQueue
from typing import TYPE_CHECKING, Literal

if TYPE_CHECKING:
    from sightline_investigation.watch.model import Message

POLL_S = 10.0
MAX_FAILED_POLLS = 3
"""In a row. The watcher does not repeat a request by itself."""


class CauseWatch:
    """Polls in a thread, so that a slow investigation delays neither the time to detect nor the end of the fault."""

    def __init__(
        self, environ: Mapping[str, str], source: Literal["local"] | None, monitor_ids: Collection[int]
    ) -> None:
        # Imported here, since only a drill with a `cause` needs the extra `investigate`.
        from sightline_investigation.watch.watcher import connect

        self._watcher = connect(environ, source=source, select=lambda monitor: int(monitor["id"]) in monitor_ids)
        self._found: SimpleQueue[Message | Exception] = SimpleQueue()
        self._closed = threading.Event()
        threading.Thread(target=self._poll, name="watcher", daemon=True).start()

    def take_messages(self) -> Iterator[Message]:
        """Yield the new messages that open or change an incident; raise the error that has ended the watcher."""
        while not self._found.empty():
            found = self._found.get()
            if isinstance(found, Exception):
                raise found
            if found.kind in {"opened", "changed"}:
                yield found

    def close(self) -> None:
        """End the watcher after its current poll, without waiting for it."""
        self._closed.set()

    def _poll(self) -> None:
        failures = 0
        while failures < MAX_FAILED_POLLS and not self._closed.wait(POLL_S):
            try:
                for message in self._watcher.poll(int(time.time() * 1000)):
                    self._found.put(message)
                failures = 0
            except Exception as error:  # noqa: BLE001 - raised again by `take_messages`
                failures += 1
                if failures == MAX_FAILED_POLLS:
                    self._found.put(error)
