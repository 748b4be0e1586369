"""Objects in S3. A trail's bucket is listed by account and region, from where the last listing ended.

https://docs.aws.amazon.com/awscloudtrail/latest/userguide/get-and-view-cloudtrail-log-files.html
"""

import io
import re
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from functools import partial
from typing import Any

import boto3  # type: ignore[import-untyped]  # boto3 ships none
from botocore.config import Config  # type: ignore[import-untyped]  # botocore ships none
from botocore.exceptions import BotoCoreError, ClientError  # type: ignore[import-untyped]  # botocore ships none

from sightline_core.errors import SightlineError
from sightline_secops.events.formats.decoder import PIECE
from sightline_secops.events.inputs.files import File

_LANE = re.compile(r"(?:.*/)?(?:CloudTrail(?:-[\w-]+)?/[a-z]+(?:-[a-z]+)+-\d+|sightline-stream)/")
"""A folder whose objects never change, and whose names begin with `YYYY/MM/DD` and sort by time."""
_OTHER_SERVICE = re.compile(r"(?:.*/)?AWSLogs/(?:o-\w+/)?\d{12}/(?!CloudTrail)[^/]+/")
_MAX_PREFIX_DEPTH = 4
_MAX_PREFETCH_BYTES = 1 << 19
_THREADS = 8
_MAX_DENIALS = 3
_OBJECT_ERRORS = frozenset({"AccessDenied", "InvalidObjectState", "NoSuchKey", "KMS.DisabledException"})
_HELP = "check the credentials, and that they allow s3:ListBucket, s3:GetObject and, with SSE-KMS, kms:Decrypt"


class Bucket:
    """The objects below `s3://BUCKET/PREFIX`. Methods raise SightlineError if S3 cannot be read."""

    def __init__(self, url: str, environ: Mapping[str, str]) -> None:
        self._url = url
        self._name, _, self._prefix = url.removeprefix("s3://").partition("/")
        self._root = f"s3://{self._name}/"
        self._pool = ThreadPoolExecutor(_THREADS)
        self._fetching: dict[str, Future[bytes]] = {}
        self._denials: int | None = 0
        with self._explain():
            self._client = _connect(environ)

    def list_top(self) -> Iterator[File | str]:
        """Yield the lanes, in which CloudTrail delivers for one account and region, and all objects outside them."""
        self._fetching.clear()
        prefix = self._prefix
        if prefix and not prefix.endswith("/"):
            first = next(self._list(prefix, size=1), None)
            if isinstance(first, File) and first.name == self._root + prefix:
                yield first
                return
            if next(self._list(f"{prefix}/", size=1), None):
                prefix += "/"
        yield from self._walk(prefix, 0)

    def list_lane(self, lane: str, after: str, day: str, size: int) -> Iterator[File]:
        """Yield the objects of a lane after a name and from a day (`YYYY/MM/DD`) on, in pages of `size`."""
        prefix = lane.removeprefix(self._root)
        region = _LANE.match(prefix)
        start = max(after.removeprefix(self._root), region[0] + day if region and day else "")
        yield from (entry for entry in self._list(prefix, size=size, after=start, lane=lane) if isinstance(entry, File))

    def close(self) -> None:
        """End the downloads."""
        self._pool.shutdown(cancel_futures=True)
        self._client.close()

    def _walk(self, prefix: str, depth: int) -> Iterator[File | str]:
        if _LANE.match(prefix):
            yield self._root + prefix
            return
        by_folder = depth < _MAX_PREFIX_DEPTH or "AWSLogs/" in prefix
        for entry in self._list(prefix, by_folder=by_folder):
            if isinstance(entry, File):
                yield entry
            elif not _OTHER_SERVICE.fullmatch(entry):
                yield from self._walk(entry, depth + 1)

    def _list(
        self, prefix: str, *, size: int = 1000, after: str = "", by_folder: bool = False, lane: str = ""
    ) -> Iterator[File | str]:
        request = {"Bucket": self._name, "Prefix": prefix, "MaxKeys": size}
        request |= ({"StartAfter": after} if after else {}) | ({"Delimiter": "/"} if by_folder else {})
        while True:
            with self._explain():
                page = self._client.list_objects_v2(**request)
            # A thousand lanes are listed at once, so each keeps as little as possible.
            objects = [
                (entry["Key"], entry.get("ETag", ""), entry["Size"], entry["LastModified"].timestamp())
                for entry in page.get("Contents", ())
            ]
            folders = [entry["Prefix"] for entry in page.get("CommonPrefixes", ())]
            token = page.get("NextContinuationToken")
            del page
            for key, version, length, modified in objects:
                if length and not key.endswith("aws-logs-write-test"):
                    fetch = partial(self._prefetch, key) if length <= _MAX_PREFETCH_BYTES else None
                    yield File(self._root + key, version, length, modified, partial(self._open, key), "", lane, fetch)
            yield from folders
            if not token:
                return
            request["ContinuationToken"] = token

    def _prefetch(self, key: str) -> None:
        """Download a small object in the background: a trail has many, and waiting for each would be slow."""
        if len(self._fetching) > 4 * _THREADS:
            del self._fetching[next(iter(self._fetching))]
        self._fetching[key] = self._pool.submit(lambda: self._get(key).read())

    def _get(self, key: str, offset: int = 0) -> Any:
        part = {"Range": f"bytes={offset}-"} if offset else {}
        return self._client.get_object(Bucket=self._name, Key=key, **part)["Body"]

    def _open(self, key: str) -> _Body:
        fetching = self._fetching.pop(key, None)
        with self._explain():
            try:
                body = io.BytesIO(fetching.result()) if fetching else self._get(key)
            except ClientError as error:
                code = error.response.get("Error", {}).get("Code")
                if code == "AccessDenied" and self._denials is not None:
                    self._denials += 1
                # If the first objects are all denied, a permission is missing.
                if code not in _OBJECT_ERRORS or (self._denials or 0) >= _MAX_DENIALS:
                    raise
                raise OSError(0, f"S3 answers {code}") from error
        self._denials = None
        return _Body(body, partial(self._get, key), self._explain)

    @contextmanager
    def _explain(self) -> Iterator[None]:
        try:
            yield
        except (BotoCoreError, ClientError, ValueError) as error:
            missing = isinstance(error, ClientError) and error.response.get("Error", {}).get("Code") == "NoSuchBucket"
            advice = "check the name of the bucket; `aws cloudtrail describe-trails` shows it" if missing else _HELP
            raise SightlineError("cannot read from S3", where=self._url, why=str(error), help=advice) from error


class _Body:
    def __init__(
        self, body: Any, get: Callable[[int], Any], explain: Callable[[], AbstractContextManager[None]]
    ) -> None:
        self._body = body
        self._get = get
        self._explain = explain
        self._offset = 0

    def read(self) -> bytes:
        with self._explain():
            try:
                piece: bytes = self._body.read(PIECE)
            except BotoCoreError:
                # While other files are read, the connection is idle, and S3 may close it.
                self._body.close()
                self._body = self._get(self._offset)
                piece = self._body.read(PIECE)
        self._offset += len(piece)
        return piece

    def seek(self, offset: int) -> bool:  # noqa: ARG002 - as in `Source`
        return False

    def close(self) -> None:
        self._body.close()


def _connect(environ: Mapping[str, str]) -> Any:
    """Return a client. What `environ` does not set, boto3 finds as usual."""
    # Given keys are never renewed, but neither are those of the environment.
    keys = {
        name: environ.get(name.upper()) for name in ("aws_access_key_id", "aws_secret_access_key", "aws_session_token")
    }
    session = boto3.session.Session(
        region_name=environ.get("AWS_REGION") or environ.get("AWS_DEFAULT_REGION") or None,
        **(keys if keys["aws_access_key_id"] else {"profile_name": environ.get("AWS_PROFILE") or None}),
    )
    config = Config(
        retries={"mode": "standard"},
        connect_timeout=5,
        read_timeout=30,
        max_pool_connections=2 * _THREADS,
        s3={"us_east_1_regional_endpoint": "regional"},
    )
    endpoint = environ.get("AWS_ENDPOINT_URL_S3") or environ.get("AWS_ENDPOINT_URL") or None
    return session.client("s3", endpoint_url=endpoint, config=config)
