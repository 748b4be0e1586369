"""Logs in with the service account token of a pod."""

from dataclasses import dataclass

from sightline_vault.client.client import VaultClient
from sightline_vault.client.connection import Secret
from sightline_vault.model.derived_names import TOKEN_FOLDER

TOKEN_FILE = f"{TOKEN_FOLDER}/token"
"""The path of the token in the chart's projected volume."""


@dataclass(frozen=True, slots=True)
class Login:
    """A token, its TTL in seconds, and its policies."""

    token: Secret
    lives_s: int
    policies: tuple[str, ...]


def login(client: VaultClient, mount: str, role: str, jwt: Secret) -> Login:
    """Log in at `auth/MOUNT`.

    Raises:
        VaultError: Vault denied the login; see `sightline vault why`.
        NoAnswerError: No server responds.
    """
    auth = client.with_token(None).write(f"auth/{mount}/login", {"role": role, "jwt": jwt.reveal()})["auth"]
    return Login(Secret(auth["client_token"]), int(auth["lease_duration"]), tuple(auth["token_policies"]))
