"""The number of retries, and the wait before each."""

import random
from collections.abc import Callable, Mapping
from dataclasses import dataclass

IDEMPOTENT = frozenset({"GET", "HEAD", "PUT", "DELETE"})
"""The methods that can be repeated. POST is not one, because it could create two objects."""

BROKEN = frozenset({408, 500, 502, 503, 504, 512})
"""The statuses after which it is unknown whether the request was processed; 512 is an overloaded Datadog."""

_TOO_MANY_REQUESTS = 429
_RESETS = ("x-ratelimit-reset", "x-rate-limit-reset", "ratelimit-reset", "retry-after")
_MIN_UNIX_TIME = 1_000_000_000


def no_jitter() -> float:
    """Return 0 instead of a random number, so that waits are not shortened."""
    return 0.0


@dataclass(frozen=True, slots=True)
class RetryPolicy:
    """The policy for retries.

    Args:
        attempts: the maximum number of attempts, including the first.
        first_s: the first wait, which doubles for each further attempt.
        longest_s: the maximum wait.
        statuses: retried if the method can be repeated. 429 is retried for any method, because nothing was done,
            unless the limit ends after the last attempt.
        methods: the methods that can be repeated.
        random: returns a number in [0, 1), which shortens each wait by up to a half, so that clients do not retry at
            the same time.
    """

    attempts: int = 5
    first_s: float = 1.0
    longest_s: float = 90.0
    statuses: frozenset[int] = BROKEN
    methods: frozenset[str] = IDEMPOTENT
    random: Callable[[], float] = random.random

    def backoff(self, attempt: int) -> float:
        """Return the wait after an attempt; the first is 1."""
        whole: float = min(self.first_s * 2 ** (attempt - 1), self.longest_s)
        return whole * (1 - self.random() / 2)

    def pause_after_silence(self, method: str, attempt: int, *, maybe_done: bool) -> float | None:
        """Return the wait before a retry after no response; None = no retry."""
        if attempt >= self.attempts or (maybe_done and method not in self.methods):
            return None
        return self.backoff(attempt)

    def pause(self, method: str, status: int, headers: Mapping[str, str], attempt: int, now: float) -> float | None:
        """Return the wait before a retry after a response; None = no retry."""
        if attempt >= self.attempts:
            return None
        if status == _TOO_MANY_REQUESTS:
            requested = asked_wait(headers, now)
            if requested is not None and requested > self.longest_s * (self.attempts - attempt):
                return None  # the limit would outlast all attempts
        elif status in self.statuses and method in self.methods:
            requested = asked_wait(headers, now, ("retry-after",))
        else:
            return None
        return min(requested, self.longest_s) if requested is not None else self.backoff(attempt)


ONCE = RetryPolicy(attempts=1)


def asked_wait(headers: Mapping[str, str], now: float, names: tuple[str, ...] = _RESETS) -> float | None:
    """Return the seconds to wait from the headers of a response; None if they have none.

    Datadog sends seconds, or sometimes a Unix time (dd-trace-py#17170). Proxies send `Retry-After`, in seconds or as a
    date.
    """
    for name in names:
        text = headers.get(name, "").strip()
        try:
            seconds = float(text)
        except ValueError:
            seconds = _date(text) if name == "retry-after" else float("nan")
        if seconds > _MIN_UNIX_TIME:
            seconds -= now
        if seconds == seconds and seconds != float("inf"):  # noqa: PLR0124 - false for NaN
            return max(seconds, 0.0)
    return None


def _date(text: str) -> float:
    from email.utils import parsedate_to_datetime

    try:
        return parsedate_to_datetime(text).timestamp()
    except ValueError, TypeError, OverflowError:
        return float("nan")
