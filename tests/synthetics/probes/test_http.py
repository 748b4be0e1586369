"""HTTP probes against real servers."""

import base64
import gzip
import json
from typing import TYPE_CHECKING
from urllib.parse import quote

import pytest

from sightline_synthetics.results import Cause, Reason
from tests.support.socket_server import create_tls
from tests.synthetics.probes.servers import closed_port, serve_http, serve_tcp

if TYPE_CHECKING:
    from tests.support.servers.tls import Authority
    from tests.synthetics.probes.conftest import Run

OK = (200, {"Content-Type": "application/json"}, b'{"items": [{"name": "mug", "count": 1}], "a.b": null}')
SECRET = 's3"cr&et value'


def test_a_response_that_meets_every_expectation_passes(run: Run) -> None:
    expect = """{status: [200, 204], contains: [mug, count], matches: 'n.me', headers: {content-type: json},
        json: {"$.items[0].name": mug, "items[-1].count": 1.0, '["a.b"]': null}}"""
    with serve_http({"/shop/items": OK}) as site:
        result = run(f"http: {{url: '/items?q=ä b', expect: {expect}}}", site.url + "/shop/")
    assert (result.cause, result.kind, result.tries, result.error) == (Cause.PASSED, "http", 1, None)
    assert [step.name for step in result.steps] == ["connect", "request", "content"]
    assert site.seen[0][1] == "/shop/items?q=%C3%A4%20b"
    assert site.seen[0][2]["host"] == site.url.removeprefix("http://")


@pytest.mark.parametrize(
    ("expect", "reason", "error"),
    [
        ("status: 201", Reason.STATUS, "answered HTTP 200; expected 201"),
        ("contains: cup", Reason.CONTENT, "the body lacks `cup`"),
        ("matches: ^mug", Reason.CONTENT, "the body does not match `^mug`"),
        ("json: {'items[0].count': true}", Reason.CONTENT, "`items[0].count` in the JSON is 1; expected true"),
        ("json: {'items[1]': null}", Reason.CONTENT, "is missing; expected null"),
        ("json: {items.name: mug}", Reason.CONTENT, "is missing"),
        ("headers: {ETag: ''}", Reason.CONTENT, "no header ETag"),
        ("headers: {Content-Type: html}", Reason.CONTENT, "lacks `html`: application/json"),
    ],
)
def test_a_wrong_answer_fails_at_once(run: Run, expect: str, reason: Reason, error: str) -> None:
    with serve_http({"/": OK}) as site:
        result = run(f"http: {{url: /, expect: {{{expect}}}}}", site.url)
    assert (result.cause, result.reason, result.status, result.url) == (Cause.FAILED, reason, 200, site.url + "/")
    assert error in result.error
    assert len(site.seen) == 1
    assert result.place == "probes.yaml:3"


def test_a_compression_that_the_runner_lacks_is_not_the_sites_fault(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("urllib3.HTTPResponse.CONTENT_DECODERS", ["gzip"])
    with serve_http({"/": (200, {"Content-Encoding": "br"}, b"\x0b\x01\x80mug\x03")}) as site:
        assert run("http: {url: /}", site.url).cause is Cause.PASSED
        assert run("http: {url: /, expect: {contains: mug}}", site.url).cause is Cause.SCRIPT_ERROR


@pytest.mark.parametrize("charset", ["utf-8", "latin-1"])
def test_headers_and_json_that_are_not_ascii(run: Run, charset: str) -> None:
    reply = 'HTTP/1.1 200 OK\nContent-Type: application/json; charset=latin1\nA: Größe\nA: two\n\n{"a": "Größe"}'
    with serve_http({"/": reply.encode(charset)}) as site:
        assert run("http: {url: /, expect: {headers: {A: Größe}, json: {a: Größe}}}", site.url).error is None


def test_its_own_url_is_not_replaced_by_the_target(run: Run) -> None:
    with serve_http({"/": OK}) as own, serve_http({}) as other:
        result = run(f"http: {{url: '{own.url}/', method: HEAD}}", other.url)
    assert (result.cause, result.target, other.seen) == (Cause.PASSED, own.url + "/", [])


@pytest.mark.parametrize(
    "reply", [b"", b"SSH-2.0\r\n", b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf"], ids=["none", "other", "half"]
)
def test_no_complete_http_answer_is_a_refusal(run: Run, reply: bytes) -> None:
    with serve_tcp(lambda client: (client.recv(9999), client.sendall(reply))) as port:
        result = run("http: {url: /}", f"http://127.0.0.1:{port}")
    assert (result.cause, result.reason, result.tries) == (Cause.FAILED, Reason.REFUSAL, 1)


def test_a_closed_port_is_a_refusal(run: Run) -> None:
    with closed_port() as port:
        result = run("http: {url: /}", f"http://127.0.0.1:{port}")
    assert (result.cause, result.reason, result.tries, result.status) == (Cause.FAILED, Reason.REFUSAL, 1, None)
    assert result.error == f"cannot connect to 127.0.0.1:{port}: Connection refused"


def test_secrets_are_sent_escaped_and_never_shown(run: Run) -> None:
    """Also if the server sends one back, at the place where the quotation is cut."""
    fields = """http: {url: "/?a=${secret:KEY}", method: POST, headers: {X-Key: "k ${secret:KEY}"},
        body: '{"key": "${secret:KEY}"}', expect: {contains: welcome}}"""
    with serve_http({"/": lambda: (200, {}, site.seen[0][3] + b"." * 92 + SECRET.encode())}) as site:
        result = run(fields, site.url, KEY=SECRET)
    _, path, headers, body = site.seen[0]
    assert (path, headers["x-key"], json.loads(body)) == ("/?a=s3%22cr%26et%20value", f"k {SECRET}", {"key": SECRET})
    assert headers["content-type"] == "application/json"
    assert result.reason is Reason.CONTENT
    assert "s3" not in json.dumps([result.error, result.url, result.target, [step.error for step in result.steps]])


@pytest.mark.parametrize(
    ("fields", "environ", "error"),
    [
        ("headers: {A: '${secret:KEY}'}", {}, "KEY"),
        ("headers: {A: '${secret:KEY}'}", {"KEY": "one\r\nX-Other: two"}, "line break"),
        ("ca_file: missing.pem", {}, "cannot read the CA certificate"),
        ("client_certificate: {cert_file: a.pem, key_file: a.key}", {}, "cannot read the key"),
    ],
)
def test_what_the_probe_lacks_is_a_script_error(run: Run, fields: str, environ: dict[str, str], error: str) -> None:
    with serve_http({"/": OK}) as site:
        result = run(f"http: {{url: /, {fields}}}", site.url, **environ)
    assert (result.cause, result.reason, site.seen) == (Cause.SCRIPT_ERROR, None, [])
    assert error in result.error


def test_headers_follow_redirects_only_within_the_origin(run: Run) -> None:
    with serve_http({"/end": OK}) as other:
        routes = {"/": (307, {"Location": "next"}, b""), "/next": (303, {"Location": other.url + "/end"}, b"")}
        with serve_http(routes) as site:
            result = run("http: {url: /, method: POST, body: hello, headers: {X-Key: k}}", site.url)
    assert (result.cause, result.requests) == (Cause.PASSED, 2)
    seen = [(method, headers.get("x-key"), body) for method, _, headers, body in site.seen + other.seen]
    assert seen == [("POST", "k", b"hello"), ("POST", "k", b"hello"), ("GET", None, b"")]


def test_another_origin_does_not_get_the_body(run: Run) -> None:
    with serve_http({"/": OK}) as other, serve_http({"/": (307, {"Location": other.url}, b"")}) as site:
        result = run("http: {url: /, method: POST, body: hello}", site.url)
    assert (result.cause, result.status, other.seen) == (Cause.FAILED, 307, [])


@pytest.mark.parametrize(
    ("fields", "cause", "requests"),
    [("", Cause.FAILED, 11), ("follow_redirects: false", Cause.FAILED, 1), ("expect: {status: 302}", Cause.PASSED, 1)],
)
def test_a_loop_of_redirects(run: Run, fields: str, cause: Cause, requests: int) -> None:
    with serve_http({"/": (302, {"Location": "/"}, b"")}) as site:
        assert run(f"http: {{url: /, {fields}}}", site.url).cause is cause
    assert len(site.seen) == requests


@pytest.mark.slow
def test_own_ca_and_client_certificate(run: Run, authority: Authority) -> None:
    authority.issue("client", ["probe"])
    client = "client_certificate: {cert_file: client.crt, key_file: client.key}"
    with serve_http({"/": OK}, create_tls(authority.issue("server", ["127.0.0.1"]), authority.ca)) as site:
        passed, anonymous, untrusted = (
            run(f"http: {{url: /, {fields}}}", site.url)
            for fields in (f"ca_file: ca.crt, {client}", "ca_file: ca.crt", client)
        )
    assert [step.name for step in passed.steps if not step.error] == ["connect", "handshake", "request"]
    assert (passed.cause, anonymous.reason, untrusted.reason) == (Cause.PASSED, Reason.REFUSAL, Reason.REFUSAL)
    assert "invalid certificate" in untrusted.error


@pytest.mark.slow
def test_a_catastrophic_pattern_is_stopped(run: Run) -> None:
    with serve_http({"/": (200, {}, b"a" * 100 + b"!")}) as site:
        result = run("http: {url: /, expect: {matches: '(a+)+$'}}", site.url)
    assert result.cause is Cause.SCRIPT_ERROR
    assert "CPU time" in result.error


@pytest.mark.slow
def test_a_huge_body_is_not_read_to_its_end(run: Run) -> None:
    with serve_http({"/": (200, {"Content-Encoding": "gzip"}, gzip.compress(b"0" * 40_000_000, 1))}) as site:
        assert run("http: {url: /}", site.url).cause is Cause.PASSED
        assert "more than 16 MiB" in run("http: {url: /, expect: {contains: x}}", site.url).error


def test_a_secret_that_comes_back_encoded_is_not_shown(run: Run) -> None:
    state = base64.b64encode(json.dumps({"key": SECRET}).encode())
    with serve_http({"/": lambda: (200, {}, f"next={quote(quote(SECRET))}&state={quote(state)}".encode())}) as site:
        result = run(
            "http: {url: /, headers: {X-Key: '${secret:KEY}'}, expect: {contains: welcome}}", site.url, KEY=SECRET
        )
    assert "next=[redacted]&state=[redacted]" in str(result.error)
