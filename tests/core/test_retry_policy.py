"""The waits between retries."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.http_client.retry_policy import RetryPolicy, asked_wait

NOW = 1_800_000_000.0


@pytest.mark.parametrize(
    ("headers", "seconds"),
    [
        ({"x-ratelimit-reset": "2"}, 2.0),
        ({"x-ratelimit-reset": "2.5"}, 2.5),
        ({"x-rate-limit-reset": "3"}, 3.0),
        ({"x-ratelimit-reset": str(int(NOW) + 4)}, 4.0),
        ({"x-ratelimit-reset": f"{NOW + 0.25}"}, 0.25),
        ({"x-ratelimit-reset": str(int(NOW) - 4)}, 0.0),
        ({"retry-after": "5"}, 5.0),
        ({"retry-after": "Fri, 15 Jan 2027 08:00:06 GMT"}, 6.0),
        ({"x-ratelimit-reset": "soon", "retry-after": "7"}, 7.0),
        ({"x-ratelimit-reset": "nan"}, None),
        ({"x-ratelimit-reset": "inf"}, None),
        ({"retry-after": "Fri, 99 Foo"}, None),
        ({}, None),
    ],
)
def test_all_known_forms_of_a_wait_are_read(headers: dict[str, str], seconds: float | None) -> None:
    """Seconds, fractions, a Unix time, a date; invalid values are ignored."""
    assert asked_wait(headers, NOW) == seconds


@given(st.text(max_size=30), st.floats(0, 4e9))
def test_any_header_gives_a_valid_wait_or_none(text: str, now: float) -> None:
    """The wait is never negative."""
    for name in ("x-ratelimit-reset", "retry-after"):
        wait = asked_wait({name: text}, now)
        assert wait is None or wait >= 0


@given(st.integers(1, 12), st.floats(0, 1, exclude_max=True))
def test_the_backoff_doubles_up_to_its_maximum(attempt: int, dice: float) -> None:
    """It is shortened by up to a half."""
    whole = min(2.0 ** (attempt - 1), 90.0)
    assert whole / 2 <= RetryPolicy(random=lambda: dice).backoff(attempt) <= whole


@pytest.mark.parametrize(
    ("method", "status", "repeated"),
    [
        ("GET", 502, True),
        ("PUT", 512, True),
        ("DELETE", 503, True),
        ("POST", 502, False),
        ("PATCH", 512, False),
        ("POST", 429, True),
        ("GET", 404, False),
        ("GET", 200, False),
    ],
)
def test_only_repeatable_methods_are_retried(method: str, status: int, *, repeated: bool) -> None:
    """A 429 is always retried, because nothing was done."""
    assert (RetryPolicy().pause(method, status, {}, 1, NOW) is not None) is repeated
    assert RetryPolicy(attempts=3).pause(method, status, {}, 3, NOW) is None


def test_the_wait_is_limited() -> None:
    """Also if a header asks for more."""
    assert RetryPolicy(longest_s=90).pause("GET", 429, {"x-ratelimit-reset": "360"}, 1, NOW) == 90
    assert RetryPolicy(longest_s=90).pause("GET", 503, {"retry-after": "3600"}, 1, NOW) == 90


@given(st.integers(1, 4000))
def test_no_wait_for_a_rate_limit_is_in_vain(limit_s: int) -> None:
    """The waits reach the end of the limit, or there is none."""
    policy = RetryPolicy(attempts=5, longest_s=90)
    waited_s = 0.0
    for attempt in range(1, 6):
        wait_s = policy.pause("GET", 429, {"x-ratelimit-reset": str(limit_s - waited_s)}, attempt, NOW)
        if wait_s is None:
            break
        waited_s += wait_s
    assert waited_s == (limit_s if limit_s <= 360 else 0)
