"""Interfaces for signing and verifying, with keys in files, a KMS or Vault."""

from typing import Protocol


class Signer(Protocol):
    """Signs with a private key."""

    @property
    def keyid(self) -> str:
        """The name of the key, by which verifiers find the public key; it proves nothing."""

    def sign(self, message: bytes) -> bytes:
        """Return the signature of a message.

        Raises:
            SightlineError: the key cannot be used.
        """


class Verifier(Protocol):
    """Verifies with a public key."""

    @property
    def keyid(self) -> str:
        """The name of the key; verifiers with the same name count once."""

    def verify(self, message: bytes, signature: bytes) -> bool:
        """Whether this key signed the message."""
