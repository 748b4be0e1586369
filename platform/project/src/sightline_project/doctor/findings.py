"""What a check finds about one monitor or SLO, for `doctor` and `audit`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import StrEnum

FAILED_REQUEST = "request"
"""The check of a finding that only says what could not be read."""
ALERTING = "alerting"
"""The check of a finding that would be "cannot fire" if its monitor were not alerting."""
CHART_STEPS = 120


class Health(StrEnum):
    """The verdicts, worst first."""

    CANNOT_FIRE = "cannot fire"
    REACHES_NOBODY = "reaches nobody"
    NOISY = "noisy"
    NOT_CHECKED = "not checked"
    NO_FAULT = "no fault found"

    @property
    def rank(self) -> int:
        """Its position; 0 is the worst."""
        return list(Health).index(self)

    @property
    def is_fault(self) -> bool:
        """Whether something is known to be wrong."""
        return self not in {Health.NOT_CHECKED, Health.NO_FAULT}


@dataclass(frozen=True, slots=True)
class Chart:
    """The highest value in each equal step between two Unix seconds; None for a step without data."""

    title: str
    start: int
    end: int
    values: tuple[float | None, ...]

    @classmethod
    def of(cls, title: str, points: Mapping[int, float], start: int, end: int, step_s: int) -> Chart:
        """Return the chart of points that are `step_s` apart where none is missing."""
        steps = max(min((end - start) // step_s, CHART_STEPS), 1)
        highest: dict[int, float] = {}
        for second, value in points.items():
            index = (second - start) * steps // max(end - start, 1)
            highest[index] = max(value, highest.get(index, value))
        return cls(title, start, end, tuple(map(highest.get, range(steps))))


@dataclass(frozen=True, slots=True)
class Finding:
    """A fault with its evidence, the reason why something was not checked, or a remark."""

    health: Health
    check: str
    evidence: str
    fix: str = ""
    chart: Chart | None = None


def find_worst(findings: Iterable[Finding]) -> Health:
    """Return the verdict that follows from findings."""
    return min((finding.health for finding in findings), key=lambda health: health.rank, default=Health.NO_FAULT)


def report_unread(reason: str) -> Finding:
    """Return the finding for a request that failed."""
    return Finding(Health.NOT_CHECKED, FAILED_REQUEST, reason)
