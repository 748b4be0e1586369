"""Ports of loopback that nobody listens on."""

import secrets
import socket

LOWEST, HIGHEST = 20_000, 32_000
"""Below what Linux gives to outgoing connections and for port 0 (32768 and up): while a server starts, or is down in a
test of restarts, neither a client nor another test's server is given its port."""


def free(count: int) -> list[int]:
    """Return so many different ports; each was free a moment ago."""
    found: list[socket.socket] = []
    try:
        while len(found) < count:
            asked = socket.socket()
            try:
                asked.bind(("127.0.0.1", LOWEST + secrets.randbelow(HIGHEST - LOWEST)))
                found.append(asked)
            except OSError:
                asked.close()
        return [int(each.getsockname()[1]) for each in found]
    finally:
        for each in found:
            each.close()
