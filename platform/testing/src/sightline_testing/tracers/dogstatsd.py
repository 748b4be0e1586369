"""The DogStatsD clients of the package `datadog`, and ddtrace's copy of them for its runtime metrics."""

from __future__ import annotations

import socket
from collections.abc import Callable
from contextlib import suppress
from typing import Any
from weakref import WeakSet

from sightline_core.loopback import is_loopback
from sightline_testing.addresses import Addresses
from sightline_testing.tracers.library import Library
from sightline_testing.tracers.patches import Hooks, find_instances, watch_instances, wrap


class DogStatsd(Library):
    """All clients. They keep their settings, but each socket that they open leads to the backend, or a test's mock."""

    def __init__(self, addresses: Addresses, env: str) -> None:
        super().__init__(addresses, env)
        self._clients: WeakSet[Any] = WeakSet()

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

    def _adopt(self, module: Any) -> None:
        wrap(module.DogStatsd, "_get_udp_socket", self._connect_unless_mock)
        wrap(module.DogStatsd, "_get_uds_socket", lambda *_arguments: self.note_failure(self._connect))
        watch_instances(module.DogStatsd, self._clients.add)
        for client in find_instances(module.DogStatsd):
            self._clients.add(client)
            client.close_socket()
            if self.env:
                kept = [tag for tag in client.constant_tags if not tag.startswith("env:")]
                client.constant_tags = [*kept, f"env:{self.env}"]

    def _connect_unless_mock(self, original: Callable[..., Any], _client: Any, host: str, port: int, *rest: Any) -> Any:
        is_backend = self.addresses.dogstatsd.endswith(f":{port}")
        if is_loopback(host or "") and not is_backend and _is_own_port(int(port)):
            return original(host, port, *rest)
        return self.note_failure(self._connect)

    def _connect(self) -> socket.socket:
        host, _, port = self.addresses.dogstatsd.rpartition(":")
        connection = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        connection.connect((host, int(port)))
        return connection


def _is_own_port(port: int) -> bool:
    """Whether this process listens on a UDP port, which is then a test's mock, and no Agent."""
    for candidate in find_instances(socket.socket):
        with suppress(OSError):  # it is closed
            if candidate.type == socket.SOCK_DGRAM and candidate.getsockname()[1:2] == (port,):
                return True
    return False
