"""Sends requests to a registry within the limits of size and time, and checks the URLs that it refers to."""

import io
import ipaddress
import socket
import threading
import time
from collections.abc import Mapping
from concurrent.futures import Future, wait
from contextlib import closing
from dataclasses import dataclass, field, replace
from urllib.parse import urljoin, urlsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, NoAnswerError, Response, RetryPolicy, find_origin, is_http_url
from sightline_core.loopback import is_loopback
from sightline_core.quantities import format_size
from sightline_signing.registry.limits import BadResponseError, Limits

_RETRY = RetryPolicy(attempts=2, first_s=0.2, longest_s=3)
_NETWORK_HELP = "check the network, and HTTPS_PROXY if you need a proxy"
_CA_HELP = "if the registry has a private CA, name its PEM file in SSL_CERT_FILE"


@dataclass(slots=True)
class _Exchange:
    """A request, and how far its answer has come."""

    url: str
    headers: Mapping[str, str] = field(repr=False)
    form: bytes | None = field(repr=False)
    limit: int
    until: float
    abandoned: bool = False

    @property
    def where(self) -> str:
        # The query of a URL of blob storage is a credential.
        return f"{'POST' if self.form else 'GET'} {self.url.partition('?')[0]}"


class Transport:
    """The connections for one registry. It can be used by several threads."""

    def __init__(self, host: str, limits: Limits) -> None:
        self._host = host
        self._limits = limits
        self._lock = threading.Lock()
        self._client = HttpClient(
            host,
            timeout_s=limits.answer_s,
            connect_s=3,
            limit=limits.small,
            environment_proxy=not is_loopback(host),
            loopback_only=is_loopback(host),
            connections=8,
        )
        self.renew()

    def renew(self) -> None:
        """Grant the total time and size again, for the next image."""
        self._until = time.monotonic() + self._limits.total_s
        self._received = self._timeouts = 0

    def send(self, url: str, headers: Mapping[str, str], limit: int, form: bytes | None = None) -> Response:
        """Return the answer to a GET, or to a POST of `form`, with any status. Only a success has a body.

        Raises:
            NoAnswerError: There was no complete answer in time.
            BadResponseError: It is larger than `limit`, or compressed.
            SightlineError: The total time or size is spent.
        """
        method, attempt = "POST" if form else "GET", 0
        while True:
            attempt += 1
            exchange = _Exchange(url, headers, form, limit, time.monotonic() + self._limits.answer_s)
            try:
                response = self._await(exchange)
            except NoAnswerError as error:
                with self._lock:
                    self._timeouts += error.timeout
                error.help = _CA_HELP if "certificate verify failed" in error.why else _NETWORK_HELP
                pause = _RETRY.pause_after_silence(method, attempt, maybe_done=error.maybe_done)
                if pause is None or (error.timeout and error.maybe_done):
                    raise
            else:
                pause = _RETRY.pause(method, response.status, response.headers, attempt, time.time())
                if pause is None:
                    return response
            time.sleep(max(0, min(pause, self._until - time.monotonic())))

    def close(self) -> None:
        """Close the connections."""
        self._client.close()

    def _await(self, exchange: _Exchange) -> Response:
        """Read in another thread: a socket's timeout starts anew with each byte, so dripping headers escape it."""
        self._check_totals()
        if self._timeouts >= self._limits.timeouts:
            why = f"{self._limits.timeouts} timeouts"
            raise SightlineError(f"{self._host} is too slow", why=why, help="try again later")
        future: Future[Response] = Future()

        def run() -> None:
            try:
                future.set_result(self._receive(exchange))
            except BaseException as error:  # noqa: BLE001 - raised by `future.result()`
                if isinstance(error, SightlineError) and error.where:
                    error.where = exchange.where
                future.set_exception(error)

        threading.Thread(target=run, daemon=True).start()
        while (left := min(exchange.until, self._until) - time.monotonic()) > 0:
            if wait([future], left).done:
                return future.result()
        exchange.abandoned = True
        self._check_totals()
        why = f"timeout after {self._limits.answer_s:g} s"
        raise NoAnswerError(
            f"no response from {self._host}", maybe_done=True, timeout=True, where=exchange.where, why=why
        )

    def _receive(self, exchange: _Exchange) -> Response:
        if exchange.form:
            return self._client.request("POST", exchange.url, body=exchange.form, headers=exchange.headers)
        response, pieces = self._client.stream("GET", exchange.url, headers=exchange.headers)
        with closing(pieces), io.BytesIO() as body:
            # Nothing compressed was asked for, and a few bytes of it can take any time and memory.
            compressed = response.headers.get("content-encoding", "").lower() not in {"", "identity"}
            if compressed and response.ok:
                fix = "check whether a proxy changes the answer"
                raise BadResponseError("the answer is compressed", where=exchange.where, help=fix)
            for piece in () if compressed else pieces:
                body.write(piece)
                self._count(exchange, len(piece))
                if response.ok and body.tell() > exchange.limit:
                    why = f"more than {format_size(exchange.limit)}"
                    raise BadResponseError("the answer is too large", where=exchange.where, why=why)
                # The body of a failure is only read so that the connection can be used again.
                if exchange.abandoned or (not response.ok and body.tell() > self._limits.small):
                    break
            return replace(response, data=body.getvalue()) if response.ok else response

    def _count(self, exchange: _Exchange, size: int) -> None:
        exchange.until += size / self._limits.bytes_per_s
        with self._lock:
            self._received += size
        self._check_totals()

    def _check_totals(self) -> None:
        if time.monotonic() >= self._until:
            why = f"not finished after {self._limits.total_s:g} s"
            raise SightlineError(f"{self._host} is too slow", why=why, help="try again later")
        if self._received > self._limits.total:
            why = f"more than {format_size(self._limits.total)} for one image"
            raise SightlineError(f"{self._host} sends too much", why=why, help="delete referrers that are not needed")


def resolve_target(host: str, url: str, target: str) -> str:
    """Return the absolute form of a URL that the answer to `url` named, on behalf of the registry `host`.

    Names are not resolved. One that leads to this machine gets no request, because nothing here has its certificate.

    Raises:
        BadResponseError: It is invalid, gives up TLS, or leads from another machine to this one or the reverse.
    """
    try:
        target = urljoin(url, target)
    except ValueError:
        target = ""
    origin = find_origin(target)
    # Parsers disagree about the host of a URL with a user, a backslash or an escape.
    if not origin or not is_http_url(target) or set(urlsplit(target).netloc) & set("@\\%"):
        raise BadResponseError(f"{host} refers to an invalid URL")
    if url.startswith("https://") and not target.startswith("https://"):
        raise BadResponseError(f"{host} refers to a server without TLS", why=origin)
    if is_loopback(host) and not is_loopback(target):
        fix = "name the registry by its public host; one on this machine is read without TLS"
        raise BadResponseError(f"{host} refers to another machine", why=origin, help=fix)
    if not is_loopback(host) and _is_local(urlsplit(origin).hostname or ""):
        raise BadResponseError(f"{host} refers to a loopback or link-local address", why=origin)
    return target


def _is_local(host: str) -> bool:
    host = host.rstrip(".")
    try:
        # As the resolver reads it: 127.1, 0x7f000001 and 2130706433 are addresses too.
        address = ipaddress.ip_address(host if ":" in host else socket.inet_aton(host))
    except OSError, ValueError:
        return host.rpartition(".")[2] == "localhost"
    address = getattr(address, "ipv4_mapped", None) or address
    return address.is_loopback or address.is_link_local or address.is_unspecified
