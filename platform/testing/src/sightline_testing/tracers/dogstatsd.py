"""The DogStatsD clients of the package `datadog`, and ddtrace's copy of them for its runtime metrics."""

from __future__ import annotations

import socket
import sys
from collections.abc import Callable
from contextlib import suppress
from itertools import count
from typing import Any
from weakref import WeakKeyDictionary

from sightline_testing import sockets
from sightline_testing.addresses import PROBE, Addresses
from sightline_testing.patches import Hooks, find_instances, watch_instances, wrap
from sightline_testing.tracers.library import Library, Sender

_PROBE_NUMBERS = count()


class DogStatsd(Library):
    """All clients. They keep their settings, but each socket that they open leads to the backend, or a test's mock."""

    def __init__(self, addresses: Addresses) -> None:
        super().__init__(addresses)
        # Each client, and its count of packets before the test.
        self._clients: WeakKeyDictionary[Any, int] = WeakKeyDictionary()

    def list_hooks(self) -> Hooks:
        """Return what redirects each of its modules."""
        return {"datadog.dogstatsd.base": self._adopt, "ddtrace.vendor.dogstatsd.base": self._adopt}

    def flush(self) -> bool:
        """Send the aggregated, buffered and queued values, and return whether a client has ever sent one."""
        clients = list(self._clients)
        for client in clients:
            for name in ("flush_aggregated_metrics", "flush"):  # older versions lack some
                if hasattr(client, name):
                    getattr(client, name)()
            if getattr(client, "_queue", None) is not None:
                client.wait_for_pending()
        return any(client.socket for client in clients)

    def probe_metrics(self, metric: str, *, has_data: bool) -> list[Sender]:  # noqa: ARG002 - any client may send it
        """Send a count through each client of the application, unless its own packets of this test were lost."""
        senders = []
        for client in filter(_is_in_use, list(self._clients)):
            mark = f"{PROBE}.{next(_PROBE_NUMBERS)}"
            if has_data or self._clients[client] == _count_packets(client):
                client.increment(mark, sample_rate=1)
                self.flush()
                self._note_packets(client)
            senders.append(Sender("a DogStatsD client", [mark]))
        return senders

    def begin_test(self) -> None:
        """Note what the clients have sent so far."""
        for client in list(self._clients):
            self._note_packets(client)

    def _note_packets(self, client: Any) -> None:
        self._clients[client] = _count_packets(client)

    def _adopt(self, module: Any) -> None:
        wrap(module.DogStatsd, "_get_udp_socket", self._connect_unless_mock)
        wrap(module.DogStatsd, "_get_uds_socket", self._connect_unless_own_path)
        watch_instances(module.DogStatsd, self._note_packets)
        for client in find_instances(module.DogStatsd):
            self._note_packets(client)
            client.close_socket()

    def _connect_unless_mock(self, original: Callable[..., Any], _client: Any, host: str, port: int, *rest: Any) -> Any:
        is_backend = self.addresses.dogstatsd.endswith(f":{port}")
        if sockets.is_loopback(host or "") and not is_backend and sockets.is_own_port(int(port), socket.SOCK_DGRAM):
            return original(host, port, *rest)
        if hasattr(sys.modules[original.__module__].socket.socket, "assert_called"):  # the test reads a mock's calls
            with suppress(Exception):  # unless that mock blocks sockets
                return original(sockets.HOST, int(self.addresses.dogstatsd.rpartition(":")[2]), *rest)
        return self._connect()

    def _connect_unless_own_path(self, original: Callable[..., Any], _client: Any, path: str, *rest: Any) -> Any:
        if sockets.is_own_path(str(path).rpartition("://")[2]):
            return original(path, *rest)
        return self._connect()

    def _connect(self) -> Any:
        return self.note_failure(sockets.connect, self.addresses.dogstatsd, socket.SOCK_DGRAM)


def _count_packets(client: Any) -> int:
    return int(getattr(client, "packets_sent", 0))


def _is_in_use(client: Any) -> bool:
    """Whether a client is the application's. The package creates `datadog.statsd` even if nothing imports it."""
    if type(client).__module__.startswith("ddtrace."):
        return False
    package = sys.modules.get("datadog")
    if client.socket or client is not getattr(package, "statsd", None):
        return True
    others = [module for name, module in list(sys.modules.items()) if name.partition(".")[0] != "datadog"]
    values = (value for module in others if type(module) is type(sys) for value in list(vars(module).values()))
    return any(value is client or value is package for value in values)
