"""`exact` means the same requests and the same verdict: a probe and its compiled test ask the same server."""

import gzip
import json
import random
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from sightline_synthetics.datadog_tests.compiler import compile_check
from sightline_synthetics.datadog_tests.model import Compiled, Destination, Fidelity
from sightline_synthetics.results import Cause
from sightline_synthetics.runner import Runner
from sightline_synthetics.settings import RunSettings
from sightline_synthetics.telemetry import recording
from tests.synthetics.datadog_tests.api_runner import make_id, passes
from tests.synthetics.probes.conftest import read_probe
from tests.synthetics.probes.servers import closed_port, serve_dns, serve_http

SECRETS = {"TOKEN": 'a"b&c d'}
DESTINATION = Destination(locations=("pl:here",), variable_ids={"TOKEN": make_id("TOKEN")})
OF_THE_CLIENT = ("user-agent", "connection", "content-length", "trace", "x-datadog-")
DOCUMENT = {"state": "open", "count": 1, "id": "7", "ok": True, "a.b": None, "x-y": "z", "items": ["a", "Größe"]}
TEXT = json.dumps(DOCUMENT, ensure_ascii=False)
JSON = {"Content-Type": "application/json"}
OK = (200, JSON, TEXT.encode())
BROKEN = (200, JSON | {"Content-Length": "999"}, TEXT.encode())
ANSWERS = [
    *[OK] * 6, BROKEN, (201, {}, b'"open"'), (204, {}, b""), (404, {}, b"open"), (503, JSON, b"[]"),
    (200, JSON, json.dumps(DOCUMENT | {"count": "1", "id": 7, "ok": "true", "a.b": "null", "items": []}).encode()),
    (200, {"Content-Encoding": "gzip"}, gzip.compress(TEXT.encode())),
    (200, {"Content-Type": "text/html; charset=latin1"}, "<p>Größe".encode("latin-1")),
]  # fmt: skip
FIELDS = {
    "url": ["/ä b?q=ö|x", "/a/../b#c", "/?key=${secret:TOKEN}", "/a%2Fb?c=%26", "//a"],
    "method": ["HEAD", "POST", "POST", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"],
    "headers": [
        {"Authorization": "Bearer ${secret:TOKEN}"}, {"ACCEPT": "text/html"}, {"X-Name": "Größe"}, {"X-Empty": ""},
        {"Content-Type": "application/x-www-form-urlencoded"}, {"content-type": "application/vnd.api+json"},
    ],
    "body": ["", '{"a": {"b": 1}}', "Größe\n", '{"key": "${secret:TOKEN}"}', "key=${secret:TOKEN}"],
    "follow_redirects": [False],
    "allow_login": ["strangers must get the form"],
}  # fmt: skip
EXPECTATIONS = {
    "status": [200, 302, 404, [200, 204], [200, 301]],
    "headers": [{"Content-Type": "json"}, {"content-type": "JSON"}, {"ETag": ""}],
    "contains": ["open", ["state", "items"], "Größe", "closed"],
    "json": [
        {"state": "open"}, {"count": 1.0}, {"id": "7"}, {"ok": True}, {"ok": 1}, {'["a.b"]': None}, {"none": None},
        {"x-y": "z"}, {"items[1]": "Größe"}, {"items[-2]": "a"}, {"items[2]": 1}, {"$": "open"},
    ],
}  # fmt: skip


@pytest.fixture(scope="module")
def runner() -> Iterator[Runner]:
    with recording({"SIGHTLINE_TELEMETRY": "none"}) as recorder, Runner(RunSettings(environ=SECRETS), recorder) as made:
        yield made


def compare(runner: Runner, http: dict[str, Any], answers: list[Any]) -> tuple[Compiled, Any, Any]:
    """Return the compiled test, and the verdict and the requests of the probe and of the test."""
    with serve_http({"*": lambda: [*answers, *[OK] * 2][len(site.seen) - 1]}) as site:
        probe = read_probe(f"http: {json.dumps(http | {'url': site.url + http.get('url', '/')})}", Path())
        compiled, outcomes = compile_check(probe, runner, DESTINATION), []
        assert compiled.body, compiled
        for ask in (lambda: runner.run(probe).cause is Cause.PASSED, lambda: passes(compiled.body, **SECRETS)):
            site.seen = []
            outcomes.append((ask(), site.seen))
            for _, _, headers, _ in site.seen:
                for name in [name for name in headers if name.startswith(OF_THE_CLIENT)]:
                    del headers[name]
    return compiled, *outcomes


def move(status: int, location: str = "/next") -> Any:
    return status, {"Location": location, "Set-Cookie": f"at={status}; Path=/"}, b""


@pytest.mark.slow
@pytest.mark.parametrize("count", [200, pytest.param(3000, marks=pytest.mark.long)])
def test_an_exact_test_sends_and_decides_the_same(runner: Runner, count: int) -> None:
    chance, verdicts = random.Random(count), Counter[bool]()
    for _ in range(count):
        http = {name: chance.choice(values) for name, values in FIELDS.items() if chance.random() < 0.5}
        expect = {name: chance.choice(values) for name, values in EXPECTATIONS.items() if chance.random() < 0.3}
        http["expect"] = {} if http.get("method") == "HEAD" else expect
        moves = chance.choices([301, 302, 303, 307, 308], k=chance.choice([0, 0, 0, 0, 1, 1, 2, 10, 11]))
        answers = [*map(move, moves), chance.choice(ANSWERS)]
        compiled, original, copy = compare(runner, http, answers)
        is_announced = BROKEN in answers and "body" in [item.what for item in compiled.settings]
        if compiled.steps[0].fidelity is Fidelity.EXACT and not is_announced:
            assert copy == original, (http, answers)
            verdicts[original[0]] += 1
    assert min(verdicts[True], verdicts[False]) > count / 10


@pytest.mark.parametrize(
    ("http", "answer"),
    [
        ({"expect": {"status": 302}}, move(302)),
        ({"method": "POST", "body": '{"state": "open"}'}, OK),
        ({"expect": {"json": {"items[-1]": "Größe"}}}, OK),
    ],
)
def test_a_healthy_site_passes_both(runner: Runner, http: dict[str, Any], answer: Any) -> None:
    _, original, copy = compare(runner, http, [answer])
    assert copy == original
    assert copy[0]


@pytest.mark.parametrize(
    ("http", "location", "verdict"),
    [
        ({}, "/next", True),
        ({"expect": {"contains": "healthy"}}, "/login", False),
        ({"allow_login": "strangers must get the form"}, "/login", True),
        ({"expect": {"contains": "open"}}, "/next", True),
    ],
)
def test_only_a_login_page_fails(runner: Runner, http: dict[str, Any], location: str, *, verdict: bool) -> None:
    _, original, copy = compare(runner, http, [move(302, location)])
    assert (original[0], copy[0]) == (verdict, verdict)


def test_what_another_origin_may_get_is_reported(runner: Runner) -> None:
    with serve_http({"/": OK}) as other:
        compiled, _, _ = compare(runner, {"headers": {"X-Key": "k"}}, [move(302, other.url)])
    assert [headers.get("x-key") for _, _, headers, _ in other.seen] == [None, "k"]
    assert "redirects" in [item.what for item in compiled.settings]


def test_dns_and_tcp(runner: Runner) -> None:
    with (
        serve_dns({("shop.test.", "A"): ["192.0.2.1", "192.0.2.2"]}) as port,
        closed_port() as closed,
        serve_http({}) as site,
    ):
        dns = f"dns: {{resolver: '127.0.0.1:{port}', host:"
        for fields, verdict in {
            f"{dns} shop.test}}": True,
            f"{dns} shop.test, expect: 192.0.2.2}}": True,
            f"{dns} shop.test, expect: [192.0.2.2, 192.0.2.3]}}": False,
            f"{dns} shop.test, type: MX}}": False,
            f"{dns} none.test}}": False,
            f"tcp: {{host: 127.0.0.1, port: {site.url.rpartition(':')[2]}}}": True,
            f"tcp: {{host: 127.0.0.1, port: {closed}}}": False,
        }.items():
            probe = read_probe(fields, Path())
            test = compile_check(probe, runner, DESTINATION, strict=True).body
            assert passes(test) == (runner.run(probe).cause is Cause.PASSED) == verdict, fields


@pytest.mark.parametrize(
    ("fields", "why"),
    [
        (f"method: PUT, body: {'ä' * 25_001}", "50002 bytes of body"),
        (f"expect: {{contains: [{', '.join('a' * 19)}]}}", "21 assertions"),
    ],
    ids=["body", "assertions"],
)
def test_what_datadog_may_not_run_is_reported(runner: Runner, fields: str, why: str) -> None:
    probe = read_probe(f"http: {{url: 'https://shop.example/', {fields}}}", Path())
    compiled = compile_check(probe, runner, DESTINATION)
    assert compiled.body["status"] == "live"
    assert why in compiled.settings[-1].why[0]
    assert compile_check(probe, runner, DESTINATION, strict=True).body is None
