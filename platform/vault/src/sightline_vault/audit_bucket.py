"""Audit records in S3, and the key of their hashes, which all servers of a cluster share there."""

import gzip
import json
import secrets
import uuid
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from functools import cached_property
from typing import Any

from sightline_vault.snapshots.aws import ERRORS, client, code_of, failed


class S3Location:
    """`s3://BUCKET/PATH`. It connects at its first use, so that an outage of AWS cannot stop a sidecar's start."""

    def __init__(self, url: str, region: str, clock: Callable[[], datetime]) -> None:
        self._url, self._region, self._clock = url, region, clock
        self._bucket, _, self._path = url.removeprefix("s3://").rstrip("/").partition("/")

    def send(self, records: Sequence[Mapping[str, Any]]) -> None:
        """Write one object below the path, named by its time as Firehose does it. See `shipper.Sink`."""
        name = f"{self._path}/{self._clock():%Y/%m/%d/%H/vault-1-%Y-%m-%d-%H-%M-%S}-{uuid.uuid4()}.gz".lstrip("/")
        body = gzip.compress("".join(json.dumps(record) + "\n" for record in records).encode())
        try:
            self._client.put_object(Bucket=self._bucket, Key=name, Body=body)
        except ERRORS as error:
            raise failed(error, "cannot write audit events", self._url) from error

    def read_key(self) -> bytes:
        """Return the object at the path, which the first caller fills at random; raise a `SightlineError` if not."""
        place = {"Bucket": self._bucket, "Key": self._path}
        try:
            try:
                self._client.put_object(**place, Body=secrets.token_hex(32).encode(), IfNoneMatch="*")
            except ERRORS as error:
                if code_of(error) != "PreconditionFailed":
                    raise
            return bytes(self._client.get_object(**place)["Body"].read())
        except ERRORS as error:
            raise failed(error, "cannot create or read the hash key", self._url) from error

    @cached_property
    def _client(self) -> Any:
        return client("s3", self._region)
