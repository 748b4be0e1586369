"""Reads the health, the metrics and the certificate of a server.

Only the leader has metrics for a token. A standby cannot check tokens, and redirects to the leader, whose metrics would
be counted again: https://github.com/hashicorp/vault/issues/24401
"""

from __future__ import annotations

import socket
import ssl
import time
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client import Tls
from sightline_vault.client.client import expected
from sightline_vault.client.health import health
from sightline_vault.client.kubernetes import login

if TYPE_CHECKING:
    from collections.abc import Callable

    from sightline_vault.client import Connection, Secret, VaultClient
    from sightline_vault.client.health import Health

TIMEOUT_S = 5.0
_REDIRECT = 307
_DAY_S = 86400.0


@dataclass(frozen=True, slots=True)
class ServerStatus:
    """The state of the server in the pod `node`.

    `exposition` is the response of sys/metrics: empty for a standby, None if it was not requested or `refused`.
    `days_left` is the time until the certificate expires.
    """

    node: str
    health: Health
    exposition: str | None = None
    days_left: float | None = None
    refused: str = ""

    @property
    def problem(self) -> str:
        """What is wrong with the server; empty if it is healthy."""
        return self.refused if self.health.serves else f"{self.health.state}: {self.health.why}"


@dataclass(slots=True)
class Session:
    """Logs in with the token of a service account, and again when half of the Vault token's TTL has passed."""

    mount: str
    role: str
    read_jwt: Callable[[], Secret]
    clock: Callable[[], float] = time.monotonic
    _token: Secret | None = field(default=None, init=False)
    _until: float = field(default=0.0, init=False)

    def get_token(self, server: VaultClient) -> Secret:
        """Return a token.

        Raises:
            SightlineError: The login failed.
        """
        if self._token is None or self.clock() >= self._until:
            done = login(server, self.mount, self.role, self.read_jwt())
            self._token, self._until = done.token, self.clock() + done.lives_s / 2
        return self._token

    def forget(self) -> None:
        """Drop the token, which a revocation or a restore may have made invalid."""
        self._token = None


def read_status(
    client: VaultClient, node: str, address: str, get_token: Callable[[VaultClient], Secret] | None
) -> ServerStatus:
    """Return the state of one server, also if it does not respond. Metrics are only read with `get_token`.

    The token is sent to this address alone, and only if the server is the leader.
    """
    found = health(client, address, TIMEOUT_S)
    days_left = None if found.state == "silent" else _read_days_left(client.connection, address)
    if get_token is None or not found.serves:
        return ServerStatus(node, found, None, days_left)
    if found.state != "active":
        return ServerStatus(node, found, "", days_left)
    server = client.at(address)
    try:
        asked = server.with_token(get_token(server))
        answer = asked.ask("GET", "sys/metrics", query={"format": "prometheus"}, timeout_s=TIMEOUT_S)
        # It has stepped down since the health check.
        text = "" if answer.status == _REDIRECT else str(expected(answer, "GET", "sys/metrics").body or "")
    except SightlineError as error:
        return ServerStatus(node, found, None, days_left, f"{error.message}: {error.why or error.where}")
    return ServerStatus(node, found, text, days_left)


def _read_days_left(connection: Connection, address: str) -> float | None:
    parts = urlsplit(address)
    if parts.scheme != "https":
        return None
    context = Tls(ca_file=connection.ca_file, server_name=connection.server_name).context()
    try:
        with (
            socket.create_connection((parts.hostname, parts.port or 443), TIMEOUT_S) as plain,
            context.wrap_socket(plain, server_hostname=connection.server_name or parts.hostname) as secured,
        ):
            certificate: Any = secured.getpeercert()
    except OSError:
        return None
    return (ssl.cert_time_to_seconds(certificate["notAfter"]) - time.time()) / _DAY_S
