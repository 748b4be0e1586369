"""Sends metrics, service checks and events to the Datadog Agent by DogStatsD, without a buffer.

<https://docs.datadoghq.com/extend/dogstatsd/datagram_shell/>. A missing Agent causes one warning, but no error and no
repeated delay; `lost` counts the datagrams that could not be sent.
"""

import re
import socket
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any
from urllib.parse import urlsplit

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_vault.model.derived_names import STATSD_PORT

LOOKUP_EVERY_S = 30.0
_FIRST_LOOKUP_S = 3.0
"""How long the first datagram waits for the Agent's address. Later lookups run in the background."""
_SEPARATORS = re.compile(r"[,|\r\n]")


class Dogstatsd:
    """Sends to `HOST:PORT`, `udp://HOST:PORT` or `unix:///PATH`; an empty address turns it off."""

    def __init__(self, address: str, tags: Sequence[str] = (), clock: Callable[[], float] = time.monotonic) -> None:
        self._where = _parse_address(address) if address else None
        self._tags = tuple(tags)
        self._clock = clock
        self._peer: tuple[socket.AddressFamily, Any] | None = None
        self._looked_up: float | None = None
        self.lost = 0

    def gauge(self, name: str, value: float, tags: Sequence[str] = ()) -> None:
        """Send a gauge."""
        self._metric(name, value, "g", tags)

    def count(self, name: str, value: float = 1, tags: Sequence[str] = ()) -> None:
        """Send a count."""
        self._metric(name, value, "c", tags)

    def distribution(self, name: str, value: float, tags: Sequence[str] = ()) -> None:
        """Send a value of a distribution."""
        self._metric(name, value, "d", tags)

    def check(self, name: str, status: int, message: str = "", tags: Sequence[str] = ()) -> None:
        """Send a service check; `status` is 0 for OK, 2 for critical."""
        text = " ".join(message.replace("|", " ").split())
        self._send(f"_sc|{name}|{status}{self._suffix(tags)}" + (f"|m:{text}" if text else ""))

    def event(self, title: str, text: str, *, alert: str = "info", tags: Sequence[str] = ()) -> None:
        """Send an event; `alert` is info, success, warning or error."""
        body = text.replace("\n", "\\n")
        head = f"_e{{{len(title.encode())},{len(body.encode())}}}"
        self._send(f"{head}:{title}|{body}|t:{alert}{self._suffix(tags)}")

    def _metric(self, name: str, value: float, kind: str, tags: Sequence[str]) -> None:
        self._send(f"{name}:{value:.9g}|{kind}{self._suffix(tags)}")

    def _suffix(self, tags: Sequence[str]) -> str:
        cleaned = [_SEPARATORS.sub("_", tag) for tag in (*self._tags, *tags)]
        return f"|#{','.join(cleaned)}" if cleaned else ""

    def _send(self, line: str) -> None:
        if self._where is None:
            return
        peer = (socket.AF_UNIX, self._where) if isinstance(self._where, str) else self._find_peer(*self._where)
        if peer is None:
            self.lost += 1
            return
        try:
            with socket.socket(peer[0], socket.SOCK_DGRAM) as sender:
                sender.settimeout(1.0)
                sender.sendto(line.encode(), peer[1])
        except OSError:
            self.lost += 1

    def _find_peer(self, host: str, port: int) -> tuple[socket.AddressFamily, Any] | None:
        """Return the last known address. It is looked up regularly, as the Agent may be installed or replaced later."""
        last, now = self._looked_up, self._clock()
        if last is None or now - last >= LOOKUP_EVERY_S:
            self._looked_up = now
            lookup = threading.Thread(target=self._look_up, args=(host, port), daemon=True)
            lookup.start()
            if last is None:
                lookup.join(_FIRST_LOOKUP_S)
                if self._peer is None:
                    Console.detect().warn(f"no Datadog Agent at {host}: no metrics are sent until the name resolves")
        return self._peer

    def _look_up(self, host: str, port: int) -> None:
        try:
            candidates = socket.getaddrinfo(host, port, type=socket.SOCK_DGRAM)
        except OSError, UnicodeError:
            return
        family, *_, address = min(candidates, key=lambda candidate: candidate[0] != socket.AF_INET)
        self._peer = family, address


def _parse_address(address: str) -> str | tuple[str, int]:
    """Return the path of a socket, or a host and a port."""
    try:
        parts = urlsplit(address if "//" in address else f"udp://{address}")
        if parts.scheme == "unix" and parts.path:
            return parts.path
        if parts.scheme == "udp" and parts.hostname:
            return parts.hostname, parts.port or STATSD_PORT
    except ValueError:
        pass
    raise SightlineError(
        f"invalid DogStatsD address `{address}`", help="use HOST:PORT, udp://HOST:PORT or unix:///PATH"
    )
