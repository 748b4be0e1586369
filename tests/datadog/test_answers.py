"""The one reading of searches and of lists of names, and pages of monitors that time out."""

import pytest

from sightline_core.errors import SightlineError
from sightline_core.http_client.responses import NoAnswerError
from sightline_dashboards._discovery.reader import Reader
from sightline_datadog.answers import Complete, Partial, read_answer
from sightline_datadog.series import Failed
from sightline_datadog.sync.listing import list_monitors_with_states
from sightline_datadog.transport_protocol import Answer
from tests.datadog.sync.builders import Api

TIMEOUT = {"data": [], "meta": {"status": "timeout"}}
LOGS = "/api/v2/logs/events/search"


@pytest.mark.parametrize(
    ("status", "body", "kind"),
    [
        (200, {"data": []}, Complete),
        (200, {"data": [], "meta": {"status": "done", "warnings": []}}, Complete),
        (200, TIMEOUT, Partial),
        (200, {"data": [1], "meta": {"warnings": [{"code": "unknown_index"}]}}, Partial),
        (200, {}, Failed),
        (200, "<html>", Failed),
        (403, {"data": []}, Failed),
    ],
)
def test_only_a_whole_answer_is_complete(status, body, kind):
    assert isinstance(read_answer(Answer(status, body, {}), lambda body: body["data"]), kind)


def test_a_search_that_gave_up_is_a_gap_of_an_investigation():
    investigation = pytest.importorskip(
        "sightline_investigation.sources.datadog.api", reason="the extra `investigate` is not in this environment"
    )
    api = investigation.Api(Api({f"POST {LOGS}": TIMEOUT}))
    api.read(investigation.Endpoint(LOGS, "logs", "logs_read_data"), lambda body: body["data"], body={"a": 1})
    assert "incomplete (timeout)" in api.gaps[0].reason


def test_a_search_that_gave_up_does_not_show_that_a_service_has_no_logs():
    reader = Reader(Api({f"POST {LOGS}": TIMEOUT}), 0)
    assert reader.has_logs("service:a") is None
    assert "incomplete" in reader.failures[0]


@pytest.mark.parametrize("timeout", [504, NoAnswerError("no answer", maybe_done=True, timeout=True)])
def test_a_page_that_times_out_is_halved_without_losing_a_monitor(timeout):
    def page(query, _body):
        size = int(query["page_size"])
        start = size * int(query["page"])
        if start and size > 200:
            if isinstance(timeout, Exception):
                raise timeout
            return timeout
        return [{"id": number, "name": "a"} for number in range(start, min(start + size, 1300))]

    assert [int(body["id"]) for body in list_monitors_with_states(Api({"GET /api/v1/monitor": page}))] == list(
        range(1300)
    )


def test_the_smallest_page_that_times_out_is_an_error():
    with pytest.raises(SightlineError, match="cannot list monitors"):
        list(list_monitors_with_states(Api({}, default=504)))
