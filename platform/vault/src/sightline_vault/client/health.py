"""Reads the health of each server, which requires no token.

The status codes and their order: <https://developer.hashicorp.com/vault/api-docs/system/health>, and `getSysHealth` in
Vault's `http/sys_health.go`. OpenBao has only 200, 429, 501 and 503.
"""

from dataclasses import dataclass
from typing import Any

from sightline_core.http_client import NoAnswerError
from sightline_vault.client.client import VaultClient
from sightline_vault.client.transport import STATES

ALWAYS_200 = {
    f"{name}code": "200"
    for name in ("standby", "drsecondary", "performancestandby", "haunhealthy", "uninit", "sealed", "removed")
}
"""The query for callers that need only the body of `sys/health`, whatever the state."""


@dataclass(frozen=True, slots=True)
class Health:
    """The health of a server: `state` is one of `STATES`, or silent. `why` has its meaning, or the reason."""

    address: str
    state: str
    version: str = ""
    cluster_id: str = ""
    why: str = ""
    cluster_name: str = ""

    @property
    def serves(self) -> bool:
        """Whether it answers the requests of clients, or forwards them."""
        return self.state in {"active", "standby"}


def health(client: VaultClient, address: str, timeout_s: float = 0) -> Health:
    """Return the health of one server."""
    try:
        answer = client.with_token(None).at(address).ask("GET", "sys/health", timeout_s=timeout_s)
    except NoAnswerError as error:
        return Health(address, "silent", why=error.why)
    body = answer.body
    # A proxy or a quota also answers 429 and 503, but with another body.
    if answer.status not in STATES or not isinstance(body, dict) or "initialized" not in body:
        return Health(address, "silent", why=f"status {answer.status}: {'; '.join(answer.errors) or 'not from Vault'}")
    state, why = STATES[_infer_status(body) if answer.ok else answer.status]
    version, cluster_id, name = (str(body.get(key) or "") for key in ("version", "cluster_id", "cluster_name"))
    return Health(address, state, version, cluster_id, why, name)


def read_leader(client: VaultClient, address: str, timeout_s: float = 0) -> dict[str, Any]:
    """Return `sys/leader` of one server, which requires no token; empty if it does not tell."""
    try:
        answer = client.with_token(None).at(address).ask("GET", "sys/leader", timeout_s=timeout_s)
    except NoAnswerError:
        return {}
    return answer.body if answer.ok and isinstance(answer.body, dict) else {}


def _infer_status(body: dict[str, Any]) -> int:
    """Return the status code that belongs to a body, as a proxy may ask for 200 in every state."""
    applies = {
        501: not body["initialized"],
        530: body.get("removed_from_cluster"),
        503: body.get("sealed"),
        474: body.get("ha_connection_healthy") is False,
        472: body.get("replication_dr_mode") == "secondary",
        473: body.get("performance_standby"),
        429: body.get("standby"),
    }
    return next((status for status, holds in applies.items() if holds), 200)
