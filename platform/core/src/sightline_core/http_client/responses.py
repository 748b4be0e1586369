"""Responses, their bodies in chunks, and the error for requests without a response."""

import json
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from urllib3 import BaseHTTPResponse


UNTRUSTED = "certificate verify failed"
_CHUNK_BYTES = 64 * 1024


@dataclass(frozen=True, slots=True)
class Response:
    """A complete response; the names of `headers` are in lower case."""

    status: int
    headers: Mapping[str, str]
    data: bytes

    @property
    def ok(self) -> bool:
        """Whether the status is 2xx."""
        return 200 <= self.status < 300

    @property
    def text(self) -> str:
        """The body as text."""
        return self.data.decode("utf-8", "replace")

    def json(self) -> Any:
        """Return the body as JSON; raise ValueError if it is not valid."""
        try:
            return json.loads(self.data)
        except RecursionError:
            raise ValueError("the JSON is nested too deeply") from None


class NoAnswerError(SightlineError):
    """There was no complete response.

    `maybe_done` is False if the server cannot have received the request; `timeout` is whether it was a timeout.
    """

    def __init__(
        self,
        message: str,
        *,
        maybe_done: bool,
        timeout: bool = False,
        where: str = "",
        why: str = "",
        help: str = "",  # noqa: A002 - as in `SightlineError`
    ) -> None:
        super().__init__(message, where=where, why=why, help=help)
        self.maybe_done = maybe_done
        self.timeout = timeout


def convert_error(error: Exception, message: str, *, where: str, timeout_s: float, help: str) -> NoAnswerError:  # noqa: A002 - as in `SightlineError`
    """Convert an error of urllib3, whose text may have URLs and headers."""
    import ssl

    from urllib3 import exceptions

    root = _root(error)
    # In urllib3, refused connections are timeouts, too.
    refused = isinstance(error, exceptions.NewConnectionError)
    if isinstance(error, exceptions.ProxyError):
        # urllib3 also blames the proxy for a connection that ends after the request was sent.
        ended = (ConnectionResetError, ConnectionAbortedError, BrokenPipeError, ssl.SSLEOFError)
        refused = not isinstance(root, ended)
    late = isinstance(error, exceptions.TimeoutError) and not refused
    # A connection can end after the request was sent; other TLS errors come before it.
    untrusted = isinstance(root, ssl.SSLError) and not isinstance(root, ssl.SSLEOFError | ssl.SSLZeroReturnError)
    unsent = refused or untrusted or isinstance(error, exceptions.ConnectTimeoutError)
    why = f"timeout after {timeout_s:g} s" if late else _describe(root)
    return NoAnswerError(message, maybe_done=not unsent, timeout=late, where=where, why=why, help=help)


def _root(error: BaseException) -> BaseException:
    """Return the original error of Python or the operating system."""
    cause = next((part for part in reversed(error.args) if isinstance(part, Exception)), error.__cause__)
    return _root(cause) if cause is not None else error


def _describe(error: BaseException) -> str:
    import ssl
    from http.client import IncompleteRead

    if isinstance(error, ssl.SSLCertVerificationError):
        return f"{UNTRUSTED}: {error.verify_message}"
    if isinstance(error, OSError):
        return str(error.strerror or error)
    if isinstance(error, IncompleteRead):
        return "incomplete response"
    return "invalid HTTP response"


class Chunks(Iterator[bytes]):
    """The chunks of a body, as they arrive.

    If it is not read to its end, it must be closed. `failed` converts errors of urllib3.
    """

    def __init__(self, response: BaseHTTPResponse, failed: Callable[[Exception], NoAnswerError]) -> None:
        self._response = response
        self._failed = failed

    def __next__(self) -> bytes:
        from urllib3.exceptions import HTTPError

        try:
            chunk = self._response.read1(_CHUNK_BYTES)
        except HTTPError as error:
            self.close()
            raise self._failed(error) from error
        if not chunk:
            self._response.release_conn()
            raise StopIteration
        return chunk

    def close(self) -> None:
        """Close the connection without reading the rest."""
        self._response.close()
