"""What surrounds a journey's steps: the options of its browser, downloads, and the fixtures of pytest."""

import base64
import json
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

import pytest

from tests.synthetics.datadog_tests.api_runner import make_id, passes
from tests.synthetics.datadog_tests.kit import read_tests, sightline
from tests.synthetics.datadog_tests.replay import replay
from tests.synthetics.probes.servers import serve_http

pytestmark = [pytest.mark.slow, pytest.mark.browser, pytest.mark.timeout(600)]

SECRETS = {"HEADER_X_GATE": "gate-Zebra", "HTTP_USERNAME": "ann", "HTTP_PASSWORD": "word-Zebra"}
PAGE = (200, {"Content-Type": "text/html"}, b'<h1>Orders</h1><input><a href="/file">Export</a>')
JOURNEYS = """
import os
from sightline_synthetics.journeys import journey

HEADERS = {"extra_http_headers": {"X-Monitor": "yes", "X-Gate": os.environ["GATE"]}}

@journey("export", context={**HEADERS, "http_credentials": {"username": "ann", "password": "word-Zebra"}})
def export(page):
    page.goto("/private")
    with page.expect_download() as download:
        page.get_by_text("Export").click()
    assert download.value.suggested_filename == "report.csv"

@journey("requests", context=HEADERS)
def requests(page):
    answer = page.request.post("/api", data={"a": {"b": [1, "ä", None]}})
    assert answer.json()["count"] == 1
    page.request.put("/api", data="text", headers={"Content-Type": "application/json", "X-MONITOR": "no"})
    page.request.patch("/api", data="text")
    page.request.post("/api", form={"a": "b ä&"}, params={"q": "c d"})
    page.request.get("/api/moved")
"""
GATED = """
from playwright.sync_api import expect
from sightline_synthetics.journeys import journey

GATE = {"extra_http_headers": {"X-Gate": "open"}}

def look(page):
    page.goto("/login")
    expect(page).to_have_url("login")

exposed = journey("exposed", context=GATE)(look)
allowed = journey("allowed", context=GATE, origins=["OTHER"])(look)

@journey("calls", context=GATE)
def calls(page):
    page.request.get("/api")
    page.request.get("OTHER/logo")
"""
CONFTEST = """
import os, pytest

@pytest.fixture
def word():
    return os.environ["GATE"]
"""
SUITE = """
import pytest
from playwright.sync_api import expect

def look(page):
    page.goto("/")
    expect(page.locator("h1")).to_have_text("Orders")

@pytest.mark.journey(retry=False, block=["*://ads.example/*"])
def test_plain(page):
    look(page)

@pytest.mark.journey(fail_on=["5xx"], block=["*.png"])
def test_rules(page):
    look(page)

def test_fixture(page, word):
    look(page)
    page.fill("input", word)

def test_second_browser(page, browser):
    look(browser.new_page())

@pytest.mark.browser_context_args(storage_state={"cookies": [{"name": "a", "value": "b", "url": "http://127.0.0.1"}]})
def test_state(page):
    look(page)

class TestGerman:
    @pytest.fixture
    def browser_context_args(self, browser_context_args):
        return {**browser_context_args, "locale": "de-DE", "extra_http_headers": {"X-Monitor": "yes"}}

    def test_it(self, page):
        look(page)
"""


def attach(name: str) -> Any:
    return 200, {"Content-Disposition": f"attachment; filename={name}"}, b"1,2"


@pytest.fixture(scope="module")
def compiled(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    def guard() -> Any:
        headers = site.seen[-1][2]
        wanted = ["Basic " + base64.b64encode(b"ann:word-Zebra").decode(), "yes", "gate-Zebra"]
        is_known = [headers.get(name) for name in ("authorization", "x-monitor", "x-gate")] == wanted
        return PAGE if is_known else (401, {"WWW-Authenticate": 'Basic realm="shop"'}, b"")

    routes = {"/private": guard, "/file": attach("report.csv"), "/api": (200, {}, b'{"count": 1}')}
    routes["/api/moved"] = (302, {"Location": "/api", "Set-Cookie": "a=1; Path=/"}, b"")
    folder = tmp_path_factory.mktemp("settings")
    (folder / "orders.py").write_text(JOURNEYS)
    with serve_http(routes) as site:
        tests, reports = compile_all(folder, site.url)
        yield SimpleNamespace(tests=tests, reports=reports, site=site, routes=routes)


def compile_all(folder: Any, target: str) -> tuple[dict[str, Any], dict[str, Any]]:
    words = [f"--global-variable={name}={make_id(name)}" for name in SECRETS] + ["--location=pl:here", "--json"]
    done = sightline(
        folder, "journeys", "compile", "--dir=.", "--out=out", "--target", target, *words, GATE="gate-Zebra"
    )
    assert done.returncode == 0, done.stdout + done.stderr
    tests = read_tests(folder / "out")
    assert "Zebra" not in json.dumps(tests) + done.stdout
    return tests, {report["name"]: report for report in json.loads(done.stdout)["data"]["tests"]}


@pytest.mark.costly
def test_a_download_behind_headers_and_a_password(compiled: Any, chromium: Any) -> None:
    test = compiled.tests["export"]
    assert (test["status"], [step["type"] for step in test["steps"]]) == ("live", ["click", "assertFileDownload"])
    replay(test, chromium, **SECRETS)
    compiled.routes["/file"] = attach("error.txt")
    with pytest.raises(AssertionError, match="expect download"):
        replay(test, chromium, impatient_at="expect download", **SECRETS)


def test_a_multistep_test_sends_what_playwright_sent(compiled: Any) -> None:
    assert [step["fidelity"] for step in compiled.reports["requests"]["steps"]] == ["exact"]
    assert passes(compiled.tests["requests"], **SECRETS)
    seen = [
        (
            method,
            path,
            body,
            [headers.get(name) for name in ("accept", "content-type", "cookie", "x-monitor", "x-gate")],
        )
        for method, path, headers, body in compiled.site.seen
        if path.startswith("/api")
    ]
    assert seen[:6] == seen[6:]
    compiled.routes["/api"] = (200, {}, b'{"count": "1"}')
    assert not passes(compiled.tests["requests"], **SECRETS)


@pytest.mark.costly
def test_what_only_pytest_does_is_never_exact(tmp_path: Any) -> None:
    (tmp_path / "conftest.py").write_text(CONFTEST)
    (tmp_path / "test_orders.py").write_text(SUITE)
    with serve_http({"/": PAGE}) as site:
        tests, reports = compile_all(tmp_path, site.url)
    assert {
        name: (report["status"], report["steps"][0]["fidelity"], *(item["what"] for item in report["settings"]))
        for name, report in reports.items()
    } == {
        "plain": ("live", "exact"),
        "rules": ("paused", "approximated", "fail_on", "block"),
        "fixture": ("paused", "unsupported", "fixture word"),
        "second-browser": ("paused", "unsupported"),
        "state": ("paused", "approximated", "context.storage_state", "fixture browser_context_args"),
        "german-it": ("live", "approximated", "context.locale", "fixture browser_context_args"),
    }
    options = [tests[name]["options"] for name in ("plain", "rules")]
    assert [one.get("blockedRequestPatterns") for one in options] == [["*://ads.example/*"], None]
    assert [one["retry"]["count"] for one in options] == [0, 1]
    assert tests["german-it"]["config"]["request"]["headers"] == {"x-monitor": "yes"}


@pytest.mark.costly
def test_a_test_keeps_the_targets_path_and_gives_no_header_to_a_third_party(tmp_path: Any) -> None:
    with serve_http({"/logo": (200, {}, b"")}) as other:
        (tmp_path / "gated.py").write_text(GATED.replace("OTHER", other.url))
        page = (200, {"Content-Type": "text/html"}, f"<img src={other.url}/logo>".encode())
        with serve_http({"/desk/login": page, "/desk/api": page}) as site:
            tests, reports = compile_all(tmp_path, f"{site.url}/desk")
    statuses = {name: test["status"] for name, test in tests.items()}
    assert statuses == {"exposed": "paused", "allowed": "live", "calls": "live"}
    assert other.url in json.dumps(reports["exposed"]["settings"])
    opened, (checked,) = tests["allowed"]["config"]["request"], tests["allowed"]["steps"]
    assert opened["url"] == checked["params"]["value"] == f"{site.url}/desk/login"
    requests = [step["request"] for step in tests["calls"]["config"]["steps"]]
    sent = [(request["url"], "x-gate" in request["headers"]) for request in requests]
    assert sent == [(f"{site.url}/desk/api", True), (f"{other.url}/logo", False)]
