"""Rate limits, as the headers of earlier answers describe them."""

from sightline_datadog.transport import RateLimiter

NOW = 1_800_000_000.0


def limit(left: int, reset: float, name: str = "dashboards") -> dict[str, str]:
    return {"x-ratelimit-remaining": str(left), "x-ratelimit-reset": str(reset), "x-ratelimit-name": name}


def test_routes_with_the_same_limit_share_it() -> None:
    """Two routes with the same limit name share it, and after the reset no request waits."""
    clock = [NOW]
    budget = RateLimiter(lambda: clock[0])
    assert budget.take("GET", "/api/v1/dashboard/a-b-c") == 0
    budget.learn("GET", "/api/v1/dashboard/a-b-c", limit(2, 30))
    budget.learn("PUT", "/api/v1/dashboard/a-b-c", limit(2, 30))
    assert [budget.take("GET", "/api/v1/dashboard/d-e-f"), budget.take("PUT", "/api/v1/dashboard/d-e-f")] == [0, 0]
    assert budget.take("GET", "/api/v1/dashboard/g-h-i") == 30
    assert budget.take("GET", "/api/v1/dashboard") == 0, "the list has a limit of its own, which is still unknown"
    clock[0] += 30
    assert budget.take("GET", "/api/v1/dashboard/g-h-i") == 0


def test_late_answers_do_not_raise_the_limit() -> None:
    """Within a period the lowest number counts, even if a later answer has a higher one."""
    budget = RateLimiter(lambda: NOW)
    for left in (1, 5):
        budget.learn("GET", "/api/v1/slo", limit(left, 20))
    assert [budget.take("GET", "/api/v1/slo") for _ in range(2)] == [0, 20]
