"""A transport for long reads. It leaves most of each rate limit to others, and gives up on endpoints that fail."""

import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from sightline_core.http_client.responses import NoAnswerError
from sightline_core.http_client.retry_policy import BROKEN, asked_wait
from sightline_datadog.documents import Kind
from sightline_datadog.settings import Target
from sightline_datadog.sync.endpoints import ENDPOINTS
from sightline_datadog.transport import ClientTransport, find_route
from sightline_datadog.transport_protocol import Answer

MAX_WAIT_S = 360
"""As long as the retries wait for a limit that others have used up."""
MAX_FAILURES = 3
_SHARES = 3
_MONITORS_PATH = ENDPOINTS[Kind.MONITOR].page(0).path


@dataclass(slots=True)
class Usage:
    """The requests that were sent, as plain data, so that a later run can go on counting.

    Attributes:
        names: the name of each route's rate limit.
        limits: the requests and the seconds of each rate limit.
        sent: the Unix times of the latest requests under each rate limit.
    """

    names: dict[str, str] = field(default_factory=dict)
    limits: dict[str, tuple[int, float]] = field(default_factory=dict)
    sent: dict[str, list[float]] = field(default_factory=dict)

    def record(self, route: str, headers: Mapping[str, str], now: float) -> None:
        """Count a request, and read its limit from the headers of its answer."""
        limit = headers.get("x-ratelimit-limit", "")
        period_s = asked_wait(headers, now, ("x-ratelimit-period", "x-ratelimit-reset"))
        if limit.isdecimal() and period_s:
            self.names[route] = headers.get("x-ratelimit-name") or route
            self.limits[self.names[route]] = (int(limit), period_s)
        if name := self.names.get(route):
            self.sent.setdefault(name, []).append(now)

    def find_wait_s(self, route: str, now: float) -> float:
        """Return how long a request must wait, so that no period has more than a third of its limit."""
        if route not in self.names:
            return 0.0
        limit, period_s = self.limits[self.names[route]]
        allowed = max(limit // _SHARES, 1)
        sent = self.sent[self.names[route]]
        return max(sent[-allowed] + period_s - now, 0.0) if len(sent) >= allowed else 0.0


class ThrottledTransport(ClientTransport):
    """Uses a third of each rate limit; a request that would wait too long gets status 429. Not thread-safe.

    Attributes:
        requests: the number of requests that were sent.
        was_cut_short: whether a request failed that may succeed later.
    """

    def __init__(self, target: Target, usage: Usage, waiting: Callable[[str], None]) -> None:
        super().__init__(target, waiting=waiting)
        self.requests = 0
        self.was_cut_short = False
        self._usage = usage
        self._closed: dict[tuple[str, str, int], Answer] = {}
        self._failures: Counter[tuple[str, str, int]] = Counter()

    def request(self, method: str, path: str, *, query: Sequence[tuple[str, str]] = (), body: object = None) -> Answer:
        """Send a request, unless it is known to fail. Once the server has answered, its silence is status 503."""
        # The list of monitors makes up for a failure by a smaller page, or else ends the read.
        if path == _MONITORS_PATH:
            return super().request(method, path, query=query, body=body)
        route = find_route(method, path)
        if route in self._closed:
            return self._closed[route]
        try:
            answer = super().request(method, path, query=query, body=body)
        except NoAnswerError as error:
            if not self.requests:
                raise
            answer = Answer(503, {"errors": [error.message]}, {}, error.where)
        self._failures[route] = self._failures[route] + 1 if answer.status in {*BROKEN, 401, 403} else 0
        self.was_cut_short |= answer.status in {*BROKEN, 429}
        if answer.status == 429 or self._failures[route] >= MAX_FAILURES:
            # The text of a 429 names a time, which must not move when it is read again.
            answer = Answer(answer.status, {"errors": [answer.errors]}, {}, answer.where)
            self._closed[route] = answer
        return answer

    def _once(self, method: str, path: str, query: Sequence[tuple[str, str]], body: object) -> Answer:
        route = str(find_route(method, path))
        wait_s = self._usage.find_wait_s(route, time.time())
        if wait_s > MAX_WAIT_S:
            return Answer(429, {"errors": ["a third of the rate limit is used"]}, {"retry-after": str(wait_s)})
        self._wait(wait_s, f"a third of the rate limit of {path} is used")
        answer = super()._once(method, path, query, body)
        self.requests += 1
        self._usage.record(route, answer.headers, time.time())
        return answer
