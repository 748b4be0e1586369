"""The sockets of DogStatsD. Each has a thread, since datagrams that are not read in time are lost."""

import contextlib
import logging
import os
import socket
import threading
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from sightline_local.intake.counters import Counter

_LOG = logging.getLogger(__name__)
_BUFFER_SIZES = (8 * 1024 * 1024, 4 * 1024 * 1024, 1024 * 1024)
_MAX_DATAGRAM_BYTES = 65536
_MARKER_S = 0.5


class DatagramReader:
    """Reads the datagrams of a bound socket in a thread and calls `take` for each, until `stop`."""

    def __init__(
        self, bound: socket.socket, take: Callable[[bytes, Counter], None], counter: Counter, name: str
    ) -> None:
        # Linux cuts a size to net.core.rmem_max, but macOS and the BSDs may refuse one that is too large.
        for size in _BUFFER_SIZES:
            with contextlib.suppress(OSError):
                bound.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, size)
                break
        bound.settimeout(0.25)
        self._socket = bound
        self._take = take
        self._counter = counter
        self._stopping = threading.Event()
        self._drained = threading.Event()
        self._inode = str(os.fstat(bound.fileno()).st_ino)
        self._thread = threading.Thread(target=self._run, name=name, daemon=True)
        self._thread.start()

    @property
    def port(self) -> int:
        """The port of the socket, 0 for a Unix socket."""
        return int(self._socket.getsockname()[1]) if self._socket.family != socket.AF_UNIX else 0

    def lost(self) -> int:
        """Return the number of datagrams that the kernel discarded because the buffer was full (Linux and UDP only)."""
        if self._socket.family == socket.AF_UNIX or self._stopping.is_set():
            return 0
        try:
            lines = [line for table in ("udp", "udp6") for line in Path(f"/proc/net/{table}").read_text().splitlines()]
        except OSError:
            return 0
        fields = next((line.split() for line in lines if f" {self._inode} " in line), None)
        return int(fields[-1]) if fields else 0

    def drain(self, timeout_s: float) -> bool:
        """Wait until the datagrams that have arrived are processed. Return False after the timeout."""
        self._drained.clear()
        for _ in range(int(timeout_s / _MARKER_S)):
            # An empty datagram marks the end of the queue. It is lost while that is full.
            self._socket.sendto(b"", self._socket.getsockname())
            if self._drained.wait(_MARKER_S):
                return True
        return False

    def stop(self) -> None:
        """Stop the thread and close the socket."""
        self._stopping.set()
        with contextlib.suppress(OSError):
            self._socket.sendto(b"", self._socket.getsockname())  # it wakes the thread
        self._thread.join(3)
        self._socket.close()

    def _run(self) -> None:
        while not self._stopping.is_set():
            try:
                data = self._socket.recv(_MAX_DATAGRAM_BYTES)
            except TimeoutError:
                continue
            except OSError:
                return
            if not data:
                self._drained.set()
                continue
            try:
                self._take(data, self._counter)
            except Exception:  # noqa: BLE001 - an unexpected datagram must not stop the thread
                _LOG.exception("cannot process a datagram")
                self._counter.reject("a datagram could not be processed; see the log of the backend")


def bind_udp(host: str, port: int) -> socket.socket:
    """Return a bound UDP socket.

    Raises:
        SightlineError: the port is in use or not permitted.
    """
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    listener = socket.socket(family, socket.SOCK_DGRAM)
    try:
        listener.bind((host, port))
    except OSError as error:
        listener.close()
        raise SightlineError(
            "cannot listen on the DogStatsD port",
            where=f"udp {host}:{port}",
            why=str(error),
            help="stop a running Datadog Agent, or use another port with --dogstatsd-port",
        ) from error
    return listener


def bind_unix(path: Path) -> socket.socket:
    """Return a bound Unix datagram socket. An unused socket file is replaced.

    Raises:
        SightlineError: another process uses the socket, or the path cannot be used.
    """
    listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        if path.is_socket():
            _unlink_unused(path)
        listener.bind(str(path))
    except OSError as error:
        listener.close()
        raise SightlineError(
            "cannot listen on the DogStatsD socket",
            where=str(path),
            why=str(error),
            help="use another path with --dogstatsd-socket, of at most 100 characters",
        ) from error
    return listener


def _unlink_unused(path: Path) -> None:
    with contextlib.closing(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)) as probe:
        if probe.connect_ex(str(path)) == 0:
            raise OSError("another process uses the socket")
    path.unlink()
