import ddtrace.auto  # isort: skip - before Flask

import logging
import os
import socket
from unittest import mock

import pytest
from common_cases import *  # noqa: F403 - its tests and fixtures
from ddtrace.trace import tracer

from sightline_testing import FixtureError


@pytest.fixture
def start_span():
    return tracer.trace


def test_an_address_in_the_code_is_replaced(sightline):
    tracer._agent_url = os.environ["REAL_URL"]
    tracer._recreate(reset_buffer=False)
    with tracer.trace("moved"):
        logging.getLogger("ddtrace.writer").error("a log of the tracer itself")
    assert sightline.spans("operation_name:moved")
    assert not sightline.logs(timeout=0)


def test_the_service_is_kept():
    assert ddtrace.config.service == "billing"


def test_dogstatsd_clients_with_addresses_of_their_own(sightline):
    import datadog

    port = int(os.environ["REAL_UDP_PORT"])
    datadog.initialize(statsd_host="127.0.0.1", statsd_port=port)
    datadog.statsd.increment("sent")
    datadog.DogStatsd(socket_path=os.path.abspath("agent.socket")).increment("sent")  # noqa: PTH100
    slow = datadog.DogStatsd("127.0.0.1", port, disable_buffering=False, disable_aggregation=False, flush_interval=600)
    slow.increment("sent")
    assert sightline.metric("sum:sent{env:prod}") == 3


def test_dogstatsd_reaches_a_listener_of_the_test():
    import datadog

    with socket.socket(type=socket.SOCK_DGRAM) as listener:
        listener.bind(("127.0.0.1", 0))
        listener.settimeout(10)
        datadog.DogStatsd(*listener.getsockname()).increment("own")
        assert listener.recv(999).startswith(b"own:1")


def test_a_mock_as_the_writer_is_a_gap(sightline, monkeypatch):
    monkeypatch.setattr(tracer._span_aggregator, "writer", mock.MagicMock())
    tracer.trace("mocked").finish()
    with pytest.raises(FixtureError, match="its writer is a MagicMock"):
        sightline.spans(timeout=0)


def test_api_clients_get_the_address_of_the_backend(sightline):
    import datadog
    from datadog_api_client import Configuration

    backend = sightline.variables["DD_HOST"]
    assert Configuration().host == backend
    assert Configuration(host="https://api.example.invalid").host == backend
    assert Configuration(host=os.environ["REAL_URL"]).host == os.environ["REAL_URL"], "a test's own mock is kept"
    datadog.initialize(api_host="https://api.example.invalid")
    datadog.api.Metric.send(metric="posted", points=7)
    assert sightline.metric("max:posted{*}") == 7
