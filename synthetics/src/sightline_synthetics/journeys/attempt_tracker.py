"""Follows a try in its worker, and records a span for each step."""

from __future__ import annotations

from contextlib import ExitStack
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from sightline_synthetics.journeys.messages import Done, StepBegan
from sightline_synthetics.journeys.observations import Failure, Kind, Observation
from sightline_synthetics.journeys.worker_pool import WorkerLostError
from sightline_synthetics.results import StepResult

if TYPE_CHECKING:
    from collections.abc import Callable

    from sightline_synthetics.journeys.messages import Order
    from sightline_synthetics.journeys.worker_pool import WorkerProcess
    from sightline_synthetics.telemetry import Recorder
    from sightline_telemetry.tracing import SpanHandle


class JourneyError(Exception):
    """The error of a step or a run, for its span."""


@dataclass(frozen=True, slots=True)
class _OpenStep:
    name: str
    start_s: float
    span: SpanHandle
    stack: ExitStack


@dataclass(slots=True)
class Try:
    """What a worker has reported of a try."""

    recorder: Recorder
    on_step: Callable[[StepResult], None]
    budget_s: float
    seen: Observation = field(default_factory=Observation)
    steps: list[StepResult] = field(default_factory=list)
    done: Done = field(default_factory=Done)
    _open: list[_OpenStep] = field(default_factory=list)

    def follow(self, worker: WorkerProcess, order: Order) -> None:
        """Give the order, and listen until the try has ended or the worker is lost."""
        try:
            worker.send(order)
            while not isinstance(message := worker.receive(), Done):
                self._handle(message, worker)
            self.done = message
            worker.reusable = message.reusable
        except WorkerLostError as error:
            self.lose(error)
        finally:
            while self._open:
                step = self._open[-1]
                duration_ms = round(max(self.seen.elapsed_s - step.start_s, 0) * 1000, 1)
                why = self.seen.failure.message if self.seen.failure else "interrupted"
                self._end_step(StepResult(step.name, duration_ms, why, round(step.start_s * 1000, 1)))

    def lose(self, error: WorkerLostError) -> None:
        """Note that the worker is gone. How the journey ended before that stays."""
        if not self.seen.ended:
            self.seen = replace(self.seen, failure=Failure(kind=Kind.RUNNER, message=str(error)))
        self.done = Done(evidence_error=str(error))

    def _handle(self, message: object, worker: WorkerProcess) -> None:
        if isinstance(message, Observation):
            self.seen = message
        elif isinstance(message, StepBegan):
            stack = ExitStack()
            span = stack.enter_context(self.recorder.span(f"step {message.name}", {"journey.step": message.name}))
            self._open.append(_OpenStep(message.name, self.seen.elapsed_s, span, stack))
            worker.send(self.recorder.headers(valid_s=2 * self.budget_s))
        elif isinstance(message, StepResult) and self._open:
            self._end_step(message)

    def _end_step(self, result: StepResult) -> None:
        step = self._open.pop()
        result = replace(result, span_id=step.span.ids.span_id if step.span.ids else None)
        if result.error:
            step.span.record_error(JourneyError(result.error))
        step.stack.close()
        self.steps.append(result)
        self.on_step(result)
