"""TLS, DNS, TCP and heartbeat probes."""

import socket
import ssl
import time
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import dns.rcode
import pytest
import trustme
from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, load_pem_private_key

from sightline_synthetics.probes import resolvers
from sightline_synthetics.probes.model import HeartbeatProbe
from sightline_synthetics.probes.runner import ProbeRunner
from sightline_synthetics.results import Cause, Reason
from sightline_synthetics.runner import Runner
from sightline_synthetics.settings import RunSettings
from sightline_synthetics.telemetry import Recorder
from tests.support.servers.tls import Authority
from tests.support.socket_server import create_tls
from tests.synthetics.probes.conftest import Run, read_probe
from tests.synthetics.probes.servers import serve_dns, serve_tcp

ZONE = {
    ("shop.test.", "A"): ["127.0.0.2", "127.0.0.3"],
    ("shop.test.", "AAAA"): ["::1"],
    ("shop.test.", "MX"): ["10 mail.shop.test."],
    ("shop.test.", "TXT"): ['"v=spf1 " "-all"', *(f'"{letter * 250}"' for letter in "abc")],
    ("www.shop.test.", "CNAME"): ["shop.test."],
    ("2.0.0.127.in-addr.arpa.", "PTR"): ["shop.test."],
    ("broken.test.", "A"): dns.rcode.SERVFAIL,
}


@pytest.mark.parametrize(
    ("days", "fields", "reason", "error"),
    [
        (0.5, "ca_file: ca.crt, min_days: 0", None, ""),
        (0.5, "ca_file: ca.crt", Reason.CONTENT, "`shop.test` expires in 0.4 days"),
        (-0.001, "ca_file: ca.crt", Reason.REFUSAL, "certificate has expired"),
        (90, "ca_file: ca.crt, server_name: other.test", Reason.REFUSAL, "not valid for 'other.test'"),
        (90, "", Reason.REFUSAL, "unable to get local issuer certificate"),
    ],
)
def test_tls(run: Run, authority: Authority, *, days: float, fields: str, reason: Reason | None, error: str) -> None:
    files = authority.issue("server", ["shop.test", "127.0.0.1"], days)
    with serve_tcp(lambda client: client.recv(1), create_tls(files)) as port:
        result = run(f"tls: {{{fields}}}", f"https://127.0.0.1:{port}")
    assert (result.cause, result.reason) == (Cause.FAILED if reason else Cause.PASSED, reason)
    assert error in (result.error or "")


def test_an_authority_that_expires_first_is_named(run: Run, tmp_path) -> None:
    # The authorities of trustme have no common name, and expire in the year 3000.
    template, now = trustme.CA(), datetime.now(UTC)
    key = load_pem_private_key(template.private_key_pem.bytes(), None)
    extensions = list(x509.load_pem_x509_certificate(template.cert_pem.bytes()).extensions)
    name = x509.Name.from_rfc4514_string("CN=old root")
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, now, now + timedelta(days=1), extensions)
    root = builder.sign(key, SHA256()).public_bytes(Encoding.PEM)
    (tmp_path / "ca.crt").write_bytes(root)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    trustme.CA.from_pem(root, template.private_key_pem.bytes()).issue_cert("127.0.0.1").configure_cert(context)
    with serve_tcp(lambda client: client.recv(1), context) as port:
        result = run("tls: {ca_file: ca.crt}", f"https://127.0.0.1:{port}")
    assert (result.cause, result.reason) == (Cause.FAILED, Reason.CONTENT)
    assert "`old root` expires in 0.9 days" in result.error


def test_min_days_is_the_limit(authority: Authority, recorder: Recorder) -> None:
    """A certificate for half a day, seen from 14 and from 13 days ago."""
    with serve_tcp(lambda client: client.recv(1), create_tls(authority.issue("s", ["127.0.0.1"], 0.5))) as port:
        probe = read_probe(f"tls: {{host: 127.0.0.1, port: {port}, ca_file: ca.crt}}", authority.folder)
        causes = [
            ProbeRunner(RunSettings(environ={}), recorder, clock=lambda now=now: now).run(probe, probe.address).cause
            for now in (time.time() - 14 * 86_400, time.time() - 13 * 86_400)
        ]
    assert causes == [Cause.PASSED, Cause.FAILED]


@pytest.mark.parametrize(
    ("fields", "reason", "error"),
    [
        ("host: shop.test", None, ""),
        ("host: www.shop.test, expect: 127.0.0.3", None, ""),
        ("host: shop.test, type: AAAA, expect: '0:0::0001'", None, ""),
        ("host: shop.test, type: MX, expect: 10 Mail.shop.test", None, ""),
        ("host: shop.test, type: TXT, expect: v=spf1 -all", None, ""),
        ("host: 127.0.0.2, type: PTR, expect: shop.test.", None, ""),
        ("host: shop.test, expect: [127.0.0.2, 127.0.0.9]", Reason.CONTENT, "`127.0.0.9`, but: 127.0.0.2, 127.0.0.3"),
        ("host: shop.test, type: SRV", Reason.CONTENT, "has no SRV record"),
        ("host: gone.test", Reason.REFUSAL, "NXDOMAIN"),
        ("host: broken.test", Reason.REFUSAL, "SERVFAIL"),
    ],
)
def test_dns(run: Run, fields: str, reason: Reason | None, error: str) -> None:
    with serve_dns(ZONE) as port:
        result = run(f"dns: {{{fields}, resolver: '127.0.0.1:{port}'}}")
    assert (result.cause, result.reason) == (Cause.FAILED if reason else Cause.PASSED, reason)
    assert error in (result.error or "")


@pytest.mark.parametrize(
    ("root", "cause"), [(["a.root.test."], Cause.FAILED), (dns.rcode.SERVFAIL, Cause.RUNNER_FAULT)]
)
def test_a_broken_zone_is_distinguished_from_a_broken_resolver(
    run: Run, monkeypatch: pytest.MonkeyPatch, root: list[str] | int, cause: Cause
) -> None:
    with serve_dns({**ZONE, (".", "NS"): root}) as port:
        monkeypatch.setattr(resolvers, "list_system_resolvers", lambda: [("127.0.0.1", port)])
        assert run("dns: {host: broken.test}").cause is cause


@pytest.mark.slow
def test_a_lost_packet_is_sent_again(run: Run) -> None:
    with serve_dns(ZONE, drop=1) as port:
        assert run(f"dns: {{host: shop.test, resolver: '127.0.0.1:{port}'}}").cause is Cause.PASSED


@pytest.mark.parametrize(
    ("fields", "reason", "error"),
    [
        ("", None, ""),
        ('send: "AUTH ${secret:KEY}\\r\\n", expect: +OK', None, ""),
        ('send: "PING ${secret:KEY}\\r\\n", expect: +PONG', Reason.CONTENT, "lacks `+PONG`: -ERR PING"),
        ('send: "QUIT\\r\\n", expect: +OK', Reason.REFUSAL, "without a reply"),
    ],
)
def test_tcp(run: Run, fields: str, reason: Reason | None, error: str) -> None:
    def talk(client: socket.socket) -> None:
        line = client.recv(999)
        client.sendall({b"AUTH hunter22\r\n": b"+OK\r\n", b"QUIT\r\n": b""}.get(line, b"-ERR " + line))

    with serve_tcp(talk) as port:
        result = run(f"tcp: {{{fields}}}", f"http://127.0.0.1:{port}", KEY="hunter22")
    assert (result.cause, result.reason) == (Cause.FAILED if reason else Cause.PASSED, reason)
    assert error in (result.error or "")
    assert "hunter22" not in repr(result)


@pytest.mark.parametrize(
    ("last", "since", "error"),
    [(3700, 9000, None), (4500, 9000, "the last beat was 1h15m"), (None, 3700, None), (None, 9000, "no beat has")],
)
def test_a_heartbeat_fails_after_period_and_grace(run: Run, last: int | None, since: int, error: str | None) -> None:
    now = time.time()
    beats = SimpleNamespace(last_beat=lambda _: last and now - last, watched_since=lambda _: now - since)
    result = run("heartbeat: {period: 1h, grace: 10m}", heartbeats=beats)
    assert (result.cause, result.tries) == (Cause.FAILED if error else Cause.PASSED, 1)
    assert (error or "") in (result.error or "")


def test_a_job_is_not_blamed_for_the_store_or_a_missing_token(run: Run) -> None:
    def fail(_: str) -> float:
        raise LookupError("the database is away")

    beats = SimpleNamespace(last_beat=fail, watched_since=fail)
    assert run("heartbeat: {period: 1h}", heartbeats=beats).cause is Cause.RUNNER_FAULT
    assert run("heartbeat: {period: 1h, token_secret: KEY}", heartbeats=beats).cause is Cause.SCRIPT_ERROR


def test_a_heartbeat_needs_its_token_and_a_store(recorder: Recorder) -> None:
    probe = HeartbeatProbe(name="backup", period_s=60, token_secret="KEY")
    assert [probe.accepts(token, {"KEY": "right"}) for token in ("right", "wrong", "", "ä")] == [True] + [False] * 3
    assert not probe.accepts("", {})
    assert HeartbeatProbe(name="backup", period_s=60).accepts("", {})
    with Runner(RunSettings(environ={}), recorder) as runner:
        assert not runner.can_run(probe)
