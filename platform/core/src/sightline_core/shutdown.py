"""Lets a long-running command finish its work when it is told to stop."""

import signal
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager


@contextmanager
def catch_stop() -> Iterator[threading.Event]:
    """Yield an event that SIGTERM and SIGINT set, so that a wait ends early and the current work is completed.

    The previous handlers are restored after the `with` block.
    """
    stop = threading.Event()
    with handle_signals((signal.SIGTERM, signal.SIGINT), lambda _: stop.set()):
        yield stop


@contextmanager
def handle_signals(numbers: Iterable[int], handle: Callable[[int], None]) -> Iterator[None]:
    """Call `handle` with the number of each of these signals; restore the previous handlers after the block."""
    previous = {number: signal.signal(number, lambda received, _: handle(received)) for number in numbers}
    try:
        yield
    finally:
        for number, handler in previous.items():
            signal.signal(number, handler)
