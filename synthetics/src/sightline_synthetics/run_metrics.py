"""How runs count: in metrics, and in the state of a check at a location."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import reduce
from typing import TYPE_CHECKING

from sightline_synthetics.results import Cause, RunResult, Verdict
from sightline_telemetry.signals import JOURNEY_FLAKY, JOURNEY_RUNS, JOURNEY_UNANSWERED

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Check

FAILURES = 2
OUT_OF = 3
BLIND_AFTER = 5
_BROWSER_START_S = 30


@dataclass(frozen=True, slots=True)
class Health:
    """What the latest runs of a check at one location say.

    Args:
        failures: for each of the last three runs with an answer, whether it failed; the newest is last.
        unanswered: the number of runs since the last answer.
    """

    failures: tuple[bool, ...] = ()
    unanswered: int = 0

    @classmethod
    def of(cls, causes: Iterable[Cause]) -> Health:
        """Return the health after these runs, the oldest first."""
        return reduce(cls.add, causes, cls())

    @property
    def failing(self) -> bool:
        """Whether two of the last three runs with an answer failed."""
        return sum(self.failures) >= FAILURES

    @property
    def suspect(self) -> bool:
        """Whether the last run failed, and one more failure would make the check failing."""
        return not self.unanswered and self.failures[-1:] == (True,) and not self.failing

    @property
    def blind(self) -> bool:
        """Whether the last five runs had no answer."""
        return self.unanswered >= BLIND_AFTER

    def add(self, cause: Cause) -> Health:
        """Return the health after one more run."""
        if cause.verdict is Verdict.BROKEN:
            # A run without an answer says nothing about the site, so it must not displace one of the last three.
            return replace(self, unanswered=self.unanswered + 1)
        return Health((*self.failures, cause is Cause.FAILED)[-OUT_OF:])


def find_max_silence(check: Check) -> float:
    """Return the seconds without a result after which monitoring is blind.

    That is five intervals, unless a run with two tries may take longer: a hanging site is not the runner's fault.
    """
    return max(BLIND_AFTER * check.every_s, check.every_s + 2 * check.budget_s + _BROWSER_START_S)


def label_run(journey: str, location: str, **more: str) -> dict[str, str]:
    """Return the attributes of a check's metrics."""
    return {"journey": journey, **more, "location": location, "traffic": "synthetic"}


def list_counters(result: RunResult) -> list[tuple[str, dict[str, str]]]:
    """Return the counters that a run increments, each with its attributes."""
    where = (result.journey, result.location)
    if result.verdict is Verdict.BROKEN:
        return [(JOURNEY_UNANSWERED.name, label_run(*where, cause=result.cause.value))]
    flaky = [(JOURNEY_FLAKY.name, label_run(*where))] if result.cause is Cause.FLAKY else []
    return [(JOURNEY_RUNS.name, label_run(*where, outcome=result.verdict.value)), *flaky]
