"""Chooses the version that an endpoint runs now, and the one to compare it with."""

from collections.abc import Sequence
from typing import Protocol

_MIN_REQUESTS = 5
"""The first requests of a process are slow, so fewer say little about a version."""
_MAX_PAUSE = 10
"""A version has stopped if the others went on for this many of its usual pauses."""


class Served(Protocol):
    """The requests of one version. Times are in any one unit."""

    @property
    def requests(self) -> int:
        """Their number."""

    @property
    def first_seen(self) -> int:
        """The start of the first."""

    @property
    def last_seen(self) -> int:
        """The start of the last."""


def choose_current[V: Served](versions: Sequence[V]) -> V:
    """Return the newest version that still runs: that of a canary, but not one that was rolled back."""
    candidates = _prefer_proven(versions)
    end = max(version.last_seen for version in candidates)
    running = [version for version in candidates if end - version.last_seen <= _MAX_PAUSE * _measure_pause(version)]
    return max(running, key=lambda version: version.first_seen)


def choose_baseline[V: Served](versions: Sequence[V], current: V) -> V | None:
    """Return the version that `current` has replaced, or else the one that has run most recently."""
    others = [version for version in versions if version is not current]
    older = [version for version in others if version.first_seen < current.first_seen]
    return max(_prefer_proven(older or others), key=lambda version: version.last_seen, default=None)


def _prefer_proven[V: Served](versions: Sequence[V]) -> Sequence[V]:
    return [version for version in versions if version.requests >= _MIN_REQUESTS] or versions


def _measure_pause(version: Served) -> float:
    return (version.last_seen - version.first_seen) / version.requests
