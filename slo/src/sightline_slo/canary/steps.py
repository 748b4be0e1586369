"""Finds out when a step of a Rollout began, which its template cannot say: at the step's first question."""

import threading
from collections.abc import Hashable

_MAX_GAP_S = 170
"""A step asks every minute, and waits a minute at most for each answer. It passes after three minutes at the earliest.

So if a client moves between two servers, each has forgotten an earlier step before the other can end it.
"""


class Steps:
    """The steps that are asking. After a restart each begins again, which can delay a pass but not cause one."""

    def __init__(self) -> None:
        self._times: dict[Hashable, tuple[int, int]] = {}
        self._lock = threading.Lock()

    def ask(self, step: Hashable, now: int) -> int:
        """Record a question, and return the Unix time of the step's first one."""
        with self._lock:
            self._times = {key: times for key, times in self._times.items() if now - times[1] <= _MAX_GAP_S}
            first = self._times.get(step, (now, now))[0]
            self._times[step] = (first, now)
            return first

    def end(self, step: Hashable) -> None:
        """Forget a step, so that the same question next belongs to a new one."""
        with self._lock:
            self._times.pop(step, None)
