"""JSON client for the demo's own servers on this machine."""

import json
from collections.abc import Callable, Mapping
from typing import Any
from urllib.parse import urlencode

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, NoAnswerError
from sightline_core.loopback import require_loopback

READ_TIMEOUTS_S = (5.0, 15.0)
"""The timeout of the first attempt of a read, and that of later ones."""
WRITE_TIMEOUT_S = 30.0
"""Longer, because a write is sent only once."""
_BUSY = frozenset({429, 502, 503, 504})


class _BusyError(SightlineError):
    """The server cannot answer now."""


class Api:
    """A server of the demo.

    Args:
        base: its address, `http://127.0.0.1:…`.
        headers: sent with every request.
        retry: called after a read got no answer; waits, and returns whether to try again.

    Raises:
        SightlineError: the address is not a loopback address.
    """

    def __init__(
        self, base: str, headers: Mapping[str, str] | None = None, *, retry: Callable[[], bool] = lambda: False
    ) -> None:
        self.base = require_loopback(base, setting="base").rstrip("/")
        self._headers = dict(headers or {})
        self._http = HttpClient(loopback_only=True)
        self._retry = retry

    def responds(self, path: str) -> bool:
        """Whether `path` returns status 200 within half a second."""
        try:
            return self._http.request("GET", self.base + path, headers=self._headers, timeout_s=0.5).status == 200
        except NoAnswerError:
            return False

    def get(self, path: str, **query: str | int | None) -> Any:
        """Return the JSON at `path`.

        Raises:
            SightlineError: no response, a status other than 2xx, or invalid JSON.
        """
        given = {name.rstrip("_"): str(value) for name, value in query.items() if value is not None}
        target = path + (f"?{urlencode(given)}" if given else "")
        timeout_s = READ_TIMEOUTS_S[0]
        while True:
            try:
                return self._request("GET", target, None, timeout_s)
            except NoAnswerError, _BusyError:
                if not self._retry():
                    raise
            timeout_s = READ_TIMEOUTS_S[1]

    def send(self, method: str, path: str, body: Mapping[str, Any] | None = None) -> Any:
        """Send JSON and return the JSON response; None if it is empty.

        Raises:
            SightlineError: no response, a status other than 2xx, or invalid JSON.
        """
        return self._request(method, path, body, WRITE_TIMEOUT_S)

    def _request(self, method: str, path: str, body: Mapping[str, Any] | None, timeout_s: float) -> Any:
        url = self.base + path
        response = self._http.request(
            method,
            url,
            headers={**self._headers, **({"content-type": "application/json"} if body is not None else {})},
            body=None if body is None else json.dumps(body).encode(),
            timeout_s=timeout_s,
        )
        if not response.ok:
            failure = _BusyError if response.status in _BUSY else SightlineError
            raise failure(f"status {response.status}", where=f"{method} {url}", why=response.text[:400])
        if not response.data:
            return None
        try:
            return response.json()
        except ValueError as error:
            raise SightlineError("invalid JSON in the response", where=f"{method} {url}", why=str(error)) from error
