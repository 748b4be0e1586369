"""A client for Vault's HTTP API: it supports several servers, always verifies TLS, and never prints a token."""

from sightline_core.http_client import NoAnswerError
from sightline_vault.client.client import VaultClient
from sightline_vault.client.connection import Connection, Secret
from sightline_vault.client.transport import Answer, VaultError

__all__ = ["Answer", "Connection", "NoAnswerError", "Secret", "VaultClient", "VaultError"]
