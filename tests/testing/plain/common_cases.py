"""What holds for every tracer. A file that imports these has a fixture `start_span`."""

import pytest
from plain_app import app

from sightline_testing import FixtureError


@pytest.fixture
def client():
    return app.test_client()


@pytest.fixture
def broken_provider(monkeypatch):
    def time_out():
        raise TimeoutError

    monkeypatch.setattr("plain_app.charge", time_out)


def test_a_failing_provider_pages(sightline, client, broken_provider):  # noqa: ARG001 - a fixture
    for _ in range(20):
        client.post("/pay").close()
    [span, *_] = sightline.spans("service:billing status:error")
    assert sightline.logs(f"trace_id:{span.trace_id}")
    assert "billing-availability-page-fast" in sightline.alerts(after="15m", rate="200/m")


def test_without_the_fixture(client):
    client.post("/pay").close()


def test_earlier_requests_are_not_seen(sightline, client):
    client.post("/pay").close()
    assert len({span.trace_id for span in sightline.spans("env:prod")}) == 1
    assert not sightline.logs(timeout=0)


def test_an_open_span_is_reported(sightline, start_span):
    start_span("forgotten")
    with pytest.raises(FixtureError, match="forgotten"):
        sightline.spans(timeout=0)


def test_a_leaked_span_is_no_parent(sightline, client):
    client.post("/pay").close()
    assert [span for span in sightline.spans() if not span.parent_id]
