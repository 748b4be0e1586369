"""The HTTP client: retries, limits, TLS and errors."""

import itertools
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_core.http_client import (
    HttpClient,
    NoAnswerError,
    Response,
    RetryPolicy,
    Tls,
    is_http_url,
    require_encryption,
    without_credentials,
)
from tests.core.http_server import ScriptedServer, refusing
from tests.support.socket_server import create_tls

FINE = (200, {}, b"fine")


@pytest.fixture
def closed() -> Iterator[str]:
    with refusing() as url:
        yield url


@pytest.fixture
def silent() -> Iterator[str]:
    """Return the URL of a server that accepts connections and never responds."""
    with socket.create_server(("127.0.0.1", 0)) as held:
        yield f"http://127.0.0.1:{held.getsockname()[1]}"


def again(**chosen: object) -> RetryPolicy:
    return RetryPolicy(random=lambda: 0.0, **chosen)  # type: ignore[arg-type]


def test_connections_are_reused_and_closed() -> None:
    """Three requests use one connection; header names are in lower case."""
    with ScriptedServer((200, {"X-One": "1"}, b'{"a": 1}')) as server:
        client = HttpClient()
        answers = [client.request("POST", server.url, body=b"x", headers={"X-Two": "2"}) for _ in range(3)]
        client.close()
    assert [(answer.ok, answer.headers["x-one"], answer.json()) for answer in answers] == [(True, "1", {"a": 1})] * 3
    assert server.connections == 1
    assert [(method, headers["x-two"], body) for method, _, headers, body in server.asked] == [("POST", "2", b"x")] * 3


@pytest.mark.parametrize(
    ("method", "status", "headers", "waits"),
    [
        ("GET", 503, {}, [1.0]),
        ("GET", 503, {"Retry-After": "7"}, [7.0]),
        ("POST", 429, {"Retry-After": "3600"}, []),
        ("POST", 503, {}, []),
        ("GET", 404, {}, []),
    ],
)
def test_only_repeatable_requests_are_retried(
    method: str, status: int, headers: dict[str, str], waits: list[float]
) -> None:
    """After the wait from the headers, or a backoff."""
    slept: list[float] = []
    with ScriptedServer((status, headers, b"no"), FINE) as server:
        answer = HttpClient(retry=again(), sleep=slept.append).request(method, server.url)
    assert (answer.status, slept) == (200 if waits else status, waits)


def test_a_refused_connection_is_retried_for_all_methods(closed: str) -> None:
    """The server has not received the request."""
    slept: list[float] = []
    with pytest.raises(NoAnswerError) as caught:
        HttpClient("the shop", help="start it", retry=again(attempts=3), sleep=slept.append).request("POST", closed)
    assert (slept, caught.value.maybe_done, caught.value.timeout) == ([1.0, 2.0], False, False)
    assert caught.value.frame().splitlines() == [
        "error: no response from the shop",
        f"  --> POST {closed}",
        "  = why: Connection refused",
        "  = help: start it",
    ]


def test_after_a_timeout_only_repeatable_requests_are_retried(silent: str) -> None:
    """A POST is not sent again; a GET is."""
    slept: list[float] = []
    client = HttpClient(timeout_s=0.05, retry=again(attempts=2), sleep=slept.append)
    for method, waits in (("POST", []), ("GET", [1.0])):
        slept.clear()
        with pytest.raises(NoAnswerError, match="no response") as caught:
            client.request(method, silent)
        assert (slept, caught.value.maybe_done, caught.value.timeout) == (waits, True, True)
        assert caught.value.why == "timeout after 0.05 s"


def test_an_endless_response_is_an_error() -> None:
    """By its size, and by its total time."""
    with ScriptedServer((200, {}, itertools.repeat(b"x" * 1000))) as server:
        with pytest.raises(NoAnswerError) as caught:
            HttpClient(limit=5000).request("GET", server.url)
        assert caught.value.why == "response larger than 5,000 bytes"
        server.delay_s = 0.02
        with pytest.raises(NoAnswerError) as caught:
            HttpClient(timeout_s=0.2).request("GET", server.url)
        assert caught.value.timeout


@pytest.mark.parametrize("status", [302, 503])
def test_a_response_that_is_discarded_has_the_same_limit(status):
    """urllib3's own redirects and retries would read it without end."""
    endless = (status, {"Location": "/again"}, itertools.repeat(b"x" * 1000))
    with ScriptedServer(endless) as server, pytest.raises(NoAnswerError) as caught:
        HttpClient(limit=5000, redirects=1, retry=again(attempts=2)).request("GET", server.url)
    assert caught.value.why == "response larger than 5,000 bytes"


@contextmanager
def saying(*answers: bytes) -> Iterator[str]:
    """Return the URL of a server that sends these bytes, one item for each connection."""

    def say() -> None:
        for answer in answers:
            with server.accept()[0] as connection:
                connection.recv(65536)
                connection.sendall(answer)

    with socket.create_server(("127.0.0.1", 0)) as server:
        thread = threading.Thread(target=say)
        thread.start()
        yield f"http://127.0.0.1:{server.getsockname()[1]}/"
        thread.join()


CHUNKED = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"


@pytest.mark.parametrize("limit", [None, 10**6])
@pytest.mark.parametrize(
    ("answer", "why"),
    [
        (b"what?\r\n\r\n", "invalid HTTP response"),
        (b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf", "incomplete response"),
        (CHUNKED + b"9\r\nhalf", "incomplete response"),
        (CHUNKED + b"4\r\nhalf\r\n", "incomplete response"),
        (b"", "Remote end closed connection without response"),
    ],
)
def test_incomplete_and_invalid_responses_are_errors(answer: bytes, why: str, limit: int | None) -> None:
    """The error has the reason."""
    with saying(answer) as url, pytest.raises(NoAnswerError) as caught:
        HttpClient(limit=limit).request("POST", url)
    assert (caught.value.why, caught.value.maybe_done) == (why, True)


@pytest.mark.parametrize("limit", [None, 10**6])
def test_a_chunked_response_is_joined(limit: int | None) -> None:
    """Also if it is streamed."""
    answer = CHUNKED + b"3\r\none\r\n3\r\ntwo\r\n0\r\n\r\n"
    with saying(answer, answer) as url:
        assert HttpClient(limit=limit).request("GET", url).text == "onetwo"
        assert b"".join(HttpClient(limit=limit).stream("GET", url)[1]) == b"onetwo"


def test_redirects_are_followed_only_if_enabled() -> None:
    """Depending on the status, a POST becomes a GET; headers are only sent to the same host."""
    with ScriptedServer(FINE) as other, ScriptedServer(FINE) as server:
        elsewhere = (302, {"Location": f"{other.url}/there"}, b"")
        server.answers = [elsewhere]
        assert HttpClient().request("GET", server.url).status == 302
        assert other.asked == []
        client = HttpClient(redirects=2)
        for answer, method in ((elsewhere, "GET"), ((307, elsewhere[1], b""), "POST")):
            server.answers = [(301, {"Location": "/here"}, b""), answer] if method == "GET" else [answer]
            assert client.request("POST", server.url, body=b"x", headers={"Authorization": "secret"}).text == "fine"
            assert (other.asked[-1][0], other.asked[-1][1]) == (method, "/there")
            assert "authorization" not in other.asked[-1][2]
        assert server.asked[2][:2] == ("GET", "/here")
        assert server.asked[2][2]["authorization"] == "secret"
        server.answers = [(302, {"Location": "/again"}, b"")]
        assert client.request("GET", server.url).status == 302


def test_bodies_are_streamed(tmp_path: Path) -> None:
    """A request from a file, and a response in chunks."""
    file = tmp_path / "body"
    file.write_bytes(b"0123456789")
    with ScriptedServer((200, {}, [b"one", b"two"])) as server:
        with file.open("rb") as content:
            content.seek(4)
            HttpClient().request("POST", server.url, body=content)
        assert (server.asked[0][2]["content-length"], server.asked[0][3]) == ("6", b"456789")
        server.answers = [(200, {}, iter([b"one", b"two"]))]
        head, pieces = HttpClient().stream("GET", server.url)
        assert (head.status, b"".join(pieces)) == (200, b"onetwo")
        server.answers = [(200, {}, itertools.repeat(b"x" * 1000))]
        _, pieces = HttpClient().stream("GET", server.url)
        assert next(pieces)
        pieces.close()


@pytest.mark.slow
def test_a_certificate_is_checked_against_the_authority_and_the_name(tmp_path: Path) -> None:
    """The name is the URL's host, or the one in the settings."""
    from tests.support.servers.tls import Authority

    authority, stranger = (Authority(tmp_path / name) for name in ("ours", "theirs"))
    certificate, key = authority.issue("shop", ["shop.internal"])
    context = create_tls((certificate, key), authority.ca)
    named = Tls(ca_file=authority.ca, server_name="shop.internal", certificate=certificate, key=key)
    with ScriptedServer(FINE, tls=context) as server:
        assert HttpClient(tls=named).request("GET", server.url).text == "fine"
        by_text = Tls(ca_text=authority.ca.read_text(), server_name="shop.internal", certificate=certificate, key=key)
        assert HttpClient(tls=by_text).request("GET", server.url).ok
        asked = len(server.asked)
        for wrong, why in (
            (Tls(ca_file=authority.ca), "not valid for '127.0.0.1'"),
            (Tls(ca_file=authority.ca, server_name="another"), "not valid for 'another'"),
            (Tls(ca_file=stranger.ca, server_name="shop.internal"), "certificate verify failed"),
            (Tls(), "certificate verify failed"),
        ):
            with pytest.raises(NoAnswerError) as caught:
                HttpClient(tls=wrong).request("GET", server.url)
            assert why in caught.value.why
            assert not caught.value.maybe_done
        assert len(server.asked) == asked


def test_unreadable_certificate_files(tmp_path: Path) -> None:
    """The error names the file."""
    file = tmp_path / "x.pem"
    file.write_text("no PEM")
    for tls, message in (
        (Tls(ca_file=file), "cannot read the CA certificate"),
        (Tls(ca_text="no PEM"), "cannot read the CA certificate"),
        (Tls(certificate=file), "cannot read the client certificate"),
    ):
        with pytest.raises(SightlineError, match=message):
            tls.context()


def test_the_proxy_of_the_environment_is_used_if_enabled(monkeypatch: pytest.MonkeyPatch) -> None:
    """This machine is excluded. The tests of Datadog's clients have the other cases."""
    for name in ("HTTP_PROXY", "http_proxy", "NO_PROXY", "no_proxy", "ALL_PROXY", "all_proxy"):
        monkeypatch.delenv(name, raising=False)
    with ScriptedServer(FINE) as server, ScriptedServer((200, {}, b"by proxy")) as proxy:
        monkeypatch.setenv("http_proxy", proxy.url)
        assert HttpClient(environment_proxy=True).request("GET", "http://shop.invalid").text == "by proxy"
        assert HttpClient()._find_proxy("http://shop.invalid") is None
        assert HttpClient(environment_proxy=True).request("GET", server.url).text == "fine"


def test_errors_have_no_credentials(closed: str) -> None:
    """Neither those in the URL nor those in an invalid header."""
    secret = closed.replace("://", "://me:s3cret@") + "/x?api_key=s3cret&b=1"
    with pytest.raises(NoAnswerError) as caught:
        HttpClient().request("GET", secret)
    assert caught.value.where == f"GET {closed}/x?api_key=***&b=1"
    with pytest.raises(SightlineError, match="invalid request") as refused:
        HttpClient().request("GET", closed, headers={"Authorization": "s3cret\nX-Other: 1"})
    assert "s3cret" not in refused.value.frame()
    assert refused.value.__suppress_context__


def test_loopback_only_refuses_other_hosts(monkeypatch: pytest.MonkeyPatch) -> None:
    """The request is refused before connecting."""
    monkeypatch.setattr(HttpClient, "_pool", lambda *_: pytest.fail("the guard let it through"))
    with pytest.raises(SightlineError, match="remote host refused") as caught:
        HttpClient(loopback_only=True).request("GET", "http://me:s3cret@shop.example/x")
    assert "s3cret" not in caught.value.frame()


@pytest.mark.parametrize(
    ("url", "valid"),
    [
        ("http://127.0.0.1:80/x", True),
        ("https://[::1]", True),
        ("http://", False),
        ("ftp://127.0.0.1", False),
        ("127.0.0.1:80", False),
        ("http://127.0.0.1:99999", False),
        ("http://[::", False),
        ("", False),
    ],
)
def test_valid_urls(url: str, valid: bool) -> None:  # noqa: FBT001 - a case's answer
    """They need `http://` or `https://`, a host and a valid port."""
    assert is_http_url(url) is valid
    if not valid:
        with pytest.raises(SightlineError, match="invalid URL"):
            HttpClient().request("GET", url)


def test_tokens_need_tls_or_this_machine() -> None:
    """The error names the setting."""
    require_encryption("https://shop.example")
    require_encryption("http://127.0.0.1:80")
    with pytest.raises(SightlineError, match="without TLS") as caught:
        require_encryption("http://me:s3cret@shop.example")
    assert caught.value.where == "http://shop.example"
    assert without_credentials("https://shop.example/a@b?tokens=1#x@y") == "https://shop.example/a@b?tokens=***#x@y"


def test_invalid_json_is_a_value_error() -> None:
    """Also if it is nested too deeply."""
    for data in (b"", b"<html>", b"[" * 100_000, b'"\xff"'):
        with pytest.raises(ValueError, match=r"."):
            Response(200, {}, data).json()


def test_the_client_is_imported_with_the_first_request() -> None:
    """Commands without requests do not import it."""
    program = "import sys, sightline_core.http_client; print(*{'urllib3', 'http.client', 'ssl'} & {*sys.modules})"
    done = subprocess.run([sys.executable, "-c", program], check=True, capture_output=True, text=True)
    assert done.stdout == "\n"
