"""Ends a process whose greenlets no longer do: it runs in a thread of the system, not of gevent."""

from __future__ import annotations

import math
import time
from typing import TYPE_CHECKING

from gevent import monkey  # type: ignore[import-untyped] # ships no types

if TYPE_CHECKING:
    from collections.abc import Callable

    from sightline_synthetics.load.channel import Channel


def start_thread(function: Callable[[], None]) -> None:
    """Run a function in a thread that runs even if a greenlet never yields, and does not delay the exit."""
    monkey.get_original("_thread", "start_new_thread")(function, ())


class Watchdog:
    """Calls `expire` at a deadline. The command learns each deadline, in case even this thread cannot run."""

    def __init__(self, expire: Callable[[], None], channel: Channel) -> None:
        self._expire = expire
        self._channel = channel
        self._deadline = math.inf

    def start(self) -> None:
        """Start watching; threads do not survive the fork of a worker, so call it after that."""
        start_thread(self._watch)

    def allow(self, seconds: float | None) -> None:
        """Set the deadline; None removes it."""
        self._deadline = math.inf if seconds is None else time.monotonic() + seconds
        self._channel.send(within=seconds)

    def _watch(self) -> None:
        sleep = monkey.get_original("time", "sleep")
        while time.monotonic() < self._deadline:
            sleep(0.2)
        self._expire()
