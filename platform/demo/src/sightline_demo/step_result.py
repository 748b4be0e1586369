"""The result of a step."""

from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True, slots=True)
class Check:
    """An expectation of a step, whether it was met, and what was found."""

    claim: str
    held: bool
    found: str = ""


@dataclass(frozen=True, slots=True)
class StepResult:
    """The result of a step, which passes if all its checks do.

    `facts` are values for the summary and `--json`; `skipped` is the reason if the step was skipped.
    """

    number: int
    title: str
    checks: tuple[Check, ...]
    seconds: float = 0.0
    facts: dict[str, Any] = field(default_factory=dict)
    skipped: str = ""

    @property
    def held(self) -> bool:
        """Whether all checks passed."""
        return all(check.held for check in self.checks)

    @property
    def why_not(self) -> str:
        """The failed checks; empty if all passed."""
        return "; ".join(f"{check.claim}: {check.found or 'no'}" for check in self.checks if not check.held)

    def as_json(self) -> dict[str, Any]:
        """Return the result as a JSON object."""
        return {
            "step": self.number,
            "title": self.title,
            "held": self.held,
            "why_not": self.why_not,
            "seconds": round(self.seconds, 1),
            "checks": [{"claim": check.claim, "held": check.held, "found": check.found} for check in self.checks],
            "facts": self.facts,
            "skipped": self.skipped,
        }
