"""`wait_until`, on a clock that only its pauses move."""

import pytest

from tests.support import waiting
from tests.support.waiting import DEADLINE_S, wait_until


@pytest.fixture
def pauses(monkeypatch):
    made = []
    monkeypatch.setattr(waiting, "monotonic", lambda: sum(made))
    return made


def test_the_first_true_value_is_returned(pauses):
    answers = iter([None, [], "first", "second"])
    assert wait_until(lambda: next(answers), pause=pauses.append) == "first"
    assert len(pauses) == 2


@pytest.mark.parametrize(("what", "said"), [("", r"the check at .*test_waiting\.py:\d+"), ("an order", "an order")])
def test_the_deadline_ends_the_wait_and_the_failure_says_what_was_awaited(pauses, what, said):
    with pytest.raises(AssertionError, match=f"timed out after 60 s waiting for {said}"):
        wait_until(lambda: False, what, pause=pauses.append)
    assert DEADLINE_S <= sum(pauses) <= DEADLINE_S + 1


def test_a_description_is_made_at_the_failure(pauses):
    with pytest.raises(AssertionError, match="timed out after 300 s waiting for the state after 300 s"):
        wait_until(lambda: False, lambda: f"the state after {int(sum(pauses))} s", deadline_s=300, pause=pauses.append)


def test_a_check_that_outlasts_the_deadline_is_asked_once_more(pauses):
    def check():
        pauses.append(2 * DEADLINE_S)
        return len(pauses) > 1

    assert wait_until(check, pause=pauses.append)
