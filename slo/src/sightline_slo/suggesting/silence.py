"""Chooses how long a service may be without requests, from the gaps in its history."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_slo.evaluate.engine import intervals
from sightline_slo.model import Severity
from sightline_slo.suggesting.discovery import DAY_S
from sightline_slo.suggesting.objectives import HOUR_S

if TYPE_CHECKING:
    from collections.abc import Callable

    from sightline_slo.evaluate.history import History

WINDOWS_S = (1200, *(hours * HOUR_S for hours in (1, 2, 3, 6, 12, 24, 36, 48, 96, 168)))
BUSY_WINDOW_S, BUSY_PER_MINUTE = 300, 5


@dataclass(frozen=True, slots=True)
class Silence:
    """The fields of `expect_traffic`, and the longest run of steps without a request."""

    within_s: int
    severity: Severity
    gap_s: int


def choose_silence(history: History, is_continuous: Callable[[], bool]) -> Silence | None:
    """Return an alert that waits for twice the longest gap since the first request; None if that exceeds a week.

    `is_continuous` is asked about a busy service: whether it has requests in each minute, rather than in bursts.
    """
    # The first and the last step are incomplete.
    counts, step_s = history.total[(history.total > 0).argmax() + 1 : -1], history.step_s
    gap_s = step_s * max((after - first for first, after in intervals(counts == 0)), default=0)
    # A gap reaches into the steps on both of its sides.
    needed_s, severity = 2 * (gap_s + step_s), Severity.PAGE
    if len(counts) * step_s < 7 * DAY_S:
        needed_s, severity = max(needed_s, HOUR_S), Severity.TICKET
    elif counts.min() >= BUSY_PER_MINUTE * step_s / 60 and is_continuous():
        return Silence(BUSY_WINDOW_S, severity, gap_s)
    return next((Silence(within_s, severity, gap_s) for within_s in WINDOWS_S if within_s >= needed_s), None)
