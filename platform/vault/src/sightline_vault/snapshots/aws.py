"""Clients of KMS and S3 by boto3. `AWS_ENDPOINT_URL` sets another endpoint."""

from __future__ import annotations

from typing import Any

import boto3  # type: ignore[import-untyped]  # boto3 ships none
from botocore.config import Config  # type: ignore[import-untyped]  # botocore ships none
from botocore.exceptions import BotoCoreError, ClientError  # type: ignore[import-untyped]  # botocore ships none

from sightline_core.errors import SightlineError
from sightline_vault.seal.kms_errors import Failure, classify
from sightline_vault.snapshots.sealed_data import KmsDecryptError

ERRORS = (BotoCoreError, ClientError)
REFUSED = {
    "InvalidCiphertextException",
    "IncorrectKeyException",
    "NotFoundException",
    "ValidationException",
}
"""The error codes of KMS for data that it cannot decrypt:
<https://docs.aws.amazon.com/kms/latest/APIReference/API_Decrypt.html#API_Decrypt_Errors>."""
_DENIED_BY_S3 = {"403", "AllAccessDisabled", "InvalidAccessKeyId", "InvalidToken", "SignatureDoesNotMatch"}
"""The codes that KMS does not have. The response to a HEAD has no body, so its code is the status."""
_ATTEMPTS = 5


def client(service: str, region: str) -> Any:
    """Return a client with boto3's standard retries.

    Raises:
        SightlineError: The region is missing, or the configuration is invalid.
    """
    config = Config(
        retries={"mode": "standard", "total_max_attempts": _ATTEMPTS},
        connect_timeout=5,
        read_timeout=60,
        # In us-east-1, boto3 would use s3.amazonaws.com, which does not resolve to the VPC's interface endpoint.
        s3={"us_east_1_regional_endpoint": "regional"},
    )
    try:
        return boto3.session.Session().client(service, region_name=region, config=config)
    except BotoCoreError as error:
        raise SightlineError(f"cannot connect to AWS {service}", why=str(error)) from error


def code_of(error: Exception) -> str:
    """Return the error code of AWS, empty without a response."""
    answer = getattr(error, "response", None)
    return str(answer.get("Error", {}).get("Code", "")) if isinstance(answer, dict) else ""


def failed(error: Exception, what: str, where: str, if_denied: str = "") -> SightlineError:
    """Return the error of a request to AWS; `if_denied` is the help for a denial, or for missing credentials."""
    denied = classify(error) in {Failure.DENIED, Failure.CREDENTIALS} or code_of(error) in _DENIED_BY_S3
    advice = if_denied if denied and if_denied else "check the permissions of the role and the endpoint"
    return SightlineError(what, where=where, why=str(error), help=advice)


class AwsKms:
    """Implements `sealed.Kms` with boto3. For `if_denied`, see `failed`."""

    def __init__(self, region: str, if_denied: str = "") -> None:
        self._client = client("kms", region)
        self._if_denied = if_denied

    def decrypt(self, ciphertext: bytes) -> bytes:
        """See `sealed.Kms`."""
        try:
            plain: bytes = self._client.decrypt(CiphertextBlob=ciphertext)["Plaintext"]
        except ERRORS as error:
            if code_of(error) in REFUSED:
                raise KmsDecryptError(str(error)) from error
            what = "KMS cannot decrypt it" if code_of(error) else "cannot connect to KMS"
            raise failed(error, what, "kms:Decrypt", self._if_denied) from error
        return plain
