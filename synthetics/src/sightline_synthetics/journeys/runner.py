"""Runs a journey: one try, a second one in a fresh browser if the first is inconclusive, and the verdict."""

import time
import uuid
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, NoAnswerError, Tls, without_credentials
from sightline_synthetics.journeys import browser, verdicts
from sightline_synthetics.journeys.evidence_folder import EvidenceStore
from sightline_synthetics.journeys.model import Journey
from sightline_synthetics.journeys.observations import ErrorAnswer, Failure, Kind, Observation, Role
from sightline_synthetics.journeys.verdicts import TryVerdict
from sightline_synthetics.journeys.worker_messages import NOT_RECORDED, Done, StepBegan, TryRequest
from sightline_synthetics.journeys.worker_pool import Setup, WorkerLostError, WorkerPool, WorkerProcess
from sightline_synthetics.results import Cause, RunResult, StepResult

if TYPE_CHECKING:
    from sightline_synthetics.settings import RunSettings
    from sightline_synthetics.telemetry import Recorder
    from sightline_telemetry.tracing import SpanHandle


DIRECT_TIMEOUT_S = 5.0
HANGING_S = 60.0
"""For this long after a run got no response at all, a try that gets none from the same target is not repeated."""
_REFUSALS = ("Connection refused", "Connection reset by peer")


class JourneyError(Exception):
    """The error of a step or a run, for its span."""


@dataclass(frozen=True, slots=True)
class _OpenStep:
    name: str
    start_s: float
    span: SpanHandle
    stack: ExitStack


@dataclass(slots=True)
class _TryTracker:
    """Collects what a worker reports of a try, and records a span for each step."""

    recorder: Recorder
    on_step: Callable[[StepResult], None]
    budget_s: float
    seen: Observation = field(default_factory=Observation)
    steps: list[StepResult] = field(default_factory=list)
    done: Done = field(default_factory=Done)
    _open: list[_OpenStep] = field(default_factory=list)

    def follow(self, worker: WorkerProcess, request: TryRequest) -> None:
        """Send the request, and listen until the try has ended or the worker is lost."""
        try:
            worker.send(request)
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


class JourneyRunner:
    """Runs journeys in warm browsers, from any number of threads."""

    def __init__(self, settings: RunSettings, recorder: Recorder) -> None:
        self._settings, self._recorder = settings, recorder
        self._pool = WorkerPool(settings.environ, settings.browsers)
        self._evidence = EvidenceStore(settings.find_evidence(), settings.keep_evidence_s)
        self._hanging_until: dict[str, float] = {}

    def close(self) -> None:
        """Kill the browsers."""
        self._pool.close()

    def require_browser(self) -> None:
        """Raise SightlineError if no browser is installed."""
        if browser.find_executable(self._settings.environ) is None:
            from playwright.sync_api import sync_playwright

            with sync_playwright() as playwright:
                path = playwright.chromium.executable_path
            browser.require_browser(path)

    def run(
        self, journey: Journey, target: str, *, on_step: Callable[[StepResult], None] = lambda _: None
    ) -> RunResult:
        """Run a journey that was loaded from a file. `on_step` is called after each step of each try.

        Raises:
            SightlineError: there is no browser.
        """
        return self.run_observed(journey, target, on_step=on_step)[0]

    def run_observed(
        self,
        journey: Journey,
        target: str,
        *,
        observer: str = "",
        on_step: Callable[[StepResult], None] = lambda _: None,
    ) -> tuple[RunResult, object]:
        """Run a journey within an observer (see `TryRequest`); return the result and the observer's data."""
        if journey.file is None:
            raise ValueError(f"the journey `{journey.name}` was not loaded from a file")
        browser.find_executable(self._settings.environ)
        run_id = uuid.uuid4().hex
        attributes = {"journey.name": journey.name, "journey.run_id": run_id, "location": self._settings.location}
        with self._pool.capacity, self._recorder.span(f"journey {journey.name}", attributes) as span:
            started_at = time.time()
            self._evidence.prune(started_at)
            folder = self._evidence.locate_run(journey.name, run_id, started_at)
            request = TryRequest(
                file=journey.file,
                name=journey.name,
                target=target,
                headers=self._recorder.headers(valid_s=4 * journey.budget_s),
                evidence=folder / "try-1",
                logins=self._settings.find_logins(),
                location=self._settings.location,
                keep_login=not observer,
                observer=observer,
                collected=journey if journey.test else None,
            )
            was_hanging = time.monotonic() < self._hanging_until.get(target, 0.0)
            tries = [self._try(journey, request, on_step, fresh=False)]
            still_hanging = was_hanging and target in self._hanging_until and verdicts.hangs(tries[0].seen)
            may_retry = (journey.retry and not still_hanging) or not tries[0].seen.sent
            if may_retry and _is_worth_repeating(tries[0]) and not self._pool.closed:
                second = replace(request, evidence=folder / "try-2", keep_login=False)
                tries.append(self._try(journey, second, on_step, fresh=True))
            if all(verdicts.hangs(attempt.seen) for attempt in tries):
                self._hanging_until[target] = time.monotonic() + HANGING_S
            else:
                self._hanging_until.pop(target, None)
            blank = RunResult(
                journey=journey.name,
                target=without_credentials(target),
                cause=Cause.PASSED,
                duration_ms=0.0,
                run_id=run_id,
                started_at=round(started_at, 3),
                location=self._settings.location,
                trace_id=span.ids.trace_id if span.ids else None,
            )
            result = self._conclude(blank, tries, journey, request)
            span.set_attribute("journey.cause", result.cause.value)
            if result.error and result.cause is not Cause.FLAKY:
                span.record_error(JourneyError(result.error))
        return result, tries[-1].done.observed

    def _try(
        self, journey: Journey, request: TryRequest, on_step: Callable[[StepResult], None], *, fresh: bool
    ) -> _TryTracker:
        attempt = _TryTracker(self._recorder, on_step, journey.budget_s)
        warm = False
        setup = Setup(journey.ca_file, journey.test.suite, request.target) if journey.test else Setup(journey.ca_file)
        try:
            with self._pool.borrow(setup, fresh=fresh) as worker:
                warm = worker.tries > 0
                attempt.follow(worker, request)
        except WorkerLostError as error:
            attempt.lose(error)
        if attempt.done.error is not None:
            raise attempt.done.error
        if warm and not attempt.seen.started and verdicts.evaluate_try(attempt.seen).cause is Cause.RUNNER_FAULT:
            return self._try(journey, request, on_step, fresh=True)  # the browser died while it was idle
        return attempt

    def _conclude(self, blank: RunResult, tries: list[_TryTracker], journey: Journey, request: TryRequest) -> RunResult:
        first, last = tries[0], tries[-1]
        cause, seen = verdicts.evaluate_try(first.seen).cause, first.seen
        if verdicts.evaluate_try(last.seen).cause is Cause.FAILED:
            cause, seen = Cause.FAILED, last.seen
        elif last is not first and verdicts.needs_second_try(first.seen):
            cause, seen = verdicts.evaluate_tries(first.seen, last.seen)
        verdict = verdicts.evaluate_try(seen)
        kind = seen.failure.kind if seen.failure else None
        # A fixture may give up or skip because the site is down, before the browser has seen it.
        unseen = cause is Cause.SCRIPT_ERROR and not seen.traced and kind not in {None, Kind.MISUSE}
        if (
            (cause is Cause.RUNNER_FAULT or unseen)
            and not self._pool.closed
            and (answer := _ask_directly(journey, request))
        ):
            cause, verdict = Cause.FAILED, verdicts.blame_answer(answer, f"asked directly, since {verdict.error}")
        deciding = first if seen is first.seen and cause is not Cause.FLAKY else last
        evidence = {
            f"try-{number}/{name}": path
            for number, attempt in enumerate(tries, start=1)
            for name, path in attempt.done.evidence.items()
        }
        missing = [attempt.done.evidence_error for attempt in tries if attempt.done.evidence_error]
        return replace(
            blank,
            cause=cause,
            duration_ms=round(deciding.seen.elapsed_s * 1000, 1),
            stalled_ms=round(deciding.seen.stalled_s * 1000, 1),
            steps=_order_steps(deciding.steps, verdict if cause is Cause.FAILED else None),
            error=verdict.error,
            reason=verdict.reason if cause is Cause.FAILED else None,
            element=seen.failure.element if seen.failure else None,
            place=seen.failure.place if seen.failure else None,
            status=verdict.answer.status if verdict.answer else None,
            url=verdict.url,
            tries=len(tries),
            skipped=cause is Cause.SCRIPT_ERROR and kind is Kind.SKIPPED,
            evidence=evidence,
            evidence_error=missing[-1] if missing and cause is not Cause.PASSED else None,
            screenshot=next((path for path in reversed(evidence.values()) if Path(path).suffix == ".png"), None),
            browser=last.seen.browser or first.seen.browser,
            requests=deciding.seen.traced,
        )


def _is_worth_repeating(first: _TryTracker) -> bool:
    """Whether a second try can change the verdict, or give the evidence that a certain failure lacks."""
    failed = verdicts.evaluate_try(first.seen).cause is Cause.FAILED
    return verdicts.needs_second_try(first.seen) or (failed and first.done.evidence_error == NOT_RECORDED)


def _order_steps(steps: list[StepResult], verdict: TryVerdict | None) -> tuple[StepResult, ...]:
    """Sort steps by their start; the step that got the deciding answer has failed, even if it did not notice."""
    ordered = sorted(steps, key=lambda step: step.start_ms)
    answer = verdict.answer if verdict else None
    named = [index for index, step in enumerate(ordered) if answer and step.name == answer.step]
    if answer and named and not any(ordered[index].error for index in named):
        ordered[named[-1]] = replace(ordered[named[-1]], error=answer.describe())
    return tuple(ordered)


def _ask_directly(journey: Journey, request: TryRequest) -> ErrorAnswer | None:
    """Request the target without a browser, so that an outage is seen even if no browser works."""
    certificate, key = journey.client_certificate or (None, None)
    client = HttpClient(
        timeout_s=DIRECT_TIMEOUT_S,
        connect_s=DIRECT_TIMEOUT_S,
        tls=Tls(ca_file=journey.ca_file, certificate=certificate, key=key),
    )
    url = without_credentials(request.target)
    try:
        status = client.request("GET", request.target, headers=request.headers).status
    except NoAnswerError as error:
        return ErrorAnswer(method="GET", url=url, role=Role.PAGE, error=error.why) if error.why in _REFUSALS else None
    except SightlineError:
        return None
    finally:
        client.close()
    return ErrorAnswer(method="GET", url=url, role=Role.PAGE, status=status) if status >= 500 else None
