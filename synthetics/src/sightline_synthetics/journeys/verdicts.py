"""Decides who is at fault: the target, the runner or the journey's code.

A runner that is suspended or overloaded is excused for a timeout, unless the page is still wrong at a second look.
A run that never visited the target says nothing about it, whether or not its assertions passed.
"""

from dataclasses import dataclass, replace

from sightline_synthetics.journeys.observations import ErrorAnswer, Failure, Kind, Observation, Role
from sightline_synthetics.results import Cause, Reason

STOPPED_SHARE = 0.4
"""From this share of a wait, a pause of the runner explains a timeout."""
WAITING_SHARE = 0.5
"""From this share of a wait, unanswered requests explain a timeout."""
CHECKED_NOTHING = "the journey checked nothing: it made no request"
WENT_ELSEWHERE = (
    "the journey never visited the target, so it says nothing about it; take its address from `base_url`, "
    "or add the site that it visits to `origins`"
)
_LOGGED_OUT = frozenset({401, 403})


@dataclass(frozen=True, slots=True)
class TryVerdict:
    """The cause of a try; `answer` is the error answer that decided, or that may explain the failure."""

    cause: Cause
    error: str | None = None
    reason: Reason | None = None
    answer: ErrorAnswer | None = None
    url: str | None = None


def evaluate_try(seen: Observation) -> TryVerdict:
    """Return the cause of a try. An error answer of the target comes before everything else."""
    verdict = _evaluate(seen)
    if verdict.cause is Cause.PASSED and seen.unanswered_by_target:
        return TryVerdict(Cause.SCRIPT_ERROR, WENT_ELSEWHERE)
    if verdict.cause is Cause.FAILED and seen.only_elsewhere:
        return TryVerdict(Cause.SCRIPT_ERROR, f"{WENT_ELSEWHERE}\n{verdict.error}")
    if seen.exception is None:
        return verdict
    thrown = f"uncaught exception of the page: {seen.exception}"
    if verdict.cause is Cause.PASSED:
        return TryVerdict(Cause.FAILED, thrown, Reason.CONTENT) if "exception" in seen.fail_on else verdict
    return replace(verdict, error=f"{verdict.error}\n{thrown}")


def explain_by_runner(failure: Failure) -> str | None:
    """Return why a timeout is the runner's fault, if it is."""
    if failure.kind is Kind.ASSERTION or failure.settled:
        return None
    if failure.stopped_s >= STOPPED_SHARE * failure.window_s > 0:
        return f"the runner was stopped for {failure.stopped_s:.1f} of {failure.window_s:.1f} s"
    return "the runner is overloaded: a known good page did not work in time either" if failure.runner_slow else None


def _evaluate(seen: Observation) -> TryVerdict:
    failure = seen.failure
    answer = _find_decisive_answer(seen)
    if answer is not None:
        # The browser's own words for a refusal say the same again.
        if failure is None or (answer.error and answer.error in failure.message):
            return blame_answer(answer)
        return blame_answer(answer, failure.message)
    if failure is None:
        return TryVerdict(Cause.PASSED) if seen.answered else TryVerdict(Cause.SCRIPT_ERROR, CHECKED_NOTHING)
    if failure.kind is Kind.RUNNER:
        return TryVerdict(Cause.RUNNER_FAULT, failure.message)
    if failure.kind in {Kind.MISUSE, Kind.EXCEPTION, Kind.SKIPPED}:
        what = "the test skipped itself" if failure.kind is Kind.SKIPPED else "error in the journey's code"
        return TryVerdict(Cause.SCRIPT_ERROR, f"{what}: {failure.message}")
    return _evaluate_failure(seen, failure)


def blame_answer(answer: ErrorAnswer, detail: str = "") -> TryVerdict:
    """Return the failure of the target that this answer is."""
    reason = Reason.STATUS if answer.status else Reason.CORS if answer.cors else Reason.REFUSAL
    return TryVerdict(Cause.FAILED, f"{answer.describe()}\n{detail}".strip(), reason, answer, answer.url)


def needs_second_try(seen: Observation) -> bool:
    """Whether a first try is repeated in a fresh browser, with a new login."""
    cause = evaluate_try(seen).cause
    if cause is Cause.FAILED:
        return not has_error_answer(seen) and _find_decisive_answer(seen) is None
    if cause is Cause.SCRIPT_ERROR:
        return seen.kept_login and seen.failure is not None and seen.failure.kind not in {Kind.MISUSE, Kind.SKIPPED}
    return cause is Cause.RUNNER_FAULT


def evaluate_tries(first: Observation, second: Observation) -> tuple[Cause, Observation]:
    """Return the cause of a run of two tries, and the try whose error is reported."""
    before, after = evaluate_try(first).cause, evaluate_try(second).cause
    if after is Cause.PASSED:
        # An error answer that the first try survived did not end it; but such a run is never called flaky.
        return (Cause.PASSED, second) if has_error_answer(first) else (Cause.FLAKY, first)
    if before is Cause.FAILED and after is not Cause.FAILED and not first.kept_login:
        return Cause.FAILED, first
    return after, second


def hangs(seen: Observation) -> bool:
    """Whether a try failed by waiting, without a single response."""
    return not seen.answered and evaluate_try(seen).reason is Reason.SLOWNESS


def has_error_answer(seen: Observation) -> bool:
    """Whether the target gave any error answer, other than a missing image."""
    return any(
        answer.own and not (answer.role is Role.ASSET and _is_client_error(answer)) for answer in _list_errors(seen)
    )


def _evaluate_failure(seen: Observation, failure: Failure) -> TryVerdict:
    if excuse := explain_by_runner(failure):
        return TryVerdict(Cause.RUNNER_FAULT, f"{excuse}\n{failure.message}")
    if not seen.sent:
        return TryVerdict(Cause.SCRIPT_ERROR, f"{failure.message}\n{CHECKED_NOTHING}")
    if failure.kind is not Kind.ASSERTION and failure.waiting_s >= WAITING_SHARE * failure.window_s > 0:
        waited = f"waited {failure.waiting_s:.1f} s for answers, longest for {failure.slowest_url}"
        return TryVerdict(Cause.FAILED, f"{failure.message}\n{waited}", Reason.SLOWNESS, url=failure.slowest_url)
    if failure.kind is Kind.OWN_TIME:
        return TryVerdict(Cause.SCRIPT_ERROR, f"timeout: the journey's code does not end\n{failure.message}")
    # Calls to an origin that the journey has not declared may be what the page lacks.
    hints = [answer for answer in _list_errors(seen) if answer.recent and answer.role is Role.PART]
    if blocked := [answer for answer in hints if answer.cors]:
        return blame_answer(blocked[-1], failure.message)
    message = "\n".join([failure.message, *(f"before it, {answer.describe()}" for answer in hints[-1:])])
    wrong = failure.element is not None or failure.kind is Kind.ASSERTION
    return TryVerdict(Cause.FAILED, message, Reason.CONTENT if wrong else Reason.SLOWNESS)


def _find_decisive_answer(seen: Observation) -> ErrorAnswer | None:
    """Return the first server error or refusal that matters, else the last client error that does."""
    errors = _list_errors(seen)
    kind = seen.failure.kind if seen.failure else None
    for answer in errors:
        asked_for = answer.role in {Role.PAGE, Role.API}
        # A page may work without one of its parts, so that those count only if the journey did not get through.
        needed = answer.role is Role.PART and answer.own and (kind is not None or "5xx" in seen.fail_on)
        if (asked_for or needed) and not _is_client_error(answer):
            return answer
    if seen.last_page in errors and seen.last_page is not None and seen.last_page.method == "GET":
        return seen.last_page
    if kind in {None, Kind.MISUSE, Kind.RUNNER, Kind.SKIPPED}:
        return None
    roles = {Role.PAGE, Role.API} if kind in {Kind.EXCEPTION, Kind.OWN_TIME} else {Role.PAGE, Role.API, Role.PART}
    recent = [answer for answer in errors if answer.recent and answer.role in roles]
    return next((answer for answer in reversed(recent) if answer.own or answer.role is not Role.PART), None)


def _list_errors(seen: Observation) -> list[ErrorAnswer]:
    """Return the error answers, except those that only say that a kept login has expired."""
    expired = seen.kept_login and seen.failure is not None
    return [answer for answer in seen.errors if not (expired and answer.status in _LOGGED_OUT)]


def _is_client_error(answer: ErrorAnswer) -> bool:
    return answer.status is not None and answer.status < 500
