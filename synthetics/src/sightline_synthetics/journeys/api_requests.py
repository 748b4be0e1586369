"""Traces and watches a journey's own HTTP requests (`page.request`), which do not go through the browser."""

import re
import time
from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, Any
from urllib.parse import urljoin

from playwright.sync_api import APIRequestContext, APIResponse, Request
from playwright.sync_api import Error as PlaywrightError

from sightline_core.http_client import find_origin
from sightline_synthetics.journeys.addresses import resolve
from sightline_synthetics.journeys.observations import Role
from sightline_synthetics.journeys.own_headers import MARK, is_private, lower_names

if TYPE_CHECKING:
    from sightline_synthetics.journeys.visit import BrowserVisit

_METHODS = ("get", "head", "post", "put", "patch", "delete")
_REDIRECTS = frozenset({301, 302, 303, 307, 308})
_MAX_REDIRECTS = 20
_BODY = ("data", "form", "multipart")
_REFUSAL = re.compile(
    r"\b(?:ECONNREFUSED|ECONNRESET|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|EPROTO)\b|socket hang up|aborted|.*certificate.*"
)


class ApiRequests:
    """Replaces the methods of one `APIRequestContext`.

    It follows redirects itself, because Playwright would send the added headers to any host that they lead to.
    """

    def __init__(
        self,
        client: APIRequestContext,
        options: dict[str, Any],
        visit: Callable[[], BrowserVisit],
        own_headers: Callable[[], dict[str, str]],
    ) -> None:
        """`options` are those of the client, `visit` returns the current one, and `own_headers` the client's."""
        self._client, self._options, self._visit, self._own_headers = client, options, visit, own_headers
        self._base_url: str = options.get("base_url") or ""
        for method in _METHODS:
            setattr(client, method, partial(self._call, method.upper()))
        setattr(client, "fetch", self._fetch)  # noqa: B010 - mypy refuses an assignment to a method

    def _call(self, method: str, url: str, **options: Any) -> APIResponse:
        return self._fetch(url, method=method, **options)

    def _fetch(self, url_or_request: str | Request, **options: Any) -> APIResponse:
        send = self._send_watched
        if not isinstance(url_or_request, str):
            # It stands in for a request of the browser, which is watched there.
            send, options = self._send, _copy_request(url_or_request, options)
            url_or_request = options.pop("url")
        url = (resolve if self._visit().is_target(self._base_url) else urljoin)(self._base_url, url_or_request)
        max_redirects = options.pop("max_redirects", self._options.get("max_redirects"))
        must_succeed = options.pop("fail_on_status_code", self._options.get("fail_on_status_code"))
        options["method"] = (options.get("method") or "GET").upper()
        for _ in range((_MAX_REDIRECTS if max_redirects is None else max_redirects) + 1):
            response = send(url, options)
            location = response.headers.get("location")
            if response.status not in _REDIRECTS or not location or max_redirects == 0:
                if must_succeed and response.status >= 400:
                    raise PlaywrightError(f"{response.status} {response.status_text}")
                return response
            following = urljoin(url, location)
            same_origin = find_origin(following) == find_origin(url)
            options = _redirect(options, response.status, same_origin=same_origin, at_site=self._is_own(following))
            url = following
        self._visit().network.note_error(options["method"], url, Role.API, "too many redirects")
        raise PlaywrightError("too many redirects")

    def _is_own(self, url: str) -> bool:
        return self._visit().network.origins.contains(url) or find_origin(url) == find_origin(self._base_url)

    def _send(self, url: str, options: dict[str, Any]) -> APIResponse:
        headers = lower_names(options.get("headers"))
        if self._is_own(url):
            headers = self._own_headers() | self._visit().own_headers.find(headers.get(MARK)) | headers
        sent = {**options, "headers": headers, "max_redirects": 0, "fail_on_status_code": False}
        return APIRequestContext.fetch(self._client, url, **sent)

    def _send_watched(self, url: str, options: dict[str, Any]) -> APIResponse:
        network = self._visit().network
        added = self._visit().take_headers() if network.origins.contains(url) else {}
        wait = network.begin(url)
        try:
            response = self._send(url, {**options, "headers": lower_names(options.get("headers")) | added})
        except PlaywrightError as error:
            if refusal := _REFUSAL.search(str(error).partition("\n")[0].partition(": ")[2]):
                network.note_error(options["method"], url, Role.API, refusal[0])
            raise
        finally:
            wait.ended = time.monotonic()
        network.note_status(options["method"], url, Role.API, response.status)
        return response


def _copy_request(request: Request, options: dict[str, Any]) -> dict[str, Any]:
    """Return the options that repeat a request of the browser, with the changes of `options`."""
    given = {name: value for name, value in options.items() if value is not None}
    body = {} if given.keys() & _BODY else {"data": request.post_data_buffer}
    return {"url": request.url, "method": request.method, "headers": request.headers, **body, **given}


def _redirect(options: dict[str, Any], status: int, *, same_origin: bool, at_site: bool) -> dict[str, Any]:
    """Return the options of the next request, as the Fetch standard has them; a third party gets no private header."""
    method = options["method"]
    to_get = (status == 303 and method != "HEAD") or (status in {301, 302} and method == "POST")
    dropped = {"params", *(_BODY if to_get else ())}
    unsent = {*(() if same_origin else ("authorization", "cookie")), *(("content-type",) if to_get else ())}
    headers = {name: value for name, value in (options.get("headers") or {}).items() if name.lower() not in unsent}
    if not same_origin and not at_site:
        headers = {name: value for name, value in headers.items() if not is_private(name)}
    kept = {name: value for name, value in options.items() if name not in dropped}
    return {**kept, "headers": headers, "method": "GET" if to_get else method}
