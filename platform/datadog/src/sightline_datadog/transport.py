"""Sends requests with Datadog's official client, with plain JSON bodies and our own retry policy."""

from __future__ import annotations

import contextlib
import json
import re
import time
from typing import TYPE_CHECKING

import urllib3
from datadog_api_client import ApiClient, Configuration
from datadog_api_client.exceptions import ApiException

from sightline_core.http_client.responses import NoAnswerError
from sightline_core.http_client.retry_policy import IDEMPOTENT, RetryPolicy
from sightline_core.renamed_arguments import renamed_arguments
from sightline_datadog.rate_limits import Budget
from sightline_datadog.transport_protocol import Answer, Transport

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from sightline_datadog.settings import Target

__all__ = ["Answer", "ClientTransport", "Transport"]

TIMEOUT_S = 60
CONNECTIONS = 8
"""The most requests at a time: Datadog answers 512 if there are many more (datadog-sync-cli)."""
_ATTEMPTS = 3
# Redirects are not followed: urllib3 would send our keys to the new address.
_NO_RETRY = urllib3.Retry(0, raise_on_redirect=False)


class ClientTransport:
    """Sends requests by `ApiClient.call_api`, without the client's models and its retry.

    The models take two seconds for a large dashboard and drop unknown fields. The retry repeats a create after a 500,
    which can create the object twice.
    """

    @renamed_arguments(patience="retry")
    def __init__(
        self,
        target: Target,
        *,
        sleep: Callable[[float], None] = time.sleep,
        timeout_s: float = TIMEOUT_S,
        retry: RetryPolicy | None = None,
        waiting: Callable[[str], None] = lambda _text: None,
    ) -> None:
        """Connect to a target; `waiting` is called with the reason of each longer wait."""
        configuration = Configuration(  # type: ignore[no-untyped-call]  # Datadog's client has no types for it
            host=target.host,
            api_key={"apiKeyAuth": target.api_key, "appKeyAuth": target.app_key},
            enable_retry=False,
            retry_policy=_NO_RETRY,
            is_iac=True,
        )
        self._client = ApiClient(configuration)
        # The client's pool ignores the configuration: it has four connections and logs a warning for each further one.
        self._client.rest_client.pool_manager.connection_pool_kw["maxsize"] = CONNECTIONS
        self._configuration = configuration
        self._target = target
        self._sleep = sleep
        self._timeout_s = timeout_s
        self._retry = retry or RetryPolicy()
        self._budget = Budget()
        self._waiting = waiting

    def request(self, method: str, path: str, *, query: Sequence[tuple[str, str]] = (), body: object = None) -> Answer:
        """Send a request. Wait for rate limits, and repeat idempotent requests that failed."""
        self._wait(min(self._budget.take(method, path), self._retry.longest_s), f"the rate limit of {path}")
        attempt = 0
        while True:
            attempt += 1
            try:
                answer = self._once(method, path, query, body)
            except NoAnswerError as error:
                if not error.maybe_done or method not in IDEMPOTENT or attempt >= _ATTEMPTS:
                    raise
                self._wait(self._retry.backoff(attempt), error.message)
                continue
            self._budget.learn(method, path, answer.headers)
            pause = self._retry.pause(method, answer.status, answer.headers, attempt, time.time())
            if pause is None:
                return answer
            self._wait(pause, f"status {answer.status} of {path}")

    def _wait(self, seconds: float, why: str) -> None:
        if seconds > 0:
            if seconds >= 1:
                self._waiting(f"waiting {seconds:.0f} s: {why}")
            self._sleep(seconds)

    def _once(self, method: str, path: str, query: Sequence[tuple[str, str]], body: object) -> Answer:
        headers = {
            "Accept": "application/json",
            "DD-API-KEY": self._configuration.api_key["apiKeyAuth"],
        }
        if application := self._configuration.api_key["appKeyAuth"]:
            headers["DD-APPLICATION-KEY"] = application
        if body is not None:
            headers["Content-Type"] = "application/json"
        try:
            response = self._client.call_api(
                path,
                method,
                header_params=headers,
                query_params=list(query) or None,
                body=body,
                preload_content=False,
                request_timeout=self._timeout_s,
            )
            return _answer(response.status, response.data, response.headers, self._target.host + path)
        except ApiException as error:
            if not error.status:
                raise self._no_answer(method, path, error) from error
            return _answer(error.status, error.body, error.headers or {}, self._target.host + path)
        except urllib3.exceptions.HTTPError as error:
            raise self._no_answer(method, path, error) from error

    def _no_answer(self, method: str, path: str, error: Exception) -> NoAnswerError:
        reason = getattr(error, "reason", None) or error
        maybe_done = not isinstance(reason, urllib3.exceptions.ConnectTimeoutError)
        if isinstance(reason, urllib3.exceptions.ReadTimeoutError):
            # The change may have been made; the next push finds out by the ownership mark.
            why, way_out = f"timeout after {self._timeout_s:g} s", "push again; finished changes are detected"
        else:
            why = re.sub(r"<[^>]*>:?\s*", "", str(reason))
            way_out = "check DD_SITE or DD_HOST, and the network"
            if self._target.local:
                way_out = "start the local backend (`sightline local serve`), or set DD_SITE and the keys"
        return NoAnswerError(
            f"no response to {method} {path}", maybe_done=maybe_done, where=self._target.host, why=why, help=way_out
        )


def _answer(status: int, data: object, headers: Mapping[str, str], where: str) -> Answer:
    # The client returns the body of an error as bytes, as text or already decoded.
    body: object = data
    if isinstance(data, bytes | str):
        text = data.decode("utf-8", "replace") if isinstance(data, bytes) else data
        body = text[:500] or None
        # An answer that is nested too deeply to be decoded is not Datadog's, either.
        with contextlib.suppress(ValueError, RecursionError):
            body = json.loads(text)
    return Answer(status, body, {key.lower(): value for key, value in headers.items()}, where)
