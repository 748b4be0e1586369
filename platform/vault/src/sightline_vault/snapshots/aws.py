"""KMS and S3 by boto3. `AWS_ENDPOINT_URL` sets another endpoint.

Snapshots are stored with SHA-256 checksums, KMS encryption and object lock, and are never overwritten:

<https://docs.aws.amazon.com/AmazonS3/latest/API/API_PutObject.html>,
<https://docs.aws.amazon.com/AmazonS3/latest/userguide/object-lock.html>,
<https://docs.aws.amazon.com/AmazonS3/latest/userguide/conditional-writes.html>.
"""

import base64
import datetime as dt
import hashlib
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, BinaryIO

import boto3  # type: ignore[import-untyped]  # boto3 ships none
from botocore.config import Config  # type: ignore[import-untyped]  # botocore ships none
from botocore.exceptions import BotoCoreError, ClientError  # type: ignore[import-untyped]  # botocore ships none

from sightline_core.errors import SightlineError
from sightline_vault.seal.kms_errors import Failure, classify
from sightline_vault.snapshots.archive import PIECE
from sightline_vault.snapshots.sealed_data import KmsDecryptError
from sightline_vault.snapshots.store import ListedObject, LockedError, ObjectExistsError, Stat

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
_MAX_ATTEMPTS = 5

PART = 8 * 2**20
"""The size of a part. S3 allows 10,000 parts, so the largest file has 78 GiB."""
_EXISTS = {"PreconditionFailed", "ConditionalRequestConflict"}
_MISSING = {"404", "NoSuchKey", "NotFound"}


def client(service: str, region: str) -> Any:
    """Return a client with boto3's standard retries.

    Raises:
        SightlineError: The region is missing, or the configuration is invalid.
    """
    config = Config(
        retries={"mode": "standard", "total_max_attempts": _MAX_ATTEMPTS},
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
    """Implements `sealed_data.Kms` with boto3. For `if_denied`, see `failed`."""

    def __init__(self, region: str, if_denied: str = "") -> None:
        self._client = client("kms", region)
        self._if_denied = if_denied

    def decrypt(self, ciphertext: bytes) -> bytes:
        """See `sealed_data.Kms`."""
        try:
            plain: bytes = self._client.decrypt(CiphertextBlob=ciphertext)["Plaintext"]
        except ERRORS as error:
            if code_of(error) in REFUSED:
                raise KmsDecryptError(str(error)) from error
            what = "KMS cannot decrypt it" if code_of(error) else "cannot connect to KMS"
            raise failed(error, what, "kms:Decrypt", self._if_denied) from error
        return plain


class S3Store:
    """A bucket with object lock; `key` is the ID, alias or ARN of the KMS key for encryption, empty for S3's own.

    For `if_denied`, see `failed`.
    """

    def __init__(self, bucket: str, region: str, key: str, made: Any = None, *, if_denied: str = "") -> None:
        self._bucket = bucket
        self._key = key
        self._client = made or client("s3", region)
        self._if_denied = if_denied

    @property
    def name(self) -> str:
        """See `Store`."""
        return f"s3://{self._bucket}"

    def put(self, key: str, content: BinaryIO, locked_until: dt.datetime | None) -> None:
        """See `Store`. A large file is uploaded in parts, and exists only after the last one."""
        first = content.read(PART)
        second = content.read(PART)
        try:
            if second:
                self._put_parts(key, first, second, content, locked_until)
            else:
                self._client.put_object(
                    **self._at(key), Body=first, IfNoneMatch="*", **_checksum(first), **self._rules(locked_until)
                )
            self._lock(key, locked_until)
        except ERRORS as error:
            if code_of(error) in _EXISTS:
                raise ObjectExistsError(key) from error
            raise self._failed(error, "cannot write the object", key) from error

    def get(self, key: str) -> Iterator[bytes]:
        """See `Store`."""
        try:
            body = self._client.get_object(**self._at(key))["Body"]
            try:
                yield from body.iter_chunks(PIECE)
            finally:
                body.close()
        except ERRORS as error:
            raise self._failed(error, "cannot read the object", key) from error

    def stat(self, key: str) -> Stat | None:
        """See `Store`."""
        try:
            head = self._client.head_object(**self._at(key))
        except ERRORS as error:
            if code_of(error) in _MISSING:
                return None
            raise self._failed(error, "cannot read the object's metadata", key) from error
        until = head.get("ObjectLockRetainUntilDate") if head.get("ObjectLockMode") == "COMPLIANCE" else None
        return Stat(head["ContentLength"], until, str(head.get("ServerSideEncryption", "")))

    def list(self, prefix: str) -> Iterator[ListedObject]:
        """See `Store`."""
        try:
            for page in self._client.get_paginator("list_objects_v2").paginate(Bucket=self._bucket, Prefix=prefix):
                yield from (ListedObject(item["Key"], item["Size"]) for item in page.get("Contents", ()))
        except ERRORS as error:
            raise self._failed(error, "cannot list the bucket", prefix) from error

    def delete(self, key: str) -> None:
        """See `Store`. Adds a delete marker; the bucket's lifecycle deletes the version later.

        The bucket policy allows nobody to delete a version, so a deleted snapshot can be recovered until then.
        """
        stat = self.stat(key)
        if stat is not None and stat.locked_until is not None and stat.locked_until > dt.datetime.now(dt.UTC):
            raise LockedError(key)
        try:
            self._client.delete_object(**self._at(key))
        except ERRORS as error:
            raise self._failed(error, "cannot delete the object", key) from error

    def _at(self, key: str) -> dict[str, str]:
        return {"Bucket": self._bucket, "Key": key}

    def _rules(self, locked_until: dt.datetime | None) -> dict[str, Any]:
        settings: dict[str, Any] = {"ServerSideEncryption": "aws:kms"}
        if self._key:
            settings["SSEKMSKeyId"] = self._key
        if locked_until is not None:
            settings |= {"ObjectLockMode": "COMPLIANCE", "ObjectLockRetainUntilDate": locked_until}
        return settings

    def _put_parts(
        self, key: str, first: bytes, second: bytes, content: BinaryIO, locked_until: dt.datetime | None
    ) -> None:
        upload = self._client.create_multipart_upload(
            **self._at(key), ChecksumAlgorithm="SHA256", **self._rules(locked_until)
        )["UploadId"]
        try:
            parts: list[dict[str, Any]] = []
            body, after = first, second
            while body:
                number = len(parts) + 1
                summed = _checksum(body)
                sent = self._client.upload_part(
                    **self._at(key), UploadId=upload, PartNumber=number, Body=body, **summed
                )
                parts.append({"PartNumber": number, "ETag": sent["ETag"], "ChecksumSHA256": summed["ChecksumSHA256"]})
                body, after = after, content.read(PART)
            self._client.complete_multipart_upload(
                **self._at(key), UploadId=upload, MultipartUpload={"Parts": parts}, IfNoneMatch="*"
            )
        except BaseException:
            # Without this, the parts would stay in the bucket, at a cost, but not be listed.
            with suppress(*ERRORS):
                self._client.abort_multipart_upload(**self._at(key), UploadId=upload)
            raise

    def _lock(self, key: str, locked_until: dt.datetime | None) -> None:
        """Lock an object that was uploaded in parts: some stores (moto) ignore the lock that the upload requested."""
        stat = self.stat(key) if locked_until is not None else None
        if stat is not None and stat.locked_until is None:
            retention = {"Mode": "COMPLIANCE", "RetainUntilDate": locked_until}
            self._client.put_object_retention(**self._at(key), Retention=retention, ChecksumAlgorithm="SHA256")

    def _failed(self, error: Exception, what: str, key: str) -> SightlineError:
        return failed(error, what, f"{self.name}/{key}", self._if_denied)


def _checksum(body: bytes) -> Mapping[str, str]:
    return {"ChecksumAlgorithm": "SHA256", "ChecksumSHA256": base64.b64encode(hashlib.sha256(body).digest()).decode()}
