"""The ports that an application is given. They pass what arrives to each attached backend, or else discard it.

A tracer reads its addresses once, long before a test asks for the fixture's backend. And under `sightline run`, the
same telemetry belongs both to the whole run and to one test.
"""

import re
import socket
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from typing import TYPE_CHECKING, Any, NamedTuple

from sightline_testing.addresses import PROBE, Addresses
from sightline_testing.sockets import HOST

if TYPE_CHECKING:
    from sightline_local.backend import Backend
    from sightline_local.intake.sockets import DatagramReader

DRAIN_TIMEOUT_S = 10
_PROBE_LINE = re.compile(rf"(?m)^[^:\n]*({re.escape(PROBE)}\.\d+):.*".encode())


class Target(NamedTuple):
    """A running backend, with the addresses of its own ports."""

    addresses: dict[str, Any]
    backend: Backend


class Relay:
    """Listens until it is closed.

    Attributes:
        probes: the marks of the probes that have arrived by DogStatsD.
        lost_elsewhere: the datagrams that other relays to the same backend have lost.
        start_backend: if set, it is called before a request to Datadog's API, which needs a real answer.
    """

    def __init__(self) -> None:
        self.probes: set[str] = set()
        self.lost_elsewhere = 0
        self.start_backend: Callable[[], object] | None = None
        self._targets: list[Target] = []
        self._reader: DatagramReader | None = None
        self._cleanup = ExitStack()
        self._udp = self._cleanup.enter_context(socket.socket(type=socket.SOCK_DGRAM))
        self._udp.bind((HOST, 0))
        api, agent, otlp = map(self._listen, ("api", "agent", "otlp"))
        self.addresses = Addresses(api, agent, otlp, otlp, f"{HOST}:{self._udp.getsockname()[1]}")

    def attach(self, target: Target) -> None:
        """Pass everything to one more backend. The newest one answers."""
        from sightline_local.intake.counters import Counter
        from sightline_local.intake.sockets import DatagramReader

        if self._reader is None:
            self._reader = DatagramReader(self._udp, self._take_datagram, Counter(), "relay")
            self._cleanup.callback(self._reader.stop)
        self.drain()
        self._targets = [*self._targets, target]

    def detach(self, target: Target) -> None:
        """Undo `attach`."""
        self._targets = [other for other in self._targets if other is not target]

    def drain(self) -> None:
        """Wait until the datagrams that have arrived are stored, or raise a `SightlineError`."""
        from sightline_core.errors import SightlineError

        if self._reader and not self._reader.drain(DRAIN_TIMEOUT_S):
            raise SightlineError("timeout while reading DogStatsD", help="send fewer metrics")

    def count_lost(self) -> int:
        """Return the number of datagrams that came too fast."""
        return self.lost_elsewhere + (self._reader.lost() if self._reader else 0)

    def close(self) -> None:
        """Close the ports."""
        self._cleanup.close()

    def _take_datagram(self, data: bytes, _counter: object) -> None:
        if PROBE.encode() in data:
            self.probes.update(mark.decode() for mark in _PROBE_LINE.findall(data))
            data = _PROBE_LINE.sub(b"", data)
        for target in self._targets:
            target.backend.intake.take_datagram(data)

    def _listen(self, port_name: str) -> str:
        def handle(client: socket.socket) -> None:
            from sightline_testing.server.forwarding import forward

            with client, suppress(OSError):
                if port_name == "api" and self.start_backend:
                    self.start_backend()
                forward(client, lambda: [target.addresses[port_name] for target in self._targets])

        listener = socket.create_server((HOST, 0))
        self._cleanup.enter_context(accept_in_threads(listener, handle))
        return f"http://{HOST}:{listener.getsockname()[1]}"


@contextmanager
def accept_in_threads(listener: socket.socket, handle: Callable[[socket.socket], None]) -> Iterator[None]:
    """Call `handle` in a new thread for each connection, and close the listener at the end."""

    def accept() -> None:
        with suppress(OSError):  # it was closed
            while True:
                with suppress(ConnectionError):
                    threading.Thread(target=handle, args=(listener.accept()[0],), daemon=True).start()

    threading.Thread(target=accept, name="accept", daemon=True).start()
    try:
        yield
    finally:
        with listener, suppress(OSError):
            listener.shutdown(socket.SHUT_RDWR)
