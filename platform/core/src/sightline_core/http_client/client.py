"""The HTTP client for everything except Datadog's API, which has its own client.

urllib3's own retries and redirects are off. They read the response that they discard without a limit of size or time,
do not repeat a request whose body breaks off later, and send a redirected request by the first host's proxy.
"""

import os
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, BinaryIO
from urllib.parse import urljoin, urlsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client.network import Proxy, blame_network, find_proxy, open_pool
from sightline_core.http_client.responses import Chunks, NoAnswerError, Response, convert_error
from sightline_core.http_client.retry_policy import ONCE, RetryPolicy
from sightline_core.http_client.tls import Tls
from sightline_core.http_client.validation import is_http_url
from sightline_core.loopback import require_loopback
from sightline_core.outputs.urls import without_credentials

if TYPE_CHECKING:
    from urllib3 import BaseHTTPResponse, PoolManager

MAX_RESPONSE_BYTES = 256 * 2**20
_REDIRECTS = frozenset({301, 302, 303, 307, 308})
_METHOD_KEPT = frozenset({307, 308})


@dataclass(frozen=True, slots=True)
class _Request:
    method: str
    url: str
    body: bytes | BinaryIO | None
    headers: Mapping[str, str]
    timeout_s: float

    @property
    def where(self) -> str:
        return f"{self.method} {without_credentials(self.url)}"


class HttpClient:
    """Sends requests and reuses connections. It can be used by several threads.

    Args:
        server: the name of the server in errors, such as GitHub.
        help: the help of the error if there is no response.
        timeout_s: the timeout for the start of the response, and again for its end; for each attempt.
        connect_s: the timeout for connecting.
        retry: the policy for retries.
        tls: the TLS settings. Certificates are always verified.
        limit: the maximum size of a response in bytes. None: no limit; tracing then includes reading the body, and
            `timeout_s` is the maximum time without data.
        redirects: the maximum number of redirects; headers are only sent to the same host.
        environment_proxy: whether to use the proxy and the CAs that the environment names (see `network`).
        loopback_only: whether to refuse connections to other machines.
        connections: the maximum number of idle connections for each host.
        sleep: waits for a number of seconds.
        clock: returns Unix seconds, for dates in `Retry-After`.
    """

    def __init__(
        self,
        server: str = "",
        *,
        help: str = "",  # noqa: A002 - as in `SightlineError`
        timeout_s: float = 10.0,
        connect_s: float = 10.0,
        retry: RetryPolicy = ONCE,
        tls: Tls = Tls(),  # noqa: B008 - frozen
        limit: int | None = MAX_RESPONSE_BYTES,
        redirects: int = 0,
        environment_proxy: bool = False,
        loopback_only: bool = False,
        connections: int = 4,
        sleep: Callable[[float], None] = time.sleep,
        clock: Callable[[], float] = time.time,
    ) -> None:
        self._no_response = f"no response from {server}" if server else "no response"
        self._help = help
        self._timeout_s = timeout_s
        self._connect_s = connect_s
        self._retry = retry
        self._tls = tls
        self._limit = limit
        self._redirects = redirects
        self._environment_proxy = environment_proxy
        self._loopback_only = loopback_only
        self._connections = connections
        self._sleep = sleep
        self._clock = clock
        self._lock = threading.Lock()
        self._pools: dict[tuple[str, Proxy | None], PoolManager] = {}
        self._owner_pid = os.getpid()

    def request(
        self,
        method: str,
        url: str,
        *,
        body: bytes | BinaryIO | None = None,
        headers: Mapping[str, str] | None = None,
        timeout_s: float | None = None,
        retry: RetryPolicy | None = None,
    ) -> Response:
        """Send a request and return the response, with any status.

        Raises:
            NoAnswerError: there was no complete response.
            SightlineError: the URL is invalid or refused, or a certificate file cannot be read.
        """
        request = _Request(method, url, body, headers or {}, timeout_s or self._timeout_s)
        policy = retry or self._retry
        attempt = 0
        while True:
            attempt += 1
            try:
                response = self._follow(request)
            except NoAnswerError as error:
                pause = policy.pause_after_silence(method, attempt, maybe_done=error.maybe_done)
                if pause is None:
                    raise
            else:
                pause = policy.pause(method, response.status, response.headers, attempt, self._clock())
                if pause is None:
                    return response
            self._sleep(pause)

    def stream(
        self, method: str, url: str, *, headers: Mapping[str, str] | None = None, timeout_s: float | None = None
    ) -> tuple[Response, Chunks]:
        """Send a request without retries; return the response without its body, and the chunks of the body.

        The body must be read to its end or closed. It has no maximum size, and the timeout is the maximum time
        without data. The errors are those of `request`, also while the body is read.
        """
        request = _Request(method, url, None, headers or {}, timeout_s or self._timeout_s)
        response = self._send(request, whole=False)
        return _response(response, b""), self._chunks(request, response)

    def close(self) -> None:
        """Close the idle connections."""
        with self._lock:
            for pool in self._pools.values():
                pool.clear()

    def _follow(self, request: _Request) -> Response:
        for _ in range(self._redirects):
            response = self._fetch(request)
            target = response.headers.get("location")
            if response.status not in _REDIRECTS or not target:
                return response
            request = _redirected(request, response.status, urljoin(request.url, target))
        return self._fetch(request)

    def _fetch(self, request: _Request) -> Response:
        response = self._send(request, whole=self._limit is None)
        until = time.monotonic() + request.timeout_s
        if self._limit is None:
            return _response(response, response.data)
        data = bytearray()
        chunks = self._chunks(request, response)
        for chunk in chunks:
            data += chunk
            late = time.monotonic() > until
            if late or len(data) > self._limit:
                chunks.close()
                raise self._too_long(request, late=late)
        return _response(response, bytes(data))

    def _chunks(self, request: _Request, response: BaseHTTPResponse) -> Chunks:
        return Chunks(response, lambda error: self._convert(error, request))

    def _convert(self, error: Exception, request: _Request) -> NoAnswerError:
        failure = convert_error(
            error, self._no_response, where=request.where, timeout_s=request.timeout_s, help=self._help
        )
        if self._environment_proxy and not (self._tls.ca_file or self._tls.ca_text):
            return blame_network(failure, request.url)
        return failure

    def _too_long(self, request: _Request, *, late: bool) -> NoAnswerError:
        why = f"timeout after {request.timeout_s:g} s" if late else f"response larger than {self._limit:,} bytes"
        return NoAnswerError(
            self._no_response,
            maybe_done=True,
            timeout=late,
            where=request.where,
            why=why,
            help=self._help if late else "",
        )

    def _send(self, request: _Request, *, whole: bool) -> BaseHTTPResponse:
        if not is_http_url(request.url):
            raise SightlineError("invalid URL", where=request.where, help="use http://HOST or https://HOST")
        if self._loopback_only:
            require_loopback(without_credentials(request.url), setting="URL")
        import urllib3

        headers = dict(request.headers)
        if request.body is not None and not isinstance(request.body, bytes):
            headers["Content-Length"] = str(os.fstat(request.body.fileno()).st_size - request.body.tell())
        try:
            return self._pool(request.url).request(
                request.method,
                request.url,
                body=request.body,
                headers=headers,
                timeout=urllib3.Timeout(connect=min(self._connect_s, request.timeout_s), read=request.timeout_s),
                retries=False,
                redirect=False,
                preload_content=whole,
            )
        except urllib3.exceptions.HTTPError as error:
            raise self._convert(error, request) from error
        except ValueError:
            # The text of the exception may have a header with a token.
            why = "invalid characters in the URL or a header"
            raise SightlineError("invalid request", where=request.where, why=why) from None

    def _find_proxy(self, url: str) -> Proxy | None:
        return find_proxy(url) if self._environment_proxy else None

    def _pool(self, url: str) -> PoolManager:
        route = (urlsplit(url).scheme, self._find_proxy(url))
        with self._lock:
            if self._owner_pid != os.getpid():  # on its parent's connections, a forked child could read its answers
                self._pools = {}
                self._owner_pid = os.getpid()
            if route not in self._pools:
                self._pools[route] = self._make_pool(url)
            return self._pools[route]

    def _make_pool(self, url: str) -> PoolManager:
        import urllib3

        options: dict[str, Any] = {"num_pools": 16, "maxsize": self._connections}
        if self._tls.server_name:
            options["server_hostname"] = self._tls.server_name
        if self._environment_proxy:
            return open_pool(url, self._tls, **options)
        if self._tls != Tls():
            options["ssl_context"] = self._tls.context()
        return urllib3.PoolManager(**options)


def _response(response: BaseHTTPResponse, data: bytes) -> Response:
    return Response(response.status, {name.lower(): value for name, value in response.headers.items()}, data)


def _redirected(request: _Request, status: int, url: str) -> _Request:
    """Return the request after a redirect: a GET without a body, unless the status keeps the method."""
    old, new = urlsplit(request.url), urlsplit(url)
    headers = request.headers if (old.scheme, old.netloc) == (new.scheme, new.netloc) else {}
    if status in _METHOD_KEPT:
        return replace(request, url=url, headers=headers)
    return replace(request, url=url, headers=headers, method="GET", body=None)
