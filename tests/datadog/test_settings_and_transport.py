"""The target and the keys, and how requests are sent and repeated."""

import socket
import threading
from typing import Any

import pytest
from werkzeug import Response

from sightline_core.errors import SightlineError
from sightline_core.http_client import RetryPolicy
from sightline_datadog.documents import Kind
from sightline_datadog.settings import LOCAL, Target, resolve
from sightline_datadog.sync.listing import list_entries
from sightline_datadog.transport import ClientTransport
from tests.core.http_server import refusing
from tests.support.mock_server import MockServer, json_response, raw_path


@pytest.mark.parametrize(
    ("environ", "host"),
    [
        ({}, LOCAL),
        ({"DD_HOST": "http://127.0.0.1:99/"}, "http://127.0.0.1:99"),
        ({"DD_SITE": "datadoghq.eu", "DD_API_KEY": "a", "DD_APP_KEY": "b"}, "https://api.datadoghq.eu"),
        (
            {"DATADOG_HOST": "api.example.com", "DATADOG_API_KEY": "a", "DATADOG_APP_KEY": "b"},
            "https://api.example.com",
        ),
    ],
)
def test_targets(environ: dict[str, str], host: str) -> None:
    """The host has precedence over the site; without both the target is the local backend."""
    assert resolve(environ).host == host


@pytest.mark.parametrize(
    "environ",
    [
        {"DD_API_KEY": "a", "DD_APP_KEY": "b"},
        {"DD_SITE": "datadoghq.com"},
        {"DD_SITE": "datadoghq.com", "DD_API_KEY": "a"},
        {"DD_HOST": "http://api.example.com", "DD_API_KEY": "a", "DD_APP_KEY": "b"},
    ],
)
def test_incomplete_settings_are_refused(environ: dict[str, str]) -> None:
    """Keys without a site, a site without keys, and keys without TLS are errors with a help text."""
    with pytest.raises(SightlineError) as caught:
        resolve(environ)
    assert caught.value.help


def test_keys_are_not_in_the_repr() -> None:
    """A target in a log does not show its keys."""
    assert "secret" not in repr(Target("https://x", "secret-api", "secret-app"))


@pytest.fixture
def server():
    with MockServer() as server:
        yield server


def transport(url: str, waits: list[float]) -> ClientTransport:
    return ClientTransport(
        Target(url, "the-api-key", "the-app-key"), sleep=waits.append, retry=RetryPolicy(random=lambda: 0.0)
    )


def test_a_request_of_the_official_client(server: MockServer) -> None:
    """The body is sent unchanged, with both keys and the user agent of the client."""
    server.enqueue(json_response({"data": [1]}))
    body = {"name": "x", "an_unknown_key": {"kept": True}}
    answer = transport(server.url, []).request("POST", "/api/v1/slo", query=[("a", "b")], body=body)
    assert answer.body == {"data": [1]}
    (request,) = server.requests
    headers = request.headers
    assert (request.method, raw_path(request), request.json) == ("POST", "/api/v1/slo?a=b", body)
    assert (headers["dd-api-key"], headers["dd-application-key"]) == ("the-api-key", "the-app-key")
    assert headers["x-datadog-managed-by"] == "iac"
    assert "datadog-api-client-python" in headers["user-agent"]


@pytest.mark.parametrize(("reset", "waited"), [("2", 2.0), ("2.5", 2.5), ("", 1.0), ("90", 90.0)])
def test_rate_limits_are_waited_for(server: MockServer, reset: str, waited: float) -> None:
    """After a 429, the next attempt waits as long as the header says."""
    server.enqueue(
        json_response({"errors": ["Rate limited"]}, 429, {"X-RateLimit-Reset": reset}), json_response({"ok": 1})
    )
    waits: list[float] = []
    assert transport(server.url, waits).request("POST", "/api/v1/slo", body={}).ok
    assert waits == [waited]


def test_a_long_rate_limit_is_not_waited_for_in_part(server: MockServer) -> None:
    """Neither after the 429, nor before the next request."""
    spent = {"X-RateLimit-Remaining": "0", "X-RateLimit-Reset": "3000"}
    server.enqueue(json_response({}, 429, spent), json_response({}, 429, spent))
    waits: list[float] = []
    sent = transport(server.url, waits)
    assert [sent.request("GET", "/api/v1/query").status for _ in range(2)] == [429, 429]
    assert waits == []


def test_only_idempotent_requests_are_repeated(server: MockServer) -> None:
    """After a 502 the object may exist, so sending the create again could make a duplicate."""
    waits: list[float] = []
    for method in ("GET", "PUT", "DELETE"):
        server.enqueue(json_response({}, 502), json_response({}, 512), json_response({"ok": 1}))
        assert transport(server.url, waits).request(method, "/api/v1/slo").ok
    assert waits == [1.0, 2.0] * 3
    waits.clear()
    server.enqueue(json_response({"errors": ["bad gateway"]}, 502))
    answer = transport(server.url, waits).request("POST", "/api/v1/slo", body={})
    assert (answer.status, answer.errors) == (502, "bad gateway")
    assert waits == []


def test_an_exhausted_limit_delays_the_next_request(server: MockServer) -> None:
    """Only requests with the same limit wait."""
    waits: list[float] = []
    spent = {"X-RateLimit-Remaining": "0", "X-RateLimit-Reset": "7", "X-RateLimit-Name": "slos"}
    server.enqueue(json_response({}, 200, spent), json_response({}), json_response({}))
    sent = transport(server.url, waits)
    for path in ("/api/v1/slo", "/api/v1/monitor", "/api/v1/slo"):
        assert sent.request("GET", path).ok
    assert [round(wait) for wait in waits] == [7]


@pytest.mark.parametrize(
    ("body", "words"),
    [
        ({"errors": ["one", "two"]}, "one; two"),
        ({"errors": [{"title": "Bad", "detail": "because"}]}, "because"),
        ({"other": 1}, "status 400"),
    ],
)
def test_error_messages_of_datadog(server: MockServer, body: Any, words: str) -> None:
    """Both formats of error bodies become one line."""
    server.enqueue(json_response(body, 400))
    assert transport(server.url, []).request("POST", "/api/v1/slo", body={}).errors.startswith(words)


@pytest.mark.parametrize("body", [b"", b"null", b"[" * 100_000, b"<html>", b'{"data": 5}', b"[1, []]", b'"\xff"'])
def test_an_unexpected_answer_is_not_an_empty_list(server: MockServer, body: bytes) -> None:
    """Otherwise the plan would create every object again."""
    server.enqueue(Response(body, content_type="application/json"))
    with pytest.raises(SightlineError) as caught:
        list(list_entries(transport(server.url, []), Kind.MONITOR))
    assert caught.value.why == "unexpected answer, not Datadog's"


def test_a_refused_connection_is_an_error_with_help() -> None:
    """There is no traceback."""
    with refusing() as closed, pytest.raises(SightlineError) as caught:
        transport(closed, []).request("GET", "/api/v1/slo")
    assert "sightline local serve" in caught.value.help


def test_redirects_are_not_followed(server: MockServer) -> None:
    """urllib3 would send the keys to the new address."""
    server.enqueue(json_response({}, 307, {"location": f"{server.url}/elsewhere"}), json_response({"never": "asked"}))
    answer = transport(server.url, []).request("POST", "/api/v1/slo", body={})
    assert (answer.status, answer.headers["location"]) == (307, f"{server.url}/elsewhere")
    assert [raw_path(request) for request in server.requests] == ["/api/v1/slo"]


def test_a_timeout_is_an_error_with_help() -> None:
    """The request may have been processed, so the help is to push again."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        address = f"http://127.0.0.1:{silent.getsockname()[1]}"
        quiet = ClientTransport(Target(address, "a", "b"), timeout_s=0.2)
        with pytest.raises(SightlineError) as caught:
            quiet.request("POST", "/api/v1/slo", body={})
    assert caught.value.why == "timeout after 0.2 s"
    assert caught.value.where == address
    assert "push again" in caught.value.help


def test_a_closed_connection_is_an_error() -> None:
    """The message says that the connection was closed before the answer."""
    with socket.create_server(("127.0.0.1", 0)) as rude:

        def hang_up() -> None:
            rude.accept()[0].close()

        thread = threading.Thread(target=hang_up)
        thread.start()
        with pytest.raises(SightlineError, match="no response to POST"):
            transport(f"http://127.0.0.1:{rude.getsockname()[1]}", []).request("POST", "/api/v1/slo", body={})
        thread.join()
