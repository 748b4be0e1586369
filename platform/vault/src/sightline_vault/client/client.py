"""Sends requests to a cluster. If a server is down, sealed or without a leader, the next one is asked."""

import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any, BinaryIO, Self
from urllib.parse import urlsplit

from sightline_core.http_client import ONCE, NoAnswerError
from sightline_core.http_client.retry_policy import RetryPolicy, asked_wait, no_jitter
from sightline_vault.client.transport import Answer, HttpTransport, Request, VaultError

if TYPE_CHECKING:
    from sightline_vault.client.connection import Connection, Secret

_REDIRECTS = {301, 302, 307, 308}
_TOO_MANY = 429
_SEALED = 503

ELECTION = RetryPolicy(attempts=6, first_s=0.25, longest_s=4.0, random=no_jitter)
"""The default retry policy. In each attempt, every server is asked once.

The pauses (8 s in total) are longer than an election with `performance_multiplier = 1`, but not with Vault's default.
"""

_HELP = "check the addresses, the CA and the server name; then run it again"


class VaultClient:
    """A client for the servers of one cluster.

    A request is retried if there is no response, or a 5xx, so it may be processed twice and must be idempotent.
    `Answer.attempts` has the number of attempts.
    """

    def __init__(
        self,
        connection: Connection,
        token: Secret | None = None,
        *,
        wire: HttpTransport | None = None,
        retry: RetryPolicy = ELECTION,
        sleep: Callable[[float], None] = time.sleep,
    ) -> None:
        self.connection = connection
        self.token = token
        self._wire = wire or HttpTransport(connection)
        self._retry = retry
        self._sleep = sleep
        self._first = 0

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._wire.close()

    def reconnect(self) -> None:
        """Close the connections, so that a load balancer may choose another server for the next request."""
        self._wire.close()

    def with_token(self, token: Secret | None) -> VaultClient:
        """Return a client with the same connection and another token, or without one."""
        return VaultClient(self.connection, token, wire=self._wire, retry=self._retry, sleep=self._sleep)

    def at(self, address: str) -> VaultClient:
        """Return a client for one server, without retries."""
        alone = replace(self.connection, addresses=(address,))
        return VaultClient(alone, self.token, wire=self._wire, retry=ONCE, sleep=self._sleep)

    def ask(
        self,
        method: str,
        path: str,
        body: Mapping[str, Any] | None = None,
        *,
        query: Mapping[str, str] | None = None,
        headers: Mapping[str, str] | None = None,
        timeout_s: float = 0,
        once: bool = False,
    ) -> Answer:
        """Send a request, and return the first response that is neither a 5xx nor a redirect, or else the last one.

        With `once`, a request that may have been processed is not retried: that is one without a response, or with a
        5xx other than 503 (sealed).

        Raises:
            NoAnswerError: No server responds.
        """
        request = Request(method, path, body, query, headers, timeout_s)
        return self._retry_servers(request, lambda where, what: (self._send(where, what), None), once=once)[0]

    def read(self, path: str, *, query: Mapping[str, str] | None = None) -> dict[str, Any] | None:
        """Return the body of the response to a GET; None for a 404.

        Raises:
            VaultError: Vault refused the request.
            NoAnswerError: No server responds.
        """
        answer = self.ask("GET", path, query=query)
        if answer.status == 404:
            return None
        return _body(expected(answer, "GET", path))

    def list(self, path: str) -> tuple[str, ...]:
        """Return the keys below a path; none for a 404.

        Raises:
            VaultError: Vault refused the request.
            NoAnswerError: No server responds.
        """
        answer = self.ask("LIST", path)
        if answer.status == 404:
            return ()
        return tuple(expected(answer, "LIST", path).data.get("keys") or ())

    def write(self, path: str, body: Mapping[str, Any] | None = None, *, method: str = "POST") -> dict[str, Any]:
        """Write to a path, and return the body of the response.

        Raises:
            VaultError: Vault refused the request.
            NoAnswerError: No server responds.
        """
        return _body(expected(self.ask(method, path, body or {}), method, path))

    def delete(self, path: str) -> None:
        """Delete a path.

        Raises:
            VaultError: Vault refused the request.
            NoAnswerError: No server responds.
        """
        expected(self.ask("DELETE", path), "DELETE", path)

    def stream(
        self, path: str, *, query: Mapping[str, str] | None = None, timeout_s: float = 0
    ) -> tuple[Answer, Iterator[bytes]]:
        """Return the response to a GET, and its body in pieces. The caller must check `Answer.ok`.

        Raises:
            NoAnswerError: No server responds.
        """
        request = Request("GET", path, None, query, None, timeout_s)
        answer, pieces = self._retry_servers(request, lambda where, what: self._wire.stream(where, what, self.token))
        return answer, pieces or iter(())

    def upload(self, path: str, content: BinaryIO, *, timeout_s: float) -> Answer:
        """Post a file to the first address, without retries, as the file is read only once.

        Raises:
            NoAnswerError: The server does not respond.
        """
        address = self.connection.addresses[0]
        try:
            return self._send(address, Request("POST", path, timeout_s=timeout_s, content=content))
        except NoAnswerError as error:
            raise _no_answer("POST", path, {address: error.why}, maybe_done=error.maybe_done) from error

    def _send(self, address: str, request: Request) -> Answer:
        return self._wire.send(address, request, self.token)

    def _retry_servers(
        self,
        request: Request,
        send: Callable[[str, Request], tuple[Answer, Iterator[bytes] | None]],
        *,
        once: bool = False,
    ) -> tuple[Answer, Iterator[bytes] | None]:
        addresses = self.connection.addresses
        last: Answer | None = None
        silent: dict[str, str] = {}
        attempts, maybe_done = 0, False
        for attempt in range(1, self._retry.attempts + 1):
            pause = self._retry.backoff(attempt)
            for _ in addresses:
                address = addresses[self._first % len(addresses)]
                attempts += 1
                try:
                    answer, pieces = send(address, request)
                except NoAnswerError as error:
                    silent[address] = error.why
                    maybe_done = maybe_done or error.maybe_done
                    self._first += 1
                    if once and error.maybe_done:
                        raise _no_answer(request.method, request.path, silent, maybe_done=True) from error
                    continue
                final = answer.status not in _REDIRECTS and answer.status != _TOO_MANY and answer.status < 500
                if final or (once and answer.status >= 500 and answer.status != _SEALED):
                    return replace(answer, attempts=attempts), pieces
                last = replace(answer, attempts=attempts)
                if answer.status == _TOO_MANY:
                    pause = max(pause, min(asked_wait(answer.headers, time.time(), ("retry-after",)) or 0.0, 10.0))
                    break
                self._select_next(answer)
            if attempt < self._retry.attempts:
                self._sleep(pause)
                self.reconnect()
        if last is not None:
            return last, iter(())
        raise _no_answer(request.method, request.path, silent, maybe_done=maybe_done)

    def _select_next(self, answer: Answer) -> None:
        """Select the server that a redirect names, if it is one of the given addresses, or else the next one."""
        target = urlsplit(answer.headers.get("location", "")).netloc
        hosts = [urlsplit(address).netloc for address in self.connection.addresses]
        self._first = hosts.index(target) if target in hosts else self._first + 1


def expected(answer: Answer, method: str, path: str) -> Answer:
    """Return the response if it is successful.

    Raises:
        VaultError: Vault refused the request.
    """
    if answer.ok:
        return answer
    errors = answer.errors
    if answer.status in _REDIRECTS:
        errors = (f"redirect to {answer.headers.get('location', 'nowhere')}, which is not one of the given addresses",)
    raise VaultError(method, path, answer.status, errors, answer.address)


def _no_answer(method: str, path: str, silent: Mapping[str, str], *, maybe_done: bool) -> NoAnswerError:
    why = "; ".join(f"{address}: {reason}" for address, reason in silent.items())
    where = ", ".join(silent)
    return NoAnswerError(f"no response to {method} {path}", maybe_done=maybe_done, where=where, why=why, help=_HELP)


def _body(answer: Answer) -> dict[str, Any]:
    return answer.body if isinstance(answer.body, dict) else {}
