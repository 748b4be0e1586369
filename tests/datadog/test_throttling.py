"""A long read uses a third of each rate limit."""

import random

import pytest

from sightline_datadog.settings import Target
from sightline_datadog.throttling import ThrottledTransport, Usage
from tests.support.mock_server import MockServer, json_response

HEADERS = {"x-ratelimit-limit": "10", "x-ratelimit-period": "3600", "x-ratelimit-name": "shared"}


@pytest.mark.parametrize("seed", range(3))
def test_no_period_has_more_than_a_third(seed):
    choose = random.Random(seed)
    usage = Usage()
    times = [0]
    for route in "ab" * 30:
        now = times[-1] + choose.randrange(1500)
        times.append(now + usage.find_wait_s(route, now))
        usage.record(route, HEADERS, times[-1])
    assert max(sum(start <= at < start + 3600 for at in times[1:]) for start in times) == 3


@pytest.mark.parametrize(("status", "headers", "last", "in_two_runs"), [(200, HEADERS, 429, 3), (403, {}, 403, 6)])
def test_a_request_that_must_not_or_cannot_succeed_is_not_sent(status, headers, last, in_two_runs):
    received = []
    usage = Usage()
    with MockServer(lambda request: received.append(request) or json_response({}, status, headers)) as server:
        for _ in range(2):
            transport = ThrottledTransport(Target(server.url, "a", "b"), usage, lambda _text: None)
            statuses = [transport.request("GET", "/api/v1/query").status for _ in range(6)]
            assert (statuses[-1], transport.was_cut_short) == (last, last == 429)
    assert len(received) == in_two_runs
