"""Reads the types of a Vault's seal and storage, which requires no token.

<https://developer.hashicorp.com/vault/api-docs/system/seal-status>
"""

from dataclasses import dataclass

from sightline_core.errors import SightlineError
from sightline_core.http_client import NoAnswerError
from sightline_vault.client.client import VaultClient

_TIMEOUT_S = 3.0


@dataclass(frozen=True, slots=True)
class SealStatus:
    """The types, such as `shamir` and `raft`; empty if unknown."""

    seal: str = ""
    storage: str = ""
    sealed: bool = False


def read_seal_status(client: VaultClient) -> SealStatus:
    """Return the status of the first server that tells it."""
    for address in client.connection.addresses:
        try:
            answer = client.with_token(None).at(address).ask("GET", "sys/seal-status", timeout_s=_TIMEOUT_S)
        except NoAnswerError:
            continue
        if answer.ok and isinstance(body := answer.body, dict):
            # With recovery keys, `shamir` is their type, not that of the seal.
            seal = "" if body.get("recovery_seal") and body.get("type") == "shamir" else body.get("type")
            return SealStatus(str(seal or ""), str(body.get("storage_type") or ""), bool(body.get("sealed")))
    return SealStatus()


def require_raft(client: VaultClient, feature: str, help_text: str) -> None:
    """Raise a SightlineError if the Vault has another storage."""
    storage = read_seal_status(client).storage
    if storage not in {"", "raft"}:
        where = ", ".join(client.connection.addresses)
        raise SightlineError(
            f"{feature} needs Raft storage, but this Vault has `{storage}`", where=where, help=help_text
        )
