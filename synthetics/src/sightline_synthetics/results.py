"""The result of one run of a journey or a probe."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, fields
from enum import StrEnum
from typing import Any

STOPPED = "the runner was stopped"
"""The error of a run that was cut off by a shutdown."""


class Verdict(StrEnum):
    """What a run says about the target."""

    PASSED = "passed"
    FAILED = "failed"
    """The target does not work as the journey expects."""
    BROKEN = "broken"
    """The runner or the journey's own code failed, which says nothing about the target."""


class Cause(StrEnum):
    """Why a run has its verdict."""

    PASSED = "passed"
    FLAKY = "flaky"
    """The first try failed without an error answer from the target, and the second one passed."""
    FAILED = "failed"
    RUNNER_FAULT = "runner_fault"
    SCRIPT_ERROR = "script_error"

    @property
    def verdict(self) -> Verdict:
        """The verdict of runs with this cause."""
        if self in {Cause.PASSED, Cause.FLAKY}:
            return Verdict.PASSED
        return Verdict.FAILED if self is Cause.FAILED else Verdict.BROKEN


class Reason(StrEnum):
    """How the target failed."""

    STATUS = "status"
    REFUSAL = "refusal"
    """No HTTP answer: the name is unknown, the connection is refused or reset, or the certificate is invalid."""
    CORS = "cors"
    CONTENT = "content"
    SLOWNESS = "slowness"


@dataclass(frozen=True, slots=True)
class StepResult:
    """A step; `start_ms` counts from the start of its try, and `span_id` has 16 hex digits."""

    name: str
    duration_ms: float
    error: str | None = None
    start_ms: float = 0.0
    span_id: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class RunResult:
    """The result of a run. Its texts have no secrets.

    Args:
        journey: the name of the journey or probe.
        kind: `journey`, or the type of the probe.
        run_id: 32 hex digits, new for each run.
        started_at: Unix seconds.
        duration_ms: the duration of the try that decided, without starting the browser.
        steps: the steps of that try.
        error: what went wrong; for a flaky run, in its first try.
        reason: how the target failed; None for other causes.
        element: the locator that the journey waited for.
        status: the HTTP status of the error answer.
        url: the URL of the error answer, or of the request that took longest.
        place: the line of the journey that failed, as `file:line`.
        tries: 1 or 2.
        evidence: the paths of files by their names, such as `try-1/trace.zip`.
        evidence_error: why evidence is missing.
        screenshot: the path of the picture of the page after the last failed try.
        browser: the version of the browser.
        requests: the number of traced requests to the target.
        stalled_ms: the part of the duration in which the runner could not work.
        skipped: whether it is a `script_error` only in that the test skipped itself.
    """

    journey: str
    target: str
    cause: Cause
    duration_ms: float
    run_id: str
    started_at: float
    kind: str = "journey"
    location: str = "local"
    steps: tuple[StepResult, ...] = ()
    error: str | None = None
    reason: Reason | None = None
    element: str | None = None
    status: int | None = None
    url: str | None = None
    place: str | None = None
    tries: int = 1
    evidence: Mapping[str, str] = field(default_factory=dict)
    evidence_error: str | None = None
    screenshot: str | None = None
    trace_id: str | None = None
    browser: str = ""
    requests: int = 0
    stalled_ms: float = 0.0
    skipped: bool = False

    @property
    def outcome(self) -> str:
        """The cause, or `skipped`."""
        return "skipped" if self.skipped else self.cause.value

    @property
    def warning(self) -> str | None:
        """Why a journey that has passed may say nothing about the target."""
        elsewhere = self.browser and self.verdict is Verdict.PASSED and not self.requests
        return f"the browser sent no request to {self.target}" if elsewhere else None

    @property
    def verdict(self) -> Verdict:
        """What the run says about the target."""
        return self.cause.verdict

    def as_json(self) -> dict[str, Any]:
        """Return the result as a JSON object."""
        return {"journey": self.journey, "target": self.target, "verdict": self.verdict, **asdict(self)}

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> RunResult:
        """Return the result of `as_json`; fields of later releases are left out."""
        known = {item.name: data[item.name] for item in fields(cls) if item.name in data}
        step_fields = [item.name for item in fields(StepResult)]
        steps = tuple(StepResult(**{key: step[key] for key in step_fields if key in step}) for step in data["steps"])
        reason = Reason(data["reason"]) if data.get("reason") else None
        return cls(**{**known, "cause": Cause(data["cause"]), "reason": reason, "steps": steps})
