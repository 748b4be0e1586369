"""Looks at a release until there is a verdict, or the time is over."""

import time
from collections.abc import Callable
from typing import TYPE_CHECKING, Protocol

from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from sightline_slo.canary.model import Report


class Look(Protocol):
    """Judges a release at a Unix time."""

    def __call__(self, now: int, *, is_last: bool) -> Report:
        """Return the report."""


def wait_for_verdict(
    look: Look,
    wait_s: float,
    interval_s: float,
    note: Callable[[str], None],
    *,
    clock: Callable[[], float] = time.time,
    sleep: Callable[[float], None] = time.sleep,
) -> Report:
    """Return the first final report, or that of the last look. `note` gets the others.

    Raises:
        SightlineError: the first or the last look failed. An outage of the source between them is waited out.
    """
    deadline = clock() + wait_s
    has_looked = False
    forecasts = set()
    while True:
        is_last = clock() >= deadline
        try:
            report = look(int(clock()), is_last=is_last)
        except SightlineError as error:
            if is_last or not has_looked:
                raise
            note(f"waiting: {error.message}: {error.why}")
        else:
            if is_last or report.is_final:
                return report
            note(f"waiting: {report.summary}")
            # Once at the first look, and once more when the version's own traffic is known.
            is_counting = bool(report.start and report.end and report.start < report.end)
            if report.forecast and is_counting not in forecasts:
                note(report.forecast)
                forecasts.add(is_counting)
        has_looked = True
        sleep(max(min(interval_s, deadline - clock()), 0))
