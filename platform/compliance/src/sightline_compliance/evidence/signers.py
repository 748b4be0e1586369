"""Opens the private key that signs evidence: a file, or a key of AWS KMS."""

from __future__ import annotations

import hashlib
import os
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_signing.key_files import load_signer

if TYPE_CHECKING:
    from datetime import datetime

    from sightline_compliance.project.loader import Configuration
    from sightline_signing.signer import Signer

_KMS = "awskms:///"


class _KmsSigner:
    """A key with the spec ECC_NIST_P256, by its ID, alias or ARN."""

    def __init__(self, key: str, keyid: str) -> None:
        from sightline_vault.snapshots import aws

        self.keyid, self._key = keyid, key
        self._client = aws.client("kms", key.split(":")[3] if key.count(":") >= 5 else None)  # type: ignore[arg-type]  # None is the default region

    def sign(self, message: bytes) -> bytes:
        from botocore.exceptions import BotoCoreError, ClientError  # type: ignore[import-untyped]  # botocore ships none

        from sightline_vault.snapshots import aws

        # KMS takes messages of at most 4 KB.
        request = {"Message": hashlib.sha256(message).digest(), "MessageType": "DIGEST"}
        try:
            return bytes(self._client.sign(KeyId=self._key, SigningAlgorithm="ECDSA_SHA_256", **request)["Signature"])
        except (BotoCoreError, ClientError) as error:
            raise aws.failed(error, "cannot sign with KMS", self._key, "use a role that has kms:Sign") from error


def open_signer(configuration: Configuration, now: datetime) -> Signer:
    """Return the last key that has `private` and is not retired.

    Raises:
        SightlineError: There is none, it cannot be used, or it does not belong to its public key.
    """
    usable = [key for key in configuration.keys if key.entry.private and now <= (key.entry.not_after or now)]
    if not usable:
        why = "no entry of `keys` has `private`, or its `not_after` has passed"
        raise SightlineError("no key to sign with", why=why, help="add a key to compliance.yaml")
    key, private = usable[-1], usable[-1].entry.private
    signer: Signer
    if private.startswith(_KMS):
        signer = _KmsSigner(private.removeprefix(_KMS), key.verifier.keyid)
    elif "://" in private:
        raise SightlineError("unsupported key", where=private, help=f"use a file, or {_KMS}alias/NAME")
    elif not os.path.lexists(configuration.root / private):
        fix = "restore it from where you keep secrets, or add a new key to `keys`; only `run` needs it"
        raise SightlineError("the private key is missing", where=private, help=fix)
    else:
        signer = load_signer(configuration.root / private)
    probe = b"sightline compliance: key check"
    if not key.verifier.verify(probe, signer.sign(probe)):
        why = f"it does not belong to {key.entry.public}"
        raise SightlineError("wrong private key", where=private, why=why, help="correct `keys` in compliance.yaml")
    return signer
