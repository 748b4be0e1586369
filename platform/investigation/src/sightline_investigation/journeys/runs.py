"""Follows the failed step of a run to the span in which it failed."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Literal, NamedTuple

from sightline_investigation.failure_origins import Children, Span, find_origin
from sightline_investigation.model import ExampleSpan, FailedRun

SERVICE = "journeys"
"""The service of the runner's spans, records and monitors."""


@dataclass(frozen=True, slots=True)
class Step:
    """A step of a run. `span_id` is hexadecimal."""

    name: str
    duration_ms: float = 0
    error: str | None = None
    span_id: str | None = None


@dataclass(frozen=True, slots=True)
class Run:
    """The fields of the runner's record that an investigation reads. `status` is that of the HTTP error."""

    journey: str
    run_id: str
    duration_ms: float = 0
    steps: tuple[Step, ...] = ()
    error: str | None = None
    reason: str | None = None
    status: float | None = None
    trace_id: str | None = None

    @property
    def failed_step(self) -> Step | None:
        """The step with which it ended."""
        return next((step for step in reversed(self.steps) if step.error), None)


class Origin(NamedTuple):
    """The deepest failed span, the one with the most self time, or the request with the run's HTTP status.

    `in_step` is false if it belongs to another step or try.
    """

    kind: Literal["error", "slow", "status"]
    span: Span
    in_step: bool


def find_run_origin(run: Run, children: Children) -> Origin | None:
    """Return where a run failed, given the spans of its trace."""
    spans = [span for siblings in children.values() for span in siblings]
    requests = _list_requests(spans, {step.span_id for step in run.steps})
    step_id = run.failed_step.span_id if run.failed_step else None
    # Without spans of the runner, all steps have one ID. A run ends at its failure, so the newest request is taken.
    own = [request for request in requests if f"{request.parent:016x}" == step_id]
    others = [request for request in requests if request not in own]
    return _choose_span(own, children, run, in_step=True) or _choose_span(others, children, run, in_step=not step_id)


def follow_run(run: Run, at: int, children: Children) -> FailedRun:
    """Return a run that started at a Unix millisecond, with the deepest error among the spans of its trace."""
    origin = find_run_origin(run, children)
    return FailedRun(
        journey=run.journey,
        run_id=run.run_id,
        at=at,
        step=run.failed_step.name if run.failed_step else "",
        error=run.error or "",
        reason=run.reason or "",
        status=int(run.status) if run.status else None,
        traced=any(span.service != SERVICE for siblings in children.values() for span in siblings),
        deepest_error=_describe(origin.span, run.trace_id or "") if origin and origin.kind == "error" else None,
        in_step=origin is None or origin.in_step,
    )


def _describe(span: Span, trace_id: str) -> ExampleSpan:
    at = span.start_ns // 1_000_000
    return ExampleSpan(
        trace_id, f"{span.id:016x}", span.service, span.resource, at, span.duration_ns / 1e6, span.message
    )


def _list_requests(spans: Sequence[Span], step_ids: Collection[str | None]) -> list[Span]:
    """Return the spans with which the trace enters the services, newest first."""
    runner = {SERVICE, *(span.service for span in spans if f"{span.id:016x}" in step_ids)}
    served = {span.id for span in spans if span.service not in runner}
    requests = [span for span in spans if span.service not in runner and span.parent not in served]
    return sorted(requests, key=lambda span: -span.start_ns)


def _choose_span(requests: Sequence[Span], children: Children, run: Run, *, in_step: bool) -> Origin | None:
    # The request that the run names comes before other failed ones, which the page may have tolerated.
    if named := next((request for request in requests if run.status and request.status == run.status), None):
        span = find_origin(named, children, slow=False)
        return Origin("error" if span.error else "status", span, in_step)
    for request in requests:
        if (span := find_origin(request, children, slow=False)).error:
            return Origin("error", span, in_step)
    if requests and run.reason == "slowness":
        slowest = max(requests, key=lambda span: span.duration_ns)
        # A fast request is not to blame for a slow step: the time went elsewhere, or the slow one has not ended yet.
        if slowest.duration_ns / 1e6 >= (run.failed_step or run).duration_ms / 10:
            return Origin("slow", find_origin(slowest, children, slow=True), in_step)
    return None
