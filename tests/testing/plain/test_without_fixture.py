"""What a test without the fixture sees, before and after one with it."""

import os
import socket
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest import mock

from datadog import DogStatsd
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter

from sightline_testing.plugin import _get_session


def check_variables():
    assert (os.environ["DD_ENV"], os.environ["DD_SITE"]) == ("laptop", "sightline.invalid")
    assert "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT" not in os.environ


def test_an_export_succeeds_without_a_backend():
    check_variables()
    assert OTLPSpanExporter(os.environ["REAL_URL"]).export([]).name == "SUCCESS"
    assert not (_get_session().folder / "data").exists()
    assert {name.partition(".")[0] for name in sys.modules if name.startswith("sightline_")} == {"sightline_testing"}


def test_an_exporter_reaches_a_server_of_the_test():
    paths = []

    class Collector(BaseHTTPRequestHandler):
        def do_POST(self):
            paths.append(self.path)
            self.send_response(200)
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Collector) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        OTLPSpanExporter(f"http://127.0.0.1:{server.server_port}/own").export([])
    assert paths == ["/own"]


def test_dogstatsd_reaches_a_mock_and_a_unix_socket_of_the_test():
    with mock.patch("socket.socket") as mocked:
        mocked().getsockopt.return_value = 0
        DogStatsd().increment("own")
    mocked().send.assert_called_once()
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as listener:
        listener.bind("own.socket")
        listener.settimeout(10)
        DogStatsd(socket_path="own.socket").increment("own")
        assert listener.recv(999).startswith(b"own:1")


def test_the_fixture_sets_the_env(monkeypatch, sightline):
    assert os.environ["DD_ENV"] == sightline.env == "prod"
    assert (_get_session().folder / "data").exists()
    monkeypatch.setenv("DD_ENV", "other")


def test_the_variables_are_restored():
    check_variables()


def test_ddtrace_unloads_no_module_although_gevent_is_installed():
    import ddtrace.auto  # noqa: F401

    assert sys.modules["threading"] is threading
