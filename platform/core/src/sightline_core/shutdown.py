"""Lets a long-running command finish its work when it is told to stop."""

from __future__ import annotations

import signal
import threading
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def catch_stop() -> Iterator[threading.Event]:
    """Yield an event that SIGTERM and SIGINT set, so that a wait ends early and the current work is completed.

    The previous handlers are restored after the `with` block.
    """
    stop = threading.Event()
    previous = {number: signal.signal(number, lambda *_: stop.set()) for number in (signal.SIGTERM, signal.SIGINT)}
    try:
        yield stop
    finally:
        for number, handler in previous.items():
            signal.signal(number, handler)
