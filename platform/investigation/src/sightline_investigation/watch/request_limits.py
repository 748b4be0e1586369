"""Keeps the watcher within its share of span searches, and away from endpoints that have answered 429."""

import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

from sightline_core.http_client.retry_policy import asked_wait
from sightline_datadog.transport_protocol import Answer, Transport
from sightline_investigation.sources.datadog.examples import SPANS

SEARCHES_PER_HOUR = 300
"""Datadog's limit for an organisation: https://docs.datadoghq.com/api/latest/spans/#search-spans"""
_SHARE = 3  # the people who were paged need the other two thirds
_HOUR_S = 3600
_DEFAULT_PAUSE_S = 60


@dataclass(slots=True)
class LimitedTransport:
    """Sends a request, unless a limit forbids it.

    Attributes:
        transport: must not repeat requests by itself.
        clock: returns Unix seconds.
        searches: the times of the last hour's span searches.
        save: is called with them before each search, so that a crash cannot forget one.
    """

    transport: Transport
    clock: Callable[[], float]
    searches: list[float] = field(default_factory=list)
    save: Callable[[list[float]], None] = lambda _searches: None
    _limit: int = SEARCHES_PER_HOUR
    _paused_until: dict[str, float] = field(default_factory=dict)

    def request(self, method: str, path: str, *, query: Sequence[tuple[str, str]] = (), body: object = None) -> Answer:
        """Return the answer; status 429 without a request while a limit is used up."""
        now = self.clock()
        self._paused_until = {paused: until for paused, until in self._paused_until.items() if until > now}
        if path in self._paused_until or (path == SPANS.path and not self._take_search(now)):
            return Answer(429, {"errors": ["the rate limit is used up"]}, {}, path)
        answer = self.transport.request(method, path, query=query, body=body)
        # JSON can have half a character, as from a log line that was cut. No file or terminal takes that.
        answer = replace(answer, body=json.loads(json.dumps(answer.body, ensure_ascii=False).encode(errors="replace")))
        if answer.status == 429:
            self._paused_until[path] = now + min(asked_wait(answer.headers, now) or _DEFAULT_PAUSE_S, _HOUR_S)
        limit = answer.headers.get("x-ratelimit-limit", "")
        if path == SPANS.path and answer.headers.get("x-ratelimit-period") == str(_HOUR_S) and limit.isdecimal():
            self._limit = int(limit)
        return answer

    def _take_search(self, now: float) -> bool:
        self.searches = [at for at in self.searches if at >= now - _HOUR_S]
        if len(self.searches) >= self._limit // _SHARE:
            return False
        self.searches.append(now)
        self.save(self.searches)
        return True
