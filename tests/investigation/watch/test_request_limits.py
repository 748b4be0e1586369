"""Which requests the watcher holds back."""

from sightline_datadog.transport_protocol import Answer
from sightline_investigation.watch.request_limits import LimitedTransport
from tests.support.tables import table

SEARCH, QUERY = "/api/v2/spans/events/search", "/api/v1/query"


class Api:
    """Always gives the same answer, and notes requests and saved searches."""

    def __init__(self, status=200, headers=None, searches=(), body=None):
        self.answer, self.now, self.log = Answer(status, body, headers or {}), 0, []
        self.limited = LimitedTransport(self, lambda: self.now, [*searches], lambda times: self.log.append([*times]))

    def request(self, _method, path, **_):
        self.log.append(path)
        return self.answer

    def is_sent(self, path, now=0):
        self.now, self.log = now, []
        status = self.limited.request("GET", path).status
        assert status == (self.answer.status if self.log else 429)
        return bool(self.log)


def limit(count, period="3600"):
    return {"x-ratelimit-limit": count, "x-ratelimit-period": period}


@table(
    "path, headers, allowed",
    {
        "of 300 by default": (SEARCH, {}, 100),
        "of a lower limit": (SEARCH, limit("60"), 20),
        "of a higher limit": (SEARCH, limit("330"), 110),
        "not of the limit of a minute": (SEARCH, limit("60", "60"), 100),
        "not of that of another endpoint": (QUERY, limit("60"), 100),
        "not of what is no number": (SEARCH, limit("many"), 100),
    },
)
def test_a_third_of_the_span_searches_is_used(path, headers, allowed):
    api = Api(headers=headers)
    assert api.is_sent(path)
    api.limited.searches = [0] * (allowed - 1)
    assert [api.is_sent(SEARCH), api.is_sent(SEARCH), api.is_sent(QUERY)] == [True, False, True]


def test_a_search_counts_for_an_hour_and_is_saved_before_it_is_sent():
    api = Api(searches=[0] * 99 + [5])
    assert [api.is_sent(SEARCH, now) for now in (3600, 3601)] == [False, True]
    assert api.log == [[5, 3601], SEARCH]


@table(
    "reset, pause", {"as long as it says": ("200", 200), "else a minute": ("", 60), "at most an hour": ("9000", 3600)}
)
def test_after_429_only_that_endpoint_is_left_alone(reset, pause):
    api = Api(429, {"x-ratelimit-reset": reset} if reset else {})
    assert [api.is_sent(QUERY, 10), api.is_sent(QUERY, 9 + pause), api.is_sent(SEARCH, 9 + pause)] == [
        True,
        False,
        True,
    ]
    assert api.is_sent(QUERY, 10 + pause)


def test_another_failure_is_no_reason_to_pause():
    api = Api(503, {"retry-after": "200"})
    assert [api.is_sent(QUERY), api.is_sent(QUERY)] == [True, True]


def test_half_a_character_is_replaced():
    assert Api(body={"log": ["€ cut \ud83d"]}).limited.request("GET", QUERY).body == {"log": ["€ cut ?"]}
