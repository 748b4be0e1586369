"""All protocols that receive telemetry, with a common store and counters."""

import socket
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from starlette.routing import Route

from sightline_local.intake.agent import Agent
from sightline_local.intake.counters import Counters
from sightline_local.intake.datadog import DatadogIntake
from sightline_local.intake.dogstatsd import Dogstatsd
from sightline_local.intake.events import EventIntake
from sightline_local.intake.log_files import Tail
from sightline_local.intake.otlp import Otlp
from sightline_local.intake.otlp_grpc import OtlpGrpc
from sightline_local.intake.sockets import DatagramReader, bind_udp, bind_unix
from sightline_local.store import Store


class Intake:
    """The routes of three ports, the sockets of DogStatsD, and the followed log files."""

    def __init__(self, store: Store, *, clock: Callable[[], float] = time.time) -> None:
        self._store = store
        self._clock = clock
        self._counters = Counters()
        self._agent = Agent(store, self._counters, lambda: self._udp.port if self._udp else 0)
        self._otlp = Otlp(store, self._counters)
        self.agent_counts = self._otlp.agent_counts
        self._datadog = DatadogIntake(store, self._counters)
        self.events = EventIntake(store, self._counters["datadog.logs"], clock)
        self._udp: DatagramReader | None = None
        self._uds: DatagramReader | None = None
        self._socket_path: Path | None = None
        self._tails: list[Tail] = []

    def agent_routes(self) -> list[Route]:
        """Return the routes of the trace agent's port."""
        return self._agent.routes()

    def otlp_routes(self) -> list[Route]:
        """Return the routes of the OTLP port."""
        return self._otlp.routes()

    def datadog_routes(self) -> list[Route]:
        """Return the routes of the API port that receive telemetry."""
        return [*self._datadog.routes(), *self.events.routes()]

    def start_otlp_grpc(self, host: str, port: int) -> OtlpGrpc:
        """Receive OTLP over gRPC until the returned server is stopped, in the current event loop.

        Raises:
            SightlineError: the port cannot be used.
        """
        return OtlpGrpc(self._otlp, host, port)

    async def start_dogstatsd(self, host: str, port: int, socket_path: Path | None = None) -> int:
        """Listen on UDP and, if a path is given, on a Unix socket. Return the UDP port.

        Raises:
            SightlineError: a port or path cannot be used.
        """
        udp = bind_udp(host, port)
        if socket_path is not None:
            try:
                uds = bind_unix(socket_path)
            except BaseException:
                udp.close()
                raise
            self._socket_path = socket_path
            self._uds = self._reader(uds, "dogstatsd.uds")
        self._udp = self._reader(udp, "dogstatsd.udp")
        return self._udp.port

    def drain_dogstatsd(self, timeout_s: float) -> bool:
        """Wait until the UDP datagrams that have arrived are processed. Return False after the timeout."""
        return self._udp is None or self._udp.drain(timeout_s)

    def take_datagram(self, data: bytes) -> None:
        """Store a datagram of DogStatsD that has arrived on another UDP socket."""
        Dogstatsd(self._store, self._clock).datagram(data, self._counters["dogstatsd.udp"])

    def _reader(self, bound: socket.socket, protocol: str) -> DatagramReader:
        parser = Dogstatsd(self._store, self._clock)
        return DatagramReader(bound, parser.datagram, self._counters[protocol], protocol)

    def start_tail(self, globs: Sequence[str]) -> None:
        """Follow the log files that match; the positions are stored."""
        tail = Tail(self._store, globs, self._counters["tail.logs"], self._clock)
        tail.start()
        self._tails.append(tail)

    def counters(self) -> dict[str, dict[str, int]]:
        """Return the counters by protocol. Datagrams that the kernel discarded count as dropped."""
        counters = self._counters.snapshot()
        if self._udp is not None:
            lost = self._udp.lost()
            counters["dogstatsd.udp"]["received"] += lost
            counters["dogstatsd.udp"]["dropped"] += lost
        return counters

    def rejections(self) -> dict[str, list[str]]:
        """Return the last reasons for which each protocol has rejected data."""
        return self._counters.list_reasons()

    def stop(self) -> None:
        """Close the sockets and files. The store stays open."""
        for tail in self._tails:
            tail.stop()
        for reader in (self._udp, self._uds):
            if reader is not None:
                reader.stop()
        if self._socket_path is not None:
            self._socket_path.unlink(missing_ok=True)
        self._tails, self._udp, self._uds, self._socket_path = [], None, None, None
