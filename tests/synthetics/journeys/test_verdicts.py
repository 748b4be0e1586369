"""The rules that decide who is at fault, on observations alone."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_synthetics.journeys.observations import ErrorAnswer, Failure, Kind, Observation, Role
from sightline_synthetics.journeys.verdicts import evaluate_tries, evaluate_try, needs_second_try
from sightline_synthetics.results import Cause, Reason

FINE = Observation(started=True, ended=True, sent=3, answered=3)
WAITED = Failure(kind=Kind.WAIT, message="timeout", element="locator('a')", window_s=10)
STALLED = replace(WAITED, runner_slow=True)
FAILURES = st.builds(
    Failure,
    kind=st.sampled_from(Kind),
    message=st.just("error"),
    window_s=st.just(10.0),
    runner_slow=st.booleans(),
    stopped_s=st.floats(0, 10),
    waiting_s=st.floats(0, 10),
    settled=st.booleans(),
)


def answer(status, role=Role.PART, **more):
    return ErrorAnswer(method="GET", url="http://shop.test/a", role=role, status=status, **more)


def seen(failure=None, *errors, **more):
    return replace(FINE, failure=failure, errors=errors, **more)


@pytest.mark.parametrize(
    ("observation", "cause", "reason", "again"),
    [
        (FINE, Cause.PASSED, None, False),
        (Observation(), Cause.SCRIPT_ERROR, None, False),
        (seen(WAITED, sent=0, answered=0), Cause.SCRIPT_ERROR, None, False),
        (seen(None, answer(500)), Cause.PASSED, None, False),
        (seen(None, answer(500, Role.PAGE)), Cause.FAILED, Reason.STATUS, False),
        (seen(WAITED), Cause.FAILED, Reason.CONTENT, True),
        (seen(replace(WAITED, waiting_s=9)), Cause.FAILED, Reason.SLOWNESS, True),
        (seen(STALLED), Cause.RUNNER_FAULT, None, True),
        (seen(replace(STALLED, settled=True)), Cause.FAILED, Reason.CONTENT, True),
        (seen(STALLED, answer(404)), Cause.FAILED, Reason.STATUS, False),
        (seen(STALLED, answer(404, Role.ASSET)), Cause.RUNNER_FAULT, None, True),
        (seen(STALLED, answer(401, recent=False)), Cause.RUNNER_FAULT, None, True),
        (seen(STALLED, answer(500, own=False)), Cause.RUNNER_FAULT, None, True),
        (seen(WAITED, answer(404, recent=False)), Cause.FAILED, Reason.CONTENT, False),
        (seen(WAITED, answer(401), kept_login=True), Cause.FAILED, Reason.CONTENT, True),
        (seen(Failure(kind=Kind.MISUSE, message="x"), answer(404)), Cause.SCRIPT_ERROR, None, False),
        (seen(Failure(kind=Kind.EXCEPTION, message="x"), answer(404, Role.API)), Cause.FAILED, Reason.STATUS, False),
    ],
)
def test_the_cause_of_a_try(observation, cause, reason, again):
    verdict = evaluate_try(observation)
    assert (verdict.cause, verdict.reason, needs_second_try(observation)) == (cause, reason, again)


@pytest.mark.parametrize(
    ("first", "second", "cause"),
    [
        (WAITED, None, Cause.FLAKY),
        (STALLED, None, Cause.FLAKY),
        (WAITED, STALLED, Cause.FAILED),
        (STALLED, WAITED, Cause.FAILED),
        (STALLED, STALLED, Cause.RUNNER_FAULT),
    ],
)
def test_the_cause_of_two_tries(first, second, cause):
    assert evaluate_tries(seen(first), seen(second))[0] is cause


@given(FAILURES, st.integers(500, 599), st.sampled_from([Role.PAGE, Role.API, Role.PART]), st.booleans())
def test_a_server_error_is_never_overruled(failure, status, role, kept_login):
    observation = seen(failure, answer(status, role, recent=False), kept_login=kept_login)
    assert evaluate_try(observation).cause is Cause.FAILED
    assert not needs_second_try(observation)


@given(FAILURES, st.integers(400, 599), st.sampled_from([Role.PAGE, Role.API, Role.PART]), st.booleans())
def test_a_run_with_an_error_answer_is_never_flaky(failure, status, role, recent):
    assert evaluate_tries(seen(failure, answer(status, role, recent=recent)), FINE)[0] is not Cause.FLAKY
