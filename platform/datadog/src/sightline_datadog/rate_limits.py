"""Rate limits: how many requests Datadog still allows, by the headers of its last answers."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass

from sightline_core.http_client.retry_policy import asked_wait


@dataclass(slots=True)
class _Limit:
    left: int
    until: float


class Budget:
    """Counts the requests left for each `X-RateLimit-Name`. Thread-safe."""

    def __init__(self, clock: Callable[[], float] = time.time) -> None:
        self._clock = clock
        self._lock = threading.Lock()
        self._limits: dict[str, _Limit] = {}
        self._names: dict[tuple[str, str, int], str] = {}

    def take(self, method: str, path: str) -> float:
        """Count a request, and return how many seconds to wait before sending it."""
        with self._lock:
            limit = self._limits.get(self._names.get(_route(method, path), ""))
            now = self._clock()
            if limit is None or now >= limit.until:
                return 0.0
            if limit.left > 0:
                limit.left -= 1
                return 0.0
            return limit.until - now

    def learn(self, method: str, path: str, headers: Mapping[str, str]) -> None:
        """Read the rate limit from the headers of an answer, whose names are lower case."""
        left, wait = headers.get("x-ratelimit-remaining", ""), asked_wait(headers, self._clock())
        if not left.isdigit() or wait is None:
            return
        route = _route(method, path)
        with self._lock:
            name = headers.get("x-ratelimit-name") or "/".join(map(str, route))
            self._names[route] = name
            until = self._clock() + wait
            known = self._limits.get(name)
            # Answers arrive out of order, so within a period the lowest count is the current one.
            same = known is not None and abs(known.until - until) < 1.5
            least = min(known.left, int(left)) if known is not None and same else int(left)
            self._limits[name] = _Limit(least, until)


def _route(method: str, path: str) -> tuple[str, str, int]:
    """Return what requests with the same limit have in common. A list and one of its objects have different limits."""
    steps = path.split("/")
    return method, "/".join(steps[:4]), len(steps)
