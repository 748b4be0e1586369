"""The progress of long operations, with an estimate of the remaining time."""

import threading
import time
from collections.abc import Callable
from typing import TYPE_CHECKING

from sightline_core.outputs.times import format_elapsed

if TYPE_CHECKING:
    from sightline_core.console import Console

_ESTIMATE_AFTER_S = 2.0


class Progress:
    """Counts completed items; can be used by several threads.

    `tell` is called after each item with a line such as `reading: 120 of 505, about 40 s left`.
    """

    def __init__(self, what: str, tell: Callable[[str], None], clock: Callable[[], float] = time.monotonic) -> None:
        self._what = what
        self._tell = tell
        self._clock = clock
        self._began = clock()
        self._lock = threading.Lock()
        self.done = 0
        self.total = 0

    def expect(self, count: int) -> None:
        """Add to the total."""
        with self._lock:
            self.total += count

    def step(self) -> None:
        """Count a completed item."""
        with self._lock:
            self.done += 1
            line = self.line()
        self._tell(line)

    def line(self) -> str:
        """Return the progress as text."""
        spent = self._clock() - self._began
        line = f"{self._what}: {self.done} of {self.total}"
        if spent < _ESTIMATE_AFTER_S or not self.done or self.done >= self.total:
            return line
        return f"{line}, about {format_elapsed(spent / self.done * (self.total - self.done))} left"


class EveryNow:
    """Passes on at most one line every `every_s` seconds, for output that is not a terminal."""

    def __init__(
        self, tell: Callable[[str], None], every_s: float = 10.0, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._tell = tell
        self._every_s = every_s
        self._clock = clock
        self._last = clock()

    def __call__(self, line: str) -> None:
        """Pass on the line if enough time has passed."""
        now = self._clock()
        if line and now - self._last >= self._every_s:
            self._last = now
            self._tell(line)


def progress_line(console: Console) -> Callable[[str], None]:
    """Return a function that shows progress: by replacing the last line in a terminal, else by a line now and then."""
    return console.redraw if console.interactive else EveryNow(console.note)
