"""Watches the requests of a browser context: error answers, and the time spent waiting for answers."""

import re
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from typing import Any

from playwright.sync_api import BrowserContext, ConsoleMessage, Request, Response, WebError
from playwright.sync_api import Error as PlaywrightError

from sightline_core.http_client import find_origin
from sightline_synthetics.journeys.failures import RUNNER_NETWORK
from sightline_synthetics.journeys.observations import ErrorAnswer, Role
from sightline_synthetics.journeys.trace_headers import Origins, make_listener

_MAX_ERRORS = 20
"""Kept for each role and class of status, so that missing images cannot hide a server error."""
_MAX_LINES = 2000
_PARTS = frozenset({"document", "script", "stylesheet", "xhr", "fetch"})
_NO_CONTENT = frozenset({204, 205})
"""The browser stays on the page before. Like a 4xx, this decides if the journey then fails."""
_ENDLESS = frozenset({"eventsource", "websocket", "media", "ping"})
# No answer of the server: the page went on, the browser decided, or the time ran out, which is treated as a wait.
_NO_ANSWER = re.compile(r"ERR_(?:ABORTED|FAILED|BLOCKED_|CACHE_|\w*TIMED_OUT|HTTP_RESPONSE_CODE|UNSAFE_PORT)")
_CORS = re.compile(r"Access to [\w ]+ at '([^']+)'.* blocked by CORS policy: (.*)")


@dataclass(slots=True)
class Wait:
    """A request, from its start until the end of its answer."""

    url: str
    started: float
    ended: float | None = None


class Network:
    """The requests of a try. `on_error` is called for each error answer; other threads may read the results."""

    def __init__(self, origins: Origins, on_error: Callable[[ErrorAnswer], None]) -> None:
        self.allowed: set[int] = set()
        self.step: str | None = None
        self.step_started = float("inf")
        self.refused_certificates: dict[str, str] = {}
        self.answered = 0
        self.contacted = False
        """Whether a Python client, such as `requests`, has turned to the site."""
        self.reached = False
        """Whether the site has sent a page, a script or data, or answered `page.request` or a Python client."""
        self._page_elsewhere = False
        self._client_elsewhere = False
        self._client_got_5xx = False
        self.active: BrowserContext | None = None
        self.mocked: set[Request] = set()
        self.exception: str | None = None
        """The last uncaught exception of a page."""
        self.waits: list[Wait] = []
        self.last_page: ErrorAnswer | None = None
        self.console: deque[str] = deque(maxlen=_MAX_LINES)
        self.origins = origins
        self._on_error = on_error
        self._pending: dict[Request, Wait] = {}
        self._errors: list[tuple[float, ErrorAnswer]] = []
        self._methods: dict[str, str] = {}
        self._page_started = 0.0

    @contextmanager
    def watching(self, context: BrowserContext) -> Iterator[None]:
        """Listen to all pages of the context."""
        listeners: dict[Any, Callable[[Any], None]] = {
            "request": make_listener(lambda request: self._on_request(request, context)),
            "response": make_listener(self._on_response),
            "requestfinished": make_listener(self._on_end),
            "requestfailed": make_listener(self._on_failure),
            "console": make_listener(self._on_console),
            "weberror": make_listener(self._on_exception),
        }
        for event, listener in listeners.items():
            context.on(event, listener)
        yield
        for event, listener in listeners.items() if not context.is_closed() else ():
            with suppress(Exception):  # its driver may be stopped
                context.remove_listener(event, listener)

    def begin(self, url: str) -> Wait:
        """Note the start of a request."""
        wait = Wait(url, time.monotonic())
        self.waits.append(wait)
        return wait

    def has_asked_site(self) -> bool:
        """Whether any request went to the site."""
        return self.contacted or any(self.origins.contains(wait.url) for wait in self.waits)

    def has_visited_site(self) -> bool:
        """Whether the try can have seen how the site works.

        A Python client without a good answer counts only if the try did not work on another site: its call may have
        been a reset that nobody checked. The answers of some clients, such as `httpx`, are never seen.
        """
        if self.reached:
            return True
        if self._page_elsewhere or (self._client_elsewhere and self._client_got_5xx):
            return False
        return self.contacted

    def note_client_status(self, status: int, *, own: bool) -> None:
        """Note the response that a Python client got from the site (`own`), or from another server."""
        if not own:
            self._client_elsewhere = True
        elif status >= 500:
            self._client_got_5xx = True
        else:
            self.reached = True

    def note_status(
        self, method: str, url: str, role: Role, status: int, *, mocked: bool = False
    ) -> ErrorAnswer | None:
        """Note a response; return it if it is an error answer."""
        self.answered += 1
        expected = mocked or status < 400 or status in self.allowed
        telling = role in {Role.PAGE, Role.API} or (role is Role.PART and expected)
        if telling and not mocked and self.origins.contains(url):
            self.reached = True
        elif role is Role.PAGE and not mocked:
            self._page_elsewhere = True
        if expected:
            return None
        return self._add(ErrorAnswer(method=method, url=url, role=role, status=status))

    def note_error(self, method: str, url: str, role: Role, error: str) -> None:
        """Note a request without a response, if that is the server's doing."""
        if "ERR_CERT_" in error and (why := self.refused_certificates.get(find_origin(url))):
            error = f"invalid certificate: {why}"
        if not _NO_ANSWER.search(error) and not RUNNER_NETWORK.search(error):
            self._add(ErrorAnswer(method=method, url=url, role=role, error=error))

    def list_errors(self) -> list[ErrorAnswer]:
        """Return the error answers in their order."""
        since = min(self.step_started, self._page_started)
        return [replace(answer, recent=at >= since) for at, answer in list(self._errors)]

    def forget_errors(self, is_expected: Callable[[float, ErrorAnswer], bool]) -> None:
        """Forget error answers, chosen by their monotonic time and themselves."""
        self._errors = [entry for entry in self._errors if not is_expected(*entry)]

    def is_idle_since(self, moment: float) -> bool:
        """Whether no request was in progress since a monotonic time."""
        return all(wait.ended is not None and wait.ended < moment for wait in self.waits)

    def measure_waiting(self, since: float, until: float) -> tuple[float, str | None]:
        """Return for how long any request was in progress between two monotonic times, and the longest one."""
        spans = sorted((max(wait.started, since), min(wait.ended or until, until), wait.url) for wait in self.waits)
        total, covered = 0.0, since
        for start, end, _ in spans:
            total += max(end - max(start, covered), 0.0)
            covered = max(covered, end)
        longest = max(spans, key=lambda span: span[1] - span[0], default=None)
        return total, longest[2] if longest else None

    def _add(self, answer: ErrorAnswer) -> ErrorAnswer:
        answer = replace(answer, own=self.origins.contains(answer.url), step=self.step)
        group = _group(answer)
        similar = [entry for entry in self._errors if _group(entry[1]) == group]
        if len(similar) >= _MAX_ERRORS:
            self._errors.remove(similar[1])  # the first and the latest ones stay
        self._errors.append((time.monotonic(), answer))
        self._on_error(answer)
        return answer

    def _on_request(self, request: Request, context: BrowserContext) -> None:
        self.active = context
        if not request.url.startswith("http") or request.resource_type in _ENDLESS:
            return
        self._pending[request] = self.begin(request.url)
        self._methods[request.url] = request.method
        if _find_role(request) is Role.PAGE:
            self._page_started = time.monotonic()

    def _on_response(self, response: Response) -> None:
        request = response.request
        if not request.url.startswith("http"):
            return
        role = _find_role(request)
        status = 200 if request in self.mocked else response.status
        answer = self.note_status(request.method, request.url, role, status, mocked=request in self.mocked)
        if role is Role.PAGE:
            self.last_page = answer
            # Such an answer leaves the browser on the previous page, so it can explain a later failure, like a 4xx.
            if status in _NO_CONTENT - self.allowed and request.method == "GET":
                self._add(ErrorAnswer(method="GET", url=request.url, role=role, status=status))

    def _on_exception(self, event: WebError) -> None:
        self.exception = ": ".join(filter(None, (event.error.name, event.error.message))) or "without a message"
        self.console.append(f"uncaught: {event.error}")

    def _on_end(self, request: Request) -> None:
        if wait := self._pending.pop(request, None):
            wait.ended = time.monotonic()

    def _on_failure(self, request: Request) -> None:
        self._on_end(request)
        if request.url.startswith("http"):
            self.note_error(request.method, request.url, _find_role(request), request.failure or "net::ERR_FAILED")

    def _on_console(self, message: ConsoleMessage) -> None:
        self.console.append(f"{message.type}: {message.text}")
        # The request itself only fails with ERR_FAILED. What the page's code logs has arguments.
        if message.type == "error" and not message.args and (blocked := _CORS.match(message.text)):
            url, why = blocked[1], blocked[2].rstrip(".")
            self._add(ErrorAnswer(method=self._methods.get(url, "GET"), url=url, role=Role.PART, error=why, cors=True))


def _group(answer: ErrorAnswer) -> tuple[object, ...]:
    return answer.role, answer.own, (answer.status or 0) // 100


def _find_role(request: Request) -> Role:
    if request.is_navigation_request():
        # The first request of a new tab has no frame yet.
        with suppress(PlaywrightError):
            if request.frame.parent_frame is not None:
                return Role.PART
        return Role.PAGE
    return Role.PART if request.resource_type in _PARTS else Role.ASSET
