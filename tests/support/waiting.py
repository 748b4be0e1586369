"""The one way in which tests wait for a condition. It needs the standard library only."""

# Bound at import, so that a test which patches `time.sleep` or `time.monotonic` does not change a wait.
from collections.abc import Callable
from time import monotonic, sleep

DEADLINE_S = 60
"""How long anything may take before a test calls it stuck. Only a failing test waits this long."""


def wait_until[T](
    check: Callable[[], T | None],
    what: str | Callable[[], object] = "",
    *,
    deadline_s: float = DEADLINE_S,
    pause: Callable[[float], object] = sleep,
) -> T:
    """Call `check` until it returns something true, and return that.

    Args:
        check: The condition. An exception from it ends the wait.
        what: What is awaited, or a function that describes the state at the failure. By default, where `check` is.
        deadline_s: Only for what by nature takes over a minute; never less than `DEADLINE_S`.
        pause: Lets so many seconds pass. Playwright delivers events only during its own calls, so a check that reads
            what its handlers collected needs `lambda seconds: page.wait_for_timeout(seconds * 1000)`.

    Raises:
        AssertionError: The deadline passed.
    """
    began = monotonic()
    while True:
        # Read before the check, so that a slow check or a stalled machine still gets one look after the deadline.
        waited_s = monotonic() - began
        if found := check():
            return found
        if waited_s >= deadline_s:
            said = what() if callable(what) else what
            raise AssertionError(f"timed out after {deadline_s:g} s waiting for {said or _locate(check)}")
        # The pauses grow, so that a short wait ends promptly and a long one leaves the processor to the awaited.
        pause(min(max(waited_s / 10, 0.01), 1))


def _locate(check: Callable[[], object]) -> str:
    code = getattr(check, "__code__", None)
    return f"the check at {code.co_filename}:{code.co_firstlineno}" if code else repr(check)
