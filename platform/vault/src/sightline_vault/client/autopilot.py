"""Reads the state of Raft autopilot.

<https://developer.hashicorp.com/vault/api-docs/system/storage/raftautopilot>
"""

from dataclasses import dataclass
from typing import Any

from sightline_core.durations import GO, seconds_or_text
from sightline_vault.client.client import VaultClient, expected

STATE = "sys/storage/raft/autopilot/state"
CONFIGURATION = "sys/storage/raft/autopilot/configuration"


@dataclass(frozen=True, slots=True)
class Server:
    """A server according to the leader: `status` is leader, voter or non-voter."""

    id: str
    address: str
    healthy: bool
    status: str
    version: str
    last_contact_s: float
    last_index: int


@dataclass(frozen=True, slots=True)
class State:
    """The health of the cluster; `failure_tolerance` is how many servers may fail without a loss of the quorum."""

    healthy: bool
    failure_tolerance: int
    leader: str
    voters: tuple[str, ...]
    servers: tuple[Server, ...]


def state(client: VaultClient) -> State:
    """Return the state according to the leader, which may be requested from any server.

    Raises:
        VaultError: Vault refused the request, or there is no leader (5xx).
        NoAnswerError: No server responds.
    """
    data = expected(client.ask("GET", STATE), "GET", STATE).data
    servers = [_parse_server(server) for _, server in sorted((data.get("servers") or {}).items())]
    return State(
        bool(data.get("healthy")),
        int(data.get("failure_tolerance", 0)),
        str(data.get("leader", "")),
        tuple(data.get("voters") or ()),
        tuple(servers),
    )


def _parse_server(data: dict[str, Any]) -> Server:
    contact = seconds_or_text(str(data.get("last_contact", "0s")), GO)
    return Server(
        str(data.get("id", "")),
        str(data.get("address", "")),
        bool(data.get("healthy")),
        str(data.get("status", "")),
        str(data.get("version", "")),
        contact if isinstance(contact, int | float) else 0.0,
        int(data.get("last_index", 0)),
    )
