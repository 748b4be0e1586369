"""gunicorn's `gthread` worker with a time limit for reading requests.

gunicorn reads a request with a blocking socket and no time limit, so that a few slow clients could occupy all threads.
A proxy would prevent this; the services have none.
"""

import contextlib
import socket
import time
from collections.abc import Iterator
from typing import Any

from gunicorn.workers import gthread

READ_WITHIN_S = 10.0
"""Time limit for receiving a request; handling it may take longer."""
FIRST_BYTE_WITHIN_S = 0.1
"""How long a thread waits for the first byte before it hands the connection back to the poller; gunicorn: 5 s."""


class Worker(gthread.ThreadWorker):  # type: ignore[misc]  # gunicorn ships no types
    """Closes the reading side of connections whose request takes too long to arrive."""

    def __init__(self, *args: Any, **options: Any) -> None:
        """Pass all arguments on to gunicorn's worker."""
        super().__init__(*args, **options)
        self._begun: dict[int, tuple[float, socket.socket]] = {}

    def handle(self, conn: Any) -> Any:
        """Handle a connection, in a thread."""
        if not conn.initialized and not conn.data_ready and not conn.wait_for_data(FIRST_BYTE_WITHIN_S):
            return gthread._DEFER  # noqa: SLF001 - as the base class returns
        with self._watched(conn.sock):
            return super().handle(conn)

    def murder_pending(self) -> None:
        """Close idle connections, and stop reading requests that take too long."""
        super().murder_pending()
        for begun, sock in list(self._begun.values()):
            if time.monotonic() - begun > READ_WITHIN_S:
                # Only the reading side: a request that has arrived completely still gets its response.
                with contextlib.suppress(OSError):
                    sock.shutdown(socket.SHUT_RD)

    @contextlib.contextmanager
    def _watched(self, sock: socket.socket) -> Iterator[None]:
        key = id(sock)
        self._begun[key] = (time.monotonic(), sock)
        try:
            yield
        finally:
            del self._begun[key]
